/** The status of a pod, and the patch that brings the API's status up to date. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { canRestartAll } from '../../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type { DeviceStatus, TerminationStatus } from '../../../../protocol/messages/pod-worker.ts';
import type { ContainerStatus, Pod, PodCondition, PodStatus } from '../../../../protocol/objects.ts';
import type { PodFailure, ResizeConditions } from '../state.ts';
import { findAllRestarting, findConditions, ownConditions, setTransitionTimes } from './conditions.ts';
import { untouchedStatus } from './container-status.ts';
import { endContainers, withoutBackOff } from './final-status.ts';
import { type Phase, phaseOf } from './phase.ts';

/** The facts that a status is made from. */
export interface StatusFacts {
  pod: Pod;
  /** The kubelet's last status, or the one in the API. Unchanged conditions keep its times. */
  before: PodStatus | undefined;
  /** The containers as the last sync saw them, by name. */
  observed: ReadonlyMap<string, ContainerStatus>;
  podIP: string;
  nodeIP: string;
  hasSandbox: boolean;
  startTime: string;
  /** Everything has stopped, and nothing will be started again. */
  isTerminal: boolean;
  /** The reason, if the kubelet ended or refused the pod. */
  end: PodFailure | undefined;
  /** The final phase that a client has written. A pod never leaves it. */
  keptPhase?: Phase | undefined;
  qosClass: string | undefined;
  resize: ResizeConditions;
  actuated?: Pod['spec']['resources'];
  isRestartingAll: boolean;
  /** The health of the containers' devices, if they have any. */
  devices?: ReadonlyMap<string, readonly DeviceStatus[]>;
  now: string;
}

/** Returns the status that a pod should have. */
export function composeStatus(facts: StatusFacts): PodStatus {
  const { pod, before, end, isTerminal } = facts;
  const initStatuses = statusesOf(facts, 'initContainers');
  const statuses = withDevices(statusesOf(facts, 'containers'), facts.devices);
  const byName = new Map<string, ContainerStatus>();
  for (const status of initStatuses) byName.set(status.name, status);
  for (const status of statuses) byName.set(status.name, status);
  const reached = facts.keptPhase ?? reachedPhase(facts, phaseOf(pod.spec, byName, isTerminal));
  const phase = facts.keptPhase ?? reportedPhase(facts, reached);
  const { hasSandbox } = facts;
  const wasInitialized = conditionOf(before?.conditions, 'Initialized')?.status === 'True';
  const undated = findConditions({ pod, phase: reached, statuses: byName, hasSandbox, wasInitialized });
  if (canRestartAll(pod.spec)) undated.push(findAllRestarting(facts.isRestartingAll, reached));
  const { generation } = pod.metadata;
  const conditions = setTransitionTimes(undated, before?.conditions ?? [], facts.now, generation);
  if (!isTerminal) conditions.unshift(...Object.values(facts.resize));
  if (isTerminal && end?.condition !== undefined) conditions.push(end.condition);
  const composed: PodStatus = { phase, conditions, hostIP: facts.nodeIP, hostIPs: [{ ip: facts.nodeIP }] };
  if (generation !== undefined) composed.observedGeneration = generation;
  if (end !== undefined && isTerminal && phase === 'Failed') {
    composed.reason = end.reason;
    composed.message = end.message;
  }
  if (facts.podIP !== '') {
    composed.podIP = facts.podIP;
    composed.podIPs = [{ ip: facts.podIP }];
  }
  composed.startTime = facts.startTime;
  if (initStatuses.length > 0) composed.initContainerStatuses = initStatuses;
  composed.containerStatuses = statuses;
  const ephemeral = statusesOf(facts, 'ephemeralContainers');
  if (ephemeral.length > 0) composed.ephemeralContainerStatuses = ephemeral;
  if (pod.spec.resources !== undefined) {
    composed.resources = facts.actuated ?? pod.spec.resources;
    if (pod.spec.resources.requests !== undefined) composed.allocatedResources = pod.spec.resources.requests;
  }
  if (facts.qosClass !== undefined) composed.qosClass = facts.qosClass;
  return isTerminal ? endContainers(composed, pod.spec, before) : composed;
}

/** Returns the phase that the conditions follow, from that of the containers (`generateAPIPodStatus`). */
function reachedPhase({ end, isTerminal }: StatusFacts, ofContainers: Phase): Phase {
  if (end === undefined) return ofContainers;
  return end.keepsSuccess && (!isTerminal || ofContainers === 'Succeeded') ? ofContainers : 'Failed';
}

/**
 * Returns the phase for the API. It is final only when all of the pod has stopped, since the scheduler then gives its
 * resources to another pod (`mergePodStatus`).
 */
function reportedPhase({ before, end, isTerminal }: StatusFacts, reached: Phase): string {
  if (isTerminal) return reached === 'Succeeded' ? reached : 'Failed';
  const isEnding = end !== undefined || reached === 'Succeeded' || reached === 'Failed';
  return isEnding ? (before?.phase ?? 'Pending') : reached;
}

/** Returns the status of a pod that was not admitted. It has no container statuses. */
export function rejectedStatus(
  { metadata: { generation } }: Pod,
  end: TerminationStatus,
  startTime: string,
): PodStatus {
  const observed = generation === undefined ? {} : { observedGeneration: generation };
  return { phase: 'Failed', reason: end.reason, message: `Pod was rejected: ${end.message}`, startTime, ...observed };
}

