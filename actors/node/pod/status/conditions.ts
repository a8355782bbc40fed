/** The pod conditions that the kubelet writes, computed from the spec and the container statuses. */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { isSidecar } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Container, ContainerStatus, Pod, PodCondition, PodSpec } from '../../../../protocol/objects.ts';
import type { Phase } from './phase.ts';

/** A condition without its times. */
export interface UndatedCondition {
  type: string;
  isTrue: boolean;
  reason?: string;
  message?: string;
}

/** The conditions that the kubelet writes. All others on a pod are written by somebody else. */
export const ownConditions: ReadonlySet<string> = new Set([
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
  'AllContainersRestarting',
]);

/** The facts that the conditions are computed from. */
export interface ConditionFacts {
  pod: Pod;
  phase: Phase;
  /** Statuses by container name. */
  statuses: ReadonlyMap<string, ContainerStatus>;
  /** The sandbox is ready and has its address. */
  hasSandbox: boolean;
  /** The pod was initialized before, which stays true even while its init containers run again. */
  wasInitialized: boolean;
}

/** Returns all conditions, in the order in which the kubelet writes them. */
export function findConditions(facts: ConditionFacts): UndatedCondition[] {
  const containersReady = findContainersReady(facts);
  return [
    { type: 'PodReadyToStartContainers', isTrue: facts.hasSandbox },
    findInitialized(facts),
    findReady(facts.pod, containersReady),
    containersReady,
    { type: 'PodScheduled', isTrue: true },
  ];
}

/** Returns the condition of a pod that has a rule by which all of its containers are restarted. */
export function findAllRestarting(isRestarting: boolean, phase: Phase): UndatedCondition {
  const type = 'AllContainersRestarting';
  if (phase === 'Succeeded') return { type, isTrue: false, reason: 'PodCompleted' };
  if (phase === 'Failed') return { type, isTrue: false, reason: 'PodFailed' };
  if (!isRestarting) return { type, isTrue: false };
  const message = 'container exited with restart policy rule';
  return { type, isTrue: true, reason: 'RestartAllContainersStarted', message };
}

function findInitialized({ pod, phase, statuses, wasInitialized }: ConditionFacts): UndatedCondition {
  const type = 'Initialized';
  const unknown: string[] = [];
  const incomplete: string[] = [];
  for (const container of pod.spec.initContainers ?? []) {
    const status = statuses.get(container.name);
    if (status === undefined) unknown.push(container.name);
    else if (!(isSidecar(container) ? status.started : status.ready)) incomplete.push(container.name);
  }
  // As in Kubernetes 1.28 and later: after a main container has started, a restarting sidecar does not reset this.
  const hasBegun = pod.spec.containers.some(({ name }) => {
    const { running, terminated } = statuses.get(name)?.state ?? {};
    return running !== undefined || terminated !== undefined;
  });
  if (phase === 'Succeeded' && unknown.length === 0) return { type, isTrue: true, reason: 'PodCompleted' };
  if (wasInitialized || hasBegun || (unknown.length === 0 && incomplete.length === 0)) return { type, isTrue: true };
  const message = joinParts([
    ['containers with unknown status: ', unknown],
    ['containers with incomplete status: ', incomplete],
  ]);
  return { type, isTrue: false, reason: 'ContainersNotInitialized', message };
}

function findContainersReady({ pod, phase, statuses }: ConditionFacts): UndatedCondition {
  const type = 'ContainersReady';
  if (phase === 'Succeeded') return { type, isTrue: false, reason: 'PodCompleted' };
  if (phase === 'Failed') return { type, isTrue: false, reason: 'PodFailed' };
  const unknown: string[] = [];
  const unready: string[] = [];
  for (const { name } of readyContainers(pod.spec)) {
    const status = statuses.get(name);
    if (status === undefined) unknown.push(name);
    else if (!status.ready) unready.push(name);
  }
  if (unknown.length + unready.length === 0) return { type, isTrue: true };
  const message = joinParts([
    ['containers with unknown status: ', unknown],
    ['containers with unready status: ', unready],
  ]);
  return { type, isTrue: false, reason: 'ContainersNotReady', message };
}

/** Sidecars count for readiness. Other init containers do not. */
function readyContainers({ initContainers, containers }: PodSpec): readonly Container[] {
  return initContainers === undefined ? containers : [...initContainers.filter(isSidecar), ...containers];
}

function findReady(pod: Pod, containersReady: UndatedCondition): UndatedCondition {
  if (!containersReady.isTrue) return { ...containersReady, type: 'Ready' };
  const open: string[] = [];
  for (const { conditionType } of pod.spec.readinessGates ?? []) {
    const condition = conditionOf(pod.status?.conditions, conditionType);
    if (condition === undefined)
      open.push(`corresponding condition of pod readiness gate "${conditionType}" does not exist.`);
    else if (condition.status !== 'True')
      open.push(`the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`);
  }
  if (open.length === 0) return { type: 'Ready', isTrue: true };
  return { type: 'Ready', isTrue: false, reason: 'ReadinessGatesNotReady', message: open.join(', ') };
}

function joinParts(parts: readonly [string, readonly string[]][]): string {
  return parts
    .filter(([, names]) => names.length > 0)
    .map(([prefix, names]) => `${prefix}[${names.join(' ')}]`)
    .join(', ');
}

/** Adds the times to conditions. A condition whose status did not change keeps its transition time. */
export function setTransitionTimes(
  undated: readonly UndatedCondition[],
  before: readonly PodCondition[],
  now: string,
  generation?: number,
): PodCondition[] {
  return undated.map(({ type, isTrue, reason, message }) => {
    const status = isTrue ? 'True' : 'False';
    const last = conditionOf(before, type);
    const since = last?.status === status ? last.lastTransitionTime : undefined;
    const condition: PodCondition = { type, status, lastTransitionTime: since ?? now };
    if (generation !== undefined) condition.observedGeneration = generation;
    if (reason !== undefined) condition.reason = reason;
    if (message !== undefined) condition.message = message;
    return condition;
  });
}
