/** Why a container does not run, or is not ready. */

import type { ContainerStatus, KubernetesEvent, Pod } from '../objects.ts';
import { formatTimes } from '../text/counts.ts';
import { fromRfc3339 } from '../time.ts';
import { explainImage } from './image-reason.ts';
import { explainProbe } from './probe-reason.ts';
import { type ClusterFacts, isPassingEvent, lastEvent, type Reason, type ReasonInput, specInputs } from './reason.ts';

type Terminated = NonNullable<NonNullable<ContainerStatus['state']>['terminated']>;

/** The events of a pod before its containers run that say why they do not. */
const setupFailures = [
  'FailedMount',
  'FailedAttachVolume',
  'FailedMapVolume',
  'FailedCreatePodSandBox',
  'FailedPodSandBoxStatus',
  'NetworkNotReady',
  'FailedPrepareDynamicResources',
];

/** How long after the end of a container the kubelet may report why it ended it, in ms. */
const killReportMs = 3_000;

/** A program that takes longer to start is in trouble, or waits for something that is, in ms. */
const usualStartMs = 300_000;

/** Explains the first container that keeps its pod from being ready; undefined where all are well. */
export function explainContainers(pod: Pod, facts: ClusterFacts): Reason | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const setUp = initContainerStatuses.find(({ ready, state }) => !ready && state?.terminated?.exitCode !== 0);
  if (setUp !== undefined) return explainContainer(pod, setUp, facts, true);
  const unready = containerStatuses.filter(({ ready }) => !ready);
  const reasons = unready.map((status) => explainContainer(pod, status, facts, false));
  // One container may wait for another one that is in trouble.
  return reasons.find(({ isUsual }) => isUsual === undefined) ?? reasons[0];
}

function explainContainer(pod: Pod, status: ContainerStatus, facts: ClusterFacts, isInit: boolean): Reason {
  const { name, state = {}, lastState, image, restartCount } = status;
  const isOwn = ({ involvedObject }: KubernetesEvent) => involvedObject.fieldPath?.endsWith(`{${name}}`) ?? true;
  const events = facts.eventsOf(pod.metadata.uid).filter(isOwn);
  const { containers, initContainers = [] } = pod.spec;
  const container = [...initContainers, ...containers].find((one) => one.name === name);
  const own = isInit ? `Its init container ${name}` : containers.length > 1 ? `Its container ${name}` : 'Its container';
  const { waiting, terminated, running } = state;
  if (running !== undefined) {
    const text = `${own} is still running; the others start after it`;
    if (isInit && container?.restartPolicy !== 'Always')
      return { code: 'starting', inputs: specInputs(`containers[${name}]`), text, isUsual: true };
    const isOnly = !isInit && containers.length === 1;
    return explainProbe(own, isOnly, container, status, events, listeningMs(pod, status, facts));
  }
  const ended = terminated ?? lastState?.terminated;
  if (terminated !== undefined || waiting?.reason === 'CrashLoopBackOff') {
    const restarts = restartCount === 0 ? '' : `, and was restarted ${formatTimes(restartCount)}`;
    const after = terminated && !isStartedAgain(pod, terminated) ? ', and will not be restarted' : restarts;
    return ended
      ? describeEnd(own, pod, name, ended, events, after)
      : { code: 'exit', text: `${own} keeps exiting${after}` };
  }
  const { reason = '', message = '' } = waiting ?? {};
  if (/Image|Registry/.test(reason))
    return {
      code: 'image',
      awaits: 'registry',
      inputs: [
        ...specInputs(`containers[${name}].image`, `containers[${name}].imagePullPolicy`, 'imagePullSecrets'),
        ...(pod.spec.imagePullSecrets ?? []).map((secret) => ({ kind: 'Secret', name: secret.name })),
      ],
      ...explainImage(waiting ?? {}, container?.image ?? image, pod.spec.nodeName ?? 'its node', events),
    };
  if (reason === 'CreateContainerConfigError') return explainConfig(own, message);
  if (reason === 'ContainerCreating' || reason === 'PodInitializing' || reason === '')
    return explainCreation(events, container?.image ?? image);
  return {
    code: 'config',
    inputs: specInputs(`containers[${name}]`),
    text: message === '' ? `${own} is waiting: ${reason}` : `${own} cannot be started: ${message}`,
  };
}

/**
 * Returns for how long the program of a container has had a port open; negative while it still starts. Undefined where
 * that is unknown, or its start is no usual one.
 */
function listeningMs(
  pod: Pod,
  { name, restartCount, state }: ContainerStatus,
  facts: ClusterFacts,
): number | undefined {
  const fromMs = facts.listensFrom(pod.metadata.uid ?? '', name);
  const runsMs = facts.now - fromRfc3339(state?.running?.startedAt ?? '');
  return fromMs !== undefined && restartCount === 0 && runsMs < usualStartMs ? facts.now - fromMs : undefined;
}

/** Returns the ConfigMap or Secret that the kubelet misses, or misses a key of, and the fields that can refer to it. */
function sourceInputs(message: string): ReasonInput[] | undefined {
  const [, kind, quoted, name = quoted] =
    /(configmap|secret) (?:"([^"]+)" not found|[^\s/]+\/(\S+))$/i.exec(message) ?? [];
  const source = { kind: kind?.toLowerCase() === 'secret' ? 'Secret' : 'ConfigMap', name };
  return kind === undefined
    ? undefined
    : [source, ...specInputs('volumes', 'containers[].env', 'containers[].envFrom')];
}

