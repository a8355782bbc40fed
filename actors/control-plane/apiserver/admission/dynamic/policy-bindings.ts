/** The bindings and parameters of admission policies (apiserver's `plugin/policy/generic`). */

import type * as admission from '../../../../../protocol/api-types/admissionregistration-v1.ts';
import { findKind, groupResource, type ResourceKind } from '../../../../../protocol/kubernetes/resources.ts';
import {
  matchesLabels,
  selectorFromLabelSelector,
} from '../../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { KubernetesObject, LabelSelector } from '../../../../../protocol/objects.ts';
import type { ApiServerState } from '../../state.ts';
import { cacheOf, findEntry } from '../../watch/watch-cache.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { type MatchCriteria, matchedKind } from './match-request.ts';

type PolicyState = Pick<ApiServerState, 'caches' | 'kinds' | 'config'>;

/** The parts that the bindings of both kinds of policies have. */
export type PolicyBinding = KubernetesObject & {
  readonly spec?: {
    readonly policyName?: string;
    readonly paramRef?: admission.ParamRef;
    readonly matchResources?: admission.MatchResources;
    readonly validationActions?: readonly string[];
  };
};

/** The parts that both kinds of policies have. */
export type Policy = KubernetesObject & {
  readonly spec?: {
    readonly paramKind?: admission.ParamKind;
    readonly matchConstraints?: admission.MatchResources;
    readonly failurePolicy?: string;
  };
};

const anyRule = { operations: ['*'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] };

/** Returns the criteria of a policy or binding. Without rules, it applies to everything that its selectors select. */
function criteriaOf(match: admission.MatchResources): MatchCriteria {
  const { resourceRules = [], excludeResourceRules = [], matchPolicy, namespaceSelector, objectSelector } = match;
  return {
    rules: resourceRules.length === 0 ? [anyRule] : resourceRules,
    excluded: excludeResourceRules,
    ...(matchPolicy && { matchPolicy }),
    namespaceSelector,
    objectSelector,
  };
}

/** A policy that applies to a request, with one of its bindings. */
export interface PolicyMatch<P extends Policy> {
  readonly policy: P;
  /** The kind in which the policy gets the object. */
  readonly kind: ResourceKind;
  readonly binding: PolicyBinding;
  /** The parameters, each of which is evaluated by itself, or why there are none. */
  readonly params: readonly (KubernetesObject | undefined)[] | string;
}

/** Returns the policies and bindings that apply to a request, sorted by name. */
export function matchPolicies<P extends Policy>(
  state: PolicyState,
  attributes: AdmissionAttributes,
  phase: 'mutating' | 'validating',
): readonly PolicyMatch<P>[] {
  const group = 'admissionregistration.k8s.io';
  const bindings = sortedByName(state, `${phase}admissionpolicybindings.${group}`) as readonly PolicyBinding[];
  const plugin = phase === 'mutating' ? 'MutatingAdmissionPolicy' : 'ValidatingAdmissionPolicy';
  if (bindings.length === 0 || state.config['disable-admission-plugins'].includes(plugin)) return [];
  const found: PolicyMatch<P>[] = [];
  for (const policy of sortedByName(state, `${phase}admissionpolicies.${group}`) as readonly P[]) {
    const own = bindings.filter(({ spec }) => spec?.policyName === policy.metadata.name);
    const match = policy.spec?.matchConstraints;
    const kind =
      own.length === 0 || match === undefined ? undefined : matchedKind(state, attributes, criteriaOf(match));
    if (kind === undefined) continue;
    for (const binding of own) {
      const { matchResources, paramRef } = binding.spec ?? {};
      if (matchResources !== undefined && matchedKind(state, attributes, criteriaOf(matchResources)) === undefined)
        continue;
      const params = collectParams(state, policy.spec?.paramKind, paramRef, attributes.namespace);
      found.push({ policy, kind, binding, params });
    }
  }
  return found;
}

function sortedByName(state: PolicyState, resource: string): readonly KubernetesObject[] {
  const objects = [...cacheOf(state, resource).entries.values()].map(({ object }) => object);
  return objects.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

function collectParams(
  state: PolicyState,
  paramKind: admission.ParamKind | undefined,
  ref: admission.ParamRef | undefined,
  namespace: string,
): PolicyMatch<Policy>['params'] {
  if (paramKind === undefined) return [undefined];
  const kind = findParamKind(state, paramKind);
  const { apiVersion = '' } = paramKind;
  const fullName = `${apiVersion.includes('/') ? apiVersion : `/${apiVersion}`}, Kind=${paramKind.kind ?? ''}`;
  if (kind === undefined) return `failed to find resource referenced by paramKind: '${fullName}'`;
  if (ref === undefined) return [undefined];
  if (!kind.namespaced && ref.namespace)
    return 'paramRef.namespace must not be provided for a cluster-scoped `paramKind`';
  const place = kind.namespaced ? ref.namespace || namespace : '';
  if (kind.namespaced && place === '')
    return 'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources';
  const params = findParams(state, kind, ref, place);
  if (params.length > 0 || ref.parameterNotFoundAction !== 'Deny') return params;
  return 'no params found for policy binding with `Deny` parameterNotFoundAction';
}

function findParamKind({ kinds }: PolicyState, { apiVersion = '', kind = '' }: admission.ParamKind) {
  const builtIn = findKind(apiVersion, kind);
  if (builtIn !== undefined) return builtIn;
  const served = [...kinds.values()].flatMap((custom) => custom.served);
  return served.find((one) => one.kind === kind && `${one.group}/${one.version}` === apiVersion);
}

function findParams(
  state: PolicyState,
  kind: ResourceKind,
  { name, selector }: admission.ParamRef,
  namespace: string,
): readonly KubernetesObject[] {
  const cache = cacheOf(state, groupResource(kind));
  if (name) {
    const found = findEntry(cache, namespace, name)?.object;
    return found === undefined ? [] : [found];
  }
  const selected = selectorFromLabelSelector((selector ?? {}) as LabelSelector);
  return [...cache.entries.values()]
    .map(({ object }) => object)
    .filter(({ metadata }) => (metadata.namespace ?? '') === namespace && matchesLabels(selected, metadata.labels));
}
