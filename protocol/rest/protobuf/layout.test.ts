/** The message layouts match the schema of the API. */

import { expect, test } from 'vitest';
import { resourceKinds } from '../../kubernetes/resources.ts';
import { types } from '../../kubernetes/schema/openapi-fields.ts';
import { type FieldType, layoutOf, layoutOfKind, messageNames } from './layout.ts';

/** Parts of schemas that are messages with two fields in protobuf. */
const isUnion = (name: string) => name.startsWith('JSONSchemaPropsOr');

const facts = types
  .trim()
  .split('\n')
  .map((line) => line.split(' '))
  .map(([name = '', ...fields]) => ({
    name,
    fields: fields.map((field) => /^([^:!~]+)!?~?:([^|]+)/.exec(field)).filter((match) => match !== null),
  }));

function textOf(type: FieldType): string {
  switch (type.is) {
    case 'list':
    case 'boxed':
      return `[${textOf(type.items)}]`;
    case 'map':
      return `{${textOf(type.items)}}`;
    case 'message':
      return type.name;
    default:
      return type.is;
  }
}

test('a message has the fields of its type, with the same types and unique numbers', () => {
  for (const { name, fields } of facts.filter(({ name }) => !isUnion(name))) {
    const layout = layoutOf(name);
    const found = Object.fromEntries(layout.fields.map((field) => [field.name, textOf(field.type)]));
    for (const [, field = '', type = ''] of fields) {
      // The envelope holds the kind, not the message.
      const isOutside = found[field] === undefined && (field === 'kind' || field === 'apiVersion');
      const isUnknown = type === '{any}' && found[field]?.includes('JSONSchemaPropsOr');
      if (!isOutside && !isUnknown) expect([name, field, found[field]]).toEqual([name, field, type]);
    }
    const places = layout.fields.map(({ embeddedIn, number }) => [...embeddedIn, number].join('.'));
    expect(new Set(places).size, name).toBe(places.length);
  }
});

test('every message that a field names exists', () => {
  const named = (type: FieldType): string[] =>
    'items' in type ? named(type.items) : type.is === 'message' ? [type.name] : [];
  for (const name of messageNames()) {
    for (const { type } of layoutOf(name).fields)
      for (const inner of named(type)) expect(layoutOf(inner)).toBeDefined();
  }
});

test('every served kind has a message', () => {
  for (const { group, version, kind } of resourceKinds) {
    expect(layoutOfKind(group === '' ? version : `${group}/${version}`, kind), kind).toBeDefined();
  }
});
