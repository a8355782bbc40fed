/** Properties of the strategies of all kinds. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { KubernetesObject } from '../../objects.ts';
import { decodeObject } from '../decoding/decode.ts';
import { apiVersionOf, extensionKinds, groupResource, storedKinds } from '../resources.ts';
import { type SchemaNode, schemaOf } from '../schema/schema.ts';
import { strategyOf } from './registry.ts';

/** Generates any value that the schema allows, with any of its fields missing. */
function anyValue(node: SchemaNode, depth: number): fc.Arbitrary<unknown> {
  switch (node.type) {
    case 'object': {
      const fields = Object.entries(node.fields ?? {}).filter(([, field]) => depth > 0 || field.fields === undefined);
      const chosen = Object.fromEntries(fields.map(([name, field]) => [name, anyValue(field, depth - 1)]));
      return fc.record(chosen, { requiredKeys: [] });
    }
    case 'array':
      // The schemas in CustomResourceDefinitions are recursive.
      if (depth < -1) return fc.constant([]);
      return fc.array(anyValue(node.items as SchemaNode, depth - 1), { maxLength: depth > 0 ? 2 : 0 });
    case 'map':
      if (depth < -1) return fc.constant({});
      return fc.dictionary(anyWord, anyValue(node.items as SchemaNode, depth - 1), { maxKeys: 2 });
    case 'integer':
      return fc.constantFrom(-1, 0, 1, 80, 70_000);
    case 'number':
      return fc.constantFrom(-1, 0, 0.5);
    case 'boolean':
      return fc.boolean();
    case 'quantity':
      return fc.constantFrom('0', '-1', '100m', '1Gi', '0.5');
    case 'intOrString':
      return fc.constantFrom<unknown>(0, 1, '25%', '200%', 'http', '');
    case 'time':
      return fc.constant('2024-05-01T12:00:00Z');
    case 'any':
      return fc.constant({});
    default:
      return anyWord;
  }
}

const words = [
  '',
  'a',
  'UPPER',
  'a.b/c',
  'web',
  'Always',
  'RollingUpdate',
  'TCP',
  '10.0.0.1',
  'None',
  '* * * * *',
  'cpu',
  '..',
];
const anyWord = fc.constantFrom(...words);

function anyObject(apiVersion: string, kind: string, isNamespaced: boolean): fc.Arbitrary<KubernetesObject> {
  const metadata = {
    name: 'a',
    uid: 'u',
    resourceVersion: '1',
    ...(isNamespaced && { namespace: 'default' }),
  };
  return anyValue(schemaOf(apiVersion, kind) as SchemaNode, 6).map((body) => ({
    ...(body as object),
    apiVersion,
    kind,
    metadata,
  }));
}

function deepFreeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    Object.values(value).forEach(deepFreeze);
  }
  return value;
}

const numRuns = 30;

describe('every kind', () => {
  for (const kind of [...storedKinds, ...extensionKinds]) {
    const strategy = strategyOf(groupResource(kind));
    const objects = anyObject(apiVersionOf(kind), kind.kind, kind.namespaced).map(deepFreeze);

    it(`${kind.kind}: accepts all values of its schema without an exception, and never modifies its input`, async () => {
      await fc.assert(
        fc.property(objects, objects, (input, otherInput) => {
          const object = deepFreeze(strategy.prepareForCreate(strategy.applyDefaults(decodeObject(input).object)));
          const old = deepFreeze(strategy.prepareForCreate(strategy.applyDefaults(decodeObject(otherInput).object)));
          strategy.validateCreate(object);
          const updated = deepFreeze(strategy.prepareForUpdate(strategy.applyDefaults(object), old));
          strategy.validateUpdate(updated, old);
          strategy.validateStatusUpdate(strategy.prepareForStatusUpdate(object, old), old);
        }),
        { numRuns },
      );
    });

    it(`${kind.kind}: an update without changes returns the same object and causes no errors`, async () => {
      await fc.assert(
        fc.property(objects, (input) => {
          const stored = strategy.prepareForCreate(strategy.applyDefaults(decodeObject(input).object));
          const again = strategy.prepareForUpdate(strategy.applyDefaults(decodeObject(stored).object), stored);
          expect(again).toEqual(stored);
          const refused = strategy.validateUpdate(again, stored).map(({ detail }) => detail);
          expect(refused).not.toContain('field is immutable');
          expect(refused).not.toContain('may not change once set');
          expect(refused.filter((detail) => detail.includes('may not change fields'))).toEqual([]);
        }),
        { numRuns },
      );
    });
  }

  it('is looked up by its resource, and an unknown resource throws an error with its name', () => {
    expect(() => strategyOf('wishes')).toThrow('the resource "wishes" is not served');
  });
});
