/** Changes whose two sides are both fine, and what deploying one over the other does. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { checkApplication } from '../check-application.ts';
import { type Deployer, deployerOf, helmDeployer, kubectlDeployer } from '../setup/deployer.ts';
import { wellBuilt } from '../testing/well-built-shop.ts';
import { checkInstall } from './check-install.ts';
import { withProvider } from './testing/small-releases.ts';
import { checkSmallUpdate, inputOfObjects, withEdits } from './testing/small-updates.ts';

type Edits = Record<string, unknown>;

const web = wellBuilt('web', 1);
const object = (kind: string, name: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...more,
});
const flux = (spec: object = {}) => deployerOf('Kustomization', { prune: true, ...spec });
const argo = (...syncOptions: string[]) =>
  deployerOf('Application', {
    syncPolicy: { automated: { prune: true }, syncOptions },
    ignoreDifferences: [{ kind: 'Deployment', jsonPointers: ['/spec/replicas'] }],
  });

const image = { 'container.image': 'example.com/web:2' };
const label = { 'pod.metadata.labels.tier': 'a' };
const selector = { ...label, 'web.spec.selector.matchLabels.tier': 'a' };
const narrowed = { ...label, 'service/web.spec.selector.tier': 'a' };
const renamed = { 'web.metadata.name': 'web-2' };
const recreate = { 'web.spec.strategy': { type: 'Recreate' } };
const config = (name: string) => ({
  config: object('ConfigMap', name, { data: { A: '1' } }),
  'container.envFrom': [{ configMapRef: { name } }],
});
const claim = (name: string, storage = '2Gi') => ({
  claim: object('PersistentVolumeClaim', name, {
    spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage } } },
  }),
  'pod.spec.volumes': [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
  'container.volumeMounts': [{ name: 'data', mountPath: '/data' }],
});
const hook = (key: string, events = 'pre-install,pre-upgrade') => {
  const containers = [
    { name: 'a', image: 'a', env: [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'a', key } } }] },
  ];
  const metadata = { name: 'migrate', annotations: { 'helm.sh/hook': events } };
  return {
    hook: {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata,
      spec: { template: { spec: { restartPolicy: 'Never', containers } } },
    },
  };
};
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
const scaled = {
  scaler: object('HorizontalPodAutoscaler', 'web', {
    apiVersion: 'autoscaling/v2',
    spec: { scaleTargetRef, maxReplicas: 3 },
  }),
};
const quota = { quota: object('ResourceQuota', 'small', { spec: { hard: { pods: '1' } } }) };

async function update(deployer: Deployer, before: Edits, change: Edits) {
  const base = withEdits(web, before);
  const {
    found = [],
    updates = [],
    warnings = [],
    unread,
  } = await checkSmallUpdate(base, withEdits(base, change), deployer);
  expect(unread).toBeUndefined();
  const ends = updates
    .flatMap((one) => [one, one.rollback])
    .map((one) => `${one?.end}${one?.lostSeconds ? ' with loss' : ''}`);
  const said = [...found.map((one) => `${one.sinceBase}: ${one.headline} ${one.explanation}`), ...warnings];
  return { ends: ends.join(', '), said: said.join('\n'), found };
}

const clean = 'completes, completes';
const lossy = 'completes with loss, completes with loss';

test.each<[string, Deployer, Edits, Edits, string, RegExp]>([
  [
    'another selector',
    kubectlDeployer,
    {},
    selector,
    'refused, undefined',
    /^new: .*spec.selector: field is immutable/,
  ],
  [
    'a refusal after the Service has changed',
    helmDeployer,
    {},
    { ...selector, ...narrowed },
    'refused with loss, completes with loss',
    /keep failing/,
  ],
  ['the same with the dry run of Flux', flux(), {}, { ...selector, ...narrowed }, 'refused, undefined', /immutable\.$/],
  ['a forced change', flux({ force: true }), {}, selector, lossy, /Flux deletes the Deployment web/],
  [
    'Recreate with server-side apply',
    flux(),
    { 'web.spec.strategy': null },
    recreate,
    'refused, undefined',
    /rollingUpdate/,
  ],
  ['Recreate with a patch', kubectlDeployer, { 'web.spec.strategy': null }, recreate, clean, /^$/],
  [
    'a narrower Service',
    kubectlDeployer,
    {},
    narrowed,
    'completes with loss, completes',
    /selects app=web,tier=a at once/,
  ],
  [
    'a rename of all',
    helmDeployer,
    {},
    { ...renamed, 'service/web.metadata.name': 'web-2' },
    lossy,
    /Helm deletes the Deployment web/,
  ],
  [
    'a port that only new pods name',
    kubectlDeployer,
    {},
    { 'container.ports.0.name': 'http', 'service/web.spec.ports.0.targetPort': 'http' },
    'completes with loss, completes',
    /targetPort/,
  ],
  ['a rename that is pruned last', argo('PruneLast=true'), {}, renamed, clean, /^$/],
  ['a renamed claim', helmDeployer, claim('a'), claim('b'), clean, /^$/],
  ['a larger claim', helmDeployer, claim('a'), claim('a', '3Gi'), '', /^A rollback .* refused/],
  [
    'a pruned ConfigMap',
    flux(),
    config('a'),
    { ...image, config: null },
    'hangs, completes',
    /^new: .*needs the ConfigMap a, which is not there/,
  ],
  [
    'a pruned SecretProviderClass',
    flux(),
    withProvider('a'),
    { ...image, provider: null },
    'hangs, completes',
    /^new: .*needs the SecretProviderClass a, which is not there/,
  ],
  [
    'a renamed SecretProviderClass',
    flux(),
    withProvider('a'),
    withProvider('b'),
    clean,
    /^Flux deletes the SecretProviderClass a, which the old pods/,
  ],
  ['a ConfigMap with a hash', flux(), config('a'), config('b'), clean, /^Flux deletes .* the old pods/],
  [
    'a hook that needs a new key',
    helmDeployer,
    config('a'),
    { ...hook('B'), 'config.data.B': '2' },
    'hangs, completes',
    /the key B of the ConfigMap a, which comes after/,
  ],
  [
    'a hook that hangs before a refusal',
    helmDeployer,
    config('a'),
    { ...hook('B'), 'config.data.B': '2', ...selector },
    'hangs, completes',
    /immutable.*the key B/s,
  ],
  [
    'a misspelled ConfigMap',
    kubectlDeployer,
    config('a'),
    { 'container.envFrom.0.configMapRef.name': 'b' },
    'hangs, completes',
    /^new: .*the ConfigMap b, which neither commit has.*\nNew pods start only if/,
  ],
  [
    'a Secret from elsewhere',
    kubectlDeployer,
    config('a'),
    { 'container.envFrom': [{ secretRef: { name: 'b' } }] },
    clean,
    /^New pods start only if the cluster already has the Secret b\.$/,
  ],
  ['a hook that needs an old key', argo(), config('a'), hook('A'), clean, /^$/],
  ['a surge beyond the quota', kubectlDeployer, quota, image, 'hangs, completes', /^new: .*ResourceQuota small/],
  [
    'removed replicas',
    helmDeployer,
    scaled,
    { 'web.spec.replicas': null },
    '',
    /^new: This update scales web down to 1/,
  ],
  ['replicas that are ignored', argo('RespectIgnoreDifferences=true'), scaled, { 'web.spec.replicas': 2 }, '', /^$/],
])('%s', async (_, deployer, before, change, ends, said) => {
  expect(await update(deployer, before, change)).toMatchObject({ ends, said: expect.stringMatching(said) });
});

test('the story of a finding shows its loss', async () => {
  const [finding] = (await update(kubectlDeployer, {}, narrowed)).found;
  const story = parseStory(finding?.story ?? '', { file: 'a.yaml', folder: '', files: filesInMemory({}) });
  const { stop, passed } = playStory(story, silentReporter);
  expect([stop, passed]).toEqual([undefined, false]);
});

test.each<[Deployer, Edits, string[]]>([
  [helmDeployer, hook('A'), ['install/migrate']],
  [helmDeployer, hook('A', 'post-install,pre-upgrade'), []],
  [argo(), { 'config.metadata.annotations': { 'argocd.argoproj.io/sync-wave': '1' } }, ['install/web']],
])('an installation hangs only if something waits for a later object (%#)', async (deployer, edits, keys) => {
  const { found = [], unread } = await checkInstall(
    inputOfObjects(withEdits(web, { ...config('a'), ...edits }), deployer),
  );
  expect([unread, found.map(({ key }) => key)]).toEqual([undefined, keys]);
});

const unset = { 'web.spec.replicas': null };
const twin = withEdits(withEdits(web, { ...scaled, ...unset }), {
  ...selector,
  ...renamed,
  'scaler.metadata.name': 'web-2',
  'scaler.spec.scaleTargetRef.name': 'web-2',
});

test.each<[string, Deployer, Edits, RegExp]>([
  ['replicas in a chart', helmDeployer, {}, /^Each deployment scales web down to 1[^?]*$/],
  ['replicas in plain files', kubectlDeployer, {}, /down to 1.*applying these files\?$/],
  ['no replicas', helmDeployer, unset, /^$/],
  ['replicas at its maximum', helmDeployer, { 'web.spec.replicas': 3 }, /^$/],
  ['ignored replicas', argo('RespectIgnoreDifferences=true'), {}, /^$/],
  [
    'another one for its pods',
    helmDeployer,
    { ...unset, twin: twin['deployment/web'], rival: twin.scaler },
    /^The autoscalers of web and web-2 never scale\. $/,
  ],
])('an autoscaler beside %s', async (_, deployer, edits, said) => {
  const objects = withEdits(web, { ...scaled, ...edits, 'service/web': null });
  const { findings, questions, obstacles } = await checkApplication(inputOfObjects(objects, deployer));
  const found = [...findings, ...questions].filter(({ scenario }) => scenario === 'scaling');
  expect(obstacles).toEqual([]);
  expect(found.map(({ headline, question = '' }) => `${headline} ${question}`).join()).toMatch(said);
  for (const { story = '' } of found) {
    const parsed = parseStory(story, { file: 'a.yaml', folder: '', files: filesInMemory({}) });
    expect(playStory(parsed, silentReporter).passed).toBe(false);
  }
});
