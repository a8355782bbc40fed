/** Random objects of any kind: a valid example with a few changes. Most are nearly valid, as people write them. */

import * as fc from 'fast-check';
import { apiVersionOf, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import { type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { exampleObject } from './example-objects.ts';
import { keysFor, numbersFor, portions, quantities, textsFor, times } from './field-values.ts';

type Fields = Record<string, unknown>;

/** Makes random objects of a kind. */
export function randomObjectsOf(kind: ResourceKind): fc.Arbitrary<KubernetesObject> {
  return fc
    .tuple(fc.integer(), fc.integer({ min: 0, max: 5 }))
    .map(([seed, changes]) => new RandomObject(seed).changed(kind, exampleObject(kind), changes));
}

/** Makes an object of a kind, and a random update of it. */
export function randomUpdatesOf(
  kind: ResourceKind,
): fc.Arbitrary<{ readonly old: KubernetesObject; readonly object: KubernetesObject }> {
  return fc
    .tuple(fc.integer(), fc.integer({ min: 0, max: 2 }), fc.integer({ min: 0, max: 3 }))
    .map(([seed, before, changes]) => {
      const random = new RandomObject(seed);
      const old = random.changed(kind, exampleObject(kind), before);
      return { old, object: random.changed(kind, old, changes) };
    });
}

/** Returns whether a field is changed. Others belong to the request, or are written by the server alone. */
function isChangeable(field: string, { name }: SchemaNode, depth: number): boolean {
  if (depth === 0) return !['apiVersion', 'kind', 'metadata'].includes(field);
  return depth > 1 || name !== 'ObjectMeta' || changedMetadata.includes(field);
}

const changedMetadata = ['annotations', 'finalizers', 'labels', 'ownerReferences'];

/** Changes one object at random places. */
class RandomObject {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  changed(kind: ResourceKind, object: KubernetesObject, changes: number): KubernetesObject {
    const schema = schemaOf(apiVersionOf(kind), kind.kind);
    const copy = structuredClone(object);
    if (schema !== undefined) for (let i = 0; i < changes; i++) this.#changeIn(copy as unknown as Fields, schema, 0);
    return copy;
  }

  /** Returns a whole number from 0 up to before `end` (mulberry32). */
  #below(end: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % end;
  }

  #oneOf<T>(values: readonly T[]): T {
    // The first values are the valid ones, so they come more often.
    const place = Math.min(this.#below(values.length), this.#below(values.length));
    return values[place] as T;
  }

  /** Changes a field of an object, or something below it. */
  #changeIn(object: Fields, schema: SchemaNode, depth: number): void {
    const names = Object.keys(schema.fields ?? {}).filter((name) => isChangeable(name, schema, depth));
    if (names.length === 0) return;
    const inner = Object.keys(object).filter(
      (name) => typeof object[name] === 'object' && (depth > 0 || name !== 'metadata' || this.#below(6) === 0),
    );
    if (inner.length > 0 && this.#below(10) < (depth === 0 ? 9 : 6)) {
      const name = this.#pick(inner);
      if (this.#enter(object[name], schema.fields?.[name] as SchemaNode, depth, name, schema.name ?? '')) return;
    }
    const name = this.#pick(names);
    if (name in object && this.#below(3) === 0) delete object[name];
    else object[name] = this.#valueOf(schema.fields?.[name] as SchemaNode, schema.name ?? '', name, 0);
  }

  #pick(names: readonly string[]): string {
    return names[this.#below(names.length)] as string;
  }

  /** Changes something in a value. Returns false if there is nothing in it. */
  #enter(value: unknown, schema: SchemaNode, depth: number, name: string, owner: string): boolean {
    if (schema.type === 'object') {
      this.#changeIn(value as Fields, schema, depth + 1);
      return true;
    }
    if (schema.type !== 'array' || !Array.isArray(value) || value.length === 0) return false;
    const place = this.#below(value.length + 1);
    const items = schema.items as SchemaNode;
    if (place === value.length) value.push(this.#valueOf(items, owner, name, 1));
    else if (items.type === 'object') this.#changeIn(value[place] as Fields, items, depth + 1);
    else value[place] = this.#valueOf(items, owner, name, 1);
    return true;
  }

  #valueOf(schema: SchemaNode, owner: string, name: string, depth: number): unknown {
    const items = schema.items as SchemaNode;
    switch (schema.type) {
      case 'object':
        return this.#objectOf(schema, depth);
      case 'array':
        return Array.from({ length: this.#oneOf([1, 2, 0]) }, () => this.#valueOf(items, owner, name, depth + 1));
      case 'map':
        return Object.fromEntries(
          Array.from({ length: this.#oneOf([1, 2, 0]) }, () => [
            this.#oneOf(keysFor(items.type)),
            this.#valueOf(items, owner, name, depth + 1),
          ]),
        );
      case 'boolean':
        return this.#below(2) === 0;
      case 'integer':
      case 'number':
        return this.#oneOf(numbersFor(name));
      case 'intOrString':
        return this.#oneOf(portions);
      case 'quantity':
        return this.#oneOf(quantities);
      case 'time':
        return this.#oneOf(schema.format === 'micro' ? times.slice(1) : times);
      case 'any':
        return this.#oneOf([{ a: 1 }, 'a', 1]);
      default:
        return schema.format === 'bytes' ? this.#oneOf(['YQ==', '', 'LS0t']) : this.#oneOf(textsFor(owner, name));
    }
  }

  /** Makes an object with most of its required fields, and one or two others. */
  #objectOf(schema: SchemaNode, depth: number): Fields {
    const object: Fields = {};
    const { required = [], fields = {} } = schema;
    const others = Object.keys(fields).filter((name) => !required.includes(name));
    const chosen = required.filter(() => this.#below(12) > 0);
    if (depth < 6 && others.length > 0) {
      for (let i = this.#oneOf([1, 2, 0, 3]); i > 0; i--) chosen.push(this.#pick(others));
    }
    for (const name of chosen)
      object[name] = this.#valueOf(fields[name] as SchemaNode, schema.name ?? '', name, depth + 1);
    return object;
  }
}
