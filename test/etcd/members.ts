/** Converts the state of members for the checkers. Only this file knows how etcd stores it. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import { isAlive } from '../../actors/control-plane/etcd/store/mvcc.ts';
import type { Engine } from '../../engine/engine.ts';
import type { StateValue } from '../../engine/statechart/chart.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { RaftEntry } from '../../protocol/messages/raft.ts';
import type { RaftView } from './checks/raft-safety.ts';

/** Returns the Raft state of a member; undefined while it does not take part. */
export function raftView(member: string, life: number, memory: unknown, state: StateValue): RaftView | undefined {
  const role = roleOf(state);
  if (role === undefined) return undefined;
  const { raft, applied } = memory as EtcdMemberState;
  const { offset, entries } = raft.log;
  return {
    member,
    life,
    role,
    term: raft.term,
    firstIndex: offset + 1,
    lastIndex: offset + entries.length,
    commit: raft.commit,
    applied,
    termAt: (index) => entries[index - offset - 1]!.term,
    identityAt: (index) => entries[index - offset - 1],
  };
}

/** Returns whether two entries with the same index and term are the same proposal. */
export function isSameEntry(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  const one = a as RaftEntry;
  const other = b as RaftEntry;
  return one.proposer === other.proposer && one.number === other.number && deepEqual(one.command, other.command);
}

/** Returns the number of the leader, or -1 where there is none. A single member always leads. */
export function leaderOf(engine: Engine, members: readonly string[]): number {
  if (members.length === 1) return 0;
  return members.findIndex((address) => roleOf(engine.inspectActor(address)?.stateValue ?? '') === 'leader');
}

/**
 * Returns whether a member serves requests. Before that it may hold data from the page cache, which nobody has seen and
 * a power loss may still destroy.
 */
export function isServing(state: StateValue): boolean {
  return typeof state !== 'string' && 'serving' in state;
}

/** Returns the index of the last entry that a member has applied. */
export function appliedIndex(memory: unknown): number {
  return (memory as EtcdMemberState).applied;
}

/** Returns a text that is equal for equal stores. */
export function digestOf(memory: unknown): string {
  const { mvcc, leases, noSpace, members, proposals, marks } = (memory as EtcdMemberState).store;
  const heads = [...mvcc.histories.values()].map(({ head }) => head).filter(isAlive);
  heads.sort((a, b) => (a.key < b.key ? -1 : 1));
  return JSON.stringify({
    revision: mvcc.revision,
    compactRevision: mvcc.compactRevision,
    keys: heads.map(({ key, value, createRevision, modRevision, version, lease }) => [
      key,
      value,
      createRevision,
      modRevision,
      version,
      lease,
    ]),
    changes: mvcc.changes.map(({ key, modRevision }) => `${key}@${modRevision}`),
    leases: [...leases.values()].map(({ id, ttlSeconds, keys }) => [id, ttlSeconds, [...keys].sort()]).sort(),
    noSpace,
    members,
    proposals: [...proposals].sort(),
    marks: marks && [...marks.before, ...marks.latest],
  });
}

/**
 * Returns the Raft role of a member from its chart's state `serving.raft.<role>`; undefined where it does not serve.
 */
export function roleOf(state: StateValue): RaftView['role'] | undefined {
  const serving = typeof state === 'string' ? undefined : state.serving;
  const raft = typeof serving === 'string' ? undefined : serving?.raft;
  const role = typeof raft === 'string' ? raft : Object.keys(raft ?? {})[0];
  return role as RaftView['role'] | undefined;
}
