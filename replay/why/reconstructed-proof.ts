/** Proves the causes in a trace of several hosts, whose run cannot be repeated, on a run of its imported story. */

import type { RecordedRun } from '../rerun/recorded-run.ts';
import type { NamedEvent } from './answers.ts';
import type { FailedRequests, FailureGroup } from './failed-requests.ts';
import { type Counterfactual, Prover } from './proof.ts';

/** A run of the story that was made from a trace. */
export interface Reconstruction {
  readonly run: Pick<RecordedRun, 'header' | 'entries'>;
  readonly failed: FailedRequests;
  /** By how many ms all its times are later than those of the trace. */
  readonly leadMs: number;
}

/** What a reconstruction says about a group of recorded failures. Its times and names are those of the trace. */
export interface ReconstructedProof {
  readonly reconstruction: {
    /** How many requests to the same target failed in the group's period. */
    readonly recorded: number;
    readonly reconstructed: number;
    readonly hasFailure: boolean;
  };
  /** Undefined if the reconstruction lacks the failure. Nothing is proven then. */
  readonly proof: readonly Counterfactual[] | undefined;
}

/** How far a fault or a failure of the story can be from the recorded one, in ms. */
const toleranceMs = 1_500;

/** Returns whether a reconstruction has a failure. Which requests go where is drawn anew, so the counts vary. */
function hasFailure(recorded: number, reconstructed: number): boolean {
  return reconstructed > 0 && 2 * reconstructed >= recorded;
}

/** Tests some groups of a trace. @throws ReplayDivergedError */
export function proveByReconstruction(
  recorded: FailedRequests,
  groups: readonly FailureGroup[],
  { run, failed, leadMs }: Reconstruction,
): Map<FailureGroup, ReconstructedProof> {
  const matches = groups.map((group) => {
    const own = alikeIn(recorded, group, 0);
    const alike = alikeIn(failed, group, leadMs);
    const counts = { recorded: totalOf(own), reconstructed: totalOf(alike) };
    const [largest] = alike.toSorted((a, b) => b.count - a.count);
    return { group, counts, twin: hasFailure(counts.recorded, counts.reconstructed) ? largest?.group : undefined };
  });
  const prover = new Prover(run, failed, [...new Set(matches.flatMap(({ twin }) => twin ?? []))]);
  const translate = translatorOf(recorded.events, leadMs);
  return new Map(
    matches.map(({ group, counts, twin }) => [
      group,
      {
        reconstruction: { ...counts, hasFailure: twin !== undefined },
        proof: twin && translate(prover.prove(twin, 'all')),
      },
    ]),
  );
}

/** Returns the groups of a run with the target of another group, and how many of their requests are in its period. */
function alikeIn(failed: FailedRequests, { target, fromMs, toMs }: FailureGroup, leadMs: number) {
  const { all } = failed;
  const isInPeriod = (number: number) => {
    const sentMs = (all[number - 1]?.sentMs ?? Number.NaN) - leadMs;
    return sentMs >= fromMs - toleranceMs && sentMs <= toMs + toleranceMs;
  };
  return failed
    .groups()
    .filter((group) => group.target === target)
    .map((group) => ({ group, count: group.requests.filter(isInPeriod).length }));
}

const totalOf = (groups: readonly { count: number }[]) => groups.reduce((sum, { count }) => sum + count, 0);

/** Returns a function that gives reruns the times of the trace, and the names of its faults and changes. */
function translatorOf(recorded: readonly NamedEvent[], leadMs: number) {
  const nameOf = (event: NamedEvent): NamedEvent => {
    const atMs = Math.max(0, event.atMs - leadMs);
    const distanceOf = (one: NamedEvent) => Math.abs(Math.max(0, one.atMs) - atMs);
    const isAlike = ({ kind }: NamedEvent) => kind === event.kind || (kind === 'host' && event.kind === 'fault');
    const [nearest] = recorded.filter(isAlike).sort((a, b) => distanceOf(a) - distanceOf(b));
    return nearest !== undefined && distanceOf(nearest) <= toleranceMs ? nearest : { ...event, atMs };
  };
  return (reruns: readonly Counterfactual[]): Counterfactual[] =>
    reruns.map(({ event, fromMs, toMs, among, missed, ...counts }) => ({
      ...counts,
      event: nameOf(event),
      fromMs: fromMs - leadMs,
      toMs: toMs - leadMs,
      ...(among && { among: { ...among, all: nameOf(among.all) } }),
      ...(missed && { missed: nameOf(missed) }),
    }));
}
