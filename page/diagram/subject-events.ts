/** Collects the events of one subject from the records of a run, and links each to its cause. */

import { CONTROL, PUBLISHED, REPLY, REQUEST } from '../../engine/core/envelope.ts';
import { causeId, messageId } from '../../protocol/message.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import { isWrite } from '../../protocol/text/api-writes.ts';
import { isLoss } from '../../protocol/trace/drop-reasons.ts';
import type { MessageDelivered, MessageDropped, MessageSent, TraceRecord } from '../../protocol/trace/records.ts';
import { isStepMessage } from '../../protocol/words/message-words.ts';
import { RecentMap } from '../../replay/export/recent-map.ts';
import { isRenewal, ObjectWrites } from '../../replay/export/writes/object-writes.ts';
import type { IndexedRecord } from '../../replay/walk/record-index.ts';
import { eventIdOf } from '../../trace/causality.ts';
import { messageOf } from '../../trace/record-filter.ts';
import { eventOf, isMessage, type RunEvent, signatureOf } from './run-event.ts';
import type { DiagramSubject } from './subjects.ts';

/** The most repeats that are kept, and the most other events. */
export const keptMax = 20_000;
/** A message without an arrival counts as lost once the records have gone on for this many ms. */
const underWayMs = 2_000;

/** The most causes in a row that are followed outside the subject. */
const bridgeMax = 8;

/** A request that waits for its reply. It has an event if it belongs to the subject. */
interface OpenRequest extends IndexedRecord<MessageDelivered> {
  event: RunEvent | undefined;
}

/** Handles the records in their order. It can go on when the run has become longer. */
export class SubjectEvents {
  readonly subject: DiagramSubject;
  /** The position of the first record that it has not read. */
  next = 0;
  /** The position of its first event. */
  firstPosition = Number.POSITIVE_INFINITY;
  /** How many messages it has not kept, and the time of the first. */
  leftOut = 0;
  cutAtMs: number | undefined;
  /** Whether it has left out more than repeats. */
  isFull = false;
  /** The places at which records are missing. */
  readonly gaps: { readonly atMs: number; readonly why: string }[] = [];
  readonly #beginMs: number;
  readonly #fromMs: number;
  readonly #writes: ObjectWrites;
  readonly #byKey = new Map<string, RunEvent>();
  /** The last arrival of each message, and how many events have had each key. */
  readonly #byId = new Map<string, RunEvent>();
  readonly #keyCounts = new Map<string, number>();
  readonly #underWay = new Map<string, IndexedRecord<MessageSent>>();
  /** By the requester and its number of the request. */
  readonly #requests = new RecentMap<string, OpenRequest>(20_000);
  /** What each actor has handled last. */
  readonly #handled = new Map<string, IndexedRecord>();
  /** The latest arrivals and timers of the whole run, and those among them that link two events of the subject. */
  readonly #recent = new RecentMap<string, IndexedRecord>(2_000);
  readonly #bridges = new Map<string, RunEvent>();
  /** When each actor has last sent a message of the subject. */
  readonly #lastSentMs = new Map<string, number>();
  /** The last transaction that each object had in etcd. */
  readonly #transactions = new Map<string, string>();
  /** The signatures of the events since the last change of an object. */
  readonly #seen = new Set<string>();
  #repeats = 0;
  #lastMs = 0;

  /** `fromMs` is the time of the first event that is wanted, since the start of the run at `beginMs`. */
  constructor(subject: DiagramSubject, opening: readonly KeyValue[], beginMs: number, fromMs: number) {
    this.subject = subject;
    this.#writes = new ObjectWrites(opening);
    this.#beginMs = beginMs;
    this.#fromMs = Math.max(fromMs, subject.fromMs ?? 0);
  }

