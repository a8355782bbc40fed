/** The start of a pod: the first decision about it, its volumes and its sandbox. */

import { reportOmission } from '../../../protocol/assumptions.ts';
import { copyWith } from '../../../protocol/copy-object.ts';
import { usedVolumesOf } from '../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { kwokAnnotations } from '../../../protocol/kubernetes/kwok.ts';
import { findResource } from '../../../protocol/kubernetes/resources.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type {
  CriRefused,
  SandboxRemove,
  SandboxRemoved,
  SandboxRun,
  SandboxStarted,
} from '../../../protocol/messages/cri.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { getObject, isNotFound, listObjects } from '../../client-go/api-calls.ts';
import { hostnameOf, podNames } from '../../network/resolver/pod-names.ts';
import { isForOnePod, podsOfNode } from './exclusive-claims.ts';
import { rpcError } from './rpc-error.ts';
import { type NoteAbout, type PodWorkerSelf, recordPodEvent } from './state.ts';
import { observePod } from './sync/observation.ts';
import { awaitAttachment, storageSources } from './volumes/attachment.ts';
import { hasChangingFiles } from './volumes/remount.ts';
import { type SourceRef, sourceKey, volumeSources } from './volumes/sources.ts';
import { makeVolumes } from './volumes/volumes.ts';

/** kubelet's --runtime-request-timeout of 2 min. Within it requests are repeated, in case a message was lost. */
const runOptions = { deadlineMs: 120_000, retries: 11, retryMs: 10_000, note: { about: 'run' } } as const;

/** The ms that a volume waits for the kubelet's cache of an object before its set-up fails (watch_based_manager.go). */
export const cacheSyncMs = 1000;

/** Decides how to continue with a pod when its worker starts. */
export function classifyPod(self: PodWorkerSelf): void {
  const workerState = self.state;
  const { input, pod } = workerState;
  workerState.startedMs = self.monotonic();
  workerState.startTime = pod.status?.startTime ?? toRfc3339(self.now());
  reportKwokAnnotations(self);
  const runs = input.containers.some(({ state }) => state !== 'exited') || workerState.sandbox?.state === 'ready';
  const isOver = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
  const isLeaving = workerState.isVanished || pod.metadata.deletionTimestamp !== undefined;
  if (input.rejection !== undefined || isOver) self.raise({ type: runs ? 'verdict.end' : 'verdict.rest' });
  else if (isLeaving) self.raise({ type: 'verdict.end' });
  else self.raise({ type: 'verdict.run' });
}

/** Names the annotations that only hollow nodes apply. */
function reportKwokAnnotations(self: PodWorkerSelf): void {
  for (const subject of Object.values(kwokAnnotations))
    if (self.state.pod.metadata.annotations?.[subject] !== undefined)
      reportOmission(self, { name: 'annotations', subject, owner: 'pods on full nodes' });
}

/** Returns whether the volumes are still to be mounted. An ephemeral container can need one that no other has. */
export function needsVolumes({ state }: PodWorkerSelf): boolean {
  if (state.probedSince === undefined) return true;
  if (!state.pod.spec.ephemeralContainers?.some(({ name }) => !state.begun.has(name))) return false;
  return usedVolumesOf(state.pod).some(({ name }) => !Object.hasOwn(state.volumes, name));
}

/** Requests all objects that the volumes need, except those that an earlier attempt has already requested. */
export function readVolumeSources(self: PodWorkerSelf): void {
  readSources(self, volumeSources(self.state.pod));
  self.raise({ type: 'sources.changed' });
}

function readSources(self: PodWorkerSelf, refs: readonly SourceRef[]): void {
  const { state } = self;
  const namespace = state.pod.metadata.namespace ?? 'default';
  for (const ref of refs) {
    const key = sourceKey(ref);
    if (state.open.has(key) || state.sources.has(key)) continue;
    state.open.add(key);
    const options = { note: { about: 'source', source: ref }, retries: 2 } as const;
    const place = findResource(ref.resource)?.namespaced === false ? ref : { namespace, ...ref };
    // The API server's cache is enough, as for the kubelet's own watches. Every pod reads its namespace's certificate.
    getObject(self, state.input.place.apiserver, copyWith(place, { resourceVersion: '0' }), options);
  }
}

/** Stores an object for a volume, or that it does not exist. A read that failed is repeated later. */
export function handleSource(
  self: PodWorkerSelf,
  event: WithNote<RequestSucceeded | RequestRefused | RequestExpired, NoteAbout<'source'>>,
): void {
  const { state } = self;
  const key = sourceKey(event.note.source);
  state.open.delete(key);
  if (event.type === 'request.succeeded') {
    state.sources.set(key, event.body.object);
    if (isForOnePod(event.body.object)) readPodsOfNode(self);
    readSources(self, storageSources(state.sources, state.input.place.node));
  } else if (isNotFound(event)) state.sources.set(key, null);
  self.raise({ type: 'sources.changed' });
}

function readPodsOfNode(self: PodWorkerSelf): void {
  const { state } = self;
  const key = sourceKey(podsOfNode);
  if (state.open.has(key) || state.sources.has(key)) return;
  state.open.add(key);
  const { metadata, spec } = state.pod;
  const fieldSelector = `spec.nodeName=${spec.nodeName}`;
  const list = { resource: 'pods', namespace: metadata.namespace ?? 'default', fieldSelector, resourceVersion: '0' };
  listObjects(self, state.input.place.apiserver, list, { note: { about: 'source', source: podsOfNode }, retries: 2 });
}

/** Returns whether all objects for the volumes were read. */
export function areSourcesRead({ state }: PodWorkerSelf): boolean {
  const refs = [...volumeSources(state.pod), ...storageSources(state.sources, state.input.place.node)];
  const isRead = refs.every((ref) => state.sources.has(sourceKey(ref)));
  return isRead && !state.open.has(sourceKey(podsOfNode));
}

