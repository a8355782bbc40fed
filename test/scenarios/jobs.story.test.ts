/**
 * Goal: a Job runs pods until enough have succeeded or too many have failed, and counts each pod once, whatever
 * happens.
 *
 * Method: the programs of the Jobs exit after some seconds, with success or failure, while pods, nodes and the
 * controller die.
 */

import { describe, expect, test } from 'vitest';
import type { Job, Pod } from '../../protocol/objects.ts';
import { fromRfc3339 } from '../../protocol/time.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const images = [
  { image: 'works', workload: { exitAfterMs: 5000 } },
  { image: 'fails', workload: { exitAfterMs: 1000, exitCode: 3 } },
  { image: 'lasts', workload: {} },
];

function job(image: string, spec: Partial<Job['spec']> = {}, pod: object = {}): Job {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'work', image }], ...pod } };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'once' }, spec: { template, ...spec } };
}

const get = (cluster: TestCluster) => cluster.get<Job>('jobs.batch', 'once');
const conditionsOf = (cluster: TestCluster) =>
  (get(cluster).status?.conditions ?? []).filter(({ status }) => status === 'True').map(({ type }) => type);
const untilFinished = (cluster: TestCluster, withinMs = 600_000) =>
  cluster.until('the Job is over', () => /Complete|Failed/.test(conditionsOf(cluster).join()), {
    withinMs,
    everyMs: 500,
  });
const endOf = ({ status }: Pod) => fromRfc3339(status?.containerStatuses?.[0]?.state?.terminated?.finishedAt ?? '');
const runningPods = (cluster: TestCluster) => cluster.pods().filter(({ status }) => status?.phase === 'Running');

