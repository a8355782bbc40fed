/** Jobs. */

import type * as batch from '../../../../api-types/batch-v1.ts';
import { copyWith } from '../../../../copy-object.ts';
import { deepEqual } from '../../../../deep-equal.ts';
import type { Container, Job, PodSpec, PodTemplateSpec } from '../../../../objects.ts';
import { conditionOf, hasCondition } from '../../../conditions.ts';
import { type FieldError, invalid, required } from '../../../field-errors.ts';
import { withMeta } from '../../../meta.ts';
import { dns1123Label, dns1123Subdomain } from '../../../names.ts';
import { matchesLabels } from '../../../selectors/label-selectors.ts';
import { humanDuration, timeOf } from '../../../tables/age.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../../tables/column.ts';
import { countOf, isBeingDeleted, isSet, objectsOf } from '../../../tables/fields.ts';
import { validateImmutableField } from '../../../validation/fields.ts';
import { validateLabelSelector } from '../../../validation/label-selector.ts';
import { containersColumn, selectorColumn } from '../../../workloads/columns.ts';
import { parseLabelSelector, validateImmutableSelector } from '../../../workloads/replicas.ts';
import { defaultTemplate } from '../../core/pod/pod-defaults.ts';
import { warnOfNameAndTemplate } from '../../core/pod/pod-warnings.ts';
import { defineKind, type Readiness } from '../../define-kind.ts';
import { fillMissing, mapEach, mapField } from '../../fill-fields.ts';
import { validateJobSpec } from './job-spec-validation.ts';
import { validateJobStatus } from './job-status-validation.ts';

/** Jobs. The UID must be set before `prepareForCreate`, since the selector is made from it. */
export const jobKind = defineKind<Job>('jobs.batch', {
  nameRule: dns1123Subdomain,
  defaults: defaultJob,
  initialStatus: () => ({}),
  generationFields: ({ spec }) => spec,
  prepareCreate: (job) => withTemplateLabels(withGeneratedSelector(job)),
  prepareStatusUpdate: withTemplateLabels,
  validate: validateJob,
  warnings: warnOfNameAndTemplate('spec.template', ({ spec }) => spec.template),
  validateUpdate: validateJobChange,
  validateStatus: validateJobStatus,
  selectableFields: { 'status.successful': '0' },
  table: kindTable([
    nameColumn,
    textColumn('Status', 'What the job is at, in one word.', statusCell),
    textColumn('Completions', 'How many pods have succeeded, of how many are to.', completionsCell),
    textColumn('Duration', 'How long the job took, or has taken so far.', durationCell),
    ageColumn,
    ...containersColumn,
    selectorColumn,
  ]),
  readiness: checkCompletion,
});

function defaultJob(job: Job): Job {
  const original = job.spec ?? ({} as batch.JobSpec);
  const runsOnce = original.completions === undefined && original.parallelism === undefined;
  const perIndex = original.backoffLimitPerIndex !== undefined;
  let spec = fillMissing(original, {
    template: {},
    ...(runsOnce && { completions: 1 }),
    parallelism: 1,
    backoffLimit: perIndex ? 2 ** 31 - 1 : 6,
    completionMode: 'NonIndexed',
    suspend: false,
    manualSelector: false,
    podReplacementPolicy: original.podFailurePolicy === undefined ? 'TerminatingOrFailed' : 'Failed',
  });
  spec = mapField(defaultJobSpec(spec), 'template', defaultTemplate);
  return withTemplateLabels(withOwnLabels(spec === job.spec ? job : { ...job, spec }));
}

/** Fills in the defaults inside a Job's spec, which may also be a CronJob's template. */
export function defaultJobSpec(spec: batch.JobSpec): batch.JobSpec {
  const defaultRule = (rule: batch.PodFailurePolicyRule) =>
    mapField(rule, 'onPodConditions', (patterns) =>
      mapEach(patterns, (pattern) => fillMissing(pattern, { status: 'True' })),
    );
  return mapField(spec, 'podFailurePolicy', (policy) =>
    mapField(policy, 'rules', (rules) => mapEach(rules, defaultRule)),
  );
}

/** Copies the labels that the sender has shared, so that only `withTemplateLabels` gives a Job the map of its pods. */
function withOwnLabels(job: Job): Job {
  const { labels } = job.metadata;
  return labels !== undefined && hasTemplateLabels(job) ? withMeta(job, { labels: { ...labels } }) : job;
}

