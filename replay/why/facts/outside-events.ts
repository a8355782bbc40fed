/** The faults and changes that came from outside into a recorded run. One of them is the cause of a failed request. */

import type { EngineCommand, RecordedInput } from '../../../engine/core/engine-input.ts';
import { findResource } from '../../../protocol/kubernetes/resources.ts';
import type { TrafficInput } from '../../../protocol/messages/traffic.ts';
import { describeWrite, type WriteBody } from '../../../protocol/text/api-writes.ts';
import type { RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import { atOnceMs, isFaultCommand } from '../../../trace/fault-reports.ts';
import { FaultSpans } from '../../../trace/fault-spans.ts';
import type { HostAbsence, HostFault } from '../../../trace/outline/outage.ts';
import { ChangeStarts, nameOfInjection } from '../../whatif/outside-inputs.ts';
import { fromOutside, type Sighting, sightingOf } from './sightings.ts';

/** A fault, a write of a client to the API, the restart of a component with new settings, a flow of traffic, or the outage of a host. */
export interface OutsideEvent extends Sighting {
  readonly kind: 'fault' | 'change' | 'host' | 'traffic';
  /** The time of the first of the events that belong together, such as the writes of one `kubectl apply`. */
  readonly momentMs: number;
  what: string;
  /** When a lasting fault ended. */
  untilMs: number;
  /** The object that a client has written. */
  readonly write?: {
    readonly kind: string;
    readonly namespace: string | undefined;
    readonly name: string;
    readonly isEviction: boolean;
  };
  readonly command?: EngineCommand;
  /** The place of its input among those of the run. What an actor does by itself has none. */
  readonly input?: number | undefined;
}

/** A period in which a host was away, with the outage that it was away for. */
export interface HostOutageEvent extends Pick<OutsideEvent, 'atMs' | 'untilMs'>, Pick<HostAbsence, 'host' | 'how'> {
  readonly outage: OutsideEvent;
}

/** Collects the events. It handles the records of a trace in their order. */
export class OutsideEvents {
  readonly all: OutsideEvent[] = [];
  /** What the outages among them did to each host, in their order. */
  readonly ofHosts: HostOutageEvent[] = [];
  /** The starts of the flows of traffic, by their addresses. They are not among the others. */
  readonly flows = new Map<string, OutsideEvent>();
  readonly #beginMs: number;
  readonly #spans = new FaultSpans();
  readonly #changes = new ChangeStarts();
  /** The components that were stopped, and are not started again yet. */
  readonly #stopped = new Map<string, OutsideEvent>();
  readonly #faultInputs = new Map<OutsideEvent, RecordedInput>();
  /** The place of the last request of each client. */
  readonly #requests = new Map<string, number>();
  #inputCount = 0;

  constructor(beginMs: number) {
    this.#beginMs = beginMs;
  }

  /** Handles an input, the words for a fault, or the end of an actor. Returns the event that it belongs to, if any. */
  handleRecord(record: TraceRecord): OutsideEvent | undefined {
    this.#spans.handleRecord(record);
    if (record.what !== 'input.entered') return undefined;
    const { deed } = record.input as RecordedInput;
    const input = this.#inputCount++;
    if ('say' in deed) {
      this.#requests.set(deed.by, input);
      return undefined;
    }
    const atMs = record.clockMs - this.#beginMs;
    if (deed.do === 'spawn') {
      if (deed.args[1] === 'traffic') this.#addFlow(deed.args[0], deed.args[2] as TrafficInput, atMs, input);
      return this.#completeRestart(deed.args[0]);
    }
    if (deed.do !== 'stop' && !isFaultCommand(deed)) return undefined;
    if (deed.do === 'inject' && deed.args[1] === 'registry.recover')
      for (const event of this.all.filter(({ command }) => command?.args[0] === deed.args[0]))
        event.untilMs = Math.min(event.untilMs, atMs);
    const last = this.all.at(-1);
    const momentMs = last?.command !== undefined && atMs - last.atMs < atOnceMs ? last.momentMs : atMs;
    const kind = deed.do === 'stop' ? 'change' : 'fault';
    const event = this.#add({
      kind,
      ...fromOutside(atMs),
      momentMs,
      what: '',
      untilMs: Infinity,
      command: deed,
      input,
    });
    if (deed.do === 'stop') {
      event.what = `stop of ${deed.args[0].split('.').slice(1).join('.')}`;
      this.#stopped.set(deed.args[0], event);
    } else this.#faultInputs.set(event, record.input as RecordedInput);
    return event;
  }

  #addFlow(address: string, flow: TrafficInput, atMs: number, input: number): void {
    const { name, ratePerSecond, target, endAt = Number.POSITIVE_INFINITY } = flow;
    const what = `traffic ${name} (${Number(ratePerSecond.toPrecision(3))}/s to ${target})`;
    const untilMs = endAt - this.#beginMs;
    this.flows.set(address, { kind: 'traffic', ...fromOutside(atMs), momentMs: atMs, what, untilMs, input });
  }

  /** Returns whether an event is the start of one of the first flows, and not a rise of one. */
  isSteady({ what, atMs }: OutsideEvent): boolean {
    const flows = [...this.flows.values()];
    return flows.some((flow) => flow.what === what) && flows.every((flow) => flow.atMs > atMs - atOnceMs);
  }

  /** Turns the stop of a component into a restart, now that it starts again. Returns that event, if there is one. */
  #completeRestart(address: string): OutsideEvent | undefined {
    const stop = this.#stopped.get(address);
    this.#stopped.delete(address);
    if (stop !== undefined) stop.what = `restart with new settings of ${address.split('.').slice(1).join('.')}`;
    return stop;
  }

  /** Adds a client's write to the API. */
  addWrite({ from: client, seq, type }: RecordedMessage, body: WriteBody, atMs: number): OutsideEvent {
    const momentMs = this.#changes.startOf(client, body, atMs);
    return this.#add({
      kind: 'change',
      ...sightingOf({ from: client, seq }, atMs),
      momentMs,
      what: describeWrite(type, body),
      untilMs: atMs,
      write: {
        kind: findResource(body.resource)?.kind ?? '',
        namespace: body.namespace,
        name: body.name ?? body.object?.metadata?.name ?? '',
        isEviction: body.subresource === 'eviction',
      },
      input: this.#requests.get(client),
    });
  }

  /** Adds the outage of a host, a machine, a server or a link. */
  addHostFault(fault: HostFault): void {
    const periodOf = ({ fromMs, toMs = Number.POSITIVE_INFINITY }: HostFault | HostAbsence) => ({
      atMs: Math.max(-1, fromMs - this.#beginMs),
      untilMs: toMs - this.#beginMs,
    });
    const period = periodOf(fault);
    const seen = fromOutside(period.atMs, 'hosts');
    const outage = this.#add({ kind: 'host', what: fault.what, momentMs: period.atMs, ...period, ...seen });
    // Readers take the last absence that covers a time. A fault lists its most specific one first.
    for (const absence of fault.absences.toReversed()) this.ofHosts.push({ ...absence, ...periodOf(absence), outage });
  }

  /** Gives the faults their names and ends, once all records are handled. An input without a name has healed something. */
  finish(): void {
    const { byInput } = this.#spans;
    for (const [event, input] of this.#faultInputs) {
      const spans = byInput.get(input) ?? [];
      event.what = joinEventNames(spans.map(({ what }) => what)) || (nameOfInjection(input.deed) ?? '');
      const { fromMs = 0, toMs } = spans[0] ?? {};
      if (toMs !== undefined && toMs > fromMs) event.untilMs = toMs - this.#beginMs;
    }
  }

  #add(event: OutsideEvent): OutsideEvent {
    this.all.push(event);
    return event;
  }
}

/** Names several events as one. */
export function joinEventNames(all: readonly string[]): string {
  const names = [...new Set(all)];
  return names.length > 2 ? `${names[0]} and ${names.length - 1} more` : names.join(' and ');
}
