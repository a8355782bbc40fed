/** What the live page costs its cluster without a sequence diagram. The cluster is watched whether a page is open or not. */

import { once } from 'node:events';
import { WebSocket } from 'ws';
import { servePage } from '../cli/live/serve-page.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { startServer } from './https/live-server.ts';
import { type Figures, measure } from './shared/measure.ts';
import { type Size, startEmpty, startPods, startTraffic } from './whole-cluster.ts';

const variants = ['none', 'open'] as const;
type Variant = (typeof variants)[number];

const size: Size = { nodes: 100, pods: 3000 };
const ratePerSecond = 100;
const trafficMs = 30_000;
const rounds = 2;
const noFaults = { did: 'faults', faults: [] };

/**
 * Measures a cluster that starts its pods, and then serves requests: as a multiple of the time without a page. The
 * first run only warms the process up. The others are mirrored, so that a drift in the machine's speed cancels out.
 *
 * @throws Error where a page changes the run
 */
export async function measurePage(): Promise<Figures> {
  const small: Record<Variant, number> = { none: 0, open: 0 };
  const serving: Record<Variant, number> = { none: 0, open: 0 };
  const fingerprints = new Set<string>();
  await play('open');
  for (const variant of [...variants, ...variants.toReversed()]) {
    const played = await play(variant);
    small[variant] += played.smallSeconds;
    serving[variant] += played.servingSeconds;
    fingerprints.add(played.fingerprint);
  }
  if (fingerprints.size > 1) throw new Error('the page has changed the run');
  return {
    smallOpen: small.open / small.none,
    servingOpen: serving.open / serving.none,
    ...(await measureStarts()),
  };
}

async function play(variant: Variant) {
  const cluster = startEmpty(size);
  const close = await openPage(cluster, variant);
  const smallSeconds = measure(() => startPods(cluster, size)).wallSeconds;
  startTraffic(cluster, size, ratePerSecond);
  const servingSeconds = measure(() => cluster.engine.runFor(trafficMs)).wallSeconds;
  await close();
  return { smallSeconds, servingSeconds, fingerprint: cluster.engine.fingerprint() };
}

/** Measures `troupe up --nodes 1000` with a closed page, as a multiple of the time without one. */
async function measureStarts(): Promise<Figures> {
  const seconds = { none: 0, closed: 0 };
  for (let round = 0; round < rounds; round++) {
    for (const variant of ['none', 'closed'] as const) {
      const server = await startServer(1000, variant === 'none' ? ['--no-page'] : ['--page']);
      await server.stop();
      seconds[variant] += server.readySeconds;
    }
  }
  return { startClosed: seconds.closed / seconds.none };
}

/** Serves a page, and opens it. Returns a function that ends both. */
async function openPage(cluster: Cluster, variant: Variant): Promise<() => Promise<void>> {
  if (variant === 'none') return async () => {};
  // A run in virtual time has no clock that a page could show.
  Object.defineProperty(cluster.engine, 'time', { value: { pace: { speed: 1, isPaused: false } } });
  const page = await servePage(cluster, { port: 0, host: '127.0.0.1', isReadOnly: false }, () => noFaults);
  const { host, origin, hash } = new URL(page.url);
  const socket = new WebSocket(`ws://${host}/`, `troupe.${hash.slice(1)}`, { origin });
  // The page is open once it is told the clock.
  for (let isOpen = false; !isOpen;) {
    const [data] = await once(socket, 'message');
    isOpen = (JSON.parse(String(data)) as { is: string }).is === 'clock';
  }
  return async () => {
    socket.terminate();
    await page.close();
  };
}
