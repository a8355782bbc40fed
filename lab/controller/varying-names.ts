/** Names of objects that vary between runs without a fault, such as those with the hash of a random value. */

import { compareObjects } from './differences.ts';
import { groupObjects, type JsonValue, type StableObjects, withoutNumber } from './stable-objects.ts';

/** The names that differ in one part. */
export interface VaryingName {
  /** The plural of their kind, without its group. */
  readonly plural: string;
  /** What stands before and after that part. */
  readonly prefix: string;
  readonly suffix: string;
  /** The shortest and the longest that the part was. */
  readonly lengths: readonly [number, number];
  /** The names of this form that every run has. */
  readonly constants: readonly string[];
}

/** Shorter parts count objects: `web-1`. */
const partLengthMin = 4;
/** A hash that is written without its leading zeros may be so much shorter or longer than those that were seen. */
const lengthSlack = 2;
/** Objects of one name are paired one by one up to this number. */
const pairedMax = 30;

/** Finds the varying names in the stable keys of all objects that each undisturbed run has created. */
export function learnVaryingNames(runs: readonly (readonly string[])[]): VaryingName[] {
  const [first = [], ...others] = runs.map((keys) => [...new Set(keys.map(namedAsWritten))]);
  const constants = new Set(first.filter((name) => others.every((run) => run.includes(name))));
  const varies = (name: string) => !constants.has(name);
  const pairs = first.filter(varies).flatMap((a) => others.flat().flatMap((b) => (varies(b) ? formOf(a, b) : [])));
  const forms = new Map(pairs.map((form) => [`${form.plural} ${form.prefix} ${form.suffix}`, form]));
  return [...forms.values()].map((form) => ({
    ...form,
    constants: [...constants].filter((name) => hasForm(name, form)),
  }));
}

/** Returns `configmaps/a` for `configmaps default/a`. */
function namedAsWritten(key: string): string {
  const [resource = '', place = ''] = key.split(' ');
  return `${resource.split('.')[0]}/${place.slice(place.indexOf('/') + 1)}`;
}

/** Returns the form of two names that differ in one part; nothing for others. */
function formOf(a: string, b: string): VaryingName[] {
  const [[plural = '', ...parts], [otherPlural, ...others]] = [a, b].map((name) => name.split(/([-./])/)) as [
    string[],
    string[],
  ];
  const places = parts.flatMap((part, i) => (part === others[i] ? [] : i));
  const [place] = places;
  if (plural !== otherPlural || parts.length !== others.length || place === undefined || places.length > 1) return [];
  const lengths = [parts, others].map((all) => all[place]?.length ?? 0).sort((x, y) => x - y) as [number, number];
  if (lengths[0] < partLengthMin) return [];
  const prefix = parts.slice(1, place).join('');
  const suffix = parts.slice(place + 1).join('');
  return [{ plural, prefix, suffix, lengths, constants: [] }];
}

function hasForm(name: string, { plural, prefix, suffix, lengths, constants }: VaryingName): boolean {
  const start = `${plural}/${prefix}`;
  if (!name.startsWith(start) || !name.endsWith(suffix) || constants.includes(name)) return false;
  const part = name.slice(start.length, name.length - suffix.length);
  const isAsLong =
    part.length >= Math.max(partLengthMin, lengths[0] - lengthSlack) && part.length <= lengths[1] + lengthSlack;
  return isAsLong && !/[-.]/.test(part);
}

/** Replaces the name at the end of the second word of a text. `named` is its `plural/name`. */
function renamed(text: string, named: string, names: readonly VaryingName[]): string {
  const form = names.find((one) => hasForm(named, one));
  if (form === undefined) return text;
  const [first, place = '', ...rest] = text.split(' ');
  return [first, `${place.slice(0, place.lastIndexOf('/') + 1)}${form.prefix}*${form.suffix}`, ...rest].join(' ');
}

/** Returns a stable key with `*` for the part of its name that varies. */
export function renameKey(key: string, names: readonly VaryingName[]): string {
  return names.length === 0 ? key : renamed(key, namedAsWritten(key), names);
}

/** Returns the same for a write such as `update shop/pods/web status`. */
export function renameWrite(write: string, names: readonly VaryingName[]): string {
  return names.length === 0 ? write : renamed(write, write.split(' ')[1]?.split('/').slice(-2).join('/') ?? '', names);
}

/** Returns objects by their keys without the parts that vary. */
export function renameObjects(objects: StableObjects, names: readonly VaryingName[]): StableObjects {
  if (names.length === 0) return objects;
  return groupObjects(Object.entries(objects).map(([key, object]) => [renameKey(withoutNumber(key), names), object]));
}

/** Numbers the objects that share a name as the expected ones that they are most like. Their order says nothing. */
export function pairObjects(
  expected: StableObjects,
  actual: StableObjects,
  masked: ReadonlySet<string>,
): StableObjects {
  const paired: Record<string, JsonValue> = { ...actual };
  for (const second of Object.keys(actual).filter((key) => key.endsWith(' #2'))) {
    const name = withoutNumber(second);
    const keys = Object.keys(actual).filter((key) => withoutNumber(key) === name);
    const left = keys.map((key) => actual[key] as JsonValue);
    if (keys.length > pairedMax) continue;
    for (const key of keys.sort((a, b) => Number(b in expected) - Number(a in expected))) {
      const distances = left.map(
        (object) => compareObjects({ [key]: expected[key] ?? null }, { [key]: object }, masked)[0]?.fields.length ?? 0,
      );
      paired[key] = left.splice(distances.indexOf(Math.min(...distances)), 1)[0] as JsonValue;
    }
  }
  return paired;
}
