/**
 * Goal: a CronJob starts its Jobs on schedule, as far as its concurrency policy allows.
 *
 * Method: a Job is due each minute. The annotations of the Jobs show for which scheduled times one was started.
 */

import { expect, test } from 'vitest';
import type { CronJob, Job } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const images = [
  { image: 'works', workload: { exitAfterMs: 5000 } },
  { image: 'lasts', workload: { exitAfterMs: 90_000 } },
];

function cronJob(image: string, spec: Partial<CronJob['spec']> = {}): CronJob {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'work', image }] } };
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'backup' },
    spec: { schedule: '* * * * *', jobTemplate: { spec: { template } }, ...spec },
  };
}

/** Lets time pass until the clocks show the given time. */
function passUntil(cluster: TestCluster, time: string): void {
  cluster.advance(Date.parse(`2026-01-01T${time}Z`) - cluster.engine.now());
}

/** Returns the scheduled times of the existing Jobs, from their annotation. */
function dueTimes(cluster: TestCluster): (string | undefined)[] {
  const key = 'batch.kubernetes.io/cronjob-scheduled-timestamp';
  return cluster.list<Job>('jobs.batch').map(({ metadata }) => metadata.annotations?.[key]?.slice(11));
}

test('a Job starts whenever one is due, and the last three that succeeded are kept', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  cluster.create(cronJob('works'));
  passUntil(cluster, '00:05:30');
  expect(dueTimes(cluster)).toEqual(['00:03:00Z', '00:04:00Z', '00:05:00Z']);
  const last = cluster.list<Job>('jobs.batch')[2];
  const nameAt = (minute: number) => `backup-${Date.UTC(2026, 0, 1, 0, minute) / 60_000}`;
  expect(last?.metadata.name).toBe(nameAt(5));
  expect(cluster.get<CronJob>('cronjobs.batch', 'backup').status).toEqual({
    lastScheduleTime: '2026-01-01T00:05:00Z',
    lastSuccessfulTime: last?.status?.completionTime,
  });
  expect(cluster.events('backup').slice(-3)).toEqual([
    `SuccessfulCreate: Created job ${nameAt(5)}`,
    `SuccessfulDelete: Deleted job ${nameAt(2)}`,
    `SawCompletedJob: Saw completed job: ${nameAt(5)}, condition: Complete`,
  ]);
});

test.each([
  ['Allow', ['00:01:00Z', '00:02:00Z', '00:03:00Z', '00:04:00Z']],
  // The Job of 00:02 starts late, when the first has ended. The Job of 00:03 never starts.
  ['Forbid', ['00:01:00Z', '00:02:00Z', '00:04:00Z']],
  ['Replace', ['00:04:00Z']],
])('the policy %s applies when a Job still runs at the next scheduled time', (concurrencyPolicy, times) => {
  const cluster = startTestCluster({ nodes: 1, images });
  cluster.create(cronJob('lasts', { concurrencyPolicy }));
  passUntil(cluster, '00:04:30');
  expect(dueTimes(cluster)).toEqual(times);
});

test.each([
  ['only the last missed Job is started', {}, ['00:01:00Z', '00:04:00Z']],
  ['no missed Job is started when its starting deadline has passed', { startingDeadlineSeconds: 10 }, ['00:01:00Z']],
])('after a time without a controller, %s', (_, spec, times) => {
  const cluster = startTestCluster({ nodes: 1, images });
  const manager = 'c.master.controller-manager.0';
  cluster.create(cronJob('works', spec));
  passUntil(cluster, '00:01:30');
  cluster.engine.crash(manager);
  passUntil(cluster, '00:04:30');
  cluster.engine.restart(manager);
  passUntil(cluster, '00:04:55');
  expect(dueTimes(cluster)).toEqual(times);
});

test('a schedule uses its time zone', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  cluster.create(cronJob('works', { schedule: '47 5 * * *', timeZone: 'Asia/Kathmandu' }));
  passUntil(cluster, '00:01:59');
  expect(dueTimes(cluster)).toEqual([]);
  passUntil(cluster, '00:02:05');
  expect(dueTimes(cluster)).toEqual(['05:47:00+05:45']);
});
