/** Explains why a pod has stopped serving, and follows what a pod or a workload waits for. */

import { hasCondition, isReady } from '../../../protocol/kubernetes/conditions.ts';
import { podRequests } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import { findResource } from '../../../protocol/kubernetes/resources.ts';
import type { Deployment, Pod } from '../../../protocol/objects.ts';
import type { Cause } from '../../../protocol/reasons/cause.ts';
import { pastCauses, presentCauses } from '../../../protocol/reasons/cause-words.ts';
import { explainPod } from '../../../protocol/reasons/pod-reason.ts';
import { type ClusterFacts, formatAmount, type Reason, specInputs } from '../../../protocol/reasons/reason.ts';
import { findLargestRoom } from '../../../protocol/reasons/scheduling-reason.ts';
import { explainWorkload } from '../../../protocol/reasons/workload-reason.ts';
import { nodeAddress } from '../../../protocol/subjects.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { isActiveAt, type PodCourse, podAt } from '../facts/object-courses.ts';
import { objectAt, titleOf, type VersionList } from '../facts/object-versions.ts';
import { later } from '../facts/origins.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { blame, specOfContainer } from './blame.ts';
import { explainExit, explainOwnCall, explainPressure, explainRemoval } from './containers.ts';
import { editsOfObjects, editsOfPod, explainEdits, lastEdits, markWrite, settingOf } from './edits.ts';
import {
  asSuspect,
  at,
  chain,
  type Explanation,
  formatRough,
  leadsOn,
  nameOf,
  noExplanation,
  say,
  sayCause,
} from './explanation.ts';
import { describeSilence, explainDeadNode, explainOutage, explainSilentNode } from './faults.ts';
import { explainRestartedHost } from './host-outages.ts';
import { explainFailedProbe } from './probes.ts';
import { explainCreation, runsAt } from './servers.ts';

/** What is not done within this time, in ms, is held up by something. */
export const promptMs = 2000;

/** Returns the cluster at a time, as reasons need it. The page finds the same reasons while a run goes on. */
function clusterAt(facts: RunFacts, atMs: number): ClusterFacts {
  const { versions } = facts.objects;
  return {
    now: facts.beginMs + atMs,
    node(name) {
      const node = objectAt(versions.find('Node', '', name), atMs);
      return (
        node && {
          name,
          status: isReady(node) ? 'Ready' : 'NotReady',
          power: explainDeadNode(facts, name, atMs) ? 'no power' : 'on',
        }
      );
    },
    find: (resource, namespace, name) =>
      objectAt(versions.find(findResource(resource)?.kind ?? '', namespace, name), atMs),
    eventsOf: (uid) => versions.eventsOf(uid, atMs),
    largestRoom: (resource) => findLargestRoom(resource, versions.allAt('Node', atMs), versions.allAt('Pod', atMs)),
    hasLeader: (component) => (explainOutage(facts, component, atMs) ? false : undefined),
    listensFrom(uid, container) {
      const run = facts.processes.runs.get(uid)?.findLast((one) => one.name === container && one.atMs <= atMs);
      return run && facts.beginMs + (run.listenedMs ?? Infinity);
    },
  };
}

/** Returns the last event that reached a container, its node or its pod. */
export function suspectAt(facts: RunFacts, course: PodCourse, address: string, atMs: number): Explanation {
  const onNode = facts.faultsOn(course.pod.spec?.nodeName ?? '', atMs, atMs).at(-1);
  return asSuspect(explainCreation(facts, course), later(facts.lastToReach(address, atMs), onNode));
}

/** Returns the runs of a pod's containers that were stopped or have failed by a time, in the order of their ends. */
export function endedRuns(facts: RunFacts, { pod }: PodCourse, atMs: number): ContainerRun[] {
  const isDone = ({ input, ended, stoppedMs }: ContainerRun) =>
    ended?.status?.exitCode === 0 &&
    stoppedMs === undefined &&
    (input.config.isInit || pod.spec.restartPolicy !== 'Always');
  const runs = facts.processes.runs.get(pod.metadata.uid ?? '') ?? [];
  return runs.filter((run) => endOf(run) <= atMs && !isDone(run)).sort((a, b) => endOf(a) - endOf(b));
}

