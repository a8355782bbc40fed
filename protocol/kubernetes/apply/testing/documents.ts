/** Random objects for property tests of merging: maps, objects, sets, lists by key, and atomic lists. */

import * as fc from 'fast-check';
import type { SchemaNode } from '../../schema/schema.ts';
import { noFields } from '../field-set.ts';
import type { WriteScope } from '../scope.ts';

const scalar = (type: 'string' | 'integer'): SchemaNode => ({ type, goType: type === 'string' ? 'string' : 'int32' });
const fields = (of: Record<string, SchemaNode>): Record<string, SchemaNode> => Object.assign(Object.create(null), of);

const item: SchemaNode = {
  type: 'object',
  goType: 'Item',
  fields: fields({
    name: scalar('string'),
    port: scalar('integer'),
    protocol: { ...scalar('string'), default: 'TCP' },
    note: scalar('string'),
    args: { type: 'array', goType: '[]string', items: scalar('string'), listType: 'atomic' },
  }),
};

/** The schema of the documents, with every type of ownership. */
export const documentSchema: SchemaNode = {
  type: 'object',
  goType: 'Document',
  fields: fields({
    text: scalar('string'),
    count: scalar('integer'),
    labels: { type: 'map', goType: 'map[string]string', items: scalar('string') },
    selector: { type: 'map', goType: 'map[string]string', items: scalar('string'), mapType: 'atomic' },
    words: { type: 'array', goType: '[]string', items: scalar('string'), listType: 'set' },
    items: { type: 'array', goType: '[]Item', items: item, listType: 'map', listMapKeys: ['name'] },
    ports: { type: 'array', goType: '[]Item', items: item, listType: 'map', listMapKeys: ['port', 'protocol'] },
    inner: { type: 'object', goType: 'Inner', fields: fields({ text: scalar('string'), one: item }) },
  }),
};

const word = fc.constantFrom('a', 'b', 'c');
const number = fc.integer({ min: 1, max: 3 });
const uniqueBy = <T>(one: fc.Arbitrary<T>, keyOf: (item: T) => unknown) =>
  fc.uniqueArray(one, { minLength: 1, maxLength: 3, selector: (item) => JSON.stringify(keyOf(item)) });

/** Makes documents with some of the fields and values from these generators. */
function documentsOf(text: fc.Arbitrary<string>, count: fc.Arbitrary<number>) {
  const filled = fc.dictionary(word, text, { minKeys: 1, maxKeys: 3, noNullPrototype: true });
  const more = { note: text, args: fc.array(text, { minLength: 1, maxLength: 1 }) };
  const one = fc.record({ name: word, ...more }, { requiredKeys: ['name'], noNullPrototype: true });
  const port = fc.record(
    { port: number, protocol: fc.constantFrom('TCP', 'UDP'), ...more },
    { requiredKeys: ['port'], noNullPrototype: true },
  );
  const fixed = fc.record({ name: text, ...more }, { requiredKeys: ['name'], noNullPrototype: true });
  return fc.record(
    {
      text,
      count,
      labels: filled,
      selector: fc.record({ a: text }, { noNullPrototype: true }),
      words: fc.uniqueArray(word, { minLength: 1, maxLength: 3 }),
      items: uniqueBy(one, ({ name }) => name),
      ports: uniqueBy(port, (given) => [given.port, given.protocol ?? 'TCP']),
      inner: fc.record({ text, one: fixed }, { requiredKeys: ['text'], noNullPrototype: true }),
    },
    { requiredKeys: [], noNullPrototype: true },
  );
}

/** Documents with any values. */
export const documents = documentsOf(word, number);

/** Documents with equal values in all fields that two of them share. */
export const agreeing = documentsOf(fc.constant('a'), fc.constant(1));

/** The scope of a write of such an object. */
export const documentScope: WriteScope = {
  apiVersion: 'test/v1',
  kind: 'Document',
  subresource: '',
  schema: documentSchema,
  reset: noFields,
  statusReset: noFields,
  schemaIn: () => undefined,
  convert: (object, from, to) => (from === to ? object : undefined),
};
