/** Proves the causes of failed requests: the same run without one of them does not have the failures. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { RequestNotes } from '../../protocol/trace/request-notes.ts';
import { workloadOf } from '../../story/play/causes/wait-chain.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';
import { findCauses, inputsOfRun, type RecordedCause } from '../whatif/recorded-causes.ts';
import { runWithChange } from '../whatif/what-if.ts';
import { withoutCauses } from '../whatif/without-fault.ts';
import { type NamedEvent, nameEvents } from './answers.ts';
import type { OutsideEvent } from './facts/outside-events.ts';
import { nameOfClient } from './facts/run-facts.ts';
import type { FailedCall, FailedRequests, FailureGroup } from './failed-requests.ts';
import { convincingCount, isSufficient, judgeRerun } from './rerun-verdict.ts';

/** The run without one fault or change, beside the recorded one. */
export interface Counterfactual {
  readonly event: NamedEvent;
  /** The period that is compared: from the group's first request to its last, or to a later fault or change. */
  readonly fromMs: number;
  readonly toMs: number;
  /** How many requests of the group's client that were sent then fail, with the event and without it. */
  readonly failedWith: number;
  readonly failedWithout: number;
  /** Whether the group's failures are gone. */
  readonly isCause: boolean;
  /**
   * `needed`: they are gone without it. `partial`: some are. `sufficient`: they stay, but it causes them without the other
   * causes too. `unproven`: the rerun has lost another event as well.
   */
  readonly role: 'needed' | 'sufficient' | 'partial' | 'unproven' | 'none';
  /** If it is one of several that must all be left out: those, and how many fail with only this one and with none. */
  readonly among?: { readonly all: NamedEvent; readonly failedAlone: number; readonly failedWithNone: number };
  /** For `unproven`: what was aimed at a pod that the rerun does not have. */
  readonly missed?: NamedEvent;
}

/** The most events that are tested side by side. */
const eventsMax = 8;

/** What is left out as one: all of a moment, or a part of it. */
type Candidate = readonly RecordedCause[];

/** What a rerun has shown. */
interface PlayedRun {
  readonly calls: readonly FailedCall[];
  readonly missed: readonly RecordedCause[];
}

/** The first requests of a group, which no later fault or change can have caused. */
interface ComparedPart {
  readonly group: FailureGroup;
  readonly count: number;
  readonly firstEndMs: number;
  readonly toMs: number;
  readonly endedMs: number;
}

/** Plays the runs for the groups of one trace. Each run serves all groups. */
export class Prover {
  readonly #run: Pick<RecordedRun, 'header' | 'entries'>;
  readonly #events: readonly NamedEvent[];
  readonly #recorded: readonly FailedCall[];
  readonly #parts: ReadonlyMap<FailureGroup, ComparedPart>;
  readonly #groups: readonly FailureGroup[];
  readonly #moments: readonly Candidate[];
  readonly #causeOf: ReadonlyMap<RecordedInput | undefined, RecordedCause>;
  /** In the order of their times. */
  readonly #eventsOf = new Map<RecordedCause, OutsideEvent[]>();
  /** The reruns by what they leave out; undefined if one could not be played. */
  readonly #played = new Map<string, PlayedRun | undefined>();

  constructor(run: Pick<RecordedRun, 'header' | 'entries'>, failed: FailedRequests, groups: readonly FailureGroup[]) {
    this.#run = run;
    this.#events = failed.events;
    this.#recorded = failed.all;
    this.#groups = failed.groups();
    this.#parts = new Map(groups.map((group) => [group, this.#partOf(group)]));
    const inputs = inputsOfRun(run);
    this.#causeOf = new Map(
      findCauses(inputs).flatMap((cause) => cause.inputs.map((input) => [input, cause] as const)),
    );
    const moments = failed.moments.map((events) =>
      events.flatMap((event) => {
        const cause = this.#causeOf.get(inputs[event.input ?? -1]);
        return cause !== undefined && getOrCreate(this.#eventsOf, cause, () => []).push(event) === 1 ? [cause] : [];
      }),
    );
    // A flow of traffic is only tested if the trace leads to it.
    for (const flow of failed.facts.events.flows.values()) {
      const input = inputs[flow.input ?? -1];
      if (input === undefined || !groups.some(({ cause }) => deepEqual(cause, nameEvents([flow])))) continue;
      const cause: RecordedCause = { kind: 'change', names: [flow.what], beginsMs: [flow.atMs], inputs: [input] };
      this.#eventsOf.set(cause, [flow]);
      moments.push([cause]);
    }
    this.#moments = moments.filter((causes) => causes.length > 0);
  }