/** Explains what a container lacks among the objects that it refers to. */
function explainConfig(own: string, message: string): Reason {
  const security = specInputs('securityContext', 'containers[].securityContext');
  const inputs = message.includes('runAsNonRoot') ? security : sourceInputs(message);
  return {
    code: 'config',
    ...(inputs ? { inputs } : { awaits: 'apiserver' }),
    text: `${own} cannot be configured: ${message}`,
  };
}

/** Explains why containers are not there yet: their volumes, their network, or their images. */
function explainCreation(events: readonly KubernetesEvent[], image: string): Reason {
  const last = events.findLast((event) => !isPassingEvent(event));
  if (last?.type === 'Warning' && setupFailures.includes(last.reason ?? '')) return explainSetup(last.message ?? '');
  if (last?.type === 'Warning') return { code: 'sandbox', text: `${last.reason}: ${last.message}` };
  if (last?.reason === 'Pulling')
    return { code: 'image', awaits: 'registry', text: `The image ${image} is being pulled`, isUsual: true };
  return { code: 'starting', text: 'Its containers are being created', isUsual: true };
}

function explainSetup(message: string): Reason {
  const [, volume = '', cause = ''] = /^MountVolume\.\w+ failed for volume "([^"]+)" : (.*)$/s.exec(message) ?? [];
  const inputs = sourceInputs(cause) ?? specInputs('volumes');
  if (cause !== '') return { code: 'volume', inputs, text: `Its volume ${volume} cannot be mounted: ${cause}` };
  if (message.startsWith('Multi-Attach error')) return { code: 'volume', text: message };
  const pause = /failed to get sandbox image "([^"]+)"/.exec(message)?.[1];
  if (pause !== undefined)
    return { code: 'image', awaits: 'registry', ...explainImage({ message }, pause, 'Its node', []) };
  return { code: 'sandbox', awaits: 'runtime', text: message };
}

function isStartedAgain({ spec: { restartPolicy = 'Always' } }: Pod, ended: Terminated | undefined): boolean {
  return restartPolicy === 'Always' || (restartPolicy === 'OnFailure' && ended?.exitCode !== 0);
}

/** Says how a container has ended. `own` names it, and `after` ends the sentence. */
export function describeEnd(
  own: string,
  pod: Pod,
  name: string,
  { reason, exitCode, message, finishedAt }: Terminated,
  events: readonly KubernetesEvent[],
  after: string,
): Reason {
  const details = message === undefined ? {} : { message };
  if (reason === 'OOMKilled') {
    const container = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find((one) => one.name === name);
    const limit = container?.resources?.limits?.memory ?? pod.spec.resources?.limits?.memory;
    const why = limit === undefined ? `because ${pod.spec.nodeName} ran out of memory` : `for using more than ${limit}`;
    return { code: 'oom', text: `${own} was killed ${why}${after}`, ...details };
  }
  const killing = lastEvent(events, 'Killing');
  const probe = killingProbeOf(pod, events);
  if (probe !== undefined && isAround(killing, finishedAt)) {
    const failure = events.findLast(({ message = '' }) => message.toLowerCase().startsWith(`${probe} probe failed`));
    return {
      code: 'probe',
      text: `${own} was stopped because its ${probe} probe failed${after}`,
      ...(failure?.message !== undefined && { message: failure.message }),
    };
  }
  if (reason === 'StartError' || reason === 'ContainerCannotRun')
    return { code: 'exit', text: `${own} cannot be started${message === undefined ? '' : `: ${message}`}` };
  if (reason === 'ContainerStatusUnknown') return { code: 'exit', text: `${own} ended in an unknown way`, ...details };
  if (exitCode === 0) return { code: 'exit', text: `${own} exited without an error${after}`, ...details };
  return { code: 'exit', text: `${own} exited with code ${exitCode}${after}`, ...details };
}

/** Returns the probe for whose failure a container was last killed, from the Events about that container. */
export function killingProbeOf(pod: Pod, events: readonly KubernetesEvent[]): string | undefined {
  const killing = lastEvent(events, 'Killing');
  const named = /failed (liveness|startup) probe/.exec(killing?.message ?? '')?.[1];
  if (named !== undefined || pod.spec.restartPolicy !== 'Never') return named;
  // If no container is left to run, the kubelet stops the whole pod, and names no probe.
  const failure = events.findLast(({ message = '' }) => /^(Liveness|Startup) probe failed/.test(message));
  if (failure?.lastTimestamp === undefined || killing?.lastTimestamp === undefined) return undefined;
  const isAtOnce = fromRfc3339(killing.lastTimestamp) - fromRfc3339(failure.lastTimestamp) <= 1000;
  return isAtOnce ? failure.message?.split(' ')[0]?.toLowerCase() : undefined;
}

/** Returns whether an Event was last seen at about the time when a container ended. */
function isAround(event: KubernetesEvent | undefined, finishedAt: string | undefined): boolean {
  const seen = event?.lastTimestamp ?? event?.eventTime;
  if (seen === undefined || finishedAt === undefined) return false;
  // The container has its grace period between the two.
  const passedMs = fromRfc3339(finishedAt) - fromRfc3339(seen);
  return passedMs > -killReportMs && passedMs < 60_000;
}
