/** Tests of what clients see of a Service without endpoints, and of an address that a pod has left. */

import { expect, test } from 'vitest';
import type { TrafficInput } from '../../../protocol/messages/traffic.ts';
import { ServedWorld } from '../../outside/testing/served-world.ts';

const visitors = { client: 'python-requests', ratePerSecond: 25, timeoutMs: 2000 } satisfies Partial<TrafficInput>;

function failuresOf(world: ServedWorld): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { failures } of world.report('visitors').seconds)
    for (const [kind, count] of Object.entries(failures ?? {})) counts[kind] = (counts[kind] ?? 0) + count;
  return counts;
}

test('a Service without endpoints refuses a client six times, then once a second, and its other requests time out', () => {
  const world = new ServedWorld();
  world.serve([]);
  world.send('visitors', visitors);
  world.engine.runFor(20_500);
  expect(failuresOf(world)).toEqual({ refused: 6 + 20, timeout: expect.toSatisfy((count) => count > 430) });
});

test('clients with an address each are all refused', () => {
  const world = new ServedWorld();
  world.serve([]);
  world.send('visitors', { ...visitors, clients: 25 });
  world.engine.runFor(20_000);
  expect(Object.keys(failuresOf(world))).toEqual(['refused']);
});

test('a SYN that got no answer reaches an endpoint that comes before its client gives up', () => {
  const world = new ServedWorld();
  const endpoints = world.startPods(1);
  world.serve([]);
  world.send('visitors', { ...visitors, timeoutMs: 10_000 });
  world.engine.runFor(3500);
  world.serve(endpoints);
  world.engine.runFor(15_000);
  expect(failuresOf(world)).toEqual({ refused: 6 + 3 });
});

test('the address of a pod on another node is silent after it has left, until ARP fails', () => {
  const world = new ServedWorld(2);
  world.serve(world.startPods(1));
  const [{ sandboxId }] = world.requestRuntime('runtime.list', {}, 'n2').body.sandboxes;
  world.requestRuntime('sandbox.stop', { sandboxId }, 'n2');
  world.engine.runFor(1000);
  world.send('visitors', { ...visitors, ratePerSecond: 0.5, timeoutMs: 4500 });
  world.engine.runFor(10_000);
  expect(Object.keys(failuresOf(world))).toEqual(['timeout']);
  world.engine.runFor(60_000);
  const before = failuresOf(world);
  world.engine.runFor(40_000);
  // The SYNs of clients that have given up take no ICMP errors from the others.
  expect(failuresOf(world)).toEqual({ ...before, unreachable: (before.unreachable ?? 0) + 20 });
});