const statusFields = {
  containers: 'containerStatuses',
  initContainers: 'initContainerStatuses',
  ephemeralContainers: 'ephemeralContainerStatuses',
} as const;

function statusesOf({ pod, observed }: StatusFacts, which: keyof typeof statusFields): ContainerStatus[] {
  const hasInit = which === 'containers' && (pod.spec.initContainers?.length ?? 0) > 0;
  const shown = pod.status?.[statusFields[which]];
  return (pod.spec[which] ?? []).map((container) => {
    const { name } = container;
    const reported = observed.get(name) ?? shown?.find((status) => status.name === name);
    if (reported === undefined) return untouchedStatus(container, hasInit || which === 'initContainers');
    return pod.metadata.deletionTimestamp === undefined ? reported : withoutBackOff(reported);
  });
}

/** Adds the health of devices, each time in the same order. */
function withDevices(statuses: ContainerStatus[], devices: StatusFacts['devices']): ContainerStatus[] {
  if (devices === undefined) return statuses;
  return statuses.map(({ allocatedResourcesStatus: _, ...status }) => {
    const own = devices.get(status.name) ?? [];
    if (own.length === 0) return status;
    return { ...status, allocatedResourcesStatus: own as NonNullable<ContainerStatus['allocatedResourcesStatus']> };
  });
}

/**
 * Returns the strategic merge patch that turns the API's status into the wanted one, or undefined if they are equal.
 * Conditions and fields that the kubelet does not own stay as they are.
 */
export function statusPatch(current: PodStatus | undefined, wanted: PodStatus): Record<string, unknown> | undefined {
  const patch: Record<string, unknown> = {};
  for (const name in wanted) {
    const field = name as keyof PodStatus;
    if (field === 'conditions') continue;
    if (field === 'podIPs') {
      const ips = addressPatch(current?.podIPs ?? [], wanted.podIPs ?? []);
      if (ips !== undefined) patch.podIPs = ips;
    } else if (!deepEqual(current?.[field], wanted[field])) patch[field] = wanted[field];
  }
  for (const field of ['reason', 'message'] as const) {
    if (current?.[field] !== undefined && wanted[field] === undefined) patch[field] = null;
  }
  const conditions = changedConditions(current?.conditions ?? [], wanted.conditions ?? []);
  if (conditions.length > 0) patch.conditions = conditions;
  for (const _ in patch) return patch;
  return undefined;
}

type Address = { ip?: string };

/** Addresses are merged by `ip`, so addresses that the pod no longer has must be deleted by name. */
function addressPatch(current: readonly Address[], wanted: readonly Address[]): unknown[] | undefined {
  const stale = current.filter(({ ip }) => !wanted.some((one) => one.ip === ip));
  const isNew = wanted.some(({ ip }) => !current.some((one) => one.ip === ip));
  if (stale.length === 0 && !isNew) return undefined;
  return [...wanted, ...stale.map(({ ip }) => ({ $patch: 'delete', ip }))];
}

function changedConditions(current: readonly PodCondition[], wanted: readonly PodCondition[]): object[] {
  const changed: object[] = [];
  for (const condition of wanted) {
    const shown = conditionOf(current, condition.type);
    if (shown === undefined) changed.push(condition);
    else if (differs(condition, shown)) changed.push(conditionPatch(condition, shown));
  }
  for (const { type } of current) {
    if (resizeTypes.has(type) && conditionOf(wanted, type) === undefined) changed.push({ $patch: 'delete', type });
  }
  return changed;
}

/** The conditions that disappear when a resize is over. */
const resizeTypes: ReadonlySet<string> = new Set(['PodResizePending', 'PodResizeInProgress']);

function differs(wanted: PodCondition, shown: PodCondition): boolean {
  // The scheduler sets the time of this condition. The kubelet only sets its status.
  if (wanted.type === 'PodScheduled' && shown.status === 'True') {
    return wanted.observedGeneration !== shown.observedGeneration;
  }
  return !isSameCondition(shown, wanted) || isTimeChanged(wanted, shown);
}

/** Conditions are merged by type, so fields that are no longer set must be deleted. */
function conditionPatch(wanted: PodCondition, shown: PodCondition): object {
  const isReasonGone = shown.reason && wanted.reason === undefined;
  const isMessageGone = shown.message && wanted.message === undefined;
  if (!isReasonGone && !isMessageGone) return wanted;
  const removed: Record<string, null> = {};
  if (shown.reason && wanted.reason === undefined) removed.reason = null;
  if (shown.message && wanted.message === undefined) removed.message = null;
  return copyWith(wanted, removed);
}

/** Compares two conditions of a type without their times. Missing and empty fields are equal. */
function isSameCondition(a: PodCondition, b: PodCondition): boolean {
  if (a.observedGeneration !== b.observedGeneration) return false;
  return a.status === b.status && (a.reason ?? '') === (b.reason ?? '') && (a.message ?? '') === (b.message ?? '');
}

/** Returns whether somebody else changed the transition time of a condition that the kubelet owns. */
function isTimeChanged(wanted: PodCondition, shown: PodCondition): boolean {
  return ownConditions.has(wanted.type) && wanted.lastTransitionTime !== shown.lastTransitionTime;
}
