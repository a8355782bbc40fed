/** What the objects of a run show, whatever their kinds: Events, conditions, phases, and the pods of Services. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Node, Pod } from '../../../protocol/objects.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import { describeSelector } from '../explain/services.ts';
import type { ServiceCourse } from '../facts/object-courses.ts';
import { entryAt, objectAt, type Timed, titleOf } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { type Observation, rootObjectOf, subjectOf, weights } from './observation.ts';

/** What holds for one version of an object. */
type ObjectState = Pick<Observation, 'code' | 'text' | 'weight'>;

/** The fields that most kinds have in their status, by Kubernetes's conventions. */
interface UsualStatus {
  readonly type?: string;
  readonly status?: string;
  readonly phase?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly conditions?: unknown;
}

/** The conditions that are normally False. */
const abnormalIfTrue =
  /Pressure|Fail|Error|Unavailable|Remaining|Limited|Pending|Suspended|Target|Stalled|Degraded|Denied|Terminating/;
/** The conditions that only sum up the states of containers or pods. */
const summaries = ['Ready', 'ContainersReady', 'Initialized', 'PodReadyToStartContainers', 'Available'];
/** A little more than the default period of a probe, in ms. */
const startMs = 11_000;
const usualPhases = ['Active', 'Running', 'Succeeded', 'Bound', 'Available'];

/** Returns the observations of all objects. */
export function observeObjects(facts: RunFacts): Observation[] {
  const { versions, services } = facts.objects;
  return [
    ...observeEvents(facts),
    ...versions.all.flatMap((list) =>
      followStates(facts, list.last, list.versions, ({ value }) => (value ? statesOf(value) : [])),
    ),
    ...[...services.values()].flatMap((course) =>
      followStates(facts, course.service, course.endpoints, (entry) => endpointStates(facts, course, entry)),
    ),
  ];
}

function observeEvents(facts: RunFacts): Observation[] {
  const { versions } = facts.objects;
  return versions.allEvents.map(({ atMs, witness, event: { involvedObject, type, reason, message } }) => {
    const { kind = '', namespace, name = '' } = involvedObject ?? {};
    const named = { kind, metadata: { name, namespace } } as KubernetesObject;
    const object = versions.find(kind, namespace, name)?.last ?? named;
    const isWarning = type === 'Warning' && !isStarting(facts, involvedObject?.uid ?? '', reason, atMs);
    const weight = isWarning ? weights.warning : weightOf(reason);
    const text = `${titleOf(object)}: ${reason}: ${message}`;
    return { code: 'event', subject: subjectOf(facts, object), text, weight, fromMs: atMs, witness };
  });
}

/** Returns the weight of an Event that is no warning. Every pod has some, and every rollout. */
function weightOf(reason = ''): number {
  if (/^(Scheduled|Pulling|Pulled|Created|Started|Killing|Unhealthy)$/.test(reason)) return weights.routine;
  return /^(ScalingReplicaSet|SuccessfulCreate|SuccessfulDelete|Completed)$/.test(reason)
    ? weights.minor
    : weights.notable;
}

/** Returns whether a warning is only about a pod that is about to become ready, or the first probe of a container. */
function isStarting(facts: RunFacts, uid: string, reason: string | undefined, atMs: number): boolean {
  const readyMs = facts.objects.pods.get(uid)?.versions.find(({ value }) => isReady(value))?.atMs ?? Infinity;
  const startedMs = entryAt(facts.processes.runs.get(uid) ?? [], atMs)?.atMs ?? -Infinity;
  return (atMs <= readyMs && readyMs - atMs < startMs) || (reason === 'Unhealthy' && atMs - startedMs < 200);
}

/** Makes an observation of each state, for as long as one version after the other has it. */
function followStates<Value>(
  facts: RunFacts,
  object: KubernetesObject,
  versions: readonly Timed<Value>[],
  statesIn: (version: Timed<Value>) => ObjectState[],
): Observation[] {
  const subject = subjectOf(facts, object);
  const all: Observation[] = [];
  const open = new Map<string, Observation>();
  for (const version of versions) {
    const { atMs, witness } = version;
    const states = new Map(statesIn(version).map((state) => [state.text, state]));
    for (const [key, observation] of open) {
      if (states.delete(key)) continue;
      observation.toMs = atMs;
      open.delete(key);
    }
    const origin = facts.origins.writeOf(version.revision)?.origin;
    for (const [key, state] of states) {
      const observation = { ...state, subject, origin, witness, fromMs: Math.max(0, atMs), toMs: Infinity };
      open.set(key, observation);
      all.push(observation);
    }
  }
  return all;
}

