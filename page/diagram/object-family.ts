/** Some objects with all that belongs to them, such as a Deployment with its ReplicaSets, their pods and their volumes. */

import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { isStepMessage } from '../../protocol/words/message-words.ts';
import { topicOf } from '../../replay/export/topics.ts';
import { messageOf, recordAddresses } from '../../trace/record-filter.ts';
import type { ObjectTie, RunObjects } from './run-objects.ts';

/** Decides what belongs to a family. It grows as the objects of the run become known. */
export class ObjectFamily {
  readonly #objects: RunObjects;
  readonly #isFirst: (topic: string) => boolean;
  readonly #ties: readonly ObjectTie[];
  readonly #members = new Map<string, boolean>();
  readonly #actorTopics = new Map<string, string>();
  #tieCount = 0;

  constructor(objects: RunObjects, isFirst: (topic: string) => boolean, ties: readonly ObjectTie[]) {
    this.#objects = objects;
    this.#isFirst = isFirst;
    this.#ties = ties;
  }

  readonly hasTopic = (topic: string): boolean => {
    if (this.#tieCount !== this.#objects.tieCount) this.#members.clear();
    this.#tieCount = this.#objects.tieCount;
    return this.#members.getOrInsertComputed(topic, () => {
      // Owners can form a ring.
      this.#members.set(topic, false);
      return this.#isFirst(topic) || this.#objects.tiedTo(topic, this.#ties).some(this.hasTopic);
    });
  };

  readonly ownsActor = (address: string): boolean => {
    const topic = this.#actorTopics.get(address) ?? this.#objects.topicOfActor(address);
    // The name of a pod may be learned later.
    if (topic !== '' || !address.includes('.pod.')) this.#actorTopics.set(address, topic);
    return topic === '' ? this.#isFirst(`actor ${address}`) : this.hasTopic(topic);
  };

  /** Returns whether a record concerns a member. The requests that pods and components serve do not. */
  hasRecord(record: TraceRecord): boolean {
    const message = messageOf(record);
    const own = recordAddresses(record).filter(this.ownsActor);
    if (message === undefined) return own.length > 0;
    if (own.some((address) => !isServed(message, address)) || (own.length > 0 && record.what === 'message.dropped'))
      return true;
    return message.type !== 'packet.forward' && topicsIn(message.body).some(this.hasTopic);
  }
}

function isServed({ type, body }: RecordedMessage, address: string): boolean {
  if (/\.master\.[^.]+\.\d+$/.test(address)) return !isStepMessage(type);
  // The flow of a probe is named after the kubelet's worker.
  if (type === 'packet.forward') return !String(Object(body).flow).includes('.worker.');
  return /^(name|connection)\./.test(type);
}

/** Returns the objects that a body is about: also that of an Event, and the pods of an EndpointSlice. */
export function topicsIn(body: unknown): string[] {
  const { object, changes } = Object(body);
  if (Array.isArray(changes)) return changes.flatMap(topicsIn);
  const endpoints: { targetRef?: unknown }[] = object?.kind === 'EndpointSlice' ? (object.endpoints ?? []) : [];
  const references = [object?.involvedObject ?? object?.regarding, ...endpoints.map(({ targetRef }) => targetRef)];
  return [topicOf(body), ...references.map((regarding) => topicOf({ regarding }))].filter(Boolean);
}
