/** The replicated state machine: it applies log entries and returns replies and changes, the same on every member. */

import type { Message } from '../../../../protocol/message.ts';
import type {
  AlarmDisarmed,
  EtcdRefused,
  KeyValue,
  KvCommitted,
  KvCompacted,
  KvOp,
  KvOpResult,
  LeaseGranted,
  LeaseRevoked,
  MemberChanged,
  TxnBody,
} from '../../../../protocol/messages/etcd.ts';
import { isWithin } from '../requests.ts';
import { compact, compactionFault } from './compaction.ts';
import { attachToLeases, keysOf, type Lease } from './leases.ts';
import { changeMembers, type MemberChange, type Members, noMembers } from './members.ts';
import { emptyMvcc, firstChange, isAlive, type KeyChange, type Mvcc } from './mvcc.ts';
import { makeRefusal, type StoreErrorCode } from './store-errors.ts';
import { deleteKeys, runTxn, type TxnOutcome } from './txn.ts';

/** A command in the log. It is applied once it is committed. */
export type StoreCommand =
  /** `valueBytes` are the sizes of the values put (see `runTxn`), `cost` is what they may add to the store. */
  | { readonly kind: 'txn'; readonly txn: TxnBody; readonly valueBytes: readonly number[]; readonly cost: number }
  | { readonly kind: 'compact'; readonly revision: number }
  | { readonly kind: 'grant'; readonly id: number; readonly ttlSeconds: number }
  | { readonly kind: 'revoke'; readonly id: number }
  /** Raised by a member that is out of space, and disarmed by an operator for all members. */
  | { readonly kind: 'alarm'; readonly member: string }
  | { readonly kind: 'disarm' }
  | { readonly kind: 'member'; readonly change: MemberChange };

/** Everything that results from the log. Plain data. */
export interface EtcdStore {
  readonly mvcc: Mvcc;
  readonly leases: Map<number, Lease>;
  /** The members that are out of space, sorted. While there is one, puts are refused. */
  noSpace: string[];
  members: Members;
  /** By incarnation of a member, the number of its last applied proposal, so that none is applied twice (Raft §8). */
  readonly proposals: Map<string, number>;
  /** The recent writes that have a mark. */
  marks: MarkedWrites;
}

/** The reply to the proposer of an entry. */
export type EntryReply = ReplyOf<
  KvCommitted | KvCompacted | LeaseGranted | LeaseRevoked | AlarmDisarmed | MemberChanged | EtcdRefused
>;
type ReplyOf<M> = M extends Message<infer Type, infer Body> ? { readonly type: Type; readonly body: Body } : never;

/** The result of an entry: the reply, if any, and the changes of its revision for watchers. */
export interface AppliedEntry {
  readonly reply: EntryReply | undefined;
  readonly changes: readonly KeyChange[];
}

/** Creates an empty store. */
export function emptyStore(members = noMembers): EtcdStore {
  return { mvcc: emptyMvcc(), leases: new Map(), noSpace: [], members, proposals: new Map(), marks: noMarkedWrites() };
}

/**
 * Returns whether a proposal must be applied, and records it. It must not if the leader received it twice. Nor must it
 * if later proposals of the same member overtook it, because then it cannot be told from such a duplicate.
 */
export function isNewProposal({ proposals }: EtcdStore, proposer: string, number: number): boolean {
  if (number <= (proposals.get(proposer) ?? 0)) return false;
  proposals.set(proposer, number);
  return true;
}

/**
 * Applies one entry. The result depends only on the store and the entry, not on a clock, randomness or a member's
 * flags. So members that have applied the same log have the same store.
 */
export function applyCommand(store: EtcdStore, entry: StoreCommand): AppliedEntry {
  switch (entry.kind) {
    case 'txn':
      return applyTxn(store, entry);
    case 'compact':
      return applyCompact(store, entry.revision);
    case 'grant':
      return applyGrant(store, entry.id, entry.ttlSeconds);
    case 'revoke':
      return applyRevoke(store, entry.id);
    case 'alarm':
      if (!store.noSpace.includes(entry.member)) store.noSpace = [...store.noSpace, entry.member].sort();
      return { reply: undefined, changes: [] };
    case 'disarm': {
      const members = store.noSpace;
      store.noSpace = [];
      return replyWith('alarm.disarmed', { members });
    }
    case 'member':
      return applyChange(store, entry.change);
  }
}

function applyTxn(store: EtcdStore, entry: Extract<StoreCommand, { kind: 'txn' }>): AppliedEntry {
  if (store.noSpace.length > 0 && entry.cost > 0) return refuse(store, 'NoSpace');
  const outcome = runOnce(store, entry.txn, entry.valueBytes);
  if (typeof outcome === 'string') return refuse(store, outcome);
  const { revision, succeeded, results, changes } = outcome;
  attachToLeases(store.leases, changes);
  return { reply: { type: 'kv.committed', body: { revision, succeeded, results } }, changes };
}

