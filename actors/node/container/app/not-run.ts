/** The report of what a container's commands did not really run. A run shows it among its assumptions. */

import { type NotRun, notRunMax } from './command/command-run.ts';
import type { AppContainerSelf, CommandSession } from './state.ts';

/** Logs what a command did not run, once for each container. */
export function reportNotRun(self: AppContainerSelf, { place }: CommandSession, entries: readonly NotRun[]): void {
  const { state } = self;
  for (const entry of entries) {
    // Only the container's own command becomes the image's program. A probe or hook that reaches one succeeds.
    const taken = entry.taken === 'serves' && place !== 'command' ? 'succeeds' : entry.taken;
    const key = `${place} ${taken} ${entry.what}`;
    state.notRun ??= new Set();
    if (state.notRun.has(key) || state.notRun.size >= 4 * notRunMax) continue;
    state.notRun.add(key);
    self.log('debug', 'not run', { notRun: { what: entry.what, taken, in: place } });
  }
}
