/**
 * What happens to the claims of a pod between the choice of its node and its binding (Reserve and PreBind): each gets
 * its devices and is reserved for the pod. The claim for extended resources is created first, and named in the pod's
 * status at the end.
 */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { objectKey, withFinalizer } from '../../../../protocol/kubernetes/meta.ts';
import { makeUid } from '../../../../protocol/kubernetes/uid.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { reasonOf, targetOf } from '../../../client-go/api-calls.ts';
import { patchStatus, sendRateLimited } from '../rate-limited-writes.ts';
import type { ClaimBinding, ClaimNote, OpenClaim, PendingBinding, SchedulerSelf } from '../state.ts';
import type { DeviceCycle } from './device-cycle.ts';
import { type DeviceObjects, deviceResources, putClaim, setPending } from './device-objects.ts';
import { isReservedFor } from './pod-claims.ts';
import type { ResourceClaim } from './requested-devices.ts';

/** The finalizer of a claim with devices. */
export const claimFinalizer = 'resource.kubernetes.io/delete-protection';
/** How often a write is repeated after a conflict (`retry.DefaultRetry`). */
const maxReads = 4;

/** Takes the devices that were found on a node, so that no other pod gets them. */
export function reserveDevices(
  devices: DeviceObjects,
  { claims, found }: DeviceCycle,
  pod: Pod,
  node: string,
  random: () => number,
): ClaimBinding {
  const { allocations = [], extended } = found.get(node) ?? {};
  const left = [...allocations];
  const binding: ClaimBinding = { open: [], reserved: [] };
  for (const claim of extended === undefined ? claims : [...claims, extended.claim]) {
    const allocation = claim.status?.allocation === undefined ? withShareIds(left.shift(), random) : undefined;
    if (allocation !== undefined) setPending(devices, objectKey(claim), allocation);
    if (isReservedFor(claim, pod)) binding.reserved.push(claim);
    else
      binding.open.push({
        claim,
        allocation,
        reads: 0,
        ...(claim === extended?.claim && { mappings: extended.mappings }),
      });
  }
  return binding;
}

/** Gives each share of a device its id. */
export function withShareIds(
  allocation: resourcev1.AllocationResult | undefined,
  random: () => number,
): resourcev1.AllocationResult | undefined {
  const results = allocation?.devices?.results ?? [];
  if (!results.some(({ consumedCapacity }) => consumedCapacity)) return allocation;
  const named = results.map((one) => (one.consumedCapacity ? { ...one, shareID: makeUid(random) } : one));
  return { ...allocation, devices: { ...allocation?.devices, results: named } };
}

/** Sends the next request for the claims of a pod. Returns why it cannot go on, or whether there is nothing left. */
export function writeNextClaim(self: SchedulerSelf, { queued, uid, claims }: PendingBinding): string | boolean {
  const next = claims?.open[0];
  if (next === undefined) return true;
  const { claim, allocation } = next;
  const key = objectKey(claim);
  if (next.mappings !== undefined && claims?.created === undefined) {
    const object = { ...claim, metadata: { ...claim.metadata, name: '' } };
    const body = { resource: deviceResources.claims, namespace: claim.metadata.namespace ?? '', object };
    const note: ClaimNote = { about: 'claim', key: queued.key, uid, step: 'create' };
    sendRateLimited(self, { type: 'object.create', body, note });
    return false;
  }
  if (claim.metadata.deletionTimestamp !== undefined) return `claim ${key} got deleted in the meantime`;
  const known = claim.status?.allocation;
  if (allocation !== undefined && known !== undefined) return `claim ${key} got allocated elsewhere in the meantime`;
  const devices = allocation ?? known;
  if (devices === undefined) return `claim ${key} got deallocated elsewhere in the meantime`;
  const guarded = allocation === undefined ? claim : withFinalizer(claim, claimFinalizer);
  const step = guarded === claim ? 'status' : 'finalizer';
  const object = step === 'finalizer' ? guarded : reserveFor(claim, devices, queued.pod, self.now());
  const body = { object, ...targetOf(deviceResources.claims, claim, step === 'status' ? step : undefined) };
  sendRateLimited(self, { type: 'object.replace', body, note: { about: 'claim', key: queued.key, uid, step } });
  return false;
}

