/**
 * Checks that the scheduler never exceeds a node's capacity. It knows its own bindings at once, and others after a
 * delay.
 */

import { isEnded } from '../../../actors/control-plane/controller-manager/pods/pod-state.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import {
  amountsOf,
  podRequests,
  type ResourceAmounts,
} from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { schedulerLease } from './leader-leases.ts';
import { watchDelayMaxMs } from './recent-values.ts';

/** A pod on a node. */
interface PodOnNode {
  requests: ResourceAmounts;
  /** Those from before its resizes, with the time at which each was replaced. */
  earlier?: { readonly requests: ResourceAmounts; readonly untilMs: number }[];
  /** The scheduler that bound the pod; empty for pods created with a node. */
  readonly boundBy: string;
  readonly atMs: number;
}

export const nodeCapacity: Invariant = {
  name: "no node's requests exceed its allocatable",
  checks:
    'each binding, against what its scheduler must know: its own bindings immediately, those of others after a minute',
  watch: ({ objects, leaderLeases, now, keep }, { checked, violated }) => {
    const podsByNode = keep(new Map<string, Map<string, PodOnNode>>());

    function removePod(pod: Pod): void {
      podsByNode.get(pod.spec.nodeName ?? '')?.delete(pod.metadata.uid ?? '');
    }

    /** Returns the requests on a node that a scheduler knows of. */
    function requestedOn(node: string, scheduler: string): Record<string, number> {
      const sum: Record<string, number> = { pods: 0 };
      for (const { requests, earlier = [], boundBy, atMs } of podsByNode.get(node)?.values() ?? []) {
        if (boundBy !== scheduler && now() - atMs < watchDelayMaxMs) continue;
        sum.pods = (sum.pods ?? 0) + 1;
        // It may not have seen a resize yet, so the smallest recent value counts.
        const recent = earlier.filter(({ untilMs }) => now() - untilMs < watchDelayMaxMs);
        for (const name in requests)
          sum[name] = (sum[name] ?? 0) + Math.min(requests[name] ?? 0, ...recent.map((one) => one.requests[name] ?? 0));
      }
      return sum;
    }

    function check(key: string, pod: Pod, scheduler: string): void {
      checked();
      const node = pod.spec.nodeName ?? '';
      const has = amountsOf(objects.of<Node>('nodes').get(node)?.status?.allocatable);
      const sum = requestedOn(node, scheduler);
      for (const name of ['pods', ...Object.keys(podRequests(pod))]) {
        const requested = sum[name] ?? 0;
        const allocatable = has[name] ?? Number.POSITIVE_INFINITY;
        if (requested <= allocatable) continue;
        violated(
          `pod ${key} was bound to ${node}, which brings its ${name} requests to ${requested} with only ${allocatable} allocatable`,
        );
      }
    }

    return {
      wrote: (write) => {
        const { resource, key } = write;
        if (resource !== 'pods') return;
        const pod = write.now as Pod | undefined;
        const old = write.before as Pod | undefined;
        if (old !== undefined && (pod === undefined || isEnded(pod) || old.metadata.uid !== pod.metadata.uid))
          removePod(old);
        if (pod?.spec.nodeName === undefined || isEnded(pod)) return;
        const podsOnNode = podsByNode.get(pod.spec.nodeName) ?? new Map<string, PodOnNode>();
        podsByNode.set(pod.spec.nodeName, podsOnNode);
        const uid = pod.metadata.uid ?? '';
        const known = podsOnNode.get(uid);
        if (known !== undefined) {
          if (old?.spec !== pod.spec) followResize(known, podRequests(pod), now());
          return;
        }
        // A pod created with a node, such as the mirror pod of a static pod, was unknown to the scheduler until then.
        const isScheduled = old !== undefined && old.metadata.uid === uid;
        const boundBy = isScheduled ? `${pod.spec.schedulerName} ${leaderLeases.holderOf(schedulerLease)}` : '';
        podsOnNode.set(uid, { requests: podRequests(pod), boundBy, atMs: now() });
        if (isScheduled) check(key, pod, boundBy);
      },
    };
  },
};

function followResize(known: PodOnNode, requests: ResourceAmounts, nowMs: number): void {
  if (deepEqual(known.requests, requests)) return;
  known.earlier = [...(known.earlier ?? []), { requests: known.requests, untilMs: nowMs }];
  known.requests = requests;
}
