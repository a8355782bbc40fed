/** The hooks of a chart, as in Helm's `pkg/action/hooks.go`. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { parseStory } from '../parse-story.ts';
import { playStory } from '../play/play-story.ts';
import { silentReporter } from '../play/run-reporter.ts';
import { workload } from '../testing/small-stories.ts';

const annotationsOf = (events: string, more: object) => ({ 'helm.sh/hook': events, ...more });
const account = (annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'ServiceAccount',
  metadata: { name: 'shop', annotations },
});

function job(name: string, events: string, { script = 'sleep 3', pod = {}, annotations = {}, spec = {} } = {}) {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', script] }];
  const template = { spec: { restartPolicy: 'Never', containers, ...pod } };
  const metadata = {
    [name.endsWith('-') ? 'generateName' : 'name']: name,
    annotations: annotationsOf(events, annotations),
  };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { backoffLimit: 0, template, ...spec } };
}

/** Plays a story with what `helm template` has printed. Returns its outcome, and what Helm has done and when. */
function play(objects: object[], fields: object = {}) {
  const rendered = objects.map((object) => `---\n# Source: shop/templates/all.yaml\n${JSON.stringify(object)}\n`);
  const text = JSON.stringify({
    name: 'a',
    cluster: { nodes: 1 },
    manifests: 'shop.yaml',
    story: [{ at: '1s' }],
    ...fields,
  });
  const files = filesInMemory({ 'shop.yaml': rendered.join('') });
  const lines: { text: string; atMs: number }[] = [];
  const outcome = playStory(parseStory(text, { file: 'a.yaml', folder: '', files }), {
    ...silentReporter,
    line: (line) => lines.push(line),
  });
  const acts = lines.filter((line) => line.text.startsWith('helm '));
  return { outcome, acts: acts.map((line) => line.text), seconds: acts.map(({ atMs }) => atMs / 1000) };
}

test('hooks run one after the other, by weight and name, before and after the other objects', () => {
  const first = job('z', 'pre-install', { annotations: { 'helm.sh/hook-weight': '-5' } });
  const hooks = [job('after-', 'post-install'), job('b', 'pre-install, pre-upgrade'), job('a', 'pre-install'), first];
  const never = ['pre-delete', 'test', 'pre-upgrade'].map((event) => job(event, event, { script: 'exit 1' }));
  const { outcome, acts, seconds } = play([...workload('shop'), ...hooks, ...never], { expect: [{ ready: 'all' }] });
  expect(acts).toEqual([
    ...['z', 'a', 'b'].map((name) => `helm install shop: the pre-install hook job/${name}`),
    'helm install shop: deployment.apps/shop, service/shop',
    expect.stringMatching(/^helm install shop: the post-install hook job\/after-\d$/),
  ]);
  expect(seconds.slice(1, 4).every((second, i) => second > (seconds[i] ?? 0) + 3)).toBe(true);
  expect(outcome.passed).toBe(true);
});

test.each([
  [{ pod: { serviceAccountName: 'shop' } }, /migrate did not complete within 5m: .*serviceaccount "shop" not found/],
  [
    { pod: { volumes: [], nodeSelector: { a: 'b' } } },
    /did not complete within 5m: its pod is in Pending \(0\/1 nodes/,
  ],
  [
    { script: 'exit 1' },
    /^helm install shop failed: the pre-install hook job\/migrate has failed: its pod is in Error/,
  ],
])('a pre-install hook with %j keeps the release from being installed', (options, reason) => {
  const { outcome, acts } = play([account(), job('migrate', 'pre-install', options)]);
  expect([outcome.stop?.what, acts.length]).toEqual([expect.stringMatching(reason), 1]);
});

test('a hook may have the name of a later object, and is deleted when all hooks have succeeded', () => {
  const annotations = { 'helm.sh/hook-delete-policy': 'hook-succeeded' };
  const early = account(annotationsOf('pre-install', { ...annotations, 'helm.sh/hook-weight': '-1' }));
  const migrate = job('migrate', 'pre-install', { pod: { serviceAccountName: 'shop' }, annotations });
  const { outcome } = play([account(), early, migrate], { expect: [{ cel: 'jobs.size() == 0' }, { ready: 'all' }] });
  expect(outcome).toMatchObject({ passed: true });
});

test('a hook that its TTL removes at once has still succeeded', () => {
  const { outcome, acts } = play([account(), job('migrate', 'pre-install', { spec: { ttlSecondsAfterFinished: 0 } })]);
  expect([outcome.stop, acts.length]).toEqual([undefined, 2]);
});

test('a release that is applied again is upgraded, and its hooks are replaced', () => {
  const objects = [account(), job('a', 'pre-install,post-upgrade'), job('b', 'pre-upgrade')];
  const { outcome, acts, seconds } = play(objects, { story: [{ apply: 'shop.yaml' }, { say: 'done' }] });
  expect(acts.slice(2)).toEqual([
    'helm upgrade shop: the pre-upgrade hook job/b',
    'helm upgrade shop: serviceaccount/shop',
    'helm upgrade shop: the post-upgrade hook job/a',
  ]);
  expect(outcome.virtualMs / 1000).toBeGreaterThan((seconds.at(-1) ?? 0) + 3);
});

test('a release that is refused in part runs the hooks before it, and none after it', () => {
  const objects = [
    job('before', 'pre-install'),
    account(),
    ...workload('web', { replicas: -1 }),
    job('after', 'post-install'),
  ];
  const { outcome, acts } = play(objects, {
    manifests: undefined,
    story: [{ apply: 'shop.yaml', refused: 'replicas' }],
  });
  expect(outcome.stop).toBeUndefined();
  expect(acts).toEqual([expect.stringContaining('job/before'), expect.stringContaining('service/web')]);
});

test('an upgrade deletes what the chart no longer has, unless that is to be kept', () => {
  const marks = { 'troupe/release': 'shop', 'meta.helm.sh/release-name': 'shop' };
  const named = (name: string, more = {}) => ({ ...account(), metadata: { name, annotations: { ...marks, ...more } } });
  const { acts } = play([named('old'), named('kept', { 'helm.sh/resource-policy': 'keep' })], {
    story: [{ apply: [named('new')] }],
  });
  expect(acts.slice(1)).toEqual([
    'helm upgrade shop: serviceaccount/new',
    'helm upgrade shop: deletes serviceaccount/old',
  ]);
});
