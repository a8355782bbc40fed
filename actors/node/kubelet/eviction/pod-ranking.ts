/** The order in which the kubelet evicts pods, by what the node is short of. */

import { podRequests } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ContainerUsage, FileSystem } from '../../../../protocol/messages/cri.ts';
import type { Pod } from '../../../../protocol/objects.ts';

/** A pod and the resources that its containers use. */
export interface PodUsage {
  pod: Pod;
  containers: readonly ContainerUsage[];
}

/** Compares two pods: below 0 if the first is evicted first. */
type Comparison = (a: PodUsage, b: PodUsage) => number;

/** Sorts pods by several comparisons. A later one counts only if all earlier ones find no difference. */
export function rankBy(pods: readonly PodUsage[], ...comparisons: readonly Comparison[]): PodUsage[] {
  return [...pods].sort((a, b) => {
    for (const compare of comparisons) {
      const difference = compare(a, b);
      if (difference !== 0) return difference;
    }
    return 0;
  });
}

/** Puts pods of a lower priority first. */
export function byPriority(a: PodUsage, b: PodUsage): number {
  return (a.pod.spec.priority ?? 0) - (b.pod.spec.priority ?? 0);
}

/** Puts pods that use more than they request first. Pods whose usage is unknown come before all others. */
export function byExcess(excessOf: (usage: PodUsage) => number): Comparison {
  return (a, b) => byKnowledge(a, b) ?? Number(excessOf(b) > 0) - Number(excessOf(a) > 0);
}

/** Puts pods that use the most first. Pods whose usage is unknown come before all others. */
export function byAmount(amountOf: (usage: PodUsage) => number): Comparison {
  return (a, b) => byKnowledge(a, b) ?? amountOf(b) - amountOf(a);
}

/** Compares two pods of which the usage of one is unknown. Returns undefined if both are known. */
function byKnowledge(a: PodUsage, b: PodUsage): number | undefined {
  const isKnown = a.containers.length > 0;
  const isOtherKnown = b.containers.length > 0;
  return isKnown && isOtherKnown ? undefined : Number(isKnown) - Number(isOtherKnown);
}

/** Returns how many bytes of memory a pod uses. */
export function memoryOf({ containers }: PodUsage): number {
  return containers.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
}

function memoryExcessOf(usage: PodUsage): number {
  return memoryOf(usage) - (podRequests(usage.pod).memory ?? 0);
}

/** Sorts pods for a node without memory: those above their requests, then by priority, then by how far they are above. */
export function rankForMemory(pods: readonly PodUsage[]): PodUsage[] {
  return rankBy(pods, byExcess(memoryExcessOf), byPriority, byAmount(memoryExcessOf));
}

/** Returns how many bytes a pod has on a file system. */
function diskOf({ containers }: PodUsage, fileSystem: FileSystem): number {
  const files = containers.flatMap((container) => container.files ?? []);
  return files.reduce((sum, { bytes, fileSystems }) => sum + (fileSystems.includes(fileSystem) ? bytes : 0), 0);
}

/** Returns a function that sorts pods for a full file system: as for memory. */
export function rankForDisk(fileSystem: FileSystem): (pods: readonly PodUsage[]) => PodUsage[] {
  const excessOf = (usage: PodUsage) => diskOf(usage, fileSystem) - (podRequests(usage.pod)['ephemeral-storage'] ?? 0);
  return (pods) => rankBy(pods, byExcess(excessOf), byPriority, byAmount(excessOf));
}

/** Sorts pods for a node without process IDs: by priority, then by the number of processes. */
export function rankForProcesses(pods: readonly PodUsage[]): PodUsage[] {
  const processesOf = ({ containers }: PodUsage) => containers.reduce((sum, { processes = 1 }) => sum + processes, 0);
  return rankBy(pods, byPriority, byAmount(processesOf));
}
