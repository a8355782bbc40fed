/** The traffic generators of a run, and what each has measured. All times are ms since a given beginning. */

import type { TrafficState } from '../../actors/outside/traffic/state.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { TrafficInput, TrafficSecond } from '../../protocol/messages/traffic.ts';
import type { LineLogged, TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { type LeftOutFields, leftOutLine, resultsLine } from '../../trace/left-out.ts';
import { TraceReplay } from '../actor/replay.ts';

type FlowSecond = Pick<TrafficSecond, 'at' | 'ok' | 'failed'>;

/** A traffic generator, and its results by second. */
export interface RecordedFlow {
  readonly input: TrafficInput;
  readonly host: string;
  readonly fromMs: number;
  /** Undefined where it ran to the end. */
  readonly toMs: number | undefined;
  /** Undefined where they cannot be read from the trace. */
  readonly seconds: readonly FlowSecond[] | undefined;
}

/** A generator while the trace is read. */
interface OpenFlow {
  readonly input: TrafficInput;
  readonly host: string;
  readonly fromMs: number;
  lastMs: number;
  hasEnded: boolean;
  /** Its replayed state after its last record; undefined if that is unknown, or if the replay differs from the trace. */
  state?: TrafficState | undefined;
  /** How many ms the clock of its host's engine is ahead of the common clock. */
  aheadMs: number;
  /** The results that a flight recorder has logged in place of its packets, by second on the common clock. */
  logged?: Map<number, FlowSecond>;
}

// A generator that has done nothing for so long has ended with its host. In ms, and in intervals between requests.
const flowIdleMs = 3_000;
const flowIdleIntervals = 20;

/** Replays all generators side by side. It handles the records of a trace in their order. */
export class FlowLog {
  readonly #beginMs: number;
  readonly #flows: OpenFlow[] = [];
  /** By address. */
  readonly #running = new Map<string, OpenFlow>();
  readonly #replay: TraceReplay;
  /** The addresses whose replay has differed from the trace since their last saved state. */
  readonly #differing = new Set<string>();
  #endMs = 0;

  /** `beginMs` is in ms since the Unix epoch. */
  constructor(header: TraceHeader, beginMs: number) {
    this.#beginMs = beginMs;
    this.#replay = new TraceReplay(header, (address) => this.#running.has(address), {
      onDifference: ({ address }) => this.#differing.add(address),
    });
  }

  /** The time of the last record. */
  get endMs(): number {
    return this.#endMs;
  }

  /** Returns the generators in the order in which they began. */
  flows(): RecordedFlow[] {
    return this.#flows.map((flow) => {
      const { input, host, fromMs, lastMs, hasEnded } = flow;
      const idleMs = Math.max(flowIdleMs, (flowIdleIntervals * 1000) / input.ratePerSecond);
      const toMs = hasEnded || this.#endMs - lastMs > idleMs ? lastMs : undefined;
      return { input, host, fromMs, toMs, seconds: this.#secondsOf(flow)?.filter(({ at }) => at > -1000) };
    });
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    if (record.what !== 'records.lost') this.#endMs = Math.max(this.#endMs, atMs);
    if (record.what === 'actor.spawned' && record.kind === 'traffic') this.#begin(record, record.input, atMs);
    else if (record.what === 'actor.saved' && (record.state as SavedActor).kind === 'traffic') {
      this.#continue(record, (record.state as SavedActor).input, atMs);
      this.#differing.delete(record.address);
      this.#replay.resume(record);
    } else if (record.what === 'line.logged' && (record.message === leftOutLine || record.message === resultsLine))
      this.#handleResults(record, atMs);
    this.#replay.handleRecord(record);

    const address = 'receiver' in record ? record.receiver : 'address' in record ? record.address : '';
    const flow = this.#running.get(address);
    if (flow === undefined || flow.hasEnded) return;
    flow.lastMs = atMs;
    flow.hasEnded = record.what === 'actor.ended';
    if (flow.hasEnded) return;
    const actor = this.#differing.has(address) ? undefined : this.#replay.replayers.get(address)?.actor;
    flow.state = actor?.chartState === undefined ? undefined : (actor.state as TrafficState);
    flow.aheadMs = record.atMs - record.clockMs;
  }

  #begin({ address, host }: Pick<LineLogged, 'address' | 'host'>, input: unknown, fromMs: number): void {
    const flow = { input: input as TrafficInput, host, fromMs, lastMs: fromMs, hasEnded: false, aheadMs: 0 };
    this.#running.set(address, flow);
    if (flow.input.ratePerSecond > 0) this.#flows.push(flow);
  }

  /** Handles a record of a generator that may be older than the trace. */
  #continue(record: Pick<LineLogged, 'address' | 'host'>, input: unknown, atMs: number): void {
    const { startAt } = input as TrafficInput;
    if (this.#running.get(record.address)?.input.startAt !== startAt)
      this.#begin(record, input, Math.min(atMs, startAt - this.#beginMs));
  }

  #handleResults(record: LineLogged, atMs: number): void {
    const { input, seconds = [] } = record.fields as LeftOutFields;
    if (input !== undefined) this.#continue(record, input, atMs);
    const flow = this.#running.get(record.address);
    if (flow === undefined) return;
    flow.logged ??= new Map();
    for (const { at, ok, failed } of seconds) flow.logged.set(at, { at: at - record.atMs + atMs, ok, failed });
  }

  #secondsOf({ logged, state, aheadMs }: OpenFlow): FlowSecond[] | undefined {
    if (logged !== undefined) return [...logged.values()].sort((a, b) => a.at - b.at);
    return state?.measurements.seconds.map(({ at, ok, failed }) => ({ at: at - aheadMs - this.#beginMs, ok, failed }));
  }
}
