/** The weights and limits by which Linux shares the processor of a node among pods, as Kubernetes and runc set them. */

/** The shares of a pod or container without a request. */
const sharesMin = 2;
const sharesMax = 262_144;

/** Returns the CPU shares of a request (`MilliCPUToShares`). */
export function sharesOfRequest(milli: number): number {
  return Math.min(sharesMax, Math.max(sharesMin, Math.floor((milli * 1024) / 1000)));
}

/** Returns the weight of a control group that the kubelet sets: for a pod, a QoS class, or all pods (`getCPUWeight`). */
export function podWeight(requestMilli: number): number {
  return 1 + Math.floor(((sharesOfRequest(requestMilli) - sharesMin) * 9999) / (sharesMax - sharesMin));
}

/**
 * Returns the weight that the runtime gives to a container, which counts among the containers of its pod (runc from
 * 1.3.2, `ConvertCPUSharesToCgroupV2Value`).
 */
export function containerWeight(requestMilli: number): number {
  const shares = sharesOfRequest(requestMilli);
  if (shares === sharesMin) return 1;
  if (shares === sharesMax) return 10_000;
  const log = Math.log2(shares);
  return Math.ceil(10 ** ((log * log + 125 * log) / 612 - 7 / 34));
}

/** Returns the ms of processor time that a limit allows in each period of 100 ms (`MilliCPUToQuota`). */
export function quotaOfLimit(milli: number): number {
  return Math.max(1, milli / 10);
}

/** Returns what the file `cpu.max` of a cgroup says about a limit. */
export function cpuMaxText(milli: number | undefined): string {
  return `${milli ? Math.round(quotaOfLimit(milli) * 1000) : 'max'} 100000`;
}

/** Returns what the file `memory.max` says about a limit. The kernel counts whole pages. */
export function memoryMaxText(bytes: number | undefined): string {
  return bytes ? `${bytes - (bytes % 4096)}` : 'max';
}
