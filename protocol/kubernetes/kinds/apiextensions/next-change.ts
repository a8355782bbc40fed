/** The decision on the next change of a definition. Every API server comes to the same decision. */

import { conditionOf, hasCondition } from '../../conditions.ts';
import { type CustomResourceDefinition, cleanupFinalizer } from '../../custom-resources/definition.ts';
import { withoutFinalizer } from '../../meta.ts';
import { approvalCondition } from './approval.ts';
import { withCondition } from './conditions.ts';
import { acceptNames } from './naming.ts';

/** A change of a definition. */
type DefinitionChange =
  | { readonly do: 'nothing' }
  /** Writes the definition, unless it has changed in the meantime. */
  | { readonly do: 'write'; readonly crd: CustomResourceDefinition }
  /** Removes the finalizer. If no other is left, the definition is deleted. */
  | { readonly do: 'release'; readonly crd: CustomResourceDefinition }
  /** Deletes the objects, then counts the remaining ones. */
  | { readonly do: 'empty' };

const noChange: DefinitionChange = { do: 'nothing' };

/** Decides on the next change. `isEmpty` says that the last count found no objects. */
export function nextDefinitionChange(
  crd: CustomResourceDefinition,
  all: Iterable<CustomResourceDefinition>,
  isEmpty: boolean,
  nowMs: number,
): DefinitionChange {
  const isHeld = crd.metadata.finalizers?.includes(cleanupFinalizer) === true;
  if (crd.metadata.deletionTimestamp !== undefined) return isHeld ? nextDeletionChange(crd, isEmpty, nowMs) : noChange;
  const renamed = acceptNames(crd, all, nowMs);
  if (renamed !== undefined) return { do: 'write', crd: renamed };
  if (hasCondition(crd, 'NamesAccepted') && !hasCondition(crd, 'Established'))
    return { do: 'write', crd: withEstablished(crd, nowMs) };
  const approval = approvalCondition(crd);
  return approval === undefined ? noChange : { do: 'write', crd: withCondition(crd, approval, nowMs) };
}

function withEstablished(crd: CustomResourceDefinition, nowMs: number): CustomResourceDefinition {
  const content = {
    type: 'Established',
    status: 'True',
    reason: 'InitialNamesAccepted',
    message: 'the initial names have been accepted',
  };
  return withCondition(crd, content, nowMs);
}

/** Decides on the next step of a deletion: the condition first, then the objects, then the definition. */
function nextDeletionChange(crd: CustomResourceDefinition, isEmpty: boolean, nowMs: number): DefinitionChange {
  const { reason } = conditionOf(crd.status?.conditions, 'Terminating') ?? {};
  if (reason === undefined || !inProgressReasons.has(reason)) {
    return { do: 'write', crd: withTerminating(crd, 'True', 'InstanceDeletionInProgress', inProgressMessage, nowMs) };
  }
  if (!hasCondition(crd, 'Established')) {
    return releaseChange(withTerminating(crd, 'False', 'NeverEstablished', 'resource was never established', nowMs));
  }
  if (!isEmpty) return { do: 'empty' };
  return releaseChange(withTerminating(crd, 'False', 'InstanceDeletionCompleted', 'removed all instances', nowMs));
}

/** Why the objects of a definition could not be deleted yet. */
export type DeletionProblem = 'InstanceDeletionFailed' | 'InstanceDeletionCheck';

const inProgressReasons: ReadonlySet<string> = new Set([
  'InstanceDeletionInProgress',
  'InstanceDeletionFailed',
  'InstanceDeletionCheck',
]);
const inProgressMessage = 'CustomResource deletion is in progress';

function withTerminating(
  crd: CustomResourceDefinition,
  status: string,
  reason: string,
  message: string,
  nowMs: number,
): CustomResourceDefinition {
  return withCondition(crd, { type: 'Terminating', status, reason, message }, nowMs);
}

function releaseChange(crd: CustomResourceDefinition): DefinitionChange {
  return { do: 'release', crd: withoutFinalizer(crd, cleanupFinalizer) };
}

const problemMessages: Readonly<Record<DeletionProblem, string>> = {
  InstanceDeletionFailed: 'could not issue all deletes',
  InstanceDeletionCheck: 'could not confirm zero CustomResources remaining',
};

/** Returns the definition with the condition that its objects could not be deleted, or still exist after a while. */
export function withDeletionProblem(
  crd: CustomResourceDefinition,
  reason: DeletionProblem,
  problem: string,
  nowMs: number,
): CustomResourceDefinition {
  return withTerminating(crd, 'True', reason, `${problemMessages[reason]}: ${problem}`, nowMs);
}
