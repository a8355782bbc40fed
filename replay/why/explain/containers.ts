/** Explains why a probe of a container fails, why a container has ended, and why a pod has gone. */

import { programOf } from '../../../actors/programs/process-plan.ts';
import { describeEnd, killingProbeOf } from '../../../protocol/reasons/container-reason.ts';
import { describeDisruption, explainFailure } from '../../../protocol/reasons/pod-reason.ts';
import { lastEvent, specInputs } from '../../../protocol/reasons/reason.ts';
import { nodeAddress, nodeOf } from '../../../protocol/subjects.ts';
import { lastWordsOf } from '../../../story/play/warnings/crash-logs.ts';
import { type PodCourse, podAt } from '../facts/object-courses.ts';
import { entryAt, type Revision, versionAt } from '../facts/object-versions.ts';
import type { OutsideEvent } from '../facts/outside-events.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { behaviourInputs, blame, specOfContainer } from './blame.ts';
import { explainDecisions } from './decisions.ts';
import { editsOf, editsOfPod, eventOf, explainEdits, explainEvent, markWrite, type ObjectEdit } from './edits.ts';
import { chain, type Explanation, inRole, leadsOn, noExplanation, say, witnessed } from './explanation.ts';
import { explainDeadNode, explainDeletedNode, explainSilentNode, faultsIn } from './faults.ts';
import { settingOf } from './fields.ts';
import { explainBrokenConnection } from './peers.ts';
import { at, describeContainer, nameOf } from './phrases.ts';
import { eventsOfRun, explainFailedProbe, type ProbeName } from './probes.ts';
import { explainCreation, explainSlowServer, loadFactors, loweredBy, runsAt, sumOf } from './servers.ts';

/** Explains a container that has ended, or is being stopped, as far as that has happened by a time. */
export function explainExit(facts: RunFacts, course: PodCourse, run: ContainerRun, byMs = Infinity): Explanation {
  const isOver = (run.ended?.atMs ?? Infinity) <= byMs;
  return facts.remember(`exit ${run.input.containerId} ${isOver}`, () => {
    const atMs = (run.stopped ?? run.ended)?.atMs ?? facts.endMs;
    const marks = [
      { atMs, lane: nameOf(course), text: `container ${run.name} ${run.stopped ? 'is stopped' : 'ends'}` },
    ];
    const dead = explainDeadNode(facts, course.pod.spec.nodeName ?? '', atMs);
    if (dead !== undefined) return dead;
    const why = run.stopped ? explainKill(facts, course, run, isOver) : explainOwnEnd(facts, course, run, atMs);
    return chain({ links: [], marks }, witnessed(why, { ...run.witness, atMs: run.ended?.atMs ?? facts.endMs }));
  });
}

/** Explains why the kubelet has stopped a container. */
function explainKill(facts: RunFacts, course: PodCourse, run: ContainerRun, isOver: boolean): Explanation {
  const atMs = run.stopped?.atMs ?? facts.endMs;
  const removal = explainRemoval(facts, course, atMs);
  if (removal !== undefined) return chain(explainShutdown(facts, course, run, isOver), removal);
  const events = eventsOfRun(facts, run, atMs).map(({ event }) => event);
  const { message = '' } = lastEvent(events, 'Killing') ?? {};
  const killed = `The kubelet killed the container ${run.name} of ${nameOf(course)} ${at(atMs)}`;
  const probe = killingProbeOf(course.pod, events) as ProbeName | undefined;
  if (probe !== undefined)
    return chain(
      say(['exit', 'probe', course], `${killed}.`, run.stopped),
      explainFailedProbe(facts, course, run, [probe], atMs),
      run.ended?.status?.exitCode === 137 && inRole('lasted', explainShutdown(facts, course, run, true)),
    );
  if (message === 'FailedPostStartHook')
    return chain(
      say(['hook', course], `${killed}: its postStart hook failed.`, run.stopped),
      blame(facts, course, specInputs(`containers[${run.name}].lifecycle.postStart`), atMs),
    );
  const pause = facts.faultsOn(run.input.pause, atMs, atMs, run.atMs).at(-1);
  if (pause !== undefined)
    return chain(
      say(['sandbox', course], `${killed}: its sandbox had died.`, run.stopped, pause),
      explainEvent(facts, pause),
    );
  const edits = editsOfPod(facts, course, specInputs(`containers[${run.name}]`), atMs).filter(
    (edit) => edit.atMs > run.atMs,
  );
  return chain(say(['exit', 'kubelet', course], `${killed}: ${message}.`, run.stopped), explainEdits(facts, edits));
}

