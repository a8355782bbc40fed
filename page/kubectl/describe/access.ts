/** Roles, accounts and configuration, in the words of `kubectl describe`. */

import type * as rbac from '../../../protocol/api-types/rbac-v1.ts';
import { decodeBase64 } from '../../../protocol/kubernetes/base64.ts';
import type { ConfigMap, Secret, ServiceAccount, StoredObject } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { goText, headLines, keysOf, line, markLines, sortBy, tableLines } from './lines.ts';

export type Role = StoredObject<rbac.Role>;
export type RoleBinding = StoredObject<rbac.RoleBinding>;

/** Describes a Role or ClusterRole: one line for each resource. */
export function describeRole({ metadata, rules }: Role): string {
  const titles = ['Resources', 'Non-Resource URLs', 'Resource Names', 'Verbs'];
  return `${line('Name', metadata.name)}${markLines(metadata)}PolicyRule:\n${tableLines(titles, ruleRows(rules ?? []))}`;
}

/** Returns the cells of rules: their resource, URLs, names and verbs. */
export function ruleRows(rules: readonly rbac.PolicyRule[]): unknown[][] {
  return rulesByResource(rules).map(({ apiGroups = [], resources = [], ...rule }) => [
    resourceText(resources[0], apiGroups[0]),
    rule.nonResourceURLs ?? [],
    rule.resourceNames ?? [],
    rule.verbs,
  ]);
}

function resourceText(resource = '', group = ''): string {
  const [name = '', subresource] = resource.split(/\/(.*)/s);
  return `${name}${group === '' ? '' : `.${group}`}${subresource === undefined ? '' : `/${subresource}`}`;
}

/** Splits rules until each is about one resource, URL or name, and joins the verbs of equal ones. */
function rulesByResource(rules: readonly rbac.PolicyRule[]): rbac.PolicyRule[] {
  const found = new Map<string, rbac.PolicyRule>();
  const add = (rule: rbac.PolicyRule) => {
    const key = JSON.stringify([rule.apiGroups, rule.resources, rule.resourceNames]);
    const verbs = new Set([...(found.get(key)?.verbs ?? []), ...rule.verbs]);
    found.set(key, { ...rule, verbs: [...verbs] });
  };
  const urls: rbac.PolicyRule[] = [];
  for (const { apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [], verbs } of rules) {
    for (const group of apiGroups) {
      for (const resource of resources) {
        const rule = { apiGroups: [group], resources: [resource], verbs };
        if (resourceNames.length === 0) add(rule);
        for (const name of resourceNames) add({ ...rule, resourceNames: [name] });
      }
    }
    for (const url of nonResourceURLs) urls.push(...verbs.map((verb) => ({ nonResourceURLs: [url], verbs: [verb] })));
  }
  return sortBy([...urls, ...found.values()], orderOf);
}

/** Rules are sorted by the text that Go makes of them. */
function orderOf({ verbs, apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] }: rbac.PolicyRule) {
  const [all, groups, names] = [verbs, apiGroups, resources].map(goText);
  return `Verbs:${all},APIGroups:${groups},Resources:${names},${goText(resourceNames)},${goText(nonResourceURLs)}`;
}

/** Describes a RoleBinding or ClusterRoleBinding. */
export function describeBinding({ metadata, roleRef, subjects = [] }: RoleBinding): string {
  const rows = subjects.map(({ kind, name, namespace }) => [kind, name, namespace]);
  return [
    line('Name', metadata.name),
    markLines(metadata),
    'Role:\n',
    line('Kind', roleRef.kind, 1),
    line('Name', roleRef.name, 1),
    'Subjects:\n',
    tableLines(['Kind', 'Name', 'Namespace'], rows),
  ].join('');
}

/** Describes a ServiceAccount and its Secrets. */
export async function describeAccount(account: ServiceAccount, cluster: ClusterReader): Promise<string> {
  const { metadata, imagePullSecrets = [], secrets = [] } = account;
  const all = await cluster.list<Secret>(`/api/v1/namespaces/${metadata.namespace}/secrets`).catch(() => undefined);
  const keys = {
    'kubernetes.io/service-account.name': metadata.name,
    'kubernetes.io/service-account.uid': metadata.uid,
  };
  const tokens = (all ?? []).filter(
    (secret) =>
      secret.type === tokenType &&
      Object.entries(keys).every(([key, value]) => secret.metadata.annotations?.[key] === value),
  );
  const isMissing = (name: string | undefined) => all !== undefined && !all.some((one) => one.metadata.name === name);
  const lines = (title: string, names: readonly (string | undefined)[]) => {
    const texts = names.map((name) => `${name}${isMissing(name) ? ' (not found)' : ''}`);
    // The titles are as long as the longest one.
    return `${title.padEnd(19)}\t${texts.join(`\n${' '.repeat(19)}\t`) || '<none>'}\n`;
  };
  return [
    headLines(metadata),
    lines(
      'Image pull secrets:',
      imagePullSecrets.map(({ name }) => name),
    ),
    lines(
      'Mountable secrets:',
      secrets.map(({ name }) => name),
    ),
    lines(
      'Tokens:',
      tokens.map((token) => token.metadata.name),
    ),
  ].join('');
}

const tokenType = 'kubernetes.io/service-account-token';

/** Describes a Secret. Its values are not shown, but for the token of a ServiceAccount. */
export function describeSecret({ metadata, type, data = {} }: Secret): string {
  const texts = keysOf(data).map((key) => {
    const bytes = decodeBase64(data[key]!) ?? new Uint8Array();
    const isToken = key === 'token' && type === tokenType;
    return line(key, isToken ? new TextDecoder().decode(bytes) : `${bytes.length} bytes`);
  });
  return `${headLines(metadata)}\n${line('Type', type)}\nData\n====\n${texts.join('')}`;
}

/** Describes a ConfigMap with its values. */
export function describeConfigMap({ metadata, data = {}, binaryData = {} }: ConfigMap): string {
  const texts = keysOf(data).map((key) => `${key}:\n----\n${data[key]}\n\n`);
  const sizes = keysOf(binaryData).map((key) => `${key}: ${decodeBase64(binaryData[key]!)?.length ?? 0} bytes\n`);
  return `${headLines(metadata)}\nData\n====\n${texts.join('')}\nBinaryData\n====\n${sizes.join('')}\n`;
}
