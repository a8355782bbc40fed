/** The ports that programs open by themselves, in addition to those of the process's plan. */

import { openPort } from './process.ts';
import type { AppContainerSelf } from './state.ts';

/** Opens a port for a program. */
export function listen(self: AppContainerSelf, port: number, program: string): void {
  self.state.listeners ??= new Map();
  self.state.listeners.set(port, { program });
  openPort(self, port);
}
