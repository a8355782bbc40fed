/** Which changes the API server or Helm refuses. */

import { describe, expect, test } from 'vitest';
import { type Deployer, deployerOf, withHelmDefaults } from '../setup/deployer.ts';
import type { VaryingName } from '../sources/varying-names.ts';
import { findRefusals } from './refusals.ts';
import {
  argo,
  configMap,
  type Edits,
  early,
  flux,
  helm,
  inputOf,
  job,
  newImage,
  newSelector,
  noRefusals,
  objectOf,
  onlyCreated,
  releaseOf,
  stateful,
  transient,
  withClaim,
  withProvider,
} from './testing/small-releases.ts';

function refusalsOf(base: Edits, change: Edits, deployer = helm) {
  const head = { ...base, ...change };
  return findRefusals(releaseOf(base, deployer), releaseOf(head, deployer), [
    ...inputOf(base).manifests,
    ...inputOf(head).manifests,
  ]);
}

const withJob = { job: job('migrate') };
const changedJob = { 'job.spec.template.spec.containers.0.env': [{ name: 'PASSWORD', value: 'hunter2' }] };
const defaultStrategy = { 'web.spec.strategy': null };
const recreate = { 'web.spec.strategy': { type: 'Recreate' } };
const onNodePort = (name: string) => ({
  [name]: objectOf('Service', name, { spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] } }),
});
const priority = (value: number) => ({
  priority: objectOf('PriorityClass', 'high', { apiVersion: 'scheduling.k8s.io/v1', value }),
});

test.each<[string, Edits, Edits, string, string, Deployer?]>([
  ['a new selector', {}, newSelector, 'spec.selector', 'add a Deployment with a new name'],
  ['a new serviceName', stateful, { 'web.spec.serviceName': 'other' }, 'spec', '--cascade=orphan'],
  ['Recreate with server-side apply', defaultStrategy, recreate, 'spec.strategy', 'kubectl patch', flux],
  [
    'a node port that is taken, even with force,',
    onNodePort('a'),
    { a: null, ...onNodePort('b') },
    'nodePort',
    'Use another node port',
    { ...flux, recreates: true },
  ],
  ['a smaller claim', withClaim('a'), withClaim('a', '1Gi'), 'spec', 'add a PersistentVolumeClaim'],
  [
    'another storage class',
    { ...withClaim('a'), 'claim.spec.storageClassName': 'slow' },
    { 'claim.spec.storageClassName': 'fast' },
    'spec',
    'add a PersistentVolumeClaim',
  ],
  [
    'a Service that becomes headless',
    { 'service/web.spec.type': null },
    { 'service/web.spec.clusterIP': 'None' },
    'clusterIP',
    'add a Service',
  ],
  ['another priority', priority(1), priority(2), 'value', 'add a PriorityClass'],
  [
    'a new selector of a Deployment with a number in its name',
    { 'web.metadata.name': 'web-1' },
    newSelector,
    'spec.selector',
    'add a Deployment',
  ],
])('%s is refused', (_, base, change, field, advice, deployer = helm) => {
  const { harms, recreated } = refusalsOf(base, change, deployer);
  expect(harms).toMatchObject([{ field: expect.stringContaining(field), advice: expect.stringContaining(advice) }]);
  expect(recreated.size).toBe(0);
});

test('the refusal of a Job does not quote its template', () => {
  expect(refusalsOf(withJob, { ...changedJob, ...newImage }).harms).toEqual([
    {
      subject: expect.anything(),
      field: 'spec.template.spec.containers[0].env',
      isLasting: true,
      headline: 'The API server refuses this change of the Job migrate.',
      explanation:
        'You changed spec.template.spec.containers[0].env. The server says: spec.template: field is immutable.',
      advice: 'Give each version of the Job its own name, or make it a hook.',
    },
  ]);
});

test('a refusal of a whole spec names only the fields that cannot change', () => {
  const [harm] = refusalsOf(stateful, { ...newImage, 'web.spec.replicas': 2, 'web.spec.serviceName': 'other' }).harms;
  expect(harm?.explanation).toMatch(/^You changed spec.serviceName. The server says: spec: /);
});

test.each<[string, Edits, VaryingName | undefined, string]>([
  ['awesome-migrate', {}, undefined, 'refused'],
  ['migrate-1', {}, undefined, 'refused'],
  ['migrate-1', {}, { part: '.Release.Revision', isCertain: true }, 'accepted'],
  ['migrate-some-tag', {}, { part: '<TAG>', isCertain: false }, 'Does <TAG> give the Job another name'],
  ['migrate', { 'job.spec.ttlSecondsAfterFinished': 3600 }, undefined, 'accepted'],
  ['migrate', { 'job.spec.ttlSecondsAfterFinished': 3601 }, undefined, 'Did its last run end over 3601 seconds ago'],
])('a change of the Job %s, with %j and the varying part %j: %s', (name, more, varying, expected) => {
  const base = { job: job(name), ...more };
  const varyingNames = new Map(varying && [[`Job default/${name}`, varying]]);
  const { harms, questions } = findRefusals(
    { ...releaseOf(base), varyingNames },
    releaseOf({ ...base, ...changedJob }),
    [],
  );
  expect(harms.length > 0 ? 'refused' : (questions[0]?.question ?? 'accepted')).toContain(expected);
});

