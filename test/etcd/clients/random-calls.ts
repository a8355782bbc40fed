/** The random calls of a client: all kinds of reads, leases, and creates, updates and deletes as of an API server. */

import {
  type KvOp,
  type LeaseGrant,
  prefixEnd,
  type RangeBody,
  type TxnBody,
} from '../../../protocol/messages/etcd.ts';
import type { EtcdRequest } from './history.ts';
import type { EtcdLoadSelf } from './state.ts';

/** The kinds of calls, each with its share of a thousand calls. */
const callMix: readonly (readonly [share: number, make: (self: EtcdLoadSelf) => EtcdRequest])[] = [
  [150, create],
  [260, update],
  [40, putUnguarded],
  [90, deleteGuarded],
  [20, deleteUnguarded],
  [40, putTwo],
  [120, get],
  [60, getLocally],
  [90, list],
  [30, listPast],
  [95, useLease],
  [5, compact],
];

/** Returns a random next call. */
export function nextRandomCall(self: EtcdLoadSelf): EtcdRequest {
  let drawn = self.random() * 1_000;
  for (const [share, make] of callMix) {
    drawn -= share;
    if (drawn < 0) return make(self);
  }
  return get(self);
}

function randomKey(self: EtcdLoadSelf): string {
  const { keys } = self.state.input;
  return keys[Math.floor(self.random() * keys.length)]!;
}

/** Returns a value that no other call writes, so that every value shows which call wrote it. */
function uniqueValue({ state }: EtcdLoadSelf): string {
  return `${state.input.name}:${++state.writes}`;
}

function makeTxn(compare: TxnBody['compare'], success: readonly KvOp[], failure: readonly KvOp[] = []): EtcdRequest {
  return { type: 'kv.txn', body: { compare, success, failure } };
}

function readKey(key: string): KvOp {
  return { op: 'range', range: { key } };
}

/** Creates an object as the API server does: only if the key does not exist. */
function create(self: EtcdLoadSelf): EtcdRequest {
  const key = randomKey(self);
  const { lease } = self.state;
  const put: KvOp = { op: 'put', key, value: uniqueValue(self), ...(lease !== 0 && self.random() < 0.3 && { lease }) };
  return makeTxn([{ key, target: 'version', op: '=', value: 0 }], [put], [readKey(key)]);
}

/** Updates an object as the API server does: only at the known revision. */
function update(self: EtcdLoadSelf): EtcdRequest {
  const key = randomKey(self);
  const value = self.state.known.get(key) ?? 0;
  const put: KvOp = { op: 'put', key, value: uniqueValue(self), prevKv: self.random() < 0.5 };
  return makeTxn([{ key, target: 'mod', op: '=', value }], [put], [readKey(key)]);
}

function putUnguarded(self: EtcdLoadSelf): EtcdRequest {
  return makeTxn([], [{ op: 'put', key: randomKey(self), value: uniqueValue(self) }]);
}

function deleteGuarded(self: EtcdLoadSelf): EtcdRequest {
  const key = randomKey(self);
  const value = self.state.known.get(key) ?? 0;
  return makeTxn([{ key, target: 'mod', op: '=', value }], [{ op: 'delete', key, prevKv: true }], [readKey(key)]);
}

function deleteUnguarded(self: EtcdLoadSelf): EtcdRequest {
  return makeTxn([], [{ op: 'delete', key: randomKey(self) }]);
}

/** Writes two keys in one revision and reads one of them. Nobody may ever see only one of the writes. */
function putTwo(self: EtcdLoadSelf): EtcdRequest {
  const { keys } = self.state.input;
  const at = Math.floor(self.random() * keys.length);
  const one = keys[at]!;
  const other = keys[(at + 1) % keys.length]!;
  const value = uniqueValue(self);
  return makeTxn([], [{ op: 'put', key: one, value }, { op: 'put', key: other, value }, readKey(one)]);
}

function get(self: EtcdLoadSelf): EtcdRequest {
  return { type: 'kv.range', body: { key: randomKey(self) } };
}

function getLocally(self: EtcdLoadSelf): EtcdRequest {
  return { type: 'kv.range', body: { ...fullRange(self), serializable: true } };
}

function list(self: EtcdLoadSelf): EtcdRequest {
  const limit = self.random() < 0.3 ? 2 : 0;
  return { type: 'kv.range', body: { ...fullRange(self), ...(limit > 0 && { limit }) } };
}

/** Reads the range at an older revision, as the next page of an earlier list does. */
function listPast(self: EtcdLoadSelf): EtcdRequest {
  const revision = Math.max(1, self.state.newest - Math.floor(self.random() * 20));
  return { type: 'kv.range', body: { ...fullRange(self), revision } };
}

function fullRange({ state }: EtcdLoadSelf): RangeBody {
  const { prefix } = state.input;
  return { key: prefix, rangeEnd: prefixEnd(prefix) };
}

function useLease(self: EtcdLoadSelf): EtcdRequest {
  const { state } = self;
  const id = state.lease;
  if (id === 0) {
    const body: LeaseGrant['body'] = { id: leaseId(self), ttlSeconds: state.input.leaseSeconds };
    return { type: 'lease.grant', body };
  }
  if (self.random() < 0.7) return { type: 'lease.keep-alive', body: { id } };
  if (self.random() < 0.5) return { type: 'lease.revoke', body: { id } };
  return makeTxn([], [{ op: 'put', key: randomKey(self), value: uniqueValue(self), lease: id }]);
}

/** Returns a lease id that no other client uses. */
function leaseId({ state }: EtcdLoadSelf): number {
  const base = [...state.input.name].reduce((hash, c) => (hash * 31 + c.charCodeAt(0)) % 1_000_000, 7);
  return base * 100_000 + ++state.grants;
}

function compact(self: EtcdLoadSelf): EtcdRequest {
  const revision = Math.max(1, self.state.newest - 10 - Math.floor(self.random() * 100));
  return { type: 'kv.compact', body: { revision } };
}
