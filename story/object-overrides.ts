/** Changes fields of the objects in a story's manifests: `--set deployment/web.spec.replicas=5`. */

import type { Manifest } from '../cluster/manifests/object.ts';
import { ownField, setField } from '../protocol/copy-object.ts';
import { groupResource } from '../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import { closestWord } from '../protocol/spelling.ts';
import type { Mistake } from '../protocol/text/input-error.ts';
import { fieldOf, pathOf, type YamlPath } from './field-path.ts';
import type { ChangePlace } from './yaml-source.ts';

/** A field of an object, and its new value. */
interface ObjectOverride {
  /** `deployment/web`, or `shop/deployment/web` with a namespace. */
  readonly name: string;
  readonly path: YamlPath;
  /** Null removes the field. */
  readonly value: unknown;
  readonly place: ChangePlace;
}

/** A change of a story or of an object in its manifests. */
export interface Override {
  /** The path of the field as it is written; empty where an option is not `path=value`. */
  readonly field: string;
  /** The new value; null removes the field. */
  readonly value: unknown;
  readonly place: ChangePlace;
}

/** Returns whether a change is of an object, such as `deployment/web`, and not of a field of the story. */
export function isObjectOverride({ field }: Pick<Override, 'field'>): boolean {
  return /^[^.[=]*\//.test(field);
}

/** Finds the object and its field in a path. A name with dots stands in brackets: `deployment/[web.blue].spec`. */
function parseObjectOverride({ field, value, place }: Override): ObjectOverride | undefined {
  const [first = '', ...rest] = pathOf(field) ?? [];
  const name = String(first);
  const hasBrackets = name.endsWith('/');
  const path = hasBrackets ? rest.slice(1) : rest;
  return path.length === 0 ? undefined : { name: hasBrackets ? `${name}${rest[0]}` : name, path, value, place };
}

/** Applies the changes of objects, and adds what is wrong with them to `mistakes`. */
export class ObjectOverrides {
  readonly #overrides: ObjectOverride[] = [];
  readonly #used = new Set<ObjectOverride>();
  readonly #names = new Set<string>();
  readonly #mistakes: Mistake[];

  constructor(overrides: readonly Override[], mistakes: Mistake[]) {
    this.#mistakes = mistakes;
    for (const one of overrides) {
      const override = parseObjectOverride(one);
      if (override !== undefined) this.#overrides.push(override);
      else {
        const fix = 'give the object, a field and a value, such as --set deployment/web.spec.replicas=5';
        mistakes.push({ ...one.place, what: 'does not name a field of the object', fix });
      }
    }
  }

  /** Returns the manifest with the fields that the changes set. */
  apply(manifest: Manifest): Manifest {
    this.#names.add(nameOf(manifest));
    const overrides = this.#overrides.filter(({ name }) => isNamed(manifest, name));
    if (overrides.length === 0) return manifest;
    const object = structuredClone(manifest.object);
    const gaps: Gap[] = [];
    for (const override of overrides) {
      this.#used.add(override);
      const mistake = changeField(object, override, gaps);
      if (mistake !== undefined) this.#mistakes.push({ ...override.place, field: fieldOf(override.path), ...mistake });
    }
    for (const { list, item } of gaps) if (list.includes(item)) list.splice(list.indexOf(item), 1);
    const locate = (field: string) => {
      const override = overrides.findLast(({ path }) => isWithin(field, fieldOf(path)));
      return override?.place ?? manifest.locate(field);
    };
    return { ...manifest, object, locate };
  }

  /** Reports the changes whose object is in no manifest. */
  checkUsed(): void {
    const names = [...this.#names];
    for (const override of this.#overrides) {
      if (this.#used.has(override)) continue;
      const { place, name } = override;
      const close = closestWord(name, names);
      const fix = close === undefined ? `the objects are ${names.join(', ')}` : `did you mean "${close}"?`;
      this.#mistakes.push({ ...place, what: `no manifest defines "${name}"`, fix });
    }
  }
}

function isWithin(field: string, parent: string): boolean {
  return field === parent || field.startsWith(`${parent}.`) || field.startsWith(`${parent}[`);
}

function nameOf({ kind, object }: Manifest): string {
  return `${kind.singular}/${object.metadata.name}`;
}

/** Returns whether a manifest has this name. Its kind is written as for kubectl. */
function isNamed({ kind, object }: Manifest, name: string): boolean {
  const parts = name.split('/');
  const [word = '', objectName] = parts.slice(-2);
  const words = [kind.singular, kind.resource, groupResource(kind), ...kind.shortNames];
  const { namespace = 'default' } = object.metadata;
  const own = object.metadata.name;
  return objectName === own && words.includes(word.toLowerCase()) && (parts.length < 3 || parts[0] === namespace);
}

/** A removed item of a list. It stays until all changes are made, so that the numbers of the others do not change. */
interface Gap {
  readonly list: unknown[];
  readonly item: object;
}

/** Sets or removes a field, and makes the maps on the way to it. An item of a list is named by its number or its own name. */
function changeField(
  object: KubernetesObject,
  { path, value }: ObjectOverride,
  gaps: Gap[],
): Omit<Mistake, 'file'> | undefined {
  let at = object as unknown as Record<string | number, unknown>;
  for (const [depth, step] of path.entries()) {
    const list = Array.isArray(at) ? (at as unknown[]) : undefined;
    const key = list === undefined ? step : placeOf(list, step);
    if (key === undefined) {
      const field = fieldOf(path.slice(0, depth));
      return { what: `${field} has no item ${step}`, fix: `it has ${describeItems(list ?? [])}` };
    }
    if (value === null && !Object.hasOwn(at, key)) {
      return { what: 'there is no such field to remove', fix: 'check the path: null removes an existing field' };
    }
    if (depth === path.length - 1) {
      if (value !== null) setField(at, String(key), value);
      else if (list === undefined) delete at[key];
      else {
        const item = {};
        list[Number(key)] = item;
        gaps.push({ list, item });
      }
    } else {
      setField(at, String(key), ownField(at, String(key)) ?? (typeof path[depth + 1] === 'number' ? [] : {}));
      if (typeof at[key] !== 'object') {
        return { what: `${fieldOf(path.slice(0, depth + 1))} has no fields`, fix: 'set the field itself' };
      }
      at = at[key] as typeof at;
    }
  }
  return undefined;
}

/** Returns the place of an item; a number may also name the next new one. */
function placeOf(list: readonly unknown[], step: string | number): number | undefined {
  if (typeof step === 'number') return step <= list.length ? step : undefined;
  const place = list.findIndex((item) => (item as { name?: unknown } | null)?.name === step);
  return place < 0 ? undefined : place;
}

function describeItems(list: readonly unknown[]): string {
  const names = list.map((item, i) => (item as { name?: unknown } | null)?.name ?? i);
  return names.length === 0 ? 'none: start with 0' : names.join(', ');
}