/** Says how the container of a pod that goes has stopped. */
function explainShutdown(facts: RunFacts, course: PodCourse, run: ContainerRun, isOver: boolean): Explanation {
  const { name, signalled, ended } = run;
  if (signalled === undefined) return noExplanation;
  const own = describeContainer(course, name, 'The');
  const grace = settingOf(facts, course.pod, 'terminationGracePeriodSeconds');
  if (isOver && ended?.status?.exitCode === 137 && ended.status.reason !== 'OOMKilled') {
    const text = `${own} did not exit on SIGTERM, and got SIGKILL ${at(ended.atMs)}, after its grace period${grace}.`;
    return say(['terminating', 'SIGKILL', course], text, ended, signalled);
  }
  const hook = specOfContainer(course.pod, name)?.lifecycle?.preStop
    ? 'after its preStop hook'
    : 'with no preStop hook to delay it';
  return say(['terminating', 'SIGTERM', course], `${own} got SIGTERM ${at(signalled.atMs)}, ${hook}.`, signalled);
}

function explainOwnEnd(facts: RunFacts, course: PodCourse, run: ContainerRun, atMs: number): Explanation {
  const { origin, status } = run.ended ?? {};
  const pod = podAt(course, atMs);
  const own = `The container ${run.name} of ${nameOf(course)}`;
  const faults = facts.faultsOn(run.address, atMs, atMs, run.atMs);
  if (status === undefined)
    return chain(
      say(['exit', 'killed', course], `${own} was killed ${at(atMs)}.`, run.ended),
      explainEvent(facts, origin?.command && origin),
    );
  const { reason, exitCode } = status;
  const { code, text } = describeEnd(own, pod, run.name, { reason, exitCode }, [], ` ${at(atMs)}`);
  if (run.isNodeOutOfMemory) {
    const killed = `${own} was OOMKilled ${at(atMs)}: ${pod.spec.nodeName} ran out of memory.`;
    const pressure = explainPressure(facts, pod.spec.nodeName, 'memory', atMs);
    return chain(say(['oom', 'node', course], killed, run.ended), pressure);
  }
  const edits = blameFlaw(facts, course, run, code === 'oom' ? 'memoryGrowthBytesPerSecond' : 'exitAfterMs', atMs);
  const leastBytes = code === 'oom' ? (run.input.config.resources.memoryLimitBytes ?? 0) / 20 : Infinity;
  const injected = faults.findLast(
    (one) => one.command?.args[1] === 'process.exit' || leakedBytes(one, atMs) > leastBytes,
  );
  if (code === 'oom') {
    const limit = settingOf(facts, pod, 'resources.limits.memory', ['containers', run.name]);
    const causes = [
      explainEvent(facts, injected),
      explainTightMemory(facts, course, run, atMs),
      edits,
      explainSlowServer(facts, course, run, atMs, atMs),
    ];
    const grows = injected !== undefined || programOf(run.input.config, run.input.workload).memoryGrowthBytesPerSecond;
    const killed = `${own} was OOMKilled ${at(atMs)}${limit}${grows ? ': its memory grows without end' : ''}.`;
    return chain(say([code, grows ? 'leak' : 'limit', run.name, course], killed, run.ended), causes.find(leadsOn));
  }
  // An answer quotes an exception as a part of its own.
  const words = run.panic ? undefined : status.message || lastWordsOf(status.log?.lines);
  const printed = words ? `, after printing ${JSON.stringify(facts.hideSecrets(words).trim().slice(0, 160))}` : '';
  const exited = say([code, run.name, course], `${text}${printed}.`, run.ended);
  const edited = injected ? explainEvent(facts, injected) : edits;
  if (leadsOn(edited)) return chain(exited, edited);
  const broken = run.ended && explainBrokenConnection(facts, run, run.ended);
  return chain(exited, broken ?? explainOwnCall(facts, run, atMs) ?? explainFullDisk(facts, run, atMs));
}

