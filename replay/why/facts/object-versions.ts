/** Every version of the objects of a recorded run, and the Events about them. */

import { createdEvent } from '../../../protocol/kubernetes/kinds/events/event-v1.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { ObjectCreate, ObjectPatch } from '../../../protocol/messages/api.ts';
import type { EventOccurred } from '../../../protocol/messages/pod-worker.ts';
import type { KubernetesEvent, KubernetesObject } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import type { MessageSent } from '../../../protocol/trace/records.ts';
import type { CurrentRecord, Sighting } from './sightings.ts';

/** A change of an object. `Origins` knows the write of its revision. */
export interface Revision extends Sighting {
  readonly revision: number;
}

/** A value from a time on. */
export interface Timed<Value> extends Revision {
  readonly value: Value;
}

/** Returns the entry that holds at a time. */
export function entryAt<Entry extends { readonly atMs: number }>(
  entries: readonly Entry[],
  atMs: number,
): Entry | undefined {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((entries[middle] as Entry).atMs <= atMs) low = middle + 1;
    else high = middle;
  }
  return entries[low - 1];
}

/** The versions of the objects with one kind and name. A deletion has no value. */
export interface VersionList {
  /** The last version that existed. */
  last: KubernetesObject;
  readonly versions: Timed<KubernetesObject | undefined>[];
}

interface TimedEvent extends Sighting {
  readonly event: KubernetesEvent;
}

/** These change all the time, and explain nothing by their fields. */
export const skippedKinds = ['Lease', 'Endpoints', 'EndpointSlice'];
/** The most Events that a reason looks at. */
const eventsMax = 40;

/** Collects the versions. */
export class ObjectVersions {
  readonly #kinds = new Map<string, Map<string, VersionList>>();
  /** In their order, with each repetition. */
  readonly allEvents: TimedEvent[] = [];
  /** By the UID of their object. */
  readonly #events = new Map<string, TimedEvent[]>();
  readonly #eventsByName = new Map<string, KubernetesEvent>();
  readonly #workerReasons = new Set<string | undefined>();

  add(object: KubernetesObject, isGone: boolean, when: Revision): void {
    const { kind, metadata } = object;
    if (skippedKinds.includes(kind)) return;
    const all = this.#kinds.getOrInsertComputed(kind, () => new Map<string, VersionList>());
    const key = `${metadata.namespace ?? ''}/${metadata.name}`;
    const list = all.getOrInsertComputed(key, (): VersionList => ({ last: object, versions: [] }));
    list.last = object;
    list.versions.push({ ...when, value: isGone ? undefined : object });
  }

  /** Reads Events. Those of a pod's workers are taken from them, since the kubelet leaves out repeated ones. */
  handleSent({ message: { type, body }, clockMs }: MessageSent, current: CurrentRecord): void {
    let event = type === 'object.create' ? createdEvent(body as ObjectCreate['body']) : undefined;
    const isOfKubelet = event?.source?.component === 'kubelet';
    // What the kubelet says of a node, or of a pod that it rejects or evicts, comes from no worker.
    if (isOfKubelet && this.#workerReasons.has(event?.reason)) return;
    if (event !== undefined && !isOfKubelet) this.#eventsByName.set(event.metadata?.name, event);
    if (type === 'object.patch') event = this.#repeatedBy(body as ObjectPatch['body']);
    else if (type === 'event.occurred') {
      const { regarding, ...said } = body as EventOccurred['body'];
      event = { ...said, involvedObject: regarding, lastTimestamp: toRfc3339(clockMs) } as KubernetesEvent;
      this.#workerReasons.add(event.reason);
    }
    if (event === undefined) return;
    const { kind = '', name, uid, fieldPath } = event.involvedObject ?? {};
    const container = fieldPath?.slice(fieldPath.indexOf('{') + 1, -1);
    const timed = {
      ...current.sighting({ object: `${kind.toLowerCase()}/${name}`, uid, ...(container && { container }) }),
      event,
    };
    if (!isOfKubelet) this.#events.getOrInsert(uid ?? '', []).push(timed);
    this.allEvents.push(timed);
  }

  /** An Event that happens again is patched. One that combines similar ones gets the latest message. */
  #repeatedBy({ resource, name, patch }: ObjectPatch['body']): KubernetesEvent | undefined {
    const event = resource?.startsWith('events') ? this.#eventsByName.get(name) : undefined;
    return event && { ...event, message: Object(patch).message ?? event.message };
  }

  /** Returns all objects that have ever existed. */
  get all(): VersionList[] {
    return [...this.#kinds.values()].flatMap((lists) => [...lists.values()]);
  }

  /** Returns the last Events about an object in a period, oldest first. */
  eventsOf(uid: string | undefined, toMs: number, fromMs = Number.NEGATIVE_INFINITY): TimedEvent[] {
    const all = (this.#events.get(uid ?? '') ?? []).filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
    return all.slice(-eventsMax);
  }

  /** Returns an object of a namespace, or one that has none. */
  find(kind: string, namespace: string | undefined, name: string): VersionList | undefined {
    const all = this.#kinds.get(kind);
    return all?.get(`${namespace ?? ''}/${name}`) ?? all?.get(`/${name}`);
  }

  /** Returns all objects of a kind that have ever existed. */
  ofKind(kind: string): VersionList[] {
    return [...(this.#kinds.get(kind)?.values() ?? [])];
  }

  /** Returns the objects of a kind at a time. */
  allAt<Kind extends KubernetesObject>(kind: string, atMs: number): Kind[] {
    return this.ofKind(kind).flatMap((list) => objectAt<Kind>(list, atMs) ?? []);
  }

  /** Returns the workload that has the template of a pod; for a pod without one, the pod. */
  workloadOf(object: KubernetesObject): VersionList {
    const { kind, metadata } = object;
    const reference = kind === 'Pod' || kind === 'ReplicaSet' ? controllerOf(object) : undefined;
    const owner = reference && reference.kind !== kind && this.find(reference.kind, metadata.namespace, reference.name);
    if (owner && owner.last.kind !== 'Node' && owner.last.kind !== 'Pod') return this.workloadOf(owner.last);
    return this.find(kind, metadata.namespace, metadata.name) as VersionList;
  }
}

/** Returns an object as it was at a time. */
export function objectAt<Kind extends KubernetesObject>(list: VersionList | undefined, atMs: number): Kind | undefined {
  return entryAt(list?.versions ?? [], atMs)?.value as Kind | undefined;
}

/** Returns the version of an object that holds at a time, or else its first. */
export function versionAt(
  list: { readonly versions: readonly Revision[] } | undefined,
  atMs: number,
): Revision | undefined {
  return entryAt(list?.versions ?? [], atMs) ?? list?.versions[0];
}

/** Names an object as kubectl does: `deployment/web`. */
export function titleOf({ kind, metadata }: KubernetesObject): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}
