/** The cost of the flight recorder: the CPU time of a live cluster with it, as a multiple of the same cluster without. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { delay, usedSeconds } from './nats/host-process.ts';
import { LiveShop, type ShopSize } from './nats/live-shop.ts';
import type { Figures } from './shared/measure.ts';

/** The clusters, with the requests that each gets per second. */
export const flightCases: Readonly<Record<string, ShopSize & { readonly rate: number }>> = {
  small: { hosts: 0, nodes: 3, pods: 6, rate: 0 },
  quiet: { hosts: 0, nodes: 100, pods: 300, rate: 0 },
  'quiet-hosts': { hosts: 2, nodes: 50, pods: 150, rate: 0 },
  traffic: { hosts: 2, nodes: 50, pods: 150, rate: 200 },
  busy: { hosts: 0, nodes: 50, pods: 150, rate: 1000 },
};

/** The warm-up, in seconds. */
const settleSeconds = 60;
/** A quiet host saves the states of all actors about once an hour, so only a longer run includes that. */
const measuredSeconds = 240;

/** Runs both clusters side by side, so that other load on the machine affects both equally. */
export async function measureFlightRecorder(name: string, seconds = measuredSeconds): Promise<Figures> {
  const size = flightCases[name];
  if (size === undefined) throw new Error(`the cases are ${Object.keys(flightCases).join(', ')}`);
  const plain = new LiveShop();
  const recorded = new LiveShop();
  try {
    await Promise.all([plain.start(size), recorded.start({ ...size, options: ['--flight-recorder', '10m'] })]);
    if (size.rate > 0) await Promise.all([plain, recorded].map((shop) => shop.startTraffic(size.rate)));
    await delay(settleSeconds);
    const read = (): [number, number, number] => [cpuOf(plain), cpuOf(recorded), bytesOf(recorded)];
    const before = read();
    await delay(seconds);
    const [without = 0, withIt = 0, bytes = 0] = read().map((figure, i) => (figure - (before[i] ?? 0)) / seconds);
    const failedShare = Math.max(plain.failedShare, recorded.failedShare);
    return { cores: without, multiple: withIt / without, mibPerMinute: (bytes * 60) / 2 ** 20, failedShare };
  } finally {
    await Promise.all([plain.stop(), recorded.stop()]);
  }
}

function cpuOf({ hosts }: LiveShop): number {
  return hosts.reduce((sum, { pid }) => sum + usedSeconds(pid), 0);
}

function bytesOf({ folder }: LiveShop): number {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.troupe'));
  return names.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
}