  handleRecord(record: TraceRecord, position: number): void {
    this.next = position + 1;
    this.#lastMs = record.clockMs;
    if (record.what === 'actor.stepped') return;
    const belongs = this.subject.has(record) || this.#isStepAfter(record);
    // No actor sees the keep-alives of streams.
    if (messageOf(record)?.role === CONTROL) return;
    if (record.what === 'message.sent') this.#handleSent(record, position, belongs);
    else if (record.what === 'message.delivered' || record.what === 'message.dropped')
      this.#handleArrival(record, position, belongs);
    else if (record.what === 'records.lost') this.gaps.push({ atMs: record.clockMs - this.#beginMs, why: record.why });
    else if (belongs && !this.subject.wantsOnlyLost) this.#add(record, position);
    if (record.what !== 'timer.fired') return;
    this.#handled.set(record.address, { record, position });
    this.#recent.set(eventIdOf(record)!, { record, position });
  }

  /** The time of the last record that it has read, since the start of the run. */
  get reachedMs(): number {
    return this.#lastMs - this.#beginMs;
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  /** Returns the events in their order. A message that has not arrived stands where it was sent. */
  events(): RunEvent[] {
    const seen = new Set<string>();
    const missing = [...this.#underWay.values()].flatMap(({ record, position }) => {
      const event = eventOf(record, position, this.#beginMs)!;
      if (record.clockMs > this.#lastMs - underWayMs || event.atMs < this.#fromMs) return [];
      if (this.#byKey.has(event.key)) event.key += '~0';
      event.isRepeat = seen.has(signatureOf(event));
      seen.add(signatureOf(event));
      return [event];
    });
    return [...this.#byKey.values(), ...missing].sort((a, b) => a.position - b.position);
  }

  /** Returns the cause of an event, if that belongs to the subject too. */
  causeOf(event: RunEvent): RunEvent | undefined {
    const last = this.#byId.get(event.causeId);
    return last !== undefined && last.position < event.position ? last : this.#byKey.get(event.causeId);
  }

  /** Returns the cause of an event, also one that only lies on the way between two events of the subject. */
  anyCauseOf(event: RunEvent): RunEvent | undefined {
    return this.causeOf(event) ?? this.#bridges.get(event.causeId);
  }

  /** Returns whether a record is a step that names no object, but follows from the episode, as those of kube-proxy do. */
  #isStepAfter(record: TraceRecord): boolean {
    if (this.subject.is !== 'episode' || record.what !== 'message.sent') return false;
    const { type, from, to } = record.message;
    if (!isStepMessage(type) || `${from} ${to}`.includes('.pod.')) return false;
    const last = this.#handled.get(from)?.record;
    return this.#byId.has(causeId(last?.what === 'timer.fired' ? last : record.message));
  }

  #handleSent(record: MessageSent, position: number, belongs: boolean): void {
    const { message } = record;
    const write = this.#writes.handleSent(message, position);
    if (write !== undefined && belongs && !this.subject.wantsOnlyLost && !isRenewal(write)) this.#seen.clear();
    const isAnswer = message.role === REPLY && this.#handleReply(record, belongs);
    if (!belongs && !isAnswer) return;
    // A publication may have no subscriber.
    if (message.role !== PUBLISHED && message.seq > 0) this.#underWay.set(messageId(message), { record, position });
    if (this.subject.isTopic !== undefined) this.#addBridge(record);
    this.#lastSentMs.set(message.from, this.reachedMs);
  }

  /** Completes the request of a reply. Returns whether the reply belongs to the subject because of that request. */
  #handleReply({ message }: MessageSent, belongs: boolean): boolean {
    const request = this.#requests.get(`${message.to} ${message.request}`);
    if (request === undefined) return false;
    const { record, position } = request;
    const isObject = this.subject.isTopic !== undefined;
    // The request that creates a pod does not know its name yet.
    if (belongs && isObject && request.event === undefined) {
      request.event = this.#add(record, position);
      this.#addBridge(record);
    }
    const write = isWrite(record.message.type) ? this.#writes.madeBy(record.message, position, message) : undefined;
    if (request.event === undefined) return false;
    request.event.write = write;
    if (message.type === 'request.refused') request.event.refusal = Object(message.body).status?.message;
    if (write !== undefined && !isRenewal(write)) request.event.isRepeat = false;
    return isObject;
  }

  /** Keeps the causes of a message back to the subject, or to a timer of its sender. They explain the wait before it. */
  #addBridge({ message }: MessageSent | MessageDelivered): void {
    if (this.reachedMs < this.#fromMs || this.#bridges.size >= keptMax || /^(packet|key|kv|raft)\./.test(message.type))
      return;
    const bridge: RunEvent[] = [];
    for (let id = causeId(message); !this.#byId.has(id);) {
      const recent = this.#recent.get(id);
      if (recent === undefined || bridge.length === bridgeMax) return;
      const event = eventOf(recent.record, recent.position, this.#beginMs)!;
      bridge.push(event);
      id = event.causeId;
      if (event.is !== 'timer') continue;
      if (event.to !== message.from) return;
      event.idleSinceMs = this.#lastSentMs.get(message.from);
      break;
    }
    for (const event of bridge) if (!this.#bridges.has(event.id)) this.#bridges.set(event.id, event);
  }

  #handleArrival(record: MessageDelivered | MessageDropped, position: number, belongs: boolean): void {
    const { message, receiver } = record;
    const id = messageId(message);
    const isLost = record.what === 'message.dropped' && isLoss(record.why);
    const isWanted = (belongs || this.#underWay.has(id)) && (isLost || !this.subject.wantsOnlyLost);
    const event = isWanted ? this.#add(record, position) : undefined;
    this.#underWay.delete(id);
    if (message.role === REPLY) this.#requests.delete(`${receiver} ${message.request}`);
    if (record.what === 'message.dropped') return;
    this.#handled.set(receiver, { record, position });
    this.#recent.set(id, { record, position });
    if (message.role === REQUEST) this.#requests.set(`${message.from} ${message.request}`, { record, position, event });
  }

  #add(record: TraceRecord, position: number): RunEvent | undefined {
    const event = eventOf(record, position, this.#beginMs);
    if (event === undefined || event.atMs < this.#fromMs) return undefined;
    this.#complete(event);
    const signature = signatureOf(event);
    event.isRepeat = this.#seen.has(signature);
    this.#seen.add(signature);
    if (!this.#takeRoom(event)) return undefined;
    const count = (this.#keyCounts.get(event.key) ?? 0) + 1;
    this.#keyCounts.set(event.key, count);
    if (count > 1) event.key += `~${count}`;
    this.firstPosition = Math.min(this.firstPosition, position);
    this.#byKey.set(event.key, event);
    if (event.id !== '') this.#byId.set(event.id, event);
    return event;
  }

  /** Returns whether an event is kept. Repeats have their own limit, so that traffic cannot hide the end of a pod. */
  #takeRoom(event: RunEvent): boolean {
    const isRepeat = event.isRepeat && !isWrite(event.name);
    if ((isRepeat ? this.#repeats : this.#byKey.size - this.#repeats) < keptMax) {
      if (isRepeat) this.#repeats++;
      return true;
    }
    if (isMessage(event)) this.leftOut++;
    this.cutAtMs ??= event.atMs;
    if (!isRepeat) this.isFull = true;
    return false;
  }

  /** Adds what earlier records say about an event. */
  #complete(event: RunEvent): void {
    const { message } = event;
    if (message === undefined) {
      const isByActor = event.is === 'log' || event.from !== event.to;
      if (isByActor) event.causeId = this.#lastHandledBy(event.from);
      return;
    }
    const sending = this.#underWay.get(event.id)?.record;
    const earlier = this.#byId.get(event.id);
    event.sentMs = (sending?.clockMs ?? message.sentAt) - this.#beginMs;
    // A message that is forwarded keeps the name of its first sender.
    if (sending !== undefined && earlier !== undefined && earlier.why === undefined && earlier.to !== event.to)
      event.from = earlier.to;
    event.write = this.#writes.toldBy(message);
    const request = message.role === REPLY ? this.#requests.get(`${event.to} ${message.request}`) : undefined;
    if (request !== undefined) event.causeId = messageId(request.record.message);
    // One sync of etcd's disk commits several writes, and the records name only one of them as the cause.
    if (message.type === 'kv.txn') this.#transactions.set(event.topic, event.id);
    else if (message.type === 'key.changed') event.causeId = this.#transactions.get(event.topic) ?? event.causeId;
  }

  #lastHandledBy(address: string): string {
    const record = this.#handled.get(address)?.record;
    if (record?.what === 'message.delivered' && record.message.seq === 0) return causeId(record.message);
    return (record && eventIdOf(record)) ?? '';
  }
}
