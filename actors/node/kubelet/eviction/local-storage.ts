/** The limits of what pods may have on disk. Nothing stops their writes, but the kubelet evicts a pod that exceeds one. */

import { sumPodResources } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { byteCount, canonicalQuantity, formatQuantity, wholeValue } from '../../../../protocol/kubernetes/quantity.ts';
import type { ContainerUsage, ExceededLimit } from '../../../../protocol/messages/cri.ts';
import type { KubeletSelf } from '../state.ts';
import type { PodUsage } from './pod-ranking.ts';

/** The kubelet measures the volumes of a pod at random intervals of 1 to 2 minutes. */
const shortestIntervalMs = 60_000;
const longestIntervalMs = 120_000;

/** Returns the ms until the next measurement, seen from a random moment: longer intervals contain more moments. */
function msUntilMeasured(self: KubeletSelf): number {
  const least = shortestIntervalMs ** 2;
  const most = longestIntervalMs ** 2;
  const intervalMs = Math.sqrt(least + self.random() * (most - least));
  return self.random() * intervalMs;
}

/** Stores which pods exceed a limit, and when the kubelet will have measured their volumes. */
export function recordExceeding(self: KubeletSelf, exceeding: readonly ExceededLimit[]): void {
  const { eviction } = self.state;
  const before = eviction.exceeding;
  eviction.exceeding = new Map();
  for (const { podUid, isVolume } of exceeding) {
    const known = before.get(podUid) ?? eviction.exceeding.get(podUid) ?? Number.POSITIVE_INFINITY;
    const isNew = isVolume && known === Number.POSITIVE_INFINITY;
    eviction.exceeding.set(podUid, isNew ? self.monotonic() + msUntilMeasured(self) : known);
  }
}

/** Returns why a pod is evicted for what it has on disk, in the kubelet's words; undefined if it keeps to its limits. */
export function exceededLimit({ pod, containers }: PodUsage, areVolumesMeasured: boolean): string | undefined {
  if (containers.length === 0) return undefined;
  const { spec } = pod;
  for (const { name, emptyDir } of spec.volumes ?? []) {
    const limit = emptyDir?.sizeLimit;
    if (limit === undefined || byteCount(limit) <= 0 || !areVolumesMeasured) continue;
    const used = sizeOf(containers, (place) => place === `volume/${name}`);
    if (used > byteCount(limit)) {
      return `Usage of EmptyDir volume "${name}" exceeds the limit "${canonicalQuantity(limit)}". `;
    }
  }
  const ofPod = sumPodResources(spec, 'limits')['ephemeral-storage'];
  const isCounted = (place: string) => isOfContainer(place) || (areVolumesMeasured && place.startsWith('volume/'));
  if (ofPod !== undefined && sizeOf(containers, isCounted) > wholeValue(ofPod)) {
    return `Pod ephemeral local storage usage exceeds the total limit of containers ${formatQuantity(ofPod)}. `;
  }
  for (const { name, resources } of spec.containers) {
    const limit = resources?.limits?.['ephemeral-storage'];
    if (limit === undefined || byteCount(limit) === 0) continue;
    const own = containers.filter((container) => container.name === name);
    if (sizeOf(own, isOfContainer) > byteCount(limit)) {
      return `Container ${name} exceeded its local ephemeral storage limit "${canonicalQuantity(limit)}". `;
    }
  }
  return undefined;
}

function isOfContainer(place: string): boolean {
  return place === 'layer' || place === 'log';
}

/** Sums the files that fill the node's own disk. */
function sizeOf(containers: readonly ContainerUsage[], isCounted: (place: string) => boolean): number {
  let sum = 0;
  for (const { files = [] } of containers) {
    for (const { place, bytes, fileSystems } of files) {
      if (isCounted(place) && fileSystems.includes('nodefs')) sum += bytes;
    }
  }
  return sum;
}
