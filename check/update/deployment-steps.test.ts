/** The steps that deploy a release, and the reasons for which one of them hangs. */

import { expect, test } from 'vitest';
import type { PodSummary } from '../../story/outcome.ts';
import type { Deployer } from '../setup/deployer.ts';
import { describeHang, stepsOfWaves, stuckIndexOf } from './deployment-steps.ts';
import { actionsOf, podOf, timeoutAt, trialOf } from './testing/made-up-trials.ts';
import {
  argo,
  callingApi,
  configMap,
  type Edits,
  early,
  flux,
  helm,
  hookAt,
  inWave,
  job,
  kubectl,
  mounting,
  needingConfig,
  needingProvider,
  newImage,
  objectOf,
  onlyCreated,
  readingKey,
  renamed,
  simulatedOf,
  transient,
  withAutoscaler,
  withClaim,
  withConfig,
  withProvider,
} from './testing/small-releases.ts';
import { wavesOf } from './waves.ts';

/** Installs the base, and plans the update to the head. */
function plan(base: Edits, head: Edits, deployer = helm, recreated: string[] = []) {
  const from = simulatedOf(base, undefined, deployer);
  const to = simulatedOf(head, base, deployer);
  const { live } = stepsOfWaves(wavesOf(from.release), from, new Map());
  const { steps, waits } = stepsOfWaves(wavesOf(to.release, from.release), to, live, new Set(recreated));
  return { to, actions: actionsOf(steps), waits: [...waits.values()] };
}

const rollout = ['apply deployment/web', 'await deployment/web'];
const withHook = { hook: job('migrate', early) };
const needingClaim = mounting({ persistentVolumeClaim: { claimName: 'a' } });

test.each<[string, Edits, Edits, Deployer, string[]]>([
  ['an unchanged release needs no step', {}, {}, helm, []],
  ['only what has changed is applied and awaited', callingApi, { ...callingApi, ...newImage }, helm, rollout],
  ['a paused Deployment is not awaited', {}, { 'web.spec.paused': true }, helm, ['apply deployment/web']],
  [
    'the old object goes before the new one is awaited',
    {},
    renamed,
    helm,
    ['apply deployment/web-2', 'delete deployment/web', 'await deployment/web-2'],
  ],
  ['what was never simulated is not deleted', withAutoscaler(), {}, helm, []],
  ['a placeholder comes first', {}, needingConfig('a'), helm, ['apply configmap/a', ...rollout]],
  [
    'a placeholder gets the keys that new pods read',
    needingConfig('a'),
    { 'container.env': readingKey('B').env },
    helm,
    ['apply configmap/a', ...rollout],
  ],
  [
    'a claim from outside gets a placeholder',
    withClaim('b'),
    needingClaim,
    kubectl,
    ['apply persistentvolumeclaim/a', ...rollout],
  ],
  [
    'a placeholder does not replace an existing claim',
    { ...withClaim('a'), 'claim.metadata.annotations': early },
    needingClaim,
    helm,
    [],
  ],
  [
    'a hook is deleted and run again',
    withHook,
    withHook,
    helm,
    ['delete job/migrate', 'apply job/migrate', 'await job/migrate'],
  ],
  ['a Job that nobody awaits is left out', {}, { job: job('migrate') }, helm, []],
  [
    'Flux creates an object with IfNotPresent',
    {},
    { config: configMap('a', onlyCreated) },
    flux,
    ['apply configmap/a'],
  ],
  ['Flux does not update such an object', {}, { ...newImage, 'web.metadata.annotations': onlyCreated }, flux, []],
])('%s', (_, base, head, deployer, actions) => {
  expect(plan(base, head, deployer).actions).toEqual(actions);
});

test('a recreated workload is deleted first, but a claim in use is not', () => {
  expect(
    plan(withClaim('a'), withClaim('a'), flux, ['default/deployment/web', 'default/persistentvolumeclaim/a']).actions,
  ).toEqual(['delete deployment/web', ...rollout]);
});

test('every wait but that of the last wave holds up others', () => {
  expect(plan({}, { ...withHook, ...newImage }).waits.map(({ holdsUpWaves }) => holdsUpWaves)).toEqual([true, false]);
});

