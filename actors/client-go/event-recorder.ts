/**
 * The event recorder: makes Event objects and combines repeated ones, as client-go's recorder and event correlator do.
 */

import type { Self } from '../../protocol/actor.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import type { ObjectCreate, ObjectPatch } from '../../protocol/messages/api.ts';
import type { KubernetesEvent, KubernetesObject } from '../../protocol/objects.ts';
import { toRfc3339 } from '../../protocol/time.ts';
import { makeTokenBucket, type TokenBucket, tryTakeToken } from './rate-limit.ts';
import { sendApiRequest } from './rest.ts';

/** client-go's correlator: a burst of 25 events per source, object and type, then one in 5 min. */
const spamBurst = 25;
const spamQps = 1 / 300;
/** From the tenth event that differs only in its message within 10 min, they are combined into one. */
const similarMax = 10;
const similarMaxMs = 600_000;
/** The maximum number of entries in each cache. The least recently used one is removed first. */
const cacheMax = 4096;
/** kube-apiserver --event-ttl: an Event that was not updated for this long has expired and is created again. */
const eventTtlMs = 3_600_000;

/** An object an event is about. */
export type ObjectReference = KubernetesEvent['involvedObject'];

/** An Event that the recorder has written. */
interface WrittenEvent {
  name: string;
  count: number;
  firstTimestamp: string;
  touchedMs: number;
}

/** The event recorder of a component, as plain data for its state. */
export interface EventRecorder {
  /** `source.component`: `kubelet`, `replication-controller`, `default-scheduler`. */
  readonly component: string;
  /** `source.host`: the node's name for a node's component, else empty. */
  readonly host: string;
  spam: Map<string, TokenBucket>;
  similar: Map<string, { messages: string[]; lastAt: number }>;
  written: Map<string, WrittenEvent>;
}

/** What an event reports. */
export interface EventDetails {
  regarding: ObjectReference;
  type: 'Normal' | 'Warning';
  /** UpperCamelCase: `Scheduled`, `FailedScheduling`. */
  reason: string;
  message: string;
  annotations?: Record<string, string>;
}

/** The API request that writes an Event. */
export type EventRequest =
  { type: 'object.create'; body: ObjectCreate['body'] } | { type: 'object.patch'; body: ObjectPatch['body'] };

/** Makes a recorder that has written nothing yet. */
export function makeEventRecorder(component: string, host = ''): EventRecorder {
  return { component, host, spam: new Map(), similar: new Map(), written: new Map() };
}

/** Returns the reference that an event needs. `fieldPath` names a part: `spec.containers{redis}`. */
export function referenceTo(object: KubernetesObject, fieldPath?: string): ObjectReference {
  const { namespace, name, uid, resourceVersion } = object.metadata;
  const reference: ObjectReference = { kind: object.kind, apiVersion: object.apiVersion, name };
  if (namespace !== undefined) reference.namespace = namespace;
  if (uid !== undefined) reference.uid = uid;
  if (resourceVersion !== undefined) reference.resourceVersion = resourceVersion;
  if (fieldPath !== undefined) reference.fieldPath = fieldPath;
  return reference;
}

/**
 * Records an event, without waiting for a reply (fire and forget, as client-go's broadcaster).
 *
 * The actor gets no reply. Nothing is sent if the spam filter holds the event back.
 */
export function recordEvent(
  self: Pick<Self, 'now' | 'monotonic' | 'random' | 'request'>,
  recorder: EventRecorder,
  apiserver: string,
  occurrence: EventDetails,
): void {
  const request = correlate(recorder, occurrence, self.now(), self.random(), self.monotonic());
  if (request === undefined) return;
  sendApiRequest(self, apiserver, request.type, request.body, { isUnheard: true });
}

/**
 * Decides how an event is written: created, counted on an existing one, or (undefined) not at all.
 *
 * `random` in [0, 1) distinguishes names made in the same millisecond, where client-go has the nanosecond.
 * `monotonicMs` measures the age of earlier events. The default, `nowMs`, is right if nobody sets that clock.
 */
export function correlate(
  recorder: EventRecorder,
  occurrence: EventDetails,
  nowMs: number,
  random: number,
  monotonicMs = nowMs,
): EventRequest | undefined {
  const source = sourceKeyOf(occurrence.regarding);
  const similar = keyOf(source, occurrence.type, occurrence.reason);
  const combined = countSimilar(recorder, similar, occurrence.message, monotonicMs) >= similarMax;
  const details = combined ? withCombinedMessage(occurrence) : occurrence;
  // Events about different parts of an object are similar, but each part is counted separately.
  const key = combined ? similar : keyOf(similar, occurrence.regarding.fieldPath ?? '', details.message);
  const request = makeEventRequest(recorder, key, details, { nowMs, monotonicMs, random });
  return isWithinRate(recorder, keyOf(source, occurrence.type), monotonicMs) ? request : undefined;
}

