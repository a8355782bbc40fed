/** Decisions of the Job controller. */

import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { jobReconciler } from '../../../actors/control-plane/controller-manager/job/controller.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { controlledBy, past, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });

const failureRule = fc.record({
  action: fc.constantFrom('FailJob', 'Ignore', 'Count', 'FailIndex'),
  matches: fc.constantFrom(
    { onExitCodes: { operator: 'In', values: [3, 42] } },
    { onExitCodes: { operator: 'NotIn', values: [1, 42], containerName: 'web' } },
    { onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] },
  ),
});

const successRule = fc.constantFrom(
  { succeededCount: 1 },
  { succeededIndexes: '0,2' },
  { succeededIndexes: '0-2', succeededCount: 2 },
);

const podOfJob = fc.record({
  phase: fc.constantFrom('Running', 'Running', 'Pending', 'Succeeded', 'Succeeded', 'Failed', 'Failed'),
  isReady: fc.boolean(),
  exitCode: fc.constantFrom(1, 3, 42),
  endedTens: fc.oneof(fc.constant(0), fc.nat(70)),
  index: fc.constantFrom(0, 1, 2, 3, 4, 9, undefined),
  failures: fc.constantFrom(undefined, '0', '1', '2'),
  ignored: rarely(undefined as string | undefined, '1'),
  isTracked: rarely(true, false),
  isDeleting: rarely(false, true),
  isDisrupted: rarely(false, true),
  restarts: fc.constantFrom(0, 0, 0, 2),
  age: fc.nat(90),
  isUncounted: rarely(false, true),
});

const jobs = fc.record({
  isIndexed: fc.boolean(),
  completions: maybe(fc.nat(5)),
  parallelism: fc.nat(5),
  backoffLimit: fc.nat(4),
  perIndex: maybe(fc.nat(2)),
  maxFailedIndexes: maybe(fc.nat(3)),
  deadline: fc.constantFrom(undefined, undefined, 100, 600),
  isSuspended: rarely(false, true),
  failureRules: maybe(fc.array(failureRule, { minLength: 1, maxLength: 3 })),
  successRules: maybe(fc.array(successRule, { minLength: 1, maxLength: 2 })),
  replaces: fc.constantFrom('TerminatingOrFailed', 'Failed'),
  restartPolicy: rarely('Never', 'OnFailure'),
  isDeleting: rarely(false, true),
  started: fc.oneof(fc.constant(undefined), past),
  counts: fc.record({ active: fc.nat(3), ready: fc.nat(3), succeeded: fc.nat(2), failed: fc.nat(3) }),
  completed: fc.constantFrom(undefined, undefined, '0', '1-3'),
  failedIndexes: fc.constantFrom(undefined, '', '4'),
  condition: fc.constantFrom(
    undefined,
    undefined,
    undefined,
    undefined,
    'Suspended',
    'FailureTarget',
    'SuccessCriteriaMet',
  ),
  pods: fc.uniqueArray(podOfJob, { maxLength: 7, selector: ({ age }) => age }),
});
type JobInput = typeof jobs extends fc.Arbitrary<infer Value> ? Value : never;

function makeJob(input: JobInput): object {
  const { isIndexed, perIndex, failureRules, successRules, completed, condition } = input;
  const isPerIndex = isIndexed && perIndex !== undefined;
  const rules = failureRules
    ?.filter(({ action }) => action !== 'FailIndex' || isPerIndex)
    .map(({ action, matches }) => ({ action, ...matches }));
  const hasPolicy = rules !== undefined && rules.length > 0;
  const uidsOf = (phase: string) =>
    input.pods.flatMap((pod, i) => (pod.isUncounted && pod.phase === phase ? [`pod-${i}`] : []));
  const uncounted = { succeeded: isIndexed ? [] : uidsOf('Succeeded'), failed: uidsOf('Failed') };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name: 'web',
      namespace: 'default',
      uid: 'Job-web',
      resourceVersion: '1',
      generation: 1,
      creationTimestamp: timeBefore(1000),
      ...(input.isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      parallelism: input.parallelism,
      suspend: input.isSuspended,
      manualSelector: false,
      completions: isIndexed ? (input.completions ?? 3) : input.completions,
      completionMode: isIndexed ? 'Indexed' : 'NonIndexed',
      backoffLimit: isPerIndex ? 2 ** 31 - 1 : input.backoffLimit,
      ...(isPerIndex && { backoffLimitPerIndex: perIndex, maxFailedIndexes: input.maxFailedIndexes }),
      activeDeadlineSeconds: input.deadline,
      ...(hasPolicy && { podFailurePolicy: { rules } }),
      ...(isIndexed && successRules && { successPolicy: { rules: successRules } }),
      podReplacementPolicy: hasPolicy ? 'Failed' : input.replaces,
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web' } },
        spec: {
          restartPolicy: hasPolicy ? 'Never' : input.restartPolicy,
          containers: [{ name: 'web', image: 'web:1' }],
        },
      },
    },
    status: {
      ...input.counts,
      startTime: input.started,
      ...(isIndexed && { completedIndexes: completed }),
      ...(isPerIndex && { failedIndexes: input.failedIndexes }),
      uncountedTerminatedPods: uncounted,
      ...(condition !== undefined && {
        conditions: [
          { type: condition, status: 'True', reason: 'Why', message: 'because', lastTransitionTime: timeBefore(60) },
        ],
      }),
    },
  };
}