/** Returns whether a Job has the labels of its pods because it had none: it has the same map. */
function hasTemplateLabels({ metadata, spec }: Job): boolean {
  return metadata.labels === spec.template?.metadata?.labels;
}

/** Gives a Job without labels the labels of its pods. */
function withTemplateLabels(job: Job): Job {
  const labels = job.spec.template?.metadata?.labels;
  return labels === undefined || Object.keys(job.metadata.labels ?? {}).length > 0 ? job : withMeta(job, { labels });
}

/**
 * Returns the labels that identify the pods of a Job, both with the current prefix and in the older form without one.
 */
function generatedLabels({ metadata: { uid = '', name } }: Job): Record<string, string> {
  return {
    'batch.kubernetes.io/controller-uid': uid,
    'batch.kubernetes.io/job-name': name,
    'controller-uid': uid,
    'job-name': name,
  };
}

/**
 * Labels pods with the Job's UID, so that two Jobs never claim the same pod. Labels that the user has set stay, and
 * validation refuses them. A Job that has the labels of its pods gets the new ones too.
 */
function withGeneratedSelector(job: Job): Job {
  if (job.spec.manualSelector === true) return job;
  const { selector = {} } = job.spec;
  const original = job.spec.template;
  const labels = { ...generatedLabels(job), ...original?.metadata?.labels };
  const template: PodTemplateSpec = { ...original, metadata: { ...original?.metadata, labels } };
  const matchLabels = { 'batch.kubernetes.io/controller-uid': job.metadata.uid ?? '', ...selector.matchLabels };
  const owner = job.metadata.labels !== undefined && hasTemplateLabels(job) ? withMeta(job, { labels }) : job;
  return { ...owner, spec: { ...job.spec, selector: { ...selector, matchLabels }, template } };
}

