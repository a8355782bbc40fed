/**
 * The horizontal pod autoscaler: it scales a workload by the resource usage of its pods.
 *
 * Each autoscaler is synced every 15 s.
 */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import type { HorizontalPodAutoscaler } from '../../../../protocol/kubernetes/kinds/autoscaling/autoscaling-v1.ts';
import { splitKey } from '../../../../protocol/kubernetes/meta.ts';
import { groupResource } from '../../../../protocol/kubernetes/resources.ts';
import { matchesLabels, parseSelector } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Status } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { byIndex } from '../../../client-go/store.ts';
import type { Scale } from '../../apiserver/verbs/scale-object.ts';
import { findKindOfGroup, groupOf } from '../controller/custom-kinds.ts';
import { replaceCall } from '../controller/patches.ts';
import { type ControllerSelf, type Reconciler, recordObjectEvent } from '../controller/reconciler.ts';
import { type CallFor, type StageTable, stagesOf } from '../controller/stages.ts';
import { type ApiResult, finishSync, requeueAfter } from '../controller/sync.ts';
import { type AutoscalerCache, autoscalerResource, handleChange, makeCache } from './cache.ts';
import type { ScaledWorkload } from './custom-metrics.ts';
import {
  type AutoscalerHistory,
  type ConditionReason,
  decideReplicas,
  limitsOf,
  recordReplicaChange,
  type ScalingLimits,
} from './decide-replicas.ts';
import { evaluateMetrics, metricCalls } from './evaluate-metrics.ts';
import { flags } from './flags.ts';
import type { MetricError, MetricResult } from './metrics.ts';
import { noteBound, noteFailure, noteScale } from './scale-note.ts';

type AutoscalerSelf = ControllerSelf<AutoscalerCache>;
type AutoscalerStatus = NonNullable<HorizontalPodAutoscaler['status']>;
type Proposal = Exclude<MetricResult, { failure: unknown }>;

/** What a sync knows. */
interface AutoscalerSync {
  readonly autoscaler: HorizontalPodAutoscaler;
  /** The group-resource of the scaled object. */
  readonly target: string;
  readonly limits: ScalingLimits;
  /** The status to write, with the conditions that are known so far. */
  readonly status: AutoscalerStatus;
}

/** What a sync knows once it has read the scale. */
interface ScaleSync extends AutoscalerSync {
  readonly scale: Scale;
  /** The values of the metrics, if they were needed. */
  readonly currentMetrics?: AutoscalerStatus['currentMetrics'];
}

/** The stages of a sync, in their order, and the data of each. */
interface Stages {
  looking: AutoscalerSync;
  measuring: ScaleSync;
  /** `latestScale` is the version to write, if the scale has changed since it was read. */
  scaling: ScaleSync & {
    readonly wanted: number;
    readonly why: string;
    readonly latestScale?: Scale;
    /** How often the scale could not be written. */
    readonly refusals?: number;
  };
  rereading: Stages['scaling'] & { readonly refusal: Status; readonly refusals: number };
  reporting: AutoscalerSync;
}

const { stage, enter } = stagesOf<AutoscalerCache, Stages>();

/** How often the scale is written if somebody else changes it meanwhile (client-go's `DefaultRetry`). */
const writesMax = 5;

