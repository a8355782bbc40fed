/** The states of nodes and pods as the control plane knows them, and as kubectl would have shown them at any time. */

import type { Recorder } from '../../../../engine/core/recorder.ts';
import type { Engine } from '../../../../engine/engine.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { nodeStatus } from '../../../../protocol/kubernetes/kinds/core/node.ts';
import { startingStatus } from '../../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { summarizePod } from '../../../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import type { KubernetesObject, Pod } from '../../../../protocol/objects.ts';
import { EtcdView } from '../../../../story/invariants/cluster/etcd-view.ts';
import type { ObjectWrite } from '../../../../story/invariants/cluster/stored-objects.ts';
import type { RunObserver } from '../../../../story/play/run-observer.ts';
import { type HealthColor, SpanBuilder, type StateSpan, type TrackState } from './state-tracks.ts';

/** Counts the pods in each state of health, from a moment on. */
export interface PodCount extends Readonly<Record<HealthColor, number>> {
  /** ms since the start, rounded. */
  readonly atMs: number;
}

/** Describes a pod and its states over time. */
export interface PodTrack {
  readonly name: string;
  /** The node that the pod was scheduled to; absent if it never was. */
  readonly node?: string;
  readonly spans: readonly StateSpan[];
}

interface TrackedObject {
  readonly name: string;
  readonly spans: SpanBuilder;
  node: string | undefined;
  /** For a node: `well` once it has been ready. */
  mood: HealthColor | undefined;
}

/** The most changes that a chart can show: more would be too narrow to see. */
const countsMax = 600;

/** Records the states of the nodes and pods of one run. */
export class NodesAndPods implements RunObserver {
  readonly #etcd = new EtcdView();
  readonly #nodes = new Map<string, TrackedObject>();
  /** By uid, since a StatefulSet creates pods with the same names again. */
  readonly #pods = new Map<string, TrackedObject>();
  readonly #counts: PodCount[] = [];

  begin(): Recorder {
    return {
      spawned: (actor) => this.#etcd.handleSpawned(actor),
      ended: (actor) => this.#etcd.handleEnded(actor),
    };
  }

  afterEvent(engine: Engine): void {
    const atMs = Math.round(engine.now() - engine.epochMs);
    let hasChanged = false;
    this.#etcd.read(engine, (write) => {
      if (write.resource === 'nodes') this.#updateNode(write, atMs);
      if (write.resource === 'pods') hasChanged = this.#updatePod(write, atMs) || hasChanged;
    });
    if (hasChanged) this.#count(atMs);
  }

  /** Returns the pod counts at each change. Of changes that are too close to tell apart, it returns the last. */
  countsUntil(endMs: number): readonly PodCount[] {
    const partOf = ({ atMs }: PodCount) => Math.floor((atMs / endMs) * countsMax);
    return this.#counts.filter((count, i, all) => {
      const next = all[i + 1];
      return next === undefined || partOf(next) > partOf(count);
    });
  }

  nodesUntil(endMs: number): [string, readonly StateSpan[]][] {
    return [...this.#nodes.values()].map(({ name, spans }) => [name, spans.until(endMs)]);
  }

  podsUntil(endMs: number): PodTrack[] {
    return [...this.#pods.values()].map(({ name, node, spans }) => {
      return { name, ...(node !== undefined && { node }), spans: spans.until(endMs) };
    });
  }

  #updateNode({ key, now }: ObjectWrite, atMs: number): void {
    const node = trackedIn(this.#nodes, key, key);
    const condition = now && conditionOfNode(now);
    const isNew = node.mood !== 'well' && condition?.mood === 'wrong';
    if (!isNew) node.mood = 'well';
    node.spans.enter(atMs, isNew ? { ...condition, mood: 'coming' } : condition);
  }

  /** Updates a pod's state. Returns whether the pod counts changed. */
  #updatePod({ key, now, before }: ObjectWrite, atMs: number): boolean {
    const pod = trackedIn(this.#pods, (now ?? before)?.metadata.uid ?? key, key.replace(/^default\//, ''));
    const condition = now && conditionOfPod(now);
    const isOther = pod.mood !== condition?.mood;
    pod.node ??= (now as Pod | undefined)?.spec.nodeName;
    pod.mood = condition?.mood;
    pod.spans.enter(atMs, condition);
    return isOther;
  }

  #count(atMs: number): void {
    const count = { atMs, well: 0, waiting: 0, coming: 0, wrong: 0, going: 0 };
    for (const { mood } of this.#pods.values()) if (mood !== undefined) count[mood]++;
    this.#counts.push(count);
  }
}

function trackedIn(all: Map<string, TrackedObject>, key: string, name: string): TrackedObject {
  return all.getOrInsertComputed(key, () => ({ name, spans: new SpanBuilder(), node: undefined, mood: undefined }));
}

function conditionOfNode(node: KubernetesObject): TrackState {
  const status = nodeStatus(node);
  return { is: status, mood: status === 'Ready' ? 'well' : status.startsWith('Ready') ? 'waiting' : 'wrong' };
}

function conditionOfPod(pod: KubernetesObject): TrackState {
  const { status, ready, total } = summarizePod(pod);
  if (status === 'Running') {
    // On an unreachable node a pod is not ready, whatever its containers last reported.
    const isReady = conditionOf((pod as Pod).status?.conditions, 'Ready')?.status === 'True';
    if (isReady) return { is: 'Ready', mood: 'well' };
    return { is: ready === total ? 'Running, not ready' : `Running, ${ready}/${total} ready`, mood: 'coming' };
  }
  if (status === 'Terminating') return { is: status, mood: 'going' };
  if (status === 'Completed') return { is: status, mood: 'waiting' };
  return { is: status, mood: startingStatus.test(status) ? 'coming' : 'wrong' };
}
