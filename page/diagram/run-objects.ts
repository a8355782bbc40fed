/** The objects of a run with what each belongs to, and what was done to them from outside. */

import { claimNamesOf } from '../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { isWrite } from '../../protocol/text/api-writes.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { fieldAt } from '../../protocol/words/phrase.ts';
import { topicOf } from '../../replay/export/topics.ts';
import { readyEndpointsOf } from '../../replay/export/writes/write-words.ts';
import { storedVersionsIn } from '../../trace/stored-versions.ts';
import type { ActorPlaces } from './actor-places.ts';
import { type FaultAct, FaultActs } from './fault-acts.ts';
import { LostRequests } from './lost-requests.ts';

/** `owner` has made it, `user` needs it, `node` runs it, and `predecessor` is the pod that it replaces. */
export type ObjectTie = 'owner' | 'user' | 'node' | 'predecessor';

/** Something that happened to an object or a component, in ms since the start. */
export interface ObjectMoment {
  readonly atMs: number;
  readonly topic: string;
  /** The actor that a fault has hit. */
  readonly actor?: string;
}

/** The time of a pod on its node, in ms since the start. */
interface PodStay {
  readonly pod: string;
  readonly fromMs: number;
  toMs?: number;
}

/** An outage of real machines, with the nodes and components that ran there. */
export interface HostOutage {
  readonly atMs: number;
  /** The words for its beginning and its end. */
  readonly words: readonly string[];
  readonly topics: readonly string[];
}

/** The deleted objects that are kept whole. Of earlier ones, only the names and the ties remain. */
const deletedMax = 2_000;

/** Learns from the records. Objects are known by their topics, and all replicas of etcd as `component etcd`. */
export class RunObjects {
  /** The last version of each, also of deleted ones. */
  readonly all = new Map<string, KeyValue>();
  readonly faults: FaultActs;
  readonly lostRequests = new LostRequests();
  /** By Service, the pods that have entered or left its endpoints. */
  readonly endpointChanges = new Map<string, ObjectMoment[]>();
  outages: readonly HostOutage[] = [];
  /** Grows with each new tie. */
  tieCount = 0;
  readonly #ties = new Map<string, Map<string, ObjectTie>>();
  readonly #byUid = new Map<string | undefined, string>();
  /** By owner, its pods that have ended and are not replaced yet. */
  readonly #vacancies = new Map<string, string[]>();
  readonly #deleted: string[] = [];
  /** The writes of users, and the crashes. */
  readonly #recordedActs: ObjectMoment[] = [];
  /** By node. */
  readonly #stays = new Map<string, PodStay[]>();
  readonly #places: ActorPlaces;
  readonly #beginMs: number;

  constructor(places: ActorPlaces, beginMs: number) {
    this.#places = places;
    this.#beginMs = beginMs;
    this.faults = new FaultActs(beginMs);
  }

  /** Adds the objects that are older than the records. */
  openWith(objects: readonly KeyValue[]): void {
    for (const kv of objects) this.#byUid.set(Object(kv.value).metadata?.uid, topicOf(kv));
    for (const kv of objects) this.#add(kv, 0);
  }

