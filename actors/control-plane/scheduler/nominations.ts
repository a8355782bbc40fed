/**
 * The nominated nodes of pods for which others were evicted. A nomination ends when the pod is bound or gives it up.
 */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { removeFrom } from '../../../protocol/multimap.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { addPodToNode, removePodFromNode, type SchedulerCache } from './cache.ts';
import type { NodeInfo, PodInfo } from './node-pods.ts';
import type { PodRequirements } from './pod-requirements.ts';

/** A pod with its nominated node. */
export interface Nomination {
  readonly key: string;
  readonly pod: Pod;
  readonly needs: PodRequirements;
  readonly node: string;
}

/** All nominations, by pod and by node. */
export interface Nominations {
  readonly byPod: Map<string, Nomination>;
  readonly byNode: Map<string, Map<string, Nomination>>;
}

/** Makes an empty table. */
export function makeNominations(): Nominations {
  return { byPod: new Map(), byNode: new Map() };
}

/** Sets the nominated node of a pod, and replaces an earlier one. */
export function nominate(nominations: Nominations, pod: Pod, needs: PodRequirements, node: string): void {
  const key = objectKey(pod);
  removeNomination(nominations, key);
  const nomination = { key, pod, needs, node };
  nominations.byPod.set(key, nomination);
  const there = nominations.byNode.get(node);
  if (there === undefined) nominations.byNode.set(node, new Map([[key, nomination]]));
  else there.set(key, nomination);
}

/** Removes the nomination of a pod. */
export function removeNomination(nominations: Nominations, key: string): void {
  const nomination = nominations.byPod.get(key);
  if (nomination === undefined) return;
  nominations.byPod.delete(key);
  removeFrom(nominations.byNode, nomination.node, key);
}

/**
 * Evaluates a function as if the pods nominated for a node already ran on it. Nominated pods with a lower priority than
 * this pod are ignored.
 */
export function withNominated<Answer>(
  cache: SchedulerCache,
  nominations: Nominations,
  node: NodeInfo,
  pod: Pod,
  priority: number,
  evaluate: () => Answer,
): Answer {
  const added: PodInfo[] = [];
  for (const nominated of nominations.byNode.get(node.name)?.values() ?? []) {
    const { key, needs } = nominated;
    const { uid } = nominated.pod.metadata;
    if (needs.priority < priority || uid === pod.metadata.uid || cache.pods.has(key)) continue;
    const entry = { key, uid: uid ?? '', pod: nominated.pod, needs, node: node.name, isAssumed: true };
    addPodToNode(cache, entry);
    added.push(entry);
  }
  try {
    return evaluate();
  } finally {
    for (const entry of added) removePodFromNode(cache, entry);
  }
}