  /**
   * Leaves out the moment that the trace names, and then the earlier ones, the latest first. It stops at the first that is
   * needed, unless `all` are wanted: then it also tells the parts of a moment apart. Returns what it has tested.
   *
   * @throws ReplayDivergedError
   */
  prove(group: FailureGroup, wanted: 'first' | 'all'): Counterfactual[] {
    const part = this.#parts.get(group) as ComparedPart;
    const earlier = this.#moments.filter((moment) => this.#nameOf(moment).atMs <= part.firstEndMs).reverse();
    const isNamed = (moment: Candidate) => this.#includes(moment, group.cause ?? group.suspect);
    const others = part.count < convincingCount ? [] : earlier.filter((moment) => !isNamed(moment));
    const first = part.count < convincingCount && group.cause === undefined ? [] : earlier.filter(isNamed);
    return this.#test([...first, ...others].slice(0, eventsMax), part, wanted);
  }

  #test(candidates: readonly Candidate[], part: ComparedPart, wanted: 'first' | 'all'): Counterfactual[] {
    const tested = new Map<Candidate, Counterfactual>();
    for (const candidate of candidates) {
      const result = this.#compare(candidate, part);
      if (result !== undefined) tested.set(candidate, result);
      if (wanted === 'first' && result?.isCause) break;
    }
    const joint = [...tested.values()].some(({ isCause }) => isCause) ? [] : this.#findJoint([...tested.keys()], part);
    const pieces = joint.flat().map((cause) => [cause]);
    if (wanted === 'all' && pieces.length > joint.length && pieces.length <= eventsMax)
      return this.#test(pieces, part, wanted);
    return [...tested].flatMap(([candidate, result]) => {
      if (joint.includes(candidate)) return this.#amongOthers(result, candidate, joint, part);
      if (wanted === 'first' || candidate.length === 1 || !isContributing(result)) return result;
      const finer = this.#test(split(candidate), part, wanted);
      const isExplained = finer.some((one) => one.role === result.role || one.among !== undefined);
      return isExplained ? finer : result;
    });
  }

  /** Returns the fewest candidates without all of which the failures are gone; none if they stay even then. */
  #findJoint(candidates: readonly Candidate[], part: ComparedPart): readonly Candidate[] {
    const isCured = (left: readonly Candidate[]) => left.length > 1 && this.#compare(left.flat(), part)?.isCause;
    if (!isCured(candidates)) return [];
    let joint = candidates;
    for (const candidate of candidates.toReversed()) {
      const rest = joint.filter((one) => one !== candidate);
      if (isCured(rest)) joint = rest;
    }
    // Their roles follow from the reruns without each, and with only that one.
    const reruns = joint.flatMap((own) => [own, joint.filter((one) => one !== own).flat()]);
    return reruns.every((left) => (this.#compare(left, part)?.role ?? 'unproven') !== 'unproven') ? joint : [];
  }

  #amongOthers(
    result: Counterfactual,
    own: Candidate,
    joint: readonly Candidate[],
    part: ComparedPart,
  ): Counterfactual {
    const alone = this.#compare(joint.filter((one) => one !== own).flat(), part) as Counterfactual;
    const all = this.#compare(joint.flat(), part) as Counterfactual;
    return {
      ...result,
      role: isSufficient(alone, part.count) ? 'sufficient' : 'partial',
      among: { all: all.event, failedAlone: alone.failedWithout, failedWithNone: all.failedWithout },
    };
  }

  #eventsIn(causes: Candidate): OutsideEvent[] {
    return causes.flatMap((cause) => this.#eventsOf.get(cause) ?? []);
  }

  #nameOf(causes: Candidate): NamedEvent {
    return nameEvents(this.#eventsIn(causes));
  }

  #includes(causes: Candidate, event: NamedEvent | undefined): boolean {
    return this.#eventsIn(causes).some(({ kind, momentMs }) => kind === event?.kind && momentMs === event.atMs);
  }

  #partOf(group: FailureGroup): ComparedPart {
    const calls = group.requests.map((number) => this.#recorded[number - 1] as FailedCall);
    const firstEndMs = calls[0]?.endedMs ?? 0;
    const enoughMs = calls[Math.min(calls.length, 2 * convincingCount) - 1]?.endedMs ?? 0;
    const nextMs = this.#events.find(({ atMs }) => atMs > enoughMs)?.atMs ?? Number.POSITIVE_INFINITY;
    const early = calls.filter(({ endedMs }) => endedMs < nextMs);
    const toMs = early.reduce((last, { sentMs }) => Math.max(last, sentMs), 0);
    return { group, count: early.length, firstEndMs, toMs, endedMs: early.at(-1)?.endedMs ?? 0 };
  }

  #compare(left: Candidate, { group, count, toMs, endedMs }: ComparedPart): Counterfactual | undefined {
    const key = left
      .map((cause) => this.#eventsOf.get(cause)?.[0]?.input)
      .sort()
      .join();
    const played = getOrCreate(this.#played, key, () => this.#playWithout(left));
    if (played === undefined) return undefined;
    const { client, fromMs } = group;
    // What the trace shows to have failed for another cause goes with that one, and says nothing about this group.
    const isForeign = group.cause !== undefined && !this.#includes(left, group.cause);
    const foreign = this.#callsOf(({ cause }) => isForeign && this.#includes(left, cause));
    // A rerun cannot tell the groups of one cause apart, so half of theirs must not count as all of this one's.
    const related = this.#callsOf(({ cause }) => cause !== undefined && cause.atMs === group.cause?.atMs);
    const isCompared = (call: FailedCall) =>
      call.client === client && call.sentMs >= fromMs - 1 && call.sentMs <= toMs + 1 && call.endedMs <= endedMs + 1;
    const before = this.#recorded.filter(isCompared);
    const after = played.calls.filter(isCompared);
    const role = judgeRerun(group, count, {
      before,
      after,
      foreign: foreign.filter(isCompared),
      related: related.filter(isCompared),
    });
    const counts = { event: this.#nameOf(left), fromMs, toMs, failedWith: before.length, failedWithout: after.length };
    const missed = this.#eventsIn(played.missed).filter(({ atMs }) => atMs <= endedMs);
    if (role === 'none' || missed.length === 0) return { ...counts, isCause: role === 'needed', role };
    return { ...counts, isCause: false, role: 'unproven', missed: nameEvents(missed) };
  }

  #callsOf(isMeant: (group: FailureGroup) => boolean): FailedCall[] {
    return this.#groups
      .filter(isMeant)
      .flatMap(({ requests }) => requests.map((n) => this.#recorded[n - 1] as FailedCall));
  }

  #playWithout(left: Candidate): PlayedRun | undefined {
    const { change, atMs } = withoutCauses('--without-fault', this.#run, left);
    const untilMs = Math.max(...[...this.#parts.values()].map(({ endedMs }) => endedMs)) + 2;
    const calls: FailedCall[] = [];
    const recording = { recorder: collectFailures(calls, this.#run.header.epochMs), recordCheckpoint() {}, close() {} };
    const { failure, missed } = runWithChange(this.#run, change, { atMs, untilMs }, () => recording);
    return failure === undefined ? { calls, missed: missed.flatMap((one) => this.#causeOf.get(one) ?? []) } : undefined;
  }
}

/** Returns whether reruns have shown that an event causes all or some of the failures. */
export function isContributing({ role }: Counterfactual): boolean {
  return role !== 'none' && role !== 'unproven';
}

/** Splits a candidate into its causes, or into two halves if it has many. */
function split(causes: Candidate): Candidate[] {
  const half = Math.ceil(causes.length / 2);
  return causes.length <= eventsMax ? causes.map((cause) => [cause]) : [causes.slice(0, half), causes.slice(half)];
}

/** Returns a recorder that adds the failed requests of a run to a list. */
function collectFailures(calls: FailedCall[], epochMs: number): Recorder {
  const workloads = new Map<string, string>();
  return {
    spawned({ address, kind, input }) {
      if (kind === 'container') workloads.set(address, workloadOf(input as ContainerInput));
    },
    logged(address, _level, text, fields, atMs) {
      if (text !== 'request failed') return;
      const { isLast, serves, failure, status, tookMs } = fields as unknown as RequestNotes[typeof text];
      if (!isLast || serves !== undefined) return;
      const client = workloads.get(address) ?? nameOfClient(address) ?? address;
      const endedMs = atMs - epochMs;
      calls.push({ client, failure, status, sentMs: endedMs - tookMs, endedMs });
    },
  };
}
