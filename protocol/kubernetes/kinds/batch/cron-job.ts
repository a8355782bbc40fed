/** CronJobs. */

import type * as batch from '../../../api-types/batch-v1.ts';
import type { CronJob } from '../../../objects.ts';
import { type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageSince } from '../../tables/age.ts';
import {
  ageColumn,
  booleanColumn,
  integerColumn,
  kindTable,
  nameColumn,
  type ObjectParts,
  textColumn,
  wideColumn,
} from '../../tables/column.ts';
import { fieldsOf, isSet, sizeOf, textOf } from '../../tables/fields.ts';
import { selectorCell } from '../../tables/labels.ts';
import { validateEnum, validateNonNegative } from '../../validation/fields.ts';
import { containerImages, containerNames } from '../../workloads/columns.ts';
import { defaultTemplate } from '../core/pod/pod-defaults.ts';
import { warnOfNameAndTemplate } from '../core/pod/pod-warnings.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import { parseSchedule } from './cron-schedule.ts';
import { defaultJobSpec } from './job/job.ts';
import { validateJobSpec } from './job/job-spec-validation.ts';
import { findZone } from './time-zones.ts';

/**
 * The longest name of a CronJob, in characters. It leaves room for the time that is appended to the names of its Jobs.
 */
const maxNameLength = 52;

/** CronJobs. */
export const cronJobKind = defineKind<CronJob>('cronjobs.batch', {
  nameRule: dns1123Subdomain,
  defaults: defaultCronJob,
  initialStatus: () => ({}),
  generationFields: ({ spec }) => spec,
  validate: validateCronJob,
  trustsStatusUpdates: true,
  warnings: warnOfNameAndTemplate('spec.jobTemplate.spec.template', ({ spec }) => spec.jobTemplate?.spec?.template),
  validateCreate: ({ metadata: { name } }) => {
    if (!name || name.length <= maxNameLength) return [];
    return [invalid('metadata.name', name, `must be no more than ${maxNameLength} characters`)];
  },
  table: kindTable([
    nameColumn,
    textColumn('Schedule', 'When a job is started, as cron writes it.', ({ spec }) => textOf(spec.schedule)),
    textColumn('Timezone', 'Where it is the time that the schedule means.', ({ spec }) =>
      isSet(spec.timeZone) ? textOf(spec.timeZone) : '<none>',
    ),
    booleanColumn('Suspend', 'Whether no more jobs are started.', ({ spec }) =>
      isSet(spec.suspend) ? (spec.suspend === true ? 'True' : 'False') : '<unset>',
    ),
    integerColumn('Active', 'How many jobs are under way.', ({ status }) => sizeOf(status.active)),
    textColumn('Last Schedule', 'The time since a job was last started.', ({ status, nowMs }) =>
      isSet(status.lastScheduleTime) ? ageSince(status.lastScheduleTime, nowMs) : '<none>',
    ),
    ageColumn,
    wideColumn(
      textColumn('Containers', 'The names of the containers.', (parts) => containerNames(templateOf(parts).template)),
    ),
    wideColumn(
      textColumn('Images', 'The images of the containers.', (parts) => containerImages(templateOf(parts).template)),
    ),
    wideColumn(
      textColumn('Selector', 'Which pods are meant, by their labels.', (parts) =>
        selectorCell(templateOf(parts).selector),
      ),
    ),
  ]),
  readiness: 'exists',
});

function templateOf({ spec }: ObjectParts) {
  return fieldsOf(fieldsOf(spec.jobTemplate).spec);
}

function defaultCronJob(job: CronJob): CronJob {
  let spec = fillMissing(job.spec ?? ({} as batch.CronJobSpec), {
    concurrencyPolicy: 'Allow',
    suspend: false,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
    jobTemplate: {},
  });
  spec = mapField(spec, 'jobTemplate', (template) =>
    mapField(fillMissing(template, { metadata: {}, spec: { template: {} } }), 'spec', (jobSpec) =>
      mapField(fillMissing(defaultJobSpec(jobSpec), { template: {} }), 'template', defaultTemplate),
    ),
  );
  return spec === job.spec ? job : { ...job, spec };
}

function validateCronJob({ spec }: CronJob): FieldError[] {
  const errors = validateSchedule(spec.schedule);
  errors.push(...validateNonNegative(spec.startingDeadlineSeconds ?? 0, 'spec.startingDeadlineSeconds'));
  if (spec.timeZone !== undefined) errors.push(...validateTimeZone(spec.timeZone));
  errors.push(...validateEnum(spec.concurrencyPolicy, ['Allow', 'Forbid', 'Replace'], 'spec.concurrencyPolicy'));
  const jobSpec = spec.jobTemplate?.spec ?? ({} as batch.JobSpec);
  const path = 'spec.jobTemplate.spec';
  errors.push(...validateJobSpec(jobSpec, path));
  if (jobSpec.selector !== undefined) {
    errors.push(invalid(`${path}.selector`, jobSpec.selector, '`selector` will be auto-generated'));
  }
  if (jobSpec.manualSelector === true) errors.push(notSupported(`${path}.manualSelector`, true, ['nil', 'false']));
  errors.push(...validateNonNegative(spec.successfulJobsHistoryLimit ?? 0, 'spec.successfulJobsHistoryLimit'));
  return [...errors, ...validateNonNegative(spec.failedJobsHistoryLimit ?? 0, 'spec.failedJobsHistoryLimit')];
}

function validateSchedule(schedule: string): FieldError[] {
  if (!schedule) return [required('spec.schedule')];
  if (schedule.includes('TZ')) {
    const detail = 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead';
    return [invalid('spec.schedule', schedule, detail)];
  }
  try {
    parseSchedule(schedule);
    return [];
  } catch (error) {
    return [invalid('spec.schedule', schedule, (error as Error).message)];
  }
}

function validateTimeZone(name: string): FieldError[] {
  const refuse = (detail: string) => [invalid('spec.timeZone', name, detail)];
  if (name === '') return refuse('timeZone must be nil or non-empty string');
  if (name.toLowerCase() === 'local') {
    return refuse('timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones');
  }
  return findZone(name) === undefined ? refuse(`unknown time zone ${name}`) : [];
}