function withCombinedMessage(occurrence: EventDetails): EventDetails {
  return { ...occurrence, message: `(combined from similar events): ${occurrence.message}` };
}

/** Takes a token from the bucket for an object's events of one type, so that normal ones hide no warning. */
function isWithinRate({ spam }: EventRecorder, key: string, monotonicMs: number): boolean {
  const existing = spam.get(key);
  const bucket = existing ?? makeTokenBucket(spamQps, spamBurst);
  storeNewest(spam, key, bucket, existing);
  return tryTakeToken(bucket, monotonicMs);
}

/** Returns the key for the subject of an event. Component and host are the recorder's own. */
function sourceKeyOf(reference: ObjectReference): string {
  const { kind, namespace = '', name, uid = '', apiVersion } = reference;
  return keyOf(`${kind}`, namespace, `${name}`, uid, `${apiVersion}`);
}

/** Joins the parts of a key. V8 would keep a template as a tree of its parts, beside the whole text. */
function keyOf(...parts: readonly string[]): string {
  return parts.join('\n');
}

/** Returns the number of different messages of similar events within the last 10 min, including this one. */
function countSimilar(recorder: EventRecorder, key: string, message: string, monotonicMs: number): number {
  const existing = recorder.similar.get(key);
  const isRecent = existing !== undefined && monotonicMs - existing.lastAt <= similarMaxMs;
  const record = isRecent ? existing : { messages: [message], lastAt: monotonicMs };
  if (!record.messages.includes(message)) record.messages.push(message);
  record.lastAt = monotonicMs;
  storeNewest(recorder.similar, key, record, existing);
  const count = record.messages.length;
  // As client-go: one message is removed, so that the list stays bounded and the next new message is combined too.
  if (count >= similarMax) record.messages.shift();
  return count;
}

function makeEventRequest(
  recorder: EventRecorder,
  key: string,
  occurrence: EventDetails,
  { nowMs, monotonicMs, random }: { nowMs: number; monotonicMs: number; random: number },
): EventRequest {
  const timestamp = toRfc3339(nowMs);
  const namespace = occurrence.regarding.namespace || 'default';
  const last = recorder.written.get(key);
  const written: WrittenEvent = {
    name: last?.name ?? [occurrence.regarding.name ?? '', nanoseconds(nowMs, random)].join('.'),
    count: (last?.count ?? 0) + 1,
    firstTimestamp: last?.firstTimestamp ?? timestamp,
    touchedMs: monotonicMs,
  };
  storeNewest(recorder.written, key, written, last);
  if (last !== undefined && monotonicMs - last.touchedMs < eventTtlMs) {
    const patch = { count: written.count, lastTimestamp: timestamp, message: occurrence.message };
    const body = { resource: 'events', namespace, name: written.name, patchType: 'strategic' as const, patch };
    return { type: 'object.patch', body };
  }
  const object = eventObject(recorder, occurrence, namespace, written, timestamp);
  return { type: 'object.create', body: { resource: 'events', namespace, object } };
}

/** All events of a recorder share it. */
const sourceOf = memoizeByObject(({ component, host }: EventRecorder) =>
  host === '' ? { component } : { component, host },
);

function eventObject(
  recorder: EventRecorder,
  occurrence: EventDetails,
  namespace: string,
  { name, firstTimestamp, count }: WrittenEvent,
  lastTimestamp: string,
): KubernetesEvent {
  const { component, host } = recorder;
  const { annotations } = occurrence;
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: annotations === undefined ? { name, namespace } : { name, namespace, annotations },
    involvedObject: occurrence.regarding,
    reason: occurrence.reason,
    message: occurrence.message,
    source: sourceOf(recorder),
    firstTimestamp,
    lastTimestamp,
    count,
    type: occurrence.type,
    reportingComponent: component,
    reportingInstance: host,
  };
}

/** Returns the time in nanoseconds as hexadecimal, for the end of an Event's name: sorted by name is sorted by time. */
function nanoseconds(nowMs: number, random: number): string {
  return (BigInt(Math.floor(nowMs * 1_000)) * 1_000n + BigInt(Math.floor(random * 1_000))).toString(16);
}

/** Stores a value as the most recently used one, and replaces the `previous` value of that key. */
function storeNewest<Value>(cache: Map<string, Value>, key: string, value: Value, previous: Value | undefined): void {
  if (previous !== undefined) cache.delete(key);
  cache.set(key, value);
  if (cache.size <= cacheMax) return;
  for (const oldest of cache.keys()) {
    cache.delete(oldest);
    break;
  }
}
