/** The handlers for writes: they validate requests before anything is proposed. */

import { etcdFull } from '../../../protocol/exhaustion-logs.ts';
import type { Message } from '../../../protocol/message.ts';
import type { KvCompact, KvTxn, LeaseGrant, LeaseRevoke } from '../../../protocol/messages/etcd.ts';
import { checkCompaction } from './auto-compaction.ts';
import { findProposal } from './proposals.ts';
import { pendingEntries, propose, refuse } from './propose.ts';
import { queueLinearizableRead } from './read-handlers.ts';
import { txnFault } from './requests.ts';
import type { EtcdSelf } from './state.ts';
import { maxLeaseTtlSeconds, minLeaseTtlSeconds } from './store/leases.ts';
import { fitsQuota, measureTxn } from './store/quota.ts';
import type { StoreCommand } from './store/store.ts';
import type { StoreErrorCode } from './store/store-errors.ts';
import { isReadOnly } from './store/txn.ts';

/** Handles a transaction: refuses an invalid one, reads without the log if it only reads, and otherwise proposes it. */
export function handleTxn(self: EtcdSelf, event: KvTxn): void {
  const { flags, proposals } = self.state;
  const txn = event.body;
  const fault = txnFault(txn, flags['max-txn-ops']);
  if (fault !== undefined) {
    refuse(self, event, fault);
  } else if (isReadOnly(txn)) {
    queueLinearizableRead(self, event);
  } else {
    const earlier = findProposal(proposals, event);
    if (earlier === 'new') proposeTxn(self, event);
    else if (earlier !== 'waiting') self.reply(event, earlier.type, earlier.body);
  }
}

/** Proposes a transaction. As in etcd, one that would exceed the quota is refused first and raises the alarm. */
function proposeTxn(self: EtcdSelf, event: KvTxn): void {
  const { flags, store } = self.state;
  const { valueBytes, cost } = measureTxn(event.body);
  if (cost > flags['max-request-bytes']) refuse(self, event, 'RequestTooLarge');
  else if (!fitsQuota(store.mvcc, cost, flags['quota-backend-bytes'])) refuseForSpace(self, event);
  else propose(self, { kind: 'txn', txn: event.body, valueBytes, cost }, event);
}

/** Refuses a request for lack of space, and raises the alarm unless it is already raised or proposed. */
export function refuseForSpace(self: EtcdSelf, message: Message): void {
  const { store } = self.state;
  refuse(self, message, 'NoSpace');
  const isOnItsWay = () => pendingEntries(self.state).some((entry) => entry.kind === 'alarm');
  if (store.noSpace.includes(self.address) || isOnItsWay()) return;
  self.log('error', etcdFull);
  propose(self, { kind: 'alarm', member: self.address });
}

/** Returns a handler that refuses a request while the disk is full. One that is in the log already is answered from there. */
export function refuseUnlessProposed(fault: StoreErrorCode): (self: EtcdSelf, message: Message) => void {
  return (self, message) => {
    const earlier = findProposal(self.state.proposals, message);
    if (earlier === 'new') refuse(self, message, fault);
    else if (earlier !== 'waiting') self.reply(message, earlier.type, earlier.body);
  };
}

/** Proposes a request that needs no validation, unless it is a duplicate. */
function proposeOnce(self: EtcdSelf, message: Message, entry: () => StoreCommand): void {
  const earlier = findProposal(self.state.proposals, message);
  if (earlier === 'new') propose(self, entry(), message);
  else if (earlier !== 'waiting') self.reply(message, earlier.type, earlier.body);
}

/** Handles a compaction request. `physical` makes no difference here: the space is free when the reply is sent. */
export function handleCompaction(self: EtcdSelf, event: KvCompact): void {
  proposeOnce(self, event, () => ({ kind: 'compact', revision: event.body.revision }));
}

/**
 * Handles a request for a lease and chooses its id if none is given. A time to live that is too short is extended, as
 * in etcd.
 */
export function handleLeaseGrant(self: EtcdSelf, event: LeaseGrant): void {
  const { flags } = self.state;
  const { id = 0, ttlSeconds } = event.body;
  if (ttlSeconds > maxLeaseTtlSeconds) {
    refuse(self, event, 'LeaseTTLTooLarge');
    return;
  }
  const minTtlSeconds = minLeaseTtlSeconds(flags['election-timeout']);
  proposeOnce(self, event, () => ({
    kind: 'grant',
    id: id === 0 ? freshLeaseId(self) : id,
    ttlSeconds: Math.max(ttlSeconds, minTtlSeconds),
  }));
}

function freshLeaseId(self: EtcdSelf): number {
  for (;;) {
    const id = 1 + Math.floor(self.random() * (Number.MAX_SAFE_INTEGER - 1));
    const isPending = () => pendingEntries(self.state).some((entry) => entry.kind === 'grant' && entry.id === id);
    const isTaken = self.state.store.leases.has(id) || isPending();
    if (!isTaken) return id;
  }
}

/** Handles a request to revoke a lease. */
export function handleLeaseRevoke(self: EtcdSelf, event: LeaseRevoke): void {
  proposeOnce(self, event, () => ({ kind: 'revoke', id: event.body.id }));
}

/** Handles an operator's request to disarm the alarm, after space was freed. */
export function handleAlarmDisarm(self: EtcdSelf, event: Message): void {
  proposeOnce(self, event, () => ({ kind: 'disarm' }));
}

/** Runs auto-compaction, if the flags enable it. */
export function autoCompact(self: EtcdSelf): void {
  const { retention, compactions, store } = self.state;
  if (retention === undefined) return;
  const revision = checkCompaction(compactions, retention, self.monotonic(), store.mvcc.revision);
  if (revision === undefined || revision <= store.mvcc.compactRevision) return;
  self.log('info', `starting auto ${retention.mode} compaction`, { revision });
  propose(self, { kind: 'compact', revision });
}
