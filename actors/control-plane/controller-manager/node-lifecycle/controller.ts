/**
 * The node-lifecycle controller: it marks silent nodes, taints them against new pods, and starts the eviction of their
 * pods.
 */

import type { Pod } from '../../../../protocol/objects.ts';
import { add } from '../../../client-go/work-queue.ts';
import { patchCall } from '../controller/patches.ts';
import type { Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { endSync, failSync, failureOf, finishSync } from '../controller/sync.ts';
import { handleChange, healthKey, makeCache, type NodeCache, type NodeController, readKey } from './cache.ts';
import { beginEvictions, type EvictionStages, evictionStages } from './evictions.ts';
import { handleSwitch, isIdle } from './fast-forward.ts';
import { flags } from './flags.ts';
import { labelsToSet } from './labels.ts';
import { handleMarkResult, markCall, podsToMark } from './mark-pods-not-ready.ts';
import { beginHealthCheck, type HealthStages, healthStages } from './monitor-node-health.ts';
import {
  handleTaintResults,
  refreshCalls,
  retryTaints,
  startTaints,
  type TaintWork,
  taintCalls,
} from './taint-writes.ts';
import { noScheduleChange } from './taints.ts';

/** The 8 workers for nodes and 4 for pods, and one each for the health check and the evictions. */
const workers = 8 + 4 + 2;

/** The stages of a sync, and the data of each. A key is about all nodes, the due evictions, one node, or one pod. */
interface Stages extends HealthStages, EvictionStages {
  'tainting node': TaintWork;
  'refreshing node': TaintWork;
  labelling: TaintWork;
  'marking pod': Pod;
}

const { stage, enter } = stagesOf<NodeCache, Stages>();

const stages: StageTable<NodeCache, Stages> = {
  begin: stage({ next: ['reporting', 'tainting evictions', 'tainting node', 'marking pod'], after: beginSync }),

  ...healthStages,
  ...evictionStages,

  /** Updates the NoSchedule taints of a node to match its conditions. */
  'tainting node': stage({
    next: ['refreshing node', 'labelling'],
    calls: (self, taints) => taintCalls(taints, self.now()),
    after(_self, taints, answers) {
      const left = handleTaintResults(taints, answers);
      return left.open.length > 0 ? enter('refreshing node', left) : enter('labelling', left);
    },
  }),

  'refreshing node': stage({
    next: ['tainting node'],
    calls: (_self, taints) => refreshCalls(taints),
    after: (_self, taints, answers) => enter('tainting node', retryTaints(taints, answers)),
  }),

  /** Updates the old labels of a node to match the new ones. */
  labelling: stage({
    calls({ state: { known } }, _taints, key) {
      const node = known.nodes.objects.get(readKey(key).name);
      const labels = node === undefined ? undefined : labelsToSet(node);
      return node === undefined || labels === undefined ? [] : [patchCall('nodes', node, { metadata: { labels } })];
    },
    after: (_self, { failed }, answers, key) =>
      failureOf(answers) ??
      (failed.size > 0 ? failSync(`failed to swap taints of node ${readKey(key).name}`) : finishSync),
  }),

  /** Marks a pod as not ready at once if its new node is not ready. */
  'marking pod': stage({
    calls: (self, pod) => [markCall(pod, self.now())],
    after: (self, pod, [answer]) => (handleMarkResult(self, pod, answer) ? finishSync : endSync([answer])),
  }),
};

/** The reconciler of `node-lifecycle-controller`. */
export const nodeLifecycleReconciler: Reconciler<NodeCache, typeof flags> = {
  kind: 'node-lifecycle-controller',
  olderName: 'nodelifecycle',
  flags,
  component: 'node-controller',
  watched: ['nodes', 'leases.coordination.k8s.io', 'pods'],
  workers: () => workers,
  initialCache: makeCache,
  onChange: handleChange,
  onSynced: ({ state }) => add(state.queue, healthKey),
  fastForward: { isIdle, onSwitch: handleSwitch },
  stages,
};

function beginSync(self: NodeController, key: string) {
  const { about, name } = readKey(key);
  if (about === 'health') return beginHealthCheck(self);
  if (about === 'evictions') return beginEvictions(self);
  if (about === 'pod') return beginPod(self, name);
  const node = self.state.known.nodes.objects.get(name);
  return node === undefined ? finishSync : enter('tainting node', startTaints([noScheduleChange(node)]));
}

function beginPod({ state: { known } }: NodeController, key: string) {
  const pod = known.pods.objects.get(key);
  const node = pod?.spec.nodeName ?? '';
  const health = known.health.get(node);
  if (pod === undefined || health === undefined) return finishSync;
  if (!known.nodes.objects.has(node)) return failSync(`node "${node}" not found`);
  const isReady = health.ready === undefined || health.ready.status === 'True';
  return isReady || podsToMark([pod]).length === 0 ? finishSync : enter('marking pod', pod);
}
