/** An import writes no value of a Secret, and says what else may be confidential. */

import { describe, expect, test } from 'vitest';
import { type ObjectVersion, SkippedObjects } from './recording.ts';
import { describeConfidential, withoutNestedSecrets, withoutSecrets } from './secrets.ts';

const objectOf = (kind: string, fields: object = {}, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'db', ...metadata },
  ...fields,
});
const values = { data: { key: 'hush' } };
const blanks = { data: { key: '' } };
const secret = objectOf('Secret', values);
const blank = objectOf('Secret', blanks);
const account = { 'kubernetes.io/service-account.name': 'web' };

test.each<[string, unknown, unknown]>([
  ['data', secret, blank],
  ['stringData', objectOf('Secret', { stringData: values.data }), blank],
  [
    'labels, annotations and unknown fields',
    objectOf('Secret', { ...values, copy: 'hush' }, { labels: values.data, annotations: values.data }),
    blank,
  ],
  [
    'all but what the API server needs',
    objectOf(
      'Secret',
      { ...values, type: 'Opaque', immutable: true },
      { namespace: 'shop', annotations: { ...account, copy: 'hush' } },
    ),
    objectOf('Secret', { ...blanks, type: 'Opaque', immutable: true }, { namespace: 'shop', annotations: account }),
  ],
  [
    'values that must not be empty',
    objectOf('Secret', { data: { '.dockerconfigjson': 'hush', DB_PASSWORD: 'hush' } }),
    objectOf('Secret', { data: { '.dockerconfigjson': btoa('{}'), DB_PASSWORD: btoa('placeholder') } }),
  ],
  ['a release of Helm 3', objectOf('ConfigMap', values, { labels: { owner: 'helm' } }), objectOf('ConfigMap', blanks)],
  [
    'a release of Helm 2',
    objectOf('ConfigMap', values, { labels: { OWNER: 'TILLER' } }),
    objectOf('ConfigMap', blanks),
  ],
  ['a step that applies a Secret', { story: [{ apply: [secret] }] }, { story: [{ apply: [blank] }] }],
  [
    'a patch, which still removes its keys',
    { patch: { 'secret/db': { data: { key: 'hush', old: null } } } },
    { patch: { 'secret/db': { data: { key: '', old: null } } } },
  ],
  [
    'a step that labels a Secret',
    { label: { 'secret/db': { key: 'hush', old: null } } },
    { label: { 'secret/db': { key: '', old: null } } },
  ],
])('blanks %s', (_, given, written) => {
  expect(withoutNestedSecrets(given)).toStrictEqual(written);
});

test.each<[string, unknown]>([
  ['a ConfigMap', objectOf('ConfigMap', values, { labels: { owner: 'team' } })],
  ['a pod with the label of Helm', objectOf('Pod', { spec: {} }, { labels: { owner: 'helm' } })],
  ['a reference to a Secret', { certificateRefs: [{ kind: 'Secret', name: 'db' }] }],
  ['the patch of another kind', { patch: { 'configmap/db': values } }],
  ['another step about a Secret', { expect: { 'secret/db': { exists: true } } }],
])('keeps %s', (_, given) => {
  expect(withoutNestedSecrets(given)).toStrictEqual(given);
});

describe('the versions of a recording', () => {
  const versionOf = (key: string, object?: object, isByCluster?: boolean) =>
    ({ key, object, isByCluster }) as ObjectVersion;

  test('lose the values of all Secrets, and nothing else', () => {
    const settings = objectOf('ConfigMap', values);
    const versions = [versionOf('a', secret), versionOf('a', secret, true), versionOf('a'), versionOf('b', settings)];
    expect(withoutSecrets(versions, new SkippedObjects()).map(({ object }) => object)).toEqual([
      blank,
      blank,
      undefined,
      settings,
    ]);
  });

  test.each<[string, ObjectVersion[], string[]]>([
    ['each Secret once', [versionOf('a', secret), versionOf('a', secret), versionOf('b', secret)], ['2 Secret values']],
    ['none that the cluster has made', [versionOf('a', secret, true)], []],
    ['no empty one', [versionOf('a', objectOf('Secret'))], []],
  ])('count %s', (_, versions, counts) => {
    const skipped = new SkippedObjects();
    withoutSecrets(versions, skipped);
    expect(skipped.lines.map((line) => line.split(':')[0])).toEqual(counts);
  });
});

const podWith = (container: object, name = 'web') => objectOf('Pod', { spec: { containers: [container] } }, { name });
const copied = (parts: string) => `copied unchanged, and may be confidential: ${parts}`;

test.each<[string, unknown, string[]]>([
  [
    'variables',
    podWith({
      env: [
        { name: 'PORT', value: '80' },
        { name: 'API_TOKEN', value: 'hush' },
      ],
    }),
    [copied('environment variables of 1 object'), 'named like credentials: API_TOKEN'],
  ],
  ['a variable without a literal value', podWith({ env: [{ name: 'API_TOKEN', valueFrom: {} }] }), []],
  [
    'commands, by object',
    [podWith({ command: ['a'], args: ['b'] }), podWith({ args: ['c'] }, 'db')],
    [copied('commands of 2 objects')],
  ],
  [
    'a ConfigMap',
    objectOf('ConfigMap', { data: { host: 'db', password: '' } }),
    [copied('ConfigMap data of 1 object')],
  ],
  [
    'a custom resource',
    objectOf('Database', { apiVersion: 'example.com/v1', spec: { password: 'hush' }, status: { token: 'set' } }),
    [copied('custom fields of 1 object'), 'named like credentials: password'],
  ],
  ['a patch', { patch: { 'configmap/db': values } }, [copied('ConfigMap data of 1 object')]],
  ['Secrets, which are blanked', [secret, { patch: { 'secret/db': { data: { password: 'x' } } } }], []],
  [
    'settings that belong to no object',
    { cluster: { args: ['a'], metadata: {}, seed: null }, 'configmap/db': values },
    [],
  ],
])('the warning about %s', (_, written, lines) => {
  expect(describeConfidential(written)).toEqual(lines);
});
