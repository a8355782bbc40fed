import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { applyEvent, type LocalStore, replaceAll } from './local-store.ts';

const object = (name: string, version: number, uid = name): KubernetesObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', uid, resourceVersion: String(version) },
});
const storeWith = (...objects: KubernetesObject[]): LocalStore => {
  const store = { objects: new Map(), version: 0 };
  replaceAll(store, objects, 10);
  return store;
};

test('reports a new list as its differences', () => {
  const a = object('a', 1);
  const b = object('b', 2);
  const c = object('c', 3);
  const store = storeWith(a, b, c);
  const b2 = object('b', 11);
  const d = object('d', 12);
  expect(replaceAll(store, [a, b2, d], 12)).toEqual([
    { type: 'MODIFIED', object: b2, old: b },
    { type: 'ADDED', object: d },
    { type: 'DELETED', object: c, old: c },
  ]);
  expect(store.version).toBe(12);
});

test('reports both changes if an object was deleted and created again without a watch', () => {
  const old = object('a', 1, 'u1');
  const young = object('a', 11, 'u2');
  const changes = replaceAll(storeWith(old), [young], 12);
  expect(changes.map((change) => change.type)).toEqual(['DELETED', 'ADDED']);
});

test('ignores an event that is not newer than the last seen version', () => {
  const store = storeWith(object('a', 1));
  expect(applyEvent(store, 'MODIFIED', object('a', 10))).toBeUndefined();
  expect(applyEvent(store, 'MODIFIED', object('a', 11))?.type).toBe('MODIFIED');
  expect(applyEvent(store, 'MODIFIED', object('a', 11))).toBeUndefined();
});

test('updates the version after a bookmark and reports no change', () => {
  const store = storeWith();
  expect(applyEvent(store, 'BOOKMARK', object('', 50))).toBeUndefined();
  expect(store.version).toBe(50);
});

test('adds an unknown object whatever the event type is, and reports a deletion with the last known state', () => {
  const store = storeWith();
  const a = object('a', 11);
  expect(applyEvent(store, 'MODIFIED', a)).toEqual({ type: 'ADDED', object: a });
  const deleted = object('a', 12);
  expect(applyEvent(store, 'DELETED', deleted)).toEqual({ type: 'DELETED', object: deleted, old: a });
  expect(applyEvent(store, 'DELETED', deleted)).toBeUndefined();
});
