/** Says what is wrong with a pod, a workload, a Service or a node at a time, or what last was. */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { findBuiltInKind } from '../../protocol/kubernetes/kinds/registry.ts';
import { isDeleting } from '../../protocol/kubernetes/meta.ts';
import { findKind, groupResource } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, Pod, Service } from '../../protocol/objects.ts';
import { specInputs } from '../../protocol/reasons/reason.ts';
import { formatTimes, plural } from '../../protocol/text/counts.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { answer, describePeriod, explainRecovery, type WhyAnswer } from './answers.ts';
import { explainExit, explainRemoval } from './explain/containers.ts';
import { decisionsOn, describeDecision, explainDecision, explainDecisions } from './explain/decisions.ts';
import { explainDumpedState } from './explain/dumped-pods.ts';
import { editsOf, explainEdits, lastEdits } from './explain/edits.ts';
import { chain, type Explanation, gistOf, inRole, noExplanation, say } from './explain/explanation.ts';
import { at } from './explain/phrases.ts';
import { endedRuns, endOfState, explainHiddenOutage, explainUnserving, explainWait, promptMs } from './explain/pods.ts';
import { sumOf } from './explain/servers.ts';
import {
  explainDeletedService,
  explainNoEndpoints,
  explainPorts,
  explainWrongPort,
  workloadKinds,
  workloadsOf,
} from './explain/services.ts';
import { follow } from './explain/tries.ts';
import { explainWorkloadWait } from './explain/workloads.ts';
import { isActiveAt, lastUnreadyMs, type PodCourse, podAt, type ServiceCourse } from './facts/object-courses.ts';
import { objectAt, titleOf, type VersionList, versionAt } from './facts/object-versions.ts';
import type { RunFacts } from './facts/run-facts.ts';
import { isToldBy } from './incidents.ts';
import { answerDrain, answerNode } from './node-answers.ts';

/** The kinds that have chains of causes. */
export const explainedKinds = [...workloadKinds, 'Service', 'Node'];

/** Returns the answers for an object. With `isPastWanted`, they include what is over by that time. */
export function explainObject(facts: RunFacts, list: VersionList, atMs: number, isPastWanted = true): WhyAnswer[] {
  const { kind } = list.last;
  const decisions = isPastWanted ? answerDecisions(facts, list, atMs) : [];
  if (!explainedKinds.includes(kind) && objectAt(list, atMs) !== undefined) return decisions;
  const explain =
    kind === 'Node' ? answerNode : kind === 'Service' ? answerService : kind === 'Pod' ? answerPods : answerWorkload;
  return withQuestion(list, withoutRepeats([...explain(facts, list, atMs, isPastWanted), ...decisions]));
}

function withQuestion({ last: { kind, metadata } }: VersionList, answers: readonly WhyAnswer[]): WhyAnswer[] {
  const { namespace = '', name } = metadata;
  return answers.map((one) => ({ question: { about: 'objects', kind, namespace, name }, ...one }));
}

/** Returns the answers for all that is stuck or broken at a time. */
export function explainCluster(facts: RunFacts, atMs: number): WhyAnswer[] {
  const { versions } = facts.objects;
  const lists = [...workloadsOf(facts), ...versions.ofKind('Node'), ...versions.ofKind('Service')];
  return withoutRepeats(lists.flatMap((list) => explainObject(facts, list, atMs, false)));
}

/** Returns the same only for the workloads that lack pods, and the drains that hang. */
export function explainUnfinished(facts: RunFacts, atMs: number): WhyAnswer[] {
  const lacking = workloadsOf(facts).filter((list) => isUnready(list, atMs));
  return [
    ...facts.objects.versions.ofKind('Node').flatMap((node) => withQuestion(node, answerDrain(facts, node, atMs))),
    ...lacking.flatMap((list) => explainObject(facts, list, atMs, false)),
  ];
}

