/** FlowSchemas. */

import type * as flowcontrol from '../../../api-types/flowcontrol-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import { conditionOf } from '../../conditions.ts';
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { countOf, fieldsOf, isSet, objectsOf, textOf } from '../../tables/fields.ts';
import { nameErrors } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, fillZeros, mapField } from '../fill-fields.ts';
import { defaultFlowSchemas, type FlowSchema, mandatoryNames } from './flow-control-defaults.ts';

const maxPrecedence = 10_000;

const methods = ['ByNamespace', 'ByUser'];

const verbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'proxy', 'update', 'watch'];

/** FlowSchemas. */
export const flowSchemaKind = defineKind<FlowSchema>('flowschemas.flowcontrol.apiserver.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (schema) =>
    mapField(fillMissing(schema, { spec: emptySpec }), 'spec', (spec) => fillZeros(spec, { matchingPrecedence: 1000 })),
  initialStatus: () => ({}),
  generationFields: ({ spec }) => spec,
  validate: validateSchema,
  keepsMetadataOnStatusUpdate: true,
  validateStatus: ({ status }) => validateConditionTypes(status?.conditions ?? []),
  table: {
    ...kindTable([
      nameColumn,
      textColumn('PriorityLevel', 'The priority level of its requests.', ({ spec }) =>
        textOf(fieldsOf(spec.priorityLevelConfiguration).name),
      ),
      textColumn('MatchingPrecedence', 'Of several that match, the one with the least counts.', ({ spec }) =>
        countOf(spec.matchingPrecedence),
      ),
      textColumn('DistinguisherMethod', 'What tells one flow of it from another.', ({ spec }) =>
        isSet(spec.distinguisherMethod) ? textOf(fieldsOf(spec.distinguisherMethod).type) : '<none>',
      ),
      ageColumn,
      textColumn('MissingPL', 'Whether its priority level does not exist.', ({ status }) => {
        const dangling = conditionOf(objectsOf(status.conditions), 'Dangling');
        return dangling === undefined ? '?' : textOf(dangling.status);
      }),
    ]),
    order: (a, b) => {
      const one = precedenceOf(a);
      const other = precedenceOf(b);
      return one.precedence - other.precedence || (one.name < other.name ? -1 : one.name > other.name ? 1 : 0);
    },
  },
  readiness: 'exists',
});

function precedenceOf(flowSchema: unknown): { precedence: number; name: string } {
  const { spec, metadata } = fieldsOf(flowSchema);
  return { precedence: countOf(fieldsOf(spec).matchingPrecedence), name: textOf(fieldsOf(metadata).name) };
}

/** Stands in for a missing spec, which validation refuses later. */
const emptySpec = { priorityLevelConfiguration: { name: '' } };

function validateSchema({ metadata, spec = emptySpec }: FlowSchema): FieldError[] {
  const { matchingPrecedence = 0, distinguisherMethod, rules = [] } = spec;
  const level = spec.priorityLevelConfiguration?.name ?? '';
  const path = 'spec.matchingPrecedence';
  const errors: FieldError[] = [];
  if (matchingPrecedence <= 0) errors.push(invalid(path, matchingPrecedence, 'must be a positive value'));
  if (matchingPrecedence > maxPrecedence)
    errors.push(invalid(path, matchingPrecedence, `must not be greater than ${maxPrecedence}`));
  if (matchingPrecedence === 1 && metadata.name !== 'exempt') {
    errors.push(invalid(path, matchingPrecedence, "only the schema named 'exempt' may have matchingPrecedence 1"));
  }
  if (distinguisherMethod !== undefined && !methods.includes(distinguisherMethod.type)) {
    errors.push(notSupported('spec.distinguisherMethod.type', { Type: distinguisherMethod.type ?? '' }, methods));
  }
  errors.push(
    ...(level === ''
      ? [required('spec.priorityLevelConfiguration.name', 'must reference a priority level')]
      : nameErrors(dns1123Subdomain, level, 'spec.priorityLevelConfiguration.name')),
    ...rules.flatMap((rule, i) => validateRules(rule, `spec.rules[${i}]`)),
  );
  const fixed = defaultFlowSchemas.find(
    ({ metadata: { name } }) => name === metadata.name && mandatoryNames.includes(name),
  );
  if (fixed === undefined || deepEqual(spec, fixed.spec)) return errors;
  return [...errors, invalid('spec', spec, `spec of '${metadata.name}' must equal the fixed value`)];
}

function validateRules(rules: Partial<flowcontrol.PolicyRulesWithSubjects>, path: string): FieldError[] {
  const { subjects = [], resourceRules = [], nonResourceRules = [] } = rules;
  return [
    ...(subjects.length === 0 ? [required(`${path}.subjects`, 'subjects must contain at least one value')] : []),
    ...subjects.flatMap((subject, i) => validateSubject(subject, `${path}.subjects[${i}]`)),
    ...(resourceRules.length === 0 && nonResourceRules.length === 0
      ? [required(path, 'at least one of resourceRules and nonResourceRules has to be non-empty')]
      : []),
    ...resourceRules.flatMap((rule, i) => validateResourceRule(rule, `${path}.resourceRules[${i}]`)),
    ...nonResourceRules.flatMap((rule, i) => validateUrlRule(rule, `${path}.nonResourceRules[${i}]`)),
  ];
}

