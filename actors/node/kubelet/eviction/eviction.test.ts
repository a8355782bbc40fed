/** Tests of a node that runs short of something: its conditions, the pods it refuses, and the pods it evicts. */

import { expect, test } from 'vitest';
import { testActor } from '../../../../engine/actor-test-kit.ts';
import type { ContainerUsage } from '../../../../protocol/messages/cri.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { kubelet } from '../actor.ts';
import { KubeletTest, workerOf } from '../testing/kubelet-test.ts';
import { address, inputOf, podOf, sizedPod } from '../testing/samples.ts';

const mebibyte = 2 ** 20;

function usageOf({ metadata }: Pod, mebibytes: number, processes = 1): ContainerUsage {
  const { name, uid = '' } = metadata;
  const memoryBytes = mebibytes * mebibyte;
  return {
    containerId: name,
    podUid: uid,
    name: 'main',
    cpuMilli: 1,
    startedAt: 0,
    usedCpuMs: 0,
    memoryBytes,
    processes,
  };
}

/** Returns a node with a pod within its request, a pod far over its request, and a pod without a request. */
function crowdedNode(flags: Record<string, unknown> = {}, greedySpec: Partial<Pod['spec']> = {}) {
  const one = new KubeletTest(testActor(kubelet, { address, input: inputOf({}, flags) })).start();
  const modest = sizedPod('modest', { memory: '3Gi' });
  const greedy = sizedPod('greedy', { memory: '1Gi' }, greedySpec);
  const careless = podOf('careless');
  one.add(modest, greedy, careless);
  one.usage = [usageOf(modest, 2900), usageOf(greedy, 4000), usageOf(careless, 1000)];
  return { one: one.forget(), modest, greedy, careless };
}

const ended = (one: KubeletTest) =>
  one.workerMessages.filter(({ type }) => type === 'pod.terminate').map(({ to }) => to);

/** Sets how much memory is left. As the runtime does, it tells the kubelet once when that gets short. */
function leave(one: KubeletTest, mebibytes: number, isTold = mebibytes < 100): void {
  const available = mebibytes * mebibyte;
  one.observations = { 'memory.available': { available, capacity: 8192 * mebibyte } };
  if (isTold) one.sendRuntimeEvent('memory.pressured', { availableBytes: available });
}

test('evicts the pod that exceeds its request most, with a grace period of one second', () => {
  const { one, greedy } = crowdedNode();
  leave(one, 80);
  one.advance(9_900);
  expect(one.workerMessages).toEqual([]);
  // The kubelet looks every 10 s.
  one.advance(100);
  expect(one.workerMessages).toMatchObject([
    { to: workerOf(greedy), type: 'pod.terminate', body: { graceSeconds: 1, status: { reason: 'Evicted' } } },
  ]);
  expect(one.events).toEqual([
    'Warning EvictionThresholdMet: Attempting to reclaim memory',
    'Warning Evicted: The node was low on resource: memory. Threshold quantity: 100Mi, available: 80Mi. ' +
      'Container main was using 4000Mi, request is 1Gi, has larger consumption of memory. ',
  ]);
  const [event] = one.eventRequests.filter(({ body }) => body.object?.reason === 'Evicted');
  expect(event?.body.object.metadata.annotations).toEqual({
    offending_containers: 'main',
    offending_containers_usage: '4000Mi',
    starved_resource: 'memory',
  });
});

test('looks again as soon as the evicted pod is gone, and evicts the next only if memory is still short', () => {
  const { one, greedy, careless } = crowdedNode();
  leave(one, 80);
  one.advance(10_000);
  one.advance(5_000);
  expect(ended(one)).toEqual([workerOf(greedy)]);
  one.stopPod(greedy);
  one.advance(1_000);
  expect(ended(one)).toEqual([workerOf(greedy), workerOf(careless)]);
  one.stopPod(careless);
  leave(one, 5000);
  one.advance(60_000);
  expect(ended(one)).toHaveLength(2);
});

test('waits 40 s for a pod that does not end, and then evicts one again', () => {
  const { one, greedy } = crowdedNode();
  leave(one, 80);
  one.advance(49_000);
  expect(ended(one)).toEqual([workerOf(greedy)]);
  one.advance(1_000);
  expect(ended(one)).toHaveLength(2);
});

test('evicts nothing while the available memory equals the threshold', () => {
  const { one } = crowdedNode();
  leave(one, 100, true);
  one.advance(20_000);
  expect(one.workerMessages).toEqual([]);
});