/** Leaves out the answers that add nothing to earlier ones. */
export function withoutRepeats(answers: readonly WhyAnswer[], told: readonly WhyAnswer[] = []): WhyAnswer[] {
  const kept = [...told];
  for (const answer of answers) {
    const last = answer.mechanism.at(-1);
    const isSaid =
      last && kept.some((one) => [...one.mechanism, ...one.lasted].some((link) => gistOf(link) === gistOf(last)));
    if (!isSaid || (answer.trigger.length > 0 && !isToldBy(answer, kept))) kept.push(answer);
  }
  return kept.slice(told.length);
}

/** Returns an answer for each decision that a component has noted about an object. */
export function answerDecisions(facts: RunFacts, list: VersionList, atMs: number): WhyAnswer[] {
  const answers = decisionsOn(facts, list.last, atMs).map((decision) => {
    const headline = `${describeDecision(facts, decision)} ${at(atMs)}.`;
    return answer(facts, atMs, headline, explainDecision(facts, decision, atMs, true));
  });
  return withQuestion(list, answers);
}

/** The pods of a StatefulSet have the same name one after the other. */
function answerPods(facts: RunFacts, { versions }: VersionList, atMs: number, isPastWanted: boolean): WhyAnswer[] {
  const pods = versions.flatMap(
    (one) => (one.atMs <= atMs && facts.objects.pods.get(one.value?.metadata.uid ?? '')) || [],
  );
  return [...new Set(pods)]
    .slice(-2)
    .reverse()
    .flatMap((pod) => answerPod(facts, pod, atMs, isPastWanted));
}

function answerPod(facts: RunFacts, course: PodCourse, atMs: number, isPastWanted: boolean): WhyAnswer[] {
  const pod = podAt(course, atMs);
  const removal = explainRemoval(facts, course, atMs);
  if (removal !== undefined) {
    const isGone = (course.goneMs ?? Infinity) <= atMs;
    return isGone && !isPastWanted ? [] : [answerRemovedPod(facts, course, removal, atMs)];
  }
  if (!isReady(pod) && pod.status?.phase !== 'Succeeded') return [answerUnreadyPod(facts, course, atMs)];
  const hidden = explainHiddenOutage(facts, course, atMs);
  if (hidden !== undefined && isReady(pod))
    return [answer(facts, atMs, `${titleOf(pod)} counts as ready ${at(atMs)}, but does not serve.`, hidden)];
  return isPastWanted ? answerRecoveredPod(facts, course, atMs) : [];
}

/** Returns `is` for a state that lasts until the end of the trace, and otherwise `was`. */
function tenseOf(course: PodCourse, atMs: number): string {
  return endOfState(course, atMs) === undefined ? 'is' : 'was';
}

function answerRemovedPod(facts: RunFacts, course: PodCourse, removal: Explanation, atMs: number): WhyAnswer {
  const pod = podAt(course, atMs);
  const { goneMs = Infinity, deleted } = course;
  const isEnding = isDeleting(pod) && goneMs > atMs;
  const isSlow = deleted !== undefined && deleted.atMs <= atMs && (isEnding || goneMs - deleted.atMs > 2 * promptMs);
  const wait = isSlow ? explainWait(facts, course, isEnding ? atMs : (deleted.atMs + goneMs) / 2) : noExplanation;
  return answer(facts, atMs, `${titleOf(pod)} ${describeRemoval(course, atMs)}.`, removal, inRole('lasted', wait));
}

function describeRemoval(course: PodCourse, atMs: number): string {
  const pod = podAt(course, atMs);
  const { goneMs = Infinity } = course;
  if (goneMs <= atMs) return `has been gone since ${formatElapsed(goneMs)}`;
  if (isDeleting(pod)) return `${tenseOf(course, atMs)} terminating ${at(atMs)}`;
  return pod.status?.phase === 'Failed' ? 'has failed' : 'was terminated';
}

function restartsOf({ status }: Pod): number {
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  return sumOf(statuses, ({ restartCount }) => restartCount);
}

