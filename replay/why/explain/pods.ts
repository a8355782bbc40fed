/** Explains why a pod has stopped serving, and follows what a pod waits for. */

import { nodeOf as targetNodeOf } from '../../../actors/control-plane/controller-manager/daemonset/daemon-pod.ts';
import { hasCondition, isReady } from '../../../protocol/kubernetes/conditions.ts';
import { podRequests } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import { findResource } from '../../../protocol/kubernetes/resources.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { explainPod } from '../../../protocol/reasons/pod-reason.ts';
import { type ClusterFacts, formatAmount, type Reason, specInputs } from '../../../protocol/reasons/reason.ts';
import { findLargestRoom } from '../../../protocol/reasons/scheduling-reason.ts';
import { nodeAddress } from '../../../protocol/subjects.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { NotedObject } from '../../../protocol/trace/decision-notes.ts';
import { unreadyGate } from '../../../story/play/actions/tolerant-drain.ts';
import { isActiveAt, type PodCourse, podAt } from '../facts/object-courses.ts';
import { entryAt, objectAt, titleOf, versionAt } from '../facts/object-versions.ts';
import { later } from '../facts/origins.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { blame, specOfContainer } from './blame.ts';
import { explainExit, explainOwnCall, explainPressure, explainRemoval } from './containers.ts';
import { explainDecisions, findNoted } from './decisions.ts';
import { editsOfPod, explainEdits, markWrite } from './edits.ts';
import {
  asSuspect,
  chain,
  type Explanation,
  inRole,
  leadsOn,
  noExplanation,
  say,
  sayCause,
  witnessed,
} from './explanation.ts';
import { explainDeadNode, explainOutage, explainSilentNode, explainStall } from './faults.ts';
import { settingOf, settingsOf } from './fields.ts';
import { explainRestartedHost } from './host-outages.ts';
import { explainClosedPort } from './peers.ts';
import { at, describeContainer, formatRough, nameOf } from './phrases.ts';
import { explainFailedProbe } from './probes.ts';
import { explainCreation, runsAt, runsOf } from './servers.ts';

/** What is not done within this time, in ms, is held up by something. */
export const promptMs = 2000;