describe('a Job', () => {
  test('completes by itself if nothing is known about its program', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('example/migrate:1'));
    untilFinished(cluster, 30_000);
    expect(conditionsOf(cluster)).toContain('Complete');
  });

  test('runs as many pods in parallel as it may, until enough have succeeded', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('works', { completions: 5, parallelism: 2 }));
    const counts: number[] = [];
    cluster.until('it is complete', () => {
      counts.push(get(cluster).status?.active ?? 0);
      return conditionsOf(cluster).includes('Complete');
    });
    expect(Math.max(...counts)).toBe(2);
    const { status } = get(cluster);
    expect(status).toMatchObject({ succeeded: 5, ready: 0, terminating: 0, uncountedTerminatedPods: {} });
    expect(status).not.toHaveProperty('active');
    expect(cluster.pods().map((pod) => [pod.status?.phase, pod.metadata.finalizers])).toEqual(
      Array(5).fill(['Succeeded', undefined]),
    );
    expect(cluster.events('once').at(-1)).toBe('Completed: Job completed');
  });

  test('retries 10 s, 20 s and 40 s after a failure, and fails at its backoff limit', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('fails', { backoffLimit: 3 }));
    untilFinished(cluster);
    const pods = cluster.pods().sort((a, b) => endOf(a) - endOf(b));
    const waits = pods
      .slice(1)
      .map((pod, i) => fromRfc3339(pod.metadata.creationTimestamp ?? '') - endOf(pods[i] as Pod));
    expect(waits.map((ms) => Math.round(ms / 1000))).toEqual([10, 20, 40]);
    expect(get(cluster).status).toMatchObject({ failed: 4 });
    expect(cluster.events('once').at(-1)).toBe('BackoffLimitExceeded: Job has reached the specified backoff limit');
  });

  test('with containers that restart in place fails after the same number of restarts', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('fails', { backoffLimit: 2 }, { restartPolicy: 'OnFailure' }));
    untilFinished(cluster);
    expect(cluster.events('once')).toEqual([
      expect.stringMatching(/^SuccessfulCreate: /),
      expect.stringMatching(/^SuccessfulDelete: /),
      'BackoffLimitExceeded: Job has reached the specified backoff limit',
    ]);
    cluster.until('its pod is gone', () => cluster.pods().length === 0);
  });

  test('stops its pods at its deadline, and fails when they have ended', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('lasts', { activeDeadlineSeconds: 20, parallelism: 2 }));
    const ms = cluster.until('it will fail', () => conditionsOf(cluster).includes('FailureTarget'), { everyMs: 500 });
    expect(Math.round(ms / 1000)).toBe(20);
    expect(get(cluster).status).toMatchObject({ terminating: 2, conditions: [{ reason: 'DeadlineExceeded' }] });
    untilFinished(cluster);
    expect(conditionsOf(cluster)).toEqual(['FailureTarget', 'Failed']);
    expect(runningPods(cluster)).toEqual([]);
  });

  test('can be suspended and resumed: its pods are deleted, and do not count as failures', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('lasts', { parallelism: 2, activeDeadlineSeconds: 60 }));
    cluster.until('it runs', () => runningPods(cluster).length === 2);
    const { startTime = '' } = get(cluster).status ?? {};
    cluster.patch('jobs.batch', 'once', { spec: { suspend: true } });
    cluster.until('its pods are gone', () => cluster.pods().length === 0);
    expect(conditionsOf(cluster)).toEqual(['Suspended']);
    expect(get(cluster).status).not.toHaveProperty('startTime');
    cluster.advance(60_000);
    cluster.patch('jobs.batch', 'once', { spec: { suspend: false } });
    cluster.until('it runs again', () => runningPods(cluster).length === 2);
    const { status } = get(cluster);
    expect(fromRfc3339(status?.startTime ?? '')).toBeGreaterThan(fromRfc3339(startTime) + 60_000);
    expect(status).not.toHaveProperty('failed');
    expect(conditionsOf(cluster)).toEqual([]);
    const events = cluster.events('once').filter((event) => /^(Suspended|Resumed)/.test(event));
    expect(events).toEqual(['Suspended: Job suspended', 'Resumed: Job resumed']);
  });

  test('is deleted with its pods when its TTL after the end has passed', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('works', { ttlSecondsAfterFinished: 30 }));
    untilFinished(cluster);
    cluster.during(28_000, 'it is there', () => cluster.find('jobs.batch', 'once') !== undefined);
    cluster.until('both are gone', () => cluster.list('jobs.batch').length + cluster.pods().length === 0);
  });

  test.each(['Background', 'Foreground', 'Orphan'] as const)(
    'releases its pods from their finalizer when it is deleted while it runs (%s)',
    (policy) => {
      const cluster = startTestCluster({ images });
      cluster.create(job('lasts'));
      cluster.until('it runs', () => runningPods(cluster).length === 1);
      cluster.delete('jobs.batch', 'once', { propagationPolicy: policy });
      cluster.until('it is gone', () => cluster.find('jobs.batch', 'once') === undefined);
      if (policy === 'Orphan') {
        cluster.until('the pod is free', () => cluster.pods()[0]?.metadata.finalizers === undefined);
        expect(runningPods(cluster)).toHaveLength(1);
      } else cluster.until('the pod is gone', () => cluster.pods().length === 0);
    },
  );
});

describe('an Indexed Job', () => {
  const indexed = { completionMode: 'Indexed', completions: 4, parallelism: 2 };

  test('has a pod for each index, which the pod knows', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('works', indexed));
    cluster.until('the first two run', () => runningPods(cluster).length === 2);
    for (const pod of runningPods(cluster)) {
      const index = pod.metadata.labels?.['batch.kubernetes.io/job-completion-index'];
      expect(pod.spec.hostname).toBe(`once-${index}`);
      expect(cluster.exec(pod.metadata.name, ['printenv', 'JOB_COMPLETION_INDEX']).output.trim()).toBe(index);
    }
    untilFinished(cluster);
    expect(get(cluster).status).toMatchObject({ succeeded: 4, completedIndexes: '0-3' });
  });

  test('counts the failures of each index separately, and reports the failed indexes', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('fails', { ...indexed, completions: 2, backoffLimitPerIndex: 1 }));
    untilFinished(cluster);
    expect(get(cluster).status).toMatchObject({ failed: 4, failedIndexes: '0,1' });
    expect(cluster.events('once').at(-1)).toBe('FailedIndexes: Job has failed indexes');
  });
});

