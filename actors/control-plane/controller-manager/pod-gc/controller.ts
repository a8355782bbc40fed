/** The pod garbage collector: every 20 s it force-deletes the pods that no other component will delete. */

import { number } from '../../../../protocol/flags.ts';
import { usesClaims } from '../../../../protocol/kubernetes/kinds/resource/pod-claim-names.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { targetOf } from '../../../client-go/api-calls.ts';
import { type PodConditionContent, podCondition } from '../../../client-go/pod-condition.ts';
import { applyChange, makeStore } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import type { ControllersNeeded } from '../controller/on-demand-controllers.ts';
import { patchCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { type ApiResult, isRefusedAs, refusalsOf, requeueAfter } from '../controller/sync.ts';
import { isEnded } from '../pods/pod-state.ts';
import { chooseLeftovers, type Leftover, type PodGcCache, podIndexers } from './leftovers.ts';

type PodGcSelf = ControllerSelf<PodGcCache>;

/** The stages of a pass, in their order, and the data of each. */
interface Stages {
  probing: { readonly asked: readonly string[] };
  failing: { readonly leftovers: readonly Leftover[] };
  deleting: Stages['failing'];
}

const { stage, enter } = stagesOf<PodGcCache, Stages>();

/** The time between passes, and the time after which a missing node is read (`gcCheckPeriod` and `quarantineTime`). */
const periodMs = 20_000;
const quarantineMs = 40_000;

const passKey = 'pass';

const stages: StageTable<PodGcCache, Stages> = {
  begin: stage({ next: ['probing'], after: (self) => enter('probing', { asked: takeMissingNodes(self) }) }),

  /** Reads the nodes that have been missing for so long that a stale cache cannot be the cause. */
  probing: stage({
    next: ['failing'],
    calls: (_self, { asked }) =>
      asked.map((name) => ({ type: 'object.get' as const, body: { resource: 'nodes', name } })),
    after(self, { asked }, answers) {
      const gone = asked.filter((_, index) => isRefusedAs(answers[index], 'NotFound'));
      const { known, input } = self.state;
      return enter('failing', {
        leftovers: chooseLeftovers(known, gone, configOf(input, flags)['terminated-pod-gc-threshold']),
      });
    },
  }),

  /** Marks pods as failed, since no kubelet will do it. A pod whose phase cannot be written waits for a later pass. */
  failing: stage({
    next: ['deleting'],
    calls: (self, { leftovers }) =>
      leftovers.filter(isOpen).map(({ pod, isOrphan }) => {
        const conditions = isOrphan ? { conditions: [podCondition(pod, orphanCondition, self.now())] } : {};
        const status = { phase: 'Failed', ...conditions };
        return patchCall('pods', pod, { metadata: { uid: pod.metadata.uid }, status }, 'status');
      }),
    after(self, { leftovers }, answers) {
      logRefusals(self, answers, 'a pod was not marked as failed');
      const failed = new Set(leftovers.filter(isOpen).filter((_, index) => answers[index]?.refusal !== undefined));
      return enter('deleting', { leftovers: leftovers.filter((leftover) => !failed.has(leftover)) });
    },
  }),

  deleting: stage({
    calls: (_self, { leftovers }) =>
      leftovers.map(({ pod }) => {
        const options = { gracePeriodSeconds: 0 };
        return { type: 'object.delete' as const, body: { ...targetOf('pods', pod), options } };
      }),
    after(self, _data, answers) {
      logRefusals(self, answers, 'a pod was not deleted');
      return requeueAfter(periodMs);
    },
  }),
};

const flags = {
  'terminated-pod-gc-threshold': number(
    12_500,
    'Number of terminated pods above which the oldest are deleted; 0 for no limit.',
  ),
};

/** The reconciler of `pod-garbage-collector-controller`. */
export const podGcReconciler: Reconciler<PodGcCache, typeof flags> = {
  kind: 'pod-garbage-collector-controller',
  olderName: 'podgc',
  flags,
  component: 'pod-garbage-collector-controller',
  watched: ['nodes', 'pods'],
  workers: () => 1,
  initialCache: () => ({ nodes: makeStore(), pods: makeStore(), missing: new Map() }),
  onChange: handleChange,
  onSynced: ({ state }) => add(state.queue, passKey),
  stages,
};

function handleChange(self: PodGcSelf, resource: string, change: ObjectDelta): void {
  const { known } = self.state;
  if (resource === 'nodes') {
    applyChange(known.nodes, change);
    return;
  }
  applyChange(known.pods, change, podIndexers);
  if (known.usesDevices || !usesClaims(change.object as Pod)) return;
  known.usesDevices = true;
  const manager = self.address.slice(0, self.address.lastIndexOf('.'));
  self.send<ControllersNeeded>(manager, 'controllers.needed', 'devices');
}

/** Returns the nodes that have been missing for long enough, and forgets since when. */
function takeMissingNodes(self: PodGcSelf): string[] {
  const { nodes, pods, missing } = self.state.known;
  const nowMs = self.monotonic();
  for (const name of pods.indexes.get('node')?.keys() ?? []) {
    if (!nodes.objects.has(name) && !missing.has(name)) missing.set(name, nowMs + quarantineMs);
  }
  const due = [...missing].filter(([, dueMs]) => dueMs <= nowMs).map(([name]) => name);
  for (const name of due) missing.delete(name);
  return due.filter((name) => !nodes.objects.has(name));
}

function isOpen({ pod }: Leftover): boolean {
  return !isEnded(pod);
}

const orphanCondition: PodConditionContent = {
  type: 'DisruptionTarget',
  status: 'True',
  reason: 'DeletionByPodGC',
  message: 'PodGC: node no longer exists',
};

function logRefusals(self: PodGcSelf, answers: readonly ApiResult[], problem: string): void {
  for (const { message } of refusalsOf(answers)) self.log('warn', problem, { error: message });
}