function answerUnreadyPod(facts: RunFacts, course: PodCourse, atMs: number): WhyAnswer {
  const pod = podAt(course, atMs);
  const restarts = restartsOf(pod);
  const restarted = restarts > 0 ? `, after ${plural(restarts, 'restart', 'restarts')}` : '';
  const state = pod.status?.phase === 'Running' ? 'not ready' : pod.status?.phase;
  const headline = `${titleOf(pod)} ${tenseOf(course, atMs)} ${state} ${at(atMs)}${restarted}.`;
  const hasEnded = endedRuns(facts, course, atMs).length > 0;
  const wait = hasEnded ? inRole('lasted', follow(facts, explainWait(facts, course, atMs))) : noExplanation;
  return answer(facts, atMs, headline, chain(explainUnserving(facts, course, atMs), explainDumpedState(course)), wait);
}

/** Returns what was wrong with a pod that is fine now: its last restarts, or the last time that it was not ready. */
function answerRecoveredPod(facts: RunFacts, course: PodCourse, atMs: number): WhyAnswer[] {
  const pod = podAt(course, atMs);
  const ends = endedRuns(facts, course, atMs);
  const restarts = restartsOf(pod);
  if (ends.length > 0 && restarts > 0) {
    const headline = `${titleOf(pod)} was restarted ${formatTimes(restarts)}.`;
    return ends.slice(-3).map((run) => answer(facts, atMs, headline, explainExit(facts, course, run)));
  }
  const downMs = lastUnreadyMs(course, atMs);
  if (downMs === undefined || !isReady(pod)) return [];
  const why = explainUnserving(facts, course, downMs);
  return [{ ...answer(facts, atMs, `${titleOf(pod)} was not ready ${at(downMs)}.`, why), fromMs: downMs }];
}

function readinessOf(object: KubernetesObject): { holds: boolean; seen: string } | undefined {
  const kind = findKind(object.apiVersion, object.kind);
  return kind && findBuiltInKind(groupResource(kind))?.checkReadiness?.(object, () => 0);
}

export function isUnready(list: VersionList, atMs: number): boolean {
  return readinessOf(objectAt(list, atMs) ?? list.last)?.holds === false;
}

function answerWorkload(facts: RunFacts, list: VersionList, atMs: number, isPastWanted: boolean): WhyAnswer[] {
  const object = objectAt(list, atMs);
  const title = titleOf(list.last);
  const edits = editsOf(facts, list).filter((edit) => edit.atMs <= atMs);
  if (object === undefined) {
    const decided = explainDecisions(facts, list.last, (edits.at(-1)?.atMs ?? 0) - 0.001, 'deleted');
    const why = chain(explainEdits(facts, edits.slice(-1)), decided);
    return isPastWanted ? [answer(facts, atMs, `${title} does not exist ${at(atMs)}.`, why)] : [];
  }
  const pods = facts.objects.podsOf(list).filter(({ created }) => created.atMs <= atMs);
  const wait = follow(facts, explainWorkloadWait(facts, list, atMs));
  const readiness = readinessOf(object);
  const ofPods = (some: readonly PodCourse[]) =>
    some
      .slice(-10)
      .reverse()
      .flatMap((pod) => answerPod(facts, pod, atMs, isPastWanted));
  const active = pods.filter((pod) => isActiveAt(pod, atMs));
  const held = explainDecisions(facts, object, atMs, 'rollout');
  if (held.links.length > 0 && wait.links.length === 0 && isPastWanted) {
    const edited = explainEdits(facts, lastEdits(facts, list, specInputs('template'), atMs));
    return [answer(facts, atMs, `The rollout of ${title} has not finished ${at(atMs)}.`, chain(held, edited))];
  }
  const isUnexplained = wait.links.length === 0 && isPastWanted && readiness?.holds === false;
  if ((wait.links.length === 0 && !isUnexplained) || (readiness?.holds && !wait.cause))
    return ofPods(isPastWanted ? pods : active);
  // What came first since it was last complete has set it off: an edit, or the loss of a pod.
  const completeMs =
    list.versions.findLast((one) => one.atMs <= atMs && one.value && readinessOf(one.value)?.holds)?.atMs ?? -Infinity;
  const edit = edits.find(
    (one) =>
      one.atMs > completeMs && (one.verb === 'created' || one.fields.some(({ path }) => path.startsWith('spec'))),
  );
  const lost = pods.find(({ deleted }) => deleted && deleted.atMs >= completeMs && deleted.atMs < (edit?.atMs ?? atMs));
  const brokenMs = list.versions.find((one) => one.atMs > completeMs)?.atMs ?? atMs;
  const start = lost ? explainRemoval(facts, lost, atMs) : edit && edit.atMs <= brokenMs && explainEdits(facts, [edit]);
  const isRollout = edit?.fields.some(({ path }) => path.startsWith('spec.template'));
  const state = isRollout ? `The rollout of ${title} has not finished` : `${title} is not ready`;
  // No chain knows what it waits for. The pods that it has replaced are not the reason.
  if (isUnexplained) {
    const decided = explainDecisions(facts, object, atMs);
    const seen = versionAt(list, atMs);
    const status =
      decided.links.length > 0 ? decided : say(['replicas', 'status', title], `${title} ${readiness.seen}.`, seen);
    const remaining = pods.filter(({ goneMs = Infinity }) => goneMs > atMs);
    return [answer(facts, atMs, `${state} ${at(atMs)}.`, chain(status, start)), ...ofPods(remaining)];
  }
  const headline = `${state} ${at(atMs)}${readiness?.holds === false && !isRollout ? `: it ${readiness.seen}` : ''}.`;
  const down = active.findLast((pod) => !isReady(podAt(pod, atMs)));
  const first = down && lastUnreadyMs(down, atMs) !== undefined && follow(facts, explainUnserving(facts, down, atMs));
  const why = chain(wait, down && explainDumpedState(down), start, inRole('lasted', held));
  const others = ofPods(active.filter((pod) => pod !== down));
  return [answer(facts, atMs, headline, why, first || noExplanation), ...others];
}

