/** Plays a story with and without `fastForward`, and finds the verdicts and times that differ by more than chance. */

import type { Recorder } from '../../engine/core/recorder.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { fastForwardLogs } from '../../protocol/fast-forward.ts';
import type { Message } from '../../protocol/message.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';

/** What one run has shown, by name: times in ms, and 1 for a verdict that fails. */
type Observations = Map<string, number>;

/** The result of a comparison. */
export interface BothWays {
  readonly differences: readonly string[];
  /** The names of all that was compared. */
  readonly compared: readonly string[];
  /** Whether a step or a fault ever came while messages were left out. */
  readonly wasInterrupted: boolean;
}

/** Times that are this close count as equal, in ms. Stories look at the cluster only so often. */
const toleranceMs = 100;

/**
 * Compares the runs of a number of seeds. Among many observations some differ by chance, so a difference counts only if
 * further seeds show it too. With fewer than 8 seeds no difference is significant: any other verdict gets further seeds.
 */
export function playBothWays(story: PreparedStory, seeds: number): BothWays {
  const first = playSeeds(story, 0, seeds);
  const compared = namesOf(first);
  const isSuspect = (name: string) =>
    seeds < 8
      ? isVerdict(name) && first.full.some((one, i) => one.get(name) !== first.fast[i]?.get(name))
      : differs(name, first);
  const suspects = compared.filter(isSuspect);
  const second = playSeeds(story, seeds, suspects.length === 0 ? 0 : Math.max(seeds, 10));
  const differences = suspects.filter((name) => differs(name, second)).map((name) => describe(name, second));
  return { differences, compared, wasInterrupted: first.wasInterrupted };
}

/** Returns what one seed shows at different times, or only in one way. */
export function shiftsOf(story: PreparedStory): BothWays {
  const { full, fast, wasInterrupted } = playSeeds(story, 0, 1);
  const compared = namesOf({ full, fast });
  const isShifted = (name: string) => {
    const [a, b] = valuesOf(name, { full, fast }).flat() as [number, number];
    return Math.abs(a - b) > toleranceMs;
  };
  return {
    differences: compared.filter(isShifted).map((name) => describe(name, { full, fast })),
    compared,
    wasInterrupted,
  };
}

function namesOf({ full, fast }: Samples): string[] {
  return [...new Set([...full, ...fast].flatMap((one) => [...one.keys()]))];
}

function playSeeds(story: PreparedStory, after: number, count: number) {
  const seeds = Array.from({ length: count }, (_, i) => Number(story.seed) + after + i);
  const [full, fast] = [false, true].map((fastForward) => {
    const cluster = { ...story.story.cluster, fastForward };
    return seeds.map((seed) => observe({ ...story, seed, story: { ...story.story, cluster }, skipsFingerprint: true }));
  }) as [Run[], Run[]];
  return {
    full: full.map(({ seen }) => seen),
    fast: fast.map(({ seen }) => seen),
    wasInterrupted: fast.some((run) => run.wasInterrupted),
  };
}

type Samples = Pick<ReturnType<typeof playSeeds>, 'full' | 'fast'>;

interface Run {
  readonly seen: Observations;
  wasInterrupted: boolean;
}

/** Plays one run. It notes the verdicts, the recovery, and when each kind of sign first follows the first fault. */
function observe(story: PreparedStory): Run {
  const run: Run = { seen: new Map(), wasInterrupted: false };
  const { seen } = run;
  let faultMs: number | undefined;
  const note = (sign: string | undefined, atMs: number) => {
    if (sign !== undefined && faultMs !== undefined && !seen.has(sign)) seen.set(sign, atMs - faultMs);
  };
  const recorder: Recorder = {
    faultReported: (_what, atMs) => {
      faultMs ??= atMs;
    },
    delivered: (message, _receiver, atMs) => note(signOf(message), atMs),
    logged: (address, level, message, fields, atMs) => {
      if (message === fastForwardLogs.ended) run.wasInterrupted ||= fields?.why === 'a step or a fault begins';
      if (level !== 'debug' && !address.endsWith('fast-forward')) note(`log: ${message.slice(0, 40)}`, atMs);
    },
  };
  const { outcome, error } = runOnce(story, silentReporter, { observers: [{ begin: () => recorder }] });
  if (outcome === undefined) throw error;
  const failed = [
    ...outcome.verdicts.filter(({ holds }) => !holds).map(({ expected }) => expected),
    ...outcome.sometimes.filter(({ atMs }) => atMs === undefined).map(({ expected }) => expected),
    ...(outcome.invariants?.violations ?? []).map(({ invariant }) => invariant),
    ...(outcome.stop === undefined ? [] : ['the story reaches its end']),
  ];
  for (const claim of failed) seen.set(`fails: ${claim}`, 1);
  if (typeof outcome.recoveryMs === 'number') seen.set('recovery', outcome.recoveryMs);
  return run;
}

/** Returns what a message shows of a failure, or of the recovery from one. */
function signOf({ type, body }: Message): string | undefined {
  if (type === 'leadership.acquired') return type;
  if (type === 'stream.broken') return (body as { reason: string }).reason === 'silent' ? 'a silent stream' : undefined;
  if (type !== 'object.create') return undefined;
  const { resource, object } = body as { resource: string; object: { reason?: string } };
  return resource === 'events' ? `event: ${object.reason}` : undefined;
}

function isVerdict(name: string): boolean {
  return name.startsWith('fails: ');
}

/** Returns the values of both ways. What never happened comes last. */
function valuesOf(name: string, { full, fast }: Samples): [number[], number[]] {
  const values = (runs: Observations[]) => runs.map((one) => one.get(name) ?? Number.POSITIVE_INFINITY);
  return [values(full), values(fast)];
}

/** Kolmogorov and Smirnov's test at 0.1 %, and Welch's test of the means, which finds a small shift sooner. */
function differs(name: string, samples: Samples): boolean {
  const [a, b] = valuesOf(name, samples);
  const shareUpTo = (values: number[], limit: number) => values.filter((one) => one <= limit).length / values.length;
  const lead = (early: number[], late: number[]) =>
    Math.max(...early.map((one) => shareUpTo(early, one) - shareUpTo(late, one + toleranceMs)));
  if (Math.max(lead(a, b), lead(b, a)) > 1.95 * Math.sqrt(2 / a.length)) return true;
  const variance = (values: number[]) => mean(values.map((one) => (one - mean(values)) ** 2)) / (values.length - 1);
  return Math.abs(mean(a) - mean(b)) > toleranceMs + 3.3 * Math.sqrt(variance(a) + variance(b));
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, one) => sum + one, 0) / values.length;
}

function describe(name: string, samples: Samples): string {
  const [full, fast] = valuesOf(name, samples).map((values) => {
    const some = values.filter(Number.isFinite);
    const time = isVerdict(name) || some.length === 0 ? '' : ` after ${(mean(some) / 1000).toFixed(1)} s`;
    return `in ${some.length} of ${values.length} runs${time}`;
  });
  return `${name}: ${full}, but with fastForward ${fast}`;
}
