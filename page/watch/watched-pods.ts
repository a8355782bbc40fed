/** The pods of a run: what the API says of each, and whether its containers really run. */

import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import { startingStatus } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import type { SocketAddress } from '../../protocol/messages/network.ts';
import type { Pod, Service } from '../../protocol/objects.ts';
import { unescapeToken } from '../../protocol/subjects.ts';
import type { PodHealth, ShownPod } from '../snapshot/cluster-change.ts';
import type { ChangeCollector } from './change-collector.ts';
import { RecentKeys } from './recent-keys.ts';
import { ServiceMembers } from './service-members.ts';

interface WatchedPod {
  /** Undefined before the API has the pod, and after it was deleted. */
  shown: ShownPod | undefined;
  object?: Pod;
  hasBeenReady: boolean;
  /** The running containers. */
  readonly containers: Set<string>;
  /** By the name of a container: when its program opened a port, in ms since the Unix epoch; Infinity until then. */
  listensFrom?: Map<string, number>;
}

/** The node and the UID of a pod. */
export interface PodPlace {
  readonly node: string;
  readonly uid: string;
}

/** Matches the address of a pod or of one of its containers. */
export const podOrContainer = /^[^.]+\.node\.[^.]+\.pod\.([^.]+)(?:\.container\.([^.]+))?$/;

/** The pods that are remembered after their end. */
const goneMax = 10_000;

/** Follows all pods, by their UIDs. */
export class WatchedPods {
  readonly #pods = new Map<string, WatchedPod>();
  /** Where each pod is or was. Of those that are gone, the last ones are remembered. */
  readonly #places = new Map<number, PodPlace>();
  readonly #goneIds = new RecentKeys<number>(goneMax);
  readonly #members = new ServiceMembers();
  /** By its IP address, the pod that has it or had it last: proxies go on calling pods that are gone. */
  readonly #byIp = new Map<string, Pod>();
  readonly #collector: ChangeCollector;
  #count = 0;

  constructor(collector: ChangeCollector) {
    this.#collector = collector;
  }

