/** A format that Kubernetes does not know checks nothing, so it gets a warning. */

import { expect, test } from 'vitest';
import type { CustomResourceDefinition } from '../../custom-resources/definition.ts';
import { formatCheck } from '../../custom-resources/schema/formats.ts';
import { cronTabs } from '../../custom-resources/testing/definitions.ts';
import { formatWarnings } from './format-warnings.ts';

function withFields(properties: object): CustomResourceDefinition {
  const schema = { openAPIV3Schema: { type: 'object', properties } };
  const versions = ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema }));
  return cronTabs({ versions }) as CustomResourceDefinition;
}

test.each([
  ['string', 'date-time', []],
  ['string', 'k8s-short-name', []],
  ['integer', 'int64', []],
  ['number', 'double', []],
  ['string', 'url', ['unrecognized format "url"']],
  ['integer', 'uint32', ['unrecognized format "uint32"']],
  ['object', 'uuid', ['unrecognized format "uuid"']],
])('the type %s with the format %s, in a list', (type, format, warnings) => {
  expect(formatWarnings(withFields({ list: { type: 'array', items: { type, format } } }), undefined)).toEqual(warnings);
});

test('an update warns only about new formats', () => {
  const link = { type: 'string', format: 'url' };
  const changed = withFields({ link, size: { type: 'string', format: 'quantity' } });
  expect(formatWarnings(changed, withFields({ link }))).toEqual(['unrecognized format "quantity"']);
});

test('the formats of names are checked', () => {
  const names = ['web', 'web.example.com', 'Web'];
  expect(names.map((name) => formatCheck('k8s-short-name')?.(name))).toEqual([true, false, false]);
  expect(names.map((name) => formatCheck('k8s-long-name')?.(name))).toEqual([true, true, false]);
});
