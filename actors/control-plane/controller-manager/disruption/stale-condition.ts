/**
 * The part of the disruption controller that takes back the condition DisruptionTarget: who wrote it was going to
 * delete the pod, but two minutes later the pod is still there, as when a webhook has refused the deletion.
 */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { isDeleting, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';
import { podCondition } from '../../../client-go/pod-condition.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { addAfter } from '../../../client-go/work-queue.ts';
import { replaceCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { endSync, finishSync, requeueAfter } from '../controller/sync.ts';
import { isEnded } from '../pods/pod-state.ts';

/** The stages of a sync, and the data of each. */
interface Stages {
  resetting: Pod;
}

const { stage, enter } = stagesOf<Store<Pod>, Stages>();

/** How long a pod may have the condition without being deleted (`stalePodDisruptionTimeout`). */
const timeoutMs = 120_000;

const stages: StageTable<Store<Pod>, Stages> = {
  begin: stage({
    next: ['resetting'],
    after(self, key) {
      const pod = self.state.known.objects.get(key);
      const waitMs = pod && timeUntilStale(pod, self.now());
      if (pod === undefined || waitMs === undefined) return finishSync;
      return waitMs > 0 ? requeueAfter(waitMs) : enter('resetting', pod);
    },
  }),

  resetting: stage({
    calls(self, pod) {
      const reset = podCondition(pod, { type: 'DisruptionTarget', status: 'False' }, self.now());
      const conditions = pod.status?.conditions?.map((one) => (one.type === reset.type ? reset : one));
      return [replaceCall('pods', copyWith(pod, { status: copyWith(pod.status ?? {}, { conditions }) }), 'status')];
    },
    after: (_self, _pod, answers) => endSync(answers),
  }),
};

/** The reconciler of this part of `disruption-controller`. */
export const staleDisruptionReconciler: Reconciler<Store<Pod>> = {
  kind: 'stale-disruption-controller',
  partOf: 'disruption-controller',
  olderName: 'disruption',
  component: 'controllermanager',
  watched: ['pods'],
  changeFilter: () => ({ isDisrupted: true }),
  workers: () => 1,
  initialCache: () => makeStore(),
  onChange: handleChange,
  stages,
};

function handleChange(self: ControllerSelf<Store<Pod>>, _resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  const pod = change.object as Pod;
  applyChange(known, change);
  const waitMs = timeUntilStale(pod, self.now());
  if (waitMs !== undefined) addAfter(queue, objectKey(pod), waitMs, self.monotonic());
}

/** Returns the time until the condition is taken back; undefined if it stays. The kubelet may take longer to act. */
function timeUntilStale(pod: Pod, nowMs: number): number | undefined {
  const condition = conditionOf(pod.status?.conditions, 'DisruptionTarget');
  if (condition?.status !== 'True' || condition.reason === 'TerminationByKubelet') return undefined;
  if (isDeleting(pod) || isEnded(pod)) return undefined;
  const { lastTransitionTime } = condition;
  const ageMs = lastTransitionTime === undefined ? timeoutMs : nowMs - fromRfc3339(lastTransitionTime);
  return Math.max(0, timeoutMs - ageMs);
}
