import { expect, test } from 'vitest';
import { nodeLifecycleReconciler as rule } from '../../../actors/control-plane/controller-manager/node-lifecycle/controller.ts';
import { node, pod } from '../../../actors/control-plane/controller-manager/testing/objects.ts';
import { testController } from '../../../actors/control-plane/controller-manager/testing/stage.ts';
import { emptyStore } from '../../../actors/control-plane/etcd/store/store.ts';
import { migrateState } from './states.ts';

test('syncs go on from states that were saved when all kinds of keys had stages of the same names', () => {
  const p = testController(rule, [node('n0'), node('n1', 'False')]);
  p.add(pod('on-n1', { spec: { nodeName: 'n1' } }));
  const { syncs } = p.stage.memory;
  const stages = ['tainting node', 'tainting evictions', 'marking pod'];
  expect([...syncs.values()].map(({ stage }) => stage)).toEqual(stages);
  for (const sync of syncs.values()) sync.stage = sync.stage.slice(0, sync.stage.indexOf(' '));
  migrateState(
    'node-lifecycle-controller',
    { state: p.stage.memory } as never,
    Object.fromEntries(stages.map((name) => [name, {}])),
  );
  for (const call of p.takeRequests()) p.ok(call, call.body.object);
  expect([...syncs.keys()]).toEqual([]);
});

test('what had arrived at a stream is now in its socket', () => {
  const socket = { stream: { arrived: 'abc' } };
  migrateState('container', { state: { sockets: new Map([['s1', socket]]) } } as never);
  expect(socket).toEqual({ arrived: 'abc', stream: {} });
});

test('a member of etcd gets the fields that it did not have', () => {
  const { marks: _marks, ...store } = emptyStore();
  const progress = {};
  migrateState('etcd', { state: { store, raft: { progress: new Map([['peer', progress]]) } } } as never);
  expect(store).toEqual(emptyStore());
  expect(progress).toEqual({ probedAt: 0 });
});
