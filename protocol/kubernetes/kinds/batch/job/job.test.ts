/** The defaults and the validation of Jobs. */

import { describe, expect, it } from 'vitest';
import type * as batch from '../../../../api-types/batch-v1.ts';
import type { Job } from '../../../../objects.ts';
import { formatFieldError } from '../../../field-errors.ts';
import { jobKind } from './job.ts';

const containers = [{ name: 'work', image: 'pi:1' }];
const once = { template: { spec: { restartPolicy: 'Never', containers } } };
const indexed = { ...once, completionMode: 'Indexed', completions: 5, parallelism: 2 };

function created(spec: Partial<batch.JobSpec>, labels?: Record<string, string>): Job {
  const metadata = { name: 'pi', namespace: 'default', uid: 'u1', resourceVersion: '1', ...(labels && { labels }) };
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: spec as batch.JobSpec };
  return jobKind.strategy.prepareForCreate(jobKind.strategy.applyDefaults(job));
}

const errorsOf = (spec: Partial<batch.JobSpec>) => jobKind.strategy.validateCreate(created(spec)).map(formatFieldError);
const changeErrors = (next: Partial<batch.JobSpec>, old: Partial<batch.JobSpec>, status = {}) =>
  jobKind.strategy.validateUpdate({ ...created(next), status }, { ...created(old), status }).map(formatFieldError);

const generated = {
  'batch.kubernetes.io/controller-uid': 'u1',
  'batch.kubernetes.io/job-name': 'pi',
  'controller-uid': 'u1',
  'job-name': 'pi',
};

