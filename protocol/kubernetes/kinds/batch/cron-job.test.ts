/** The defaults and the validation of CronJobs. */

import { expect, it } from 'vitest';
import type * as batch from '../../../api-types/batch-v1.ts';
import type { CronJob } from '../../../objects.ts';
import { formatFieldError } from '../../field-errors.ts';
import { cronJobKind } from './cron-job.ts';

const template = { spec: { restartPolicy: 'OnFailure', containers: [{ name: 'work', image: 'pi:1' }] } };

function created(schedule: string, given: Partial<batch.CronJobSpec> = {}, name = 'nightly'): CronJob {
  const metadata = { name, namespace: 'default', uid: 'u1' };
  const spec = { schedule, jobTemplate: { spec: { template } }, ...given };
  return cronJobKind.strategy.prepareForCreate(
    cronJobKind.strategy.applyDefaults({ apiVersion: 'batch/v1', kind: 'CronJob', metadata, spec }),
  );
}

const errorsOf = (...given: Parameters<typeof created>) =>
  cronJobKind.strategy.validateCreate(created(...given)).map(formatFieldError);

it('a CronJob gets the defaults', () => {
  expect(created('@hourly').spec).toMatchObject({
    concurrencyPolicy: 'Allow',
    suspend: false,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
  });
});

it('a CronJob without a template misses only what has no default', () => {
  expect(errorsOf('@hourly', { jobTemplate: {} })).toEqual([
    'spec.jobTemplate.spec.template.spec.containers: Required value',
    'spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"',
  ]);
});

it('a CronJob whose template gets empty metadata stays as it is', () => {
  const old = created('@hourly');
  const next = created('@hourly', { jobTemplate: { metadata: {}, spec: { template } } });
  expect(cronJobKind.strategy.prepareForUpdate(next, old).metadata.generation).toBe(1);
});

it.each(['* * * * *', '*/5 0-23/2 1,15 JAN-mar mon', '@daily', '@every 1h30m', '? ? ? ? ?'])(
  'runs at %s',
  (schedule) => {
    expect(errorsOf(schedule, { timeZone: 'Europe/Berlin' })).toEqual([]);
  },
);

it.each([
  ['* * *', 'expected exactly 5 fields, found 3: [* * *]'],
  ['60 * * * *', 'end of range (60) above maximum (59): 60'],
  ['* * 0 * *', 'beginning of range (0) below minimum (1): 0'],
  ['x * * * *', 'failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax'],
  ['5-1 * * * *', 'beginning of range (5) beyond end of range (1): 5-1'],
  ['*/0 * * * *', 'step of range should be a positive number: */0'],
  ['@noon', 'unrecognized descriptor: @noon'],
  ['TZ=Asia/Tokyo 0 3 * * *', 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead'],
])('a CronJob is refused with the schedule %s', (schedule, problem) => {
  expect(errorsOf(schedule)).toEqual([`spec.schedule: Invalid value: ${JSON.stringify(schedule)}: ${problem}`]);
});

it.each([
  ['Mars/Olympus', 'unknown time zone Mars/Olympus'],
  ['Local', 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones'],
  ['', 'timeZone must be nil or non-empty string'],
])('a CronJob is refused with the time zone "%s"', (timeZone, problem) => {
  expect(errorsOf('@daily', { timeZone })).toEqual([`spec.timeZone: Invalid value: "${timeZone}": ${problem}`]);
});

it('a CronJob needs a name short enough for the names of its Jobs', () => {
  expect(errorsOf('@daily', {}, 'n'.repeat(52))).toEqual([]);
  expect(errorsOf('@daily', {}, 'n'.repeat(53))).toEqual([
    `metadata.name: Invalid value: "${'n'.repeat(53)}": must be no more than 52 characters`,
  ]);
});

it('the template of a CronJob is validated as a Job', () => {
  const spec = { template, completionMode: 'Indexed', selector: { matchLabels: { a: 'b' } } };
  expect(errorsOf('@daily', { jobTemplate: { spec } })).toEqual([
    'spec.jobTemplate.spec.completions: Required value: when completion mode is Indexed',
    'spec.jobTemplate.spec.selector: Invalid value: {"matchLabels":{"a":"b"}}: `selector` will be auto-generated',
  ]);
});
