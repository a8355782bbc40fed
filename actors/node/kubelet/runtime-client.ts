/** The kubelet's client of the container runtime: existing containers, their changes, and image pulls. */

import { byteCount } from '../../../protocol/kubernetes/quantity.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type {
  ContainerChanged,
  CriRefused,
  ImagePull,
  ImagePulled,
  ProcessLimits,
  RuntimeChanged,
  RuntimeList,
  RuntimeListed,
  RuntimeWatch,
  SandboxChanged,
} from '../../../protocol/messages/cri.ts';
import type { ImageObtain, ImageObtained, NetworkChanged } from '../../../protocol/messages/pod-worker.ts';
import type { RequestExpired, StreamBroken } from '../../../protocol/messages/system.ts';
import { connectionBroke, rpcError } from '../pod/rpc-error.ts';
import { maxProcesses } from '../runtime/processes.ts';
import { diskThresholds } from './eviction/disk-thresholds.ts';
import { countOf, memoryShortageBytes, thresholdsOf } from './eviction/thresholds.ts';
import type { KubeletConfig } from './flags.ts';
import { reportFirstReadiness } from './heartbeat/node-writer.ts';
import { endPull as end, mayBegin, nextPull } from './image-pulls.ts';
import { podsMemoryBytes } from './node-status.ts';
import { type ExistingSandbox, type KubeletSelf, type PullNote, workerContextOf } from './state.ts';

/** Opens the stream of runtime changes before it requests the list, so that no change is missed. */
export function connectRuntime(self: KubeletSelf): void {
  const { state } = self;
  const { runtime } = workerContextOf(self);
  const { node, config } = state.input;
  const capacityBytes = byteCount(node.capacity.memory);
  const podsBytes = podsMemoryBytes(node, config);
  const threshold = {
    capacityBytes,
    podsBytes,
    thresholdBytes: memoryShortageBytes(config, capacityBytes, podsBytes),
    processes: processLimits(config, capacityBytes),
    disk: diskThresholds(node, config),
  };
  if (state.watch !== 0) self.closeStream(state.watch);
  state.watch = self.openStream<RuntimeWatch>(runtime, 'runtime.watch', threshold, { about: 'runtime' });
  self.request<RuntimeList>(runtime, 'runtime.list', {}, { deadlineMs: 10_000, note: { about: 'runtime' } });
}

/** Returns what the flags say about processes. By default they say nothing. */
function processLimits(config: KubeletConfig, capacityBytes: number): ProcessLimits {
  const capacity = maxProcesses(capacityBytes);
  const limits: ProcessLimits = {};
  if (config['pod-max-pids'] > 0) limits.perPod = config['pod-max-pids'];
  const reserved = byteCount(config['system-reserved'].pid ?? '0') + byteCount(config['kube-reserved'].pid ?? '0');
  if (reserved > 0) limits.reserved = reserved;
  const thresholds = thresholdsOf(config).filter(({ signal }) => signal === 'pid.available');
  if (thresholds.length > 0) limits.threshold = Math.max(...thresholds.map(({ amount }) => countOf(amount, capacity)));
  return limits;
}

/** Handles the runtime's list. Existing workers get their pod's part. The rest is kept for workers that start later. */
export function handleRuntimeList(self: KubeletSelf, event: RuntimeListed): void {
  const { state } = self;
  const { unlistedMs: _, ...runtime } = state.runtime;
  state.runtime = { ...runtime, state: 'up' };
  state.lostAt = undefined;
  state.found = groupByPod(event.body);
  for (const [uid, { worker }] of state.pods) {
    const body = state.found.get(uid) ?? { sandboxes: [], containers: [] };
    state.found.delete(uid);
    self.send<RuntimeListed>(worker, 'runtime.listed', body);
  }
  reportFirstReadiness(self);
  self.raise({ type: 'runtime.known' });
}

function groupByPod({ sandboxes, containers }: RuntimeListed['body']): Map<string, ExistingSandbox> {
  const found = new Map<string, ExistingSandbox>();
  const entryOf = (uid: string) => {
    return found.getOrInsertComputed(uid, () => ({ sandboxes: [], containers: [] }));
  };
  for (const sandbox of sandboxes) entryOf(sandbox.podUid).sandboxes.push(sandbox);
  for (const container of containers) entryOf(container.podUid).containers.push(container);
  return found;
}

/** Handles the runtime's conditions. Pods that wait for the network are notified. */
export function handleRuntimeConditions(self: KubeletSelf, event: RuntimeChanged): void {
  const { state } = self;
  const { version, network } = event.body;
  const wasUp = state.runtime.network?.status === true;
  state.runtime = { ...state.runtime, version, network };
  reportFirstReadiness(self);
  if (network.status === wasUp) return;
  for (const { worker } of state.pods.values()) self.send<NetworkChanged>(worker, 'network.changed', network);
}

