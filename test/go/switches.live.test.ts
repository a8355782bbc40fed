/** Goroutines switch after unlocks and system calls: now and then in every run, and often during the fault `interleave`. */

import { beforeAll, describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { beginFaultIn } from '../fault-words.ts';
import type { TestCluster } from '../test-cluster.ts';
import { hasGo } from './has-go.ts';
import { buildProbe, finish, run, start, startCluster } from './probe-cluster.ts';

function startUntilCreated(cluster: TestCluster, ...command: string[]): void {
  const containers = () => cluster.engine.actors('*.node.*.pod.*.container.main').length;
  const before = containers();
  start(cluster, command);
  cluster.engine.runUntil(() => containers() > before);
}

describe.skipIf(!hasGo)('the goroutines of a Go program', { timeout: 300_000 }, () => {
  beforeAll(buildProbe, 900_000);

  test.each([
    ['Unlock', true],
    ['RUnlock', true],
    ['call', true],
    ['none', false],
  ])('lose an update across %s without any fault: %s', (between, isLost) => {
    const cluster = startCluster({ nodes: 1 });
    const losses = Array.from({ length: 12 }, () => Number(run(cluster, ['gap', between])[0]));
    expect(losses.some((count) => count > 0)).toBe(isLost);
    expect(Math.max(...losses)).toBeLessThan(20);
  });

  test('are held for long only during the fault, and never for longer than it says', () => {
    const cluster = startCluster({ nodes: 1 });
    startUntilCreated(cluster, 'stall');
    cluster.advance(6000);
    const fault = beginFaultIn(cluster, 'interleave pod/stall --by 100ms');
    cluster.advance(4000);
    fault.end();
    const [before, during, after] = finish(cluster, 'stall').map(Number);
    expect([before, after].map((ms) => Number(ms) <= 2)).toEqual([true, true]);
    expect(during).toBeGreaterThan(20);
    expect(during).toBeLessThanOrEqual(100);
  });

  test('miss no answer of the network, and are not preempted while they are pinned to their processor', () => {
    const cluster = startCluster({ nodes: 1 });
    start(cluster, ['mirror']);
    cluster.advance(10_000);
    startUntilCreated(cluster, 'dial', `${cluster.get<Pod>('pods', 'mirror').status?.podIP}:80`);
    beginFaultIn(cluster, 'interleave pod/dial --by 100ms');
    expect(finish(cluster, 'dial')).toEqual(['0']);
  });
});
