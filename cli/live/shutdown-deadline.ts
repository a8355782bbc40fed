/** The time that a host has to end after a signal. */

/** In ms. systemd kills a host after 60 s. */
const deadlineMs = 45_000;

let dueMs: number | undefined;

/** Exits with 1 and a warning at the deadline, unless the returned function is called first. */
export function startShutdownDeadline(warn: (line: string) => void): () => void {
  dueMs = performance.now() + deadlineMs;
  const timer = setTimeout(() => {
    warn(`the shutdown has not finished after ${deadlineMs / 1000} s: exiting now`);
    process.exit(1);
  }, deadlineMs).unref();
  return () => clearTimeout(timer);
}

/**
 * Exits at the deadline, if there is one: after a host has ended, a connection attempt to a silent machine can still keep
 * the process alive. Only an entry point calls this, since any other caller of a command still needs its process.
 */
export function exitByShutdownDeadline(): void {
  if (dueMs !== undefined) setTimeout(() => process.exit(), Math.max(0, dueMs - performance.now())).unref();
}
