/** The topology spread constraints of a pod: its own, or the defaults of the cluster. */

import { ownField } from '../../../protocol/copy-object.ts';
import {
  combineSelectors,
  type Selector,
  selectorFromLabelSelector,
  selectorFromLabels,
} from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import { memoizeByObject } from '../../../protocol/memoize.ts';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { type PodMatch, podMatch } from './affinity.ts';
import { hostnameLabel, zoneLabel } from './labels.ts';
import { ownerOf, type SpreadOwner, type SpreadOwners, selectorOf } from './owners.ts';

/** A constraint: the matching pods are spread over the values of a node label with at most this skew. */
export interface SpreadConstraint {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly isHard: boolean;
  readonly match: PodMatch;
  readonly minDomains: number;
  /** Whether nodes are ignored that do not match the pod's node affinity, or whose taints it does not tolerate. */
  readonly honorsAffinity: boolean;
  readonly honorsTaints: boolean;
}

const noConstraints: readonly SpreadConstraint[] = [];

/** Parses the constraints of a pod. */
export function spreadConstraintsOf(pod: Pod): readonly SpreadConstraint[] {
  const constraints = pod.spec.topologySpreadConstraints;
  if (constraints === undefined || constraints.length === 0) return noConstraints;
  const namespace = pod.metadata.namespace ?? '';
  return constraints.map((constraint) => {
    const { labelSelector, matchLabelKeys = [] } = constraint;
    const own = matchLabelKeys.flatMap((key) => {
      const value = ownField(pod.metadata.labels, key);
      return value === undefined ? [] : [{ key, operator: 'In', values: [value] }];
    });
    const extendedSelector =
      labelSelector === undefined || own.length === 0
        ? labelSelector
        : { ...labelSelector, matchExpressions: [...(labelSelector.matchExpressions ?? []), ...own] };
    return {
      maxSkew: constraint.maxSkew,
      topologyKey: constraint.topologyKey,
      isHard: constraint.whenUnsatisfiable === 'DoNotSchedule',
      match: podMatch([namespace], selectorFromLabelSelector(extendedSelector)),
      minDomains: constraint.minDomains ?? 1,
      honorsAffinity: constraint.nodeAffinityPolicy !== 'Ignore',
      honorsTaints: constraint.nodeTaintsPolicy === 'Honor',
    };
  });
}

/**
 * Returns the default constraints of a pod without its own, if it belongs to Services or to a controller whose pods are
 * spread. They are soft: by hostname (skew 3) and by zone (skew 5), as in kube-scheduler. Pods count if they match all
 * the selectors.
 */
export function defaultConstraints(
  pod: Pod,
  services: Iterable<Service>,
  owners: SpreadOwners,
): readonly SpreadConstraint[] {
  const owner = ownerOf(pod, owners);
  const chosen: Service[] = [];
  for (const service of services) if (selects(service.spec.selector, pod)) chosen.push(service);
  const ofOwner = owner === undefined ? noConstraints : ownerConstraints(owner);
  if (chosen.length === 0) return ofOwner;
  const labels: Record<string, string> = {};
  for (const service of chosen) Object.assign(labels, service.spec.selector);
  const selector = selectorFromLabels(labels);
  const [own] = ofOwner;
  return softConstraints(
    pod.metadata.namespace,
    own === undefined ? selector : combineSelectors(selector, own.match.selector),
  );
}

/** Returns the default constraints for the pods of a controller. They are the same for all its pods, and kept. */
const ownerConstraints = memoizeByObject((owner: SpreadOwner) =>
  softConstraints(owner.metadata.namespace, selectorOf(owner)),
);

/** Returns the default constraints for a selector, or none if the selector is empty. */
function softConstraints(namespace = '', selector: Selector): readonly SpreadConstraint[] {
  if (selector.requirements.length === 0) return noConstraints;
  const match = podMatch([namespace], selector);
  const soft = { isHard: false, match, minDomains: 1, honorsAffinity: true, honorsTaints: false };
  return [
    { maxSkew: 3, topologyKey: hostnameLabel, ...soft },
    { maxSkew: 5, topologyKey: zoneLabel, ...soft },
  ];
}

/** Returns whether a Service selects a pod. Without a selector, it selects none. */
function selects(selector: Readonly<Record<string, string>> | undefined, pod: Pod): boolean {
  if (selector === undefined) return false;
  const keys = Object.keys(selector);
  return keys.length > 0 && keys.every((key) => pod.metadata.labels?.[key] === selector[key]);
}
