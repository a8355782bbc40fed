/** Ends a process with the one that has started it, also after `kill -9`. */

import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';

/** There must be an IPC channel between them. A process that is busy does not see that close, so Linux is asked too. */
export function dieWithParent(): void {
  const setParentDeathSignal = 1;
  const sigkill = 9;
  try {
    const ffi: typeof Koffi = createRequire(import.meta.url)('koffi');
    ffi.load(null).func('int prctl(int, unsigned long)')(setParentDeathSignal, sigkill);
  } catch {
    // Other systems have only the channel.
  }
  const die = () => process.kill(process.pid, 'SIGKILL');
  if (!process.connected) die();
  process.once('disconnect', die);
}
