/** Decisions about silent and tainted nodes, and about ended Jobs. */

import * as fc from 'fast-check';
import {
  healthWhenMarked,
  type NodeHealth,
  tryUpdateNodeHealth,
} from '../../../actors/control-plane/controller-manager/node-lifecycle/health.ts';
import { stateOf } from '../../../actors/control-plane/controller-manager/node-lifecycle/zones.ts';
import { minTolerationTime } from '../../../actors/control-plane/controller-manager/taint-eviction/controller.ts';
import { ttlAfterFinishedReconciler } from '../../../actors/control-plane/controller-manager/ttl-after-finished/controller.ts';
import type { KubernetesObject, Lease, Node, Pod, Taint } from '../../../protocol/objects.ts';
import { rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const optional = <T>(...values: T[]) => fc.constantFrom(undefined, ...values);
const key = fc.constantFrom('a', 'b', 'c');

const taintedPod = fc.record({
  taints: fc.array(fc.record({ key, value: optional('1', '2'), effect: fc.constant('NoExecute') }), {
    minLength: 1,
    maxLength: 3,
  }),
  tolerations: fc.array(
    fc.record({
      key: optional('a', 'b', 'c'),
      operator: optional('Exists', 'Equal'),
      value: optional('1', '2'),
      effect: optional('NoExecute', 'NoSchedule'),
      tolerationSeconds: optional(-1, 0, 30, 300),
    }),
    { maxLength: 4 },
  ),
});

const states = { full: 'FullDisruption', partial: 'PartialDisruption', normal: 'Normal', initial: 'Initial' };

/** Looks at one node, some seconds apart. None is exactly at the end of a grace period. */
const looks = fc
  .array(
    fc.record({
      passed: fc.constantFrom(5, 5, 17, 47, 53, 71),
      ready: fc.constantFrom('True', 'True', 'True', 'False', 'Unknown', undefined),
      isHeard: fc.boolean(),
      isRenewed: rarely(false, true),
      hasPressure: fc.boolean(),
    }),
    { minLength: 1, maxLength: 6 },
  )
  .map((list) => {
    let seconds = 0;
    let heard = 0;
    let renewed = 0;
    return list.map(({ passed, ready, isHeard, isRenewed, hasPressure }, i) => {
      seconds += i === 0 ? 0 : passed;
      if (isHeard) heard = seconds;
      if (isRenewed) renewed = seconds;
      const heartbeat = { lastHeartbeatTime: timeBefore(-heard), lastTransitionTime: timeBefore(0) };
      const conditions = [
        ...(ready === undefined ? [] : [{ type: 'Ready', status: ready, reason: 'Told', ...heartbeat }]),
        ...(hasPressure ? [{ type: 'MemoryPressure', status: 'False', reason: 'Told', ...heartbeat }] : []),
      ];
      return {
        seconds,
        node: {
          apiVersion: 'v1',
          kind: 'Node',
          metadata: { name: 'a', creationTimestamp: timeBefore(3) },
          status: { conditions },
        },
        ...(renewed > 0 && {
          lease: {
            metadata: { name: 'a', namespace: 'kube-node-lease' },
            spec: { renewTime: timeBefore(-renewed).replace('Z', '.000000Z') },
          },
        }),
      };
    });
  });

const endedJob = fc
  .record({
    ttl: optional(0, 10, 100, 1000),
    end: optional('Complete', 'Failed', 'Suspended'),
    endedTens: fc.nat(60),
    isDeleting: rarely(false, true),
  })
  .map(({ ttl, end, endedTens, isDeleting }) => [
    {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: {
        name: 'web',
        namespace: 'default',
        uid: 'Job-web',
        ...(isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
      },
      spec: { ttlSecondsAfterFinished: ttl },
      status: {
        conditions:
          end === undefined ? [] : [{ type: end, status: 'True', lastTransitionTime: timeBefore(endedTens * 10 + 5) }],
      },
    },
  ]);

export const decisions = [
  decision({
    name: 'how long a pod may stay on a tainted node',
    upstream: 'tainteviction.getMinTolerationTime',
    input: taintedPod,
    decide: ({ taints, tolerations }) => minTolerationTime({ spec: { tolerations } } as Pod, taints as Taint[]),
  }),
  decision({
    name: 'the state of a zone',
    upstream: 'nodelifecycle.ComputeZoneState',
    input: fc.array(fc.boolean(), { maxLength: 9 }),
    decide: (nodes) => {
      const ready = nodes.filter(Boolean).length;
      return states[stateOf({ ready, notReady: nodes.length - ready }, 0.55)];
    },
  }),
  decision({
    name: 'the health of a node',
    upstream: 'nodelifecycle.tryUpdateNodeHealth',
    input: looks,
    decide: (all) => {
      let health: NodeHealth | undefined;
      return all.map((look) => {
        const { seconds, node, lease } = look as unknown as { seconds: number; node: Node; lease?: Lease };
        const clocks = { nowMs: Date.UTC(2026, 0) + seconds * 1000, monotonicMs: seconds * 1000 };
        const decided = tryUpdateNodeHealth(node, health, lease, { monitorMs: 50_000, startupMs: 60_000 }, clocks);
        health = decided.changed === undefined ? decided.health : healthWhenMarked(decided, lease);
        const conditions = decided.changed?.status?.conditions ?? [];
        return {
          observed: decided.observed.status,
          current: decided.current?.status ?? 'absent',
          written: Object.fromEntries(conditions.map(({ type, status, reason = '' }) => [type, `${status} ${reason}`])),
        };
      });
    },
  }),
  decision({
    name: 'the deletion of an ended Job',
    upstream: 'ttlafterfinished.processJob',
    input: endedJob,
    decide: (objects) => writesOf(ttlAfterFinishedReconciler, objects as unknown as KubernetesObject[]),
  }),
];
