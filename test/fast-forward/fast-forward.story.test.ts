/** Tests of `fastForward`: when it is on, what a run says about it, and that traces and checkpoints repeat the run. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseClusterOptions } from '../../cli/live/cluster-options.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { withBeginnings } from '../../lab/runs/trial/trial-job.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import { fastForwardLogs } from '../../protocol/fast-forward.ts';
import type { OutputDifference } from '../../replay/actor/actor-replayer.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import { rerunAndCompare } from '../../replay/rerun/compared-rerun.ts';
import { headerOf, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { StoryRecorder } from '../../story/record.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-fast-forward-'));
afterAll(() => rmSync(folder, { recursive: true }));

const cluster = { nodes: 2, fastForward: true };
const web = workload('web', { container: { readinessProbe: { httpGet: { port: 80 } } } });
const crash = { at: '20m', crash: { node: 'node-1' }, for: '1m' };

/** Plays a story. Returns the minutes at which fast-forwarding began and ended, and the messages of each type in between. */
function play(fields: object) {
  const switches: string[] = [];
  const sent = new Map<string, number>();
  const lines: string[] = [];
  const outcome = playStory(
    smallStory({ cluster, ...fields }),
    { ...silentReporter, line: (line) => lines.push(JSON.stringify(line)) },
    {
      begin: (engine) => ({
        sent: ({ type }) => {
          if (engine.isFastForwarding) sent.set(type, (sent.get(type) ?? 0) + 1);
        },
        logged: (_address, _level, message, _fields, atMs) => {
          const minute = Math.floor((atMs - engine.epochMs) / 60_000);
          if (message === fastForwardLogs.began) switches.push(`on ${minute}`);
          if (message === fastForwardLogs.ended) switches.push(`off ${minute}`);
        },
      }),
    },
  );
  return { outcome, switches, sent, timeline: lines.join('\n') };
}

test('a quiet cluster sends no probes, renewals or keep-alives, except once an hour, and the run says so', () => {
  const { outcome, switches, sent } = play({ manifests: web, end: '70m', expect: [{ ready: 'all' }] });
  expect(switches.join()).toMatch(/^on 5,off 65,on 6[56]$/);
  for (const type of ['packet.forward', 'object.patch', 'object.watch', 'stream.keep-alive'])
    expect(sent.get(type) ?? 0, type).toBeLessThan(10);
  expect(outcome.passed).toBe(true);
  expect(outcome.assumptions.map(({ name }) => name)).toContain('fast-forward');
});

test('a run that has left out nothing has no such assumption', () => {
  expect(play({ end: '4m' }).outcome.assumptions).toEqual([]);
});

test('traffic and CronJobs run without ending it', () => {
  const pod = { restartPolicy: 'Never', containers: [{ name: 'job', image: 'busybox', command: ['sleep', '5'] }] };
  const spec = { schedule: '*/5 * * * *', jobTemplate: { spec: { template: { spec: pod } } } };
  const { outcome, switches } = play({
    manifests: [...web, { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'report' }, spec }],
    traffic: [{ name: 'visitors', to: 'http://web/', rate: '6/m', from: '20s' }],
    end: '21m',
    expect: [{ traffic: { success: '>= 100%' } }, { event: { reason: 'SawCompletedJob', count: '>= 4' } }],
  });
  expect(outcome.verdicts.filter(({ holds }) => !holds)).toEqual([]);
  // At the end the story asks for the results of its traffic.
  expect(switches).toEqual(['on 5', 'off 21']);
});

test('it is off during a fault, and for five minutes after it', () => {
  expect(play({ story: [{ ...crash, for: '10m' }], end: '40m' }).switches).toEqual(['on 5', 'off 20', 'on 35']);
});

test('a machine that the cloud takes back ends it, though no step does', () => {
  const nodeGroups = [{ name: 'spot', min: 1, max: 1, interruptions: '3/h' }];
  const { switches } = play({ cluster: { ...cluster, nodeGroups }, end: '60m' });
  expect(switches.filter((one) => one.startsWith('off'))).not.toEqual([]);
});