/** Runs a transaction, unless it is the repetition of one that was done. */
function runOnce(store: EtcdStore, txn: TxnBody, valueBytes: readonly number[]): TxnOutcome | StoreErrorCode {
  const outcome = runTxn(store.mvcc, store.leases, txn, valueBytes);
  if (txn.mark === undefined || typeof outcome === 'string') return outcome;
  if (!outcome.succeeded) return earlierOutcome(store.marks, store.mvcc, txn) ?? outcome;
  recordMark(store.marks, txn.mark, outcome.revision);
  return outcome;
}

function applyCompact(store: EtcdStore, revision: number): AppliedEntry {
  const fault = compactionFault(store.mvcc, revision);
  if (fault !== undefined) return refuse(store, fault);
  compact(store.mvcc, revision);
  return replyWith('kv.compacted', { revision: store.mvcc.revision });
}

function applyGrant(store: EtcdStore, id: number, ttlSeconds: number): AppliedEntry {
  if (store.noSpace.length > 0) return refuse(store, 'NoSpace');
  if (store.leases.has(id)) return refuse(store, 'LeaseExist');
  store.leases.set(id, { id, ttlSeconds, keys: new Set() });
  return replyWith('lease.granted', { id, ttlSeconds });
}

function applyChange(store: EtcdStore, change: MemberChange): AppliedEntry {
  const members = changeMembers(store.members, change);
  if (typeof members === 'string') return refuse(store, members);
  store.members = members;
  return replyWith('member.changed', members);
}

/** Revokes a lease and deletes its keys in one revision, in order. */
function applyRevoke(store: EtcdStore, id: number): AppliedEntry {
  const lease = store.leases.get(id);
  if (lease === undefined) return refuse(store, 'LeaseNotFound');
  const changes = deleteKeys(store.mvcc, keysOf(lease));
  if (changes.length > 0) store.mvcc.revision++;
  store.leases.delete(id);
  return { reply: { type: 'lease.revoked', body: { revision: store.mvcc.revision } }, changes };
}

function replyWith<T extends EntryReply['type']>(
  type: T,
  body: Extract<EntryReply, { readonly type: T }>['body'],
): AppliedEntry {
  return { reply: { type, body } as EntryReply, changes: [] };
}

function refuse(store: EtcdStore, fault: StoreErrorCode): AppliedEntry {
  return { reply: { type: 'etcd.refused', body: makeRefusal(fault, store.mvcc.compactRevision) }, changes: [] };
}

/**
 * The revisions of recent writes with a mark. One that arrives again is not done again: it gets the result of the first
 * time. They are in two generations: when the latest is full, it replaces the one before.
 */
interface MarkedWrites {
  latest: Map<string, number>;
  before: Map<string, number>;
}

/** How many writes are kept at least. A client repeats a write within seconds. */
const writesKept = 4_096;

/** Creates an empty record of writes. */
/** Returns the marks of a store that remembers no write. */
export function noMarkedWrites(): MarkedWrites {
  return { latest: new Map(), before: new Map() };
}

/** Records the revision of a write. */
function recordMark(writes: MarkedWrites, mark: string, revision: number): void {
  writes.latest.set(mark, revision);
  if (writes.latest.size < writesKept) return;
  writes.before = writes.latest;
  writes.latest = new Map();
}

/**
 * Returns the first result of a transaction whose comparisons no longer hold because it was done before; undefined if
 * it was not.
 */
function earlierOutcome(writes: MarkedWrites, mvcc: Mvcc, { mark = '', success }: TxnBody) {
  const revision = writes.latest.get(mark) ?? writes.before.get(mark);
  if (revision === undefined || revision < mvcc.compactRevision) return undefined;
  const changes = changesAt(mvcc, revision);
  const results = success.map((op) => resultIn(changes, op));
  if (results.includes(undefined)) return undefined;
  return { revision, succeeded: true, results: results as KvOpResult[], changes: [] } satisfies TxnOutcome;
}

function changesAt(mvcc: Mvcc, revision: number): readonly KeyValue[] {
  return mvcc.changes.slice(firstChange(mvcc, revision), firstChange(mvcc, revision + 1));
}

/** Returns the result of an operation by the changes that its transaction has made. */
function resultIn(changes: readonly KeyValue[], op: KvOp): KvOpResult | undefined {
  if (op.op === 'range') return undefined;
  if (op.op === 'put') {
    const kv = changes.find(({ key }) => key === op.key);
    return kv === undefined || !isAlive(kv) ? undefined : { op: 'put', kv };
  }
  const deletions = changes.filter((kv) => !isAlive(kv) && isWithin(kv.key, op.key, op.rangeEnd ?? ''));
  return { op: 'delete', deleted: deletions.length };
}
