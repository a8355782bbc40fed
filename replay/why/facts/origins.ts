/**
 * Follows each fault and change through the messages and timers that it causes. A write to the API keeps its origin on
 * its way through etcd to all who watch, although one sync of etcd's disk serves many writes.
 */

import { REPLY, REQUEST } from '../../../engine/core/envelope.ts';
import { storageKey } from '../../../protocol/kubernetes/storage/storage-keys.ts';
import type { KvCommitted, TxnBody } from '../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { isWrite, type WriteBody } from '../../../protocol/text/api-writes.ts';
import type { MessageDelivered, RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import { RecentMap } from '../../export/recent-map.ts';
import type { OutsideEvent, OutsideEvents } from './outside-events.ts';

/** Who has written a version of an object, and what led to that. */
export interface ApiWrite {
  /** The address of the writer. */
  readonly by: string;
  /** The sender's number of its request. */
  readonly seq?: number;
  readonly origin: OutsideEvent | undefined;
}

/** The origins in a trace. It handles the records in their order. */
export class Origins {
  /** The origin of what the actor of the last record is handling. */
  current: OutsideEvent | undefined;
  readonly #events: OutsideEvents;
  readonly #isClient: (address: string) => boolean;
  /** By sender and number. Messages and timers share the numbers. */
  readonly #ofMessages = new Map<string, (OutsideEvent | undefined)[]>();
  /** By sender and the number of the request. */
  readonly #ofRequests = new Map<string, Map<number, OutsideEvent | ApiWrite>>();
  /** The last request to write each key of etcd, and the write of each revision. */
  readonly #ofKeys = new RecentMap<string, ApiWrite>();
  readonly #ofRevisions = new Map<number, ApiWrite>();
  /** For each actor: the events whose consequences have reached it, each later than the one before. */
  readonly #reached = new Map<string, { readonly event: OutsideEvent; readonly atMs: number }[]>();
  /** The records of several hosts alternate. */
  readonly #ofHosts = new Map<string, OutsideEvent | undefined>();
  #host = '';

  constructor(events: OutsideEvents, isClient: (address: string) => boolean) {
    this.#events = events;
    this.#isClient = isClient;
  }

  handleRecord(record: TraceRecord, atMs: number): void {
    if (record.host !== this.#host) {
      this.#ofHosts.set(this.#host, this.current);
      this.#host = record.host;
      this.current = this.#ofHosts.get(record.host);
    }
    if (record.what === 'message.sent') this.#handleSent(record.message, atMs);
    else if (record.what === 'message.delivered') this.#handleDelivered(record, atMs);
    else if (record.what === 'timer.fired') {
      this.current = this.#ofMessages.get(record.causeFrom)?.[record.causeSeq];
      this.#keep(record.address, record.seq);
    } else if (record.what === 'input.entered') this.current = this.#events.handleRecord(record);
    else if (record.what === 'fault.told' || record.what === 'actor.ended') this.#events.handleRecord(record);
  }

  /** Forgets the origins of single messages. */
  finish(): void {
    for (const open of [this.#ofMessages, this.#ofRequests, this.#ofKeys]) open.clear();
  }

  /** Returns the write that has made a revision. It is known a moment after the revision itself. */
  writeOf(revision: number): ApiWrite | undefined {
    return this.#ofRevisions.get(revision);
  }

  /** Returns the latest event whose consequences had reached an actor by a time. */
  lastToReach(address: string, atMs: number): OutsideEvent | undefined {
    return this.#reached.get(address)?.findLast((one) => one.atMs <= atMs)?.event;
  }

  #handleSent(message: RecordedMessage, atMs: number): void {
    const { from, seq, role, request, type, body } = message;
    let write: ApiWrite | undefined;
    if (role === REQUEST && type.startsWith('object.') && isWrite(type)) {
      const target = body as WriteBody;
      if (this.#isClient(from)) this.current = this.#events.addWrite(message, target, atMs);
      const key = keyOf(target);
      if (key !== undefined) this.#ofKeys.set(key, { by: from, seq, origin: this.current });
    } else if (type === 'kv.txn') {
      const [first] = (body as TxnBody).success;
      write = (first && first.op !== 'range' && this.#ofKeys.get(first.key)) || { by: '', origin: this.current };
    }
    this.#keep(from, seq);
    const kept = write ?? this.current;
    if (role === REQUEST && kept !== undefined)
      this.#ofRequests.getOrInsertComputed(from, () => new Map()).set(request, kept);
  }

  #handleDelivered({ message, receiver }: MessageDelivered, atMs: number): void {
    const { from, seq, causeFrom, causeSeq, role, request, type, body } = message;
    this.current = seq === 0 ? this.#ofMessages.get(causeFrom)?.[causeSeq] : this.#ofMessages.get(from)?.[seq];
    if (role === REPLY || type === 'request.expired') {
      const requests = this.#ofRequests.get(receiver);
      const asked = requests?.get(request);
      requests?.delete(request);
      this.current = asked !== undefined && 'by' in asked ? asked.origin : asked;
      const result = type === 'kv.committed' ? (body as KvCommitted['body']) : undefined;
      if (result?.succeeded && asked !== undefined && 'by' in asked && !this.#ofRevisions.has(result.revision))
        this.#ofRevisions.set(result.revision, asked);
    } else if (type === 'object.changed') this.current = this.#originOfObject(body);
    else if (type === 'informer.changed')
      this.current = (body as { changes: readonly unknown[] }).changes
        .map((one) => this.#originOfObject(one))
        .reduce(later, undefined);
    if (this.current === undefined || type === 'packet.forward') return;
    if (this.current.atMs > (this.#reached.get(receiver)?.at(-1)?.event.atMs ?? -1))
      this.#reached.getOrInsert(receiver, []).push({ event: this.current, atMs });
  }

  #originOfObject(holder: unknown): OutsideEvent | undefined {
    const { object } = holder as { object?: KubernetesObject };
    return this.#ofRevisions.get(Number(object?.metadata?.resourceVersion))?.origin;
  }

  #keep(address: string, seq: number): void {
    if (this.current !== undefined) this.#ofMessages.getOrInsert(address, [])[seq] = this.current;
  }
}

/** Returns the later of two events. */
export function later(a: OutsideEvent | undefined, b: OutsideEvent | undefined): OutsideEvent | undefined {
  return a === undefined || (b !== undefined && b.atMs > a.atMs) ? b : a;
}

/** Returns the key of an object in etcd; undefined for a generated name, and for what etcd does not store. */
function keyOf({ resource, namespace = '', name, object }: WriteBody): string | undefined {
  try {
    const own = name ?? object?.metadata?.name;
    return own === undefined ? undefined : storageKey(resource, namespace, own);
  } catch {
    return undefined;
  }
}
