/** The inter-pod affinity and anti-affinity of a pod. */

import { ownField } from '../../../protocol/copy-object.ts';
import {
  formatSelector,
  matchesLabels,
  type Selector,
  selectorFromLabelSelector,
} from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { LabelSelector, Pod } from '../../../protocol/objects.ts';

/** A condition that selects pods: by their namespaces and by their labels. */
export interface PodMatch {
  /** Sorted names. With a `namespaceSelector`, the namespaces that it matches are added. */
  readonly namespaces: readonly string[];
  readonly namespaceSelector: Selector | undefined;
  readonly selector: Selector;
  /** Equal conditions have the same id, so that their pods are counted only once. */
  readonly id: string;
}

/** An affinity term: the selected pods, and the node label whose value must be equal (or must differ). */
export interface PodTerm extends PodMatch {
  readonly topologyKey: string;
}

/** A preferred term. Its weight is negative for anti-affinity. */
export interface WeightedPodTerm {
  readonly weight: number;
  readonly term: PodTerm;
}

/** All inter-pod affinity terms of a pod. */
export interface Affinity {
  readonly near: readonly PodTerm[];
  readonly apart: readonly PodTerm[];
  readonly preferred: readonly WeightedPodTerm[];
}

/** The value without any terms, which all such pods share. */
const noAffinity: Affinity = { near: [], apart: [], preferred: [] };

/** Parses the inter-pod affinity terms of a pod. */
export function affinityOf(pod: Pod): Affinity {
  const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
  if (podAffinity === undefined && podAntiAffinity === undefined) return noAffinity;
  const read = (term: TermSpec) => parseTerm(term, pod);
  const weigh = (sign: number) => (preference: { weight: number; podAffinityTerm: TermSpec }) => ({
    weight: sign * preference.weight,
    term: read(preference.podAffinityTerm),
  });
  return {
    near: (podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map(read),
    apart: (podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map(read),
    preferred: [
      ...(podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(weigh(1)),
      ...(podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(weigh(-1)),
    ],
  };
}

interface TermSpec {
  labelSelector?: LabelSelector;
  matchLabelKeys?: string[];
  mismatchLabelKeys?: string[];
  namespaces?: string[];
  namespaceSelector?: LabelSelector;
  topologyKey: string;
}

function parseTerm(term: TermSpec, pod: Pod): PodTerm {
  const { namespaceSelector, topologyKey } = term;
  // Without namespaces and a selector for them, the namespace of the pod counts.
  const isOwn = (term.namespaces ?? []).length === 0 && namespaceSelector === undefined;
  const namespaces = isOwn ? [pod.metadata.namespace ?? ''] : [...(term.namespaces ?? [])].sort();
  const ofNamespaces = namespaceSelector === undefined ? undefined : selectorFromLabelSelector(namespaceSelector);
  return { ...podMatch(namespaces, selectorOf(term, pod), ofNamespaces), topologyKey };
}

/**
 * Returns the selector of a term, with the requirements that matchLabelKeys and mismatchLabelKeys take from the pod's
 * labels.
 */
function selectorOf(term: TermSpec, pod: Pod): Selector {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = term;
  const requirementsFrom = (keys: string[], operator: string) =>
    keys.flatMap((key) => {
      const value = ownField(pod.metadata.labels, key);
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
  const more = [...requirementsFrom(matchLabelKeys, 'In'), ...requirementsFrom(mismatchLabelKeys, 'NotIn')];
  if (labelSelector === undefined || more.length === 0) return selectorFromLabelSelector(labelSelector);
  return selectorFromLabelSelector({
    ...labelSelector,
    matchExpressions: [...(labelSelector.matchExpressions ?? []), ...more],
  });
}

/** Makes a condition with its id. */
export function podMatch(namespaces: readonly string[], selector: Selector, namespaceSelector?: Selector): PodMatch {
  const text = selector.matchesNothing ? '<nothing>' : formatSelector(selector);
  const ofNamespaces = namespaceSelector === undefined ? '' : `{${formatSelector(namespaceSelector)}}`;
  return { namespaces, namespaceSelector, selector, id: `${namespaces.join(',')}${ofNamespaces}|${text}` };
}

/** The labels of the known namespaces, by name. */
export type NamespaceLabels = ReadonlyMap<string, Readonly<Record<string, string>>>;

/** Returns whether a condition selects a pod. */
export function matchesPod(match: PodMatch, pod: Pod, namespaceLabels: NamespaceLabels): boolean {
  const namespace = pod.metadata.namespace ?? '';
  const { namespaceSelector } = match;
  const isThere =
    match.namespaces.includes(namespace) ||
    (namespaceSelector !== undefined && matchesLabels(namespaceSelector, namespaceLabels.get(namespace)));
  return isThere && matchesLabels(match.selector, pod.metadata.labels);
}
