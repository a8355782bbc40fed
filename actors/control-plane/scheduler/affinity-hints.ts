/** The queueing hints of InterPodAffinity: the events that may help a pod which the affinity of pods keeps away. */

import { ownField } from '../../../protocol/copy-object.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { affinityOf, matchesPod, type NamespaceLabels, type PodTerm } from './affinity.ts';
import { areLabelsChanged, type ClusterEvent } from './cluster-events.ts';
import type { WaitingPod } from './plugin.ts';

/** Returns whether an event may let a pod meet its affinity, or the anti-affinity of others. */
export function isAffinityChanged(waiting: WaitingPod, event: ClusterEvent): boolean {
  switch (event.about) {
    case 'node':
      return event.now !== undefined && isNodeRelevant(waiting, event.old, event.now);
    case 'assigned pod':
      return isPodRelevant(waiting, event.old, event.now);
    case 'target pod':
      return event.old === undefined || areLabelsChanged(event.old, waiting.pod);
    default:
      return false;
  }
}

/** Returns whether a node gets a topology that has wanted pods, or leaves one that has unwanted pods. */
function isNodeRelevant({ needs: { affinity } }: WaitingPod, old: Node | undefined, now: Node): boolean {
  const valuesOf = ({ topologyKey }: PodTerm) => [
    ownField(old?.metadata.labels, topologyKey),
    ownField(now.metadata.labels, topologyKey),
  ];
  const joins = affinity.near.some((term) => {
    const [before, after] = valuesOf(term);
    return after !== undefined && after !== before;
  });
  const leaves = affinity.apart.some((term) => {
    const [before, after] = valuesOf(term);
    return old === undefined || (before !== undefined && after !== before);
  });
  return joins || leaves;
}

/** Returns whether a wanted pod appears or an unwanted one disappears. A wanted pod matches all terms at once. */
function isPodRelevant(
  { pod, needs: { affinity }, namespaceLabels }: WaitingPod,
  old: Pod | undefined,
  now: Pod | undefined,
): boolean {
  const isWanted = (other: Pod | undefined) =>
    other !== undefined &&
    affinity.near.length > 0 &&
    affinity.near.every((term) => matchesPod(term, other, namespaceLabels));
  const isUnwanted = (other: Pod | undefined) =>
    other !== undefined && matchesAny(affinity.apart, other, namespaceLabels);
  if (now !== undefined) return (!isWanted(old) && isWanted(now)) || (isUnwanted(old) && !isUnwanted(now));
  return isUnwanted(old) || (old !== undefined && matchesAny(affinityOf(old).apart, pod, namespaceLabels));
}

function matchesAny(terms: readonly PodTerm[], pod: Pod, namespaceLabels: NamespaceLabels): boolean {
  return terms.some((term) => matchesPod(term, pod, namespaceLabels));
}
