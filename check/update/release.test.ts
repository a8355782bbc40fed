/** What belongs to a release, and what its pods need. */

import { expect, test } from 'vitest';
import type { Deployer } from '../setup/deployer.ts';
import { dataKeysOf, isTask, mention, needsOf, orderedPartsOf, readRelease } from './release.ts';
import {
  argo,
  configMap,
  early,
  flux,
  helm,
  inputOf,
  job,
  kubectl,
  needingConfig,
  needingProvider,
  objectOf,
  releaseOf,
  shortIdOf,
  withCertificate,
  withConfig,
  withProvider,
} from './testing/small-releases.ts';

test.each<[string, Deployer, string[], string[]]>([
  ['Helm has hooks', helm, [], ['configmap/a']],
  ['Argo CD has hooks', argo, [], ['configmap/a']],
  ['kubectl applies a hook like any object', kubectl, ['configmap/a'], []],
  ['so does Flux', flux, ['configmap/a'], []],
])('%s', (_, deployer, objects, hooks) => {
  const release = releaseOf(withConfig('a', early), deployer);
  expect([...release.objects.values()].map(shortIdOf).sort()).toEqual([...objects, 'deployment/web', 'service/web']);
  expect(release.hooks.map(shortIdOf)).toEqual(hooks);
});

test('a placeholder is no part of a release', () => {
  expect([...releaseOf(needingConfig('a')).objects.keys()].sort()).toEqual([
    'default/deployment/web',
    'default/service/web',
  ]);
});

test.each<[string, string[], string, number]>([
  ['kubectl applies plain files', [], 'kubectl apply', 0],
  ['Helm deploys a chart', ['all.yaml'], 'Helm', 0],
  ['files beside a chart are its neighbours', ['chart'], 'Helm', 2],
])('by default, %s', (_, charts, tool, neighbours) => {
  const release = readRelease({
    ...inputOf(),
    deployer: undefined,
    release: { hooks: [], unplayed: [], overwritten: [], charts, rendered: [], varyingNames: new Map() },
  });
  expect([release.deployer.tool, release.neighbours.size]).toEqual([tool, neighbours]);
});

test('a Certificate generates its Secret, and an unrelated resource generates nothing', () => {
  expect(releaseOf(withCertificate('tls')).generated).toEqual([{ kind: 'Secret', name: 'tls', namespace: 'default' }]);
  expect(releaseOf({ monitor: objectOf('Dashboard', 'tls', { apiVersion: 'example.com/v1' }) }).generated).toEqual([]);
});

test('a Secret that is a hook loses its values', () => {
  const { release } = inputOf({ secret: objectOf('Secret', 'login', { stringData: { password: 'hunter2' } }, early) });
  const text = JSON.stringify(orderedPartsOf(release));
  expect(text).toContain('password');
  expect(text).not.toContain('hunter2');
  expect(text).not.toContain(btoa('hunter2'));
});

test('a deployment also depends on hooks and repeated names', () => {
  const { release } = inputOf({
    hook: job('migrate', early),
    a: configMap('a'),
    copy: configMap('a'),
    ...withCertificate('tls'),
  });
  expect(orderedPartsOf(release)).toMatchObject([{ kind: 'Job' }, [expect.stringContaining('configmap/a'), true]]);
  expect(orderedPartsOf(undefined)).toEqual([]);
});

test.each([
  ['a Job', true, job('a')],
  ['a pod that is a hook', true, objectOf('Pod', 'a', {}, early)],
  ['another pod', false, objectOf('Pod', 'a')],
  ['another hook', false, configMap('a', early)],
])('%s runs to its end: %s', (_, ends, object) => {
  expect(isTask({ object })).toBe(ends);
});

const volumeMounts = [
  { name: 'other', mountPath: '/other' },
  { name: 'data', mountPath: '/data' },
];
const volumes = [{ name: 'data', secret: { secretName: 'a' } }];

test.each<[string, object, object, string[]]>([
  [
    'a ConfigMap that it reads',
    { envFrom: [{ configMapRef: { name: 'a', optional: false } }] },
    {},
    ['the ConfigMap a'],
  ],
  ['no optional ConfigMap', { envFrom: [{ configMapRef: { name: 'a', optional: true } }] }, {}, []],
  ['its ServiceAccount', {}, { serviceAccountName: 'a' }, ['the ServiceAccount a']],
  ['no pull secret', {}, { imagePullSecrets: [{ name: 'a' }] }, []],
  ['a volume that it mounts', { volumeMounts }, { volumes }, ['the Secret a']],
  [
    'a volume that an init container mounts',
    {},
    { volumes, initContainers: [{ name: 'init', volumeMounts }] },
    ['the Secret a'],
  ],
  ['no volume that nothing mounts', { volumeMounts: volumeMounts.slice(0, 1) }, { volumes }, []],
  [
    'its SecretProviderClass, but not the driver',
    { volumeMounts },
    { volumes: needingProvider('a')['pod.spec.volumes'] },
    ['the SecretProviderClass a'],
  ],
])('a pod needs %s', (_, container, pod, needs) => {
  expect(needsOf({ object: job('task', {}, container, pod) }).map(mention)).toEqual(needs);
});

test('the keys of a ConfigMap include the binary ones', () => {
  expect(dataKeysOf({ object: objectOf('ConfigMap', 'a', { data: { A: '' }, binaryData: { B: '' } }) })).toEqual([
    'A',
    'B',
  ]);
});

test('a SecretProviderClass is part of a release under its own kind and name', () => {
  const { objects } = releaseOf({ ...withProvider('a'), 'provider.metadata.namespace': 'shop' });
  expect(objects.get('shop/secretproviderclass/a')?.kind).toMatchObject({
    kind: 'SecretProviderClass',
    namespaced: true,
  });
});
