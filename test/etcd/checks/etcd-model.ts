/** A sequential model of etcd's KV API: which reply each call can have in each state, and which revision it makes. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { Model, TimedCall } from '../../../protocol/linearizability.ts';
import type { KvRanged, RangeBody } from '../../../protocol/messages/etcd.ts';
import type { EtcdReply, EtcdRequest, RecordedCall } from '../clients/history.ts';
import { type EtcdState, emptyState, endLease, isSameState, readRange, runTxn, type TxnResult } from './etcd-state.ts';
import type { RevisionHistory } from './revision-history.ts';

/** A step of the model: a client's call, or the expiry of a lease, which nobody requests. */
export interface ModelCall extends TimedCall {
  readonly client: string;
  readonly member: string;
  readonly asked: EtcdRequest | { readonly type: 'lease.expire'; readonly body: { readonly id: number } };
  /** Undefined where the outcome is unknown. */
  readonly answered: EtcdReply | undefined;
}

/**
 * Selects the recorded calls that must fit into one order, and adds the expiry of leases.
 *
 * Left out are calls that were refused (nothing was done), grants and renewals of leases (they make no revision), reads
 * without a reply, and reads of a member's local state or of old revisions (see `snapshot-reads.ts`). A lease lives for
 * its full TTL from the start of the last call that renewed it, less what a fast clock takes away: `fastest` is 0.05
 * for one that gains 5 %.
 */
export function modelCalls(calls: readonly RecordedCall[], fastest = 0): ModelCall[] {
  const chosen: ModelCall[] = calls.filter(isOrdered);
  for (const [id, lease] of leasesOf(calls)) {
    chosen.push({
      client: 'etcd',
      member: 'its clock',
      asked: { type: 'lease.expire', body: { id } },
      startMs: lease.renewedMs + lease.ttlMs * (1 - fastest),
      endMs: Number.POSITIVE_INFINITY,
      answered: undefined,
    });
  }
  return chosen;
}

function isOrdered({ asked, answered }: RecordedCall): boolean {
  if (answered?.type === 'etcd.refused' || asked.type === 'lease.keep-alive' || asked.type === 'lease.grant')
    return false;
  if (asked.type !== 'kv.range') return answered !== undefined || asked.type !== 'kv.compact';
  return answered !== undefined && asked.body.serializable !== true;
}

/** Returns when each lease was last renewed, by calls that are known to have arrived. */
function leasesOf(calls: readonly RecordedCall[]): Map<number, { ttlMs: number; renewedMs: number }> {
  const leases = new Map<number, { ttlMs: number; renewedMs: number }>();
  for (const { asked, answered, startMs } of calls) {
    if (asked.type === 'lease.grant' && answered?.type !== 'etcd.refused') {
      leases.set(asked.body.id ?? 0, { ttlMs: asked.body.ttlSeconds * 1000, renewedMs: startMs });
    } else if (asked.type === 'lease.keep-alive' && answered?.type === 'lease.described') {
      const lease = leases.get(asked.body.id);
      if (lease === undefined || answered.body.ttlSeconds <= 0) continue;
      lease.renewedMs = Math.max(lease.renewedMs, startMs);
    }
  }
  return leases;
}

/**
 * Returns the model. A history of revisions keeps the search short: a call with an unknown outcome can only have made a
 * revision that no other call claims and whose changes match its own. Every write must match what watches received.
 */
export function etcdModel(history?: RevisionHistory): Model<EtcdState, ModelCall> {
  return {
    initial: emptyState,
    isSame: isSameState,
    step: (state, call) => {
      const { asked, answered } = call;
      if (asked.type === 'kv.range') return isRead(state, asked.body, answered) ? state : undefined;
      if (asked.type === 'kv.compact') return hasRevision(answered, state.revision) ? state : undefined;
      if (asked.type === 'lease.grant' || asked.type === 'lease.keep-alive') return state;
      if (!canMake(state.revision + 1, answered, history)) return undefined;
      const written = applyWrite(state, asked);
      if (written === undefined || !matchesHistory(written, history, answered !== undefined)) return undefined;
      return answered === undefined || matchesReply(written, answered) ? written.state : undefined;
    },
  };
}

function applyWrite(state: EtcdState, asked: ModelCall['asked']): TxnResult | undefined {
  if (asked.type === 'kv.txn') return runTxn(state, asked.body);
  const { id } = asked.body as { id: number };
  return state.ended.has(id) ? undefined : endLease(state, id);
}

function isRead(state: EtcdState, body: RangeBody, answered: EtcdReply | undefined): boolean {
  if (answered?.type !== 'kv.ranged' || answered.body.revision !== state.revision) return false;
  if (body.revision !== undefined && body.revision > 0) return true;
  return isRanged(readRange(state, body), answered.body);
}

/** Returns whether the reply to a range request matches the state. */
export function isRanged(held: ReturnType<typeof readRange>, told: KvRanged['body']): boolean {
  return held.count === told.count && held.more === told.more && deepEqual(held.kvs, told.kvs);
}

function hasRevision(answered: EtcdReply | undefined, revision: number): boolean {
  return answered !== undefined && 'revision' in answered.body && answered.body.revision === revision;
}

/** Returns quickly whether a call could have made a revision, or could have changed nothing before it. */
function canMake(revision: number, answered: EtcdReply | undefined, history: RevisionHistory | undefined): boolean {
  if (answered !== undefined) return hasRevision(answered, revision) || hasRevision(answered, revision - 1);
  // After the last known revision its time does not matter, since no call with a known reply comes later.
  return history === undefined || (revision <= history.last && history.revisions.get(revision)?.isClaimed !== true);
}

function matchesReply({ state, succeeded, results }: TxnResult, answered: EtcdReply): boolean {
  if (!hasRevision(answered, state.revision)) return false;
  if (answered.type !== 'kv.committed') return true;
  return answered.body.succeeded === succeeded && deepEqual(answered.body.results, results);
}

/** Returns whether a write can have made its revision. An unanswered call that changed nothing can be left out. */
function matchesHistory(
  { state, changed }: TxnResult,
  history: RevisionHistory | undefined,
  isAnswered: boolean,
): boolean {
  if (changed.size === 0) return isAnswered;
  const known = history?.revisions.get(state.revision);
  if (known === undefined) return true;
  for (const [key, { type, kv }] of known.events) {
    if (!changed.has(key)) return false;
    const held = state.kvs.get(key);
    if (type === 'delete' ? held !== undefined : !deepEqual(held, kv)) return false;
  }
  return true;
}
