/** Finds what objects have and no model declares: kinds, fields, classes, annotations and labels. */

import type { Omission } from '../../protocol/assumptions.ts';
import { type FieldScope, FieldValues, type KindScope, type ModelScope } from '../../protocol/model-scope.ts';
import { matchesPattern } from '../../protocol/star-pattern.ts';
import type { InventoryEntry } from './inventory.ts';
import { canChangeBehaviour, isInjectionKey, isSwitchedOff } from './metadata-keys.ts';

/** What all models of a cluster act on, and what they leave out. */
export interface ClusterScope {
  /** Returns the models that can act on an object. Of a pod, that depends on its scheduler. */
  modelsOf(entry: InventoryEntry): readonly ModelScope[];
  readonly omissions: readonly Omission[];
}

/** The resources whose annotations matter most, in this order. */
const firstResources = ['ingresses.networking.k8s.io', 'services', 'pods'];

/** Returns what no model acts on. `ignored` has the resources that a program outside the simulation acts on. */
export function findUndeclared(
  entries: readonly InventoryEntry[],
  modelsOf: ClusterScope['modelsOf'],
  ignored: ReadonlySet<string>,
): Omission[] {
  const selected = new Set<string>();
  for (const { object } of entries) addSelectedKeys(object, false, selected);
  const rankOf = ({ resource }: InventoryEntry) => firstResources.indexOf(resource) >>> 0;
  return entries
    .filter(({ resource }) => !ignored.has(resource))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .flatMap((entry) => {
      const scopes = modelsOf(entry).flatMap(({ kinds }) => kinds?.[entry.resource] ?? []);
      const fields = scopes.flatMap((scope) => scope.fields ?? []);
      if (fields.length === 0) return [unhandledObject(entry)];
      const { apiVersion, kind, metadata, status, ...body } = entry.object as unknown as Record<string, unknown>;
      return [...findFields(body, fields, '', entry.owner), ...findKeys(entry, scopes, selected)];
    });
}

/** Operators that create or scale pods, by `apiVersion/kind`. A run without them says little. */
const operators = [
  [/^keda\.sh\//, 'KEDA'],
  [/^argoproj\.io\/\w+\/Rollout$/, 'Argo Rollouts'],
  [/^autoscaling\.k8s\.io\//, 'the Vertical Pod Autoscaler'],
] as const;

/** Returns the omission for an object that nothing acts on. Its text is the name of its operator, if that is known. */
function unhandledObject({ owner, object }: InventoryEntry): Omission {
  const text = operators.find(([pattern]) => pattern.test(`${object.apiVersion}/${object.kind}`))?.[1];
  return { name: 'kinds', subject: owner, ...(text !== undefined && { text }) };
}

/** Returns the fields in a value that none of the scopes has. `field` is the name of the value itself. */
function findFields(value: unknown, scopes: readonly FieldScope[], field: string, owner: string): Omission[] {
  if (scopes.includes(true)) return [];
  if (Array.isArray(value)) return value.flatMap((item) => findFields(item, scopes, field, owner));
  if (scopes.length === 0) return isEmpty(value) ? [] : [{ name: 'fields', subject: field, owner }];
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([name, inner]) => {
      const below = scopes.flatMap((scope) => scopeOfField(scope, name) ?? []);
      // Words such as `type` say nothing without the field around them.
      return findFields(
        inner,
        below,
        /^(driver|from|kind|mode|name|type)$/.test(name) ? `${field}.${name}` : name,
        owner,
      );
    });
  }
  const lists = scopes.filter((scope) => scope instanceof FieldValues);
  const isDeclared = lists.some(({ values }) => values.some((one) => matchesPattern(String(one), String(value))));
  if (isDeclared || value === '' || value === undefined || value === null) return [];
  if (lists.some(({ isClass }) => isClass)) return [{ name: 'classes', subject: `${field}=${value}`, owner }];
  return [
    { name: 'fields', subject: typeof value === 'string' && value.length < 32 ? `${field}=${value}` : field, owner },
  ];
}

function scopeOfField(scope: FieldScope, name: string): FieldScope | undefined {
  return scope !== true && !(scope instanceof FieldValues) && Object.hasOwn(scope, name) ? scope[name] : undefined;
}

/** Returns whether a value asks for nothing: `false`, an empty text, `{}`. */
function isEmpty(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length === 0 : !value;
}

/** Returns the annotations and labels of an object that could change its behaviour, and that no model reads. */
function findKeys(
  { resource, object, owner }: InventoryEntry,
  scopes: readonly KindScope[],
  selected: ReadonlySet<string>,
): Omission[] {
  return (['annotations', 'labels'] as const).flatMap((name) =>
    Object.entries(object.metadata[name] ?? {}).flatMap(([key, value]): Omission[] => {
      if (scopes.some((scope) => scope[name]?.some((pattern) => matchesPattern(pattern, key)))) return [];
      if (name === 'labels' && selected.has(key) && !isInjectionKey(key)) return [];
      if ((resource === 'pods' || resource === 'namespaces') && isInjectionKey(key))
        return isSwitchedOff(value) ? [] : [{ name: 'sidecars', subject: key, owner }];
      return canChangeBehaviour(key, value) ? [{ name, subject: key, owner }] : [];
    }),
  );
}

/** Adds the keys of the labels that the selectors in a value use. */
function addSelectedKeys(value: unknown, isInSelector: boolean, keys: Set<string>): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [name, inner] of Object.entries(value)) {
    if (isInSelector && typeof inner === 'string') keys.add(name === 'key' ? inner : name);
    else if (!withoutSelectors.has(name)) addSelectedKeys(inner, isInSelector || /selectors?$/i.test(name), keys);
  }
}

/** Large parts of objects that have no selector. */
const withoutSelectors: ReadonlySet<string> = new Set(['metadata', 'status', 'data', 'schema', 'containers']);
