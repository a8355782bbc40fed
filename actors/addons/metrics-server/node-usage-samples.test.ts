/** The usage between two samples, whatever the clocks have done meanwhile. */

import { expect, test } from 'vitest';
import { addUsageSample, podUsage } from './node-usage-samples.ts';

const pod = { namespace: 'default', name: 'web' };
const sample = (at: number, usedCpuMs: number) => ({
  at,
  pods: [{ ...pod, containers: [{ name: 'app', startedAt: 0, usedCpuMs, memoryBytes: 1 }] }],
});

test.each([
  ['no clock jumps', 0, 0, 1],
  ['a live cluster skips 45 s', 45_000, 45_000, 1],
  ["the server's clock jumps", 0, 45_000, 1],
  ["the node's clock jumps, which misleads the real server too", 45_000, 0, 0.25],
])('a container that uses a core, while %s', (_, nodeJumpMs, serverJumpMs, cores) => {
  const first = addUsageSample(undefined, sample(0, 0), { nowMs: 0, monotonicMs: 0 });
  const arrival = { nowMs: 15_000 + serverJumpMs, monotonicMs: 15_000 };
  const both = addUsageSample(first, sample(15_000 + nodeJumpMs, 15_000), arrival);
  expect(podUsage(both, pod)?.containers[0]?.cpuNano).toBe(cores * 1e9);
});
