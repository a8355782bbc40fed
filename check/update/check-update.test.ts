/** What the check of an update reports, given how its runs end. */

import { expect, test } from 'vitest';
import type { PodSummary } from '../../story/outcome.ts';
import type { ScenarioResult } from '../report/check-report.ts';
import type { Deployer } from '../setup/deployer.ts';
import { checkUpdate } from './check-update.ts';
import {
  breaksOff,
  type Ending,
  findingOf,
  hangs,
  losing,
  playerOf,
  podOf,
  resultOf,
} from './testing/made-up-trials.ts';
import {
  callingApi,
  configMap,
  type Edits,
  early,
  flux,
  helm,
  inputOf,
  job,
  kubectl,
  narrowerService,
  needingConfig,
  newImage,
  newSelector,
  transient,
  withAutoscaler,
  withClaim,
  withConfig,
} from './testing/small-releases.ts';

type SideReport = Parameters<typeof checkUpdate>[2]['base'];

interface Circumstances {
  readonly deployer?: Deployer;
  /** What the checks of both sides have shown. */
  readonly base?: Partial<SideReport>;
  readonly head?: Partial<SideReport>;
  /** By the names of stories. All others pass. */
  readonly endings?: Readonly<Record<string, Ending>>;
}

function check(before: Edits, change: Edits, { deployer, base, head, endings }: Circumstances = {}) {
  const side: SideReport = {
    verdict: 'nothing-found',
    cluster: { nodes: 1, zones: 1 },
    seed: 1,
    results: [],
    findings: [],
    questions: [],
  };
  const { play } = playerOf((story) => endings?.[story.name]?.(story) ?? {});
  return checkUpdate({ ...inputOf({ ...before, ...change }, deployer), play }, inputOf(before, deployer), {
    base: { ...side, ...base },
    head: { ...side, ...head },
  });
}

const silent = { found: [], warnings: [], assumptions: [] };
const clean = { end: 'completes', lostSeconds: 0 };
const hanging = { endings: { 'the update': hangs } };

test('equal releases have no update', async () => {
  expect(await check({}, {})).toEqual({});
});

test('a harmless update completes, and so does its rollback', async () => {
  expect(await check({}, newImage)).toEqual({
    ...silent,
    notTried: [],
    updates: [{ deployer: 'Helm', ...clean, rollback: clean }],
  });
});

const withHook = { hook: job('migrate', early) };

test.each<[string, Edits, Edits, Circumstances, string[], string[]]>([
  ['a new hook alone is an update', {}, withHook, hanging, ['hangs', 'completes'], ['update/migrate']],
  [
    'a rollback that hangs is no finding',
    {},
    newImage,
    { endings: { 'the update and its rollback': hangs } },
    ['completes', 'hangs'],
    [],
  ],
  [
    'a refused update prunes nothing',
    withClaim('a'),
    { ...newSelector, ...withClaim('b') },
    { deployer: flux },
    ['refused'],
    ['update/web'],
  ],
  [
    'a refused update resets no replicas',
    withAutoscaler(),
    { ...newSelector, 'web.spec.replicas': null },
    { endings: { 'the autoscaling of web': hangs } },
    ['refused'],
    ['update/web'],
  ],
  [
    'a refused object needs no rollback',
    {},
    { ...newSelector, ...narrowerService },
    {},
    ['refused', 'completes'],
    ['update/web'],
  ],
  [
    'a hook that hangs comes before a refusal',
    {},
    { ...newSelector, ...withHook },
    hanging,
    ['hangs', 'completes'],
    ['update/web', 'update/migrate'],
  ],
  [
    'a rollout that hangs comes after it',
    callingApi,
    { ...newSelector, 'deployment/api.spec.replicas': 2 },
    hanging,
    ['refused', 'completes'],
    ['update/web', 'update/api'],
  ],
  [
    'removed replicas are found without a rollout',
    withAutoscaler(),
    { 'web.spec.replicas': null },
    { endings: { 'the autoscaling of web': hangs } },
    [],
    ['update/web'],
  ],
])('%s', async (_, before, change, circumstances, ends, keys) => {
  const { updates = [], found = [] } = await check(before, change, circumstances);
  expect(updates.flatMap(({ end, rollback }) => (rollback ? [end, rollback.end] : [end]))).toEqual(ends);
  expect(found.map(({ key }) => key)).toEqual(keys);
  for (const { explanation } of found) expect(explanation).not.toContain('Also:');
});

test('an update has the loss of its worst flow, and its rollback only what comes later', async () => {
  const ending = () => losing({ web: 2, api: 30 });
  expect(
    await check(callingApi, newImage, { endings: { 'the update': ending, 'the update and its rollback': ending } }),
  ).toMatchObject({
    found: [{ key: 'update/api', loss: { kind: 30, harsh: 30 } }],
    updates: [{ lostSeconds: 30, rollback: clean }],
  });
});