function endOf({ stoppedMs, ended }: ContainerRun): number {
  return stoppedMs ?? ended?.atMs ?? Infinity;
}

/** Explains what has taken a pod out of service, or has kept it from ever serving; nothing if it serves at that time. */
export function explainUnserving(facts: RunFacts, course: PodCourse, atMs: number): Explanation {
  return { ...findUnserving(facts, course, atMs), missing: course };
}

function findUnserving(facts: RunFacts, course: PodCourse, atMs: number): Explanation {
  const pod = podAt(course, atMs);
  const name = nameOf(course);
  const node = pod.spec.nodeName ?? '';
  const lost =
    explainSilentNode(facts, node, atMs) ??
    explainDeadNode(facts, node, atMs) ??
    explainRestartedHost(facts, course, atMs);
  if (lost !== undefined) return lost;
  const all = facts.processes.runs.get(pod.metadata.uid ?? '') ?? [];
  // The first end since a container last listened has begun the outage.
  const backMs = (run: ContainerRun, next: ContainerRun) =>
    next.listenedMs ?? (next.ended || run.listenedMs !== undefined ? Infinity : next.atMs);
  const isBack = (run: ContainerRun) =>
    all.some((next) => next.name === run.name && next.atMs > run.atMs && backMs(run, next) <= atMs);
  const ended = endedRuns(facts, course, atMs).find((run) => !isBack(run));
  const gone = ended ? withNodeBack(explainExit(facts, course, ended), atMs) : explainRemoval(facts, course, atMs);
  if (gone !== undefined) return gone;
  const listenedMs = Math.min(...all.map((run) => run.listenedMs ?? Infinity));
  if (!isReady(pod)) {
    const wait = explainWait(facts, course, atMs);
    return leadsOn(wait) || listenedMs <= atMs ? wait : chain(wait, explainCreation(facts, course));
  }
  if (listenedMs <= atMs) return noExplanation;
  const hasProbe = pod.spec.containers.some(({ readinessProbe }) => readinessProbe !== undefined);
  const opens = Number.isFinite(listenedMs) ? `opened its port only ${at(listenedMs)}` : 'never opened a port';
  const marks = [markWrite(facts, `creates ${name}`, course.created)];
  if (Number.isFinite(listenedMs)) marks.push({ atMs: listenedMs, lane: name, text: 'opens its port' });
  const removed = editsOfPod(facts, course, hasProbe ? [] : specInputs('containers[].readinessProbe'), atMs);
  return chain(
    sayCause(
      pastCauses.earlyRequests,
      course,
      `: ${name} ${opens}${hasProbe ? '' : ', and has no readiness probe'}`,
      ...marks,
    ),
    explainCreation(facts, course),
    explainEdits(facts, removed),
  );
}

/** Says when a node that was down has come back, so that nobody takes its outage for the present reason. */
function withNodeBack(exit: Explanation, atMs: number): Explanation {
  const { untilMs = Infinity, command } = exit.cause ?? {};
  if (command?.do !== 'powerOff' || untilMs > atMs) return exit;
  const until = ` until ${formatElapsed(untilMs)}.`;
  const links = exit.links.map((link) =>
    link.code === 'node-down' ? { ...link, text: link.text.replace(/\.$/, until) } : link,
  );
  return { ...exit, links };
}

function stateOf(pod: Pod): string {
  if (isDeleting(pod)) return 'terminating';
  return pod.status?.phase === 'Pending' ? 'Pending' : isReady(pod) ? 'ready' : 'not ready';
}

/** Returns when a pod left the state that it has at a time; undefined if it has kept it to the end. */
export function endOfState(course: PodCourse, atMs: number): number | undefined {
  const state = stateOf(podAt(course, atMs));
  return course.versions.find((one) => one.atMs > atMs && stateOf(one.value) !== state)?.atMs ?? course.goneMs;
}