/** The field that a subject of each kind has, and in which order Kubernetes reports those of the other kinds. */
const subjectFields = { ServiceAccount: 'serviceAccount', User: 'user', Group: 'group' } as const;

function validateSubject(subject: flowcontrol.Subject, path: string): FieldError[] {
  const own = Object.hasOwn(subjectFields, subject.kind ?? '')
    ? subjectFields[subject.kind as keyof typeof subjectFields]
    : undefined;
  if (own === undefined) {
    return [notSupported(`${path}.kind`, subject.kind ?? '', ['Group', 'ServiceAccount', 'User'])];
  }
  const others = Object.entries(subjectFields).filter(([, field]) => field !== own && subject[field] !== undefined);
  return [
    ...(subject[own] === undefined
      ? [required(`${path}.${own}`, `${own} is required when subject kind is '${subject.kind}'`)]
      : validateNamed(own, subject[own], `${path}.${own}`)),
    ...others.map(([kind, field]) =>
      forbidden(`${path}.${field}`, `${field} is forbidden when subject kind is not '${kind}'`),
    ),
  ];
}

function validateNamed(
  field: string,
  { name = '', namespace = '' }: { name?: string; namespace?: string },
  path: string,
): FieldError[] {
  const errors = name === '' ? [required(`${path}.name`)] : [];
  if (field !== 'serviceAccount') return errors;
  if (name !== '' && name !== '*') errors.push(...nameErrors(dns1123Subdomain, name, `${path}.name`));
  return namespace === ''
    ? [...errors, required(`${path}.namespace`, 'must specify namespace for service account')]
    : [...errors, ...nameErrors(dns1123Label, namespace, `${path}.namespace`)];
}

/** Returns the error of a list in which `*` stands beside other items. */
function mixed(items: readonly string[], path: string, others: string): FieldError[] {
  const isMixed = items.length > 1 && items.includes('*');
  return isMixed ? [invalid(path, items, `if '*' is present, must not specify other ${others}`)] : [];
}

function validateVerbs(chosen: readonly string[], path: string): FieldError[] {
  if (chosen.length === 0) return [required(path, 'verbs must contain at least one value')];
  if (chosen.includes('*')) return mixed(chosen, path, 'verbs');
  return chosen.every((verb) => verbs.includes(verb)) ? [] : [notSupported(path, chosen, verbs)];
}

function validateResourceRule(rule: Partial<flowcontrol.ResourcePolicyRule>, path: string): FieldError[] {
  const { apiGroups = [], resources = [], namespaces = [], clusterScope = false } = rule;
  const notNamed = "each member of this list must be '*' or a DNS-1123 label; ";
  const noNamespace = 'resource rules that are not cluster scoped must supply at least one namespace';
  return [
    ...validateVerbs(rule.verbs ?? [], `${path}.verbs`),
    ...(apiGroups.length === 0
      ? [required(`${path}.apiGroups`, 'resource rules must supply at least one api group')]
      : mixed(apiGroups, `${path}.apiGroups`, 'api groups')),
    ...(resources.length === 0
      ? [required(`${path}.resources`, 'resource rules must supply at least one resource')]
      : mixed(resources, `${path}.resources`, 'resources')),
    ...(namespaces.length === 0 && !clusterScope ? [required(`${path}.namespaces`, noNamespace)] : []),
    ...(namespaces.includes('*')
      ? mixed(namespaces, `${path}.namespaces`, 'namespaces')
      : namespaces.flatMap((namespace, i) =>
          dns1123Label(namespace).map((problem) => invalid(`${path}.namespaces[${i}]`, namespace, notNamed + problem)),
        )),
  ];
}

function validateUrlRule(rule: Partial<flowcontrol.NonResourcePolicyRule>, path: string): FieldError[] {
  const { nonResourceURLs = [] } = rule;
  const here = `${path}.nonResourceURLs`;
  return [
    ...validateVerbs(rule.verbs ?? [], `${path}.verbs`),
    ...(nonResourceURLs.length === 0 ? [required(here, 'nonResourceURLs must contain at least one value')] : []),
    ...(nonResourceURLs.includes('*')
      ? mixed(nonResourceURLs, here, 'non-resource URLs')
      : nonResourceURLs.flatMap((url, i) => {
          const problem = urlProblem(url);
          return problem === undefined ? [] : [invalid(`${here}[${i}]`, url, problem)];
        })),
  ];
}

function urlProblem(url: string): string | undefined {
  if (url === '') return 'must not be empty';
  if (!url.startsWith('/')) return 'must start with slash';
  if (url.includes(' ')) return 'must not contain white-space';
  if (url.includes('//')) return 'must not contain double slash';
  return /^[^*]*(\/\*)?$/.test(url) ? undefined : 'wildcard can only do suffix matching';
}

/** Validates that each condition has a type of its own. */
export function validateConditionTypes(conditions: readonly { type?: string }[]): FieldError[] {
  return conditions.flatMap(({ type = '' }, i) => {
    const path = `status.conditions[${i}].type`;
    const isTaken = conditions.findIndex((one) => (one.type ?? '') === type) < i;
    return [...(isTaken ? [duplicate(path, type)] : []), ...(type === '' ? [required(path)] : [])];
  });
}