test('a run is stuck at the step that timed out', () => {
  expect([trialOf(timeoutAt(2)), trialOf()].map(stuckIndexOf)).toEqual([2, Number.NaN]);
});

function hangOf(base: Edits, head: Edits, deployer = helm, pods: PodSummary[] = []) {
  const {
    to,
    waits: [first],
  } = plan(base, head, deployer);
  return first && describeHang('This update', first, to, trialOf({ pods }));
}

const reader = (key: string) => ({ hook: job('migrate', early, readingKey(key)) });
const quota = { quota: objectOf('ResourceQuota', 'small', { spec: { hard: { pods: '1' } } }) };
const noPods = 'the Deployment web never gets its new pods';

test.each<[string, Edits, Edits, string, string, Deployer?]>([
  [
    'a misspelled ConfigMap',
    withConfig('a'),
    needingConfig('b'),
    'the Deployment web needs the ConfigMap b, which neither commit has',
    'Correct its name',
  ],
  [
    'a misspelled SecretProviderClass',
    withProvider('a'),
    needingProvider('b'),
    'the Deployment web needs the SecretProviderClass b, which neither commit has',
    'Correct its name',
  ],
  [
    'a pruned ConfigMap',
    withConfig('a'),
    { ...needingConfig('a'), ...newImage },
    'the Deployment web needs the ConfigMap a, which is not there',
    'Keep it as an ordinary object',
  ],
  [
    'a pruned SecretProviderClass',
    withProvider('a'),
    { ...needingProvider('a'), ...newImage },
    'the Deployment web needs the SecretProviderClass a, which is not there',
    'Keep it as an ordinary object',
  ],
  [
    'a transient hook',
    {},
    withConfig('a', transient),
    'the Deployment web needs the ConfigMap a, which is not there',
    'Keep it as an ordinary object',
  ],
  [
    'what is pruned before a hook',
    withConfig('a'),
    { hook: job('migrate', hookAt('post-upgrade'), readingKey('A')) },
    'the Job migrate needs the ConfigMap a, which is not there',
    'Keep it as an ordinary object',
  ],
  [
    'a new key',
    withConfig('a'),
    { ...withConfig('a'), 'config.data.B': '2', ...reader('B') },
    'the Job migrate needs the key B of the ConfigMap a, which comes after it',
    'Give the hook its own copy',
  ],
  [
    'a later hook',
    {},
    { config: configMap('a', hookAt('post-upgrade')), ...reader('A') },
    'the Job migrate needs the ConfigMap a, which comes after it',
    'Give the hook its own copy',
  ],
  [
    'a later wave',
    {},
    withConfig('a', inWave(1)),
    'the Deployment web needs the ConfigMap a, which comes after it',
    'an earlier sync wave',
    argo,
  ],
  ['a quota', quota, { ...quota, ...newImage }, noPods, 'Leave room for them in the quota'],
  [
    'admission, if the quota is in another namespace',
    {},
    { ...quota, 'quota.metadata.namespace': 'test', ...newImage },
    noPods,
    'Check the LimitRange',
  ],
  [
    'admission, if the key is there',
    withConfig('a'),
    { ...withConfig('a'), ...reader('A') },
    'the Job migrate never gets its new pods',
    'Check the LimitRange',
  ],
  [
    'admission, if Kubernetes creates the ConfigMap',
    {},
    mounting({ configMap: { name: 'kube-root-ca.crt' } }),
    noPods,
    'Check the LimitRange',
  ],
])('a hang is blamed on %s', (_, base, head, symptom, advice, deployer = helm) => {
  expect(hangOf(base, head, deployer)).toMatchObject({
    isLasting: true,
    headline: `This update hangs: ${symptom}.`,
    advice: expect.stringContaining(advice),
  });
});

test.each<[string, Partial<PodSummary>, string]>([
  ['an unready pod explains a hang', {}, 'A pod stays in Pending.'],
  ['its message is quoted', { message: 'No free ports.' }, 'A pod stays in Pending: No free ports.'],
  ['a ready pod explains nothing', { isReady: true }, 'The API server does not admit them.'],
  ["nor does another workload's pod", { owner: 'default/deployment/api' }, 'The API server does not admit them.'],
])('%s', (_, pod, explanation) => {
  expect(hangOf({}, newImage, helm, [podOf(pod)])?.explanation).toBe(explanation);
});
