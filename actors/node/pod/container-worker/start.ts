/** The worker's steps to start its container: environment, creation and start, and their failures. */

import { type ContainerProgram, programAnnotation } from '../../../../protocol/container-program.ts';
import { istioRoleOf } from '../../../../protocol/istio.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { VolumesListed, VolumesRead } from '../../../../protocol/messages/container.ts';
import type {
  ContainerCreate,
  ContainerCreated,
  ContainerStart,
  ContainerStarted,
  CriRefused,
} from '../../../../protocol/messages/cri.ts';
import type {
  ContainerWorkerInput,
  ServiceVariables,
  ServiceVariablesGiven,
} from '../../../../protocol/messages/pod-worker.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Container, Pod } from '../../../../protocol/objects.ts';
import { parseProgram } from '../../../../protocol/parse-program.ts';
import { clusterOf, pauseAddress } from '../../../../protocol/subjects.ts';
import { getObject, isNotFound } from '../../../client-go/api-calls.ts';
import { descriptionOf, rpcError } from '../rpc-error.ts';
import { findSubPathError, mountsOf } from '../volumes/mounts.ts';
import { environmentSources, type SourceRef, sourceKey } from '../volumes/sources.ts';
import { containerConfig } from './config/container-config.ts';
import { makeEnvironment } from './config/environment.ts';
import { listeningPorts } from './config/listening-ports.ts';
import { oomScoreAdjustment } from './config/oom-score.ts';
import { withDefaultTag } from './pull-policy.ts';
import { updateStatus } from './runtime-status.ts';
import { misconfigured } from './start-messages.ts';
import {
  type ContainerWorkerNote,
  type ContainerWorkerSelf,
  type ContainerWorkerState,
  recordContainerEvent,
  runtimeCall,
  specOf,
} from './state.ts';

/** Requests all objects that the environment is made from. */
export function readEnvironment(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { place } = state.input;
  const namespace = state.pod.metadata.namespace ?? 'default';
  state.sources = new Map();
  state.files = {};
  const refs = environmentSources(specOf(state));
  state.open = new Set(['services', ...refs.map(sourceKey)]);
  const enableServiceLinks = state.pod.spec.enableServiceLinks ?? true;
  const isStatic = state.pod.metadata.annotations?.['kubernetes.io/config.source'] === 'file';
  const body = { namespace, enableServiceLinks, isStatic };
  // The kubelet is in the same process and always answers.
  self.request<ServiceVariables>(place.kubelet, 'variables.ask', body, { deadlineMs: 86_400_000 });
  for (const ref of refs)
    getObject(self, place.apiserver, { namespace, ...ref }, { note: { source: ref }, retries: 2 });
  if (specOf(state).env?.some(({ valueFrom }) => valueFrom?.fileKeyRef !== undefined)) requestFiles(self);
}

/** Requests the files in the pod's own volumes. Its pause container keeps them. */
function requestFiles(self: ContainerWorkerSelf): void {
  const { input, open, pod } = self.state;
  open.add('files');
  const pause = pauseAddress(clusterOf(self.address), input.place.node, pod.metadata.uid ?? '');
  self.request<VolumesRead>(pause, 'volumes.read', undefined, { ...runtimeCall, note: 'files' });
}

/** Stores the files in the pod's own volumes. */
export function handleFiles(self: ContainerWorkerSelf, event: VolumesListed): void {
  self.state.files = event.body;
  finishSource(self, 'files');
}

/** Stores the Services' variables. */
export function handleServiceVariables(self: ContainerWorkerSelf, event: ServiceVariablesGiven): void {
  self.state.services = event.body.variables;
  finishSource(self, 'services');
}

function sourceOf(note: ContainerWorkerNote | undefined): SourceRef | undefined {
  return typeof note === 'object' && 'source' in note ? note.source : undefined;
}

/** Stores a ConfigMap or Secret. */
export function handleSource(
  self: ContainerWorkerSelf,
  event: WithNote<RequestSucceeded, ContainerWorkerNote | undefined>,
): void {
  const ref = sourceOf(event.note);
  if (ref === undefined) return;
  self.state.sources.set(sourceKey(ref), event.body.object);
  finishSource(self, sourceKey(ref));
}

