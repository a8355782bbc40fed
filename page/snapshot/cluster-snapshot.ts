/** A cluster at one moment, as the page shows it: the sum of all changes until then. */

import { addToSet } from '../../protocol/multimap.ts';
import {
  type ClusterChange,
  type MessageCount,
  type NodeUse,
  type PackedPod,
  type PodHealth,
  packPod,
  podHealths,
  type RequestCount,
  type ShownFault,
  type ShownNode,
  type ShownPod,
  type ShownReason,
  type ShownReplica,
  type ShownService,
  unpackPodState,
} from './cluster-change.ts';

/** Compares names, numbers in them by value. */
const byName = new Intl.Collator('en', { numeric: true }).compare;

/** The time for which the requests of a Service are shown, in ms. */
export const requestsShownMs = 60_000;

/** A cluster at one moment. */
export class ClusterSnapshot {
  atMs = 0;
  readonly nodes = new Map<string, ShownNode>();
  /** What is used on the nodes, as far as it is known. */
  readonly nodeUses = new Map<string, NodeUse>();
  readonly pods = new Map<number, ShownPod>();
  /** Why pods, their owners and Services are not ready, by `of`. */
  readonly reasons = new Map<string, ShownReason>();
  readonly replicas = new Map<string, ShownReplica>();
  readonly services = new Map<string, ShownService>();
  /** The requests of the last minute, by Service, oldest first. */
  readonly requests = new Map<string, RequestCount[]>();
  /** The faults that last. */
  readonly faults = new Map<number, ShownFault>();
  /** The messages of the last whole second. */
  messages: readonly MessageCount[] = [];
  /** How many pods have each health. */
  readonly podCounts: Record<PodHealth, number> = { ready: 0, starting: 0, 'not ready': 0, ending: 0, completed: 0 };
  #sortedNodes: readonly string[] | undefined;
  readonly #podsOnNodes = new Map<string, Set<number>>();
  readonly #podLists = new Map<string, readonly ShownPod[]>();
  /** The nodes that changed, or whose pods did, since they were last drawn. */
  readonly changedNodes = new Set<string>();

  /** The names of the nodes in order. It is the same list until a node comes or goes. */
  get nodeNames(): readonly string[] {
    this.#sortedNodes ??= [...this.nodes.keys()].sort(byName);
    return this.#sortedNodes;
  }

  /**
   * Returns the pods on a node; with an empty name, those that wait to be scheduled. It is the same list until one of
   * them changes.
   */
  podsOn(node: string): readonly ShownPod[] {
    return this.#podLists.getOrInsertComputed(node, () =>
      [...(this.#podsOnNodes.get(node) ?? [])].flatMap((id) => this.pods.get(id) ?? []),
    );
  }

  apply(change: ClusterChange): void {
    if (change.isWhole) this.#clear();
    this.atMs = change.atMs;
    for (const node of change.nodes ?? []) {
      if (!this.nodes.has(node.name)) this.#sortedNodes = undefined;
      this.nodes.set(node.name, node);
      this.changedNodes.add(node.name);
    }
    for (const name of change.removedNodes ?? []) {
      this.#sortedNodes = undefined;
      this.nodes.delete(name);
      this.nodeUses.delete(name);
      this.changedNodes.add(name);
    }
    for (const [name, use] of change.nodeUses ?? []) {
      if (use === null) this.nodeUses.delete(name);
      else if (this.nodes.has(name)) this.nodeUses.set(name, use);
      this.changedNodes.add(name);
    }
    for (const pod of change.pods ?? []) this.#setPod(unpackPod(pod));
    for (const [id, state, status] of change.podStates ?? []) {
      const pod = this.pods.get(id);
      if (pod !== undefined) this.#setPod({ ...pod, ...unpackPodState(state), status });
    }
    for (const id of change.removedPods ?? []) this.#removePod(id);
    for (const key of change.removedReasons ?? []) this.reasons.delete(key);
    for (const reason of change.reasons ?? []) this.reasons.set(reason.of, reason);
    for (const replica of change.replicas ?? []) this.replicas.set(replica.address, replica);
    for (const service of change.services ?? []) this.services.set(service.key, service);
    for (const key of change.removedServices ?? []) this.services.delete(key);
    for (const fault of change.faults ?? []) {
      if (fault.toMs === undefined) this.faults.set(fault.id, fault);
      else this.faults.delete(fault.id);
    }
    for (const count of change.requests ?? []) this.#addRequests(count);
    if (change.messages !== undefined) this.messages = change.messages;
  }

  /** Returns this moment as one change, from which another snapshot can begin. */
  toChange(): ClusterChange {
    return {
      atMs: this.atMs,
      isWhole: true,
      nodes: [...this.nodes.values()],
      nodeUses: [...this.nodeUses],
      pods: [...this.pods.values()].map(packPod),
      reasons: [...this.reasons.values()],
      replicas: [...this.replicas.values()],
      services: [...this.services.values()],
      faults: [...this.faults.values()],
      requests: [...this.requests.values()].flat().filter(({ atMs }) => atMs >= this.atMs - requestsShownMs),
      messages: this.messages,
    };
  }

  #clear(): void {
    for (const name of this.nodes.keys()) this.changedNodes.add(name);
    const { nodes, nodeUses, pods, reasons, replicas, services, requests, faults } = this;
    for (const part of [nodes, nodeUses, pods, reasons, replicas, services, requests, faults]) part.clear();
    this.#podsOnNodes.clear();
    this.#podLists.clear();
    this.#sortedNodes = undefined;
    for (const health of podHealths) this.podCounts[health] = 0;
    this.messages = [];
  }

  #setPod(pod: ShownPod): void {
    const before = this.pods.get(pod.id);
    if (before !== undefined && before.node !== pod.node) this.#removePod(pod.id);
    else if (before !== undefined) this.podCounts[before.health]--;
    this.podCounts[pod.health]++;
    this.pods.set(pod.id, pod);
    addToSet(this.#podsOnNodes, pod.node, pod.id);
    this.#podLists.delete(pod.node);
    this.changedNodes.add(pod.node);
  }

  #removePod(id: number): void {
    const pod = this.pods.get(id);
    if (pod === undefined) return;
    this.pods.delete(id);
    this.podCounts[pod.health]--;
    this.#podsOnNodes.get(pod.node)?.delete(id);
    this.#podLists.delete(pod.node);
    this.changedNodes.add(pod.node);
  }

  #addRequests(count: RequestCount): void {
    const counts = this.requests.get(count.service);
    if (counts === undefined) {
      this.requests.set(count.service, [count]);
      return;
    }
    counts.push(count);
    while (counts[0] !== undefined && counts[0].atMs < count.atMs - requestsShownMs) counts.shift();
  }
}

function unpackPod([id, namespace, name, node, state, status, group = '']: PackedPod): ShownPod {
  return { id, namespace, name, node, status, group, ...unpackPodState(state) };
}
