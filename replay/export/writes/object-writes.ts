/** What each write has done to an API object, from the changes that etcd reports to the API servers. */

import type { KeyChanged, KeyValue } from '../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { asJson } from '../../../protocol/trace/as-json.ts';
import type { RecordedMessage } from '../../../protocol/trace/records.ts';
import { differingFields } from '../../diff/fields.ts';
import { RecentMap } from '../recent-map.ts';
import { topicOf } from '../topics.ts';

/** A field of an object before and after a write, as JSON; empty where it is not set. */
interface ChangedField {
  readonly path: string;
  readonly before: string;
  readonly after: string;
}

/** What a write has done to an object. Of an object that is older than the records, the fields are `unknown`. */
export interface ObjectEffect {
  readonly object: string;
  readonly how: 'created' | 'changed' | 'deleted' | 'unknown';
  readonly fields: readonly ChangedField[];
}

/** One version of an object, with the one before. */
export interface ObjectWrite {
  /** `pods default/web`. */
  readonly topic: string;
  readonly revision: number;
  /** Counts the writes to the object, from 1. */
  readonly version: number;
  readonly how: ObjectEffect['how'];
  readonly before: unknown;
  readonly after: unknown;
  /** The positions at which etcd reported this write, and the one before it to the same object. */
  readonly position: number;
  readonly previousPosition: number;
}

/** Follows the writes through the records, in their order. */
export class ObjectWrites {
  readonly #latest = new Map<string, ObjectWrite>();
  /** By the revision and the UID: one transaction can write several keys. */
  readonly #versions = new RecentMap<string, ObjectWrite>(5_000);
  readonly #answered = new WeakSet<ObjectWrite>();

  constructor(opening: readonly KeyValue[]) {
    for (const kv of opening) this.#add(kv, false, -1);
  }

  /** Reads a message that was sent. Returns the write that it is the first to report. */
  handleSent(message: RecordedMessage, position: number): ObjectWrite | undefined {
    if (message.type !== 'key.changed') return undefined;
    const { events = [] } = message.body as Partial<KeyChanged['body']>;
    return events
      .map(({ type, kv }) => this.#add(kv, type === 'delete', position))
      .find((write) => write !== undefined);
  }

  /** Returns the write that a watch event tells of. */
  toldBy(message: RecordedMessage): ObjectWrite | undefined {
    switch (message.type) {
      case 'key.changed': {
        const write = this.#latest.get(topicOf(message.body));
        return write?.revision === (message.body as KeyChanged['body']).revision ? write : undefined;
      }
      case 'object.changed':
        return this.#versionIn(message.body);
      case 'informer.changed': {
        const { changes = [] } = message.body as { changes?: readonly unknown[] };
        return changes.length === 1 ? this.#versionIn(changes[0]) : undefined;
      }
      default:
        return undefined;
    }
  }

  /** Returns what a request has written since its arrival at a position. Call it when the reply is sent. */
  madeBy(request: RecordedMessage, position: number, reply: RecordedMessage): ObjectWrite | undefined {
    const write = reply.type === 'request.succeeded' ? this.#writtenSince(request, position, reply) : undefined;
    // A request that waits behind an equal one changes nothing, and returns the version of the other.
    if (write === undefined || this.#answered.has(write)) return undefined;
    this.#answered.add(write);
    return write;
  }

  #writtenSince(request: RecordedMessage, position: number, reply: RecordedMessage): ObjectWrite | undefined {
    const returned = this.#versionIn(reply.body);
    if (returned !== undefined && returned.position > position) return returned;
    if (returned !== undefined && request.type !== 'object.delete') return undefined;
    // The reply to a binding, an eviction or a deletion has no new version. Of several writes, any may be its own.
    const latest = this.#latest.get(topicOf(request.body));
    return latest !== undefined && latest.position > position && latest.previousPosition < position
      ? latest
      : undefined;
  }

  #versionIn(body: unknown): ObjectWrite | undefined {
    const { object } = (body ?? {}) as { object?: KubernetesObject };
    return this.#versions.get(`${object?.metadata?.resourceVersion} ${object?.metadata?.uid}`);
  }

  #add(kv: KeyValue, isDeleted: boolean, position: number): ObjectWrite | undefined {
    const topic = topicOf(kv) || kv.key;
    const previous = this.#latest.get(topic);
    // Each API server has a watch of its own.
    if (previous !== undefined && previous.revision >= kv.modRevision) return undefined;
    const write = {
      topic,
      revision: kv.modRevision,
      how: isDeleted ? ('deleted' as const) : howWritten(kv, previous),
      before: previous?.after,
      after: isDeleted ? undefined : kv.value,
      version: kv.version,
      position,
      previousPosition: previous?.position ?? -1,
    };
    this.#latest.set(topic, write);
    const uid = ((write.after ?? write.before) as KubernetesObject | undefined)?.metadata?.uid;
    if (uid !== undefined) this.#versions.set(`${write.revision} ${uid}`, write);
    return write;
  }
}

function howWritten({ version }: KeyValue, previous: ObjectWrite | undefined): ObjectWrite['how'] {
  if (version === 1) return 'created';
  return previous?.version === version - 1 ? 'changed' : 'unknown';
}

const comparison = { ignoredFields: new Set(['resourceVersion', 'managedFields']), normalize: (text: string) => text };

/** Returns the fields that a write has changed. */
export function effectOf({ topic, how, before, after }: ObjectWrite): ObjectEffect {
  const differences = how === 'changed' ? differingFields(before, after, comparison) : [];
  const fields = differences.map(({ path, one, other }) => ({ path, before: asJson(one), after: asJson(other) }));
  return { object: topic, how, fields };
}

/** Returns whether a write has changed nothing but times, as a heartbeat does. */
export function isRenewal(write: ObjectWrite): boolean {
  const isTime = (json: string) => /^"\d{4}-\d\d-\d\dT/.test(json);
  return (
    write.how === 'changed' && effectOf(write).fields.every(({ before, after }) => isTime(before) && isTime(after))
  );
}