function answerService(facts: RunFacts, list: VersionList, atMs: number, isPastWanted: boolean): WhyAnswer[] {
  const service = objectAt<Service>(list, atMs);
  const title = titleOf(list.last);
  const { namespace, name } = list.last.metadata;
  const course = facts.objects.services.get(`${namespace}/${name}`) as ServiceCourse;
  if (service === undefined)
    return isPastWanted
      ? [answer(facts, atMs, `${title} does not exist ${at(atMs)}.`, chain(explainDeletedService(facts, course, atMs)))]
      : [];
  if (service.spec.selector === undefined) return [];
  const endpoints = course.endpoints.filter((one) => one.atMs <= atMs);
  const pod = facts.objects.pods.get(endpoints.at(-1)?.value[0] ?? '');
  const ports = (service.spec.ports ?? []).flatMap(({ targetPort, protocol }) =>
    typeof targetPort === 'number' && protocol === 'TCP' ? targetPort : [],
  );
  const wrong =
    pod &&
    (explainPorts(facts, course, atMs) ??
      ports.map((port) => explainWrongPort(facts, course, pod, port, atMs)).find(Boolean));
  if (wrong !== undefined) return [answer(facts, atMs, `${title} does not reach its pods ${at(atMs)}.`, wrong)];
  const gap = endpoints.findLastIndex(({ value }) => value.length === 0);
  const own = pod && isPastWanted ? explainObject(facts, pod.workload, atMs, false) : [];
  if (pod !== undefined && (gap <= 0 || !isPastWanted)) return own;
  const fromMs = endpoints[gap]?.atMs ?? 0;
  const toMs = endpoints[gap + 1]?.atMs ?? atMs;
  const why = explainNoEndpoints(facts, course, pod ? fromMs : atMs);
  const recovery = why.missing && gap > 0 ? explainRecovery(facts, why.missing.workload, fromMs, toMs) : [];
  const lack = pod
    ? `had no ready endpoint ${describePeriod(facts, fromMs, toMs)}`
    : `has no ready endpoint ${at(atMs)}`;
  return [{ ...answer(facts, atMs, `${title} ${lack}.`, why, ...recovery), ...(pod && { fromMs }) }, ...own];
}
