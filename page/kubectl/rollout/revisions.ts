/** The revisions of a workload: the ReplicaSets of a Deployment, or the ControllerRevisions of the others. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { type JsonFields, pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { strategicMerge } from '../../../protocol/kubernetes/patch/strategic-merge.ts';
import { schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';
import { formatSelector, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Invocation } from '../invocation.ts';
import type { SelectedObject } from '../resources/select-objects.ts';

/** A state in which a workload was, or is. */
export interface WorkloadRevision {
  readonly revision: number;
  /** The ReplicaSet, or the workload as it was. */
  readonly object: JsonFields;
  readonly template: JsonFields;
  readonly changeCause: string;
  /** The patch that brings it back; undefined for a Deployment. */
  readonly patch?: JsonFields;
}

const revisionAnnotation = 'deployment.kubernetes.io/revision';

/** Returns the revisions of a workload, oldest first. @throws CommandError for a kind that has none */
export async function revisionsOf(call: Invocation, workload: SelectedObject): Promise<WorkloadRevision[]> {
  const { mapping, namespace, object } = workload;
  const isDeployment = mapping.kind === 'Deployment';
  if (!isDeployment && mapping.kind !== 'DaemonSet' && mapping.kind !== 'StatefulSet')
    throw new CommandError(`no history viewer has been implemented for ${JSON.stringify(groupKindOf(workload))}`);
  const kept = await call.discovery.find(call.client, isDeployment ? 'replicasets.apps' : 'controllerrevisions.apps');
  const labelSelector = formatSelector(selectorFromLabelSelector(object.spec.selector));
  const { items, apiVersion } = await call.client.get(pathOf(kept, namespace), { query: { labelSelector } });
  const isOwn = ({ metadata }: JsonFields) =>
    metadata.ownerReferences?.some(({ uid, controller }: JsonFields) => controller && uid === object.metadata.uid);
  const revisions = items
    .filter(isOwn)
    .map((item: JsonFields) => ({ apiVersion, kind: kept.kind, ...item }))
    .map((item: JsonFields) => (isDeployment ? ofReplicaSet(item) : ofControllerRevision(item, object)));
  return revisions.sort((a: WorkloadRevision, b: WorkloadRevision) => a.revision - b.revision);
}

/** Returns the kind with its group as in messages: `ReplicaSet.apps`. */
export function groupKindOf({ mapping }: SelectedObject): string {
  return mapping.group === '' ? mapping.kind : `${mapping.kind}.${mapping.group}`;
}

function changeCauseOf({ metadata }: JsonFields): string {
  return metadata.annotations?.['kubernetes.io/change-cause'] ?? '';
}

function ofReplicaSet(object: JsonFields): WorkloadRevision {
  return {
    revision: Number(object.metadata.annotations?.[revisionAnnotation] ?? 0),
    object,
    template: object.spec.template,
    changeCause: changeCauseOf(object),
  };
}

function ofControllerRevision(history: JsonFields, workload: JsonFields): WorkloadRevision {
  const patch: JsonFields = history.data;
  const object = strategicMerge(workload, patch, schemaOf(workload.apiVersion, workload.kind)) as JsonFields;
  return {
    revision: history.revision,
    object,
    template: object.spec.template,
    changeCause: changeCauseOf(history),
    patch,
  };
}
