/** The rules that choose the requests of a webhook or an admission policy. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import { type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { validateEnum } from '../../validation/fields.ts';
import { fillMissing, mapEach } from '../fill-fields.ts';

/** A rule with the operations that it is about. */
export type WebhookRule = admission.RuleWithOperations & { resources?: string[]; scope?: string };

const operations = ['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'];
const scopes = ['*', 'Cluster', 'Namespaced'];

/** Fills in the scope of each rule. */
export function defaultRules<Rule extends WebhookRule>(rules: Rule[]): Rule[] {
  return mapEach(rules, (rule) => fillMissing<WebhookRule>(rule, { scope: '*' }) as Rule);
}

/** Validates a rule. */
export function validateRule(rule: WebhookRule, path: string): FieldError[] {
  const { apiGroups = [], apiVersions = [], resources = [], scope } = rule;
  return [
    ...validateOperations(rule.operations ?? [], `${path}.operations`),
    ...validateList(apiGroups, `${path}.apiGroups`, 'API groups'),
    ...validateList(apiVersions, `${path}.apiVersions`, 'API versions'),
    ...missingItems(apiVersions, `${path}.apiVersions`),
    ...validateResources(resources, `${path}.resources`),
    ...validateEnum(scope, scopes, `${path}.scope`),
  ];
}

function validateOperations(chosen: readonly string[], path: string): FieldError[] {
  const unknown = chosen.flatMap((one, i) =>
    operations.includes(one) ? [] : [notSupported(`${path}[${i}]`, one, operations)],
  );
  if (chosen.length === 0) return [required(path)];
  if (chosen.length === 1 || !chosen.includes('*')) return unknown;
  return [invalid(path, chosen, "if '*' is present, must not specify other operations"), ...unknown];
}

function validateList(items: readonly string[], path: string, others: string): FieldError[] {
  if (items.length === 0) return [required(path)];
  const isMixed = items.length > 1 && items.includes('*');
  return isMixed ? [invalid(path, items, `if '*' is present, must not specify other ${others}`)] : [];
}

function missingItems(items: readonly string[], path: string): FieldError[] {
  return items.flatMap((item, i) => (item === '' ? [required(`${path}[${i}]`)] : []));
}

function validateResources(resources: readonly string[], path: string): FieldError[] {
  if (resources.length === 0) return [required(path)];
  const errors = missingItems(resources, path);
  const earlier = new Set<string>();
  resources.forEach((one, i) => {
    const [resource = '', ...rest] = one.split('/');
    const subresource = rest.join('/');
    if (rest.length === 0) return;
    for (const pattern of [`${resource}/*`, `*/${subresource}`]) {
      const detail = `if '${pattern}' is present, must not specify ${one}`;
      if (earlier.has(pattern)) errors.push(invalid(`${path}[${i}]`, one, detail));
    }
    earlier.add(one);
  });
  if (resources.length > 1 && resources.includes('*/*')) {
    errors.push(invalid(path, resources, "if '*/*' is present, must not specify other resources"));
  }
  // Kubernetes looks at the last resource without a subresource only.
  const lastWhole = resources.filter((one) => one !== '' && !one.includes('/')).at(-1);
  if (resources.includes('*') && lastWhole !== undefined && lastWhole !== '*') {
    const detail = "if '*' is present, must not specify other resources without subresources";
    errors.push(invalid(path, resources, detail));
  }
  return errors;
}