/** Handles a ConfigMap or Secret that does not exist or could not be read. */
export function handleSourceMissing(
  self: ContainerWorkerSelf,
  event: WithNote<RequestRefused | RequestExpired, ContainerWorkerNote | undefined>,
): void {
  if (event.note === 'files') finishSource(self, 'files');
  const ref = sourceOf(event.note);
  if (ref === undefined) return;
  if (isNotFound(event)) self.state.sources.set(sourceKey(ref), null);
  finishSource(self, sourceKey(ref));
}

function finishSource(self: ContainerWorkerSelf, key: string): void {
  const { state } = self;
  if (!state.open.delete(key) || state.open.size > 0) return;
  const workload = readProgram(state.pod, specOf(state), state.input.role);
  const error = makeVariables(state) ?? (typeof workload === 'string' ? workload : undefined);
  if (error === undefined) {
    self.raise({ type: 'environment.ready' });
    return;
  }
  state.waiting = { reason: 'CreateContainerConfigError', message: error };
  self.raise({ type: 'start.failed' });
}

/** Builds the environment. Returns an error if that is not possible. */
function makeVariables(state: ContainerWorkerState): string | undefined {
  const { pod, podIP, services, sources, files, input } = state;
  const facts = { pod, container: specOf(state), place: input.place, podIP, services, sources, files };
  const environment = makeEnvironment(facts);
  if ('error' in environment) return environment.error;
  state.variables = environment.variables;
  return findSubPathError(facts.container, state.variables);
}

/** Returns the container's program from the pod's annotation, if there is one, or an error text if it is invalid. */
export function readProgram(
  pod: Pod,
  container: Container,
  role: ContainerWorkerInput['role'],
): ContainerProgram | string | undefined {
  const text = pod.metadata.annotations?.[programAnnotation];
  // It describes the application, and not the containers that Istio puts beside it.
  if (text === undefined || (istioRoleOf(container) ?? 'router') !== 'router') return undefined;
  const workload = parseProgram(text);
  if (typeof workload === 'string') return `annotation ${programAnnotation} ${workload}`;
  const isMeant = workload.container === undefined ? role === 'main' : workload.container === container.name;
  return isMeant ? workload : {};
}

/** Returns the attempt number of the next container, which is the restart count that the API shows. */
function attemptOf({ state }: ContainerWorkerSelf): number {
  const { latest, input } = state;
  if (latest !== undefined) return latest.attempt + 1;
  const shown = input.shown;
  return shown?.containerID ? shown.restartCount + 1 : 0;
}

/** Requests the container's creation. */
export function requestCreate(self: ContainerWorkerSelf): void {
  const { state } = self;
  const spec = specOf(state);
  const mounts = mountsOf(spec, state.volumes, state.variables);
  const ports = listeningPorts(state.pod, spec);
  const { assigned, claimed } = state.devices ?? {};
  // The runtime adds the devices of claims last. The container's own variables replace those of device plugins.
  const variables = state.devices ? { ...assigned?.env, ...state.variables, ...claimed?.env } : state.variables;
  const container = containerConfig(state.pod.spec, spec, ports, attemptOf(self), variables, mounts);
  if (state.devices) container.files = { ...assigned?.files, ...claimed?.files, ...container.files };
  const { memoryCapacityBytes } = state.input.place;
  if (memoryCapacityBytes !== undefined)
    container.oomScoreAdj = oomScoreAdjustment(state.pod, spec, memoryCapacityBytes);
  const workload = readProgram(state.pod, spec, state.input.role);
  if (typeof workload === 'object') container.workload = workload;
  if (state.input.role === 'init') container.isInit = true;
  else if (state.input.role === 'main' && isTask(state.pod, spec)) container.isTask = true;
  if (state.isResizing) state.isResizing = false;
  const body = { sandboxId: state.sandboxId, container };
  self.request<ContainerCreate>(state.input.place.runtime, 'container.create', body, runtimeCall);
}

