/** Explains why the controller of a StatefulSet or a DaemonSet has not carried out an edit. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { DaemonSet, Pod, StatefulSet } from '../../../protocol/objects.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { isActiveAt, podAt } from '../facts/object-courses.ts';
import { objectAt, titleOf, type VersionList } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { editsOf, settingOf } from './edits.ts';
import { type Explanation, say } from './explanation.ts';

/** Says what the controller waits for; undefined if it is free to go on. */
export function explainHeldEdit(facts: RunFacts, workload: VersionList, atMs: number): Explanation | undefined {
  const object = objectAt<StatefulSet | DaemonSet>(workload, atMs);
  if (object?.kind !== 'StatefulSet' && object?.kind !== 'DaemonSet') return undefined;
  const pods = facts.objects.podsOf(workload).flatMap((one) => (isActiveAt(one, atMs) ? podAt(one, atMs) : []));
  const reason =
    object.kind === 'StatefulSet' ? holdOfSet(object as StatefulSet, pods) : holdOfDaemons(object as DaemonSet);
  if (reason === undefined) return undefined;
  const title = titleOf(object);
  const edit = editsOf(facts, workload).findLast(
    (one) => one.atMs <= atMs && one.fields.some(({ path }) => path.startsWith('spec.template')),
  );
  const held =
    reason.isOfEdit && edit ? `has not carried out the edit of ${formatElapsed(edit.atMs)}` : 'goes no further';
  const setting = settingOf(facts, object, reason.field);
  return say(['rollout', 'held', title], `The controller of ${title} ${held}${setting}: ${reason.text}.`);
}

interface Hold {
  readonly field: string;
  readonly text: string;
  /** Whether some pods still have an old template. */
  readonly isOfEdit: boolean;
}

function onDelete(count: number): Hold {
  const text = `it waits for somebody to delete ${plural(count, 'old pod', 'old pods')}`;
  return { field: 'updateStrategy.type', text, isOfEdit: true };
}

function holdOfSet({ spec, status }: StatefulSet, pods: readonly Pod[]): Hold | undefined {
  const { updateRevision } = status ?? {};
  const old = pods.filter(
    ({ metadata }) => updateRevision && metadata.labels?.['controller-revision-hash'] !== updateRevision,
  );
  const isOfEdit = old.length > 0;
  if (isOfEdit && spec.updateStrategy?.type === 'OnDelete') return onDelete(old.length);
  const unready = pods.find((pod) => !isReady(pod));
  if (unready && spec.podManagementPolicy !== 'Parallel' && (isOfEdit || pods.length !== spec.replicas)) {
    const { name } = unready.metadata;
    const remedy = `, although that pod has the template from before the edit. Delete ${name}, and it comes back with the new one`;
    const text = `it waits for ${name} to become ready${old.includes(unready) ? remedy : ''}`;
    return { field: 'podManagementPolicy', text, isOfEdit };
  }
  const { partition = 0 } = spec.updateStrategy?.rollingUpdate ?? {};
  const isBelow = ({ metadata }: Pod) => Number(metadata.name.split('-').at(-1)) < partition;
  if (!isOfEdit || !old.every(isBelow)) return undefined;
  const text = `it leaves ${plural(old.length, 'pod', 'pods')} below the partition as they are`;
  return { field: 'updateStrategy.rollingUpdate.partition', text, isOfEdit };
}

function holdOfDaemons({ spec, status }: DaemonSet): Hold | undefined {
  const { currentNumberScheduled = 0, updatedNumberScheduled = 0, numberUnavailable = 0 } = status ?? {};
  const old = currentNumberScheduled - updatedNumberScheduled;
  if (old <= 0) return undefined;
  if (spec.updateStrategy?.type === 'OnDelete') return onDelete(old);
  const text = `it waits for ${plural(numberUnavailable, 'pod', 'pods')} to become available before it replaces ${old} more`;
  return numberUnavailable > 0
    ? { field: 'updateStrategy.rollingUpdate.maxUnavailable', text, isOfEdit: true }
    : undefined;
}