  /** The writes of users and the faults, in the order of time. */
  get acts(): ObjectMoment[] {
    const outages = this.outages.flatMap(({ atMs, topics }) => topics.map((topic) => ({ atMs, topic })));
    const faults = this.faults.all.flatMap((fault) => this.hitsOf(fault));
    return [...this.#recordedActs, ...outages, ...faults].sort((a, b) => a.atMs - b.atMs);
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    this.faults.handleRecord(record);
    this.lostRequests.handleRecord(record, atMs);
    if (record.what === 'message.delivered') {
      const { message } = record;
      if (message.type === 'key.changed') for (const { kv } of storedVersionsIn(message)) this.#add(kv, atMs);
      else if (isUsersWrite(message)) this.#addAct({ topic: topicOf(message.body), atMs });
    } else if (record.what === 'actor.ended' && record.reason === 'crashed')
      this.#addAct({ topic: this.topicOfActor(record.address), actor: record.address, atMs });
  }

  /** Returns what a fault has hit. That of a machine hits its node, and the pods and components that run there. */
  hitsOf({ atMs, machines, actors }: FaultAct): ObjectMoment[] {
    const placed = machines.flatMap((machine) => this.#places.controlPlaneOf(machine));
    const nodes = machines.map((machine) => `nodes ${machine}`).filter((node) => this.all.has(node));
    const pods = nodes.flatMap((node) => this.#stays.get(node) ?? []);
    const running = pods.filter(({ fromMs, toMs = Infinity }) => fromMs <= atMs && atMs < toMs);
    return [
      ...[...actors, ...placed].map((actor) => ({ atMs, actor, topic: this.topicOfActor(actor) || `actor ${actor}` })),
      ...[...nodes, ...running.map(({ pod }) => pod)].map((topic) => ({ atMs, topic })),
    ];
  }

  /** Returns the objects that one is tied to in some ways. */
  tiedTo(topic: string, ways: readonly ObjectTie[]): string[] {
    return [...(this.#ties.get(topic) ?? [])].flatMap(([other, tie]) => (ways.includes(tie) ? other : []));
  }

  /** Returns the pod, the node or the component that an actor stands for; empty for none. */
  topicOfActor(address: string): string {
    const pod = this.#places.podOf(address);
    if (pod !== undefined) return `pods ${pod.namespace}/${pod.name}`;
    if (address.endsWith('.kubelet')) return `nodes ${nodeOf(address)}`;
    const component = /\.master\.([^.]+)\.\d+(?:\.leader-election)?$/.exec(address)?.[1];
    return component === undefined ? '' : `component ${component}`;
  }

  #addAct(act: ObjectMoment): void {
    if (act.topic !== '') this.#recordedActs.push(act);
  }

  #add(kv: KeyValue, atMs: number): void {
    const topic = topicOf(kv);
    const known = this.all.get(topic);
    if (topic === '' || topic.startsWith('events ') || (known?.modRevision ?? -1) >= kv.modRevision) return;
    const object = (kv.version > 0 ? kv.value : known?.value) as KubernetesObject | undefined;
    if (object?.metadata === undefined) return;
    const now = { ...kv, value: object };
    this.all.set(topic, now);
    if (kv.version === 0 && this.#deleted.push(topic) > deletedMax) this.#forget(this.#deleted.shift()!);
    const { uid, name, namespace, ownerReferences = [] } = object.metadata;
    this.#byUid.set(uid, topic);
    for (const owner of ownerReferences) this.#tie(topic, 'owner', this.#byUid.get(owner.uid));
    const [owner = ''] = this.tiedTo(topic, ['owner']);
    const { claimRef, source, replicas } = Object(fieldAt(object, 'spec'));
    if (claimRef) this.#tie(topic, 'user', `persistentvolumeclaims ${claimRef.namespace}/${claimRef.name}`);
    if (source?.persistentVolumeName) this.#tie(topic, 'user', `persistentvolumes ${source.persistentVolumeName}`);
    if (topic.startsWith('leases kube-system/')) this.#tie(topic, 'user', `component ${name?.replace(/^kube-/, '')}`);
    // After scaling, a new pod replaces none.
    if (replicas !== fieldAt(known?.value, 'spec.replicas')) this.#vacancies.delete(topic);
    if (object.kind === 'Pod') this.#addPod(topic, owner, now, known, atMs);
    if (object.kind !== 'EndpointSlice') return;
    const before = new Set(readyEndpointsOf(known?.value));
    const entered = readyEndpointsOf(object).filter((pod) => !before.delete(pod));
    for (const pod of [...entered, ...before])
      this.endpointChanges.getOrInsert(owner, []).push({ atMs, topic: `pods ${namespace}/${pod}` });
  }

  #forget(topic: string): void {
    const known = this.all.get(topic);
    if (known?.version === 0) this.all.set(topic, { ...known, value: {} });
  }

  #addPod(topic: string, owner: string, now: KeyValue, before: KeyValue | undefined, atMs: number): void {
    const pod = now.value as Pod;
    if (pod.spec.nodeName) this.#placePod(topic, `nodes ${pod.spec.nodeName}`, now.version === 0, atMs);
    for (const claim of claimNamesOf(pod))
      this.#tie(`persistentvolumeclaims ${pod.metadata.namespace}/${claim}`, 'user', topic);
    if (owner === '') return;
    const vacancies = this.#vacancies.getOrInsert(owner, []);
    if (now.version === 1 && before === undefined) this.#tie(topic, 'predecessor', vacancies.shift());
    else if (before !== undefined && hasEnded(now) && !hasEnded(before)) vacancies.push(topic);
  }

  #placePod(pod: string, node: string, isGone: boolean, atMs: number): void {
    this.#tie(pod, 'node', node);
    const stays = this.#stays.getOrInsert(node, []);
    const stay = stays.findLast((one) => one.pod === pod && one.toMs === undefined);
    if (stay === undefined && !isGone) stays.push({ pod, fromMs: atMs });
    else if (stay !== undefined && isGone) stay.toMs = atMs;
  }

  #tie(topic: string, tie: ObjectTie, other: string | undefined): void {
    if (other === undefined || this.#ties.get(topic)?.has(other)) return;
    this.#ties.getOrInsertComputed(topic, () => new Map()).set(other, tie);
    this.tieCount++;
  }
}

function hasEnded({ version, value }: KeyValue): boolean {
  const { metadata, status } = value as Pod;
  return version === 0 || metadata.deletionTimestamp !== undefined || status?.phase === 'Failed';
}

/** Returns whether a message is a write from outside the cluster, other than those by which a controller reports. */
export function isUsersWrite({ type, from, body }: RecordedMessage): boolean {
  if (!isWrite(type) || /^[^.]+\.(master|node)\./.test(from)) return false;
  const { resource, subresource } = Object(body);
  return subresource !== 'status' && !/^(events|leases)\b/.test(resource);
}