describe('a Job', () => {
  it('runs one pod to completion by default', () => {
    expect(created(once).spec).toMatchObject({
      completions: 1,
      parallelism: 1,
      backoffLimit: 6,
      completionMode: 'NonIndexed',
      suspend: false,
      manualSelector: false,
      podReplacementPolicy: 'TerminatingOrFailed',
    });
    expect(created({ ...once, parallelism: 3 }).spec).not.toHaveProperty('completions');
    expect(created({ ...indexed, backoffLimitPerIndex: 1 }).spec.backoffLimit).toBe(2 ** 31 - 1);
    expect(errorsOf(once)).toEqual([]);
  });

  it('selects its pods by its UID, and gets their labels if it has none', () => {
    const { spec, metadata } = created(once);
    expect(spec.selector).toEqual({ matchLabels: { 'batch.kubernetes.io/controller-uid': 'u1' } });
    expect(spec.template.metadata?.labels).toEqual(generated);
    expect(metadata.labels).toEqual(generated);
    expect(created(once, { app: 'pi' }).metadata.labels).toEqual({ app: 'pi' });
  });

  it('has all labels of its pods if it was written without any, and only its own otherwise', () => {
    const labels = { app: 'pi' };
    const labeled = { template: { ...once.template, metadata: { labels } } };
    expect(created(labeled).metadata.labels).toEqual({ app: 'pi', ...generated });
    expect(created(labeled, labels).metadata.labels).toEqual({ app: 'pi' });
  });

  it('keeps the labels of its pods when an update of the status leaves them out', () => {
    const job = created(once);
    const update = { ...job, metadata: { ...job.metadata, labels: undefined }, status: { active: 1 } };
    expect(jobKind.strategy.prepareForStatusUpdate(update as unknown as Job, job).metadata.labels).toEqual(generated);
  });

  it('is refused without a selector, which matches no labels', () => {
    const job = created(once);
    const update = { ...job, spec: { ...job.spec, selector: undefined } } as unknown as Job;
    const errors = jobKind.strategy.validateUpdate(update, job).map(({ field }) => field);
    expect(errors).toEqual(['spec.selector', 'spec.template.metadata.labels', 'spec.selector']);
  });

  it('uses a manual selector if it is configured to', () => {
    const selector = { matchLabels: { app: 'pi' } };
    const template = { ...once.template, metadata: { labels: { app: 'pi' } } };
    expect(created({ manualSelector: true, selector, template }).spec).toMatchObject({ selector, template });
    expect(errorsOf({ manualSelector: true, selector, template })).toEqual([]);
    expect(errorsOf({ selector, template })).toEqual([
      'spec.selector: Invalid value: {"matchLabels":{"app":"pi","batch.kubernetes.io/controller-uid":"u1"}}: `selector` not auto-generated',
    ]);
  });

  it('cannot be a copy of another Job, since it would select the pods of that Job', () => {
    const other = { ...generated, 'controller-uid': 'u0' };
    const errors = errorsOf({ template: { ...once.template, metadata: { labels: other } } });
    expect(errors).toEqual([
      expect.stringMatching(/^spec.template.metadata.labels\[controller-uid\]: .*: must be 'u1'$/),
    ]);
  });

  it('can be for another controller, and succeed before all indexes have', () => {
    const rules = [{ succeededIndexes: '0,2-3', succeededCount: 2 }];
    const spec = { ...indexed, managedBy: 'example.com/queue', successPolicy: { rules } };
    expect(errorsOf(spec)).toEqual([]);
    expect(created(spec).spec).toMatchObject({ managedBy: 'example.com/queue', successPolicy: { rules } });
    expect(
      errorsOf({ ...spec, managedBy: 'queue', successPolicy: { rules: [{ succeededIndexes: '4-7' }, {}] } }),
    ).toEqual([
      'spec.managedBy: Invalid value: "queue": must be a domain-prefixed path (such as "acme.io/foo")',
      'spec.successPolicy.rules[0].succeededIndexes: Invalid value: "4-7": error parsing succeededIndexes: too large index: "7"',
      'spec.successPolicy.rules[1]: Required value: at least one of succeededCount or succeededIndexes must be specified',
    ]);
    expect(changeErrors({ ...spec, managedBy: 'example.com/other' }, spec)).toEqual([
      'spec.managedBy: Invalid value: "example.com/other": field is immutable',
    ]);
  });

  const onExitCodes = { operator: 'In', values: [42] };
  const policy = (...rules: object[]) => ({
    ...once,
    podFailurePolicy: { rules: rules as batch.PodFailurePolicyRule[] },
  });

  it('waits for the end of failed pods before it replaces them, if it has a pod failure policy', () => {
    const { spec } = created(policy({ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] }));
    expect(spec.podReplacementPolicy).toBe('Failed');
    expect(spec.podFailurePolicy?.rules[0]?.onPodConditions).toEqual([{ type: 'DisruptionTarget', status: 'True' }]);
  });

  it.each<[string, Partial<batch.JobSpec>, string[]]>([
    [
      'a pod that always restarts',
      { template: { spec: { containers } } },
      ['spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"'],
    ],
    [
      'indexes but no completions',
      { ...once, completionMode: 'Indexed', parallelism: 1 },
      ['spec.completions: Required value: when completion mode is Indexed'],
    ],
    [
      'a backoff limit per index but no indexes',
      { ...once, backoffLimitPerIndex: 1 },
      ['spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode'],
    ],
    [
      'a host name that is too long',
      { ...indexed, completions: 10 ** 61 },
      [
        expect.stringMatching(
          '^metadata.name: Invalid value: "pi": will not able to create pod with invalid DNS label',
        ),
      ],
    ],
    [
      'a failure policy rule without a condition',
      policy({ action: 'FailJob' }),
      ['spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required'],
    ],
    [
      'a failure policy that fails an index of a Job without indexes',
      policy({ action: 'FailIndex', onExitCodes }),
      [
        'spec.podFailurePolicy.rules[0].action: Invalid value: "FailIndex": requires the backoffLimitPerIndex to be set',
      ],
    ],
    [
      'exit codes that are zero, duplicate or not sorted',
      policy({ action: 'Count', onExitCodes: { operator: 'In', values: [3, 0, 3] } }),
      [
        'spec.podFailurePolicy.rules[0].onExitCodes.values[1]: Invalid value: 0: must not be 0 for the In operator',
        'spec.podFailurePolicy.rules[0].onExitCodes.values[2]: Duplicate value: 3',
        'spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [3,0,3]: must be ordered',
      ],
    ],
    [
      'a failure policy for an unknown container',
      policy({ action: 'Count', onExitCodes: { ...onExitCodes, containerName: 'other' } }),
      [
        'spec.podFailurePolicy.rules[0].onExitCodes.containerName: Invalid value: "other": must be one of the container or initContainer names in the pod template',
      ],
    ],
  ])('is refused with %s', (_, spec, errors) => {
    expect(errorsOf(spec)).toEqual(errors);
  });
});

