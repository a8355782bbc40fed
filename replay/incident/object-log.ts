/** Collects every version of every API object in a trace, with its time and with who wrote it. */

import type { Mvcc } from '../../actors/control-plane/etcd/store/mvcc.ts';
import { collectionPrefix } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { KubernetesList, ObjectChanged, RequestTarget } from '../../protocol/messages/api.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { isWrite } from '../../protocol/text/api-writes.ts';
import { fromRfc3339 } from '../../protocol/time.ts';
import type { RecordedMessage } from '../../protocol/trace/records.ts';
import { storedVersionsIn } from '../../trace/stored-versions.ts';
import { asObject } from '../diff/message-subject.ts';

/** Who wrote a version: somebody outside the cluster, one of its components, or somebody whose request is not in the trace. */
export type Writer = 'client' | 'cluster' | 'unknown';

/** A change of an object. */
export interface LoggedChange {
  /** ms since the beginning of the trace; -Infinity for an object that existed by then. */
  readonly atMs: number;
  /** Undefined for a deletion. */
  readonly object: KubernetesObject | undefined;
  /** Undefined for a creation. */
  readonly before: KubernetesObject | undefined;
  readonly writer: Writer;
}

interface SeenVersion {
  readonly key: string;
  readonly revision: number;
  readonly object: KubernetesObject | undefined;
  atMs: number;
}

/** A request that writes, from when it was first seen until its reply. */
interface Write {
  readonly type: string;
  readonly target: RequestTarget;
  readonly writer: Writer;
  readonly fromMs: number;
  toMs?: number;
}

/** Kinds that components write all the time, and that no story needs. */
const ignoredKinds = /^(Event|Lease|Endpoints|EndpointSlice|ControllerRevision|Status|Scale)$/;
/** How far the clocks of two hosts can be apart in a trace, in ms. */
const clockErrorMs = 1_000;

/** The objects of a trace. It takes them from etcd; in a trace without any of its messages, from what informers got. */
export class ObjectLog {
  /** The successful writes of clients to the status of objects. */
  statusWrites = 0;
  readonly #stored = new Map<string, SeenVersion>();
  readonly #served = new Map<string, SeenVersion>();
  /** The first revision that was written within the trace. */
  #firstRevision = Number.POSITIVE_INFINITY;
  readonly #pending = new Map<string, Write>();
  readonly #writers = new Map<number, Writer>();
  /** By the key of the object, or the prefix of the collection. */
  readonly #deletions = new Map<string, Write[]>();
  readonly #isClient: (address: string) => boolean;
  readonly #epochMs: number;

  constructor(epochMs: number, isClient: (address: string) => boolean) {
    this.#epochMs = epochMs;
    this.#isClient = isClient;
  }

  /** Whether the trace has anything of etcd. */
  get hasStore(): boolean {
    return this.#stored.size > 0;
  }

  /** Handles the saved state of an etcd member, which also has the versions since its last compaction. */
  handleStore({ histories }: Mvcc, atMs: number): void {
    for (const { head, past } of histories.values())
      for (const kv of [...past.map((one) => one.kv), head]) this.#addStored(kv, atMs);
  }

  /** Handles a message that was sent or delivered. */
  handleMessage(message: RecordedMessage, atMs: number): void {
    const { type, body, from, to, request } = message;
    for (const { kv, prevKv } of storedVersionsIn(message)) {
      if (type !== 'kv.ranged') this.#addWritten(kv, prevKv, atMs);
      else if (kv.value) this.#addStored(kv, atMs);
    }
    if (type === 'object.changed') {
      const event = body as ObjectChanged['body'];
      for (const object of event.earlier ?? []) this.#addServed(object, false, atMs);
      if (event.type !== 'BOOKMARK') this.#addServed(event.object, event.type === 'DELETED', atMs);
    } else if (type === 'request.succeeded') this.#handleSuccess(`${to} ${request}`, Object(body).object, atMs);
    else if (type === 'request.refused') this.#pending.delete(`${to} ${request}`);
    else if (isWrite(type) && !this.#pending.has(`${from} ${request}`)) {
      const { resource, namespace = '', name, subresource = '', object } = Object(body);
      const target = { resource, namespace, name: name ?? object?.metadata?.name, subresource };
      const writer = this.#isClient(from) ? 'client' : 'cluster';
      this.#pending.set(`${from} ${request}`, { type, target, writer, fromMs: atMs });
    }
  }

