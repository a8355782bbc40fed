/** Proves the causes of failed requests: the same run without one of them does not have the failures. */

import type { Recorder } from '../../engine/core/recorder.ts';
import { workloadOf } from '../../lab/story/play/causes/wait-chain.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { RequestNotes } from '../../protocol/trace/request-notes.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';
import { runWithChange } from '../whatif/what-if.ts';
import { withoutFault } from '../whatif/without-fault.ts';
import type { FailedCall, FailedRequests, FailureGroup, NamedEvent } from './failed-requests.ts';
import { nameOfClient } from './run-facts.ts';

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
}

/** The most events that are tested for one group, and the share of its failures that must be gone. */
const [eventsMax, goneShare] = [8, 0.9];
/** Any change shifts a run a little, and fewer failures than this can come and go with that. */
const convincingCount = 5;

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
  /** The failures of each run, by the event that it leaves out; undefined if it could not be played. */
  readonly #played = new Map<NamedEvent, readonly FailedCall[] | undefined>();

  constructor(run: Pick<RecordedRun, 'header' | 'entries'>, failed: FailedRequests, groups: readonly FailureGroup[]) {
    this.#run = run;
    this.#events = failed.events;
    this.#recorded = failed.all;
    this.#parts = new Map(groups.map((group) => [group, this.#partOf(group)]));
  }

  /**
   * Leaves out the event that the trace names, and then the earlier ones, the latest first. It stops at the first cause,
   * unless `all` are wanted. Returns those that it has tested. @throws ReplayDivergedError
   */
  prove(group: FailureGroup, wanted: 'first' | 'all'): Counterfactual[] {
    const part = this.#parts.get(group) as ComparedPart;
    const named = group.cause ?? group.suspect;
    const earlier = this.#events.filter(({ atMs }) => atMs <= part.firstEndMs).reverse();
    const isNamed = ({ kind, atMs }: NamedEvent) => kind === named?.kind && atMs === named.atMs;
    const others = part.count < convincingCount ? [] : earlier.filter((event) => !isNamed(event));
    const first = part.count < convincingCount && group.cause === undefined ? [] : earlier.filter(isNamed);
    const tested: Counterfactual[] = [];
    for (const event of [...first, ...others].slice(0, eventsMax)) {
      const without = getOrCreate(this.#played, event, () => this.#playWithout(event));
      if (without !== undefined) tested.push(this.#compare(event, part, without));
      if (wanted === 'first' && tested.at(-1)?.isCause) break;
    }
    return tested;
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

  #compare(
    event: NamedEvent,
    { group, count, toMs, endedMs }: ComparedPart,
    without: readonly FailedCall[],
  ): Counterfactual {
    const { client, fromMs, failure, status } = group;
    const [before, after] = [this.#recorded, without].map((calls) =>
      calls.filter(
        (call) =>
          call.client === client && call.sentMs >= fromMs - 1 && call.sentMs <= toMs + 1 && call.endedMs <= endedMs + 1,
      ),
    ) as [FailedCall[], FailedCall[]];
    const alike = (calls: readonly FailedCall[]) =>
      calls.filter((call) => call.failure === failure && call.status === status).length;
    // Requests that fail in another way instead are still lost.
    const gone = Math.min(before.length - after.length, alike(before) - alike(after));
    return {
      event,
      fromMs,
      toMs,
      failedWith: before.length,
      failedWithout: after.length,
      isCause: gone >= goneShare * count,
    };
  }

  #playWithout({ kind, atMs }: NamedEvent): FailedCall[] | undefined {
    const omitted = withoutFault('--without-fault', this.#run, atMs, kind === 'change');
    if (omitted === undefined) return undefined;
    const untilMs = Math.max(...[...this.#parts.values()].map(({ endedMs }) => endedMs)) + 2;
    const calls: FailedCall[] = [];
    const recording = { recorder: collectFailures(calls, this.#run.header.epochMs), recordCheckpoint() {}, close() {} };
    const { failure } = runWithChange(this.#run, omitted.change, { atMs: omitted.atMs, untilMs }, () => recording);
    return failure === undefined ? calls : undefined;
  }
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
      const [client, endedMs] = [workloads.get(address) ?? nameOfClient(address) ?? address, atMs - epochMs];
      calls.push({ client, failure, status, sentMs: endedMs - tookMs, endedMs });
    },
  };
}
