/** The single fields in which two versions of an object differ, and their names for people. */

import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import { changedPaths } from '../update/changed-paths.ts';

/**
 * Returns a value whose lists of objects are maps. `[0]web` is the key of the first item with the name web.
 * A path then leads to the same variable or container in each version, also if others come and go.
 */
export function withKeyedLists(value: unknown): unknown {
  if (isJsonObject(value))
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withKeyedLists(inner)]));
  if (!Array.isArray(value) || !value.every(isJsonObject)) return value;
  const counts = new Map<string, number>();
  const entries = value.map((item) => {
    const name = typeof item.name === 'string' ? item.name : '';
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    return [`[${count}]${name}`, withKeyedLists(item)];
  });
  return Object.fromEntries(entries);
}

const isItem = (step: string | number) => String(step).startsWith('[');

/** Returns the paths that differ between two values with keyed lists. A list in another order is one of them. */
export function changedFields(before: unknown, after: unknown): FieldPath[] {
  // A list of plain values, such as args, is one field.
  const paths = changedPaths(before, after).map((path) => path.filter((step) => typeof step === 'string'));
  return [...paths, ...reorderedLists(before, after, [])];
}

function reorderedLists(before: unknown, after: unknown, path: FieldPath): FieldPath[] {
  if (!isJsonObject(before) || !isJsonObject(after)) return [];
  const former = Object.keys(before).filter((key) => Object.hasOwn(after, key));
  const now = Object.keys(after).filter((key) => Object.hasOwn(before, key));
  const inner = now.flatMap((key) => reorderedLists(before[key], after[key], [...path, key]));
  return deepEqual(former.filter(isItem), now.filter(isItem)) ? inner : [path, ...inner];
}

/** Returns a path without its items: `spec.ports.targetPort`. */
export function schemaPathOf(path: FieldPath): string {
  return path.filter((step) => !isItem(step)).join('.');
}

/** The fields that only lead to others. */
const enclosingField = /^(spec|metadata|template|jobTemplate|containers|initContainers)$/;
/** The fields whose entries the user names. */
const namedEntries = /^(env|data|stringData|binaryData|labels|annotations|nodeSelector|volumes|volumeMounts)$/;

/** Returns the class of a field, such as `env` or `resources`, and its name: `env PGDATA`, `resources.requests.cpu`. */
export function nameField(path: FieldPath): { fieldClass: string; name: string } {
  const start = path.findIndex((step) => !isItem(step) && !enclosingField.test(String(step)));
  const [fieldClass = '', ...rest] = path.slice(start).map(String);
  if (!namedEntries.test(fieldClass)) return { fieldClass, name: schemaPathOf([fieldClass, ...rest]) };
  const [step = ''] = rest;
  const entry = isItem(step) ? step.slice(step.indexOf(']') + 1) : step;
  return { fieldClass, name: entry === '' ? fieldClass : `${fieldClass} ${entry}` };
}

const descriptiveKeys =
  /^(chart|heritage|helm\.sh\/(chart|resource-policy)|app\.kubernetes\.io\/(version|managed-by)|kubernetes\.io\/(change-cause|description)|controller-gen\.kubebuilder\.io\/version|argocd\.argoproj\.io\/(sync-options|sync-wave|compare-options)|kustomize\.toolkit\.fluxcd\.io\/prune|troupe\/.*|checksum[/.-].*)$/;

/** Returns whether a field is a label or annotation that describes its object, or tells the deployer how to apply it. */
export function isDescriptive(path: FieldPath): boolean {
  return path.at(-3) === 'metadata' && descriptiveKeys.test(String(path.at(-1)));
}
