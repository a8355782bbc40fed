/** The stories of an update and of its rollback, and what is read from their runs. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import { formatMs } from '../../story/value-formats.ts';
import { readyEarlyMs } from '../scenarios/scenario.ts';
import { BrokenRun } from '../scenarios/scenario-player.ts';
import type { Deployer } from '../setup/deployer.ts';
import { actionsOf, breaksOff, type Ending, losing, timeoutAt, trialOf } from './testing/made-up-trials.ts';
import {
  argo,
  callingApi,
  checkedOf,
  type Edits,
  early,
  helm,
  job,
  manifestIn,
  narrowerService,
  newImage,
  noRefusals,
  updateOf,
  withConfig,
  withProvider,
} from './testing/small-releases.ts';
import { lostSecondsOf, type UpdateRun } from './update-player.ts';

async function deploy(...given: Parameters<typeof updateOf>) {
  const player = updateOf(...given);
  return { player, run: (await player.update(noRefusals)) as UpdateRun };
}

const rollout = ['apply deployment/web', 'await deployment/web'];
const withHook = { hook: job('migrate', early) };
const hookSteps = ['apply job/migrate', 'await job/migrate'];

test.each<[string, Record<string, number>, number, number]>([
  ['a single failed request does not count', { web: 0.2 }, 0, 0],
  ['two do', { web: 0.4 }, 0, 0.4],
  ['those of another flow do not', { api: 3 }, 0, 0],
  ['a loss counts from the given second on', { web: 3 }, 50_000, 3],
  ['an earlier loss does not', { web: 3 }, 50_001, 0],
])('%s', (_, losses, sinceMs, seconds) => {
  const run = {
    plot: { name: '', traffic: [], story: [] },
    trial: trialOf(losing(losses)),
    stuck: undefined,
    live: new Map(),
  };
  expect(lostSecondsOf(run, checkedOf().flows[0] as Flow, sinceMs)).toBe(seconds);
});

test('an update begins after the traffic, and ends once clients have timed out twice', async () => {
  const { run } = await deploy({}, newImage);
  expect(run.stuck).toBeUndefined();
  expect(run.plot).toMatchObject({
    traffic: [{ name: 'to-web', from: '20s', to: expect.stringContaining('//web') }],
    story: [
      { at: '23s' },
      { slow: {} },
      { say: 'Helm deploys the change.' },
      { apply: [{ kind: 'Deployment' }] },
      { when: {} },
      { after: '20s' },
    ],
  });
});

test('it lasts longer if new pods are ready before they listen', async () => {
  const {
    player: {
      to: { bed },
    },
    run,
  } = await deploy({}, { 'container.readinessProbe': null });
  const [earlyMs = 0] = bed.workloads.map((one) => readyEarlyMs(bed, one));
  expect(earlyMs).toBeGreaterThan(0);
  expect(run.plot.story.at(-1)).toEqual({ after: formatMs(20_000 + 2 * earlyMs) });
});

test('nothing is played for a change that is not simulated', async () => {
  expect((await deploy(withConfig('a'), { ...withConfig('a'), 'config.data.A': '2' })).run).toBeUndefined();
});

test('clients reach an entry that moves through its route', async () => {
  const { run } = await deploy({}, { 'service/web.metadata.name': 'site' });
  expect(run.plot.traffic).toMatchObject([{ to: 'http://route-1.default/web/' }]);
  expect(run.live.has('default/service/route-1')).toBe(true);
});

test.each<[string, Edits, number[]]>([
  ['pods that stay listen on the ports of both sides', {}, [8080, 9090]],
  ['pods that are replaced listen only on their own', newImage, [8080]],
])('%s', (_, change, ports) => {
  const base = { ...callingApi, 'container.ports': null };
  const { from } = updateOf(base, { ...base, ...change, 'service/web.spec.ports.0.targetPort': 9090 });
  const annotations = JSON.stringify(
    valueAt(from.objectOf(manifestIn(from.release)), 'spec.template.metadata.annotations'),
  );
  expect([8080, 9090].filter((port) => annotations.includes(String(port)))).toEqual(ports);
});

test.each([
  ['after a refusal, the rest is applied', false, ['apply service/web']],
  ['after a refusal that stops all, nothing is', true, []],
])('%s', async (_, stopsAll, actions) => {
  const player = updateOf({}, narrowerService);
  const harm = { subject: manifestIn(player.to.release), headline: 'It is refused.', explanation: '' };
  const run = await player.update({ ...noRefusals, harms: [harm, { ...harm, stopsAll }] });
  expect(actionsOf(run?.plot.story)).toEqual(actions);
});

test.each<[string, Ending]>([
  ['breaks off', breaksOff],
  ['times out where no deployer waits', () => timeoutAt(0)],
  ['does not report its pods', () => ({ pods: undefined })],
])('a run that %s is broken', async (_, ending) => {
  await expect(deploy({}, newImage, ending)).rejects.toThrow(BrokenRun);
});

test.each<[string, Deployer, string[]]>([
  ['Helm rolls back without hooks', helm, rollout],
  ['Argo CD runs its hooks again', argo, ['delete job/migrate', ...hookSteps, ...rollout]],
])('%s', async (_, deployer, actions) => {
  const { player, run } = await deploy(withHook, { ...withHook, ...newImage }, () => ({ virtualMs: 49_200 }), deployer);
  const { plot } = await player.rollBack(run, noRefusals);
  expect(actionsOf(plot.story)).toEqual([...hookSteps, ...rollout, ...actions]);
  expect(plot.story).toContainEqual({ at: '50s', say: 'The change is rolled back.' });
});

test('the rollback of an update that hangs undoes only what was applied', async () => {
  const ending: Ending = ({ name, story = [] }) =>
    name === 'the update' ? timeoutAt(story.findIndex(({ when }) => when)) : {};
  const { player, run } = await deploy({}, { ...withHook, ...newImage }, ending);
  expect(run.stuck?.subject.object.kind).toBe('Job');
  expect(actionsOf((await player.rollBack(run, noRefusals)).plot.story)).toEqual(['apply job/migrate']);
});

test.each<[string, Edits, object[] | undefined]>([
  [
    'a story with traffic expects that no request fails',
    {},
    [{ traffic: { success: '100%' }, say: 'no request fails' }],
  ],
  ['a story without traffic expects nothing', { 'service/web': null }, undefined],
])('%s', async (_, base, claims) => {
  const { player, run } = await deploy(base, { ...base, ...newImage });
  expect(parse(player.storyOf(run, 'It fails.')).expect).toEqual(claims);
});

test('a ConfigMap stands in for a SecretProviderClass from the start, and is pruned with it', async () => {
  const { run } = await deploy(withProvider('a'), withProvider('b'));
  expect(actionsOf(run.plot.story)).toEqual([
    'apply deployment/web,configmap/secretproviderclass.b',
    'delete configmap/secretproviderclass.a',
    'await deployment/web',
  ]);
});
