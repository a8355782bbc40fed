/** Notices that the process of a host has stood still, and says so in its records. */

import { type Clock, every } from '../../engine/event-loop/clock.ts';

/** The other hosts wait for a shorter stall, so it costs only time. In ms of real time. */
const stallMinMs = 2_000;
const checkEveryMs = 250;

/** Returns the words of a `fault.told` record for a stall. They are part of the format, and never change. */
export function describeStall(ms: number): string {
  return `the host stood still for ${Math.round(ms)} ms`;
}

/** Returns the length of the stall in such words; undefined for any others. */
export function stallMsIn(text: string): number | undefined {
  const [, ms] = /^the host stood still for (\d+) ms$/.exec(text) ?? [];
  return ms === undefined ? undefined : Number(ms);
}

/**
 * Calls `report` after each stall, when the host's actors are still at about the time at which it began. Returns a
 * function that stops that.
 */
export function watchStalls(clock: Clock, report: (words: string) => void): () => void {
  let checkedAt = clock.now();
  return every(clock, checkEveryMs, () => {
    const lateMs = clock.now() - checkedAt - checkEveryMs;
    checkedAt = clock.now();
    if (lateMs >= stallMinMs) report(describeStall(lateMs));
  });
}
