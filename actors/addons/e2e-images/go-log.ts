/** The lines that Go's package `log` writes. */

import { toRfc3339, toRfc3339Micro } from '../../../protocol/time.ts';
import type { Process } from '../../programs/program.ts';

/** Logs a line as `log.Print` does: to stderr, after the date and time. */
export function goLog(process: Pick<Process, 'log' | 'now'>, text: string): void {
  const time = toRfc3339(process.now());
  process.log(`${time.slice(0, 10).replaceAll('-', '/')} ${time.slice(11, 19)} ${text}`, 'stderr');
}

/** Logs a line and exits with 1, as `log.Fatal` does. */
export function fatal(process: Pick<Process, 'log' | 'now' | 'exit'>, text: string): void {
  goLog(process, text);
  process.exit(1);
}

/** Logs a line as `klog.Info` does. `place` is the file and the line of the call. */
export function klog(process: Pick<Process, 'log' | 'now'>, place: string, text: string): void {
  const time = toRfc3339Micro(process.now());
  process.log(`I${time.slice(5, 10).replace('-', '')} ${time.slice(11, 26)}       1 ${place}] ${text}`, 'stderr');
}
