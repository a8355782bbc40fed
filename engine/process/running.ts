/** Tells whether a process of this machine still runs, also if its PID has been given to another one. */

import { readFileSync } from 'node:fs';

/** A process, with the result of `ticksOf` if the system has one. */
export interface StartedProcess {
  readonly pid: number;
  readonly startedTicks?: string | undefined;
}

/** Returns whether a process still runs. */
export function isRunning({ pid, startedTicks }: StartedProcess): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // EPERM: the process runs, and belongs to another user.
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  return startedTicks === undefined || ticksOf(pid) === undefined || ticksOf(pid) === startedTicks;
}

/**
 * Returns when a process was started, in Linux's clock ticks; undefined on other systems, and for one that has ended.
 */
export function ticksOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // The name stands in brackets and may contain anything; the fields after it are plain.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? 'ended' : fields[19];
  } catch {
    return undefined;
  }
}
