/** Finds out why pods, their owners and Services are not ready, and tells it as it changes. */

import { createdEvent } from '../../../protocol/kubernetes/kinds/events/event-v1.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectCreate, ObjectPatch } from '../../../protocol/messages/api.ts';
import type { EndpointSlice, KubernetesEvent, KubernetesObject, Pod, Service } from '../../../protocol/objects.ts';
import type { Reason } from '../../../protocol/reasons/reason.ts';
import { explainService } from '../../../protocol/reasons/service-reason.ts';
import { explainWorkload, type WorkloadReason, workloadResources } from '../../../protocol/reasons/workload-reason.ts';
import type { ShownPod, ShownReason } from '../../snapshot/cluster-change.ts';
import type { ChangeCollector } from '../change-collector.ts';
import { BlockedEvictions } from './blocked-evictions.ts';
import { KnownObjects, type WatchedFacts } from './known-objects.ts';
import { describeEvents, sinceOf } from './shown-events.ts';
import { explainUnreadyPod } from './unready-pod.ts';

/** What a watcher tells about its run. */
export interface ReasonOptions extends WatchedFacts {
  readonly epochMs: number;
  /** Returns what the page shows of a pod, by its UID. */
  pod(uid: string): ShownPod | undefined;
}

interface Subject {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

/** What every pod goes through is told after this time, in ms. */
const usualAfterMs = 3_000;
/** How many things that are not ready are looked at again in each second. */
const eachSecondMax = 100;

const explainedResources: ReadonlySet<string> = new Set(['pods', 'services', ...workloadResources]);
/** The resources of which reasons need to know something. */
export const reasonResources: ReadonlySet<string> = new Set([
  ...explainedResources,
  'nodes',
  'persistentvolumeclaims',
  'storageclasses.storage.k8s.io',
]);

const resourcesByKind: Readonly<Record<string, string>> = {
  Pod: 'pods',
  ReplicaSet: 'replicasets.apps',
  StatefulSet: 'statefulsets.apps',
  DaemonSet: 'daemonsets.apps',
  Job: 'jobs.batch',
  ReplicationController: 'replicationcontrollers',
};

/** Follows what is not ready. */
export class WatchedReasons {
  readonly #options: ReasonOptions;
  readonly #collector: ChangeCollector;
  readonly #objects: KnownObjects;
  readonly #evictions: BlockedEvictions;
  /** What has changed since it was last explained, and all that is not ready. */
  readonly #changed = new Map<string, Subject>();
  readonly #unready = new Map<string, Subject>();
  readonly #told = new Map<string, ShownReason>();

  constructor(collector: ChangeCollector, options: ReasonOptions) {
    this.#collector = collector;
    this.#options = options;
    this.#objects = new KnownObjects(options);
    this.#evictions = new BlockedEvictions(this.#objects);
  }

  /** Handles an object that was written; undefined for one that was deleted. */
  set(resource: string, namespace: string, name: string, object: KubernetesObject | undefined): void {
    this.#objects.set(resource, namespace, name, object);
    this.#touch(resource, namespace, name);
  }

  /** Handles an EndpointSlice. When the last pod of a Service is deleted, nothing else tells of that. */
  setSlice({ metadata: { namespace = '', labels = {} }, endpoints }: EndpointSlice): void {
    if ((endpoints ?? []).length === 0) this.#touch('services', namespace, labels['kubernetes.io/service-name'] ?? '');
  }

  /** Handles an Event, new or known. */
  addEvent(event: KubernetesEvent): void {
    this.#objects.addEvent(event);
    const { kind = '', namespace = '', name = '' } = event.involvedObject;
    this.#touch(resourcesByKind[kind] ?? '', namespace, name);
  }

  /** Reads Events, and evictions that a budget refuses, from the messages of the run. */
  handleMessage(message: Message): void {
    if (message.type === 'object.create') {
      const { body } = message as ObjectCreate;
      const event = createdEvent(body);
      if (event !== undefined) this.addEvent(event);
      else if (body.subresource === 'eviction') this.#evictions.begin(message as ObjectCreate);
    } else if (message.type === 'object.patch') {
      const { resource, name, patch } = (message as ObjectPatch).body;
      const event = resource === 'events' ? this.#objects.eventNamed(name) : undefined;
      if (event !== undefined) this.addEvent({ ...event, ...(patch as Partial<KubernetesEvent>) });
    }
  }

  /** Handles the refusal of a request. */
  handleRefusal(message: Message, atMs: number): void {
    this.#evictions.handleRefusal(message, atMs);
  }

