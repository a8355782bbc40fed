/** The ways to change one field of a manifest or a patch. They follow from the API's schema and conventions, not from its kind. */

import { type FieldPath, fieldAt } from '../../../cluster/manifests/field-values.ts';
import { programAnnotation } from '../../../protocol/container-program.ts';
import { isJsonObject, type JsonObject } from '../../../protocol/json-object.ts';
import { enumValuesOf } from '../../../protocol/kubernetes/schema/enum-values.ts';
import { fieldOf, type SchemaNode } from '../../../protocol/kubernetes/schema/schema.ts';
import { isAmount, type OtherValue, otherValuesOf, type SettingValue } from './other-values.ts';

export interface FieldChange {
  readonly path: FieldPath;
  /** The same path in any version of the object: items of lists go by their names, as in `[app]`. */
  readonly names: readonly string[];
  /** Null leaves the field out. */
  readonly value: SettingValue | null;
  /** False for a field that has its default. */
  readonly isWritten: boolean;
  /** The lower, the sooner it is tried. */
  readonly rank: number;
}

/** A field as its author wrote it, and as the API server stored it, with its defaults. */
interface Field extends Pick<FieldChange, 'path' | 'names'> {
  readonly written: unknown;
  readonly stored: unknown;
  readonly schema: SchemaNode | undefined;
  readonly choices: readonly string[];
  readonly isOptional: boolean;
}

/** The fields that say which object this is, and which program runs. They are never changed. */
const identities = /^(apiVersion|kind|status|name|namespace|image|command|args|troupe\/.*|\$.*)$/;
/** Without one of these, nothing would run. Only their fields are changed. */
const essentials = /^(spec|metadata|template|containers|initContainers)$/;
/** These are never turned on, for the same reason. */
const stopSwitches = ['paused', 'suspend'];
/** Numbers that only name something. */
const noAmounts = /(port|user|group|mode)$/i;
/** An enum with more values is a list of names, such as signals. */
const choicesMax = 5;
/** Every workload has these types, and their many switches seldom matter unless somebody has written them. */
const podTypes = ['PodSpec', 'PodSecurityContext', 'Container', 'ContainerPort', 'VolumeMount'];
const podSwitchCost = 1.25;

/** Returns the changes of an object, or of a patch for it. Without a schema, all that is written counts as optional. */
export function fieldChangesOf(written: unknown, stored: unknown, schema: SchemaNode | undefined): FieldChange[] {
  return changesOf({ written, stored, schema, path: [], names: [], choices: [], isOptional: false });
}

function changesOf(field: Field): FieldChange[] {
  const { path, names, written, stored, isOptional } = field;
  const isWritten = written !== undefined;
  const value = isWritten ? written : stored;
  const removal: FieldChange[] = isOptional && isWritten ? [{ path, names, isWritten, value: null, rank: 0.75 }] : [];
  if (Array.isArray(written)) return [...removal, ...itemsOf(field, written).flatMap(changesOf)];
  if (isJsonObject(value)) return [...removal, ...changesWithin(field, value)];
  return [...removal, ...valuesFor(field, value).map((other) => ({ path, names, isWritten, ...other }))];
}

function valuesFor({ names, schema, choices }: Field, value: unknown): OtherValue[] {
  if (schema?.type === 'array' || choices.length > choicesMax) return [];
  if (value !== true && stopSwitches.includes(names.at(-1) ?? '')) return [];
  if (choices.length > 0) return choices.filter((one) => one !== value).map((one) => ({ value: one, rank: 0 }));
  if (schema?.type === 'boolean' && value === undefined)
    return (schema.isUnsetByZero ? [true] : [true, false]).map((one) => ({ value: one, rank: one ? 0 : 1 }));
  // Other texts are names, or the values of variables and Secrets, which no answer shows.
  const isText = schema?.type === 'string' && names.at(-2) !== 'annotations';
  if (isText || (typeof value !== 'boolean' && noAmounts.test(names.at(-1) ?? ''))) return [];
  return otherValuesOf(value, schema?.type === 'quantity');
}

function changesWithin(outer: Field, fields: JsonObject): FieldChange[] {
  const { schema } = outer;
  const isMetadata = outer.names.at(-1) === 'metadata';
  const keys = new Set([...Object.keys(fields), ...Object.keys((!isMetadata && schema?.fields) || {})]);
  const inner = [...keys]
    .filter((key) => !identities.test(key) && (key !== 'metadata' || fieldAt(outer.written, [key]) !== undefined))
    .map((key): Field => {
      const written = fieldAt(outer.written, [key]);
      return {
        path: [...outer.path, key],
        names: [...outer.names, key],
        written,
        stored: fieldAt(outer.stored, [key]),
        schema: fieldOf(schema, key),
        choices: enumValuesOf(schema, key),
        isOptional: !schema?.required?.includes(key) && !isEssential(key, written) && !isOnlyPartOf(outer),
      };
    });
  const all = inner.flatMap(changesOf);
  // The more defaults a type has, the less likely it is that one of them matters.
  const defaults = new Set(inner.filter(({ written }) => written === undefined).map(({ names }) => names.at(-1)));
  const isDefault = ({ names }: FieldChange) => defaults.has(names[outer.names.length]);
  const penalty = Math.log2(1 + new Set(all.filter(isDefault).map(({ names }) => names.join())).size) / 3;
  const ofSwitch = podTypes.includes(schema?.name ?? '') ? penalty + podSwitchCost : penalty / 3;
  const rankOf = ({ rank, value }: FieldChange) => rank + (isAmount(value) ? penalty : ofSwitch);
  return all.map((change) => (isDefault(change) ? { ...change, rank: rankOf(change) } : change));
}

/** Without a probe, nothing would notice the failure. Without its description, a different program would run. */
function isEssential(key: string, value: unknown): boolean {
  return essentials.test(key) || key.endsWith('Probe') || (isJsonObject(value) && programAnnotation in value);
}

/** Leaving out the only part of a field is the same as leaving out that field. */
function isOnlyPartOf({ names, written }: Field): boolean {
  const parts = Object.keys(written ?? {}).filter((key) => key !== 'name');
  return parts.length === 1 && !essentials.test(names.findLast((name) => !name.startsWith('[')) ?? 'spec');
}

function itemsOf(list: Field, items: readonly unknown[]): Field[] {
  const stored = Array.isArray(list.stored) ? list.stored : [];
  return items.map((written, i) => {
    const name = isJsonObject(written) ? written.name : undefined;
    return {
      path: [...list.path, i],
      names: [...list.names, `[${name ?? i}]`],
      written,
      stored: name === undefined ? stored[i] : stored.find((one) => one?.name === name),
      schema: list.schema?.items,
      choices: list.choices,
      isOptional: items.length > 1 && !essentials.test(list.names.at(-1) ?? ''),
    };
  });
}
