/** Notices that the process of a host has stood still, and says so in its records. */

import { type Clock, every } from '../engine/event-loop/clock.ts';

/** The other hosts wait for a shorter stall, so it costs only time. In ms of real time. */
const stallMinMs = 2_000;
const checkEveryMs = 250;

/** The length of a stall, and how long before its record it began. */
export interface ReportedStall {
  readonly ms: number;
  readonly agoMs: number;
}

/** Returns the words of a `fault.told` record for a stall. They are part of the format, and never change. */
export function describeStall(ms: number, agoMs = 0): string {
  return `the host stood still for ${Math.round(ms)} ms${agoMs >= 1 ? `, from ${Math.round(agoMs)} ms ago` : ''}`;
}

/** Returns the stall in such words; undefined for any others. */
export function stallIn(text: string): ReportedStall | undefined {
  const [, ms, agoMs = 0] = /^the host stood still for (\d+) ms(?:, from (\d+) ms ago)?$/.exec(text) ?? [];
  return ms === undefined ? undefined : { ms: Number(ms), agoMs: Number(agoMs) };
}

/**
 * Calls `report` after each stall. Returns a function that stops that. `runMs` returns the time of the host's actors,
 * which may have caught up before the stall is noticed.
 */
export function watchStalls(clock: Clock, runMs: () => number, report: (words: string) => void): () => void {
  let checkedAt = clock.now();
  let checkedRunMs = runMs();
  return every(clock, checkEveryMs, () => {
    const lateMs = clock.now() - checkedAt - checkEveryMs;
    if (lateMs >= stallMinMs) report(describeStall(lateMs, runMs() - checkedRunMs - checkEveryMs));
    checkedAt = clock.now();
    checkedRunMs = runMs();
  });
}
