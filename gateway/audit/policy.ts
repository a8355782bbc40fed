/** Audit policies: which requests are recorded, and in how much detail (audit.k8s.io/v1 `Policy`). */

import { YAMLParseError } from 'yaml';
import { parseSmallYaml } from '../../cluster/manifests/yaml-parser.ts';
import { findSchemaError } from '../../protocol/find-schema-error.ts';
import type { UserInfo } from '../../protocol/messages/api.ts';

/** What is recorded: nothing; the metadata; also the request object; also the response object. */
export type AuditLevel = 'None' | 'Metadata' | 'Request' | 'RequestResponse';
/** The stage of a request at which an event is written. */
export type AuditStage = 'RequestReceived' | 'ResponseStarted' | 'ResponseComplete' | 'Panic';

/** Resources of one group. An empty list means all resources of the group. */
export interface GroupResources {
  readonly group?: string;
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
}

/** A rule. The first one that matches a request applies. An absent field matches everything. */
export interface PolicyRule {
  readonly level: AuditLevel;
  readonly users?: readonly string[];
  readonly userGroups?: readonly string[];
  readonly verbs?: readonly string[];
  readonly resources?: readonly GroupResources[];
  readonly namespaces?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
  readonly omitStages?: readonly AuditStage[];
  readonly omitManagedFields?: boolean;
}

export interface AuditPolicy {
  readonly rules: readonly PolicyRule[];
  readonly omitStages?: readonly AuditStage[];
  readonly omitManagedFields?: boolean;
}

/** What is known about a request before the response. */
export interface AuditedRequest {
  readonly user: UserInfo | undefined;
  readonly verb: string;
  /** Absent for a path that is not a resource. */
  readonly resource?: {
    readonly group: string;
    readonly version: string;
    readonly resource: string;
    readonly subresource: string;
    readonly namespace: string;
    readonly name: string;
  };
  readonly path: string;
}

/** The decision of a policy for one request. */
export interface AuditDecision {
  readonly level: AuditLevel;
  readonly omitStages: readonly AuditStage[];
  readonly omitManagedFields: boolean;
}

/** Returns whether an event is written for a stage. */
export function includesStage({ level, omitStages }: AuditDecision, stage: AuditStage): boolean {
  return level !== 'None' && !omitStages.includes(stage);
}

/** Records the metadata of every request once its response is complete. */
export const defaultPolicy: AuditPolicy = { rules: [{ level: 'Metadata' }], omitStages: ['RequestReceived'] };

const levels: readonly string[] = ['None', 'Metadata', 'Request', 'RequestResponse'];
const stages: readonly string[] = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'];

/** An invalid policy. The message says where the error is and what is valid. */
export class AuditPolicyError extends Error {
  override readonly name = 'AuditPolicyError';
}

/** Parses a policy file in YAML or JSON. @throws AuditPolicyError */
export function parsePolicy(text: string): AuditPolicy {
  const policy = parseYaml(text);
  const { apiVersion, kind, rules, omitStages } = (policy ?? {}) as Record<string, unknown>;
  if (apiVersion !== 'audit.k8s.io/v1' || kind !== 'Policy') {
    throw new AuditPolicyError('it must begin with "apiVersion: audit.k8s.io/v1" and "kind: Policy"');
  }
  if (!Array.isArray(rules) || rules.length === 0) throw new AuditPolicyError('rules: there must be at least one');
  for (const [i, rule] of rules.entries()) checkRule(rule, `rules[${i}]`);
  checkStages(omitStages, 'omitStages');
  const mistake = findSchemaError(policyForm, policy);
  if (mistake !== undefined) throw new AuditPolicyError(mistake);
  return policy as AuditPolicy;
}

function parseYaml(text: string): unknown {
  try {
    return parseSmallYaml(text);
  } catch (error) {
    throw new AuditPolicyError(error instanceof YAMLParseError ? error.message : String(error));
  }
}

const listFields = ['users', 'userGroups', 'verbs', 'resources', 'namespaces', 'nonResourceURLs', 'omitStages'];
const ruleFields = [...listFields, 'level', 'omitManagedFields'];

