/** Decisions of the CronJob controller. */

import * as fc from 'fast-check';
import { cronJobReconciler } from '../../../actors/control-plane/controller-manager/cronjob/controller.ts';
import { findMissed, untilNextMs } from '../../../actors/control-plane/controller-manager/cronjob/due.ts';
import { timetableOf } from '../../../actors/control-plane/controller-manager/cronjob/timetable.ts';
import type { CronJob, KubernetesObject } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { controlledBy, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

/** A field of a schedule, such as `*`, `7`, `10-20/3` or `1,5`. */
function part(min: number, max: number): fc.Arbitrary<string> {
  const number = fc.integer({ min, max });
  const range = fc.tuple(number, number).map(([a, b]) => `${Math.min(a, b)}-${Math.max(a, b)}`);
  return fc.oneof(
    fc.constant('*'),
    fc.constant('*'),
    number.map(String),
    fc.integer({ min: 1, max: Math.ceil(max / 2) }).map((step) => `*/${step}`),
    range,
    fc.tuple(range, fc.integer({ min: 1, max: 9 })).map(([span, step]) => `${span}/${step}`),
    fc.array(number, { minLength: 1, maxLength: 3 }).map((list) => list.join(',')),
  );
}

const schedule = fc.oneof(
  {
    weight: 9,
    arbitrary: fc.tuple(part(0, 59), part(0, 23), part(1, 31), part(1, 12), part(0, 6)).map((parts) => parts.join(' ')),
  },
  { weight: 3, arbitrary: fc.tuple(part(0, 59), part(0, 23)).map((parts) => `${parts.join(' ')} * * *`) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(
      '@hourly',
      '@daily',
      '@weekly',
      '@monthly',
      '@yearly',
      '@every 90m',
      '@every 45s',
      '30 2 30 2 *',
    ),
  },
);

const zones = ['UTC', 'Europe/Berlin', 'America/New_York', 'Asia/Kolkata', 'Australia/Lord_Howe', 'Pacific/Apia'];
const minute = fc.integer({ min: Date.UTC(2020, 0) / 60_000, max: Date.UTC(2035, 0) / 60_000 });

/** A CronJob and a moment. Most of them are a few runs apart, and some are years. */
const moment = fc
  .record({
    schedule,
    timeZone: fc.option(fc.constantFrom(...zones), { nil: undefined }),
    deadline: fc.option(fc.nat(100_000), { nil: undefined }),
    sinceMinute: minute,
    sinceSecond: fc.nat(59),
    passedMs: fc.oneof(fc.nat(3_600_000), fc.nat(8 * 86_400_000), fc.nat(10 ** 11)),
    hasStarted: fc.boolean(),
  })
  .map(({ schedule, timeZone, deadline, sinceMinute, sinceSecond, passedMs, hasStarted }) => {
    const since = toRfc3339(sinceMinute * 60_000 + sinceSecond * 1000);
    return {
      now: new Date(sinceMinute * 60_000 + sinceSecond * 1000 + passedMs).toISOString(),
      cronJob: {
        metadata: { name: 'web', creationTimestamp: since },
        spec: { schedule: schedule, timeZone, startingDeadlineSeconds: deadline },
        ...(hasStarted && { status: { lastScheduleTime: since } }),
      },
    };
  });

function timetable(cronJob: CronJob) {
  const found = timetableOf(cronJob);
  if ('problem' in found) throw new Error(found.problem.message);
  return found;
}

const counts = { none: 0, few: 1, many: 2 };

/** Writes a time as Go does: without the zeros at the end of its fraction. */
function goTime(ms: number): string {
  return new Date(ms).toISOString().replace(/\.?0*Z$/, 'Z');
}

const jobs = fc.record({
  minutes: fc.integer({ min: 1, max: 9 }),
  end: fc.constantFrom(undefined, undefined, 'Complete', 'Failed'),
  isListed: rarely(true, false),
  startedMinutes: fc.option(fc.nat(9), { nil: undefined }),
});

const clusters = fc
  .record({
    schedule: fc.constantFrom('* * * * *', '*/5 * * * *', '0 0 * * *', '@hourly', '30 * * * *'),
    concurrencyPolicy: fc.constantFrom('Allow', 'Forbid', 'Replace'),
    startingDeadlineSeconds: fc.constantFrom(undefined, undefined, 0, 100, 7200),
    suspend: rarely(false, true),
    timeZone: fc.constantFrom(undefined, 'Asia/Kolkata'),
    limits: fc.record({
      successfulJobsHistoryLimit: fc.option(fc.nat(3), { nil: undefined }),
      failedJobsHistoryLimit: fc.nat(2),
    }),
    lastMinutes: fc.option(fc.nat(300), { nil: undefined }),
    isDeleting: rarely(false, true),
    isMissing: rarely(false, true),
    jobs: fc.uniqueArray(jobs, { maxLength: 6, selector: ({ minutes }) => minutes }),
  })
  .map(({ jobs, limits, lastMinutes, isDeleting, isMissing, ...spec }) => {
    const reference = (name: string) => ({
      apiVersion: 'batch/v1',
      kind: 'Job',
      name,
      namespace: 'default',
      uid: name,
    });
    const nameOf = (minutes: number) => `web-${Date.UTC(2026, 0) / 60_000 - minutes}`;
    const active = jobs
      .filter(({ isListed, end }) => isListed && end !== 'Failed')
      .map(({ minutes }) => reference(nameOf(minutes)));
    const cronJob = {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: {
        name: 'web',
        namespace: 'default',
        uid: 'CronJob-web',
        creationTimestamp: timeBefore(400 * 60),
        ...(isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
      },
      spec: { ...spec, ...limits, jobTemplate: { metadata: { labels: { app: 'web' } }, spec: { template: {} } } },
      status: {
        active: [...active, ...(isMissing ? [reference('gone')] : [])],
        ...(lastMinutes !== undefined && { lastScheduleTime: timeBefore(lastMinutes * 60) }),
      },
    };
    return [
      cronJob,
      ...jobs.map(({ minutes, end, startedMinutes }) => ({
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: {
          name: nameOf(minutes),
          namespace: 'default',
          uid: nameOf(minutes),
          ownerReferences: [controlledBy('batch/v1', 'CronJob')],
        },
        status: {
          ...(startedMinutes !== undefined && { startTime: timeBefore(startedMinutes * 60) }),
          ...(end === 'Complete' && { completionTime: timeBefore(minutes * 30) }),
          ...(end !== undefined && { conditions: [{ type: end, status: 'True' }] }),
        },
      })),
    ];
  });

export const decisions = [
  decision({
    name: 'the runs that a CronJob has missed',
    upstream: 'cronjob.mostRecentScheduleTime',
    input: moment,
    decide: ({ cronJob, now }) => {
      const known = cronJob as unknown as CronJob;
      const missed = findMissed(known, timetable(known), Date.parse(now), true);
      if (missed === undefined) return 'never';
      const { sinceMs, lastMs, howMany } = missed;
      return { since: goTime(sinceMs), last: lastMs === undefined ? null : goTime(lastMs), count: counts[howMany] };
    },
  }),
  decision({
    name: 'the time until the next run of a CronJob',
    upstream: 'cronjob.nextScheduleTimeDuration',
    input: moment,
    decide: ({ cronJob, now }) => {
      const known = cronJob as unknown as CronJob;
      // Go's earliest duration means that there is no next run.
      return untilNextMs(known, timetable(known), Date.parse(now)) ?? -9_223_372_036_854;
    },
  }),
  decision({
    name: 'a sync of a CronJob',
    upstream: 'cronjob.sync',
    input: clusters,
    decide: (objects) => writesOf(cronJobReconciler, objects as KubernetesObject[]),
  }),
];
