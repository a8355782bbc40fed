/** The objects of a run with what each belongs to, and what was done to them from outside. */

import { claimNamesOf } from '../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { isWrite } from '../../protocol/text/api-writes.ts';
import { decodeDrop } from '../../protocol/trace/drop-reasons.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { isFaultMessage } from '../../protocol/words/message-words.ts';
import { fieldAt } from '../../protocol/words/phrase.ts';
import { topicOf } from '../../replay/export/topics.ts';
import { readyEndpointsOf } from '../../replay/export/writes/write-words.ts';
import { storedVersionsIn } from '../../trace/stored-versions.ts';
import type { ActorPlaces } from './actor-places.ts';

/** `owner` has made it, `user` needs it, `node` runs it, and `predecessor` is the pod that it replaces. */
export type ObjectTie = 'owner' | 'user' | 'node' | 'predecessor';

/** Something that happened to an object or a component, in ms since the start. */
export interface ObjectMoment {
  readonly atMs: number;
  readonly topic: string;
}

/** An outage of real machines, with the nodes and components that ran there. */
export interface HostOutage {
  readonly atMs: number;
  /** The words for its beginning and its end. */
  readonly words: readonly string[];
  readonly topics: readonly string[];
}

/** Dropped messages are one fault until there have been none for this many ms. */
const lossEndsMs = 30_000;

/** The deleted objects that are kept whole. Of earlier ones, only the names and the ties remain. */
const deletedMax = 2_000;

/** Learns from the records. Objects are known by their topics, and all replicas of etcd as `component etcd`. */
export class RunObjects {
  /** The last version of each, also of deleted ones. */
  readonly all = new Map<string, KeyValue>();
  /** The writes of users, and the faults. */
  readonly acts: ObjectMoment[] = [];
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
  readonly #lastLossMs = new Map<string, number>();
  readonly #places: ActorPlaces;
  readonly #beginMs: number;
  #begunOutages = 0;

  constructor(places: ActorPlaces, beginMs: number) {
    this.#places = places;
    this.#beginMs = beginMs;
  }

  /** Adds the objects that are older than the records. */
  openWith(objects: readonly KeyValue[]): void {
    for (const kv of objects) this.#byUid.set(Object(kv.value).metadata?.uid, topicOf(kv));
    for (const kv of objects) this.#add(kv, 0);
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    this.#beginOutages(atMs);
    if (record.what === 'message.delivered') {
      const { message, receiver } = record;
      if (message.type === 'key.changed') for (const { kv } of storedVersionsIn(message)) this.#add(kv, atMs);
      else if (isUsersWrite(message)) this.#addAct(topicOf(message.body), atMs);
      else if (isFaultMessage(message.type)) this.#addAct(this.topicOfActor(receiver), atMs);
    } else if (record.what === 'actor.ended' && record.reason === 'crashed')
      this.#addAct(this.topicOfActor(record.address), atMs);
    else if (record.what === 'message.dropped' && decodeDrop(record.why).code === 'fault')
      for (const address of [record.message.from, record.receiver]) {
        const topic = this.topicOfActor(address);
        if (atMs - (this.#lastLossMs.get(topic) ?? -lossEndsMs) >= lossEndsMs) this.#addAct(topic, atMs);
        this.#lastLossMs.set(topic, atMs);
      }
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

  #beginOutages(untilMs: number): void {
    for (; this.#begunOutages < this.outages.length; this.#begunOutages++) {
      const { atMs, topics } = this.outages[this.#begunOutages]!;
      if (atMs > untilMs) return;
      for (const topic of topics) this.#addAct(topic, atMs);
    }
  }

  #addAct(topic: string, atMs: number): void {
    if (topic !== '') this.acts.push({ topic, atMs });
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
    if (object.kind === 'Pod') this.#addPod(topic, owner, now, known);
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

  #addPod(topic: string, owner: string, now: KeyValue, before: KeyValue | undefined): void {
    const pod = now.value as Pod;
    if (pod.spec.nodeName) this.#tie(topic, 'node', `nodes ${pod.spec.nodeName}`);
    for (const claim of claimNamesOf(pod))
      this.#tie(`persistentvolumeclaims ${pod.metadata.namespace}/${claim}`, 'user', topic);
    if (owner === '') return;
    const vacancies = this.#vacancies.getOrInsert(owner, []);
    if (now.version === 1 && before === undefined) this.#tie(topic, 'predecessor', vacancies.shift());
    else if (before !== undefined && hasEnded(now) && !hasEnded(before)) vacancies.push(topic);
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
