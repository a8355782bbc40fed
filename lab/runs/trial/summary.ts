/** Summarizes many trials. */

import { type AssumptionSummary, commonAssumptions } from '../../../story/assumptions/assumption.ts';
import type { IncompleteRun, InjectedFault, RunWarning } from '../../../story/outcome.ts';
import { describeCauses, sumCauses } from '../../../story/play/causes/cause-counts.ts';
import { commonWarnings } from '../../../story/report/warning-lines.ts';
import { commonIncomplete, hasFailed } from '../../../story/verdict.ts';
import { type Measurement, measurementsOf } from './measurements.ts';
import { invariantsClaim, patternOf, withoutNames } from './reasons.ts';
import type { ClaimResult, Trial } from './run-trial.ts';

/** A summary as plain data. */
export interface Summary {
  readonly played: number;
  readonly failed: number;
  /** How many trials have neither passed nor failed, and why; absent where there are none. */
  readonly incomplete?: IncompleteRun & { readonly trials: number };
  /** Number of messages, and ms of virtual time, of all trials. */
  readonly messages: number;
  readonly virtualMs: number;
  /** The most frequent first. */
  readonly failures: readonly FailureGroup[];
  /** The injected faults, in the order of the story. */
  readonly faults: readonly FaultGroup[];
  readonly measures: readonly Distribution[];
  /** Where some trials never recovered: the shortest time that one of them had for it, in ms. */
  readonly unrecoveredAfterMs?: number;
  /** Why the requests of all trials have failed: a sentence for each flow where that is known. */
  readonly waits: readonly string[];
  readonly score: Score;
  readonly sometimes: readonly SometimesCount[];
  /** What at least one trial has assumed. */
  readonly assumptions: readonly AssumptionSummary[];
  /** The warnings of all seeds; absent where there are none. */
  readonly warnings?: readonly RunWarning[];
}

/** The results of a `sometimes` claim. */
export interface SometimesCount {
  readonly what: string;
  /** Number of trials in which it held. With none, the trials have not tested what the claim stands for. */
  readonly trials: number;
}

/** Trials that failed for the same reason. Only the first reason of each trial counts. */
export interface FailureGroup {
  /** Text of the reason, from the trial with the smallest seed. */
  readonly what: string;
  /** The smallest first. */
  readonly seeds: readonly Trial['seed'][];
  /** The same trials by the cause of that reason, the most frequent first; absent where no cause is known. */
  readonly causes?: readonly Pick<FailureGroup, 'what' | 'seeds'>[];
}

/** Faults that differ only in their targets. */
export interface FaultGroup {
  /** Their description; `*` stands for what differs. */
  readonly what: string;
  readonly times: number;
  /** Number of trials with them. */
  readonly trials: number;
  /** Their total impact, in `unit`. */
  readonly touched: number;
  readonly unit: InjectedFault['unit'];
  /** Number of faults without any impact. */
  readonly idle: number;
}

/**
 * The distribution of a measure over the trials, from good to bad: nine of ten trials are at least as good as `p90`.
 */
export interface Distribution {
  readonly name: string;
  readonly unit: Measurement['unit'];
  readonly trials: number;
  readonly median: number;
  readonly p90: number;
  readonly p99: number;
  readonly worst: number;
  readonly worstSeed: Trial['seed'];
  /** All values, from good to bad. */
  readonly measured: readonly MeasuredValue[];
}

/** The value for one seed. */
export interface MeasuredValue {
  readonly seed: Trial['seed'];
  /** In the measure's unit; Infinity for something that never happened. */
  readonly value: number;
}

