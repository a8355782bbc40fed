/** Finds errors in what a controller prints, such as that it cannot use a program: the database in a pod. */

/** A line of the level error: JSON, logfmt, klog, and the word in capitals of most others; and the head of a Go crash. */
const errorLine =
  /"level": ?"(?:error|fatal|panic)"|\blevel=(?:error|fatal|panic)\b|\b(?:ERROR|FATAL|CRITICAL)\b|^[EF]\d{4} \d\d:|^panic: |^fatal error: /;
/**
 * How Go, Python, Java and JavaScript say that nobody answers at an address; and how a command in a container ends that its
 * image does not have.
 */
const unreachable =
  /command terminated with exit code 127\b|\bdial (?:tcp|udp)\b|\blookup \S+ on\b|no such host|connection refused|unreachable|name or service not known|UnknownHost|ECONNREFUSED|ENOTFOUND|EAI_AGAIN/i;
/** What a controller logs when somebody else was faster. The next try mends it. */
const conflict = /the object has been modified|\bConflict\b/;
const shownLength = 300;
/** ms without a write after which an error is no conflict that the next try mends. */
export const errorRestMs = 1_000;

/** Returns the text of a line that logs an error; undefined for any other line, and for a conflict. */
export function loggedError(line: string): string | undefined {
  return errorLine.test(line) ? errorText(messageOf(line)) : undefined;
}

/** Returns the text of an error on one line, and not too long; undefined for a conflict. */
export function errorText(message: string): string | undefined {
  if (conflict.test(message)) return undefined;
  const text = message.trim().replace(/\s+/g, ' ');
  return text.length > shownLength ? `${text.slice(0, shownLength)}…` : text;
}

/** Returns the error of a line that says that something cannot be reached; undefined for any other line. */
export function connectionError(line: string): string | undefined {
  return unreachable.test(line) ? loggedError(line) : undefined;
}

function messageOf(line: string): string {
  try {
    const { msg, message = msg, error } = JSON.parse(line) as Readonly<Record<string, unknown>>;
    return [message, error].filter((part) => typeof part === 'string' && part !== '').join(': ');
  } catch {
    return line;
  }
}
