/** The gate's plan: which long tests run in the time that is left, and in which order. All functions are pure. */

import { draw } from '../sample.ts';
import type { LongTest, LongTier } from './long-tests.ts';
import { orderByNearness } from './nearness.ts';
import { alwaysRun } from './subjects.ts';

/** A test file in the plan. */
export interface PlannedFile {
  readonly file: string;
  readonly reason: 'always' | 'near' | 'sample';
  /** The share of its cases that run, up to 1. */
  readonly share: number;
  /** How long these should take. */
  readonly seconds: number;
  /** False if the time goes to nearer tests of the other tier. */
  readonly isQueued: boolean;
}

/** The plan of one tier. */
export interface TierPlan {
  /** In the order in which they start. */
  readonly files: readonly PlannedFile[];
  /** When the tier is stopped, in ms since the Unix epoch. */
  readonly deadlineMs: number;
}

/** All that a plan depends on. */
export interface PlanInput {
  readonly tests: readonly LongTest[];
  readonly changed: readonly string[];
  readonly seed: string;
  readonly cores: number;
  readonly nowMs: number;
  readonly deadlineMs: number;
}

/** How long a file with a list of cases runs, unless it is near and there is time to spare. */
const listSeconds = 20;
/** How many times slower a machine may be than the one on which the files were timed. */
const slownessMax = 3;

/** Returns the plan of a tier. Both tiers run at once, and each derives its plan from the same order. */
export function planTier(tier: LongTier, input: PlanInput): TierPlan {
  const { cores, deadlineMs } = input;
  const secondsLeft = (deadlineMs - input.nowMs) / 1000;
  let unplanned = cores * secondsLeft;
  const ordered = orderTests(input, secondsLeft);
  const files = ordered.flatMap(({ test, reason, seconds }) => {
    const isPlanned = seconds <= unplanned;
    if (isPlanned) unplanned -= seconds;
    if (test.tier !== tier) return [];
    // Stories get only the processor time that live tests leave over, so all of them can wait for it.
    const isQueued = isPlanned || tier === 'stories';
    return { file: test.file, reason, share: seconds / test.seconds, seconds, isQueued };
  });
  if (tier === 'stories') return { files, deadlineMs };
  // Live tests can take all cores, so they leave the end to the stories that must run.
  const alwaysSeconds = sum(ordered.filter(({ reason }) => reason === 'always').map(({ seconds }) => seconds));
  const withMargin = Math.min(slownessMax * alwaysSeconds, secondsLeft / 2);
  return { files, deadlineMs: deadlineMs - Math.max(alwaysSeconds, withMargin) * 1000 };
}

/** Returns whether a file starts when its turn comes. It needs a margin, since the machine is busier than when it was measured. */
export function mayStart({ reason, seconds, isQueued }: PlannedFile, secondsLeft: number): boolean {
  return reason === 'always' || (isQueued && 1.5 * seconds + 10 <= secondsLeft);
}

function orderTests({ tests, changed, seed, cores }: PlanInput, secondsLeft: number) {
  const secondsOf = (test: LongTest, limit = listSeconds) =>
    test.isSampled ? Math.min(test.seconds, limit) : test.seconds;
  const always = tests.filter(({ file }) => alwaysRun.includes(file));
  const near = orderByNearness(tests, changed, secondsOf);
  const first = [...new Set([...always, ...near])];
  // Half of the spare time goes to the lists that are near, and the rest to the sample.
  const spare = Math.max(0, cores * secondsLeft - sum(first.map((test) => secondsOf(test))));
  const nearLists = near.filter(({ isSampled }) => isSampled).length;
  const nearLimit = listSeconds + Math.min(spare / 2 / Math.max(1, nearLists), secondsLeft / 3);
  // A short file is more likely to be drawn early, and any file can be.
  const lotOf = (test: LongTest) => draw(test.file, seed) * Math.sqrt(secondsOf(test));
  const others = tests.filter((test) => !first.includes(test)).map((test) => ({ test, lot: lotOf(test) }));
  const drawn = others.sort((a, b) => a.lot - b.lot).map(({ test }) => test);
  const reasonOf = (test: LongTest): PlannedFile['reason'] => {
    if (always.includes(test)) return 'always';
    return near.includes(test) ? 'near' : 'sample';
  };
  return [...first, ...drawn].map((test) => ({
    test,
    reason: reasonOf(test),
    seconds: secondsOf(test, near.includes(test) ? nearLimit : listSeconds),
  }));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
