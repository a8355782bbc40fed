import { expect, test } from 'vitest';
import type { TxnBody } from '../../../../protocol/messages/etcd.ts';
import { measureTxn } from './quota.ts';
import { readSnapshot, snapshotOf } from './snapshot.ts';
import { applyCommand, type EtcdStore, emptyStore } from './store.ts';

function run(store: EtcdStore, txn: TxnBody) {
  return applyCommand(store, { kind: 'txn', txn, ...measureTxn(txn) }).reply?.body;
}

/** Replaces the version of a key at a revision, 0 for a new key. */
const replace = (key: string, revision: number, mark?: string): TxnBody => ({
  compare: [{ key, target: 'mod', op: '=', value: revision }],
  success: [{ op: 'put', key, value: 'same' }],
  failure: [{ op: 'range', range: { key } }],
  ...(mark !== undefined && { mark }),
});

test('a transaction with a mark that arrives again gets its first result, whatever was written since', () => {
  const store = emptyStore();
  const first = run(store, replace('a', 0, 'x/1'));
  expect(first).toMatchObject({ succeeded: true, revision: 2 });
  run(store, replace('a', 2, 'x/2'));
  expect(run(store, replace('a', 0, 'x/1'))).toEqual(first);
  expect(store.mvcc.revision).toBe(3);
});

test('another transaction with the same content fails', () => {
  const store = emptyStore();
  run(store, replace('a', 0, 'x/1'));
  expect(run(store, replace('a', 0, 'y/1'))).toMatchObject({ succeeded: false });
  expect(run(store, replace('a', 0))).toMatchObject({ succeeded: false });
});

test('a deletion that arrives again succeeds again', () => {
  const store = emptyStore();
  run(store, replace('a', 0));
  const remove: TxnBody = { ...replace('a', 2, 'x/1'), success: [{ op: 'delete', key: 'a' }] };
  const first = run(store, remove);
  expect(first).toMatchObject({ succeeded: true, results: [{ op: 'delete', deleted: 1 }] });
  expect(run(store, remove)).toEqual(first);
});

test('marks survive a snapshot', () => {
  const store = emptyStore();
  const first = run(store, replace('a', 0, 'x/1'));
  const restored = readSnapshot(snapshotOf(store, 1, 1))?.store as EtcdStore;
  expect(run(restored, replace('a', 0, 'x/1'))).toEqual(first);
});
