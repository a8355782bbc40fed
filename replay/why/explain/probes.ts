/** Explains why a container's probe has failed. */

import type { KubernetesEvent, Probe } from '../../../protocol/objects.ts';
import { describeProbeFailure, isProbeTimeout } from '../../../protocol/reasons/probe-reason.ts';
import { specInputs } from '../../../protocol/reasons/reason.ts';
import { nodeAddress } from '../../../protocol/subjects.ts';
import { type PodCourse, podAt } from '../facts/object-courses.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { behaviourInputs, blame, specOfContainer } from './blame.ts';
import { explainEvent } from './edits.ts';
import { chain, type Explanation, leadsOn, say } from './explanation.ts';
import { explainMessageFaults, explainStall } from './faults.ts';
import { settingOf } from './fields.ts';
import { describeContainer, formatRough } from './phrases.ts';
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
  const seen = eventsOfRun(facts, run, atMs).findLast(({ event }) => event.reason === 'Unhealthy' && kindOf(event));
  if (seen === undefined) return undefined;
  const kind = kindOf(seen.event) as ProbeName;
  const message = facts.hideSecrets(seen.event.message ?? '');
  const probe = specOfContainer(pod, run.name)?.[`${kind}Probe`] ?? {};
  const fieldsOf = (...names: string[]) => specInputs(...names.map((name) => `containers[${run.name}].${name}`));
  const failed = (field: string, how = describeProbeFailure(message).trim() || 'its command failed') =>
    say(
      ['probe', kind, field, course],
      `The ${kind} probe of ${describeContainer(course, run.name)} failed: ${how}${settingOf(facts, pod, `${kind}Probe.${field}`, ['containers', run.name])}.`,
      seen,
    );
  const fromMs = atMs - 1000 * ((probe.timeoutSeconds ?? 1) + (probe.periodSeconds ?? 10));
  const isTimeout = isProbeTimeout(message);
  const said = failed(failedFieldOf(probe, message));
  const hindrance = explainProbeFault(facts, run, isTimeout, fromMs, atMs);
  if (hindrance !== undefined) return chain(said, hindrance);
  const call = facts.tries.probeCalls.get(seen.witness.id);
  if (call !== undefined) {
    const text = `The probe depends on a call to ${call.note.host}, which ${call.note.failure ? 'failed' : 'had no answer yet'}.`;
    return chain(said, { ...say(['call', course], text, call), next: { call } });
  }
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
export function eventsOfRun(facts: RunFacts, run: ContainerRun, atMs: number) {
  const events = facts.objects.versions.eventsOf(uidOf(run.address), atMs, run.atMs);
  return events.filter(({ witness }) => witness.container === run.name);
}