/** Explains what a pod that is not ready, or not yet gone, waits for at a time. */
export function explainWait(facts: RunFacts, course: PodCourse, atMs: number): Explanation {
  const pod = podAt(course, atMs);
  const node = pod.spec.nodeName ?? '';
  const shown = explainPod(pod, clusterAt(facts, atMs));
  const tell = (reason: Reason) => describeWait(course, withMessage(facts, pod, reason), atMs);
  const lost = explainSilentNode(facts, node, atMs) ?? explainDeadNode(facts, node, atMs);
  if (lost !== undefined) return chain(isDeleting(pod) && tell(shown), lost);
  const wait = facts.waits.waitAt(pod.metadata.uid ?? '', atMs);
  const ended = endedRuns(facts, course, atMs).at(-1);
  // Nobody restarts a container whose end the kubelet does not hear of.
  const isUnheard = ended?.ended && !wait?.reason && runsAt(facts, course, atMs).includes(ended);
  const deaf =
    isUnheard && (explainOutage(facts, 'runtime', atMs, node) ?? explainOutage(facts, 'kubelet', atMs, node));
  if (deaf) return chain(tell({ code: 'component', text: 'Its container has not been restarted' }), deaf);
  const isCrashing = wait?.reason ? wait.reason.code === 'back-off' : shown.code === 'exit' || shown.code === 'oom';
  if (ended !== undefined && isCrashing)
    return chain(explainExit(facts, course, ended), wait?.reason && tell(wait.reason));
  const runs = runsAt(facts, course, atMs).filter((run) => endOf(run) > atMs);
  const isUnready = (run: ContainerRun) =>
    !pod.status?.containerStatuses?.some(({ name, ready }) => ready && name === run.name);
  for (const run of isDeleting(pod) || wait?.reason ? [] : runs.filter(isUnready)) {
    if (ended !== undefined && run.listenedMs === undefined && ended.listenedMs === undefined)
      return explainExit(facts, course, ended);
    const unready = explainUnreadyContainer(facts, course, run, shown, atMs);
    if (unready !== undefined) return unready;
  }
  // The status has the details of a failure, but only the worker knows what it waits for in silence.
  const isSilent = shown.isUsual || ['terminating', 'exit', 'oom', 'probe', 'starting'].includes(shown.code);
  const reason = (isSilent && !pod.metadata.finalizers?.length && wait?.reason) || shown;
  const outage = explainAwaitedComponent(facts, reason, node, isSilent, atMs);
  const edits = outage ?? blame(facts, course, reason.inputs ?? [], atMs);
  const call = leadsOn(edits) ? undefined : runs.map((run) => explainOwnCall(facts, run, atMs)).find(Boolean);
  return chain(
    tell(reason),
    edits,
    call,
    reason.code === 'unschedulable' && explainLackOfNodes(facts, course, reason, edits, atMs),
  );
}