function makePod(pod: JobInput['pods'][number], i: number, { isIndexed }: JobInput): object {
  const key = 'batch.kubernetes.io/job';
  const hasEnded = pod.phase === 'Succeeded' || pod.phase === 'Failed';
  const exitCode = pod.phase === 'Failed' ? pod.exitCode : 0;
  const terminated = { exitCode, finishedAt: timeBefore(pod.endedTens * 10 + 5) };
  const condition = (type: string, isTrue: boolean) => ({
    type,
    status: isTrue ? 'True' : 'False',
    lastTransitionTime: timeBefore(pod.endedTens * 10 + 5),
  });
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `pod-${i}`,
      namespace: 'default',
      uid: `pod-${i}`,
      labels: { app: 'web' },
      creationTimestamp: timeBefore(pod.age * 10 + 5),
      ownerReferences: [controlledBy('batch/v1', 'Job')],
      annotations: {
        ...(isIndexed && pod.index !== undefined && { [`${key}-completion-index`]: `${pod.index}` }),
        ...(isIndexed && pod.failures !== undefined && { [`${key}-index-failure-count`]: pod.failures }),
        ...(isIndexed && pod.ignored !== undefined && { [`${key}-index-ignored-failure-count`]: pod.ignored }),
      },
      ...(pod.isTracked && { finalizers: [`${key}-tracking`] }),
      ...(pod.isDeleting && {
        deletionTimestamp: timeBefore(5),
        finalizers: ['example.com/wait', ...(pod.isTracked ? [`${key}-tracking`] : [])],
      }),
    },
    spec: { nodeName: 'a', containers: [{ name: 'web', image: 'web:1' }] },
    status: {
      phase: pod.phase,
      conditions: [
        condition('Ready', pod.phase === 'Running' && pod.isReady),
        ...(pod.isDisrupted ? [condition('DisruptionTarget', true)] : []),
      ],
      containerStatuses: [
        {
          name: 'web',
          image: 'web:1',
          imageID: '',
          ready: pod.isReady,
          restartCount: pod.restarts,
          state: hasEnded ? { terminated } : { running: { startedAt: timeBefore(pod.age * 10) } },
        },
      ],
    },
  };
}

/** Kubernetes 1.36.1 shows no active pod then. Later releases do as we do. */
function withoutActive(writes: unknown): unknown {
  return JSON.parse(JSON.stringify(writes, (name, value) => (name === 'active' ? undefined : value)));
}

export const decisions = [
  decision({
    name: 'a sync of a Job',
    explained: {
      'While a Job waits to replace a failed pod, its status counts the running pods': (_, ours, theirs) =>
        isDeepStrictEqual(withoutActive(ours), withoutActive(theirs)),
    },
    upstream: 'job.syncJob',
    kept: 60,
    input: jobs.map((input) => [makeJob(input), ...input.pods.map((pod, i) => makePod(pod, i, input))]),
    decide: (objects) => {
      const writes = writesOf(jobReconciler, objects as KubernetesObject[]);
      return JSON.parse(
        JSON.stringify(writes).replace(/(Created pod: [\w-]+)-\d+|pod-\d+ failed with exit code \d+/g, '$1'),
      );
    },
  }),
];