const stages: StageTable<AutoscalerCache, Stages> = {
  begin: stage({ next: ['looking', 'reporting'], after: beginSync }),

  /** Reads the scale. */
  looking: stage({
    next: ['measuring', 'scaling', 'reporting'],
    calls: (_self, sync): [CallFor<Scale>] => [scaleReadCall(sync)],
    after: (self, sync, [answer], key) =>
      answer.refusal === undefined
        ? checkScale(self, { ...sync, scale: answer.object }, key)
        : reportMissingTarget(self, sync, answer.refusal.message ?? ''),
  }),

  /** Reads the metrics. */
  measuring: stage({
    next: ['scaling', 'reporting'],
    calls: (self, { autoscaler, scale }) => metricCalls(autoscaler, scale, self.state.known.custom),
    after: evaluate,
  }),

  scaling: stage({
    next: ['rereading', 'reporting'],
    calls: (_self, { target, scale, latestScale = scale, wanted }) => [
      replaceCall<Scale>(target, { ...latestScale, spec: { replicas: wanted } }, 'scale'),
    ],
    after(self, sync, [{ refusal }], key) {
      const { limits, scale, wanted, why, refusals = 0 } = sync;
      if (refusal !== undefined) return enter('rereading', copyWith(sync, { refusal, refusals: refusals + 1 }));
      const message = `the HPA controller was able to update the target scale to ${wanted}`;
      const scaled = withCondition(self, sync, 'AbleToScale', true, { reason: 'SucceededRescale', message });
      const size = `New size: ${wanted}; reason: ${why}`;
      recordEvent(self, sync, 'Normal', { reason: 'SuccessfulRescale', message: size });
      recordReplicaChange(pastOf(self, key), limits, wanted - sizeOf(scale), self.monotonic());
      const status = { ...scaled.status, lastScaleTime: toRfc3339(self.now()) };
      return writeReplicas({ ...scaled, status }, wanted);
    },
  }),

  /** Reads the scale again, and tries again if somebody else has changed the workload meanwhile. */
  rereading: stage({
    next: ['scaling', 'reporting'],
    calls: (_self, sync): [CallFor<Scale>] => [scaleReadCall(sync)],
    after(self, sync, [answer]) {
      const { wanted, why, refusal, refusals } = sync;
      if (refusal.reason === 'Conflict' && refusals < writesMax)
        return enter('scaling', answer.object === undefined ? sync : { ...sync, latestScale: answer.object });
      const message = `New size: ${wanted}; reason: ${why}; error: ${refusal.message ?? ''}`;
      recordEvent(self, sync, 'Warning', { reason: 'FailedRescale', message });
      const unable = `the HPA controller was unable to update the target scale: ${refusal.message ?? ''}`;
      return writeReplicas(
        withCondition(self, sync, 'AbleToScale', false, { reason: 'FailedUpdateScale', message: unable }),
      );
    },
  }),

  /** Writes the status. The next sync follows after the same period, whatever the result was. */
  reporting: stage({
    calls: (_self, { autoscaler, status }) =>
      deepEqual(status, autoscaler.status)
        ? []
        : [replaceCall(autoscalerResource, { ...autoscaler, status }, 'status')],
    after(self, sync, [answer], key) {
      const message = answer?.refusal?.message;
      if (message !== undefined) recordEvent(self, sync, 'Warning', { reason: 'FailedUpdateStatus', message });
      const { autoscalers, config } = self.state.known;
      return autoscalers.objects.has(key) ? requeueAfter(config['horizontal-pod-autoscaler-sync-period']) : finishSync;
    },
  }),
};

/** The reconciler of `horizontal-pod-autoscaler-controller`. */
export const autoscalerReconciler: Reconciler<AutoscalerCache, typeof flags> = {
  kind: 'horizontal-pod-autoscaler-controller',
  olderName: 'horizontalpodautoscaling',
  flags,
  component: 'horizontal-pod-autoscaler',
  watched: [autoscalerResource, 'pods', crdResource],
  requiredResource: autoscalerResource,
  workers: (config) => config['concurrent-horizontal-pod-autoscaler-syncs'],
  initialCache: makeCache,
  onChange: handleChange,
  stages,
};

function beginSync(self: AutoscalerSelf, key: string) {
  const { known } = self.state;
  const autoscaler = known.autoscalers.objects.get(key);
  if (autoscaler === undefined) {
    known.past.delete(key);
    return finishSync;
  }
  const { apiVersion = '', kind } = autoscaler.spec.scaleTargetRef;
  const target = findKindOfGroup(known.custom, { apiVersion, kind });
  const sync = {
    autoscaler,
    target: target === undefined ? '' : groupResource(target),
    limits: limitsOf(autoscaler.spec, known.config['horizontal-pod-autoscaler-downscale-stabilization']),
    status: autoscaler.status ?? ({ currentMetrics: null, desiredReplicas: 0 } as unknown as AutoscalerStatus),
  };
  return target === undefined
    ? reportMissingTarget(self, sync, `no matches for kind "${kind}" in group "${groupOf(apiVersion)}"`)
    : enter('looking', sync);
}

function scaleReadCall({ autoscaler, target }: AutoscalerSync): CallFor<Scale> {
  const { namespace = '' } = autoscaler.metadata;
  const { name } = autoscaler.spec.scaleTargetRef;
  return { type: 'object.get', body: { resource: target, namespace, name, subresource: 'scale' } };
}

function sizeOf({ spec }: Scale): number {
  return spec.replicas ?? 0;
}

/** Returns the recent proposals and changes of an autoscaler. */
function pastOf({ state: { known } }: AutoscalerSelf, key: string): AutoscalerHistory {
  return known.past.getOrInsertComputed(key, () => ({ proposals: [], growth: [], shrinkage: [] }));
}