test('a removed entry is named, and no loss is claimed for it', async () => {
  const { updates, notTried } = await check(callingApi, { 'service/web': null });
  expect(updates).toEqual([{ deployer: 'Helm', end: 'completes', rollback: { end: 'completes' } }]);
  expect(notTried).toEqual(['Requests to web during the update: clients no longer enter there.']);
});

test.each<[string, Edits, Edits, Deployer, object]>([
  [
    'what kubectl leaves behind is stated',
    { config: configMap('a') },
    { config: null },
    kubectl,
    { assumptions: ['kubectl apply does not prune here, so the update leaves the ConfigMap a in the cluster.'] },
  ],
  ['Helm leaves nothing behind', { config: configMap('a') }, { config: null }, helm, {}],
  [
    'a new need from outside gets a warning',
    {},
    needingConfig('a'),
    kubectl,
    { warnings: ['New pods start only if the cluster already has the ConfigMap a.'] },
  ],
  [
    'a rollback that would be refused gets a warning',
    withClaim('a'),
    withClaim('a', '3Gi'),
    helm,
    { warnings: [expect.stringContaining('A rollback of the PersistentVolumeClaim a would be refused')] },
  ],
])('%s', async (_, before, change, deployer, said) => {
  expect(await check(before, change, { deployer })).toMatchObject({ ...silent, ...said });
});

const noStart = findingOf('start/api', { isLasting: true });
const miswired = { 'service/web.spec.selector.app': 'wbe' };
const neverStarts: Ending = (story) => ({ ...hangs(story), pods: [] });

test.each<[string, boolean, Edits, Edits, Circumstances]>([
  ['the base was not judged', true, {}, withHook, { base: { verdict: 'not-judged' } }],
  ['the head was not judged', true, {}, withHook, { head: { verdict: 'not-judged' } }],
  [
    'a workload no longer starts',
    true,
    {},
    withHook,
    { base: { findings: [findingOf('pod/web')] }, head: { findings: [noStart] } },
  ],
  [
    'a workload never did start',
    false,
    {},
    withHook,
    { base: { findings: [findingOf('pod/web'), noStart] }, head: { findings: [noStart] } },
  ],
  [
    'the head has other findings',
    false,
    {},
    withHook,
    { head: { findings: [findingOf('start/web'), findingOf('drain/web', { isLasting: true })] } },
  ],
  ['the head has a new mistake that the check would repair', true, {}, miswired, {}],
  ['both sides have that mistake', false, miswired, withHook, {}],
  ['nothing of the base starts', true, {}, withHook, { endings: { 'the application starts': neverStarts } }],
])('if %s, the traffic is skipped: %s', async (_, isSkipped, before, change, circumstances) => {
  const { notTried } = await check(before, change, circumstances);
  expect(notTried).toEqual(
    isSkipped ? ['The update under traffic: the application has to work before and after it.'] : [],
  );
});

test('a workload that does not start in the base is not deployed', async () => {
  const onlyWebStarts: Ending = (story) =>
    JSON.stringify(story.story).includes('deployment/api') ? { ...hangs(story), pods: [podOf({ isReady: true })] } : {};
  expect(
    await check(
      callingApi,
      { 'deployment/api.spec.replicas': 2 },
      { endings: { 'the application starts': onlyWebStarts } },
    ),
  ).toEqual(silent);
});

const stuckRollout = resultOf('rollout/web', 0, true);

test.each<[string, string, Edits, Partial<PodSummary>, ScenarioResult]>([
  ['any rollout of the base hangs too', 'unchanged', newImage, {}, stuckRollout],
  ['a rollout of the base ends', 'new', newImage, {}, resultOf('rollout/web')],
  ['only another rollout of the base hangs', 'new', newImage, {}, resultOf('rollout/api', 0, true)],
  ['no new pod is admitted', 'new', newImage, { owner: 'default/deployment/api' }, stuckRollout],
  ['the new pod lacks an object', 'new', withConfig('a', transient), {}, stuckRollout],
])('if %s, a hang is %s', async (_, sinceBase, change, pod, result) => {
  const ending: Ending = (story) => ({ ...hangs(story), pods: [podOf({ isReady: true }), podOf(pod)] });
  const { found } = await check({}, change, {
    base: { results: [resultOf('pod/web'), result] },
    endings: { 'the update': ending },
  });
  expect(found).toMatchObject([{ key: 'update/web', sinceBase }]);
});

test('a run that breaks off is not judged, and a refusal is still reported', async () => {
  expect(await check({}, newSelector, { endings: { 'the application starts': breaksOff } })).toMatchObject({
    found: [{ key: 'update/web' }],
    updates: [{ end: 'refused' }],
    unread: [{ name: 'update' }],
  });
});
