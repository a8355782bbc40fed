/**
 * The webhooks of all configurations, in the order in which they are called (apiserver's `admission/configuration`).
 */

import type * as admission from '../../../../../protocol/api-types/admissionregistration-v1.ts';
import { policyVariables } from '../../../../../protocol/kubernetes/kinds/admissionregistration/admission-policy-expressions.ts';
import type { ResourceKind } from '../../../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../../../protocol/objects.ts';
import type { InFlightRequest } from '../../request/in-flight-request.ts';
import type { DecisionContext } from '../../state.ts';
import { cacheOf } from '../../watch/watch-cache.ts';
import type { WebhookTarget } from '../../webhooks/webhook-call.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { variableValues } from './expressions.ts';
import { compileConditions, type MatchCondition, meetsConditions } from './match-conditions.ts';
import { matchedKind } from './match-request.ts';
import type { ReviewVersion } from './review.ts';

/** The two kinds of webhooks. */
export type WebhookPhase = 'mutating' | 'validating';

/** A webhook with all its defaults. */
export interface AdmissionWebhook {
  /** Identifies it among all webhooks. */
  readonly uid: string;
  readonly configuration: string;
  readonly name: string;
  readonly client: WebhookTarget;
  readonly spec: admission.MutatingWebhook;
  readonly conditions: readonly MatchCondition[];
  /** Whether requests go on if the webhook cannot be called. */
  readonly isOptional: boolean;
  readonly timeoutMs: number;
  readonly version: ReviewVersion;
}

const byConfiguration = new WeakMap<KubernetesObject, readonly AdmissionWebhook[]>();
const defaultTimeoutSeconds = 10;

/** Returns all webhooks of a phase: sorted by the name of their configuration, and in its order. */
export function webhooksOf({ state }: DecisionContext, phase: WebhookPhase): readonly AdmissionWebhook[] {
  const { entries } = cacheOf(state, `${phase}webhookconfigurations.admissionregistration.k8s.io`);
  const plugin = phase === 'mutating' ? 'MutatingAdmissionWebhook' : 'ValidatingAdmissionWebhook';
  if (entries.size === 0 || state.config['disable-admission-plugins'].includes(plugin)) return [];
  const configurations = [...entries.values()].map(({ object }) => object);
  configurations.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  return configurations.flatMap(readConfiguration);
}

function readConfiguration(configuration: KubernetesObject): readonly AdmissionWebhook[] {
  const known = byConfiguration.get(configuration);
  if (known !== undefined) return known;
  const { webhooks = [] } = configuration as KubernetesObject & { webhooks?: admission.MutatingWebhook[] };
  const { name } = configuration.metadata;
  const read = webhooks.map((spec, i) => readWebhook(name, spec, `${configuration.kind}/${name}/${spec.name}/${i}`));
  byConfiguration.set(configuration, read);
  return read;
}

function readWebhook(configuration: string, spec: admission.MutatingWebhook, uid: string): AdmissionWebhook {
  const { name, clientConfig, matchConditions = [], failurePolicy, timeoutSeconds = defaultTimeoutSeconds } = spec;
  const known = spec.admissionReviewVersions.find((version) => version === 'v1' || version === 'v1beta1');
  return {
    uid,
    configuration,
    name,
    client: clientConfig as WebhookTarget,
    spec,
    conditions: compileConditions(matchConditions, policyVariables({ params: false, authorizer: true })),
    isOptional: failurePolicy === 'Ignore',
    timeoutMs: timeoutSeconds * 1000,
    version: (known ?? 'v1') as ReviewVersion,
  };
}

/**
 * Returns the kind in which a webhook gets the objects of a request, undefined if it is not called, or why nobody can
 * tell.
 */
export function kindForWebhook(
  { state }: DecisionContext,
  request: InFlightRequest,
  attributes: AdmissionAttributes,
  { spec, conditions, isOptional }: AdmissionWebhook,
): ResourceKind | string | undefined {
  const { rules = [], matchPolicy, namespaceSelector, objectSelector } = spec;
  const criteria = { rules, ...(matchPolicy && { matchPolicy }), namespaceSelector, objectSelector };
  const kind = matchedKind(state, attributes, criteria);
  if (kind === undefined || conditions.length === 0) return kind;
  const isMet = meetsConditions(conditions, variableValues({ state, request, attributes, kind }));
  if (typeof isMet === 'string') return isOptional ? undefined : isMet;
  return isMet ? kind : undefined;
}