const inShop = { shop: objectOf('Namespace', 'shop'), 'web.metadata.namespace': 'shop', 'service/web': null };
const rollout = {
  'web.apiVersion': 'argoproj.io/v1alpha1',
  'web.kind': 'Rollout',
  'web.spec.strategy': { canary: {} },
};
const urgentPod = objectOf('Pod', 'urgent', {
  spec: { priorityClassName: 'high', containers: [{ name: 'a', image: 'a' }] },
});

test.each<[string, Edits, Edits, Deployer?]>([
  ['an unchanged release', withJob, {}],
  ['a new image in an existing Namespace', inShop, newImage],
  ['a pod of an existing PriorityClass', priority(1), { urgentPod, ...newImage }],
  ['a new image in a Namespace that changes too', inShop, { ...newImage, 'shop.metadata.labels.team': 'sales' }],
  ['Recreate with a patch', defaultStrategy, recreate],
  ['a larger claim', withClaim('a'), withClaim('a', '3Gi')],
  ['writing down the default storage class', withClaim('a'), { 'claim.spec.storageClassName': 'standard' }],
  ['a change of a Job that deletes itself', { ...withJob, 'job.spec.ttlSecondsAfterFinished': 0 }, changedJob],
  ['a change of what Flux only creates', { job: job('migrate', onlyCreated) }, changedJob, flux],
  ['a change of a Rollout', rollout, newSelector],
  ['a new SecretProviderClass', {}, withProvider('a')],
])('%s is not refused', (_, base, change, deployer = helm) => {
  expect(refusalsOf(base, change, deployer)).toEqual(noRefusals);
});

describe('a variable that is named twice', () => {
  const env = [{ name: 'LEVEL', value: 'info' }];
  const once = { 'web.spec.template.spec.containers.0.env': env };
  const twice = { 'web.spec.template.spec.containers.0.env': [...env, { name: 'LEVEL', value: 'debug' }] };
  const release = (spec: object) => deployerOf('HelmRelease', spec);

  test.each<[string, Deployer, number, number]>([
    ['Helm 3', helm, 3, 0],
    ['Helm 4', helm, 4, 1],
    ['a HelmRelease', release({}), 4, 1],
    ['one that was installed by the client', release({ install: { serverSideApply: false } }), 4, 0],
    ['one that asks for the server', release({ upgrade: { serverSideApply: 'enabled' } }), 3, 1],
  ])('with %s', (_, deployer, version, refused) => {
    expect(refusalsOf(once, twice, withHelmDefaults(deployer, version)).harms).toHaveLength(refused);
  });

  test('shows that Helm 3 has installed the base, which Helm 4 then upgrades as before', () => {
    expect(refusalsOf(twice, { ...twice, ...newImage }, withHelmDefaults(helm, 4)).harms).toEqual([]);
  });
});

test('with force, Flux recreates what is refused', () => {
  expect(refusalsOf({}, newSelector, { ...flux, recreates: true })).toEqual({
    harms: [],
    questions: [],
    recreated: new Set(['default/deployment/web']),
  });
});

describe('a hook that becomes an ordinary object', () => {
  const ordinary = { a: configMap('a') };
  const hook = { a: configMap('a', early) };

  test('stops Helm before it applies anything', () => {
    expect(refusalsOf(hook, ordinary).harms).toMatchObject([
      { headline: 'Helm refuses to take over the ConfigMap a.', isLasting: true, stopsAll: true },
    ]);
  });

  test.each<[string, Edits, Edits, Deployer]>([
    ['under Argo CD', hook, ordinary, argo],
    ['with --take-ownership', hook, ordinary, { ...helm, adopts: true }],
    ['under another name', hook, { a: configMap('b') }, helm],
    ['if it was transient', { a: configMap('a', transient) }, ordinary, helm],
    ["if it was only Argo CD's hook", { a: configMap('a', { 'argocd.argoproj.io/hook': 'PreSync' }) }, ordinary, helm],
    [
      'if it names its release',
      { a: configMap('a', { ...early, 'meta.helm.sh/release-name': 'shop' }) },
      ordinary,
      helm,
    ],
    ['if the release had it too', { ...hook, copy: configMap('a') }, { a: null, 'copy.data.A': '2' }, helm],
  ])('is accepted %s', (_, base, change, deployer) => {
    expect(refusalsOf(base, change, deployer)).toEqual(noRefusals);
  });
});