function statesOf(object: KubernetesObject): ObjectState[] {
  const title = titleOf(object);
  const status = (object as { status?: UsualStatus }).status ?? {};
  const states = conditionsIn(status).map((condition) => conditionState(object, condition));
  const add = (weight: number, text: string) => states.push({ code: 'state', weight, text: `${title} ${text}` });
  const isPod = object.kind === 'Pod';
  if (isDeleting(object)) {
    const { finalizers = [] } = object.metadata;
    if (finalizers.length > 0)
      add(weights.warning, `is terminating, and waits for the finalizer ${joinNames(finalizers)}`);
    else add(isPod ? weights.notable : weights.problem, 'is terminating');
  } else if (typeof status.phase === 'string' && !usualPhases.includes(status.phase))
    add(isPod && !status.reason ? weights.routine : weights.problem, `is ${status.phase}${describeReason(status)}`);
  if (isPod) for (const [weight, text] of containerStates(object as Pod)) add(weight, text);
  if (object.kind === 'Node')
    for (const { key, effect } of (object as Node).spec?.taints ?? [])
      add(weights.notable, `has the taint ${key}:${effect}`);
  return states;
}

/** Returns the conditions of a status, also those of its parts, such as the listeners of a Gateway. */
function conditionsIn(status: UsualStatus): UsualStatus[] {
  const parts = Object.values(status).flatMap((value) => (Array.isArray(value) ? value : []));
  return [status, ...parts].flatMap((part) => (Array.isArray(part?.conditions) ? part.conditions.filter(Boolean) : []));
}

function conditionState(object: KubernetesObject, condition: UsualStatus): ObjectState {
  const { type = '', status } = condition;
  const text = `${titleOf(object)} has ${type}=${status}${describeReason(condition)}`;
  const isAbnormal = abnormalIfTrue.test(type) === (status === 'True');
  const isSummary = (object.kind === 'Pod' || object.kind === 'Deployment') && summaries.includes(type);
  if (isSummary) return { code: 'condition', text, weight: isAbnormal ? weights.minor : weights.routine };
  const usual = condition.message ? weights.minor : weights.routine;
  return { code: 'condition', text, weight: isAbnormal ? weights.warning : usual };
}

function describeReason({ reason, message }: UsualStatus): string {
  return `${reason ? ` (${reason})` : ''}${message ? `: ${message}` : ''}`;
}

function containerStates(pod: Pod): [weight: number, text: string][] {
  if (isDeleting(pod)) return [];
  const { containerStatuses = [], initContainerStatuses = [], phase } = pod.status ?? {};
  const all = [...initContainerStatuses, ...containerStatuses];
  const running = all.filter(({ state }) => state?.running).map(({ name }) => name);
  const ended = containerStatuses.filter(({ state }) => state?.terminated).map(({ name }) => name);
  const states = all.flatMap(({ name, state: { waiting, terminated } = {} }): [number, string][] => {
    if (waiting?.message) return [[weights.problem, `cannot start the container ${name}${describeReason(waiting)}`]];
    if (!terminated?.exitCode) return [];
    return [
      [weights.problem, `has lost the container ${name} with code ${terminated.exitCode}${describeReason(terminated)}`],
    ];
  });
  if (running.length === 0) return states;
  const runs = `still runs the container ${joinNames(running)}`;
  if (ended.length > 0) states.push([weights.problem, `${runs}, although ${joinNames(ended)} has ended`]);
  else if (phase === 'Pending' || pod.spec.restartPolicy !== 'Always') states.push([weights.notable, runs]);
  return states;
}

function endpointStates(facts: RunFacts, course: ServiceCourse, entry: Timed<readonly string[]>): ObjectState[] {
  const { namespace, name } = course.service.metadata;
  const list = facts.objects.versions.find('Service', namespace, name);
  const service = objectAt<ServiceCourse['service']>(list, entry.atMs);
  if (service === undefined) return [];
  const title = titleOf(service);
  if (entry.value.length === 0)
    return [{ code: 'no-endpoints', weight: weights.problem, text: `${title} has no ready endpoint` }];
  const pods = entry.value.flatMap((uid) => facts.objects.pods.get(uid)?.pod ?? []);
  const owners = [...Map.groupBy(pods, (pod) => titleOf(rootObjectOf(facts, pod))).keys()].sort();
  if (owners.length === 0) return [];
  const unfollowed = `${title} has no selector, so its endpoints do not follow its pods`;
  if (describeSelector(service) === '') return [{ code: 'endpoints', weight: weights.notable, text: unfollowed }];
  const text = `The selector ${describeSelector(service)} of ${title} matches pods of ${joinNames(owners)}`;
  return [{ code: 'endpoints', weight: owners.length > 1 ? weights.problem : weights.minor, text }];
}