/** Returns the cluster at a time, as reasons need it. The page finds the same reasons while a run goes on. */
export function clusterAt(facts: RunFacts, atMs: number): ClusterFacts {
  const { versions } = facts.objects;
  return {
    now: facts.beginMs + atMs,
    node(name) {
      const node = objectAt(versions.find('Node', '', name), atMs);
      if (node === undefined) return undefined;
      const power = explainDeadNode(facts, name, atMs) ? 'no power' : 'on';
      return { name, status: isReady(node) ? 'Ready' : 'NotReady', power };
    },
    find: (resource, namespace, name) =>
      objectAt(versions.find(findResource(resource)?.kind ?? '', namespace, name), atMs),
    eventsOf: (uid) => versions.eventsOf(uid, atMs).map(({ event }) => event),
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
  const isDone = ({ input, ended, stopped }: ContainerRun) =>
    ended?.status?.exitCode === 0 &&
    stopped === undefined &&
    (input.config.isInit || pod.spec.restartPolicy !== 'Always');
  const runs = facts.processes.runs.get(pod.metadata.uid ?? '') ?? [];
  return runs.filter((run) => endOf(run) <= atMs && !isDone(run)).sort((a, b) => endOf(a) - endOf(b));
}

function endOf({ stopped, ended }: ContainerRun): number {
  return (stopped ?? ended)?.atMs ?? Infinity;
}

/** Explains what has taken a pod or one of its ports out of service, or has kept it from ever serving; nothing if it serves. */
export function explainUnserving(facts: RunFacts, course: PodCourse, atMs: number, port = 0): Explanation {
  const { uid } = course.pod.metadata;
  const runs = runsOf(facts, course).filter((run) => run.atMs <= atMs);
  const owner = runs.findLast(({ ports }) => ports.includes(port));
  // While the container with the port serves, another one may be in the way, such as a proxy.
  const container = owner && (downMsOf(owner) <= atMs || (owner.listenedMs ?? 0) > atMs) ? owner.name : undefined;
  const found = findUnserving(facts, course, atMs, container);
  const isRunning = owner !== undefined && container === undefined && endOf(owner) > atMs;
  const closed = isRunning && !leadsOn(found) ? explainClosedPort(facts, course, owner, port, atMs) : undefined;
  const why = closed && (leadsOn(closed) || found.links.length === 0) ? closed : found;
  return { ...witnessed(why, { atMs, uid, ...(container && { container }) }), missing: course };
}

/** A container that is being stopped serves on until its preStop hook is over. */
function downMsOf({ signalled, ended }: ContainerRun): number {
  return (signalled ?? ended)?.atMs ?? Number.MAX_VALUE;
}

function findUnserving(facts: RunFacts, course: PodCourse, atMs: number, container: string | undefined): Explanation {
  const pod = podAt(course, atMs);
  const name = nameOf(course);
  const node = pod.spec.nodeName ?? '';
  const lost =
    explainSilentNode(facts, node, atMs) ??
    explainDeadNode(facts, node, atMs) ??
    explainRestartedHost(facts, course, atMs);
  if (lost !== undefined) return lost;
  const all = runsOf(facts, course).filter((run) => run.name === (container ?? run.name));
  // The first end since a container last listened has begun the outage.
  const backMs = (run: ContainerRun, next: ContainerRun) =>
    next.listenedMs ?? (next.ended || run.listenedMs !== undefined ? Infinity : next.atMs);
  const isBack = (run: ContainerRun) =>
    all.some((next) => next.name === run.name && next.atMs > run.atMs && backMs(run, next) <= atMs);
  const down = endedRuns(facts, course, atMs).filter((run) => all.includes(run) && !isBack(run));
  const [ended] = down.sort((a, b) => downMsOf(a) - downMsOf(b));
  const gone = ended
    ? withNodeBack(explainExit(facts, course, ended, atMs), atMs)
    : explainRemoval(facts, course, atMs);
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
  const early = `: ${container ? describeContainer(course, container) : name} ${opens}${hasProbe ? '' : ', and has no readiness probe'}`;
  const said = sayCause(pastCauses.earlyRequests, course, early, versionAt(course, atMs), ...marks);
  return chain(said, explainCreation(facts, course), explainEdits(facts, removed));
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
  const tell = (reason: Reason) => describeWait(facts, course, reason, atMs);
  const lost = explainSilentNode(facts, node, atMs) ?? explainDeadNode(facts, node, atMs);
  if (lost !== undefined)
    return chain(isDeleting(pod) && tell(shown), lost, inRole('lasted', explainDecisions(facts, pod, atMs)));
  const wait = facts.waits.waitAt(pod.metadata.uid ?? '', atMs);
  const ended = endedRuns(facts, course, atMs).at(-1);
  // Nobody restarts a container whose end the kubelet does not hear of.
  const isUnheard = ended?.ended && !wait?.reason && runsAt(facts, course, atMs).includes(ended);
  const deaf =
    isUnheard && (explainOutage(facts, 'runtime', atMs, node) ?? explainOutage(facts, 'kubelet', atMs, node));
  if (deaf) return chain(tell({ code: 'component', text: 'Its container has not been restarted' }), deaf);
  const isCrashing = wait?.reason ? wait.reason.code === 'back-off' : shown.code === 'exit' || shown.code === 'oom';
  // An import keeps a pod from being ready with a gate of its own, which is no cause.
  const isImported = shown.code === 'gate' && shown.text.endsWith(unreadyGate);
  if (ended !== undefined && (isCrashing || isImported))
    return chain(explainExit(facts, course, ended), wait?.reason && tell(wait.reason));
  if (isImported) return noExplanation;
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
    ...namedInputsOf(facts, pod, reason, atMs).map((object) => explainDecisions(facts, object, atMs)),
    edits,
    call,
    explainWebhook(facts, reason, atMs),
    reason.code === 'unschedulable' && explainLackOfNodes(facts, course, reason, edits, atMs),
  );
}

function namedInputsOf({ objects }: RunFacts, { metadata }: Pod, { inputs = [] }: Reason, atMs: number) {
  return inputs.flatMap(
    ({ kind = '', name = '' }) => objectAt(objects.versions.find(kind, metadata.namespace, name), atMs) ?? [],
  );
}

/** Goes on with the Service of a webhook that the API server has called in vain, if that has lost its endpoints. */
export function explainWebhook({ objects }: RunFacts, { text }: Reason, atMs: number): Explanation | undefined {
  const [, name, namespace] = /Post "https:\/\/([^./]+)\.([^./]+)\.svc/.exec(text) ?? [];
  const service = objects.services.get(`${namespace}/${name}`);
  return service && !entryAt(service.endpoints, atMs)?.value.length
    ? { links: [], next: { service, atMs } }
    : undefined;
}