/** Records the created container. */
export function recordCreated(self: ContainerWorkerSelf, event: ContainerCreated): void {
  const { state } = self;
  const { name } = state.input;
  if (event.body.launchMs !== undefined) state.launchMs = event.body.launchMs;
  updateStatus(self, {
    containerId: event.body.containerId,
    sandboxId: state.sandboxId,
    podUid: state.pod.metadata.uid ?? '',
    name,
    attempt: state.latest?.containerId === event.body.containerId ? state.latest.attempt : attemptOf(self),
    image: withDefaultTag(specOf(state).image ?? ''),
    imageId: state.imageId,
    state: 'created',
    createdAt: self.now(),
    startedAt: 0,
    finishedAt: 0,
    exitCode: 0,
    reason: '',
    message: '',
    ...(event.body.user && { user: event.body.user }),
  });
  recordContainerEvent(self, 'Normal', 'Created', 'Container created');
}

/** Requests the container's start. */
export function requestStart(self: ContainerWorkerSelf): void {
  const { state } = self;
  const containerId = state.latest?.containerId ?? '';
  self.request<ContainerStart>(state.input.place.runtime, 'container.start', { containerId }, runtimeCall);
}

/** Records that the container runs. */
export function recordStarted(self: ContainerWorkerSelf, event: ContainerStarted): void {
  const { state } = self;
  if (state.latest?.state === 'created') {
    state.latest = { ...state.latest, state: 'running', startedAt: event.body.startedAt };
  }
  recordContainerEvent(self, 'Normal', 'Started', 'Container started');
}

/** Records that the runtime could not start the process. That counts as an exit, so the restart policy applies. */
export function recordStartError(self: ContainerWorkerSelf, { body: { message } }: CriRefused): void {
  const { state } = self;
  if (state.latest?.state === 'created')
    state.latest = {
      ...state.latest,
      state: 'exited',
      finishedAt: self.now(),
      exitCode: 128,
      reason: 'StartError',
      message,
    };
  recordContainerEvent(self, 'Warning', 'Failed', `Error: ${message}`);
}

/** The kubelet's reasons for a container that does not start, one for each request to the runtime. */
export type StartFailure = 'ImageInspectError' | 'CreateContainerError' | 'RunContainerError';

/** Handles a request to the runtime that was refused or not answered. */
export function handleStartFailure(
  self: ContainerWorkerSelf,
  event: CriRefused | RequestExpired,
  { reason }: { reason: StartFailure },
): void {
  const { state } = self;
  const error = rpcError(event);
  let message = descriptionOf(error);
  if (reason === 'ImageInspectError') {
    message = `Failed to inspect image "${specOf(state).image ?? ''}": ${error}`;
    recordContainerEvent(self, 'Warning', 'InspectFailed', message);
  }
  if (event.type === 'cri.refused' && event.body.code === 'CreateContainerConfigError')
    state.waiting = misconfigured(state.pod, state.input.name, message);
  else state.waiting = { reason, message };
  self.raise({ type: 'start.failed' });
}

const imageReasons = ['ErrImageNeverPull', 'ImageInspectError', 'InvalidImageName'];

/** Records an event with the reason for the failed start. The next sync tries again. */
export function showFailure(self: ContainerWorkerSelf): void {
  const { waiting } = self.state;
  self.state.jitter = self.random();
  // The image's own events have the details, so this one has only the reason.
  const { reason = '', message } = waiting ?? {};
  recordContainerEvent(self, 'Warning', 'Failed', `Error: ${imageReasons.includes(reason) ? reason : message}`);
}

/** Returns whether a container's program ends by itself: in a Job, or in a hook of Helm, which waits for its end. */
export function isTask({ metadata, spec }: Pod, container: Container): boolean {
  if (spec.restartPolicy !== 'OnFailure' && spec.restartPolicy !== 'Never') return false;
  const isOfJob = metadata.ownerReferences?.some(({ kind, controller }) => kind === 'Job' && controller === true);
  const isHook = metadata.annotations?.['helm.sh/hook'] !== undefined;
  return (isOfJob === true || isHook) && !istioRoleOf(container);
}
