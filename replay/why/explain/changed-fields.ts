/** The fields in which two versions of an object differ, and the words for them. */

import type { FieldDifference } from '../../../protocol/field-differences.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ReasonInput } from '../../../protocol/reasons/reason.ts';
import { differingFields, exactComparison } from '../../diff/fields.ts';

export interface ChangedField extends FieldDifference {
  /** The larger part with which it was added or removed. */
  readonly part?: string;
}

const comparison = {
  ...exactComparison,
  ignoredFields: new Set(['kubectl.kubernetes.io/last-applied-configuration', 'deployment.kubernetes.io/revision']),
};
/** The most fields that a sentence names. */
const fieldsMax = 3;
/** The most characters that it shows of a value. */
const valueLengthMax = 60;

/** Returns the fields that differ in what users write of an object. */
export function changedFields(before: KubernetesObject, after: KubernetesObject): ChangedField[] {
  return differingFields(contentOf(before), contentOf(after), comparison).flatMap(leavesOf);
}

/** Returns the fields that differ between two specs. */
export function changedSpecFields(before: unknown, after: unknown): ChangedField[] {
  return differingFields(before, after, comparison, 'spec').flatMap(leavesOf);
}

/** Returns what users write of an object, with each command as one value. */
function contentOf({ metadata: { labels, annotations }, ...rest }: KubernetesObject): unknown {
  const isCommand = (key: string, value: unknown): value is string[] =>
    (key === 'command' || key === 'args') && Array.isArray(value);
  const content = { ...rest, status: undefined, metadata: { labels, annotations } };
  return JSON.parse(JSON.stringify(content, (key, value) => (isCommand(key, value) ? value.join(' ') : value)));
}

/** Splits a part that was added or removed into its fields. */
function leavesOf(field: FieldDifference): ChangedField[] {
  const { path, one, other } = field;
  const part = one ?? other;
  if (typeof part !== 'object' || part === null || (one !== undefined && other !== undefined)) return [field];
  const empty = Array.isArray(part) ? [] : {};
  const inner = differingFields(one ?? empty, other ?? empty, comparison, path).flatMap(leavesOf);
  // The path already has the name of an item.
  const own = inner.filter(
    (leaf) => !path.endsWith(`[${leaf.one ?? leaf.other}]`) || !/\]\.(name|key)$/.test(leaf.path),
  );
  if (own.length > fieldsMax) return own.map((leaf) => ({ ...leaf, part: path }));
  return own.length > 0 ? own : [field];
}

/** Returns whether a changed field of an object, or of its pod template, is one that an input names. */
export function isMeant({ field = '' }: ReasonInput, { path }: FieldDifference): boolean {
  if (field === '') return !path.startsWith('metadata.');
  const own = path.replace(/^spec\.template\./, '').replace('initContainers', 'containers');
  const general = field.includes('containers[]')
    ? own.replace(/^spec\.containers\[[^\]]*\]/, 'spec.containers[]')
    : own;
  return [path, general].some((one) => one.startsWith(field) && !/\w/.test(one.charAt(field.length)));
}

/** Names the changed fields of an object, with their values unless it is a Secret. */
export function describeFields({ kind }: KubernetesObject, fields: readonly ChangedField[]): string {
  const all = [...new Set(fields.map((field) => describeField(field, kind === 'Secret')))];
  const named = all.slice(0, fieldsMax).join(', ');
  return all.length > fieldsMax ? `${named}, and ${all.length - fieldsMax} more` : named;
}

function describeField({ path, part, one, other }: ChangedField, isSecret: boolean): string {
  const name = (part ?? path)
    .replace(/^(spec\.template\.)?(spec\.|metadata\.)(containers\[[^\]]*\]\.)?/, '')
    .replaceAll('[]', '');
  if (other === undefined) return `${part?.endsWith('[]') ? 'one of ' : ''}${name} removed`;
  if (part !== undefined) return `${name} added`;
  if (isSecret || String(other).includes('\n')) return name;
  return one === undefined
    ? `${name} set to ${showValue(other)}`
    : `${name} from ${showValue(one)} to ${showValue(other)}`;
}

export function showValue(value: unknown): string {
  const text = typeof value === 'string' && /^\S+$/.test(value) ? value : JSON.stringify(value);
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax - 1)}…` : text;
}
