/** Which objects count as the same, and which of their fields differ. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { readApplication } from '../sources/read-application.ts';
import { formatPath } from '../update/changed-paths.ts';
import { diffObjects, mayBeRandom, objectIdOf } from './object-diff.ts';

function changesOf(...sides: [object[], object[]]) {
  const [base = [], head = []] = sides.map((objects) => {
    const files = filesInMemory({ 'a.yaml': objects.map((one) => `---\n${JSON.stringify(one)}\n`).join('') });
    return readApplication(['a.yaml'], { files }).release?.rendered;
  });
  return diffObjects(base, head);
}

const object = (apiVersion: string, kind: string, more: object = {}, metadata: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name: 'a', ...metadata },
  ...more,
});
const thing = (spec: object = {}, metadata?: object) => object('example.com/v1', 'Thing', { spec }, metadata);
const serviceIn = (namespace: string) => object('v1', 'Service', { spec: { ports: [{ port: 80 }] } }, { namespace });
const secret = (more: object) => object('v1', 'Secret', more);
const encrypted = (mac: string) => secret({ data: { A: `ENC[${mac}]` }, sops: { mac } });
const id = 'default/thing.example.com/a';

test.each<[string, object[], object[], string[]]>([
  ['the same objects in another order', [thing(), serviceIn('a')], [serviceIn('a'), thing()], []],
  ['a field', [thing({ a: [{ b: 1, c: 1 }] })], [thing({ a: [{ b: 2, c: 1 }] })], [`changed ${id} spec.a[0].b`]],
  ['a longer list', [thing({ a: [1] })], [thing({ a: [1, 2] })], [`changed ${id} spec.a`]],
  ['an empty map', [thing()], [thing({ selector: {} })], [`changed ${id} spec.selector`]],
  ['a key with dots', [thing()], [thing({}, { labels: { 'a.b/c': 'd' } })], [`changed ${id} metadata.labels[a.b/c]`]],
  ['a version', [thing()], [{ ...thing(), apiVersion: 'example.com/v2' }], [`changed ${id} apiVersion`]],
  [
    'a group',
    [thing()],
    [{ ...thing(), apiVersion: 'example.org/v1' }],
    [`deleted ${id}`, 'added default/thing.example.org/a'],
  ],
  ['a namespace', [serviceIn('a')], [serviceIn('b')], ['deleted a/service/a', 'added b/service/a']],
  [
    'only the guess for a namespace',
    [thing(), serviceIn('a')],
    [thing(), serviceIn('a'), serviceIn('b')],
    ['added b/service/a'],
  ],
  ['a status', [thing()], [{ ...thing(), status: { a: 1 } }], []],
  ['a generated certificate', [thing({ caBundle: 'a' })], [thing({ caBundle: 'b' })], []],
  ['an encrypted value', [encrypted('a')], [encrypted('b')], ['changed default/secret/a sops']],
  [
    'a Job without a fixed name',
    [],
    [{ apiVersion: 'batch/v1', kind: 'Job', metadata: { generateName: 'a-' } }],
    ['added default/job/a-'],
  ],
  [
    'a kind that is no longer served',
    [object('policy/v1beta1', 'PodSecurityPolicy')],
    [],
    ['deleted default/podsecuritypolicy/a'],
  ],
])('%s', (_, base, head, expected) => {
  const lines = changesOf(base, head).map((one) =>
    [one.action, objectIdOf(one.subject), ...(one.action === 'changed' ? one.paths.map(formatPath) : [])].join(' '),
  );
  expect(lines).toEqual(expected);
});

test.each<[string, object, object, boolean]>([
  ['the value of a Secret', secret({ stringData: { A: 'a' } }), secret({ stringData: { A: 'b' } }), true],
  ['its type', secret({ type: 'a' }), secret({ type: 'b' }), false],
  ['a checksum', thing({ 'checksum/secret': 'a' }), thing({ 'checksum/secret': 'b' }), true],
  ['the data of another kind', { ...thing(), data: 1 }, { ...thing(), data: 2 }, false],
])('%s may be random: %j', (_, before, after, expected) => {
  expect(changesOf([before], [after]).map(mayBeRandom)).toEqual([expected]);
});
