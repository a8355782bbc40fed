/** The API objects of a run, as etcd reported them: when each existed, and its last version. */

import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { RecordedMessage } from '../../protocol/trace/records.ts';
import { storedVersionsIn } from '../../trace/stored-versions.ts';
import { asObject } from './message-subject.ts';

/** One object, from its creation to its deletion. */
export interface ObjectLifetime {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** For a pod, the node that it is on or was on last; else empty. */
  node: string;
  /** ms since the run began. */
  readonly createdMs: number;
  deletedMs?: number;
  /** The object at the end; undefined for a deleted one. */
  last?: KubernetesObject;
}

/** Called with an object as it is now and as it was before. */
export type TimedChangeListener = (now: KubernetesObject, before: KubernetesObject, atMs: number) => void;

/** Kinds that are ignored: they have many objects, which only report on others. */
const ignoredKinds: readonly string[] = ['Event'];

/** Collects the objects of a run from etcd's messages to the API servers. */
export class ObjectHistory {
  /** In the order of their creation. */
  readonly lifetimes: ObjectLifetime[] = [];
  /** By key in etcd: the latest lifetime, and the revision at which it was last seen. */
  readonly #living = new Map<string, { life: ObjectLifetime; revision: number }>();
  readonly #changed: TimedChangeListener;

  /** `changed` is called with every change of an existing object. */
  constructor(changed: TimedChangeListener) {
    this.#changed = changed;
  }

  /** Handles a message that was sent. */
  handleMessage(message: Pick<RecordedMessage, 'type' | 'body'>, atMs: number): void {
    for (const { kv } of storedVersionsIn(message)) {
      if (kv.value) this.#put(kv, atMs);
      else this.#delete(kv, atMs);
    }
  }

  #put({ key, value, modRevision }: KeyValue, atMs: number): void {
    const entry = this.#living.get(key);
    // Several API servers receive the same change, some of them late.
    if (entry !== undefined && entry.revision >= modRevision) return;
    const object = asObject(value);
    if (object === undefined || ignoredKinds.includes(object.kind)) return;
    if (entry !== undefined && entry.life.deletedMs === undefined) {
      const before = entry.life.last as KubernetesObject;
      entry.revision = modRevision;
      entry.life.last = object;
      entry.life.node = nodeOf(object);
      this.#changed(object, before, atMs);
      return;
    }
    const { name, namespace = '', uid = '' } = object.metadata;
    const instance = { kind: object.kind, namespace, name, uid, node: nodeOf(object), createdMs: atMs, last: object };
    this.lifetimes.push(instance);
    this.#living.set(key, { life: instance, revision: modRevision });
  }

  #delete({ key, modRevision }: KeyValue, atMs: number): void {
    const entry = this.#living.get(key);
    if (entry === undefined || entry.revision >= modRevision) return;
    entry.revision = modRevision;
    entry.life.deletedMs = atMs;
    delete entry.life.last;
  }
}

function nodeOf(object: KubernetesObject): string {
  return (object as Partial<Pod>).spec?.nodeName ?? '';
}
