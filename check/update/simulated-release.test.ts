/** The form in which a simulated cluster gets the objects of a release. */

import { describe, expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { replacementMs } from '../scenarios/scenario.ts';
import { isRolled, SimulatedRelease } from './simulated-release.ts';
import {
  claimSpec,
  configMap,
  type Edits,
  early,
  hookAt,
  job,
  manifestIn,
  mounting,
  needingConfig,
  newImage,
  objectOf,
  readingKey,
  releaseOf,
  renamed,
  shortIdOf,
  simulatedOf,
  stateful,
  withAutoscaler,
  withClaim,
  withConfig,
} from './testing/small-releases.ts';

const reloaded = {
  ...withConfig('a'),
  ...withClaim('a'),
  'web.metadata.annotations': { 'reloader.stakater.com/auto': 'true' },
};
const newValue = { 'config.data.A': '2' };

test.each<[string, boolean, Edits, Edits]>([
  ['a new image', true, {}, newImage],
  ['another replica', false, {}, { 'web.spec.replicas': 2 }],
  ['a removed workload', false, {}, renamed],
  ['an added workload', false, renamed, {}],
  ['a changed ConfigMap', false, withConfig('a'), { ...withConfig('a'), ...newValue }],
  ['a changed ConfigMap with Reloader', true, reloaded, { ...reloaded, ...newValue }],
  ['Reloader alone', false, reloaded, reloaded],
])('%s starts a rollout: %s', (_, rolls, base, head) => {
  expect(isRolled('default/deployment/web', releaseOf(base), releaseOf(head))).toBe(rolls);
});

const objectIn = (simulated: SimulatedRelease, id?: string) => simulated.objectOf(manifestIn(simulated.release, id));
const podIn = (simulated: SimulatedRelease, id?: string) => valueAt(objectIn(simulated, id), 'spec.template.spec');

test.each<[string, Edits, Edits | undefined, string]>([
  ['the base', {}, undefined, 'base'],
  ['a head that keeps its template', { 'web.spec.replicas': 2 }, {}, 'base'],
  ['a head with a new template', newImage, {}, 'head'],
  ['a new workload', {}, renamed, 'head'],
])('the pods of %s are marked with their commit', (_, head, base, commit) => {
  expect(objectIn(simulatedOf(head, base))).toMatchObject({
    spec: { template: { metadata: { annotations: { 'troupe/commit': commit } } } },
  });
});

const ofConfig = (name: string) => [{ configMapRef: { name } }];

test.each<[string, Edits, Edits | undefined, object[]]>([
  ['for a ConfigMap of the files', { ...withConfig('a'), ...withClaim('a') }, undefined, ofConfig('a')],
  [
    'for a Secret of the files',
    { secret: objectOf('Secret', 'a'), ...mounting({ secret: { secretName: 'a' } }) },
    undefined,
    [{ secretRef: { name: 'a' } }],
  ],
  ['for a new ConfigMap', withConfig('a'), {}, ofConfig('a')],
  ['for one that only the base has', { ...needingConfig('a'), ...newImage }, withConfig('a'), ofConfig('a')],
  ['for a misspelled one', needingConfig('b'), withConfig('a'), ofConfig('b')],
  ['for nothing from outside', needingConfig('a'), {}, []],
  ['for nothing that the base already got from outside', { ...withConfig('a'), ...newImage }, needingConfig('a'), []],
])('pods wait %s', (_, head, base, envFrom) => {
  expect(podIn(simulatedOf(head, base))).toMatchObject({ containers: [{ envFrom }] });
});

test('the surroundings are the Namespaces and the placeholders', () => {
  const { surroundings } = simulatedOf({ shop: objectOf('Namespace', 'shop'), ...needingConfig('a') });
  expect(surroundings.map(shortIdOf)).toEqual(['namespace/shop', 'configmap/a']);
});

const preStop = { 'container.lifecycle.preStop': { exec: { command: ['sh', '/data/A'] } } };

test.each<[string, Edits, string]>([
  ['a ConfigMap loses its values', withConfig('a'), ''],
  ['so does one that no workload uses', { config: configMap('a') }, ''],
  ['the script of a preStop hook is kept', { ...withConfig('a'), ...preStop }, '1'],
])('%s', (_, edits, value) => {
  expect(valueAt(objectIn(simulatedOf(edits), 'configmap/a'), 'data')).toEqual({ A: value });
});

test('a hook keeps its own keys beside an object of the same name', () => {
  const simulated = simulatedOf({ hook: objectOf('ConfigMap', 'a', { data: { B: '1' } }, early), ...withConfig('a') });
  expect(simulated.release.hooks.map((one) => valueAt(simulated.objectOf(one), 'data'))).toEqual([{ B: '' }]);
});

test('a claim stays as the base has made it', () => {
  expect(objectIn(simulatedOf(withClaim('a', '3Gi'), withClaim('a')), 'persistentvolumeclaim/a')).toMatchObject({
    spec: claimSpec('2Gi'),
  });
});

test('a Service stays as it is written, and an autoscaler is left out', () => {
  const simulated = simulatedOf(withAutoscaler());
  expect(objectIn(simulated, 'service/web')).toEqual(manifestIn(simulated.release, 'service/web').object);
  expect(objectIn(simulated, 'horizontalpodautoscaler/web')).toBeUndefined();
});

describe('a task', () => {
  test('keeps only what decides whether it starts', () => {
    const resources = { requests: { cpu: '1' } };
    const securityContext = { runAsNonRoot: true };
    const env = [...readingKey('A').env, ...readingKey('UNKNOWN').env];
    const hook = job(
      'migrate',
      early,
      { env, resources, securityContext },
      { serviceAccountName: 'admin', securityContext },
    );
    expect(
      podIn(simulatedOf({ ...withConfig('a'), account: objectOf('ServiceAccount', 'admin'), hook }), 'job/migrate'),
    ).toEqual({
      restartPolicy: 'Never',
      securityContext,
      serviceAccountName: 'admin',
      volumes: [],
      containers: [
        {
          name: 'task',
          image: 'busybox',
          command: ['true'],
          resources,
          securityContext,
          envFrom: ofConfig('a'),
          env: [{ ...readingKey('A').env[0], name: 'KEY_0' }],
        },
      ],
    });
  });

  const claim = withClaim('a');
  const withHook = (annotations?: object) => ({
    ...claim,
    hook: job(
      'migrate',
      annotations,
      { volumeMounts: claim['container.volumeMounts'] },
      { volumes: claim['pod.spec.volumes'] },
    ),
  });

  test.each<[string, Edits, Edits, number]>([
    ['mounts a claim that comes after it', withHook(early), {}, 1],
    ['mounts no claim that comes before it', withHook(hookAt('post-upgrade')), {}, 0],
    ['mounts no claim that the base has', withHook(early), claim, 0],
    ['mounts no claim that is a hook too', { ...withHook(early), 'claim.metadata.annotations': early }, {}, 0],
  ])('%s', (_, head, base, count) => {
    expect(valueAt(podIn(simulatedOf(head, base), 'job/migrate'), 'volumes')).toHaveLength(count);
  });

  test('mounts no claim that lies beside the chart', () => {
    const { release, bed } = simulatedOf(withHook(early));
    const neighbours = new Set([manifestIn(release, 'persistentvolumeclaim/a')]);
    expect(podIn(new SimulatedRelease({ ...release, neighbours }, bed), 'job/migrate')).toMatchObject({ volumes: [] });
  });
});

describe('the time to wait', () => {
  const patienceMs = (simulated: SimulatedRelease, id?: string) =>
    simulated.patienceMs(manifestIn(simulated.release, id));
  const three = { 'web.spec.replicas': 3 };
  const slow = { 'web.spec.minReadySeconds': 100 };

  test.each<[string, Edits, Edits, number, Edits]>([
    ['covers one pod more than there are', {}, {}, 2, {}],
    ['covers the pods of a larger head', {}, three, 4, {}],
    ['covers the pods of a larger base', three, {}, 4, {}],
    ['follows a slower head', {}, slow, 2, slow],
    ['follows a slower base', slow, {}, 2, slow],
  ])('%s', (_, base, head, pods, slowest) => {
    const { bed } = simulatedOf(slowest);
    expect([patienceMs(simulatedOf(head, base))]).toEqual(bed.workloads.map((one) => pods * replacementMs(bed, one)));
  });

  test.each<[string, number | undefined, Edits, string]>([
    ['a Job', 60_000, { job: job('migrate') }, 'job/migrate'],
    ['a Service', undefined, {}, 'service/web'],
    ['a paused Deployment', undefined, { 'web.spec.paused': true }, 'deployment/web'],
    [
      'the strategy OnDelete',
      undefined,
      { ...stateful, 'web.spec.updateStrategy.type': 'OnDelete' },
      'statefulset/web',
    ],
    [
      'a partition',
      undefined,
      { ...stateful, 'web.spec.updateStrategy.rollingUpdate.partition': 1 },
      'statefulset/web',
    ],
  ])('for %s is %s', (_, ms, edits, id) => {
    expect(patienceMs(simulatedOf(edits), id)).toBe(ms);
  });
});
