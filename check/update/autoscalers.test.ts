/** When a deployment resets the replicas of an autoscaler, and when two autoscalers get in each other's way. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { nodeOf } from '../dump/testing/made-up-cluster.ts';
import { BrokenRun, ScenarioPlayer } from '../scenarios/scenario-player.ts';
import { type Deployer, withHelmDefaults } from '../setup/deployer.ts';
import { TestBed } from '../setup/test-bed.ts';
import { AutoscalerCheck } from './autoscalers.ts';
import { breaksOff, type Ending, hangs, playerOf, timeoutAt } from './testing/made-up-trials.ts';
import {
  argo,
  callingApi,
  checkedOf,
  type Edits,
  flux,
  helm,
  kubectl,
  objectOf,
  onlyCreated,
  withAutoscaler,
  workload,
} from './testing/small-releases.ts';

const bedOf = (edits: Edits) => new TestBed(checkedOf(edits), 'kind');

/** By default, each run confirms what is suspected. */
function checkOf(edits: Edits, deployer = helm, ending = hangs) {
  return new AutoscalerCheck(bedOf(edits), deployer, new ScenarioPlayer(playerOf(ending).play, () => {}), 1);
}

const fixed = (replicas: number | null) => ({ 'web.spec.replicas': replicas });
const scaled = (replicas: number | null, max?: number) => ({ ...withAutoscaler('web', max), ...fixed(replicas) });
const ignoring = (...ignoredReplicas: object[]) => ({ ...argo, ignoredReplicas });
const keda = (spec: object) => ({
  keda: objectOf('ScaledObject', 'web', {
    apiVersion: 'keda.sh/v1alpha1',
    spec: { scaleTargetRef: { name: 'web' }, minReplicaCount: 1, ...spec },
  }),
});
const dumped = { node: nodeOf('n1') };

test.each<[string, Edits, Deployer, string | undefined]>([
  ['replicas beside an autoscaler are reset', scaled(2), helm, '3 of 5'],
  ['the maximum limits what is lost', scaled(2, 3), helm, '1 of 3'],
  ['a higher minimum adds to it', { ...scaled(2), 'autoscaler/web.spec.minReplicas': 4 }, helm, '5 of 7'],
  ['KEDA counts as an autoscaler', keda({}), helm, '3 of 4'],
  ['so does its maximum', keda({ maxReplicaCount: 2 }), helm, '1 of 2'],
  ['replicas at the maximum lose nothing', scaled(3, 3), helm, undefined],
  ['replicas without an autoscaler are fine', fixed(2), helm, undefined],
  ['an autoscaler without replicas is fine', scaled(null), helm, undefined],
  ['replacing the object resets them to 1', scaled(null), { ...helm, replaces: true }, '3 of 4'],
  ['a rule for its kind leaves them alone', scaled(2), ignoring({ name: 'api' }, { kind: 'Deployment' }), undefined],
  ['so does a rule for its name', scaled(2), ignoring({ kind: '*', name: 'web' }), undefined],
  [
    'a rule for another workload does not',
    scaled(2),
    ignoring({ kind: 'Deployment', name: 'api' }, { kind: 'StatefulSet', name: 'web' }),
    '3 of 5',
  ],
  [
    'Flux leaves alone what it only creates',
    { ...scaled(2), 'web.metadata.annotations': onlyCreated },
    flux,
    undefined,
  ],
  ["the replicas in a dump are the autoscaler's own", { ...scaled(2), ...dumped }, helm, undefined],
])('%s', async (_, edits, deployer, stopped) => {
  const mistakes = await checkOf(edits, deployer).findMistakes();
  expect(mistakes.map(({ explanation }) => explanation)).toEqual(
    stopped ? [expect.stringContaining(`sets replicas each time. That stopped ${stopped} pods`)] : [],
  );
});

test.each<[string, Deployer, string, string | undefined]>([
  ['Helm', helm, 'Leave replicas to the autoscaler.', undefined],
  ['Helm with --force', { ...helm, replaces: true }, 'Let Helm patch this object', undefined],
  ['kubectl', kubectl, 'Leave replicas to the autoscaler.', 'Do you deploy by applying these files?'],
])('a reset by %s has its own advice', async (_, deployer, advice, question) => {
  const [mistake] = await checkOf(scaled(2), deployer).findMistakes();
  expect([mistake?.advice, mistake?.question]).toEqual([expect.stringContaining(advice), question]);
});