describe('an update of a Job', () => {
  const elsewhere = { template: { spec: { ...once.template.spec, nodeSelector: { disk: 'ssd' } } } };
  const newer = { template: { spec: { ...once.template.spec, containers: [{ name: 'work', image: 'pi:2' }] } } };
  const isImmutable = [expect.stringMatching(/^spec.template: .*: field is immutable$/)];

  it.each<[string, Partial<batch.JobSpec>, Partial<batch.JobSpec>, string[]]>([
    ['may change the parallelism', { ...once, completions: 1, parallelism: 3 }, once, []],
    [
      'may not change the completions',
      { ...once, completions: 3 },
      once,
      ['spec.completions: Invalid value: 3: field is immutable'],
    ],
    [
      'may change the completions of an Indexed Job together with its parallelism',
      { ...indexed, completions: 9, parallelism: 9 },
      indexed,
      [],
    ],
    [
      'may not change the completions of an Indexed Job alone',
      { ...indexed, completions: 9 },
      indexed,
      ['spec.completions: Invalid value: 9: can only be modified in tandem with spec.parallelism'],
    ],
    ['may not change the template', newer, once, isImmutable],
    ['may not change the node selector of the template', elsewhere, once, isImmutable],
  ])('%s', (_, next, old, errors) => {
    expect(changeErrors(next, old)).toEqual(errors);
  });

  it('may change where its pods run and what they request while the Job is suspended and has none', () => {
    const suspended = { conditions: [{ type: 'Suspended', status: 'True' }] };
    const resources = { requests: { cpu: '2' } };
    const larger = {
      template: { spec: { ...elsewhere.template.spec, containers: [{ ...containers[0], resources }] } },
    };
    const errors = (next: object, status: object) =>
      changeErrors({ ...next, suspend: true }, { ...once, suspend: true }, status);
    expect(errors(larger, suspended)).toEqual([]);
    expect(errors(larger, { ...suspended, active: 1 })).toEqual(isImmutable);
    expect(errors(larger, {})).toEqual(isImmutable);
    expect(errors(newer, suspended)).toEqual([expect.stringMatching(/^spec.template.spec: .*: field is immutable$/)]);
  });
});

describe('the status of a Job', () => {
  const early = '2026-01-01T00:00:00Z';
  const late = '2026-01-01T00:01:00Z';
  const conditions = (...types: string[]) => ({ conditions: types.map((type) => ({ type, status: 'True' })) });
  const complete = {
    ...conditions('SuccessCriteriaMet', 'Complete'),
    startTime: early,
    completionTime: late,
    succeeded: 1,
  };

  it.each<[string, batch.JobStatus, batch.JobStatus, string[]]>([
    ['may say that it is complete', complete, { startTime: early, ready: 1, active: 1 }, []],
    ['may have another count once it is complete', { ...complete, failed: 1 }, complete, []],
    [
      'cannot be complete without its times and the reason',
      conditions('Complete'),
      {},
      [
        'status.completionTime: Required value: completionTime is required for Complete jobs',
        'status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition',
        'status.startTime: Required value: startTime is required for finished job',
      ],
    ],
    [
      'cannot have failed without the reason, nor with running pods',
      { ...conditions('Failed'), startTime: early, active: 1 },
      {},
      [
        'status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition',
        'status.active: Invalid value: 1: active>0 is invalid for finished job',
      ],
    ],
    [
      'cannot have more ready pods than running ones',
      { active: 1, ready: 2 },
      {},
      ['status.ready: Invalid value: 2: cannot set more ready pods than active'],
    ],
    [
      'cannot have a time of completion before it is complete',
      { completionTime: late },
      {},
      [
        `status.completionTime: Invalid value: "${late}": cannot set completionTime when there is no Complete=True condition`,
      ],
    ],
    [
      'cannot take back that it is complete, nor count less',
      { startTime: early },
      complete,
      [
        'status.conditions: Invalid value: cannot disable the terminal Complete=True condition',
        'status.succeeded: Invalid value: 0: cannot decrease the succeeded counter',
        'status.conditions: Invalid value: cannot disable the SuccessCriteriaMet=True condition',
      ],
    ],
    [
      'cannot start at another time',
      { startTime: late },
      { startTime: early },
      [`status.startTime: Invalid value: "${late}": field is immutable for unsuspended job once set`],
    ],
    [
      'has no indexes if the Job has none',
      { completedIndexes: '0' },
      {},
      [
        'status.completedIndexes: Invalid value: "0": cannot set non-empty completedIndexes when non-indexed completion mode',
      ],
    ],
  ])('%s', (_, status, old, errors) => {
    const job = created(once);
    expect(
      jobKind.strategy.validateStatusUpdate({ ...job, status }, { ...job, status: old }).map(formatFieldError),
    ).toEqual(errors);
  });

  it('has each index in one list only', () => {
    const job = created({ ...indexed, backoffLimitPerIndex: 1 });
    const errorsFor = (completedIndexes: string, failedIndexes: string) =>
      jobKind.strategy
        .validateStatusUpdate({ ...job, status: { completedIndexes, failedIndexes } }, job)
        .map(formatFieldError);
    expect(errorsFor('0,2-3', '1,4')).toEqual([]);
    expect(errorsFor('0-2', '1,9')).toEqual([
      'status.failedIndexes: Invalid value: "1,9": error parsing failedIndexes: too large index: "9"',
      'status.failedIndexes: Invalid value: "1,9": failedIndexes and completedIndexes overlap at index: 1',
    ]);
  });
});