/** Summarizes trials. Their order does not matter. */
export function summarize(trials: readonly Trial[]): Summary {
  const sorted = trials.toSorted(bySeed);
  const incomplete = commonIncomplete(sorted);
  return {
    played: trials.length,
    failed: trials.filter(hasFailed).length,
    ...(incomplete && { incomplete: { ...incomplete, trials: trials.filter((one) => one.incomplete).length } }),
    messages: trials.reduce((sum, { messages }) => sum + messages, 0),
    virtualMs: trials.reduce((sum, { virtualMs }) => sum + virtualMs, 0),
    failures: failuresOf(sorted),
    faults: faultsOf(sorted),
    measures: measuresOf(sorted),
    ...shortestWaitOf(sorted),
    waits: waitsOf(sorted),
    sometimes: sometimesOf(sorted),
    score: scoreOf(sorted),
    assumptions: commonAssumptions(sorted),
    ...(sorted.some(({ warnings }) => warnings !== undefined) && { warnings: commonWarnings(sorted) }),
  };
}

function sometimesOf(trials: readonly Trial[]): SometimesCount[] {
  const all = trials.flatMap(({ sometimes = [] }) => sometimes);
  return [...Map.groupBy(all, ({ what }) => what).values()].map((group) => ({
    what: group[0]?.what ?? '',
    trials: group.filter(({ wasSo }) => wasSo).length,
  }));
}

function bySeed(a: Trial, b: Trial): number {
  return Number(a.seed) - Number(b.seed);
}

function failuresOf(trials: readonly Trial[]): FailureGroup[] {
  const failed = trials.filter(({ reasons }) => reasons.length > 0);
  return largestFirst(failed, ({ reasons }) => reasons[0]?.group ?? '').map((group) => {
    const known = group.filter(({ reasons }) => reasons[0]?.cause !== undefined);
    const causeOf = ({ reasons }: Trial) => reasons[0]?.cause ?? '';
    const causes = largestFirst(known, (trial) => patternOf(causeOf(trial))).map((alike) => ({
      what: causeOf(alike[0] as Trial),
      seeds: alike.map(({ seed }) => seed),
    }));
    const seeds = group.map(({ seed }) => seed);
    return { what: group[0]?.reasons[0]?.what ?? '', seeds, ...(causes.length > 0 && { causes }) };
  });
}

function largestFirst(trials: readonly Trial[], keyOf: (trial: Trial) => string): (readonly Trial[])[] {
  return [...Map.groupBy(trials, keyOf).values()].sort((a, b) => b.length - a.length);
}

function faultsOf(trials: readonly Trial[]): FaultGroup[] {
  const all = trials.flatMap(({ seed, faults }) => faults.map((fault) => ({ seed, ...fault })));
  return [...Map.groupBy(all, ({ what, unit }) => `${unit} ${withoutNames(what)}`).values()].map((group) => {
    const [{ what, unit } = { what: '', unit: 'messages' as const }] = group;
    const isSame = group.every((other) => other.what === what);
    return {
      what: isSame ? what : withoutNames(what),
      times: group.length,
      trials: new Set(group.map(({ seed }) => seed)).size,
      touched: group.reduce((sum, { touched }) => sum + touched, 0),
      unit,
      idle: group.filter(({ touched }) => touched === 0).length,
    };
  });
}

/** Returns the distribution of each measure, in the order in which the trials name them. */
function measuresOf(trials: readonly Trial[]): Distribution[] {
  const all = trials.flatMap((trial) => measurementsOf(trial).map((one) => ({ ...one, seed: trial.seed })));
  return [...Map.groupBy(all, ({ name }) => name).values()].flatMap((group) => distribution(group) ?? []);
}

function waitsOf(trials: readonly Trial[]): string[] {
  const all = trials.flatMap(({ measures }) => measures.traffic);
  return [...Map.groupBy(all, ({ name }) => name).values()].flatMap((group) => {
    const failed = group.reduce((sum, { requests, success }) => sum + requests * (1 - success), 0);
    const { waits, errors } = sumCauses(group);
    return describeCauses(group[0]?.name ?? '', failed, { waits: mergeNames(waits), errors: mergeNames(errors) });
  });
}