/** A silent stream breaks 15 to 45 s after its server has stopped, depending on its last keep-alive. */
const meanSilenceMs = 30_000;

/** Records when the runtime stopped answering. */
export function handleRuntimeLost(self: KubeletSelf, event: { type: string }): void {
  const wasSilent = event.type === 'stream.broken' && (event as StreamBroken).body.reason === 'silent';
  self.state.lostAt ??= self.monotonic() - (wasSilent ? meanSilenceMs : 0);
}

/**
 * Forwards a container's change to its pod's worker, or keeps it until the pod has one. As in the kubelet's PLEG, the
 * creation of a container is not forwarded: its worker gets a reply, and repeats the request if the reply is lost.
 */
export function forwardContainer(self: KubeletSelf, event: ContainerChanged): void {
  const memory = self.state;
  const { podUid, containerId, state } = event.body;
  const entry = memory.pods.get(podUid);
  const found = memory.found.get(podUid);
  if (entry !== undefined) {
    if (state !== 'created') self.send<ContainerChanged>(entry.worker, 'container.changed', event.body);
  } else if (found !== undefined) {
    found.containers = [...found.containers.filter((one) => one.containerId !== containerId), event.body];
  }
}

/**
 * Forwards a sandbox's change to its pod's worker, or keeps it until the pod has one. A ready sandbox of an unknown pod
 * was requested by a worker that has ended since, or under an earlier kubelet.
 */
export function forwardSandbox(self: KubeletSelf, event: SandboxChanged): void {
  const { state } = self;
  const { podUid, sandboxId } = event.body;
  const entry = state.pods.get(podUid);
  const found = state.found.get(podUid);
  if (entry !== undefined) self.send<SandboxChanged>(entry.worker, 'sandbox.changed', event.body);
  else if (found !== undefined) {
    found.sandboxes = [...found.sandboxes.filter((one) => one.sandboxId !== sandboxId), event.body];
  } else if (event.body.state === 'ready') state.found.set(podUid, { sandboxes: [event.body], containers: [] });
}

/** Adds a pull to the queue. */
export function queuePull(self: KubeletSelf, event: ImageObtain): void {
  self.state.pulls.waiting.push({ question: event, image: event.body.image });
  startPulls(self);
}

function startPulls(self: KubeletSelf): void {
  const { state } = self;
  const { config } = state.input;
  const limit = config['serialize-image-pulls'] ? 1 : config['max-parallel-image-pulls'];
  for (;;) {
    const next = nextPull(state.pulls, limit, self.monotonic());
    if (next === undefined) return;
    if (!mayBegin(state.pulls, self.monotonic())) {
      end(state.pulls, next.number);
      const refusal = { code: 'ErrImagePull', message: 'pull QPS exceeded' };
      self.reply<CriRefused>(next.question, 'cri.refused', refusal);
      continue;
    }
    // A pull may take long. The request is repeated, so that a lost reply does not block all other pulls.
    const note: PullNote = { about: 'pull', pull: next.number };
    const options = { deadlineMs: 3_600_000, retries: 60, retryMs: 60_000, note };
    next.call = self.request<ImagePull>(workerContextOf(self).runtime, 'image.pull', next.question.body, options);
  }
}

/** Replies to the worker that requested a pull, and starts the next pull. */
export function endPull(self: KubeletSelf, event: WithNote<ImagePulled | CriRefused | RequestExpired, PullNote>): void {
  const pull = end(self.state.pulls, event.note.pull);
  if (pull !== undefined) {
    if (event.type === 'image.pulled') {
      const { imageId, sizeBytes } = event.body;
      const pullMs = self.monotonic() - pull.startedAt;
      self.reply<ImageObtained>(pull.question, 'image.obtained', { imageId, sizeBytes, pullMs });
    } else {
      const code = event.type === 'cri.refused' ? event.body.code : 'ErrImagePull';
      self.reply<CriRefused>(pull.question, 'cri.refused', { code, message: rpcError(event) });
    }
  }
  startPulls(self);
}

/** Fails the pulls under way when the connection to the runtime breaks, since no replies will come for them. */
export function failPulls(self: KubeletSelf, event: StreamBroken): void {
  if (event.body.reason !== 'closed') return;
  const { running } = self.state.pulls;
  for (const { call, question } of running.splice(0)) {
    self.forget(call);
    self.reply<CriRefused>(question, 'cri.refused', { code: 'ErrImagePull', message: connectionBroke });
  }
  startPulls(self);
}