/** Says a pod's state and the reason for it. A reason speaks of its own moment, so one that is over is quoted. */
function describeWait(facts: RunFacts, course: PodCourse, reason: Reason, atMs: number): Explanation {
  const pod = podAt(course, atMs);
  const { code, inputs = [] } = reason;
  const text = reason.text + (code === 'unschedulable' ? settingsOf(facts, pod, inputs, atMs) : '');
  const state = stateOf(pod);
  const untilMs = endOfState(course, atMs);
  const wait =
    untilMs === undefined ? `is ${state}. ${text}.` : `was ${state} until ${formatElapsed(untilMs)}: "${text}."`;
  const objects = [pod, ...namedInputsOf(facts, pod, reason, atMs)];
  const events = objects.map(({ metadata }) => facts.objects.versions.eventsOf(metadata.uid, atMs).at(-1));
  return say([code, 'wait', course], `${nameOf(course)} ${wait}`, versionAt(course, atMs), ...events);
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
  const isStarting = listenedMs > atMs || (!wasReady && (readyMs ?? Infinity) - listenedMs < 6 * promptMs);
  const own = describeContainer(course, run.name, 'The');
  const took = formatRough((readyMs ?? listenedMs) - run.atMs);
  // Most of the time until it is ready may be the period of its probe.
  const goal = readyMs === undefined ? 'open its port' : 'become ready';
  if (isStarting) return say(['starting', 'slow', course], `${own} took ${took} to ${goal}.`, run);
  const probe =
    (shown.code === 'probe' || wasReady) && explainFailedProbe(facts, course, run, ['startup', 'readiness'], atMs);
  if (probe) return probe;
  const field = 'readinessProbe.initialDelaySeconds';
  if (atMs - run.atMs >= 1000 * (specOfContainer(pod, run.name)?.readinessProbe?.initialDelaySeconds ?? 0))
    return undefined;
  const setting = settingOf(facts, pod, field, ['containers', run.name]);
  return chain(
    say(['probe', 'delay', course], `${own} waited for its first probe${setting}.`, run),
    explainEdits(facts, editsOfPod(facts, course, specInputs(`containers[${run.name}].${field}`), atMs)),
  );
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
  for (const resource of ['memory', 'disk'] as const) {
    const condition = resource === 'memory' ? 'MemoryPressure' : 'DiskPressure';
    const first = versions[versions.findLastIndex(({ value }) => !(value && hasCondition(value, condition))) + 1];
    if (first === undefined) continue;
    const text = `${node} has had ${condition} since ${formatElapsed(Math.max(0, first.atMs))}.`;
    return chain(say(['node-unready', condition], text, first), explainPressure(facts, node, resource, first.atMs));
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
  if (resource === undefined || leadsOn(edits)) return chain(...lost, cloud, explainFullNode(facts, course, atMs));
  const amountOf = ({ pod }: PodCourse) => podRequests(pod)[resource] ?? 0;
  const [largest] = [...facts.objects.pods.values()]
    .filter((one) => one.workload !== course.workload && amountOf(one) >= amountOf(course) / 2)
    .filter((one) => isActiveAt(one, atMs) && podAt(one, atMs).spec.nodeName)
    .sort((a, b) => amountOf(b) - amountOf(a) || b.created.atMs - a.created.atMs);
  const why = largest && explainCreation(facts, largest);
  if (!largest || !why?.cause) return chain(...lost, cloud);
  const text = `${nameOf(largest)} had reserved ${formatAmount(resource, amountOf(largest))}.`;
  return chain(...lost, cloud, say(['unschedulable', 'reserved', largest], text, versionAt(largest, atMs)), why);
}

/** Names the pods that fill the one node on which the pod of a DaemonSet can run. */
function explainFullNode(facts: RunFacts, { pod }: PodCourse, atMs: number): Explanation | undefined {
  const node = targetNodeOf(pod);
  const all = [...facts.objects.pods.values()].filter(
    (one) => isActiveAt(one, atMs) && podAt(one, atMs).spec.nodeName === node,
  );
  const room = Number(
    objectAt<Node>(facts.objects.versions.find('Node', undefined, node ?? ''), atMs)?.status?.allocatable?.pods,
  );
  const [most] = [...Map.groupBy(all, ({ workload }) => workload).values()].sort((a, b) => b.length - a.length);
  if (!most?.[0] || !(all.length >= room)) return undefined;
  const text = `Pods of ${titleOf(most[0].workload.last)} had taken ${most.length} of the ${room} places on ${node}.`;
  return say(['unschedulable', 'full', most[0]], text, versionAt(most[0], atMs));
}

/** Explains an object that a controller waits for: by a decision about it, or by what holds up a pod. */
export function explainAwaited(facts: RunFacts, awaited: NotedObject, atMs: number): Explanation | undefined {
  const object = findNoted(facts, awaited, atMs);
  const course = facts.objects.pods.get(object?.metadata.uid ?? '');
  if (course === undefined) return object && explainDecisions(facts, object, atMs);
  const isWaiting = isDeleting(object as Pod) || !isReady(object as Pod);
  return isWaiting ? explainWait(facts, course, atMs) : explainHiddenOutage(facts, course, atMs);
}

/** Explains a pod that does not work, whatever its status says. */
export function explainHiddenOutage(facts: RunFacts, course: PodCourse, atMs: number): Explanation | undefined {
  const stalls = runsAt(facts, course, atMs).map((run) => explainStall(facts, run, atMs, atMs));
  return explainDeadNode(facts, course.pod.spec.nodeName ?? '', atMs) ?? stalls.find(Boolean);
}
