/** Why a pod waits for its volumes. */

import { claimNamesOf } from '../kubernetes/kinds/core/volume-binding.ts';
import type { PersistentVolumeClaim, Pod, StorageClass } from '../objects.ts';
import { type ClusterFacts, lastEvent, type ReasonDetails } from './reason.ts';

/** Explains a message of the scheduler about the claims of a pod; undefined where it is about something else. */
export function explainClaims(pod: Pod, message: string, facts: ClusterFacts): ReasonDetails | undefined {
  const missing = /persistentvolumeclaim "([^"]+)" not found/.exec(message)?.[1];
  if (missing !== undefined) return { text: `The PersistentVolumeClaim ${missing} does not exist`, message };
  const deleted = /persistentvolumeclaim "([^"]+)" is being deleted/.exec(message)?.[1];
  if (deleted !== undefined) return { text: `The PersistentVolumeClaim ${deleted} is being deleted`, message };
  if (!message.includes('unbound immediate PersistentVolumeClaims')) return undefined;
  const claims = claimNamesOf(pod).flatMap((name) => {
    const claim = facts.find('persistentvolumeclaims', pod.metadata.namespace ?? '', name);
    return claim === undefined ? [] : (claim as PersistentVolumeClaim);
  });
  const waiting = claims.find(({ status }) => status?.phase !== 'Bound');
  return waiting === undefined
    ? { text: 'It is waiting for its volumes', message }
    : { message, ...explainClaim(waiting, facts) };
}

/** Explains why a claim has no volume. */
function explainClaim({ metadata, spec, status }: PersistentVolumeClaim, facts: ClusterFacts): ReasonDetails {
  const waits = `It is waiting for the volume ${metadata.name}`;
  if (status?.phase === 'Lost') return { text: `The volume of its claim ${metadata.name} is lost` };
  const events = facts.eventsOf(metadata.uid);
  const className = spec?.storageClassName ?? '';
  const failed = lastEvent(events, 'ProvisioningFailed', 'FailedBinding')?.message;
  if (className === '') return { text: `${waits}, which nothing provisions`, ...(failed && { message: failed }) };
  const storageClass = facts.find('storageclasses.storage.k8s.io', '', className) as StorageClass | undefined;
  if (storageClass === undefined)
    return { text: `${waits}, which nothing provisions: there is no storage class ${className}` };
  if (storageClass.provisioner === 'kubernetes.io/no-provisioner')
    return { text: `${waits}: no free volume of class ${className} fits`, ...(failed && { message: failed }) };
  const external = lastEvent(events, 'ExternalProvisioning', 'ProvisioningFailed', 'Provisioning');
  if (external?.reason === 'ProvisioningFailed') return { text: `${waits}: ${external.message}` };
  return { text: `${waits}, which ${storageClass.provisioner} has not provisioned yet` };
}
