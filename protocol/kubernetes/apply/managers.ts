/** The field managers of an object: `metadata.managedFields` is parsed and written here. */

import { compareTexts } from '../../texts.ts';
import { fromRfc3339, isRfc3339 } from '../../time.ts';
import { type FieldSet, parseFieldSet, union, writeFieldSet } from './field-set.ts';
import { PathElementError } from './path-element.ts';

/** An entry of `metadata.managedFields`, as in the API. */
export interface ManagedFieldsEntry {
  readonly manager?: string;
  readonly operation?: string;
  readonly apiVersion?: string;
  readonly time?: string;
  readonly fieldsType?: string;
  readonly fieldsV1?: unknown;
  readonly subresource?: string;
}

/** A field manager: one program with one operation through one subresource. */
export interface FieldManager {
  readonly manager: string;
  readonly operation: 'Apply' | 'Update';
  readonly apiVersion: string;
  /** Empty for the object itself. */
  readonly subresource: string;
}

/** The fields of one manager. */
export interface ManagedFields extends FieldManager {
  readonly time: string | undefined;
  readonly fields: FieldSet;
  /** The entry that this was parsed from, as long as it is unchanged. */
  readonly entry: ManagedFieldsEntry | undefined;
}

/** All field managers of an object, by id. */
export type FieldManagers = ReadonlyMap<string, ManagedFields>;

/** No managers. */
export const noManagers: FieldManagers = new Map();

/**
 * Returns the id of a manager (`BuildManagerIdentifier`).
 *
 * A manager that applies has one id for all versions. A manager that updates has one for each version.
 */
export function idOf({ manager, operation, apiVersion, subresource }: FieldManager): string {
  // Built without JSON.stringify of an object, for speed: every write needs it.
  const parts = manager === '' ? '' : `"manager":${JSON.stringify(manager)},`;
  const version = operation === 'Update' ? `,"apiVersion":${JSON.stringify(apiVersion)}` : '';
  const through = subresource === '' ? '' : `,"subresource":${JSON.stringify(subresource)}`;
  return `{${parts}"operation":"${operation}"${version}${through}}`;
}

const parsedEntries = new WeakMap<readonly unknown[], FieldManagers>();

/** Parses the managers of an object. Returns undefined if an entry is invalid. */
export function parseManagers(entries: readonly unknown[] | undefined): FieldManagers | undefined {
  if (entries === undefined || entries.length === 0) return noManagers;
  const cached = parsedEntries.get(entries);
  if (cached !== undefined) return cached;
  const managers = new Map<string, ManagedFields>();
  for (const entry of entries) {
    const managed = readEntry((entry ?? {}) as ManagedFieldsEntry);
    if (managed === undefined) return undefined;
    managers.set(idOf(managed), managed);
  }
  parsedEntries.set(entries, managers);
  return managers;
}

function readEntry(entry: ManagedFieldsEntry): ManagedFields | undefined {
  const { manager = '', operation, apiVersion, time, fieldsType, fieldsV1, subresource = '' } = entry;
  if ((operation !== 'Apply' && operation !== 'Update') || !apiVersion || fieldsType !== 'FieldsV1') return undefined;
  try {
    const fields = parseFieldSet(fieldsV1);
    const at = time !== undefined && isRfc3339(time) ? time : undefined;
    return { manager, operation, apiVersion, subresource, time: at, fields, entry };
  } catch (error) {
    if (error instanceof PathElementError) return undefined;
    throw error;
  }
}

/** Returns whether a client wants to remove all managers: it sends an empty list, or one empty entry. */
export function isReset(entries: unknown): boolean {
  if (!Array.isArray(entries)) return false;
  return entries.length === 0 || (entries.length === 1 && Object.keys(entries[0] ?? { null: 0 }).length === 0);
}

/** Returns the managers as entries of the API, or undefined for none. */
export function writeManagers(managers: FieldManagers): ManagedFieldsEntry[] | undefined {
  if (managers.size === 0) return undefined;
  const sorted = [...managers.values()].sort(byOperationAndTime);
  const entries = sorted.map(writeEntry);
  // The next write finds them parsed.
  const written = sorted.map((managed, i) =>
    managed.entry === undefined ? { ...managed, entry: entries[i] } : managed,
  );
  parsedEntries.set(entries, new Map(written.map((managed) => [idOf(managed), managed])));
  return entries;
}

function writeEntry(managed: ManagedFields): ManagedFieldsEntry {
  const { manager, operation, apiVersion, time, fields, subresource, entry } = managed;
  if (entry !== undefined) return entry;
  const written: Record<string, unknown> = manager === '' ? {} : { manager };
  written.operation = operation;
  written.apiVersion = apiVersion;
  if (time !== undefined) written.time = time;
  written.fieldsType = 'FieldsV1';
  written.fieldsV1 = writeFieldSet(fields);
  if (subresource !== '') written.subresource = subresource;
  return written;
}

/** Compares two managers as `sortEncodedManagedFields`. */
function byOperationAndTime(a: ManagedFields, b: ManagedFields): number {
  return (
    compareTexts(a.operation, b.operation) ||
    secondsOf(a) - secondsOf(b) ||
    compareTexts(a.manager, b.manager) ||
    compareTexts(a.apiVersion, b.apiVersion) ||
    compareTexts(a.subresource, b.subresource)
  );
}

function secondsOf({ time }: ManagedFields): number {
  return time === undefined ? 0 : Math.floor(fromRfc3339(time) / 1000);
}

/** Returns a manager with other fields, or the same object if they are unchanged. */
export function withManagedFields(managed: ManagedFields, fields: FieldSet): ManagedFields {
  return fields === managed.fields ? managed : { ...managed, fields, entry: undefined };
}

/** The maximum number of managers that update (field management's `DefaultMaxUpdateManagers`). */
const maxUpdaters = 10;

/** Merges the oldest managers that update if there are too many: one for each version, named `ancient-changes`. */
export function mergeOldUpdaters(managers: FieldManagers): FieldManagers {
  const updaters = [...managers].filter(([, { operation }]) => operation === 'Update');
  let surplus = updaters.length - maxUpdaters;
  if (surplus <= 0) return managers;
  updaters.sort(([a, one], [b, other]) => secondsOf(one) - secondsOf(other) || compareTexts(a, b));
  const capped = new Map(managers);
  const firstOf = new Map<string, string>();
  for (const [id, managed] of updaters) {
    if (surplus <= 0) break;
    const { apiVersion } = managed;
    const first = firstOf.get(apiVersion);
    if (first === undefined) {
      firstOf.set(apiVersion, id);
      continue;
    }
    const ancient = { manager: 'ancient-changes', operation: 'Update', apiVersion, subresource: '' } as const;
    const bucket = idOf(ancient);
    const { fields } = (capped.get(bucket) ?? capped.get(first)) as ManagedFields;
    if (!capped.has(bucket)) capped.delete(first);
    capped.delete(id);
    // The time of the newest of them.
    capped.set(bucket, { ...ancient, time: managed.time, fields: union(managed.fields, fields), entry: undefined });
    surplus--;
  }
  return capped;
}

/** Removes the managers without fields. */
export function withoutEmptyManagers(managers: ReadonlyMap<string, ManagedFields>): FieldManagers {
  return new Map([...managers].filter(([, { fields }]) => fields.size > 0));
}
