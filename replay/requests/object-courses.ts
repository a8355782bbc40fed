/** What has happened to the pods, Services and nodes of a recorded run, and when. */

import type { Mvcc } from '../../actors/control-plane/etcd/store/mvcc.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import type { KeyEvent, KeyValue } from '../../protocol/messages/etcd.ts';
import type { EndpointSlice, KubernetesObject, Lease, Node, Pod, Service } from '../../protocol/objects.ts';
import { asObject } from '../diff/message-subject.ts';

/** A change of an object. `Origins` knows the write of its revision. */
export interface Revision {
  readonly atMs: number;
  readonly revision: number;
}

/** A value from a time on. */
export interface Timed<Value> extends Revision {
  readonly value: Value;
}

export interface PodCourse {
  /** Its latest version. */
  pod: Pod;
  readonly created: Revision;
  deleted?: Revision;
  /** Empty while it is ready; else why not, as far as its status says. */
  readonly troubles: Timed<string>[];
}

export interface ServiceCourse {
  service: Service;
  readonly deletions: Timed<boolean>[];
  /** The UIDs of its ready endpoints. */
  readonly endpoints: Timed<readonly string[]>[];
  readonly slices: Map<string, readonly string[]>;
}

export interface NodeCourse {
  /** While its kubelet is silent: when it last renewed its lease. */
  readonly silences: Timed<number | undefined>[];
  renewedMs: number;
}

interface OwnerCourse {
  readonly object: KubernetesObject;
  readonly generations: Timed<number>[];
}

/** Returns the entry that holds at a time. */
export function entryAt<Entry extends { readonly atMs: number }>(
  entries: readonly Entry[],
  atMs: number,
): Entry | undefined {
  let [low, high] = [0, entries.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((entries[middle] as Entry).atMs <= atMs) low = middle + 1;
    else high = middle;
  }
  return entries[low - 1];
}

/** Collects the courses from what etcd reports. */
export class ObjectCourses {
  /** By UID. */
  readonly pods = new Map<string, PodCourse>();
  /** By `NAMESPACE/NAME`. */
  readonly services = new Map<string, ServiceCourse>();
  readonly nodes = new Map<string, NodeCourse>();
  /** The Service that has had an address last, and one that has had a pod as its endpoint, by the pod's UID. */
  readonly servicesOfAddresses = new Map<string, ServiceCourse>();
  readonly servicesOfPods = new Map<string, ServiceCourse>();
  /** The pods that have had each address. */
  readonly #addresses = new Map<string, { readonly atMs: number; readonly course: PodCourse }[]>();
  /** The last version of each key. A deletion comes without its object. */
  readonly #versions = new Map<string, { readonly revision: number; readonly object: KubernetesObject }>();
  /** The objects that have a generation, by UID. */
  readonly #owners = new Map<string, OwnerCourse>();

  /** Handles the changes that etcd sends. Several API servers get the same ones. */
  handleEvents(events: readonly KeyEvent[], atMs: number): void {
    for (const { type, kv } of events) this.#add(kv, type === 'delete', atMs);
  }

