/** The validation of changes of Jobs. */

import * as fc from 'fast-check';
import type { FieldError } from '../../../protocol/kubernetes/field-errors.ts';
import { jobKind } from '../../../protocol/kubernetes/kinds/batch/job/job.ts';
import type { Job } from '../../../protocol/objects.ts';
import { rarely, timeBefore } from '../cluster-inputs.ts';
import { decision } from '../decision.ts';

const optional = <T>(...values: T[]) => fc.constantFrom(undefined, ...values);
const flag = rarely(false, true);

const status = fc
  .record({
    active: optional(0, 1, 2),
    ready: optional(0, 1, 2),
    terminating: optional(0, 1),
    succeeded: optional(0, 1, 3),
    failed: optional(0, 1, 3),
    startTime: optional(timeBefore(600), timeBefore(300)),
    completionTime: optional(timeBefore(400), timeBefore(100)),
    completedIndexes: optional('', '0', '1-2', '2,1', '0-9', 'x'),
    failedIndexes: optional('', '1', '3', '1-2-3'),
    uncountedTerminatedPods: optional({ succeeded: ['a', 'b'], failed: ['b'] }, { failed: ['c', ''] }, {}),
    types: fc.record({ Complete: flag, Failed: flag, FailureTarget: flag, SuccessCriteriaMet: flag, Suspended: flag }),
  })
  .map(({ types, ...fields }) => ({
    ...fields,
    conditions: Object.entries(types).flatMap(([type, isSet]) =>
      isSet ? [{ type, status: 'True' }] : type === 'Suspended' ? [{ type, status: 'False' }] : [],
    ),
  }));

const template = fc
  .record({
    cpu: rarely('1', '2'),
    image: rarely('web:1', 'web:2'),
    disk: rarely('ssd', 'hdd'),
    label: rarely('a', 'b'),
  })
  .map(({ cpu, image, disk, label }) => ({
    metadata: {
      labels: {
        team: label,
        'controller-uid': 'u1',
        'job-name': 'web',
        'batch.kubernetes.io/controller-uid': 'u1',
        'batch.kubernetes.io/job-name': 'web',
      },
    },
    spec: {
      restartPolicy: 'Never',
      nodeSelector: { disk },
      containers: [{ name: 'web', image, resources: { requests: { cpu } } }],
    },
  }));

const specs = fc.record({
  suspend: fc.boolean(),
  parallelism: fc.constantFrom(1, 3, 4),
  completions: fc.constantFrom(0, 3, 4),
  isIndexed: fc.boolean(),
  isPerIndex: fc.boolean(),
  hasPolicy: flag,
});

const makeSpec = ({
  isIndexed,
  isPerIndex,
  hasPolicy,
  ...rest
}: typeof specs extends fc.Arbitrary<infer T> ? T : never) => ({
  ...rest,
  completionMode: isIndexed ? 'Indexed' : 'NonIndexed',
  ...(isIndexed && isPerIndex && { backoffLimitPerIndex: 1 }),
  ...(isIndexed && hasPolicy && { successPolicy: { rules: [{ succeededCount: 1 }] } }),
});

function makeJob(spec: object, own: object): object {
  const selector = { matchLabels: { 'batch.kubernetes.io/controller-uid': 'u1' } };
  const metadata = { name: 'web', namespace: 'default', uid: 'u1', resourceVersion: '1', generation: 1 };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { selector, ...spec }, status: own };
}

/** Kubernetes checks the spec of a changed Job twice, so equal errors count as one. */
const described = (errors: readonly FieldError[]) =>
  [...new Set(errors.map(({ field, detail }) => `${field}: ${detail}`))].sort();

export const decisions = [
  decision({
    name: 'what is wrong with the new status of a Job',
    upstream: 'job.StatusStrategy',
    input: fc
      .record({ spec: specs, template, before: status, after: status })
      .map(({ spec, template, before, after }) => ({
        before: makeJob({ ...makeSpec(spec), template: template }, before),
        after: makeJob({ ...makeSpec(spec), template: template }, after),
      })),
    decide: ({ before, after }) =>
      described(
        jobKind.strategy.validateStatusUpdate(
          jobKind.strategy.applyDefaults(after as Job),
          jobKind.strategy.applyDefaults(before as Job),
        ),
      ),
  }),
  decision({
    name: 'what is wrong with the new spec of a Job',
    upstream: 'job.Strategy',
    input: fc
      .record({
        spec: specs,
        next: fc.option(specs, { freq: 2, nil: undefined }),
        templates: fc.tuple(template, template),
        status,
      })
      .map(({ spec, next, templates: [old, own], status }) => ({
        before: makeJob({ ...makeSpec(spec), template: old }, status),
        after: makeJob({ ...makeSpec(next ?? spec), template: own }, status),
      })),
    decide: ({ before, after }) =>
      described(
        jobKind.strategy.validateUpdate(
          jobKind.strategy.applyDefaults(after as Job),
          jobKind.strategy.applyDefaults(before as Job),
        ),
      ),
  }),
];