  /** Handles a pod that was written. */
  set(pod: Pod): void {
    const watched = this.#podOf(pod.metadata.uid ?? '');
    const { health, status } = healthOf(pod, watched);
    const node = pod.spec.nodeName ?? '';
    const before = watched.shown;
    const { namespace = '', name = '' } = pod.metadata;
    const runs = watched.containers.size > 0;
    const { labels, ownerReferences } = watched.object?.metadata ?? {};
    const isAlike = labels === pod.metadata.labels && ownerReferences === pod.metadata.ownerReferences;
    const group = (isAlike && before?.group) || this.#members.groupOf(pod);
    watched.object = pod;
    if (pod.status?.podIP !== undefined && pod.spec.hostNetwork !== true) this.#setIp(pod.status.podIP, pod);
    watched.shown = { id: before?.id ?? ++this.#count, namespace, name, node, health, status, runs, group };
    if (before?.node !== node || before.group !== group) {
      this.#places.set(watched.shown.id, { node, uid: pod.metadata.uid ?? '' });
      this.#collector.placePod(watched.shown);
    } else if (before.health !== health || before.status !== status) this.#collector.changePod(watched.shown);
  }

  /** Puts the names of pods where a sentence has their addresses. */
  withNames(text: string): string {
    return text.replace(/[^\s,:]+/g, (word) => {
      const [, uid = '', container] = podOrContainer.exec(word) ?? [];
      const name = this.shown(unescapeToken(uid))?.name;
      if (name === undefined) return word;
      return container === undefined ? name : `container ${container} of ${name}`;
    });
  }

  #setIp(ip: string, pod: Pod): void {
    this.#byIp.delete(ip);
    this.#byIp.set(ip, pod);
    if (this.#byIp.size > this.#pods.size + goneMax) this.#byIp.delete(this.#byIp.keys().next().value!);
  }

  /** Handles a Service that was written, or deleted. */
  setService(key: string, service: Service | undefined): void {
    if (!this.#members.setService(key, service)) return;
    const namespace = key.slice(0, key.indexOf('/'));
    const [label, value] = Object.entries(service?.spec.selector ?? {})[0] ?? [];
    for (const watched of this.#pods.values()) {
      const { shown, object } = watched;
      if (shown?.namespace !== namespace || object === undefined) continue;
      const mayBeSelected = label !== undefined && object.metadata.labels?.[label] === value;
      if (!mayBeSelected && !shown.group?.includes(key)) continue;
      watched.shown = { ...shown, group: this.#members.groupOf(object) };
      if (watched.shown.group !== shown.group) this.#collector.placePod(watched.shown);
    }
  }

  /** Returns the Service that leads to an address of a pod; undefined if none does. */
  serviceAt({ ip, port }: SocketAddress): string | undefined {
    const pod = this.#byIp.get(ip);
    return pod && this.#members.serviceAt(pod, port);
  }

  /** Returns whether a container is the proxy of a mesh, which only passes on the calls of the others in its pod. */
  isSidecar(uid: string, container: string): boolean {
    const containers = this.#pods.get(uid)?.object?.spec.containers;
    return container === 'istio-proxy' && containers?.some(({ name }) => name !== container) === true;
  }

  remove(uid: string): void {
    const watched = this.#pods.get(uid);
    if (watched?.shown === undefined) return;
    this.#collector.removePod(watched.shown.id);
    const oldest = this.#goneIds.add(watched.shown.id);
    if (oldest !== undefined) this.#places.delete(oldest);
    watched.shown = undefined;
    this.#forget(uid, watched);
  }

  /** Returns what the page shows of a pod, by its UID. */
  shown(uid: string): ShownPod | undefined {
    return this.#pods.get(uid)?.shown;
  }

  /** Returns the node and the UID of a pod, even if it is gone. */
  find(id: number): PodPlace | undefined {
    return this.#places.get(id);
  }

  /** Handles the start of a container. */
  startContainer(uid: string, address: string): void {
    const watched = this.#podOf(uid);
    watched.containers.add(address);
    this.#updateRuns(watched);
  }

  /** Handles that the program of a container begins to start, or has opened a port. */
  setListening(uid: string, container: string, fromMs: number): void {
    const watched = this.#pods.get(uid);
    if (watched === undefined) return;
    watched.listensFrom ??= new Map();
    watched.listensFrom.set(container, fromMs);
  }

  listensFrom(uid: string, container: string): number | undefined {
    return this.#pods.get(uid)?.listensFrom?.get(container);
  }

  endContainer(uid: string, address: string): void {
    const watched = this.#pods.get(uid);
    if (watched === undefined) return;
    watched.containers.delete(address);
    this.#updateRuns(watched);
    this.#forget(uid, watched);
  }

  #updateRuns(watched: WatchedPod): void {
    const { shown } = watched;
    const runs = watched.containers.size > 0;
    if (shown === undefined || shown.runs === runs) return;
    watched.shown = { ...shown, runs };
    this.#collector.changePod(watched.shown);
  }

  /** A pod may run before the API server tells of it, and after it was deleted. */
  #podOf(uid: string): WatchedPod {
    return this.#pods.getOrInsertComputed(uid, () => ({
      shown: undefined,
      hasBeenReady: false,
      containers: new Set(),
    }));
  }

  #forget(uid: string, { shown, containers }: WatchedPod): void {
    if (shown === undefined && containers.size === 0) this.#pods.delete(uid);
  }
}

function healthOf(pod: Pod, watched: WatchedPod): { health: PodHealth; status: string } {
  const { status } = summarizePod(pod);
  if (status === 'Terminating') return { health: 'ending', status };
  if (status === 'Completed') return { health: 'completed', status };
  // On an unreachable node a pod is not ready, whatever its containers last reported.
  const isReady = status === 'Running' && conditionOf(pod.status?.conditions, 'Ready')?.status === 'True';
  if (isReady) watched.hasBeenReady = true;
  if (isReady) return { health: 'ready', status };
  const isStarting = startingStatus.test(status) || (status === 'Running' && !watched.hasBeenReady);
  return { health: isStarting ? 'starting' : 'not ready', status };
}
