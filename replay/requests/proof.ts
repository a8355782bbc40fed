/** Proves the cause of failed requests: the same run without it does not have them. */

import { MemoryTrace } from '../../trace/memory-trace.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';
import { runWithChange } from '../whatif/what-if.ts';
import { withoutFault } from '../whatif/without-fault.ts';
import { FailedRequests, type FailureGroup, type NamedEvent } from './failed-requests.ts';

/** The run without one fault or change, beside the recorded one. */
export interface Counterfactual {
  readonly event: NamedEvent;
  /** The period that is compared: from the group's first request to its last, or to the next fault or change. */
  readonly fromMs: number;
  readonly toMs: number;
  /** How many requests of the group's client that were sent then fail, with the event and without it. */
  readonly failedWith: number;
  readonly failedWithout: number;
  /** Whether the group's failures are gone. */
  readonly isCause: boolean;
}

/** The most runs for one group, and the share of its failures that must be gone. */
const [triesMax, goneShare] = [8, 0.9];

/** Plays the runs for the groups of one trace. */
export class Prover {
  readonly #run: RecordedRun;
  readonly #recorded: FailedRequests;

  constructor(run: RecordedRun, recorded: FailedRequests) {
    this.#run = run;
    this.#recorded = recorded;
  }

  /**
   * Leaves out the event that the trace names, and then the earlier ones, the latest first, until the failures are gone.
   * Returns all that were tried. @throws ReplayDivergedError
   */
  prove(group: FailureGroup): Counterfactual[] {
    const { events } = this.#recorded;
    const named = group.cause ?? group.suspect;
    const { endedMs } = this.#recorded.partOf(group, group.fromMs);
    const others = events.filter(({ atMs }) => atMs <= endedMs && atMs !== named?.atMs).reverse();
    const toMs = Math.min(
      group.toMs,
      (events.find(({ atMs }) => atMs > endedMs)?.atMs ?? Number.POSITIVE_INFINITY) - 2,
    );
    const tried: Counterfactual[] = [];
    for (const event of [...(named === undefined ? [] : [named]), ...others].slice(0, triesMax)) {
      const result = this.#playWithout(event, group, toMs);
      if (result !== undefined) tried.push(result);
      if (result?.isCause) break;
    }
    return tried;
  }

  #playWithout(event: NamedEvent, group: FailureGroup, toMs: number): Counterfactual | undefined {
    const omitted = withoutFault('--without-fault', this.#run, event.atMs);
    if (omitted === undefined) return undefined;
    const { client, fromMs } = group;
    const { count, endedMs } = this.#recorded.partOf(group, toMs);
    const trace = new MemoryTrace(this.#run.header, 'messages');
    const { failure } = runWithChange(
      this.#run,
      omitted.change,
      { atMs: omitted.atMs, untilMs: endedMs + 1 },
      () => trace,
    );
    if (failure !== undefined) return undefined;
    const failedWith = this.#recorded.countFailed(client, fromMs, toMs, endedMs);
    const failedWithout = new FailedRequests(trace, this.#run.header.epochMs).countFailed(
      client,
      fromMs,
      toMs,
      endedMs,
    );
    return { event, fromMs, toMs, failedWith, failedWithout, isCause: failedWith - failedWithout >= goneShare * count };
  }
}
