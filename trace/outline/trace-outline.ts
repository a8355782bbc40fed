/** What every tool has to know of a trace before it shows any of it: how it opens, its faults, and its hosts. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { KeyChanged, KeyValue } from '../../protocol/messages/etcd.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { FaultSpans, faultKinds } from '../fault-spans.ts';
import type { FaultMoment, FaultOrigin, FaultSpan } from '../recorded-fault.ts';
import type { TraceRecords } from '../trace-range.ts';
import { HostLog } from './host-log.ts';
import type { HostFault } from './outage.ts';

/** The outline of a trace. Times are ms since the Unix epoch, on the common clock. */
export interface TraceOutline {
  /** The API objects that were there when the trace began, as etcd had them. A whole run has none. */
  readonly openingObjects: readonly KeyValue[];
  /** The injected faults and those of hosts, in the order in which they began. */
  readonly faults: readonly FaultSpan[];
  /** Their beginnings and ends, in words. */
  readonly moments: readonly FaultMoment[];
  /** The injected faults, as they were commanded. */
  readonly origins: readonly FaultOrigin[];
  readonly hostFaults: readonly HostFault[];
  /** Whether a fault without an end would end with an actor. A trace of inputs does not show that. */
  readonly awaitsActors: boolean;
  /** Knows what ran on which host. */
  readonly hosts: HostLog;
}

/** The part of a trace that an outline is read from. */
export type OutlinedTrace = Pick<TraceRecords, 'header' | 'records'>;

const outlines = new WeakMap<OutlinedTrace, TraceOutline>();

/** Returns the outline of a trace. That of a single run needs only the blocks with faults, and that of hosts all. */
export function outlineOf(trace: OutlinedTrace): TraceOutline {
  return outlines.getOrInsertComputed(trace, () => {
    const reader = new OutlineReader();
    const range = trace.header?.source === 'run' ? { kinds: [...faultKinds, 'actor.ended' as const] } : {};
    for (const record of trace.records(range)) reader.handleRecord(record);
    return reader.finish(trace.header?.epochMs);
  });
}

/** The kinds of faults that make messages late. Old traces name a fault only by words, which begin with its kind. */
const delayingKinds: readonly string[] = ['slow', 'hold', 'reorder', 'throttle', 'pause'];

/** Messages in flight also wait while a run skips a sleep. */
function delaysMessages({ spec, what, input }: FaultOrigin): boolean {
  const isSkip = input !== undefined && 'do' in input.deed && input.deed.do === 'skip';
  return isSkip || delayingKinds.includes(Object(spec).kind ?? what.split(' ', 1)[0]);
}

class OutlineReader {
  readonly #faults = new FaultSpans();
  readonly #hosts = new HostLog();
  readonly #opening = new OpeningStore();
  /** When the process of each host began, on its own clock. */
  readonly #epochs = new Map<string, number>();
  #firstMs = Number.POSITIVE_INFINITY;
  #endMs = Number.NEGATIVE_INFINITY;
  /** When each host's records began. What it repeats at that moment is older. */
  readonly #begunMs = new Map<string, number>();

  handleRecord(record: TraceRecord): void {
    const { host, clockMs } = record;
    this.#firstMs = Math.min(this.#firstMs, clockMs);
    if (record.what !== 'records.lost') this.#endMs = Math.max(this.#endMs, clockMs);
    if (record.what === 'host.begun') {
      this.#epochs.set(host, record.about.epochMs);
      this.#begunMs.set(host, clockMs);
    }
    if (host !== '') this.#hosts.handleRecord(record, clockMs);
    this.#faults.handleRecord(clockMs === this.#begunMs.get(host) ? this.#atOwnTime(record) : record);
    this.#opening.handleRecord(record);
  }

  finish(beginMs = this.#firstMs): TraceOutline {
    const { spans, moments, origins, awaitsActors } = this.#faults;
    const delays = origins.filter(delaysMessages);
    const isDelayed = (atMs: number) =>
      delays.some(({ fromMs, toMs = Number.POSITIVE_INFINITY }) => fromMs - 1000 <= atMs && atMs <= toMs);
    const hostFaults = this.#hosts.outages(beginMs, this.#endMs, isDelayed);
    const shown = hostFaults.map((fault) => ({ ...fault, fromMs: Math.max(fault.fromMs, beginMs) }));
    return {
      openingObjects: this.#opening.objects,
      faults: shown.length === 0 ? spans : [...spans, ...shown].sort((a, b) => a.fromMs - b.fromMs),
      moments: [...moments, ...shown.flatMap(momentsOf)],
      origins,
      hostFaults,
      awaitsActors,
      hosts: this.#hosts,
    };
  }

  /** A flight recorder repeats the faults in force where its records begin. Returns such an input at its own time. */
  #atOwnTime(record: TraceRecord): TraceRecord {
    const epochMs = this.#epochs.get(record.host);
    if (record.what !== 'input.entered' || epochMs === undefined) return record;
    const { atUs, deed } = record.input as RecordedInput;
    // The repeated input of a pause has the time that is left of it.
    if ('do' in deed && deed.do === 'pause') return record;
    return { ...record, clockMs: record.clockMs - (record.atMs - epochMs - atUs / 1000) };
  }
}

/** Returns the beginning of a host's fault, and its end. */
function momentsOf({ what, ending, fromMs, toMs }: HostFault): FaultMoment[] {
  const begin = { what, atMs: fromMs };
  return toMs === undefined ? [begin] : [begin, { what: ending, atMs: toMs }];
}

/** Reads the objects from the first saved state of an etcd member that is older than the trace. */
class OpeningStore {
  objects: readonly KeyValue[] = [];
  #isRead = false;
  /** The first revision that was written within the trace. A large cluster saves its states some time later. */
  #firstRevision = Number.POSITIVE_INFINITY;
  readonly #spawned = new Set<string>();

  handleRecord(record: TraceRecord): void {
    if (this.#isRead) return;
    if (record.what === 'actor.spawned' && record.kind === 'etcd') this.#spawned.add(record.address);
    else if (record.what === 'message.sent' && record.message.type === 'key.changed') {
      for (const { kv } of (record.message.body as KeyChanged['body']).events)
        this.#firstRevision = Math.min(this.#firstRevision, kv.modRevision);
    } else if (record.what === 'actor.saved' && !this.#spawned.has(record.address)) {
      const { kind, memory } = record.state as SavedActor;
      if (kind === 'etcd') this.#read(memory as EtcdMemberState);
    }
  }

  #read({ store }: EtcdMemberState): void {
    this.#isRead = true;
    this.objects = [...store.mvcc.histories.values()]
      .flatMap(({ head, past }) => {
        const versions = [...past.map(({ kv }) => kv), head];
        return versions.findLast(({ modRevision }) => modRevision < this.#firstRevision) ?? [];
      })
      .filter(({ version }) => version > 0)
      .sort((a, b) => a.modRevision - b.modRevision);
  }
}
