/** Holds servers with one thread, and the retries of their clients, against known results of queueing theory. */

import { expect, test } from 'vitest';
import { ServedWorld } from '../../outside/testing/served-world.ts';

/** A program that does one request after the other, ten in a second. */
const oneThread = { concurrency: 1, cpuMsPerRequest: 100, latencyMs: 0 };

test('a server with one thread takes three times its work at a load of 0.8 (M/D/1)', () => {
  const world = new ServedWorld();
  world.serve(world.startPods(1, oneThread));
  world.send('visitors', { client: 'go', ratePerSecond: 8, steady: false });
  world.engine.runFor(3_000_000);
  const { ok, meanMs } = world.results('visitors');
  expect(ok).toBeGreaterThan(23_000);
  expect(meanMs / 300).toBeGreaterThan(0.93);
  expect(meanMs / 300).toBeLessThan(1.07);
});

// It recovers only if the load of all tries is less than the server can do.
test.each([
  { load: 0.6, tries: 1, recovers: true },
  { load: 0.45, tries: 2, recovers: true },
  { load: 0.3, tries: 3, recovers: true },
  { load: 0.6, tries: 2, recovers: false },
  { load: 0.6, tries: 3, recovers: false },
])(
  'after an outage, a server with a load of $load where each request is tried $tries times recovers: $recovers',
  (given) => {
    const { load, tries, recovers } = given;
    const world = new ServedWorld();
    world.serve(world.startPods(1, oneThread));
    const client = { like: 'go', timeout: '1s', retries: tries - 1, backoff: '100ms' } as const;
    world.send('visitors', { client, ratePerSecond: 10 * load, steady: false });
    world.engine.runFor(30_000);
    expect(world.engine.pause('c.node.n1.pod.pod-0.container.web', 20_000)).toBe(true);
    world.engine.runFor(330_000);
    const { seconds } = world.report('visitors');
    const last = seconds.slice(-60);
    const ok = last.reduce((sum, one) => sum + one.ok, 0);
    const failed = last.reduce((sum, one) => sum + one.failed, 0);
    if (recovers) expect(ok / (ok + failed)).toBeGreaterThan(0.9);
    else expect(ok).toBe(0);
  },
);
