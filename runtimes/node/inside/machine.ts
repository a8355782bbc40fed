/** The node as `node:os` and `node:v8` describe it. What a process uses of it is not measured, so those figures are fixed. */

import type { Internal } from './internals.ts';
import { setup } from './kernel.ts';
import { clock } from './loop.ts';

const mib = 2 ** 20;
export const fixedMemory = { rss: 64 * mib, heapTotal: 32 * mib, heapUsed: 16 * mib, external: mib, arrayBuffers: mib };

export function freeMemory(): number {
  return (setup.memoryLimitBytes || setup.memoryBytes) - fixedMemory.rss;
}

/** The official images of Node have a user `node`. */
function userName(): string {
  return setup.user.uid === 0 ? 'root' : 'node';
}

export function homeOfUser(): string {
  return setup.user.uid === 0 ? '/root' : '/home/node';
}

/** Replaces the binding `os`. */
export function osCalls(): object {
  const { hostname, ip, user, cores, coresMax, memoryBytes, kernelRelease, uptimeMs } = setup;
  const uptime = () => uptimeMs + clock.read();
  const cpu = () => ['simulated', 2500, 0, 0, 0, Math.floor(uptime()), 0];
  const mac = ['0a', '58', ...ip.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
  return {
    getHostname: () => hostname,
    getOSInformation: () => ['Linux', '#1 SMP', kernelRelease, 'x86_64'],
    getUptime: () => Math.floor(uptime() / 10) / 100,
    getLoadAvg: () => {},
    getTotalMem: () => memoryBytes,
    getFreeMem: () => memoryBytes - fixedMemory.rss,
    getCPUs: () => Array.from({ length: cores }, cpu).flat(),
    getAvailableParallelism: () => coresMax,
    getInterfaceAddresses: () => [
      ...['lo', '127.0.0.1', '255.0.0.0', 'IPv4', '00:00:00:00:00:00', true, -1],
      ...['eth0', ip, '255.255.255.0', 'IPv4', mac, false, -1],
    ],
    getHomeDirectory: () => process.env.HOME ?? homeOfUser(),
    getUserInfo: () => ({
      uid: user.uid,
      gid: user.gid,
      username: userName(),
      homedir: homeOfUser(),
      shell: '/bin/bash',
    }),
    getPriority: () => 0,
  };
}

/** Replaces the statistics of the binding `v8`. */
export function v8Calls(native: Internal): object {
  const { heapStatisticsBuffer: heap } = native;
  heap.fill(0);
  heap[native.kTotalHeapSizeIndex] = fixedMemory.heapTotal;
  heap[native.kUsedHeapSizeIndex] = fixedMemory.heapUsed;
  heap[native.kHeapSizeLimitIndex] = 2048 * mib;
  heap[native.kTotalAvailableSize] = 2048 * mib - fixedMemory.heapUsed;
  native.heapSpaceStatisticsBuffer.fill(0);
  native.heapCodeStatisticsBuffer.fill(0);
  const nothing = () => {};
  return {
    updateHeapStatisticsBuffer: nothing,
    updateHeapSpaceStatisticsBuffer: nothing,
    updateHeapCodeStatisticsBuffer: nothing,
  };
}