describe('a podFailurePolicy', () => {
  const failing = (action: string) =>
    job('fails', { podFailurePolicy: { rules: [{ action, onExitCodes: { operator: 'In', values: [3] } }] } });

  test('can fail the Job immediately', () => {
    const cluster = startTestCluster({ images });
    cluster.create(failing('FailJob'));
    untilFinished(cluster);
    const [pod] = cluster.pods();
    const message = `Container work for pod default/${pod?.metadata.name} failed with exit code 3 matching FailJob rule at index 0`;
    expect(get(cluster).status?.conditions).toMatchObject([
      { type: 'FailureTarget', reason: 'PodFailurePolicy', message },
      { type: 'Failed', reason: 'PodFailurePolicy', message },
    ]);
  });

  test('can ignore pods that were disrupted', () => {
    const cluster = startTestCluster({ images });
    const rules = [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }];
    cluster.create(job('works', { backoffLimit: 0, podFailurePolicy: { rules } }));
    cluster.until('it runs', () => runningPods(cluster).length === 1);
    const { nodeName = '' } = runningPods(cluster)[0]?.spec ?? {};
    cluster.patch('nodes', nodeName, { spec: { taints: [{ key: 'broken', effect: 'NoExecute' }] } });
    untilFinished(cluster);
    expect(conditionsOf(cluster)).toEqual(['SuccessCriteriaMet', 'Complete']);
    expect(get(cluster).status).not.toHaveProperty('failed');
  });
});

describe('a Job that loses a pod or its controller', () => {
  test('replaces a pod that a user deletes, and counts it as a failure', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('works'));
    cluster.until('it runs', () => runningPods(cluster).length === 1);
    cluster.delete('pods', runningPods(cluster)[0]?.metadata.name ?? '');
    untilFinished(cluster);
    expect(get(cluster).status).toMatchObject({ succeeded: 1, failed: 1 });
  });

  test('replaces the pod of a dead node on another node after its eviction', () => {
    const cluster = startTestCluster({ images });
    cluster.create(job('lasts'));
    cluster.until('it runs', () => runningPods(cluster).length === 1);
    const { nodeName = '' } = runningPods(cluster)[0]?.spec ?? {};
    cluster.engine.powerOff(nodeName);
    const isElsewhere = () => runningPods(cluster).some(({ spec }) => spec.nodeName !== nodeName);
    cluster.until('it runs elsewhere', isElsewhere, { withinMs: 400_000, everyMs: 1000 });
    expect(get(cluster).status).toMatchObject({ active: 1, failed: 1 });
  });

  test.each([1, 2, 3])('counts each pod once when its controller is killed again and again (seed %i)', (seed) => {
    const cluster = startTestCluster({ images, seed });
    cluster.create(
      job('works', { completions: 8, parallelism: 3, ...(seed % 2 === 0 && { completionMode: 'Indexed' }) }),
    );
    const manager = 'c.master.controller-manager.0';
    while (!/Complete|Failed/.test(conditionsOf(cluster).join())) {
      cluster.advance(1700 + 311 * seed);
      cluster.engine.crash(manager);
      cluster.engine.restart(manager);
      // Long enough for the controller-manager to lead again and to have done some work.
      cluster.advance(20_000 + 97 * seed);
    }
    expect(get(cluster).status).toMatchObject({ succeeded: 8, uncountedTerminatedPods: {} });
    expect(get(cluster).status).not.toHaveProperty('failed');
    expect(cluster.pods()).toHaveLength(8);
  });
});