function recordEvent(
  self: AutoscalerSelf,
  { autoscaler }: AutoscalerSync,
  type: 'Normal' | 'Warning',
  { reason, message }: ConditionReason,
): void {
  recordObjectEvent(self, autoscaler, type, reason, message);
}

/** Adds or replaces a condition in the status. Its transition time is kept if its status is the same. */
function withCondition<Sync extends AutoscalerSync>(
  self: AutoscalerSelf,
  sync: Sync,
  type: 'AbleToScale' | 'ScalingActive' | 'ScalingLimited',
  isTrue: boolean,
  { reason, message }: ConditionReason,
): Sync {
  if (!isTrue && type !== 'ScalingLimited') noteFailure(self, sync.autoscaler, { reason, message });
  const { conditions = [] } = sync.status;
  const status = isTrue ? 'True' : 'False';
  const old = conditionOf(conditions, type);
  const lastTransitionTime = old?.status === status ? old.lastTransitionTime : toRfc3339(self.now());
  const next = { type, status, reason, message, ...(lastTransitionTime !== undefined && { lastTransitionTime }) };
  const all = old === undefined ? [...conditions, next] : conditions.map((one) => (one === old ? next : one));
  return { ...sync, status: { ...sync.status, conditions: all } };
}

function reportMissingTarget(self: AutoscalerSelf, sync: AutoscalerSync, error: string) {
  recordEvent(self, sync, 'Warning', { reason: 'FailedGetScale', message: error });
  const message = `the HPA controller was unable to get the target's current scale: ${error}`;
  return enter('reporting', withCondition(self, sync, 'AbleToScale', false, { reason: 'FailedGetScale', message }));
}

/** Corrects a scale outside the limits at once. Otherwise the metrics decide. */
function checkScale(self: AutoscalerSelf, found: ScaleSync, key: string) {
  const message = "the HPA controller was able to get the target's current scale";
  const sync = withCondition(self, found, 'AbleToScale', true, { reason: 'SucceededGetScale', message });
  const current = sizeOf(sync.scale);
  const past = pastOf(self, key);
  if (past.proposals.length === 0) past.proposals = [{ count: current, atMs: self.monotonic() }];
  const { min, max } = sync.limits;
  if (current === 0) {
    const off = 'scaling is disabled since the replica count of the target is zero';
    const reason = { reason: 'ScalingDisabled', message: off };
    return writeReplicas(withCondition(self, sync, 'ScalingActive', false, reason), current);
  }
  if (current > max || current < min) noteBound(self, sync.autoscaler, current, current > max ? max : min);
  if (current > max)
    return enter('scaling', copyWith(sync, { wanted: max, why: 'Current number of replicas above Spec.MaxReplicas' }));
  if (current < min)
    return enter('scaling', copyWith(sync, { wanted: min, why: 'Current number of replicas below Spec.MinReplicas' }));
  const problem = selectorProblem(self.state.known, key, workloadOf(self, sync));
  return problem === undefined ? enter('measuring', sync) : reportSelector(self, sync, problem);
}

function reportSelector(self: AutoscalerSelf, sync: ScaleSync, problem: SelectorProblem) {
  const { message, condition = problem } = problem;
  recordEvent(self, sync, 'Warning', problem);
  recordEvent(self, sync, 'Warning', { reason: 'FailedComputeMetricsReplicas', message });
  return writeReplicas(withCondition(self, sync, 'ScalingActive', false, condition));
}

function workloadOf(self: AutoscalerSelf, { autoscaler, scale }: ScaleSync): ScaledWorkload {
  const { namespace = '' } = autoscaler.metadata;
  const { selector = '', replicas = 0 } = scale.status ?? {};
  const parsed = parseSelector(selector);
  const own = [...byIndex(self.state.known.pods, 'namespace', namespace).values()];
  const pods = own.filter((pod) => matchesLabels(parsed, pod.metadata.labels));
  return { namespace, selector, replicas: sizeOf(scale), reported: replicas, pods };
}

