/** The pods that a command works with: one that is named, or those of a workload such as `deploy/web`. */

import { conditionOf } from '../../../protocol/kubernetes/conditions.ts';
import { CommandError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import { formatLabels, selectorText } from '../../../protocol/kubernetes/tables/labels.ts';
import type { LabelSelector, Pod } from '../../../protocol/objects.ts';
import type { Invocation } from '../invocation.ts';
import { selectObjects } from '../resources/select-objects.ts';

/** Which pods of a workload come first: those whose logs say the most, or those that can run a command. */
export type PodPurpose = 'logs' | 'session';

/** The kinds with a selector of `matchLabels`, and those with a plain one. */
const workloadKinds = ['ReplicaSet', 'StatefulSet', 'DaemonSet', 'Deployment', 'Job'];
const plainKinds = ['ReplicationController', 'Service'];

/**
 * Finds the pods of `NAME` or `TYPE/NAME`, the best one first. Waits for the first pod of a workload that has none yet.
 *
 * @throws CommandError
 */
export async function findPods(
  call: Invocation,
  resource: string,
  purpose: PodPurpose,
  timeoutMs: number,
): Promise<Pod[]> {
  const args = resource.includes('/') ? [resource] : ['pods', resource];
  const { objects, errors } = await selectObjects(call, { args });
  throwErrors(errors);
  const { object, mapping, namespace } = objects[0]!;
  if (mapping.kind === 'Pod') return [object as Pod];
  const labelSelector = podSelectorOf(mapping.kind, object.spec, purpose);
  const endMs = call.now() + timeoutMs;
  for (;;) {
    const { items } = await call.client.get(`/api/v1/namespaces/${namespace}/pods`, { query: { labelSelector } });
    if (items.length > 0) return byPurpose(items, purpose);
    if (call.now() >= endMs) throw new CommandError('timed out waiting for the condition');
    await call.sleep(pollMs);
  }
}

const pollMs = 500;

function podSelectorOf(kind: string, spec: { selector?: unknown } | undefined, purpose: PodPurpose): string {
  const selector = spec?.selector;
  if (workloadKinds.includes(kind)) return selectorText(selector as LabelSelector, '');
  if (plainKinds.includes(kind) && selector !== undefined) return formatLabels(selector);
  const action = purpose === 'logs' ? 'get the logs from' : 'attach to';
  throw new CommandError(`cannot ${action} *v1.${kind}: selector for *v1.${kind} not implemented`);
}

const phaseRanks: Readonly<Record<string, number>> = { Unknown: 1, Pending: 2 };

/** Sorts pods: assigned ones first, then by phase, readiness, how long they are ready, restarts and age. */
function byPurpose(pods: readonly Pod[], purpose: PodPurpose): Pod[] {
  const isForLogs = purpose === 'logs';
  const keyOf = ({ metadata, spec, status = {} }: Pod): readonly number[] => {
    const { phase = '', conditions, containerStatuses = [] } = status;
    const ready = conditionOf(conditions, 'Ready');
    const restarts = Math.max(0, ...containerStatuses.map(({ restartCount }) => restartCount));
    return [
      spec.nodeName ? 0 : 1,
      isForLogs ? (phaseRanks[phase] ?? 0) : phase === 'Running' ? 0 : phase === 'Unknown' ? 1 : 2,
      ready?.status === 'True' ? 0 : 1,
      !isForLogs && metadata.deletionTimestamp !== undefined ? 1 : 0,
      ready?.status === 'True' ? (timeOf(ready.lastTransitionTime) ?? 0) : 0,
      isForLogs ? -restarts : restarts,
      timeOf(metadata.creationTimestamp) ?? 0,
    ];
  };
  const compare = (a: Pod, b: Pod) => {
    const other = keyOf(b);
    return (
      keyOf(a)
        .map((part, i) => part - other[i]!)
        .find((difference) => difference !== 0) ?? 0
    );
  };
  return pods.toSorted(compare);
}