  /** Looks again at what is not ready: the time, a node or a volume may have changed the reason. */
  passSecond(atMs: number): void {
    for (const [key, subject] of [...this.#unready].slice(0, eachSecondMax)) {
      this.#unready.delete(key);
      this.#unready.set(key, subject);
      this.#changed.set(key, subject);
      // A Service may have lost its last ready pod.
      for (const concern of this.#told.get(key)?.concerns ?? []) {
        const [kind, namespace = '', name = ''] = concern.split('/');
        if (kind === 'service') this.#touch('services', namespace, name);
      }
    }
    this.#explainChanged(atMs);
    for (const [of, reason] of this.#evictions.reasonsAt(atMs)) this.#tell(of, of, reason);
  }

  /** Explains everything that has changed, at a time in ms since the start. */
  #explainChanged(atMs: number): void {
    this.#objects.now = this.#options.epochMs + atMs;
    for (const [key, subject] of this.#changed) this.#explain(key, subject, atMs);
    this.#changed.clear();
  }

  /** Hands on the reasons of what has changed until a time in ms since the start. */
  settle(atMs: number): void {
    if (this.#changed.size > 0) this.#explainChanged(atMs);
  }

  #touch(resource: string, namespace: string, name: string): void {
    if (explainedResources.has(resource))
      this.#changed.set(`${resource}/${namespace}/${name}`, { resource, namespace, name });
  }

  #explain(key: string, subject: Subject, atMs: number): void {
    const { resource, namespace, name } = subject;
    const object = this.#objects.find(resource, namespace, name);
    const shown = resource === 'pods' ? this.#options.pod(object?.metadata.uid ?? '') : undefined;
    const reason = object && this.#reasonOf(resource, object, shown);
    if (object === undefined || reason === undefined) {
      this.#unready.delete(key);
      this.#tell(key, this.#told.get(key)?.of ?? '', undefined);
      return;
    }
    this.#unready.set(key, subject);
    const { epochMs } = this.#options;
    const before = this.#told.get(key);
    const sinceMs = sinceOf(object, epochMs) ?? before?.sinceMs ?? atMs;
    if (before === undefined && reason.isUsual && atMs - sinceMs < usualAfterMs) return;
    const of = shown === undefined ? `${object.kind} ${namespace}/${name}` : `pod/${shown.id}`;
    const events = describeEvents(this.#objects.eventsOf(object.metadata.uid), epochMs);
    const concerns = resource === 'services' ? [`service/${namespace}/${name}`] : this.#servicesOf(object);
    const { inputs, awaits, ...said } = reason;
    this.#tell(key, of, { of, ...said, sinceMs, events, ...(concerns.length > 0 && { concerns }) });
  }

  #reasonOf(resource: string, object: KubernetesObject, shown: ShownPod | undefined): WorkloadReason | undefined {
    if (resource === 'pods') {
      const isWell = shown === undefined || shown.health === 'ready' || shown.health === 'completed';
      return isWell ? undefined : explainUnreadyPod(object as Pod, this.#objects);
    }
    if (resource === 'services') {
      const { namespace } = object.metadata;
      const pods = this.#objects.all<Pod>('pods').filter(({ metadata }) => metadata.namespace === namespace);
      return explainService(object as Service, pods);
    }
    return explainWorkload(object, this.#objects, (replicaSet) => this.#explainPodOf(replicaSet));
  }

  /** Explains the first pod of a ReplicaSet that is not ready. */
  #explainPodOf(replicaSet: string): Reason | undefined {
    for (const { resource, namespace, name } of this.#unready.values()) {
      if (resource !== 'pods') continue;
      const pod = this.#objects.find(resource, namespace, name) as Pod | undefined;
      const isOwn = pod?.metadata.ownerReferences?.some((owner) => owner.name === replicaSet) === true;
      if (pod !== undefined && isOwn) return explainUnreadyPod(pod, this.#objects);
    }
    return undefined;
  }

  /** Returns the Services that a pod, or the pods of an owner, would answer for. */
  #servicesOf(object: KubernetesObject): string[] {
    const { template } = (object as { spec?: { template?: KubernetesObject } }).spec ?? {};
    const { labels = {} } = (template ?? object).metadata ?? {};
    return this.#objects.all<Service>('services').flatMap(({ metadata, spec: { selector = {} } }) => {
      const entries = Object.entries(selector);
      const isBehind = entries.length > 0 && entries.every(([key, value]) => labels[key] === value);
      return isBehind && metadata.namespace === object.metadata.namespace
        ? `service/${metadata.namespace}/${metadata.name}`
        : [];
    });
  }

  #tell(key: string, of: string, reason: ShownReason | undefined): void {
    const before = this.#told.get(key);
    if (before !== undefined && before.of !== of) this.#collector.setReason(before.of, undefined);
    if (reason === undefined) {
      if (this.#told.delete(key)) this.#collector.setReason(of, undefined);
      return;
    }
    if (before !== undefined && JSON.stringify(before) === JSON.stringify(reason)) return;
    this.#told.set(key, reason);
    this.#collector.setReason(of, reason);
  }
}