/** Evaluates all metrics. The highest number of replicas counts. If a metric fails, the workload is not scaled down. */
function evaluate(self: AutoscalerSelf, found: ScaleSync, answers: readonly ApiResult[], key: string) {
  const current = sizeOf(found.scale);
  const workload = workloadOf(self, found);
  const results = evaluateMetrics(found.autoscaler, workload, self.state.known, answers, self.now());
  // A client finds the value of a metric by its place, so a metric without one has an empty status.
  const currentMetrics = results.map((one) => ('failure' in one ? { type: '' } : one.status));
  const sync = { ...found, currentMetrics };
  const failures = results.flatMap((one) => ('failure' in one ? [one.failure] : []));
  for (const failure of failures) recordEvent(self, sync, 'Warning', failure);
  const best = results
    .flatMap((one) => ('failure' in one ? [] : [one]))
    .reduce<Proposal | undefined>((most, one) => (most && most.replicas >= one.replicas ? most : one), undefined);
  const [failure] = failures;
  if (best === undefined || (failure !== undefined && best.replicas < current)) {
    return reportFailures(self, sync, failure, `(${failures.length} invalid out of ${results.length})`);
  }
  const message = `the HPA was able to successfully calculate a replica count from ${best.title}`;
  const reason = { reason: 'ValidMetricFound', message };
  return limitScaling(
    self,
    withCondition(self, sync, 'ScalingActive', true, reason),
    { ...best, index: results.indexOf(best) },
    key,
  );
}

function reportFailures(self: AutoscalerSelf, sync: ScaleSync, first: MetricError | undefined, count: string) {
  const nothing = 'there is no metric';
  const { reason, message, error } = first ?? { reason: 'InvalidMetricSourceType', message: nothing, error: nothing };
  const why = `the HPA was unable to compute the replica count: ${message}`;
  const told = `invalid metrics ${count}, first error is: ${error}`;
  recordEvent(self, sync, 'Warning', { reason: 'FailedComputeMetricsReplicas', message: told });
  return writeReplicas(withCondition(self, sync, 'ScalingActive', false, { reason, message: why }));
}

function limitScaling(self: AutoscalerSelf, sync: ScaleSync, best: Proposal & { index: number }, key: string) {
  const current = sizeOf(sync.scale);
  const decision = decideReplicas(pastOf(self, key), sync.limits, current, best.replicas, self.monotonic());
  noteScale(self, sync.autoscaler, best, decision);
  const { replicas, able, limited } = decision;
  const isAble = withCondition(self, sync, 'AbleToScale', true, able);
  const judged = withCondition(self, isAble, 'ScalingLimited', limited.isLimited, limited);
  if (replicas === current) return writeReplicas(judged, current);
  // An earlier proposal may have decided the number, but the reason describes the present metrics.
  const below = best.replicas < current ? 'All metrics below target' : '';
  const why = best.replicas > current ? `${best.title} above target` : below;
  return enter('scaling', copyWith(judged, { wanted: replicas, why }));
}

function writeReplicas(sync: ScaleSync, desiredReplicas = sync.status.desiredReplicas) {
  const { lastScaleTime, conditions } = sync.status;
  const current = sizeOf(sync.scale);
  const status = {
    ...(lastScaleTime !== undefined && { lastScaleTime }),
    ...(current > 0 && { currentReplicas: current }),
    desiredReplicas,
    // Kubernetes writes a missing list as null.
    currentMetrics: sync.currentMetrics ?? (null as unknown as []),
    ...(conditions !== undefined && { conditions }),
  };
  return enter('reporting', copyWith(sync, { status }));
}

/** Why the pods of a workload cannot be measured: for an event, and for the condition if that has other words. */
interface SelectorProblem extends ConditionReason {
  readonly condition?: ConditionReason;
}

/** Returns the problem if the scale does not say which pods it has, or if these have other autoscalers too. */
function selectorProblem(
  { selectors }: AutoscalerCache,
  key: string,
  { namespace, selector, pods }: ScaledWorkload,
): SelectorProblem | undefined {
  if (selector === '') {
    const message = "the HPA target's scale is missing a selector";
    const condition = { reason: 'InvalidSelector', message };
    return { reason: 'SelectorRequired', message: 'selector is required', condition };
  }
  selectors.set(key, parseSelector(selector));
  // Most pods of a workload have the same labels.
  const labelSets = [...new Map(pods.map(({ metadata: { labels } }) => [JSON.stringify(labels), labels])).values()];
  const own = [...selectors].filter(([one]) => splitKey(one).namespace === namespace);
  const scaling = own.filter(([, other]) => labelSets.some((labels) => matchesLabels(other, labels)));
  if (scaling.length < 2) return undefined;
  const names = scaling.map(([one]) => one).sort();
  const message = `pods by selector ${selector} are controlled by multiple HPAs: [${names.join(' ')}]`;
  return { reason: 'AmbiguousSelector', message };
}
