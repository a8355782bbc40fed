/** What has happened to the pods, Services and nodes of a recorded run, and when. */

import { renewedNodes } from '../../../protocol/hollow-nodes.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { KeyEvent, KeyValue } from '../../../protocol/messages/etcd.ts';
import type { EndpointSlice, KubernetesObject, Lease, Node, Pod, Service } from '../../../protocol/objects.ts';
import { asObject } from '../../diff/message-subject.ts';
import { entryAt, ObjectVersions, type Revision, type Timed, titleOf, type VersionList } from './object-versions.ts';
import type { CurrentRecord } from './sightings.ts';

export interface PodCourse {
  /** Its latest version. */
  pod: Pod;
  readonly created: Revision;
  deleted?: Revision;
  goneMs?: number;
  readonly versions: Timed<Pod>[];
  /** The workload that has its template or has adopted it, or else the pod itself. */
  workload: VersionList;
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

/** Collects the courses from what etcd reports. */
export class ObjectCourses {
  readonly versions = new ObjectVersions();
  /** By UID. */
  readonly pods = new Map<string, PodCourse>();
  readonly #podsOfWorkloads = new Map<VersionList, PodCourse[]>();
  /** By `NAMESPACE/NAME`. */
  readonly services = new Map<string, ServiceCourse>();
  readonly nodes = new Map<string, NodeCourse>();
  /** The Service that has had an address last, and one that has had a pod as its endpoint, by the pod's UID. */
  readonly servicesOfAddresses = new Map<string, ServiceCourse>();
  readonly servicesOfPods = new Map<string, ServiceCourse>();
  /** The pods that have had each address. */
  readonly #addresses = new Map<string, { readonly atMs: number; readonly course: PodCourse }[]>();
  /** The last version of each key. A deletion comes without its object. */
  readonly #stored = new Map<string, { readonly revision: number; readonly object: KubernetesObject }>();
  readonly #current: CurrentRecord;

  constructor(current: CurrentRecord) {
    this.#current = current;
  }

  /** Handles the changes that etcd sends. Several API servers get the same ones. */
  handleEvents(events: readonly KeyEvent[], atMs: number): void {
    for (const { type, kv } of events) this.#add(kv, type === 'delete', atMs);
  }

  /** Handles what an API server has listed. It has written some objects before it began to watch them. */
  handleList(kvs: readonly KeyValue[], atMs: number): void {
    for (const kv of kvs) if (!this.#stored.has(kv.key)) this.#add(kv, false, atMs);
  }

  /** Handles the objects that were there when the trace began. */
  handleOpening(objects: readonly KeyValue[]): void {
    // A pod needs its owners.
    const isPod = ({ value }: KeyValue) => Number(asObject(value)?.kind === 'Pod');
    for (const one of objects.toSorted((a, b) => isPod(a) - isPod(b))) this.#add(one, false, Number.NEGATIVE_INFINITY);
  }

  /** Records the address of a pod, which its container knows before the API does. */
  addAddress(uid: string, ip: string, atMs: number): void {
    const course = this.pods.get(uid);
    if (course === undefined || course.pod.spec?.hostNetwork === true) return;
    const owners = this.#addresses.getOrInsert(ip, []);
    if (owners.at(-1)?.course !== course) owners.push({ atMs, course });
  }

  /** Returns the pod that had an address last. */
  podAt(ip: string, atMs: number): PodCourse | undefined {
    return entryAt(this.#addresses.get(ip) ?? [], atMs)?.course;
  }

  /** Returns all pods that a workload has had, oldest first. */
  podsOf(workload: VersionList): readonly PodCourse[] {
    return this.#podsOfWorkloads.get(workload) ?? [];
  }

  #add({ key, modRevision, value }: KeyValue, isGone: boolean, atMs: number): void {
    const before = this.#stored.get(key);
    if ((before?.revision ?? 0) >= modRevision) return;
    const object = isGone ? before?.object : asObject(value);
    if (object === undefined || object.kind === 'Event') return;
    this.#stored.set(key, { revision: modRevision, object });
    const when = {
      ...this.#current.sighting({ object: titleOf(object), uid: object.metadata.uid }, atMs),
      revision: modRevision,
    };
    this.versions.add(object, isGone, when);
    if (before && !controllerOf(before.object) && controllerOf(object)) this.#handOver(object);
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
      const { silences, renewedMs } = this.#nodeOf(object.metadata.name);
      const isSilent = (object as Node).status?.conditions?.some(
        (one) => one.type === 'Ready' && one.status === 'Unknown',
      );
      addIfChanged(silences, when, isSilent ? renewedMs : undefined);
    } else if (object.metadata.namespace === 'kube-node-lease' && (object as Lease).spec?.renewTime !== undefined)
      for (const node of renewedNodes(object)) this.#nodeOf(node).renewedMs = atMs;
  }

  /** Gives an adopted pod, or the pods of an adopted ReplicaSet, to the new owner. */
  #handOver(object: KubernetesObject): void {
    const former = this.versions.find(object.kind, object.metadata.namespace, object.metadata.name) as VersionList;
    const workload = this.versions.workloadOf(object);
    const pods = this.podsOf(former);
    if (workload === former) return;
    this.#podsOfWorkloads.delete(former);
    for (const course of pods) course.workload = workload;
    this.#podsOfWorkloads.getOrInsert(workload, []).push(...pods);
  }

  #addPod(pod: Pod, isGone: boolean, when: Revision): void {
    const { uid = '', deletionTimestamp } = pod.metadata;
    const course = this.pods.getOrInsertComputed(
      uid,
      (): PodCourse => ({ pod, created: when, versions: [], workload: this.versions.workloadOf(pod) }),
    );
    if (course.versions.length === 0) this.#podsOfWorkloads.getOrInsert(course.workload, []).push(course);
    course.pod = pod;
    if (isGone || deletionTimestamp !== undefined) course.deleted ??= when;
    if (isGone) course.goneMs = when.atMs;
    course.versions.push({ ...when, value: pod });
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
    return this.services.getOrInsertComputed(`${namespace}/${name}`, () => {
      const service = { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace } } as Service;
      return { service, deletions: [], endpoints: [], slices: new Map() };
    });
  }

  #nodeOf(name: string): NodeCourse {
    return this.nodes.getOrInsertComputed(name, () => ({ silences: [], renewedMs: Number.NEGATIVE_INFINITY }));
  }
}

function addIfChanged<Value>(entries: Timed<Value>[], when: Revision, value: Value): void {
  if (entries.length === 0 || entries.at(-1)?.value !== value) entries.push({ ...when, value });
}

/** Returns a pod as it was at a time. */
export function podAt({ versions, pod }: PodCourse, atMs: number): Pod {
  return (entryAt(versions, atMs) ?? versions[0])?.value ?? pod;
}

/** Returns whether a pod exists at a time, and is neither being deleted nor finished. */
export function isActiveAt(course: PodCourse, atMs: number): boolean {
  const { created, deleted } = course;
  const phase = podAt(course, atMs).status?.phase;
  return created.atMs <= atMs && !(deleted && deleted.atMs <= atMs) && phase !== 'Failed' && phase !== 'Succeeded';
}

/** Returns when a pod last stopped being ready, up to a time. */
export function lastUnreadyMs({ versions }: PodCourse, atMs: number): number | undefined {
  return versions.findLast(
    (one, i) => one.atMs <= atMs && !isReady(one.value) && i > 0 && isReady(versions[i - 1]?.value as Pod),
  )?.atMs;
}
