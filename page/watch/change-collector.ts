/** Collects what changes at one moment of a run, and hands it on as one change when time moves on. */

import {
  type ClusterChange,
  type MessageCount,
  type NodeUse,
  packPod,
  packPodState,
  type RequestCount,
  type ShownFault,
  type ShownNode,
  type ShownPod,
  type ShownReason,
  type ShownReplica,
  type ShownService,
  type TrackLine,
} from '../snapshot/cluster-change.ts';

/** Receives the changes of a run, in order. */
export type ChangeSink = (change: ClusterChange) => void;

/** Collects the changes of one moment. The last state of each thing counts. */
export class ChangeCollector {
  #atMs = 0;
  readonly #nodes = new Map<string, ShownNode | undefined>();
  readonly #nodeUses = new Map<string, NodeUse | null>();
  /** Pods that are new, or on another node. */
  readonly #pods = new Map<number, ShownPod>();
  readonly #podStates = new Map<number, ShownPod>();
  readonly #removedPods = new Set<number>();
  readonly #reasons = new Map<string, ShownReason | undefined>();
  readonly #replicas = new Map<string, ShownReplica>();
  readonly #services = new Map<string, ShownService | undefined>();
  readonly #faults: ShownFault[] = [];
  readonly #lines: TrackLine[] = [];
  readonly #requests: RequestCount[] = [];
  #messages: MessageCount[] | undefined;
  #isEmpty = true;
  readonly #sink: ChangeSink;

  constructor(sink: ChangeSink) {
    this.#sink = sink;
  }

  /** The moment of what is collected, in ms since the start. */
  get atMs(): number {
    return this.#atMs;
  }

  /** Moves to a time in ms since the start. What was collected for an earlier one is handed on. */
  moveTo(atMs: number): void {
    if (atMs > this.#atMs) this.flush();
    this.#atMs = Math.max(this.#atMs, atMs);
  }

  setNode(name: string, node: ShownNode | undefined): void {
    this.#nodes.set(name, node);
    this.#isEmpty = false;
  }

  /** Sets what is used on a node; null without power. */
  setNodeUse(name: string, use: NodeUse | null): void {
    this.#nodeUses.set(name, use);
    this.#isEmpty = false;
  }

  /** Adds a pod that is new, that was put on a node, or that has another group. */
  placePod(pod: ShownPod): void {
    this.#pods.set(pod.id, pod);
    this.#podStates.delete(pod.id);
    this.#isEmpty = false;
  }

  changePod(pod: ShownPod): void {
    const pods = this.#pods.has(pod.id) ? this.#pods : this.#podStates;
    pods.set(pod.id, pod);
    this.#isEmpty = false;
  }

  removePod(id: number): void {
    this.#podStates.delete(id);
    this.#removedPods.add(id);
    this.#isEmpty = false;
  }

  /** Sets why something is not ready; undefined for what is ready, or gone. */
  setReason(of: string, reason: ShownReason | undefined): void {
    this.#reasons.set(of, reason);
    this.#isEmpty = false;
  }

  setReplica(replica: ShownReplica): void {
    this.#replicas.set(replica.address, replica);
    this.#isEmpty = false;
  }

  setService(key: string, service: ShownService | undefined): void {
    this.#services.set(key, service);
    this.#isEmpty = false;
  }

  addFault(fault: ShownFault): void {
    this.#faults.push(fault);
    this.#isEmpty = false;
  }

  addLine(line: TrackLine): void {
    this.#lines.push(line);
    this.#isEmpty = false;
  }

  addSecond(requests: readonly RequestCount[], messages: MessageCount[]): void {
    this.#requests.push(...requests);
    this.#messages = messages;
    this.#isEmpty = false;
  }

  /** Hands on what was collected. */
  flush(): void {
    if (this.#isEmpty) return;
    this.#isEmpty = true;
    // Most moments change one pod, so the empty parts must cost nothing.
    const change: OpenChange = { atMs: this.#atMs };
    takeNamed(this.#nodes, change, 'nodes', 'removedNodes');
    if (this.#nodeUses.size > 0) change.nodeUses = take(this.#nodeUses);
    if (this.#pods.size > 0) change.pods = take(this.#pods).map(([, pod]) => packPod(pod));
    if (this.#podStates.size > 0)
      change.podStates = take(this.#podStates).map(([id, pod]) => [id, packPodState(pod.health, pod.runs), pod.status]);
    if (this.#removedPods.size > 0) change.removedPods = take(this.#removedPods);
    takeNamed(this.#reasons, change, 'reasons', 'removedReasons');
    if (this.#replicas.size > 0) change.replicas = take(this.#replicas).map(([, replica]) => replica);
    takeNamed(this.#services, change, 'services', 'removedServices');
    if (this.#faults.length > 0) change.faults = this.#faults.splice(0);
    if (this.#lines.length > 0) change.lines = this.#lines.splice(0);
    if (this.#requests.length > 0) change.requests = this.#requests.splice(0);
    if (this.#messages !== undefined) change.messages = this.#messages;
    this.#messages = undefined;
    this.#sink(change);
  }
}

type OpenChange = { -readonly [Field in keyof ClusterChange]: ClusterChange[Field] };

/** Empties a map or a set, and returns what it had. */
function take<Item>(items: Iterable<Item> & { clear(): void }): Item[] {
  const all = [...items];
  items.clear();
  return all;
}

/** Empties a map into two fields of a change: its values, and the names that have none. */
function takeNamed<Field extends 'nodes' | 'reasons' | 'services'>(
  byName: Map<string, NonNullable<ClusterChange[Field]>[number] | undefined>,
  change: OpenChange,
  field: Field,
  removedField: `removed${Capitalize<Field>}`,
): void {
  if (byName.size === 0) return;
  const entries = take(byName);
  const present = entries.flatMap(([, value]) => value ?? []);
  const removed = entries.flatMap(([name, value]) => (value === undefined ? name : []));
  Object.assign(change, present.length > 0 && { [field]: present }, removed.length > 0 && { [removedField]: removed });
}