/** Builds the volumes from the objects read so far. The next attempt reads them again. */
export function mountVolumes(self: PodWorkerSelf): void {
  const { state } = self;
  const result = makeVolumes(state.pod, state.input.place, state.sources);
  const { sources } = state;
  if (hasChangingFiles(self)) state.mounted = sources;
  state.sources = new Map();
  if ('failure' in result) {
    state.failure = result.failure.message;
    self.raise({ type: 'volumes.failed' });
    return;
  }
  state.volumes = result.volumes;
  if (awaitAttachment(self, sources)) self.raise({ type: 'volumes.awaited' });
  else completeMount(self);
}

/** Goes on with the pod: all its volumes are mounted. */
export function completeMount(self: PodWorkerSelf): void {
  const { state } = self;
  state.mountTries = 0;
  // As the kubelet's SyncPod, which starts the probes of a pod between its volumes and its sandbox.
  state.probedSince ??= self.monotonic();
  self.raise({ type: 'volumes.ready' });
}

/** Records an event with the reason why the volumes cannot be mounted. */
export function recordMountFailure(self: PodWorkerSelf): void {
  const { state } = self;
  state.mountTries += 1;
  recordPodEvent(self, 'Warning', 'FailedMount', state.failure ?? '');
}

/** Returns the ms until the next attempt: 500 ms, doubled up to 2 min 2 s, as kubelet's exponentialBackOff. */
export function mountBackOffMs({ state }: PodWorkerSelf): number {
  return Math.min(500 * 2 ** (state.mountTries - 1), 122_000);
}

/** Returns whether the pod can get an address: the node's own, or one of the pod network. */
export function hasNetwork({ state }: PodWorkerSelf): boolean {
  return state.pod.spec.hostNetwork === true || state.network.status;
}

/** Records an event if the pod has to wait for the network. */
export function recordNetworkNotReady(self: PodWorkerSelf): void {
  if (hasNetwork(self)) return;
  const { reason, message } = self.state.network;
  const reasonText = `container runtime network not ready: NetworkReady=false reason:${reason} message:${message}`;
  recordPodEvent(self, 'Warning', 'NetworkNotReady', `network is not ready: ${reasonText}`);
}

/** Requests a sandbox from the runtime: the pause container and the pod's address. */
export function runSandbox(self: PodWorkerSelf): void {
  const { state } = self;
  const { metadata, spec } = state.pod;
  const { place } = state.input;
  // A sandbox that started after its request had timed out still occupies the pod's address on the node.
  for (const sandboxId of state.sandboxIds) {
    if (sandboxId !== state.sandbox?.sandboxId) removeSandbox(self, sandboxId);
  }
  const { names, warnings } = podNames(state.pod, place.dns);
  for (const warning of warnings) recordPodEvent(self, 'Warning', 'DNSConfigForming', warning);
  const body: SandboxRun['body'] = {
    podUid: metadata.uid ?? '',
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    attempt: state.attempt,
    hostNetwork: spec.hostNetwork === true,
    hostname: hostnameOf(state.pod, place.node, place.dns?.clusterDomain),
    ...(names !== undefined && { names }),
  };
  const inMemory = spec.volumes?.filter(({ emptyDir }) => emptyDir?.medium === 'Memory');
  if (inMemory?.length) body.memoryVolumes = inMemory.map(({ name }) => name);
  self.request<SandboxRun>(place.runtime, 'sandbox.run', body, runOptions);
}

/** Requests the removal of a sandbox, with all its containers. */
export function removeSandbox(self: PodWorkerSelf, sandboxId: string): void {
  const options = { retries: 3, note: { about: 'removal', sandboxId } } as const;
  self.request<SandboxRemove>(self.state.input.place.runtime, 'sandbox.remove', { sandboxId }, options);
}

/** Forgets a sandbox that was removed, or that the runtime refuses to remove. */
export function handleSandboxRemoved(
  { state }: PodWorkerSelf,
  event: WithNote<SandboxRemoved | CriRefused | RequestExpired, NoteAbout<'removal'>>,
): void {
  state.sandboxIds.delete(event.note.sandboxId);
}

/** Stores the new sandbox, and removes all earlier ones with their containers. */
export function handleSandboxReady(self: PodWorkerSelf, event: SandboxStarted): void {
  const { state } = self;
  const sandbox = event.body;
  state.sandbox = sandbox;
  state.attempt = sandbox.attempt + 1;
  state.podIP = sandbox.ip;
  for (const sandboxId of state.sandboxIds) {
    if (sandboxId === sandbox.sandboxId) continue;
    const { runtime } = state.input.place;
    self.forget(self.request<SandboxRemove>(runtime, 'sandbox.remove', { sandboxId }, { retries: 3 }));
  }
  state.sandboxIds = new Set([sandbox.sandboxId]);
}

/** Records an event with the reason why there is no sandbox. */
export function recordSandboxFailure(self: PodWorkerSelf, event: CriRefused | RequestExpired): void {
  const { state } = self;
  state.jitter = self.random();
  // The runtime cleans up what it has created for this attempt. The next attempt is another sandbox.
  state.attempt += 1;
  observePod(self);
  recordPodEvent(self, 'Warning', 'FailedCreatePodSandBox', `Failed to create pod sandbox: ${rpcError(event)}`);
}

/** Returns the ms until the next attempt: 10 to 15 s (kubelet's backOffPeriod, with a jitter of up to a half). */
export function retryMs({ state }: PodWorkerSelf): number {
  return 10_000 * (1 + state.jitter * 0.5);
}