/** Finds the edits that gave a program the flaw that ended it. A pod that was replaced in time can have had it too. */
function blameFlaw(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  flaw: 'memoryGrowthBytesPerSecond' | 'exitAfterMs',
  atMs: number,
): Explanation {
  const inputs = behaviourInputs(podAt(course, atMs), run.name);
  const flawOf = ({ input }: ContainerRun) => programOf(input.config, input.workload)[flaw];
  return blame(facts, course, inputs, atMs, (one) => flawOf(run) !== undefined && flawOf(one) === flawOf(run));
}

/** Explains a memory limit that was enough before: the load has grown, or the limit was lowered. */
function explainTightMemory(facts: RunFacts, course: PodCourse, run: ContainerRun, atMs: number): Explanation {
  const lowered = loweredBy(facts, course, `containers[${run.name}].resources.limits.memory`, atMs);
  const load = programOf(run.input.config, run.input.workload).memoryBytesPerRequest
    ? loadFactors(facts, course, run, atMs).filter(({ factor }) => factor >= 2)
    : [];
  return chain(...[...load, ...lowered].map(({ why }) => why));
}

/** A smaller leak does not exhaust a node. */
const nodeLeakBytesMin = 100e6;

function leakedBytes({ command, atMs, untilMs }: OutsideEvent, byMs: number): number {
  const { bytesPerSecond = 0 } = command?.args[1] === 'memory.leak' ? Object(command.args[2]) : {};
  return (bytesPerSecond * (Math.min(untilMs, byMs) - atMs)) / 1000;
}

/** Goes on with the last call of a container, if that has just failed. */
export function explainOwnCall(facts: RunFacts, run: ContainerRun, atMs: number): Explanation | undefined {
  const next = [facts.tries.ownCalls, facts.tries.failedLookups]
    .map((calls) => entryAt(calls.get(run.address) ?? [], atMs))
    .find((one) => one && one.atMs >= Math.max(run.atMs, atMs - 10_000));
  const text = `Its ${next?.call.note.line === undefined ? 'lookup of' : 'call to'} ${next?.call.note.host} had failed.`;
  return next && { ...say(['call', next.call.note.host], text, next.call), next };
}

/** Explains a container whose writes fail at a time. */
export function explainFullDisk(facts: RunFacts, run: ContainerRun, atMs: number): Explanation | undefined {
  const { diskFull } = run;
  if (diskFull === undefined || diskFull.atMs > atMs) return undefined;
  const pressure = explainPressure(facts, nodeOf(run.address), 'disk', diskFull.atMs);
  return chain(say('volume', 'Its disk was full.', diskFull), pressure);
}

/** Names what has used up the memory or the disk of a node. */
export function explainPressure(
  facts: RunFacts,
  node: string | undefined,
  resource: 'memory' | 'disk',
  atMs: number,
): Explanation {
  const fault = facts.events.all.findLast(
    (one) =>
      one.what !== '' &&
      (resource === 'memory' ? leakedBytes(one, atMs) > nodeLeakBytesMin : one.command?.args[1] === 'disk.fill') &&
      nodeOf(String(one.command?.args[0])) === node &&
      one.atMs <= atMs &&
      one.untilMs >= atMs - 15_000,
  );
  if (fault !== undefined || resource === 'disk') return explainEvent(facts, fault);
  const bytesOf = ({ input, ...run }: ContainerRun) => {
    const { memoryBytes = 0, memoryGrowthBytesPerSecond = 0 } = programOf(input.config, input.workload);
    return (run.ended?.atMs ?? atMs) < atMs
      ? 0
      : memoryBytes + (memoryGrowthBytesPerSecond * (atMs - Math.max(0, run.atMs))) / 1000;
  };
  const [largest] = [...facts.objects.pods.values()]
    .filter((one) => one.pod.spec.nodeName === node)
    .map((course) => ({ course, bytes: sumOf(runsAt(facts, course, atMs), bytesOf) }))
    .sort((a, b) => b.bytes - a.bytes);
  if (!largest?.bytes) return noExplanation;
  const { course } = largest;
  const text = `${nameOf(course)} used the most memory there.`;
  return chain(say(['oom', 'neighbour', course], text, versionAt(course, atMs)), explainCreation(facts, course));
}

