/** MutatingWebhookConfigurations and ValidatingWebhookConfigurations. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import type { KubernetesObject, LabelSelector } from '../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, integerColumn, kindTable, nameColumn } from '../../tables/column.ts';
import { sizeOf } from '../../tables/fields.ts';
import { validateEnum } from '../../validation/fields.ts';
import { validateLabelSelector } from '../../validation/label-selector.ts';
import {
  defaultWebhookClient,
  reviewVersions,
  validateReviewVersions,
  validateWebhookClient,
} from '../../validation/webhook-client.ts';
import { type BuiltInKind, defineKind } from '../define-kind.ts';
import { fillMissing, mapEach, mapField } from '../fill-fields.ts';
import { validateMatchConditions } from './admission-policy-expressions.ts';
import { defaultRules, validateRule } from './webhook-rules.ts';

type Webhook = admission.ValidatingWebhook & Pick<admission.MutatingWebhook, 'reinvocationPolicy'>;

type WebhookConfiguration = KubernetesObject & { webhooks?: Webhook[] };

const failurePolicies = ['Fail', 'Ignore'];

const matchPolicies = ['Equivalent', 'Exact'];

const sideEffects = ['None', 'NoneOnDryRun'];

/** MutatingWebhookConfigurations. */
export const mutatingWebhookConfigurationKind = defineWebhookKind(
  'mutatingwebhookconfigurations.admissionregistration.k8s.io',
  { reinvocationPolicy: 'Never' },
);

/** ValidatingWebhookConfigurations. */
export const validatingWebhookConfigurationKind = defineWebhookKind(
  'validatingwebhookconfigurations.admissionregistration.k8s.io',
  {},
);

/** Defines one of the two kinds. `more` are the defaults that only its webhooks have. */
function defineWebhookKind(resource: string, more: Partial<Webhook>): BuiltInKind<WebhookConfiguration> {
  return defineKind<WebhookConfiguration>(resource, {
    nameRule: dns1123Subdomain,
    defaults: (one) => mapField(one, 'webhooks', (all) => mapEach(all, (webhook) => defaultWebhook(webhook, more))),
    generationFields: ({ webhooks }) => webhooks,
    validate: ({ webhooks = [] }) =>
      webhooks.flatMap((webhook, i) => [
        ...validateWebhook(webhook, `webhooks[${i}]`),
        ...(webhook.name && webhooks.findIndex(({ name }) => name === webhook.name) < i
          ? [duplicate(`webhooks[${i}].name`, webhook.name)]
          : []),
      ]),
    allowsUnconditionalUpdate: false,
    table: kindTable([
      nameColumn,
      integerColumn('Webhooks', 'How many webhooks it has.', ({ object }) => sizeOf(object.webhooks)),
      ageColumn,
    ]),
    readiness: 'exists',
  });
}

function defaultWebhook(webhook: Webhook, more: Partial<Webhook>): Webhook {
  const filled = fillMissing(webhook, {
    failurePolicy: 'Fail',
    matchPolicy: 'Equivalent',
    namespaceSelector: {},
    objectSelector: {},
    timeoutSeconds: 10,
    ...more,
  });
  return mapField(mapField(filled, 'clientConfig', defaultWebhookClient), 'rules', defaultRules);
}

function validateWebhook(webhook: Partial<Webhook>, path: string): FieldError[] {
  const { rules = [], timeoutSeconds = 10, admissionReviewVersions = [], reinvocationPolicy } = webhook;
  return [
    ...validateFullName(webhook.name ?? '', `${path}.name`),
    ...rules.flatMap((rule, i) => validateRule(rule, `${path}.rules[${i}]`)),
    ...validateEnum(webhook.failurePolicy, failurePolicies, `${path}.failurePolicy`),
    ...validateEnum(webhook.matchPolicy, matchPolicies, `${path}.matchPolicy`),
    ...validateSideEffects(webhook.sideEffects, `${path}.sideEffects`),
    ...(timeoutSeconds > 30 || timeoutSeconds < 1
      ? [invalid(`${path}.timeoutSeconds`, timeoutSeconds, 'the timeout value must be between 1 and 30 seconds')]
      : []),
    ...validateLabelSelector(webhook.namespaceSelector as LabelSelector, `${path}.namespaceSelector`),
    ...validateLabelSelector(webhook.objectSelector as LabelSelector, `${path}.objectSelector`),
    ...(reinvocationPolicy === undefined
      ? []
      : validateEnum(reinvocationPolicy, ['IfNeeded', 'Never'], `${path}.reinvocationPolicy`)),
    ...validateWebhookClient(webhook.clientConfig ?? {}, `${path}.clientConfig`),
    ...validateMatchConditions(webhook.matchConditions ?? [], false, `${path}.matchConditions`),
    ...validateReviewVersions(
      admissionReviewVersions,
      `${path}.admissionReviewVersions`,
      `must specify one of ${reviewVersions.join(', ')}`,
    ),
  ];
}

/** Validates the name of a webhook, which is a domain of its own. */
function validateFullName(name: string, path: string): FieldError[] {
  if (name === '') return [required(path)];
  const wrong = dns1123Subdomain(name);
  if (wrong.length > 0) return [invalid(path, name, wrong.join(','))];
  return name.split('.').length < 3
    ? [invalid(path, name, 'should be a domain with at least three segments separated by dots')]
    : [];
}

function validateSideEffects(chosen: string | undefined, path: string): FieldError[] {
  if (chosen === undefined) return [required(path, `must specify one of ${sideEffects.join(', ')}`)];
  return sideEffects.includes(chosen) ? [] : [notSupported(path, chosen, sideEffects)];
}
