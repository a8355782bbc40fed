/** The kubelet's requests that create and renew its node's lease. */

import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { Lease } from '../../../../protocol/objects.ts';
import { createObject, getObject, reasonOf, replaceObject } from '../../../client-go/api-calls.ts';
import type { HeartbeatSelf } from '../state.ts';
import { leaseNamespace, renewedLease, renewIntervalMs, withSharedRenewals } from './lease.ts';

const resource = 'leases.coordination.k8s.io';

/** The heartbeat client's timeout: the status period, or the lease's duration if that is shorter. */
function requestOptions({ state }: HeartbeatSelf) {
  const { config } = state.input;
  const deadlineMs = Math.min(config['node-status-update-frequency'], config['node-lease-duration-seconds'] * 1000);
  // A lost message costs one retry, not the whole attempt. After four failed attempts the node counts as dead.
  return { deadlineMs, retries: 3, retryMs: deadlineMs / 4, note: { about: 'lease' } } as const;
}

function targetOf({ state }: HeartbeatSelf) {
  return { resource, namespace: leaseNamespace, name: state.input.node.name };
}

/** Reads the lease. */
export function getLease(self: HeartbeatSelf): void {
  getObject(self, self.state.input.apiserver, targetOf(self), requestOptions(self));
}

/** Stores the lease as the API server has it. */
export function handleLease({ state }: HeartbeatSelf, event: RequestSucceeded): void {
  state.lease = event.body.object as Lease;
}

/** Handles a refused read: the lease does not exist, or it could not be read. */
export function handleLeaseMissing(self: HeartbeatSelf, event: RequestRefused): void {
  self.raise({ type: reasonOf(event) === 'NotFound' ? 'lease.missing' : 'lease.failed' });
}

function makeRenewal(self: HeartbeatSelf, before: Lease | undefined): Lease | undefined {
  const { state } = self;
  const { node } = state;
  if (node === undefined) return undefined;
  const lease = renewedLease(before, node, state.input.config['node-lease-duration-seconds'], self.now());
  return withSharedRenewals(lease, state.alsoRenews);
}

/** Creates the lease. It needs the node as its owner. */
export function createLease(self: HeartbeatSelf): void {
  const lease = makeRenewal(self, undefined);
  const target = { resource, namespace: leaseNamespace };
  if (lease === undefined) self.raise({ type: 'lease.failed' });
  else createObject(self, self.state.input.apiserver, target, lease, requestOptions(self));
}

/** Renews the lease from the last version written. It needs no read, since nobody else writes the lease. */
export function renewLease(self: HeartbeatSelf): void {
  const lease = makeRenewal(self, self.state.lease);
  if (lease === undefined) self.raise({ type: 'lease.failed' });
  else replaceObject(self, self.state.input.apiserver, targetOf(self), lease, requestOptions(self));
}

/** Stores the lease as it was written. */
export function storeRenewedLease({ state }: HeartbeatSelf, event: RequestSucceeded): void {
  state.lease = event.body.object as Lease;
  state.leaseTries = 0;
}

/**
 * Counts a failed attempt. The connection stays: with HTTP/2 the kubelet closes only idle connections after a failed
 * heartbeat (`onHeartbeatFailure` in cmd/kubelet/app/server.go), and its watches keep this one in use.
 */
export function handleLeaseFailure(self: HeartbeatSelf): void {
  self.state.leaseTries += 1;
}

/** Returns the ms between two renewals. As the node lease controller, with a jitter of up to 4 %. */
export function renewPeriodMs({ state }: Pick<HeartbeatSelf, 'state'>): number {
  return renewIntervalMs(state.input.config['node-lease-duration-seconds']) * (1 + 0.04 * state.jitter);
}
