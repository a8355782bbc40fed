/** Runs a task until the process is asked to end. */

import type { Socket } from 'node:net';
import { runInNewContext } from 'node:vm';
import { type Log, silentLog } from '../../deploy/log/log.ts';
import { startShutdownDeadline } from './shutdown-deadline.ts';

/** The exit code of a command that Ctrl-C ended before it had a result, as in shells. */
export const interruptedExitCode = 130;

/** ms in which a second signal is the same one: `timeout` and npm send it to the process and to its group. */
const repeatedMs = 300;

/** How a task ends. */
interface EndOptions {
  readonly endsWithInput?: boolean;
  readonly log?: Log;
  /** With this, the process exits with 1 and a warning if the task takes too long after the signal. */
  readonly deadline?: { warn(line: string): void } | undefined;
}

/**
 * Runs a task with a signal that fires at SIGINT or SIGTERM. A second one ends the process at once. With `endsWithInput`
 * it also fires when standard input is closed: a pipe closes when the program at its other end is killed.
 *
 * Returns the exit code of the task, or 0. @throws the error of the task, with a message and a fix if it is an expected one
 */
export async function untilSignal(
  run: (signal: AbortSignal) => Promise<void> | Promise<number>,
  { endsWithInput = false, log = silentLog, deadline }: EndOptions = {},
): Promise<number> {
  const controller = new AbortController();
  let askedAt = 0;
  let cancelDeadline = () => {};
  const ask = (by: string) => {
    if (controller.signal.aborted) return;
    askedAt = performance.now();
    log.write('info', `asked to end by ${by}`);
    if (deadline !== undefined) cancelDeadline = startShutdownDeadline((line) => deadline.warn(line));
    controller.abort();
  };
  const end = (by: NodeJS.Signals) => {
    if (controller.signal.aborted && performance.now() > askedAt + repeatedMs) {
      log.write('warn', `ended at once by a second ${by}`);
      process.exit(interruptedExitCode);
    }
    ask(by);
  };
  const signals = ['SIGINT', 'SIGTERM'] as const;
  for (const signal of signals) process.on(signal, end);
  const endWithInput = () => ask('the end of standard input');
  if (endsWithInput) for (const event of ['end', 'error']) process.stdin.once(event, endWithInput).resume();
  try {
    const code = await run(controller.signal);
    log.write('info', 'ended');
    return code ?? 0;
  } catch (error) {
    // Imported only here, as this module loads most of the code of a live cluster.
    const { explainError } = await import('./expected-errors.ts');
    throw explainError(error);
  } finally {
    cancelDeadline();
    for (const signal of signals) process.off(signal, end);
    // Not closed: if the command starts again, its new process reads on.
    if (endsWithInput) (process.stdin.pause() as Partial<Socket>).unref?.();
  }
}

/**
 * Runs a task that never returns to the event loop, where signals are handled. Returns false if Ctrl-C has ended it.
 * Node drops a SIGINT that still waits for its handler when the task begins, so only the task itself may offer Ctrl-C.
 */
export function runUnlessInterrupted(task: () => void): boolean {
  try {
    runInNewContext('task()', { task }, { breakOnSigint: true, displayErrors: false });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED') return false;
    throw error;
  }
}
