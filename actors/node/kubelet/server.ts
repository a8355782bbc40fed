/** The kubelet's server: requests from outside the node about its pods. */

import type { CriRefused, RuntimeStats, RuntimeUsage } from '../../../protocol/messages/cri.ts';
import type {
  ContainerFind,
  ContainerStats,
  ContainerUnfound,
  NodePods,
  NodePodsGiven,
  NodeStats,
  NodeStatsGiven,
} from '../../../protocol/messages/streaming.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import { containersOf } from '../pod/state.ts';
import { type KubeletSelf, type ManagedPod, workerContextOf } from './state.ts';

/** Forwards a request for a container to its pod's worker, which knows the container's state. */
export function findContainer(self: KubeletSelf, event: ContainerFind): void {
  const { namespace, pod, container, purpose } = event.body;
  const entry = findPod(self, namespace, pod);
  if (entry === undefined) {
    const message = purpose === 'log' ? `pod "${pod}" does not exist\n` : 'pod does not exist';
    self.reply<ContainerUnfound>(event, 'container.unfound', { code: 404, message });
  } else if (purpose === 'log' && !containersOf(entry.pod).some((one) => one.name === container)) {
    const message = `container "${container}" not found in pod "${pod}"\n`;
    self.reply<ContainerUnfound>(event, 'container.unfound', { code: 404, message });
  } else self.forward(event, entry.worker);
}

function findPod({ state }: KubeletSelf, namespace: string, name: string): ManagedPod | undefined {
  for (const entry of state.pods.values()) {
    const { metadata } = entry.pod;
    if (metadata.name === name && metadata.namespace === namespace) return entry;
  }
  return undefined;
}

/** Replies with the pods that the kubelet has from the API and from files. */
export function replyPods(self: KubeletSelf, event: NodePods): void {
  const pods = [...self.state.pods.values()].flatMap(({ pod, isVanished }) => (isVanished ? [] : pod));
  self.reply<NodePodsGiven>(event, 'node.pods-given', { pods });
}

/** Requests the resource usage of all containers from the runtime. */
export function requestStats(self: KubeletSelf, event: NodeStats): void {
  self.state.statsAskers.push(event);
  if (self.state.statsAskers.length > 1) return;
  self.request<RuntimeStats>(
    workerContextOf(self).runtime,
    'runtime.stats',
    {},
    { deadlineMs: 10_000, note: { about: 'stats' } },
  );
}

/** Replies with the resource usage of the pods. If the runtime does not answer, the list is empty. */
export function replyStats(self: KubeletSelf, event: RuntimeUsage | CriRefused | RequestExpired): void {
  const { state } = self;
  const usage = event.type === 'runtime.usage' ? event.body : { containers: [] };
  const byPod = new Map<string, ContainerStats[]>();
  for (const { podUid, name, startedAt, usedCpuMs, memoryBytes, containerId, cpu } of usage.containers) {
    const stats = byPod.get(podUid) ?? [];
    byPod.set(podUid, stats);
    stats.push({ name, startedAt, usedCpuMs, memoryBytes, containerId, ...(cpu !== undefined && { cpu }) });
  }
  const pods: NodeStatsGiven['body']['pods'][number][] = [];
  for (const [uid, { pod }] of state.pods) {
    const containers = byPod.get(uid);
    if (containers === undefined) continue;
    const { namespace = '', name } = pod.metadata;
    pods.push({ namespace, name, containers: inSpecOrder(containers, pod) });
  }
  const askers = state.statsAskers;
  state.statsAskers = [];
  const body = { at: self.now(), pods, ...(usage.cpu !== undefined && { cpu: usage.cpu }) };
  for (const requester of askers) self.reply<NodeStatsGiven>(requester, 'node.stats-given', body);
}

function inSpecOrder(stats: readonly ContainerStats[], pod: ManagedPod['pod']): ContainerStats[] {
  return containersOf(pod).flatMap(({ name, image = '' }) => {
    const found = stats.find((one) => one.name === name);
    return found === undefined ? [] : { ...found, image };
  });
}