function validateJob(job: Job): FieldError[] {
  const { metadata, spec } = job;
  const errors = [...validateGenerated(job), ...validateJobSpec(spec, 'spec')];
  if (spec.selector === undefined) errors.push(required('spec.selector'));
  else errors.push(...validateLabelSelector(spec.selector, 'spec.selector'));
  const selector = parseLabelSelector(spec.selector);
  const labels = spec.template?.metadata?.labels;
  if (selector !== undefined && !matchesLabels(selector, labels)) {
    errors.push(invalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`'));
  }
  if (spec.completionMode !== 'Indexed' || !spec.completions) return errors;
  // The last pod has the longest host name.
  const hostname = `${metadata.name}-${spec.completions - 1}`;
  if (dns1123Label(hostname).length === 0) return errors;
  const detail = `will not able to create pod with invalid DNS label: ${hostname}`;
  return [...errors, invalid('metadata.name', metadata.name, detail)];
}

function validateGenerated(job: Job): FieldError[] {
  const { selector, manualSelector, template } = job.spec;
  if (manualSelector === true || selector === undefined) return [];
  const labels = template?.metadata?.labels ?? {};
  const expected = generatedLabels(job);
  const errors = Object.entries(expected).flatMap(([key, value]) => {
    if (labels[key] === value) return [];
    const field = `spec.template.metadata.labels[${key}]`;
    const detail = `must be '${value}'`;
    return [labels[key] === undefined ? required(field, detail) : invalid(field, labels, detail)];
  });
  const matcher = parseLabelSelector(selector);
  if (matcher === undefined || matchesLabels(matcher, expected)) return errors;
  return [...errors, invalid('spec.selector', selector, '`selector` not auto-generated')];
}

function validateJobChange({ spec }: Job, oldJob: Job): FieldError[] {
  const { status } = oldJob;
  const old = oldJob.spec;
  const errors = validateCompletionsChange(spec, old);
  errors.push(...validateImmutableSelector(spec.selector, old.selector));
  // The controller has seen that the Job is suspended, and no pod runs.
  const isWaiting = old.suspend === true && hasCondition(oldJob, 'Suspended') && !status?.active;
  const path = isWaiting ? 'spec.template.spec' : 'spec.template';
  const before = isWaiting ? withChangeableFields(old.template, spec.template) : old.template;
  if (!deepEqual(spec.template, before)) {
    errors.push(invalid(path, isWaiting ? spec.template.spec : spec.template, 'field is immutable'));
  }
  errors.push(...validateImmutableField(spec.completionMode, old.completionMode, 'spec.completionMode'));
  for (const field of ['podFailurePolicy', 'backoffLimitPerIndex', 'managedBy', 'successPolicy'] as const) {
    errors.push(...validateImmutableField(spec[field], old[field], `spec.${field}`));
  }
  return errors;
}

/**
 * Validates a change of `completions`. An Indexed Job may change it only together with `parallelism`, to the same
 * value.
 */
function validateCompletionsChange(spec: batch.JobSpec, old: batch.JobSpec): FieldError[] {
  if (spec.completionMode !== 'Indexed')
    return validateImmutableField(spec.completions, old.completions, 'spec.completions');
  const isKept = spec.completions === old.completions || spec.completions === undefined;
  if (isKept || spec.completions === spec.parallelism) return [];
  return [invalid('spec.completions', spec.completions, 'can only be modified in tandem with spec.parallelism')];
}

/**
 * Returns the old template with those fields of another one that may change while no pod runs: where pods may run, and
 * the resources of their containers.
 */
function withChangeableFields(old: PodTemplateSpec, { metadata = {}, spec }: PodTemplateSpec): PodTemplateSpec {
  const { nodeSelector, tolerations, schedulingGates, affinity } = spec ?? {};
  const { annotations, labels } = metadata;
  const nodeAffinity = affinity?.nodeAffinity;
  const newAffinity = { ...old.spec?.affinity, nodeAffinity };
  const isNone = affinity === undefined && Object.values(newAffinity).every((value) => value === undefined);
  return {
    metadata: { ...old.metadata, annotations, labels } as NonNullable<PodTemplateSpec['metadata']>,
    spec: {
      ...old.spec,
      nodeSelector,
      tolerations,
      schedulingGates,
      affinity: isNone ? undefined : newAffinity,
      ...withResourcesOf(old.spec, spec),
    } as NonNullable<PodTemplateSpec['spec']>,
  };
}

function withResourcesOf(old: PodSpec = { containers: [] }, next: PodSpec = { containers: [] }): Partial<PodSpec> {
  const merge = (containers: readonly Container[], others: readonly Container[]): Container[] =>
    containers.map((container, i) => {
      const isSame = containers.length === others.length && others[i]?.name === container.name;
      return isSame ? copyWith(container, { resources: others[i]?.resources } as Partial<Container>) : container;
    });
  return {
    containers: merge(old.containers ?? [], next.containers ?? []),
    ...(old.initContainers && { initContainers: merge(old.initContainers, next.initContainers ?? []) }),
  };
}

function statusCell({ metadata, status }: ObjectParts): string {
  const hasCondition = (type: string) => conditionOf(objectsOf(status.conditions), type)?.status === 'True';
  if (hasCondition('Complete')) return 'Complete';
  if (hasCondition('Failed')) return 'Failed';
  if (isBeingDeleted(metadata)) return 'Terminating';
  if (hasCondition('Suspended')) return 'Suspended';
  return hasCondition('FailureTarget') ? 'FailureTarget' : 'Running';
}

/** Returns the completions. Without a required number, one success is enough for any number of workers. */
function completionsCell({ spec, status }: ObjectParts): string {
  const succeeded = countOf(status.succeeded);
  if (isSet(spec.completions)) return `${succeeded}/${countOf(spec.completions)}`;
  const workers = countOf(spec.parallelism);
  return workers > 1 ? `${succeeded}/1 of ${workers}` : `${succeeded}/1`;
}

function durationCell({ status, nowMs }: ObjectParts): string {
  const started = timeOf(status.startTime);
  return started === undefined ? '' : humanDuration((timeOf(status.completionTime) ?? nowMs) - started);
}

/** A Job is ready when it has completed. */
function checkCompletion({ status }: Job): Readiness {
  const trueCondition = (type: string) => status?.conditions?.find((one) => one.type === type && one.status === 'True');
  if (trueCondition('Complete') !== undefined) return { holds: true, seen: 'has completed' };
  const failure = trueCondition('Failed');
  return { holds: false, seen: failure === undefined ? 'has not completed' : `has failed (${failure.reason})` };
}