/** Adds up causes that differ only in numbered names: each seed loses another node. */
function mergeNames(counts: Readonly<Record<string, number>> = {}): Record<string, number> {
  const groups = [...Map.groupBy(Object.entries(counts), ([text]) => withoutNames(text)).values()];
  return Object.fromEntries(
    groups.map((group) => {
      const text = group[0]?.[0] ?? '';
      return [group.length === 1 ? text : withoutNames(text), group.reduce((sum, [, count]) => sum + count, 0)];
    }),
  );
}

/** Returns the shortest time that a run without recovery went on after its last fault, in ms. */
function shortestWaitOf(trials: readonly Trial[]): Pick<Summary, 'unrecoveredAfterMs'> {
  const waits = trials
    .filter(({ measures }) => measures.recoveryMs === null)
    .map(({ faults, virtualMs }) =>
      faults.reduce((ms, one) => Math.min(ms, virtualMs - (one.untilMs ?? one.atMs)), virtualMs),
    );
  return waits.length === 0 ? {} : { unrecoveredAfterMs: waits.reduce((a, b) => Math.min(a, b)) };
}

/** Returns the median of sorted values: of an even number, the mean of the two in the middle. */
export function medianOf(sorted: readonly number[]): number {
  const below = sorted[(sorted.length - 1) >> 1] ?? Number.NaN;
  const above = sorted[sorted.length >> 1] ?? Number.NaN;
  return below === above ? below : (below + above) / 2;
}

function distribution(group: readonly (Measurement & MeasuredValue)[]): Distribution | undefined {
  const [first] = group;
  if (first === undefined) return undefined;
  const { name, unit } = first;
  const worstOf = first.worst;
  const measured = group.map(({ value, seed }) => ({ value, seed }));
  // From good to bad.
  measured.sort((a, b) => (a.value === b.value ? 0 : a.value < b.value === (worstOf === 'least') ? 1 : -1));
  const last = measured.at(-1) ?? first;
  const at = (share: number) => measured[Math.ceil(share * measured.length) - 1]?.value ?? last.value;
  const worst = measured.find(({ value }) => value === last.value) ?? last;
  const median = medianOf(measured.map(({ value }) => value));
  const quantiles = { median, p90: at(0.9), p99: at(0.99), worst: worst.value, worstSeed: worst.seed };
  return { name, unit, trials: measured.length, ...quantiles, measured };
}

/** A score with its claims. */
interface Score {
  /**
   * From 0 to 1: the mean over all trials of the weighted share of claims that held. A story that could not be run to
   * its end, is incomplete, or has violated an invariant, counts as 0.
   */
  readonly share: number;
  /** In the order of the story. */
  readonly claims: readonly HeldClaim[];
}

/** The results of one claim over many trials. */
interface HeldClaim {
  readonly what: string;
  readonly weight: number;
  /** Number of trials in which it held. */
  readonly held: number;
}

/** Returns the score of trials. */
function scoreOf(trials: readonly Trial[]): Score {
  const claims = new Map<string, HeldClaim>();
  for (const trial of trials) {
    for (const [index, claim] of trial.claims.entries()) {
      const { what, holds } = claim;
      // Two claims may have the same text.
      const key = `${index} ${what}`;
      claims.set(key, { what, weight: weightOf([claim]), held: (claims.get(key)?.held ?? 0) + Number(holds) });
    }
  }
  const sum = trials.reduce((points, trial) => points + shareOf(trial), 0);
  return { share: trials.length === 0 ? 0 : sum / trials.length, claims: [...claims.values()] };
}

function shareOf({ claims, passed, incomplete }: Trial): number {
  if (weightOf(claims) === 0 || incomplete !== undefined) return Number(passed);
  if (claims.some(({ what, holds }) => what === invariantsClaim && !holds)) return 0;
  return weightOf(claims.filter(({ holds }) => holds)) / weightOf(claims);
}

/** The results files of earlier releases give the invariants a weight. */
function weightOf(claims: readonly ClaimResult[]): number {
  return claims.reduce((sum, { what, weight }) => sum + (what === invariantsClaim ? 0 : weight), 0);
}