  /** Handles the saved state of an etcd member, which has the objects from before a recording. */
  handleStore({ histories }: Mvcc): void {
    for (const { head } of histories.values())
      if (!this.#versions.has(head.key)) this.#add(head, false, Number.NEGATIVE_INFINITY);
  }

  /** Records the address of a pod, which its container knows before the API does. */
  addAddress(uid: string, ip: string, atMs: number): void {
    const course = this.pods.get(uid);
    if (course === undefined || course.pod.spec?.hostNetwork === true) return;
    const owners = getOrCreate(this.#addresses, ip, () => []);
    if (owners.at(-1)?.course !== course) owners.push({ atMs, course });
  }

  /** Returns the pod that had an address last. */
  podAt(ip: string, atMs: number): PodCourse | undefined {
    return entryAt(this.#addresses.get(ip) ?? [], atMs)?.course;
  }

  /** Returns the last change, up to a time, to the spec of the workload that a pod belongs to. */
  specChangeOf({ pod }: PodCourse, atMs: number): (Revision & { readonly name: string }) | undefined {
    const ownerOf = ({ metadata }: KubernetesObject) =>
      this.#owners.get(metadata.ownerReferences?.find(({ controller }) => controller)?.uid ?? '');
    const direct = ownerOf(pod);
    const owner = (direct && ownerOf(direct.object)) ?? direct;
    const change = entryAt(owner?.generations ?? [], atMs);
    return change && { ...change, name: `${owner?.object.kind?.toLowerCase()}/${owner?.object.metadata.name}` };
  }

  #add({ key, modRevision, value }: KeyValue, isGone: boolean, atMs: number): void {
    const before = this.#versions.get(key);
    if ((before?.revision ?? 0) >= modRevision) return;
    const object = isGone ? before?.object : asObject(value);
    if (object === undefined || object.kind === 'Event') return;
    this.#versions.set(key, { revision: modRevision, object });
    const when = { atMs, revision: modRevision };
    const { uid = '', generation } = object.metadata;
    if (generation !== undefined && object.kind !== 'Pod')
      addIfChanged(getOrCreate(this.#owners, uid, () => ({ object, generations: [] })).generations, when, generation);
    if (object.kind === 'Pod') this.#addPod(object as Pod, isGone, when);
    else if (object.kind === 'EndpointSlice') this.#addSlice(object as EndpointSlice, isGone, when);
    else if (object.kind === 'Service') {
      const course = this.#serviceOf(object, object.metadata.name);
      course.service = object as Service;
      addIfChanged(course.deletions, when, isGone);
      const { spec, status } = course.service;
      for (const ip of [spec?.clusterIP, ...(status?.loadBalancer?.ingress ?? []).map((one) => one.ip)])
        if (ip) this.servicesOfAddresses.set(ip, course);
    } else if (object.kind === 'Node') {
      const { silences, renewedMs } = this.#nodeOf(object);
      const isSilent = (object as Node).status?.conditions?.some(
        (one) => one.type === 'Ready' && one.status === 'Unknown',
      );
      addIfChanged(silences, when, isSilent ? renewedMs : undefined);
    } else if (object.metadata.namespace === 'kube-node-lease' && (object as Lease).spec?.renewTime !== undefined)
      this.#nodeOf(object).renewedMs = atMs;
  }

  #addPod(pod: Pod, isGone: boolean, when: Revision): void {
    const { uid = '', deletionTimestamp } = pod.metadata;
    const course = getOrCreate(this.pods, uid, (): PodCourse => ({ pod, created: when, troubles: [] }));
    course.pod = pod;
    if (isGone || deletionTimestamp !== undefined) course.deleted ??= when;
    addIfChanged(course.troubles, when, troubleOf(pod));
    if (when.atMs === Number.NEGATIVE_INFINITY && pod.status?.podIP) this.addAddress(uid, pod.status.podIP, when.atMs);
  }

  #addSlice(slice: EndpointSlice, isGone: boolean, when: Revision): void {
    const course = this.#serviceOf(slice, slice.metadata.labels?.['kubernetes.io/service-name']);
    const { slices, endpoints } = course;
    const ready = (isGone ? [] : (slice.endpoints ?? [])).filter(({ conditions }) => conditions?.ready !== false);
    slices.set(
      slice.metadata.name ?? '',
      ready.map(({ targetRef, addresses }) => targetRef?.uid ?? addresses[0] ?? ''),
    );
    const value = [...slices.values()].flat().sort();
    for (const uid of slices.get(slice.metadata.name ?? '') ?? []) this.servicesOfPods.set(uid, course);
    if (String(value) !== String(endpoints.at(-1)?.value)) endpoints.push({ ...when, value });
  }

  #serviceOf({ metadata: { namespace = '' } }: KubernetesObject, name = ''): ServiceCourse {
    return getOrCreate(this.services, `${namespace}/${name}`, () => {
      const service = { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace } } as Service;
      return { service, deletions: [], endpoints: [], slices: new Map() };
    });
  }

  #nodeOf({ metadata: { name = '' } }: KubernetesObject): NodeCourse {
    return getOrCreate(this.nodes, name, () => ({ silences: [], renewedMs: Number.NEGATIVE_INFINITY }));
  }
}

function addIfChanged<Value>(entries: Timed<Value>[], when: Revision, value: Value): void {
  if (entries.length === 0 || entries.at(-1)?.value !== value) entries.push({ ...when, value });
}

/** Says why a pod is not ready, in words that complete its name. */
function troubleOf({ status = {} }: Pod): string {
  const conditionOf = (type: string) => status.conditions?.find((one) => one.type === type);
  if (conditionOf('Ready')?.status === 'True') return '';
  if (status.phase === 'Failed') return `had failed${status.message ? ` (${status.message.trim()})` : ''}`;
  const scheduled = conditionOf('PodScheduled');
  if (scheduled?.status === 'False') return `could not be scheduled (${scheduled.message?.split('. ')[0]})`;
  const waiting = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]
    .map(({ state }) => state?.waiting?.reason)
    .find((reason) => reason !== undefined && reason !== 'ContainerCreating' && reason !== 'PodInitializing');
  if (waiting !== undefined) return `was in ${waiting}`;
  return status.phase === 'Running' ? 'was not ready' : 'had not started';
}