  /** Returns the objects at the beginning, and then all changes in order. */
  changes(): LoggedChange[] {
    const versions = [...(this.hasStore ? this.#stored : this.#served).values()].sort(
      (a, b) => a.revision - b.revision,
    );
    // A version that is only known from a later list was written before all later ones.
    let nextMs = Number.POSITIVE_INFINITY;
    for (const version of versions.toReversed()) version.atMs = nextMs = Math.min(version.atMs, nextMs);
    const current = new Map<string, KubernetesObject | undefined>();
    const initial = new Map<string, KubernetesObject | undefined>();
    const changes: LoggedChange[] = [];
    for (const version of versions) {
      const { key, object, atMs } = version;
      const before = current.get(key);
      if (this.#isInitial(version, current.has(key))) initial.set(key, object);
      else if (object ?? before) changes.push({ atMs, object, before, writer: this.#writerOf(version, before) });
      current.set(key, object);
    }
    const atStart = { atMs: Number.NEGATIVE_INFINITY, before: undefined, writer: 'unknown' } as const;
    return [...[...initial.values()].flatMap((object) => (object ? [{ ...atStart, object }] : [])), ...changes];
  }

  #isInitial({ revision, object }: SeenVersion, hasEarlier: boolean): boolean {
    if (revision < this.#firstRevision && this.hasStore) return true;
    const created = object?.metadata.creationTimestamp;
    // Timestamps have whole seconds.
    return !hasEarlier && created !== undefined && fromRfc3339(created) + 1000 + clockErrorMs < this.#epochMs;
  }

  #writerOf({ key, revision, object, atMs }: SeenVersion, before: KubernetesObject | undefined): Writer {
    if (!isDeletion({ object, before })) return this.#writers.get(revision) ?? 'unknown';
    const collection = key.slice(0, key.lastIndexOf('/') + 1);
    const requests = [key, collection].flatMap((one) => this.#deletions.get(one) ?? []);
    const found = requests.find(
      ({ fromMs, toMs = fromMs }) => fromMs - clockErrorMs <= atMs && atMs <= toMs + clockErrorMs,
    );
    return found?.writer ?? 'unknown';
  }

  #handleSuccess(id: string, reply: KubernetesObject | undefined, atMs: number): void {
    const write = this.#pending.get(id);
    if (write === undefined) {
      const items = (reply as unknown as Partial<KubernetesList> | undefined)?.items ?? [];
      const apiVersion = reply?.apiVersion;
      const kind = reply?.kind?.replace(/List$/, '');
      if (!this.hasStore)
        for (const item of items) this.#addServed({ apiVersion, kind, ...(item as object) }, false, atMs);
      return;
    }
    this.#pending.delete(id);
    const { type, target, writer } = write;
    const { resource, namespace = '', name = '', subresource } = target;
    if (type.startsWith('object.delete') || subresource === 'eviction') {
      // The aggregated APIs have no place in etcd, and nothing can be deleted there.
      const key = collectionPrefix(resource, namespace) + name;
      this.#deletions.getOrInsert(key, []).push({ ...write, toMs: atMs });
      return;
    }
    if (subresource === 'status' && writer === 'client') this.statusWrites++;
    // A write that changes nothing returns the version of an earlier one.
    const revision = Number(reply?.metadata?.resourceVersion);
    if (!this.#writers.has(revision) && !/^(Event|Lease)$/.test(reply?.kind ?? '')) this.#writers.set(revision, writer);
  }

  #addWritten(kv: KeyValue, previous: KeyValue | undefined, atMs: number): void {
    this.#firstRevision = Math.min(this.#firstRevision, kv.modRevision);
    if (previous !== undefined) this.#addStored(previous, atMs);
    this.#addStored(kv, atMs);
  }

  #addStored({ key, value, modRevision }: KeyValue, atMs: number): void {
    const object = asObject(value);
    if (value && (object === undefined || ignoredKinds.test(object.kind))) return;
    add(this.#stored, { key, revision: modRevision, object, atMs });
  }

  #addServed(value: unknown, isDeleted: boolean, atMs: number): void {
    const object = this.hasStore ? undefined : asObject(value);
    if (object === undefined || ignoredKinds.test(object.kind)) return;
    const { namespace = '', name, resourceVersion } = object.metadata;
    const key = `${object.kind} ${namespace}/${name}`;
    add(this.#served, { key, revision: Number(resourceVersion), object: isDeleted ? undefined : object, atMs });
  }
}

function add(versions: Map<string, SeenVersion>, version: SeenVersion): void {
  const known = versions.getOrInsertComputed(`${version.revision} ${version.key}`, () => version);
  known.atMs = Math.min(known.atMs, version.atMs);
}

/** Returns whether an object exists and is not being deleted. */
export function isPresent(object: KubernetesObject | undefined): object is KubernetesObject {
  return object !== undefined && object.metadata.deletionTimestamp === undefined;
}

/** Returns whether a change deletes an object, at once or after a grace period. */
export function isDeletion({ object, before }: Pick<LoggedChange, 'object' | 'before'>): boolean {
  return isPresent(before) && !isPresent(object);
}
