/** Properties of pruning, defaulting and validation that hold for all schemas and values. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyDefaults } from '../coerce.ts';
import type { StructuralSchema } from '../structural-schema.ts';
import { prune, pruneNulls } from './prune.ts';
import { valueErrors } from './values.ts';

const names = ['a', 'b', 'c', '__proto__', 'constructor', 'metadata'];
const name = fc.constantFrom(...names);

const schemas = fc.letrec<{ schema: StructuralSchema }>((tie) => ({
  schema: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    fc.record(
      {
        type: fc.constantFrom('string', 'integer', 'boolean', 'number'),
        nullable: fc.boolean(),
        default: fc.constantFrom('x', 1, true),
      },
      { requiredKeys: ['type'] },
    ),
    fc.record(
      {
        type: fc.constant('object'),
        properties: fc.dictionary(name, tie('schema'), { maxKeys: 3 }),
        'x-kubernetes-preserve-unknown-fields': fc.boolean(),
        'x-kubernetes-embedded-resource': fc.boolean(),
        default: fc.dictionary(name, fc.constantFrom(1, 'x'), { maxKeys: 2 }),
        required: fc.array(name, { maxLength: 2 }),
        nullable: fc.boolean(),
      },
      { requiredKeys: ['type'] },
    ),
    fc.record({ type: fc.constant('object'), additionalProperties: fc.oneof(fc.boolean(), tie('schema')) }),
    fc.record({ type: fc.constant('array'), items: tie('schema') }),
  ) as fc.Arbitrary<StructuralSchema>,
})).schema;

const values = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<unknown>(null, 1, 1.5, 'x', '', true),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(name, tie('value'), { maxKeys: 3 }),
  ),
})).value;

const frozen = (value: unknown): unknown => {
  if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) frozen(inner);
  return Object.freeze(value);
};

const both = async (check: (value: unknown, schema: StructuralSchema) => void) =>
  await fc.assert(
    fc.property(values, schemas, (value, schema) => check(frozen(value), schema)),
    { numRuns: 500 },
  );

describe('for any schema and value', () => {
  it('pruning removes nothing more the second time, and reports each removed field', async () => {
    await both((value, schema) => {
      const unknown: string[] = [];
      const once = prune(value, schema, false, unknown);
      expect(prune(once, schema, false)).toEqual(once);
      if (unknown.length === 0) expect(once).toBe(value);
    });
  });

  it('defaulting adds nothing more the second time, and changes no existing values', async () => {
    await both((value, schema) => {
      const once = applyDefaults(pruneNulls(value, schema), schema);
      expect(applyDefaults(once, schema)).toEqual(once);
      expect(applyDefaults(pruneNulls(once, schema), schema)).toEqual(once);
    });
  });

  it('a pruned value with defaults does not change again', async () => {
    await both((value, schema) => {
      const form = (one: unknown) => applyDefaults(pruneNulls(prune(one, schema, false), schema), schema);
      const settled = prune(form(value), schema, false);
      expect(form(settled)).toEqual(settled);
    });
  });

  it('validation has a result, and finds no errors in an unchanged value', async () => {
    await both((value, schema) => {
      expect(Array.isArray(valueErrors(value, schema))).toBe(true);
      if (value !== null) expect(valueErrors(value, schema, '', structuredClone(value))).toEqual([]);
    });
  });
});
