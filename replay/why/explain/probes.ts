/** Explains why a container's probe has failed. */

import type { KubernetesEvent, Probe } from '../../../protocol/objects.ts';
import { describeProbeFailure, isProbeTimeout } from '../../../protocol/reasons/probe-reason.ts';
import { specInputs } from '../../../protocol/reasons/reason.ts';
import { nodeAddress } from '../../../protocol/subjects.ts';
import { type PodCourse, podAt } from '../facts/object-courses.ts';
import { entryAt } from '../facts/object-versions.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { behaviourInputs, blame, specOfContainer } from './blame.ts';
import { explainEvent, settingOf } from './edits.ts';
import { chain, type Explanation, formatRough, leadsOn, nameOf, say } from './explanation.ts';
import { explainMessageFaults, explainStall } from './faults.ts';
import { explainSlowServer } from './servers.ts';

export type ProbeName = 'startup' | 'liveness' | 'readiness';

/** Explains the last failure of a probe; undefined if it has had none. */
export function explainFailedProbe(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  kinds: readonly ProbeName[],
  atMs: number,
): Explanation | undefined {
  const pod = podAt(course, atMs);
  const kindOf = ({ message = '' }: KubernetesEvent) =>
    kinds.find((one) => message.toLowerCase().startsWith(`${one} probe `));
  const event = eventsOfRun(facts, run, atMs).findLast((one) => one.reason === 'Unhealthy' && kindOf(one));
  if (event === undefined) return undefined;
  const kind = kindOf(event) as ProbeName;
  const message = event.message ?? '';
  const probe = specOfContainer(pod, run.name)?.[`${kind}Probe`] ?? {};
  const fieldsOf = (...names: string[]) => specInputs(...names.map((name) => `containers[${run.name}].${name}`));
  const failed = (field: string, how = describeProbeFailure(message).trim() || 'its command failed') =>
    say(
      ['probe', kind, field, course],
      `The ${kind} probe of ${nameOf(course)} failed: ${how}${settingOf(facts, pod, `${kind}Probe.${field}`, ['containers', run.name])}.`,
    );
  const fromMs = atMs - 1000 * ((probe.timeoutSeconds ?? 1) + (probe.periodSeconds ?? 10));
  const isTimeout = isProbeTimeout(message);
  const said = failed(failedFieldOf(probe, message));
  const hindrance =
    explainProbeFault(facts, run, isTimeout, fromMs, atMs) ??
    explainProbeCall(facts, course, run, isTimeout, fromMs, atMs);
  if (hindrance !== undefined) return chain(said, hindrance);
  const behaviour = behaviourInputs(pod, run.name);
  if ((run.listenedMs ?? Infinity) > atMs && kind !== 'readiness') {
    const early = failed(
      kind === 'startup' ? 'failureThreshold' : 'initialDelaySeconds',
      `its program was still starting after ${formatRough(atMs - run.atMs)}`,
    );
    return chain(
      early,
      blame(facts, course, [...fieldsOf(`${kind}Probe`, 'startupProbe', 'resources.limits.cpu'), ...behaviour], atMs),
    );
  }
  if (!isTimeout) {
    const own = blame(facts, course, fieldsOf(`${kind}Probe`), atMs);
    return chain(said, leadsOn(own) ? own : blame(facts, course, behaviour, atMs, (one) => one === run));
  }
  const stricter = blame(facts, course, fieldsOf(`${kind}Probe.timeoutSeconds`, `${kind}Probe.failureThreshold`), atMs);
  return chain(said, explainProbeTimeout(facts, course, run, probe, fromMs, atMs), stricter);
}

/** Returns the field of a probe that the message of its failure points to. */
function failedFieldOf(probe: Probe, message: string): string {
  if (isProbeTimeout(message)) return 'timeoutSeconds';
  if (probe.httpGet) return message.includes('statuscode') ? 'httpGet.path' : 'httpGet.port';
  return probe.grpc ? 'grpc.port' : 'tcpSocket.port';
}

/** Explains a failure that was injected, or that comes from a stalled process. */
function explainProbeFault(
  facts: RunFacts,
  run: ContainerRun,
  isTimeout: boolean,
  fromMs: number,
  atMs: number,
): Explanation | undefined {
  const injected = facts
    .faultsOn(run.address, fromMs, atMs, run.atMs)
    .findLast(({ command }) => command?.args[1] === 'probe.fail');
  return injected && !isTimeout ? explainEvent(facts, injected) : explainStall(facts, run, fromMs, atMs);
}

/** Explains a probe whose handler has made a call that failed. After a timeout, that call can end later than the probe. */
function explainProbeCall(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  isTimeout: boolean,
  fromMs: number,
  atMs: number,
): Explanation | undefined {
  const untilMs = atMs + (isTimeout ? atMs - fromMs : 0);
  const call = entryAt(facts.tries.probeCalls.get(run.address) ?? [], untilMs);
  if (call === undefined || call.atMs < fromMs) return undefined;
  const said = say(['call', course], `The probe depends on a call to ${call.call.note.host}, which failed.`);
  return { ...said, next: call };
}

/** Explains where the time of a probe went: on the way from the kubelet, or in the server. */
function explainProbeTimeout(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  probe: Probe,
  fromMs: number,
  atMs: number,
): Explanation {
  const pod = podAt(course, atMs);
  const way = [
    ...['kubelet', 'network'].map((one) => nodeAddress(facts.cluster, pod.spec.nodeName ?? '', one)),
    run.input.pause,
    run.address,
  ];
  const slow = explainMessageFaults(facts, { way, fromMs, toMs: atMs, delayMs: (probe.timeoutSeconds ?? 1) * 100 });
  return leadsOn(slow) ? slow : explainSlowServer(facts, course, run, fromMs, atMs);
}

/** Returns the Events about a run of a container, up to a time. */
export function eventsOfRun(facts: RunFacts, run: ContainerRun, atMs: number): KubernetesEvent[] {
  const events = facts.objects.versions.eventsOf(uidOf(run.address), atMs, run.atMs);
  return events.filter(({ involvedObject }) => involvedObject.fieldPath?.endsWith(`{${run.name}}`));
}
