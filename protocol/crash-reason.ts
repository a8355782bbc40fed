/** Where the log of a program that has crashed says why: above the stack, in Go and in Node.js. */

/** Returns the index of the line with the panic or the exception, or -1 if the log ends with none. */
export function findCrashReason(lines: readonly { readonly text: string }[]): number {
  const isOfNode = /^Node\.js v\d/.test(lines.at(-1)?.text ?? '');
  const reason = isOfNode ? /^(Uncaught |\[?\w{0,80}(Error|Exception)\b)/ : /^(panic|fatal error|FATAL ERROR): /;
  return lines.findLastIndex(({ text }) => reason.test(text));
}
