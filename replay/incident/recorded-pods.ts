/** The pods of a trace. Those of a story have other names, so it finds them by their workloads and nodes. */

import { isMirror, workloadOf } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import type { Pod } from '../../protocol/objects.ts';
import type { PodChoice } from '../../story/format/target.ts';
import type { Incident } from './incident.ts';
import { isPresent } from './object-log.ts';

/** The nodes of the pods that were created at a time, in ms since the beginning of the trace. */
export interface TimedPlacements {
  readonly atMs: number;
  /** By workload or pod. */
  readonly nodes: Readonly<Record<string, readonly string[]>>;
}

/** For how long after a client's write, in ms, new pods of that workload count as its result. */
const rolloutMs = 120_000;

/** Returns how a step finds a pod, or one like it. */
export function podChoiceOf(pod: Pod): PodChoice {
  if (hasOwnName(pod)) return `${pod.metadata.namespace}/pod/${pod.metadata.name}`;
  const [namespace = '', ...workload] = workloadOf(pod).split('/');
  const node = pod.spec.nodeName;
  return { workload: workload.join('/'), namespace, ...(node && { node }), pick: 'oldest' };
}

function hasOwnName(pod: Pod): boolean {
  return /^[^/]*\/(pod|statefulset)\//.test(workloadOf(pod));
}

/** Returns the last version of a pod at a time, by a test of its metadata. */
export function findPod({ changes }: Incident, atMs: number, isMeant: (metadata: Pod['metadata']) => boolean) {
  const found = changes.findLast(
    (change) => change.atMs <= atMs && change.object?.kind === 'Pod' && isMeant(change.object.metadata),
  );
  return found?.object as Pod | undefined;
}

/**
 * Returns where pods were scheduled. Which pods a fault hits depends on it. Pods that may have replaced those that a
 * fault took are left to the scheduler: in a changed story they need not exist.
 */
export function placementsOf({ changes }: Incident, firstFaultMs: number): TimedPlacements[] {
  const bySecond = new Map<number, Map<string, string[]>>();
  const writtenMs = new Map<string, number>();
  for (const { atMs, object, before, writer } of changes) {
    const either = object ?? before;
    if (either === undefined) continue;
    if (writer === 'client') {
      const { namespace, name } = either.metadata;
      const workload = either.kind === 'Pod' ? workloadOf(either) : `${namespace}/${either.kind.toLowerCase()}/${name}`;
      writtenMs.set(workload, atMs);
    }
    const pod = either as Pod;
    const node = either.kind === 'Pod' && isPresent(object) ? pod.spec.nodeName : undefined;
    const workload = node === undefined ? '' : workloadOf(pod);
    if (node === undefined || (before as Pod | undefined)?.spec.nodeName !== undefined) continue;
    // These pods name their nodes.
    if (
      isMirror(pod) ||
      /^[^/]*\/daemonset\//.test(workload) ||
      (before === undefined && /^[^/]*\/pod\//.test(workload))
    )
      continue;
    if (atMs > Math.max(0, firstFaultMs) && !(atMs - (writtenMs.get(workload) ?? Number.NaN) < rolloutMs)) continue;
    const nodes = bySecond.getOrInsertComputed(Math.floor(atMs / 1000), () => new Map());
    nodes.getOrInsert(hasOwnName(pod) ? (podChoiceOf(pod) as string) : workload, []).push(node);
  }
  return [...bySecond].map(([second, nodes]) => ({ atMs: second * 1000, nodes: Object.fromEntries(nodes) }));
}
