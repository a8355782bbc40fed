/**
 * Whether a webhook or policy applies to a request: its rules and selectors (apiserver's `predicates` and `matching`).
 */

import type * as admission from '../../../../../protocol/api-types/admissionregistration-v1.ts';
import type { ResourceKind } from '../../../../../protocol/kubernetes/resources.ts';
import {
  isEverything,
  matchesLabels,
  selectorFromLabelSelector,
} from '../../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { KubernetesObject, LabelSelector, Labels } from '../../../../../protocol/objects.ts';
import type { ApiServerState } from '../../state.ts';
import { cacheOf, findEntry } from '../../watch/watch-cache.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';

type CacheState = Pick<ApiServerState, 'caches'>;
type Rule = Partial<admission.NamedRuleWithOperations>;

/** What webhooks and policies have in common to choose requests. */
export interface MatchCriteria {
  readonly rules: readonly Rule[];
  readonly excluded?: readonly Rule[];
  readonly matchPolicy?: string;
  readonly namespaceSelector?: unknown;
  readonly objectSelector?: unknown;
}

const exemptKinds: readonly string[] = [
  'ValidatingWebhookConfiguration',
  'MutatingWebhookConfiguration',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionPolicyBinding',
];

/** Returns whether admission does not look at a kind, so that nobody can lock themselves out. */
export function isExempt({ kind }: Pick<AdmissionAttributes, 'kind'>): boolean {
  return kind.group === 'admissionregistration.k8s.io' && exemptKinds.includes(kind.kind);
}

/** Returns the kind in which a webhook or policy gets the object, or undefined if it does not apply to the request. */
export function matchedKind(
  state: CacheState,
  attributes: AdmissionAttributes,
  criteria: MatchCriteria,
): ResourceKind | undefined {
  const { rules, excluded = [], matchPolicy = 'Exact' } = criteria;
  if (!matchesNamespace(state, attributes, criteria.namespaceSelector as LabelSelector | undefined)) return undefined;
  if (!matchesObject(attributes, criteria.objectSelector as LabelSelector | undefined)) return undefined;
  if (kindOfRules(attributes, excluded, matchPolicy) !== undefined) return undefined;
  return kindOfRules(attributes, rules, matchPolicy);
}

function matchesNamespace(
  state: CacheState,
  { namespace, kind, subresource, operation, object }: AdmissionAttributes,
  labelSelector: LabelSelector | undefined,
): boolean {
  const isNamespace = kind.group === '' && kind.resource === 'namespaces';
  if (namespace === '' && !isNamespace) return true;
  const selector = selectorFromLabelSelector(labelSelector ?? {});
  if (isEverything(selector)) return true;
  const isWritten = isNamespace && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE');
  return matchesLabels(selector, isWritten ? object?.metadata.labels : namespaceLabels(state, namespace));
}

/** Returns the labels of a namespace. One that is not in the cache yet has at least its name as a label. */
function namespaceLabels(state: CacheState, name: string): Labels | undefined {
  const found = findEntry(cacheOf(state, 'namespaces'), '', name)?.object;
  return found === undefined ? { 'kubernetes.io/metadata.name': name } : found.metadata.labels;
}

function matchesObject({ object, oldObject }: AdmissionAttributes, labelSelector: LabelSelector | undefined): boolean {
  const selector = selectorFromLabelSelector(labelSelector ?? {});
  const isSelected = (one: KubernetesObject | undefined) =>
    one?.metadata !== undefined && matchesLabels(selector, one.metadata.labels);
  return isEverything(selector) || isSelected(object) || isSelected(oldObject);
}

function kindOfRules(
  attributes: AdmissionAttributes,
  rules: readonly Rule[],
  matchPolicy: string,
): ResourceKind | undefined {
  const { kind, equivalents } = attributes;
  if (rules.some((rule) => matchesRule(rule, attributes, kind))) return kind;
  if (matchPolicy !== 'Equivalent') return undefined;
  for (const rule of rules) {
    const found = equivalents.find((one) => one !== kind && matchesRule(rule, attributes, one));
    if (found !== undefined) return found;
  }
  return undefined;
}

function matchesRule(rule: Rule, attributes: AdmissionAttributes, kind: ResourceKind): boolean {
  const { apiGroups = [], apiVersions = [], operations = [], resources = [], resourceNames = [] } = rule;
  return (
    isListed(operations, attributes.operation) &&
    isListed(apiGroups, kind.group) &&
    isListed(apiVersions, kind.version) &&
    resources.some((one) => matchesResource(one, kind.resource, attributes.subresource)) &&
    isInScope(rule.scope, attributes, kind) &&
    (resourceNames.length === 0 || resourceNames.includes(attributes.name))
  );
}

function isListed(items: readonly string[], item: string): boolean {
  return items.includes('*') || items.includes(item);
}

function matchesResource(rule: string, resource: string, subresource: string): boolean {
  const slash = rule.indexOf('/');
  const [main, sub] = slash < 0 ? [rule, ''] : [rule.slice(0, slash), rule.slice(slash + 1)];
  return (main === '*' || main === resource) && (sub === '*' || sub === subresource);
}

/** Namespaces themselves are cluster-scoped, although their requests have a namespace. */
function isInScope(scope: string | undefined, { namespace }: AdmissionAttributes, kind: ResourceKind): boolean {
  if (scope === undefined || scope === '*') return true;
  const isClusterWide = namespace === '' || (kind.group === '' && kind.resource === 'namespaces');
  return scope === 'Cluster' ? isClusterWide : !isClusterWide;
}
