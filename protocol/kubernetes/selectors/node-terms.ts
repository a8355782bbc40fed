/** The requirements of a pod on the labels and the name of its node: nodeSelector and node affinity. */

import { ownField } from '../../copy-object.ts';
import type { Node, Pod } from '../../objects.ts';
import { meetsRequirement, type Requirement, type SelectorOperator } from './requirements.ts';

/** A node selector term. All its requirements must match. A term without requirements matches no node. */
export interface NodeTerm {
  readonly labels: readonly Requirement[];
  /** The requirements on `metadata.name`, which is the only supported field. */
  readonly fields: readonly Requirement[];
}

/** A preferred term with its weight. */
export interface WeightedNodeTerm {
  readonly weight: number;
  readonly term: NodeTerm;
}

/** The required and preferred properties of a pod's node. */
export interface NodeAffinity {
  readonly selector: readonly (readonly [string, string])[];
  /** At least one term must match. Undefined means that any node matches. */
  readonly required: readonly NodeTerm[] | undefined;
  readonly preferred: readonly WeightedNodeTerm[];
  /**
   * The only nodes that can match, if every required term names some, as for the pods of a DaemonSet. Others are not
   * checked.
   */
  readonly names: readonly string[] | undefined;
}

const anyNode: NodeAffinity = { selector: [], required: undefined, preferred: [], names: undefined };

/** Parses the node selector and node affinity of a pod. */
export function nodeAffinityOf(pod: Pod): NodeAffinity {
  const { nodeSelector, affinity } = pod.spec;
  const nodeAffinity = affinity?.nodeAffinity;
  if (nodeSelector === undefined && nodeAffinity === undefined) return anyNode;
  const required = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms.map(parseTerm);
  return {
    selector: Object.entries(nodeSelector ?? {}),
    required,
    names: required === undefined ? undefined : namesIn(required),
    preferred: (nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ weight, preference }) => ({
      weight,
      term: parseTerm(preference),
    })),
  };
}

/** Parses the node selector of another object, such as a volume. */
export function nodeAffinityOfTerms({ nodeSelectorTerms }: { nodeSelectorTerms: Term[] }): NodeAffinity {
  return { ...anyNode, required: nodeSelectorTerms.map(parseTerm) };
}

function namesIn(terms: readonly NodeTerm[]): string[] | undefined {
  const names = new Set<string>();
  for (const { fields } of terms) {
    const [first, ...others] = fields.filter(({ operator }) => operator === 'in');
    if (first === undefined) return undefined;
    for (const name of first.values) if (others.every(({ values }) => values.includes(name))) names.add(name);
  }
  return [...names];
}

const operators: Readonly<Record<string, SelectorOperator>> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: '!',
  Gt: 'gt',
  Lt: 'lt',
};

interface Expression {
  key: string;
  operator: string;
  values?: string[];
}

interface Term {
  matchExpressions?: Expression[];
  matchFields?: Expression[];
}

function parseTerm(term: Term): NodeTerm {
  const read = ({ key, operator, values }: Expression): Requirement => ({
    key,
    operator: operators[operator] ?? 'in',
    values: values ?? [],
  });
  return { labels: (term.matchExpressions ?? []).map(read), fields: (term.matchFields ?? []).map(read) };
}

/** Returns whether a pod accepts any node. */
export function acceptsAny(affinity: NodeAffinity): boolean {
  return affinity.required === undefined && affinity.selector.length === 0;
}

/** Returns whether a node has all required properties. */
export function matchesRequired(affinity: NodeAffinity, node: Node): boolean {
  const labels = node.metadata.labels;
  for (const [key, value] of affinity.selector) if (labels?.[key] !== value) return false;
  if (affinity.required === undefined) return true;
  for (const term of affinity.required) if (matchesTerm(term, node)) return true;
  return false;
}

/** Returns the sum of the weights of the preferred terms that match a node. */
export function preferenceFor(affinity: NodeAffinity, node: Node): number {
  let sum = 0;
  for (const { weight, term } of affinity.preferred) {
    if (matchesTerm(term, node)) sum += weight;
  }
  return sum;
}

function matchesTerm(term: NodeTerm, node: Node): boolean {
  if (term.labels.length === 0 && term.fields.length === 0) return false;
  const labels = node.metadata.labels;
  for (const requirement of term.labels)
    if (!meetsRequirement(requirement, ownField(labels, requirement.key))) return false;
  for (const requirement of term.fields) if (!meetsRequirement(requirement, node.metadata.name)) return false;
  return true;
}
