/** An explanation names the fields that an edit has changed, and no value of a Secret. */

import { expect, test } from 'vitest';
import { changedFields, describeFields, isMeant } from './changed-fields.ts';

function described(kind: string, before: object, after: object): string {
  const object = { apiVersion: 'v1', kind, metadata: { name: 'web' } };
  return describeFields(object, changedFields({ ...object, ...before }, { ...object, ...after }));
}

const four = { a: '1', b: '2', c: '3', d: '4' };

test.each<[object | undefined, object | undefined, string, string]>([
  [{ key: 'old' }, { key: 'new' }, 'data.key from old to new', 'data.key'],
  [{}, { key: 'new' }, 'data.key set to new', 'data.key'],
  [undefined, { key: 'new' }, 'data.key set to new', 'data.key'],
  [{ key: 'old' }, undefined, 'data.key removed', 'data.key removed'],
  [undefined, four, 'data added', 'data added'],
])('data that changes from %j to %j has its values shown, except in a Secret', (before, after, shown, withheld) => {
  expect(described('ConfigMap', { data: before }, { data: after })).toBe(shown);
  expect(described('Secret', { data: before }, { data: after })).toBe(withheld);
});

const container = (fields: object) => ({ spec: { template: { spec: { containers: [{ name: 'app', ...fields }] } } } });
const lastApplied = { 'kubectl.kubernetes.io/last-applied-configuration': '{}' };

test.each<[string, object, object, string]>([
  ['a number', { spec: { replicas: 2 } }, { spec: { replicas: 0 } }, 'replicas from 2 to 0'],
  ['a field of a container', container({ image: 'a' }), container({ image: 'b' }), 'image from a to b'],
  [
    'a command, as one value',
    container({}),
    container({ args: ['-c', 'x'], command: ['sh', '-e'] }),
    'args set to "-c x", command set to "sh -e"',
  ],
  [
    'a new item, without its name again',
    container({ env: [] }),
    container({ env: [{ name: 'A', value: 'A' }] }),
    'env[A].value set to A',
  ],
  ['an empty part', { spec: {} }, { spec: { selector: {} } }, 'selector set to {}'],
  ['three fields of a new part', {}, { spec: { a: 1, b: 2, c: 3 } }, 'a set to 1, b set to 2, c set to 3'],
  ['more fields', { spec: {} }, { spec: four }, 'a set to 1, b set to 2, c set to 3, and 1 more'],
  ['a file, without its lines', { data: {} }, { data: { conf: 'a\nb' } }, 'data.conf'],
  ['a value of 60 characters', {}, { a: 'x'.repeat(60) }, `a set to ${'x'.repeat(60)}`],
  ['the beginning of a longer one', {}, { a: 'x'.repeat(61) }, `a set to ${'x'.repeat(59)}…`],
  [
    'nothing that the cluster or kubectl writes',
    { metadata: { annotations: {} } },
    { metadata: { annotations: lastApplied, generation: 2 }, status: { replicas: 1 } },
    '',
  ],
])('names %s', (_, before, after, text) => {
  expect(described('Deployment', before, after)).toBe(text);
});

test.each([
  ['', 'spec.replicas', true],
  ['', 'metadata.labels.app', false],
  ['spec.template', 'spec.template.spec.nodeName', true],
  ['spec.nodeSelector', 'spec.template.spec.nodeSelector.zone', true],
  ['spec.containers[].image', 'spec.template.spec.initContainers[setup].image', true],
  ['spec.containers[].image', 'spec.containers[app].imagePullPolicy', false],
  ['spec.containers[app].image', 'spec.template.spec.containers[app].image', true],
  ['spec.containers[app].image', 'spec.containers[log].image', false],
])('the input "%s" means %s: %s', (field, path, expected) => {
  expect(isMeant({ field }, { path, one: 1, other: 2 })).toBe(expected);
});
