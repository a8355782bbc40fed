/** The CPU and memory that the containers on a hollow node report: what their descriptions or KWOK's annotations say. */

import { kwokAnnotations } from '../../../protocol/kubernetes/kwok.ts';
import { byteCount, cpuMilli, isQuantity } from '../../../protocol/kubernetes/quantity.ts';
import type { ContainerStats, NodeStats, NodeStatsGiven } from '../../../protocol/messages/streaming.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { baseMemoryBytes } from '../../programs/process-plan.ts';
import { containerResources } from '../pod/container-worker/config/container-config.ts';
import { reportField } from './omissions.ts';
import type { HollowContainer, HollowPod, HollowSelf } from './state.ts';

/** What a container uses, with its steady load in millicores. */
interface Reading {
  readonly stats: ContainerStats;
  readonly idleMilli: number;
}

/** Replies with the usage of all running containers. They do not compete for the node, and the run says where they would. */
export function replyStats(self: HollowSelf, event: NodeStats): void {
  const pods: NodeStatsGiven['body']['pods'][number][] = [];
  let allMilli = 0;
  let allBytes = 0;
  for (const played of self.state.pods?.byUid.values() ?? []) {
    if (played.holds === undefined) continue;
    const readings = played.containers.flatMap((container) => readUsage(self, played, container) ?? []);
    for (const { stats, idleMilli } of readings) {
      allMilli += idleMilli;
      allBytes += stats.memoryBytes;
    }
    const { namespace = '', name } = played.pod.metadata;
    if (readings.length > 0) pods.push({ namespace, name, containers: readings.map(({ stats }) => stats) });
  }
  const { cpu, memory } = self.state.input.node.capacity;
  if (allMilli > cpuMilli(cpu) || allBytes > byteCount(memory)) reportField(self, 'overload');
  self.reply<NodeStatsGiven>(event, 'node.stats-given', { at: self.now(), pods });
}

function readUsage(self: HollowSelf, played: HollowPod, container: HollowContainer): Reading | undefined {
  const { spec, status, startMs, times } = container;
  if (times === undefined) return undefined;
  const { program, workMs } = times;
  const { cpuLimitMilli = Number.POSITIVE_INFINITY, memoryLimitBytes } = containerResources(spec, played.spec);
  const annotated = (key: string, read: (text: string) => number) => {
    const text = played.pod.metadata.annotations?.[key];
    if (text !== undefined && !isQuantity(text)) reportField(self, `${key}=${text}`);
    return text !== undefined && isQuantity(text) ? read(text) : undefined;
  };
  const nowMs = self.monotonic();
  const idleMilli = Math.min(annotated(kwokAnnotations.cpu, cpuMilli) ?? program.idleCpuMilli ?? 1, cpuLimitMilli);
  const grownBytes = ((program.memoryGrowthBytesPerSecond ?? 0) * (nowMs - startMs)) / 1000;
  const memoryBytes =
    annotated(kwokAnnotations.memory, byteCount) ?? Math.round(baseMemoryBytes(program, memoryLimitBytes) + grownBytes);
  if (memoryBytes > (memoryLimitBytes ?? memoryBytes)) reportField(self, 'limits.memory');
  const last = container.usage ?? { atMs: startMs, usedMs: 0 };
  const workedMs = (atMs: number) => Math.min(workMs, ((atMs - startMs) * Math.min(1000, cpuLimitMilli)) / 1000);
  const seconds = (nowMs - last.atMs) / 1000;
  const wantedMs = idleMilli * seconds + workedMs(nowMs) - workedMs(last.atMs);
  const usedMs = last.usedMs + (seconds > 0 ? Math.min(wantedMs, cpuLimitMilli * seconds) : 0);
  container.usage = { atMs: nowMs, usedMs };
  const startedAt = fromRfc3339(status.state?.running?.startedAt ?? '');
  return { stats: { name: spec.name, image: status.image, startedAt, usedCpuMs: usedMs, memoryBytes }, idleMilli };
}