const text = { type: 'string' };
const texts = { type: 'array', items: text };
const flag = { type: 'boolean' };
const resources = {
  type: 'array',
  items: {
    type: 'object',
    properties: { group: text, resources: texts, resourceNames: texts },
    additionalProperties: false,
  },
};
const rule = {
  type: 'object',
  properties: { ...Object.fromEntries(listFields.map((field) => [field, texts])), resources, omitManagedFields: flag },
};
const policyForm = {
  type: 'object',
  properties: { rules: { type: 'array', items: rule }, omitStages: texts, omitManagedFields: flag },
};

function checkRule(rule: unknown, path: string): void {
  if (typeof rule !== 'object' || rule === null) throw new AuditPolicyError(`${path}: must be a map`);
  const fields = rule as Record<string, unknown>;
  for (const field of Object.keys(fields)) {
    if (!ruleFields.includes(field))
      throw new AuditPolicyError(`${path}.${field}: unknown field; there are ${ruleFields.join(', ')}`);
  }
  if (!levels.includes(String(fields.level))) {
    throw new AuditPolicyError(
      `${path}.level: must be one of ${levels.join(', ')}, not ${JSON.stringify(fields.level)}`,
    );
  }
  for (const list of listFields) {
    if (fields[list] !== undefined && !Array.isArray(fields[list]))
      throw new AuditPolicyError(`${path}.${list}: must be a list`);
  }
  checkStages(fields.omitStages, `${path}.omitStages`);
  const isMixed = fields.nonResourceURLs !== undefined && (fields.resources ?? fields.namespaces) !== undefined;
  if (isMixed)
    throw new AuditPolicyError(
      `${path}.nonResourceURLs: rules cannot apply to both regular resources and non-resource URLs`,
    );
}

function checkStages(value: unknown, path: string): void {
  for (const stage of Array.isArray(value) ? value : []) {
    if (!stages.includes(stage))
      throw new AuditPolicyError(`${path}: must be one of ${stages.join(', ')}, not ${JSON.stringify(stage)}`);
  }
}

/** Returns the decision of the first rule that matches a request. Without one, nothing is recorded. */
export function decideAudit(policy: AuditPolicy, request: AuditedRequest): AuditDecision {
  const rule = policy.rules.find((one) => matchesRule(one, request));
  const everywhere = policy.omitStages ?? [];
  const omitManagedFields = rule?.omitManagedFields ?? policy.omitManagedFields ?? false;
  if (rule === undefined) return { level: 'None', omitStages: everywhere, omitManagedFields };
  return { level: rule.level, omitStages: [...everywhere, ...(rule.omitStages ?? [])], omitManagedFields };
}

function matchesRule(rule: PolicyRule, request: AuditedRequest): boolean {
  const { users = [], userGroups = [], verbs = [], resources = [], namespaces = [], nonResourceURLs = [] } = rule;
  const { user, verb, resource, path } = request;
  if (users.length > 0 && (user === undefined || !users.includes(user.name))) return false;
  if (userGroups.length > 0 && !user?.groups?.some((group) => userGroups.includes(group))) return false;
  if (verbs.length > 0 && !verbs.includes(verb)) return false;
  if (resources.length + namespaces.length > 0) return resource !== undefined && matchesResource(rule, resource);
  return (
    nonResourceURLs.length === 0 || (resource === undefined && nonResourceURLs.some((one) => matchesPath(one, path)))
  );
}

function matchesResource(
  { resources = [], namespaces = [] }: PolicyRule,
  about: NonNullable<AuditedRequest['resource']>,
) {
  if (namespaces.length > 0 && !namespaces.includes(about.namespace)) return false;
  if (resources.length === 0) return true;
  return resources.some(({ group = '', resources = [], resourceNames = [] }) => {
    if (group !== about.group && group !== '*') return false;
    if (resources.length === 0) return true;
    const isNamed = resourceNames.length === 0 || resourceNames.includes(about.name);
    return isNamed && resources.some((name) => matchesResourceName(name, about.resource, about.subresource));
  });
}

/**
 * `pods` does not match `pods/log`.
 * A star stands for every resource, every subresource of one, or every resource with one.
 */
function matchesResourceName(name: string, resource: string, subresource: string): boolean {
  const fullName = subresource === '' ? resource : `${resource}/${subresource}`;
  return (
    name === '*' || name === fullName || name === `${resource}/*` || (subresource !== '' && name === `*/${subresource}`)
  );
}

function matchesPath(pattern: string, path: string): boolean {
  return pattern === path || (pattern.endsWith('*') && path.startsWith(pattern.slice(0, -1)));
}