test('evicts nothing if memory was short only between two looks', () => {
  const { one } = crowdedNode();
  leave(one, 80);
  one.advance(5_000);
  leave(one, 4000);
  one.advance(60_000);
  expect(one.workerMessages).toEqual([]);
  expect(one.condition('MemoryPressure')?.status).toBe('False');
});

test('shows MemoryPressure until there was enough memory for 5 min, and refuses BestEffort pods meanwhile', () => {
  const { one, greedy } = crowdedNode();
  leave(one, 80);
  one.advance(21_000);
  expect(one.condition('MemoryPressure')).toMatchObject({ status: 'True', reason: 'KubeletHasInsufficientMemory' });
  expect(one.events).toContain('Normal NodeHasInsufficientMemory: Node n1 status is now: NodeHasInsufficientMemory');
  one.stopPod(greedy);
  leave(one, 4000);
  one.add(podOf('late'), sizedPod('solid', { memory: '1Gi' }));
  expect(one.workers.get('late')?.rejection).toEqual({
    reason: 'Evicted',
    message: 'The node had condition: [MemoryPressure]. ',
  });
  expect(one.workers.get('solid')?.rejection).toBeUndefined();
  one.advance(285_000);
  expect(one.condition('MemoryPressure')?.status).toBe('True');
  one.advance(30_000);
  expect(one.condition('MemoryPressure')).toMatchObject({ status: 'False', reason: 'KubeletHasSufficientMemory' });
  one.add(podOf('later'));
  expect(one.workers.get('later')?.rejection).toBeUndefined();
});

test('does not prolong the pressure when the clock is set back', () => {
  const actor = testActor(kubelet, { address, input: inputOf() });
  const one = new KubeletTest(actor).start();
  leave(one, 80);
  one.advance(10_000);
  leave(one, 4000);
  one.advance(60_000);
  actor.engine.setClock('machine', { offsetMs: -3_600_000 });
  one.advance(270_000);
  expect(one.condition('MemoryPressure')?.status).toBe('False');
});

test('does not look at a node that has enough of everything', () => {
  const { one } = crowdedNode();
  leave(one, 4000);
  const actor = one.actor as unknown as { take(): { type: string }[]; advance(ms: number): void };
  actor.advance(100_000);
  expect(actor.take().filter(({ type }) => type === 'runtime.stats')).toEqual([]);
});

test('evicts for a soft threshold after its grace period, and leaves the pod its time to end', () => {
  const soft = {
    'eviction-soft': { 'memory.available': '1Gi' },
    'eviction-soft-grace-period': { 'memory.available': '1m' },
    'eviction-max-pod-grace-period': 60,
  };
  const { one, greedy } = crowdedNode(soft, { terminationGracePeriodSeconds: 45 });
  leave(one, 900, true);
  one.advance(21_000);
  // The condition does not wait for the grace period.
  expect(one.condition('MemoryPressure')?.status).toBe('True');
  one.advance(48_000);
  expect(ended(one)).toEqual([]);
  one.advance(1_000);
  expect(one.workerMessages).toMatchObject([{ to: workerOf(greedy), body: { graceSeconds: 45 } }]);
});

test('goes on until the minimum is reclaimed', () => {
  const { one, greedy, careless } = crowdedNode({ 'eviction-minimum-reclaim': { 'memory.available': '500Mi' } });
  leave(one, 80);
  one.advance(10_000);
  one.stopPod(greedy);
  leave(one, 599);
  one.advance(1_000);
  expect(ended(one)).toEqual([workerOf(greedy), workerOf(careless)]);
  one.stopPod(careless);
  leave(one, 600);
  one.advance(30_000);
  expect(ended(one)).toHaveLength(2);
});

test('evicts for process IDs by priority, then by the number of processes', () => {
  const one = new KubeletTest(
    testActor(kubelet, { address, input: inputOf({}, { 'eviction-hard': { 'pid.available': '1k' } }) }),
  ).start();
  const busy = podOf('busy');
  const calm = podOf('calm');
  const important = podOf('important', { priority: 10 });
  one.add(busy, calm, important);
  one.usage = [usageOf(calm, 1, 3), usageOf(busy, 1, 9000), usageOf(important, 1, 20_000)];
  one.observations = { 'pid.available': { available: 999, capacity: 32_768 } };
  one.forget().sendRuntimeEvent('processes.pressured', { availableCount: 999 });
  one.advance(10_000);
  expect(ended(one)).toEqual([workerOf(busy)]);
  expect(one.events).toContain(
    'Warning Evicted: The node was low on resource: pids. Threshold quantity: 1k, available: 999. ',
  );
  one.advance(10_000);
  expect(one.condition('PIDPressure')).toMatchObject({ status: 'True', reason: 'KubeletHasInsufficientPID' });
});