test('a certificate expires in a cluster that sends all its heartbeats', () => {
  const { switches } = play({ cluster: { ...cluster, certificates: { apiserver: '20m' } }, end: '21m' });
  expect(switches).toEqual(['on 5', 'off 15']);
});

test('it stays off if something else follows the Leases of nodes, and the timeline says why', () => {
  const nodeGroups = [{ name: 'pool', min: 1, max: 1, repair: '1m' }];
  const { switches, timeline } = play({ cluster: { ...cluster, nodeGroups }, end: '8m' });
  expect(switches).toEqual([]);
  expect(timeline).toMatch(/fast-forward stays off: \S+ uses the Leases of nodes or leaders/);
});

test('so it does if a webhook may be called for Leases', () => {
  const webhookFor = (resources: string[]) => ({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'policy' },
    webhooks: [
      {
        name: 'policy.example.com',
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Ignore',
        clientConfig: { service: { namespace: 'default', name: 'policy' } },
        rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['UPDATE'], resources }],
      },
    ],
  });
  expect(play({ manifests: [webhookFor(['pods'])], end: '6m' }).switches).toEqual(['on 5']);
  expect(play({ manifests: [webhookFor(['*'])], end: '6m' }).switches).toEqual([]);
});

test.each([
  ['the story counts messages', { expect: [{ messages: { type: 'raft.heartbeat' } }] }],
  ['a step waits for a message or a state', { story: [{ at: { message: 'kv.txn' }, say: 'a write' }] }],
  ['the story looks at Leases', { story: [{ at: '1m', delete: 'lease/node-1', refused: 'not found' }] }],
  [
    'the effect of the setting quota-backend-bytes depends on heartbeats',
    { cluster: { ...cluster, settings: { etcd: { 'quota-backend-bytes': 10_000_000 } } } },
  ],
])('it has no effect, with a warning, because %s', (why, fields) => {
  expect(smallStory({ cluster, ...fields }).warnings).toMatchObject([{ what: `has no effect, because ${why}` }]);
  expect(play({ ...fields, end: '6m' }).switches).toEqual([]);
});

test('a live cluster refuses it', () => {
  expect(() => parseClusterOptions({ set: ['cluster.fastForward=true'] }, undefined)).toThrow(
    'cluster.fastForward: works only in virtual time',
  );
});

const replicated = { ...cluster, controlPlane: { etcd: 3, 'kube-scheduler': 2 } };

test('a recorded run is the same run, and its rerun and the replay of each actor repeat it', () => {
  const story = smallStory({ cluster: replicated, manifests: web, story: [crash], end: '24m' });
  const path = join(folder, 'run.troupe');
  const { fingerprint } = playStory(story, silentReporter, new StoryRecorder(story, { path, level: 'full' }, 'test'));
  expect(playStory(story, silentReporter).fingerprint).toBe(fingerprint);
  expect(rerunAndCompare(readRecordedRun(path)).rerun.fingerprint).toBe(fingerprint);

  const reader = new TraceReader(path);
  const differences: OutputDifference[] = [];
  const replay = new TraceReplay(headerOf(reader), () => true, { onDifference: (one) => differences.push(one) });
  const logged: unknown[] = [];
  for (const record of reader.records()) {
    replay.handleRecord(record);
    if (record.what === 'line.logged' && record.address.endsWith('fast-forward')) logged.push(record.message);
  }
  replay.finish();
  reader.close();
  expect(differences).toEqual([]);
  expect(logged).toEqual([fastForwardLogs.began, fastForwardLogs.ended]);
});

test('trials from a moment that was saved while it was on equal those from the start', () => {
  const endings = [crash, { at: '20m', pause: 'kube-scheduler', for: '30s' }, { at: '21m', delete: 'deployment/web' }];
  const scripts = endings.map((step) => smallStory({ cluster: replicated, manifests: web, story: [step], end: '22m' }));
  const player = new TrialPlayer();
  for (const job of withBeginnings(scripts.map((script) => ({ script, isWatched: true })))) {
    expect(player.play(job, 1)).toEqual(runTrial({ ...job.script, seed: 1 }, job));
    expect(player.checkpointOf(job, 1)?.untilMs).toBe(1_200_000);
  }
});
