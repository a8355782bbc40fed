/** The events of the StatefulSet controller about pods and claims (`recordPodEvent`, `recordClaimEvent`). */

import type { PersistentVolumeClaim, Pod, StatefulSet } from '../../../../protocol/objects.ts';
import { type ControllerSelf, recordObjectEvent } from '../controller/reconciler.ts';

/** Records that a pod was created or deleted, or why that failed. */
export function recordPodEvent<Cache>(
  self: ControllerSelf<Cache>,
  set: StatefulSet,
  verb: 'Create' | 'Delete' | 'Update',
  pod: Pod,
  failure: string | undefined,
): void {
  const action = `${verb} Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name}`;
  const message = failure === undefined ? `${action} successful` : `${action} failed error: ${failure}`;
  recordEvent(self, set, verb, message, failure);
}

/** Records that a claim was created for a pod, or why that failed. */
export function recordClaimEvent<Cache>(
  self: ControllerSelf<Cache>,
  set: StatefulSet,
  claim: PersistentVolumeClaim,
  pod: Pod,
  failure: string | undefined,
): void {
  const one = `Create Claim ${claim.metadata.name}`;
  const other = `Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name}`;
  const message = failure === undefined ? `${one} ${other} success` : `${one} for ${other} failed error: ${failure}`;
  recordEvent(self, set, 'Create', message, failure);
}

/** Records that something else controls a claim, so that the retention policy does not hold for it. */
export function recordConflict<Cache>(
  self: ControllerSelf<Cache>,
  set: StatefulSet,
  { metadata: { name } }: PersistentVolumeClaim,
): void {
  // Kubernetes writes the words like this.
  const problem = 'has a conflicting OwnerReference that acts as a manging controller';
  const message = `PersistentVolumeClaim ${name} ${problem}, the retention policy is ignored for this claim`;
  recordObjectEvent(self, set, 'Warning', 'ConflictingController', message);
}

function recordEvent<Cache>(
  self: ControllerSelf<Cache>,
  set: StatefulSet,
  verb: 'Create' | 'Delete' | 'Update',
  message: string,
  failure: string | undefined,
): void {
  const [type, outcome] =
    failure === undefined ? (['Normal', 'Successful'] as const) : (['Warning', 'Failed'] as const);
  recordObjectEvent(self, set, type, `${outcome}${verb}`, message);
}
