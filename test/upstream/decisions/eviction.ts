/** The kubelet's eviction manager: its thresholds, the conditions of its node, and whom it evicts, look by look. */

import * as fc from 'fast-check';
import { isCritical } from '../../../actors/node/kubelet/admission/admission.ts';
import { graceSecondsOf } from '../../../actors/node/kubelet/eviction/eviction.ts';
import { describeEviction } from '../../../actors/node/kubelet/eviction/eviction-message.ts';
import type { PodUsage } from '../../../actors/node/kubelet/eviction/pod-ranking.ts';
import { makeEvictionState, mostUrgent, observePressure } from '../../../actors/node/kubelet/eviction/pressure.ts';
import { signals } from '../../../actors/node/kubelet/eviction/signals.ts';
import { thresholdsOf } from '../../../actors/node/kubelet/eviction/thresholds.ts';
import type { ContainerUsage, SignalObservations } from '../../../protocol/messages/cri.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

const mebibyte = 2 ** 20;
const capacity = 8192 * mebibyte;

const optional = <T>(name: string, value: fc.Arbitrary<T>) =>
  fc.oneof(
    fc.constant({}),
    value.map((one) => ({ [name]: one })),
  );

/** Thresholds for memory are either hard or soft: of several that are crossed, Kubernetes takes one at random. */
const flags = fc
  .record({
    memory: fc.constantFrom('100Mi', '5%', '500M', '0%', '12.5%'),
    isSoft: fc.boolean(),
    grace: fc.constantFrom('10s', '30s', '1m30s'),
    pids: optional('pid.available', fc.constantFrom('1k', '10%')),
    minReclaim: fc.oneof(
      optional('memory.available', fc.constantFrom('0', '500Mi', '10%')),
      optional('pid.available', fc.constantFrom('100', '5%')),
    ),
    maxGrace: fc.constantFrom(0, 20, 60),
  })
  .map(({ memory, isSoft, grace, pids, minReclaim, maxGrace }) => ({
    'eviction-hard': isSoft ? pids : { 'memory.available': memory, ...pids },
    'eviction-soft': isSoft ? { 'memory.available': memory } : {},
    'eviction-soft-grace-period': isSoft ? { 'memory.available': grace } : {},
    'eviction-minimum-reclaim': minReclaim,
    'eviction-max-pod-grace-period': maxGrace,
  }));

const resources = fc.constantFrom(undefined, {}, { requests: { memory: '1Gi' } }, { requests: { memory: '1536Mi' } });

/** A pod, and what it uses. No two use the same, since Kubernetes's order of equals is random. */
const pod = fc.record({
  priority: fc.constantFrom(undefined, 0, 100, 2_000_000_000),
  resources,
  podResources: fc.constantFrom(undefined, undefined, { requests: { memory: '2Gi' } }),
  terminationGracePeriodSeconds: fc.constantFrom(undefined, 5, 30),
  pages: fc.nat(600_000),
  processes: fc.nat(5000),
});

const look = fc.record({
  seconds: fc.constantFrom(10, 10, 10, 40, 290),
  available: fc.oneof(fc.nat(700), fc.constantFrom(99, 100, 4000, 1024)).map((one) => one * mebibyte),
  processes: fc.constantFrom(100, 31_768, 31_769, 31_700, 29_000, 32_000),
});

const node = fc
  .record({
    flags,
    all: fc.uniqueArray(pod, { maxLength: 5, selector: ({ pages }) => pages }),
    looks: fc.array(look, { minLength: 1, maxLength: 12 }),
  })
  .filter(({ all }) => new Set(all.map(({ processes }) => processes)).size === all.length)
  .map(({ flags, all, looks }) => ({
    flags,
    capacity,
    maxPID: 32_768,
    pods: all.map(
      ({ priority, resources, podResources, terminationGracePeriodSeconds }, i): Pod =>
        ({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: `p${i}`, namespace: 'default', uid: `u${i}` },
          spec: {
            containers: [{ name: 'main', resources }],
            resources: podResources,
            priority,
            terminationGracePeriodSeconds,
          },
        }) as unknown as Pod,
    ),
    used: Object.fromEntries(all.map(({ pages }, i) => [`p${i}`, pages * 4096])),
    processes: Object.fromEntries(all.map(({ processes }, i) => [`p${i}`, processes])),
    looks,
  }));

function usageOf(pod: Pod, memoryBytes = 0, processes = 0): PodUsage {
  return { pod, containers: [{ name: 'main', memoryBytes, processes } as ContainerUsage] };
}

export const decisions = [
  decision({
    name: 'eviction: what follows from each look at a node',
    upstream: 'eviction.managerImpl.synchronize',
    input: node,
    decide: ({ flags, maxPID, pods, used, processes, looks }) => {
      const thresholds = thresholdsOf(flags);
      let { pressure } = makeEvictionState();
      let nowMs = 0;
      return looks.map((look) => {
        nowMs += look.seconds * 1000;
        const memory = { available: look.available, capacity };
        const observations: SignalObservations = {
          'memory.available': memory,
          'allocatableMemory.available': memory,
          'pid.available': { available: maxPID - look.processes, capacity: maxPID },
        };
        pressure = observePressure(pressure, thresholds, observations, { nowMs, transitionMs: 300_000 });
        const { pressures } = pressure;
        const threshold = mostUrgent(thresholds, pressure.driving);
        const usages = pods.map((one) => usageOf(one, used[one.metadata.name], processes[one.metadata.name]));
        const ranked = threshold && signals[threshold.signal]?.rank(usages);
        const victim = ranked?.find((one) => !isCritical(one.pod));
        if (threshold === undefined || victim === undefined) return { pressures };
        const { status } = describeEviction(victim, threshold, observations, '');
        const grace = graceSecondsOf(victim, threshold, flags['eviction-max-pod-grace-period']);
        return { pressures, pod: victim.pod.metadata.name, grace, message: status.message };
      });
    },
  }),
];