test('the story of a reset scales the workload up and applies it, without the other workloads', async () => {
  const [mistake] = await checkOf({ ...callingApi, ...scaled(2) }).findMistakes();
  const { name, story } = parse(mistake?.story ?? '');
  expect(name).toBe('the autoscaling of web');
  expect(mistake?.story).not.toContain('example.com/api');
  expect(story).toMatchObject([
    { scale: { 'default/deployment/web': 5 } },
    { apply: [{ kind: 'Deployment', spec: { replicas: 2 } }] },
    { when: { pods: { count: 5 } } },
  ]);
});

const down = (to: number) => `This update scales web down to ${to}, whatever its autoscaler has set.`;

test.each<[string, Edits, Edits, Deployer, string[]]>([
  ['lowering replicas stops pods', scaled(3), scaled(2), helm, [down(2)]],
  ['it does so with server-side apply too', scaled(3), scaled(2), flux, [down(2)]],
  ['keeping them is no harm of this update', scaled(2), scaled(2), helm, []],
  ['nor is raising them', scaled(2), scaled(3), helm, []],
  ['nor is lowering ignored replicas', scaled(3), scaled(2), ignoring({}), []],
  ['removing them with a patch scales to 1', scaled(2), scaled(null), helm, [down(1)]],
  ['removing them with server-side apply is safe', scaled(2), scaled(null), flux, []],
  ['replicas that were never set are safe', scaled(null), scaled(null), helm, []],
  ['an autoscaler with a maximum of 1 has nothing to lose', scaled(1, 1), scaled(null, 1), helm, []],
  ['a new workload has nothing to lose', scaled(2), { ...workload('api'), ...withAutoscaler('api') }, helm, []],
  [
    'handing replicas to a new autoscaler gets a warning',
    fixed(2),
    scaled(null),
    helm,
    ['Removing replicas scales web from 2 pods to 1, until its new autoscaler reacts.'],
  ],
  ['handing over a single replica gets none', fixed(1), scaled(null), helm, []],
  ['a new autoscaler beside replicas gets none', fixed(3), scaled(2), helm, []],
])('%s', async (_, base, head, deployer, said) => {
  const { harms, warnings } = await checkOf(base, deployer).findHarmsOf(bedOf(head));
  expect([...harms.map(({ headline }) => headline), ...warnings]).toEqual(said);
});

test('the harm of removing replicas says that it happens once', async () => {
  expect((await checkOf(scaled(2)).findHarmsOf(bedOf(scaled(null)))).harms).toMatchObject([
    {
      field: 'spec.replicas',
      explanation: expect.stringContaining('Helm removes the field replicas'),
      advice: expect.stringContaining('only once'),
    },
  ]);
});

const strangers = {
  ...scaled(null),
  ...workload('api'),
  ...withAutoscaler('api'),
  'service/api': null,
  'deployment/api.spec.replicas': null,
};
const labels = { app: 'web', track: 'canary' };
const rivals = {
  ...strangers,
  'deployment/api.spec.selector.matchLabels': labels,
  'deployment/api.spec.template.metadata.labels': labels,
};

test('an autoscaler whose selector matches the pods of another stops both', async () => {
  expect(await checkOf(rivals).findMistakes()).toMatchObject([
    { headline: 'The autoscalers of web and api never scale.', story: expect.stringContaining('example.com/api') },
  ]);
});

test.each<[string, Edits]>([
  ['their pods differ', strangers],
  ['the other has no autoscaler', { ...rivals, 'autoscaler/api': null }],
  [
    'their namespaces differ',
    {
      ...rivals,
      'web.metadata.namespace': 'default',
      'deployment/api.metadata.namespace': 'test',
      'autoscaler/api.metadata.namespace': 'test',
    },
  ],
])('two workloads are no rivals if %s', async (_, edits) => {
  expect(await checkOf(edits).findMistakes()).toEqual([]);
});

test.each<[string, Ending]>([
  ['passes', () => ({})],
  ['stops before its last step', () => timeoutAt(0)],
])('a suspicion is dropped if its run %s', async (_, ending) => {
  expect(await checkOf({ ...rivals, ...fixed(2) }, helm, ending).findMistakes()).toEqual([]);
});

test('a run that breaks off is no pass', async () => {
  await expect(checkOf(scaled(2), helm, breaksOff).findMistakes()).rejects.toThrow(BrokenRun);
});

test('Helm 4 fails at replicas that an autoscaler has changed, in either direction', async () => {
  const mistakesOf = (edits: Edits) => checkOf(edits, withHelmDefaults(helm, 4)).findMistakes();
  for (const edits of [scaled(2), scaled(3, 3)])
    expect(await mistakesOf(edits)).toMatchObject([
      { headline: 'Each deployment fails once the autoscaler has scaled web.' },
    ]);
  expect(await mistakesOf(scaled(null))).toEqual([]);
});
