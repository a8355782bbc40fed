import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { applyChanges, byIndex, byNamespace, makeStore } from './store.ts';

type ObjectOnNode = KubernetesObject & { node: string };
const object = (name: string, node: string): ObjectOnNode => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  node,
});
const indexers = { namespace: byNamespace, node: (pod: ObjectOnNode) => [pod.node] };

test('finds an object by key and by index, and updates the index when the value changes', () => {
  const store = makeStore<ObjectOnNode>();
  const a = object('a', '');
  const b = object('b', 'n1');
  applyChanges(
    store,
    [
      { type: 'ADDED', object: a },
      { type: 'ADDED', object: b },
    ],
    indexers,
  );
  expect([...byIndex(store, 'node', 'n1').keys()]).toEqual(['default/b']);
  applyChanges(store, [{ type: 'MODIFIED', object: object('a', 'n1'), old: a }], indexers);
  expect([...byIndex(store, 'node', 'n1').keys()]).toEqual(['default/b', 'default/a']);
  expect(byIndex(store, 'node', '').size).toBe(0);
  expect(byIndex(store, 'namespace', 'default').size).toBe(2);
  applyChanges(store, [{ type: 'DELETED', object: b }], indexers);
  expect([...byIndex(store, 'node', 'n1').keys()]).toEqual(['default/a']);
  expect(store.objects.size).toBe(1);
});