/** Returns a claim with devices that is reserved for one more pod. */
export function reserveFor(
  claim: ResourceClaim,
  devices: resourcev1.AllocationResult,
  { metadata }: Pod,
  now: number,
): ResourceClaim {
  const allocation = { allocationTimestamp: toRfc3339(now), ...devices };
  const consumer = { resource: 'pods', name: metadata.name, uid: metadata.uid ?? '' };
  const reservedFor = [...(claim.status?.reservedFor ?? []), consumer];
  return { ...claim, status: { ...claim.status, allocation, reservedFor } };
}

/** Handles an answer about a claim. Returns why the pod cannot be bound, or whether to go on now. */
export function handleClaimAnswer(
  self: SchedulerSelf,
  { queued, uid, claims }: PendingBinding,
  event: RequestSucceeded | RequestRefused | RequestExpired,
  { step }: ClaimNote,
): string | boolean {
  const next = claims?.open[0];
  if (claims === undefined || next === undefined) return false;
  const noteOf = (one: ClaimNote['step']): ClaimNote => ({ about: 'claim', key: queued.key, uid, step: one });
  const key = objectKey(next.claim);
  if (event.type === 'request.succeeded') {
    if (step !== 'pod') noteWritten(self.state.devices, claims, step, event.body.object as ResourceClaim);
    if (step === 'status' && next.mappings !== undefined) {
      const status = { resourceClaimName: next.claim.metadata.name, requestMappings: next.mappings };
      patchStatus(self, queued.pod, { extendedResourceClaimStatus: status }, noteOf('pod'));
      return false;
    }
    if (step === 'status') claims.reserved.push(next.claim);
    if (step === 'status' || step === 'pod') claims.open.shift();
    return true;
  }
  const isConflict = event.type === 'request.refused' && reasonOf(event) === 'Conflict';
  if (isConflict && step !== 'pod' && step !== 'create' && next.reads < maxReads) {
    next.reads += 1;
    const body = targetOf(deviceResources.claims, next.claim);
    sendRateLimited(self, { type: 'object.get', body, note: noteOf('read') });
    return false;
  }
  const reason = event.type === 'request.refused' ? event.body.status.message : 'context deadline exceeded';
  const action = {
    create: `create claim for extended resources ${next.claim.metadata.namespace}/`,
    finalizer: `add finalizer to claim ${key}`,
    status: `add ${next.allocation === undefined ? '' : 'allocation and '}reservation to claim ${key}`,
    read: `get updated claim ${key} after conflict`,
    pod: `update pod ${queued.key} ExtendedResourceClaimStatus`,
  }[step];
  return `${action}: ${reason}`;
}

/** Stores the version of the first open claim that the API has answered with. */
function noteWritten(
  devices: DeviceObjects,
  claims: ClaimBinding,
  step: ClaimNote['step'],
  claim: ResourceClaim,
): void {
  const next = claims.open[0] as OpenClaim;
  if (step === 'create') {
    setPending(devices, objectKey(next.claim));
    setPending(devices, objectKey(claim), next.allocation);
    claims.created = claim;
  } else if (step === 'status') {
    putClaim(devices, claim);
    setPending(devices, objectKey(claim));
  }
  next.claim = claim;
}

/** Frees the devices that no claim has got yet. */
export function forgetDevices(devices: DeviceObjects, binding: PendingBinding | undefined): void {
  for (const { claim, allocation } of binding?.claims?.open ?? []) {
    if (allocation !== undefined) setPending(devices, objectKey(claim));
  }
}

/** Takes back what was done for the claims of a pod that is not bound (Unreserve). Its own claims keep their devices. */
export function releaseClaims(self: SchedulerSelf, binding: PendingBinding): void {
  forgetDevices(self.state.devices, binding);
  if (binding.claims?.created !== undefined) deleteClaim(self, binding.claims.created);
  for (const claim of binding.claims?.reserved ?? []) {
    const reservedFor = [{ $patch: 'delete', uid: binding.uid }];
    const patch = { metadata: { uid: claim.metadata.uid }, status: { reservedFor } };
    const body = { patchType: 'strategic' as const, patch, ...targetOf(deviceResources.claims, claim, 'status') };
    sendRateLimited(self, { type: 'object.patch', body, note: { about: 'write' } });
  }
}

/** Deletes a claim for extended resources, although it has devices. */
export function deleteClaim(self: SchedulerSelf, claim: ResourceClaim): void {
  const target = targetOf(deviceResources.claims, claim);
  const patch = { metadata: { '$deleteFromPrimitiveList/finalizers': [claimFinalizer] } };
  const note = { about: 'write' } as const;
  sendRateLimited(self, { type: 'object.patch', body: { patchType: 'strategic', patch, ...target }, note });
  sendRateLimited(self, { type: 'object.delete', body: target, note });
}