/** Adds Kubernetes's own message to a reason, if it names another object of the namespace that the reason does not. */
function withMessage(facts: RunFacts, { metadata }: Pod, reason: Reason): Cause {
  const { code, text, message = '' } = reason;
  const names = facts.remember(`names in ${metadata.namespace}`, () => {
    const all = facts.objects.versions.all.map(({ last }) => last.metadata);
    return new Set(all.filter(({ namespace }) => namespace === metadata.namespace).map(({ name }) => name));
  });
  const told = `${metadata.namespace} ${metadata.name} ${text}`;
  const saysMore = message.split(/[\s",]+/).some((word) => names.has(word) && !told.includes(word));
  return saysMore ? { code, text: `${text}: ${message.replace(/\.$/, '')}` } : reason;
}

/** Says a pod's state and the reason for it. A reason speaks of its own moment, so one that is over is quoted. */
function describeWait(course: PodCourse, { code, text }: Cause, atMs: number): Explanation {
  const state = stateOf(podAt(course, atMs));
  const untilMs = endOfState(course, atMs);
  const wait =
    untilMs === undefined ? `is ${state}. ${text}.` : `was ${state} until ${formatElapsed(untilMs)}: "${text}."`;
  return say([code, 'wait', course], `${nameOf(course)} ${wait}`);
}

/** Explains a container that runs but is not ready: a slow start, a failed probe, or the delay of its first probe. */
function explainUnreadyContainer(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  shown: Reason,
  atMs: number,
): Explanation | undefined {
  const pod = podAt(course, atMs);
  const wasReady = course.versions.some((one) => one.atMs > run.atMs && one.atMs <= atMs && isReady(one.value));
  const readyMs = course.versions.find((one) => one.atMs > atMs && one.atMs < endOf(run) && isReady(one.value))?.atMs;
  const { listenedMs = -Infinity } = run;
  // Until the next probe after its port has opened, the failures are those of its start.
  if (listenedMs > atMs || (!wasReady && (readyMs ?? Infinity) - listenedMs < 6 * promptMs))
    return say(
      ['starting', 'slow', course],
      `${nameOf(course)} took ${formatRough((readyMs ?? listenedMs) - run.atMs)} to start.`,
    );
  const probe =
    (shown.code === 'probe' || wasReady) && explainFailedProbe(facts, course, run, ['startup', 'readiness'], atMs);
  if (probe) return probe;
  const field = 'readinessProbe.initialDelaySeconds';
  if (atMs - run.atMs < 1000 * (specOfContainer(pod, run.name)?.readinessProbe?.initialDelaySeconds ?? 0))
    return chain(
      say(
        ['probe', 'delay', course],
        `${nameOf(course)} waited for its first probe${settingOf(facts, pod, field, ['containers', run.name])}.`,
      ),
      explainEdits(facts, editsOfPod(facts, course, specInputs(`containers[${run.name}].${field}`), atMs)),
    );
  return undefined;
}

/** Explains the outage of the component that a pod waits for. If its status gives no reason, that may be the kubelet. */
function explainAwaitedComponent(
  facts: RunFacts,
  { code, awaits = 'kubelet' }: Reason,
  node: string,
  isSilent: boolean,
  atMs: number,
): Explanation | undefined {
  if (code === 'unschedulable') return undefined;
  const clients = node === '' ? [] : [nodeAddress(facts.cluster, node, awaits === 'registry' ? 'runtime' : 'kubelet')];
  const outage = explainOutage(facts, awaits, atMs, node, clients);
  if (outage !== undefined) return outage;
  return isSilent && node ? explainOutage(facts, 'kubelet', atMs, node) : undefined;
}

/** Explains a node that reports a lack of memory or disk space at a time. */
export function explainNodePressure(facts: RunFacts, node: string, atMs: number): Explanation | undefined {
  const versions = (facts.objects.versions.find('Node', '', node)?.versions ?? []).filter((one) => one.atMs <= atMs);
  for (const [condition, resource] of [
    ['MemoryPressure', 'memory'],
    ['DiskPressure', 'disk'],
  ] as const) {
    const first = versions[versions.findLastIndex(({ value }) => !(value && hasCondition(value, condition))) + 1];
    if (first)
      return chain(
        say(
          ['node-unready', condition],
          `${node} has had ${condition} since ${formatElapsed(Math.max(0, first.atMs))}.`,
        ),
        explainPressure(facts, node, resource, first.atMs),
      );
  }
  return undefined;
}

/** Names the nodes that are lost to a pod, and the pod that has taken its room. */
function explainLackOfNodes(
  facts: RunFacts,
  course: PodCourse,
  { inputs = [] }: Reason,
  edits: Explanation,
  atMs: number,
): Explanation {
  const nodes = inputs.some(({ field }) => field === 'spec.taints') ? [...facts.objects.nodes.keys()] : [];
  const lost = nodes
    .flatMap((node) => explainSilentNode(facts, node, atMs) ?? explainNodePressure(facts, node, atMs) ?? [])
    .slice(0, 2);
  const resource = inputs.map(({ field = '' }) => /^status\.allocatable\.(.*)/.exec(field)?.[1]).find(Boolean);
  const cloud = explainOutage(facts, 'cloud', atMs);
  if (resource === undefined || leadsOn(edits)) return chain(...lost, cloud);
  const amountOf = ({ pod }: PodCourse) => podRequests(pod)[resource] ?? 0;
  const [largest] = [...facts.objects.pods.values()]
    .filter(
      (one) =>
        one.workload !== course.workload &&
        isActiveAt(one, atMs) &&
        podAt(one, atMs).spec.nodeName &&
        amountOf(one) >= amountOf(course) / 2,
    )
    .sort((a, b) => amountOf(b) - amountOf(a) || b.created.atMs - a.created.atMs);
  const why = largest && explainCreation(facts, largest);
  return chain(
    ...lost,
    cloud,
    why?.cause &&
      largest &&
      chain(
        say(
          ['unschedulable', 'reserved', largest],
          `${nameOf(largest)} had reserved ${formatAmount(resource, amountOf(largest))}.`,
        ),
        why,
      ),
  );
}

/** Explains what a workload waits for at a time: a pod, the admission of one, or its controller. */
export function explainWorkloadWait(facts: RunFacts, workload: VersionList, atMs: number): Explanation {
  const object = objectAt<Deployment>(workload, atMs);
  const title = titleOf(workload.last);
  if (object === undefined)
    return workload.last.kind === 'Pod' ? sayCause(pastCauses.barePod(title), title) : noExplanation;
  const pods = facts.objects
    .podsOf(workload)
    .filter(({ created, goneMs = Infinity }) => created.atMs <= atMs && goneMs > atMs);
  const active = pods.filter((pod) => isActiveAt(pod, atMs));
  const refusal = explainWorkload(object, clusterAt(facts, atMs), () => undefined);
  if (refusal?.code === 'admission') return explainRefusedPod(facts, workload, refusal, atMs);
  const unready = active.findLast((pod) => !isReady(podAt(pod, atMs)));
  if (unready !== undefined) return chain(explainWait(facts, unready, atMs), explainToleration(facts, unready, atMs));
  const ending = pods.find((pod) => isDeleting(podAt(pod, atMs)));
  const isOneAtATime = object.spec?.strategy?.type === 'Recreate' || ['StatefulSet', 'DaemonSet'].includes(object.kind);
  if (ending !== undefined && isOneAtATime && object.spec?.replicas !== 0)
    return chain(
      sayCause(presentCauses.oneAtATime(title), title, settingOf(facts, object, 'strategy.type')),
      explainWait(facts, ending, atMs),
    );
  if (object.spec?.paused)
    return chain(
      say(['rollout', 'paused', title], `${title} was paused.`),
      explainEdits(facts, lastEdits(facts, workload, specInputs('paused'), atMs)),
    );
  const failed =
    refusal && pods.flatMap((pod) => endedRuns(facts, pod, atMs).map((run) => explainExit(facts, pod, run))).at(-1);
  if (refusal !== undefined) return chain(say([refusal.code, title], `${title}: ${refusal.text}.`), failed);
  const isBehind =
    active.length !== (object.spec?.replicas ?? active.length) ||
    object.status?.observedGeneration !== object.metadata.generation;
  const outage = isBehind ? explainOutage(facts, 'controller-manager', atMs) : undefined;
  return chain(outage && say(['replicas', 'controller', title], `${title} waited for its controller.`), outage);
}

/** Explains why the API server does not admit a workload's next pod. */
function explainRefusedPod(facts: RunFacts, workload: VersionList, refusal: Reason, atMs: number): Explanation {
  const title = titleOf(workload.last);
  const { inputs = [], text } = refusal;
  const others = editsOfObjects(facts, workload.last.metadata.namespace, inputs, atMs);
  // What the API server has admitted in an earlier pod is not what it refuses now.
  const lastMs = facts.objects.podsOf(workload).findLast(({ created }) => created.atMs <= atMs)?.created.atMs ?? 0;
  const own = lastEdits(
    facts,
    workload,
    inputs.filter(({ kind }) => !kind),
    atMs,
  ).filter((edit) => edit.atMs > lastMs);
  const isOver = facts.objects.podsOf(workload).some(({ created }) => created.atMs > atMs);
  const said = isOver
    ? sayCause(pastCauses.notAdmitted(title), title, `: "${text}"`)
    : sayCause(presentCauses.notAdmitted(title), title, `. ${text}`);
  const outage = refusal.awaits && explainOutage(facts, 'controller-manager', atMs);
  return chain(said, outage ?? explainEdits(facts, [...others, ...own]));
}

/** Says for how long a pod stays on a node that is NotReady. */
function explainToleration(facts: RunFacts, course: PodCourse, atMs: number): Explanation | undefined {
  const { nodeName = '', tolerations = [] } = course.pod.spec;
  const index = tolerations.findIndex(({ key }) => key === 'node.kubernetes.io/unreachable');
  if (describeSilence(facts, nodeName, atMs) === undefined) return undefined;
  const setting = settingOf(facts, course.pod, 'tolerationSeconds', ['tolerations', index]);
  return sayCause(pastCauses.tolerated(nameOf(course)), course, setting);
}