/** Explains a pod that was deleted, or ended by its kubelet, by a time. */
export function explainRemoval(facts: RunFacts, course: PodCourse, atMs: number): Explanation | undefined {
  const { deleted, pod, versions } = course;
  const termination = facts.processes.terminations.get(pod.metadata.uid ?? '');
  const { reason = '', message = '' } = termination?.status ?? pod.status ?? {};
  const failure = explainFailure(termination ? { ...pod, status: { phase: 'Failed', reason, message } } : pod);
  const failed = termination ?? versions.find(({ value }) => value.status?.phase === 'Failed');
  const failedMs = failed?.atMs ?? Infinity;
  if (deleted !== undefined && deleted.atMs <= atMs && !(failure && failedMs < deleted.atMs))
    return facts.remember(`deletion ${pod.metadata.uid}`, () => explainDeletion(facts, course, deleted));
  if (failure === undefined || failedMs > atMs) return undefined;
  const node = pod.spec.nodeName ?? '';
  const inputs = specInputs('activeDeadlineSeconds', 'containers[].resources.limits.ephemeral-storage', 'nodeName');
  const causes = [
    explainDeletedNode(facts, node, failedMs) ?? noExplanation,
    blame(facts, course, inputs, failedMs),
    reason === 'Evicted'
      ? explainPressure(facts, node, /memory/i.test(message) ? 'memory' : 'disk', failedMs)
      : explainEvent(facts, faultsIn(facts, nodeAddress(facts.cluster, node, 'kubelet'), failedMs).at(-1)),
  ];
  const setting = reason === 'DeadlineExceeded' ? settingOf(facts, pod, 'activeDeadlineSeconds') : '';
  const text = `${nameOf(course)} ended ${at(failedMs)}. ${failure.text}${setting}.`;
  return chain(say(['evicted', reason, course], text, failed), causes.findLast(leadsOn));
}

function explainDeletion(facts: RunFacts, course: PodCourse, deleted: Revision): Explanation {
  const { pod, workload, created } = course;
  const { by = '', origin } = facts.origins.writeOf(deleted.revision) ?? {};
  if (facts.isClient(by)) return explainEdits(facts, [{ ...deleted, object: pod, verb: 'deleted', fields: [] }]);
  const node = pod.spec.nodeName ?? '';
  const disruption = describeDisruption(pod);
  const text = `${nameOf(course)} was deleted${by && ` by ${facts.writerOf(by)}`} ${at(deleted.atMs)}${disruption ? `, ${disruption}` : ''}.`;
  const mark = markWrite(facts, `deletes ${nameOf(course)}`, deleted);
  const said = say(['deleted', by.split('.').at(-1), course], text, deleted, mark);
  const lost =
    explainSilentNode(facts, node, deleted.atMs) ??
    explainDeadNode(facts, node, deleted.atMs) ??
    explainDeletedNode(facts, node, deleted.atMs);
  if (lost !== undefined) return chain(said, lost);
  // These controllers delete a running pod only to follow the spec of its workload.
  const isByOwner = /\.(replicaset|statefulset|replicationcontroller|daemonset)-controller$/.test(by);
  const removes = ({ path, one, other }: ObjectEdit['fields'][number]) =>
    path.startsWith('spec.template') || (path === 'spec.replicas' && Number(other) < Number(one));
  const edit = editsOf(facts, workload).findLast(
    ({ atMs, fields }) => isByOwner && atMs > created.atMs && atMs <= deleted.atMs && fields.some(removes),
  );
  if (edit === undefined) return chain(said, explainEvent(facts, origin));
  const scaled = !eventOf(facts, edit) && explainDecisions(facts, edit.object, edit.atMs, 'autoscaler');
  return chain(said, explainEdits(facts, [edit]), scaled);
}
