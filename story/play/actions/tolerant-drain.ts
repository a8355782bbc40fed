/** A drain that does not wait in vain: once nothing in the cluster can help any more, it names what holds it up. */

import { evict, filterPods } from '../../../cluster/kubectl/drain.ts';
import type { Waits } from '../../../cluster/kubectl/pass-time.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { budgetStatus } from '../../../protocol/kubernetes/kinds/policy/pod-disruption-budget.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { budgetsOf } from '../../actions/drain.ts';
import { retrying } from '../../actions/kubectl.ts';
import type { DrainBlocker } from '../pod-history.ts';
import type { ActionContext } from '../run-context.ts';

/** The readiness gate of a pod that never becomes ready, since it was not ready in a snapshot. */
export const unreadyGate = 'troupe/was-ready';
/** The annotation with which a pod keeps Karpenter from replacing its node. */
export const doNotDisrupt = 'karpenter.sh/do-not-disrupt';

/** As kubectl. */
const retryMs = 5_000;
/** Longer than the scheduler's backoff. */
const quietMs = 15_000;
/** How long a pod may take to start or to end before nobody waits for it. */
const patienceMs = 1_200_000;
/** How long an autoscaler may take to bring a node. */
const scaleUpMs = 240_000;

/** Returns the pods that a drain takes from some nodes. */
export function podsToEvict(context: ActionContext, nodes: readonly string[]): Pod[] {
  const pods = [...podsOf(context)].filter(({ spec }) => nodes.includes(spec.nodeName ?? ''));
  return filterPods(pods, { force: true, ignoreDaemonsets: true, deleteEmptydirData: true }).evicted;
}

function podsOf({ view }: ActionContext): Iterable<Pod> {
  return view.unsorted?.<Pod>('pods') ?? view.pods;
}

/** Evicts pods, and waits until they are gone. Returns those that stay. */
export function* evictPods(
  context: ActionContext,
  pods: readonly Pod[],
  timeoutMs: number,
): Waits<Map<Pod, DrainBlocker>> {
  const { engine, kubectl } = context;
  const startMs = engine.now();
  const blockers = new Map<Pod, DrainBlocker>();
  const left = new Set(pods);
  for (let busyMs = startMs; left.size > 0; yield left.size > 0 ? retryMs : 0) {
    for (const pod of left) {
      const now = present(context, pod);
      // The API server answers 500 for these.
      if (now?.status?.phase === 'Running' && !now.metadata.deletionTimestamp && budgetsOf(context, now).length > 1)
        blockers.set(pod, blockerOf(context, pod, 'overlap'));
      if (now === undefined || blockers.has(pod)) left.delete(pod);
      else yield* retrying(context, () => evict(kubectl, pod, {}) ?? left.delete(pod));
      if (!left.has(pod)) busyMs = engine.now();
    }
    if (left.size > 0 && isBusy(context)) busyMs = engine.now();
    const cause =
      engine.now() - busyMs >= quietMs ? 'budget' : engine.now() - startMs > timeoutMs ? 'timeout' : undefined;
    if (cause === undefined) continue;
    for (const pod of left) blockers.set(pod, blockerOf(context, pod, cause));
    break;
  }
  const evicted = pods.filter((pod) => !blockers.has(pod));
  for (const pod of yield* untilPodsAreGone(context, evicted, Math.min(timeoutMs, 3 * patienceMs)))
    blockers.set(pod, blockerOf(context, pod, 'timeout'));
  return blockers;
}

/** Waits for pods to go. Returns those that have not. */
export function* untilPodsAreGone(context: ActionContext, pods: readonly Pod[], timeoutMs = patienceMs): Waits<Pod[]> {
  for (let ms = 0; ms < timeoutMs && pods.some((pod) => present(context, pod)); ms += 1000) yield 1000;
  return pods.filter((pod) => present(context, pod));
}

/** Waits until no pod is starting, ending or about to get a node. */
export function* untilQuiet(context: ActionContext): Waits<void> {
  for (let ms = 0, busyMs = 0; ms - busyMs < quietMs && ms < 3 * patienceMs; ms += retryMs) {
    if (isBusy(context)) busyMs = ms;
    yield retryMs;
  }
}

/** Describes a pod that holds up a drain, with its budgets as they are now. */
export function blockerOf(context: ActionContext, pod: Pod, cause: DrainBlocker['cause']): DrainBlocker {
  const budgets = budgetsOf(context, pod).map((budget) => {
    const { currentHealthy, desiredHealthy, expectedPods } = budgetStatus(budget);
    return { name: budget.metadata.name, healthy: currentHealthy, desired: desiredHealthy, expected: expectedPods };
  });
  return { pod: objectKey(pod), cause, isReady: isReady(present(context, pod) ?? pod), budgets };
}

function present({ view }: ActionContext, { metadata: { namespace = '', name, uid } }: Pod): Pod | undefined {
  const pod = view.find<Pod>('pods', namespace, name);
  return pod?.metadata.uid === uid ? pod : undefined;
}

/** Returns whether a pod never becomes ready. */
export function staysUnready({ spec }: Pod): boolean {
  return spec.readinessGates?.some(({ conditionType }) => conditionType === unreadyGate) === true;
}

function isBusy(context: ActionContext): boolean {
  const ageOf = (time = '') => context.engine.now() - fromRfc3339(time);
  const waitMs = context.cluster.spec.nodeGroups?.length ? scaleUpMs : retryMs;
  for (const pod of podsOf(context)) {
    const { metadata, spec, status } = pod;
    if (metadata.deletionTimestamp && ageOf(metadata.deletionTimestamp) < quietMs) return true;
    if (isReady(pod) || staysUnready(pod) || status?.phase === 'Succeeded' || status?.phase === 'Failed') continue;
    const since = status?.conditions?.find(({ type }) => type === 'PodScheduled')?.lastTransitionTime;
    if (ageOf(since ?? metadata.creationTimestamp) < (spec.nodeName ? patienceMs : waitMs)) return true;
  }
  return false;
}
