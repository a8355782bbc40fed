/** The decisions of a candidate about a Lease: whether it may take the Lease, and what it writes. */

import { copyWith } from '../../../protocol/copy-object.ts';
import type { LeaderElectionInput } from '../../../protocol/messages/informer.ts';
import type { Lease } from '../../../protocol/objects.ts';
import { toRfc3339Micro } from '../../../protocol/time.ts';

/** Whether a candidate may write itself into the Lease: `held` means that another one holds it. */
export type LeaseAvailability = 'free' | 'held';

/**
 * Decides whether a candidate may take the Lease.
 *
 * `isLapsed`: the Lease was not seen to change for its whole duration, by this candidate's own timer. The times in the
 * Lease come from another machine's clock and are never compared.
 */
export function checkLease(lease: Lease, identity: string, isLapsed: boolean): LeaseAvailability {
  const holder = lease.spec?.holderIdentity ?? '';
  return holder === '' || holder === identity || isLapsed ? 'free' : 'held';
}

/** Returns whether the election record is unchanged. As client-go, it compares the content and not the version. */
export function isSameRecord(a: Lease | undefined, b: Lease): boolean {
  const x = a?.spec;
  const y = b.spec;
  return (
    a !== undefined &&
    x?.holderIdentity === y?.holderIdentity &&
    x?.renewTime === y?.renewTime &&
    x?.acquireTime === y?.acquireTime &&
    x?.leaseTransitions === y?.leaseTransitions &&
    x?.leaseDurationSeconds === y?.leaseDurationSeconds
  );
}

/** Makes the Lease that a leader gives back: without a holder, and lapsed after a second. */
export function releaseLease(lease: Lease, nowMs: number): Lease {
  const now = toRfc3339Micro(nowMs);
  const spec = { ...lease.spec, holderIdentity: '', leaseDurationSeconds: 1, acquireTime: now, renewTime: now };
  return { ...lease, spec };
}

/** Makes the Lease that a candidate writes: a renewal, a takeover, or (without `observed`) a new one. */
export function claimLease(observed: Lease | undefined, input: LeaderElectionInput, nowMs: number): Lease {
  const now = toRfc3339Micro(nowMs);
  const spec = observed?.spec;
  const isMine = spec?.holderIdentity === input.identity;
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: observed?.metadata ?? { name: input.name, namespace: input.namespace },
    spec: copyWith(spec ?? {}, {
      holderIdentity: input.identity,
      leaseDurationSeconds: Math.floor(input.leaseDurationMs / 1000),
      acquireTime: isMine ? (spec?.acquireTime ?? now) : now,
      renewTime: now,
      leaseTransitions: (spec?.leaseTransitions ?? 0) + (observed === undefined || isMine ? 0 : 1),
    }),
  };
}
