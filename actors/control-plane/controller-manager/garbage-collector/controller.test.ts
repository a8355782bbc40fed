/** Tests of the garbage collector. The test acts as its informers and the API server. */

import { describe, expect, test } from 'vitest';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, ObjectMeta } from '../../../../protocol/objects.ts';
import { controller, node, ownedBy, pod } from '../testing/objects.ts';
import { ControllerTest, describeCalls, testController } from '../testing/stage.ts';
import { garbageCollectorReconciler as rule } from './controller.ts';

const rc = controller(1);
const child = (name: string, given: Partial<ObjectMeta> = {}) =>
  pod(name, { meta: { ...ownedBy(rc), resourceVersion: '7', ...given } });
const noController = failure.notFound('replicationcontrollers', 'web');

const definitionOfSites = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'sites.example.com', uid: 'crd' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'sites', kind: 'Site' },
    versions: [{ name: 'v1', served: true, storage: true }],
  },
  status: { conditions: [{ type: 'Established', status: 'True' }] },
};

/** Returns the object while it is being deleted and held by a finalizer. */
function ending<T extends KubernetesObject>(object: T, finalizer: string): T {
  return withMeta(object, { deletionTimestamp: '2026-01-01T00:01:00Z', finalizers: [finalizer], resourceVersion: '9' });
}

describe('an object whose owner is deleted', () => {
  test('is deleted after it and its owner were read from the API server', () => {
    const p = testController(rule, [rc, child('a')]);
    expect(p.takeRequests()).toEqual([]);
    p.remove(rc);
    const looked = p.takeOnlyRequest();
    expect(describeCalls([looked])).toEqual(['get pods/a']);
    p.ok(looked, child('a'));
    // The deletion of the owner was observed, so it need not be read.
    const deletion = p.takeOnlyRequest();
    expect(describeCalls([deletion])).toEqual(['delete pods/a']);
    expect(deletion.body.options).toEqual({
      propagationPolicy: 'Background',
      preconditions: { uid: 'a', resourceVersion: '7' },
    });
    p.ok(deletion);
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
  });

  test('is kept if it has another owner by now, which the cache does not show yet', () => {
    const p = testController(rule, [rc, child('a')]);
    p.remove(rc);
    const other = controller(1, { meta: { name: 'other', uid: 'other' } });
    p.ok(p.takeOnlyRequest(), child('a', ownedBy(other)));
    const asked = p.takeOnlyRequest();
    expect(describeCalls([asked])).toEqual(['get replicationcontrollers/other']);
    p.ok(asked, other);
    expect(p.takeRequests()).toEqual([]);
  });

  test('only loses the reference if it has another owner', () => {
    const second = node('n9');
    const ownerReferences = [
      ...(child('a').metadata.ownerReferences ?? []),
      ...(ownedBy(second).ownerReferences ?? []),
    ];
    const both = child('a', { ownerReferences });
    const p = testController(rule, [rc, second, both]);
    p.remove(rc);
    p.ok(p.takeOnlyRequest(), both);
    p.ok(p.takeOnlyRequest(), second);
    const patch = p.takeOnlyRequest();
    expect(patch.body).toMatchObject({
      resource: 'pods',
      name: 'a',
      patchType: 'strategic',
      patch: { metadata: { ownerReferences: [{ $patch: 'delete', uid: 'rc' }], uid: 'a' } },
    });
  });

  test('is checked again if the deletion is refused because of a change', () => {
    const p = testController(rule, [rc, child('a')]);
    p.remove(rc);
    p.ok(p.takeOnlyRequest(), child('a'));
    p.refuse(p.takeOnlyRequest(), failure.conflict('pods', 'a', 'changed'));
    p.advance(5);
    expect(describeCalls(p.takeRequests())).toEqual(['get pods/a']);
  });

  test('is removed from the graph if it is gone or was replaced', () => {
    for (const answer of ['gone', 'another']) {
      const p = testController(rule, [rc, child('a')]);
      p.remove(rc);
      if (answer === 'gone') p.refuse(p.takeOnlyRequest(), failure.notFound('pods', 'a'));
      else p.ok(p.takeOnlyRequest(), child('a', { uid: 'later' }));
      p.advance(60_000);
      expect(p.takeRequests()).toEqual([]);
    }
  });

  test('is not checked if it is already being deleted', () => {
    const p = testController(rule, [rc, child('a', { deletionTimestamp: '2026-01-01T00:01:00Z' })]);
    p.remove(rc);
    expect(p.takeRequests()).toEqual([]);
  });
});

describe('an object whose owner was never seen', () => {
  test('is kept if the owner exists after all', () => {
    const p = testController(rule);
    p.add(child('a'));
    p.ok(p.takeOnlyRequest(), child('a'));
    p.ok(p.takeOnlyRequest(), rc);
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
  });

  test.each([
    ['there is none of that name', undefined],
    ['one of that name came later', controller(1, { meta: { uid: 'later' } })],
  ])('is deleted when %s', (_, found) => {
    const p = testController(rule);
    p.add(child('a'));
    p.ok(p.takeOnlyRequest(), child('a'));
    if (found === undefined) p.refuse(p.takeOnlyRequest(), noController);
    else p.ok(p.takeOnlyRequest(), found);
    expect(describeCalls(p.takeRequests())).toEqual(['delete pods/a']);
  });

  test('is kept while the owner cannot be read', () => {
    const p = testController(rule);
    p.add(child('a'));
    p.ok(p.takeOnlyRequest(), child('a'));
    p.refuse(p.takeOnlyRequest(), failure.serviceUnavailable('connect: connection refused'));
    expect(p.takeRequests()).toEqual([]);
    p.advance(5);
    expect(describeCalls(p.takeRequests())).toEqual(['get pods/a']);
  });

  test('is checked only when all caches are synced, because the owner may still appear', () => {
    const p = new ControllerTest(rule);
    p.add(child('a'));
    p.add(rc);
    p.sync();
    expect(p.takeRequests()).toEqual([]);
  });

  test('is kept until the kind of the owner is served', () => {
    const p = testController(rule);
    const stranger = child('a', {
      ownerReferences: [{ apiVersion: 'example.com/v1', kind: 'Site', name: 'x', uid: 'x' }],
    });
    p.add(stranger);
    p.ok(p.takeOnlyRequest(), stranger);
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
    // Without an owner, it must not stay for ever.
    p.add(definitionOfSites);
    p.ok(
      p.takeRequests().find(({ type }) => type === 'object.get'),
      stranger,
    );
    const asked = p.takeOnlyRequest();
    expect(describeCalls([asked])).toEqual(['get sites.example.com/x']);
    p.refuse(asked, failure.notFound('sites', 'x'));
    expect(describeCalls(p.takeRequests())).toEqual(['delete pods/a']);
  });
});

describe('an object whose reference does not name the owner that has its uid', () => {
  const wrongReferences = {
    namespace: child('stray', { namespace: 'other', uid: 'stray' }),
    name: child('stray', { uid: 'stray', ...changedOwner({ name: 'nobody' }) }),
    kind: child('stray', { uid: 'stray', ...changedOwner({ kind: 'Secret' }) }),
  };
  const message =
    'ownerRef [v1/ReplicationController, namespace: other, name: web, uid: rc] does not exist in namespace "other"';

  describe.each(Object.entries(wrongReferences))('another %s', (field, stray) => {
    const events = field === 'namespace' ? [`OwnerRefInvalidNamespace: ${message}`] : [];
    const orders: [string, (p: ControllerTest<unknown>) => void][] = [
      ['after the owner', (p) => [p.sync(), p.add(rc), p.takeRequests(), p.add(stray)]],
      ['before the owner', (p) => [p.sync(), p.add(stray), p.add(rc)]],
      ['before the collector started', (p) => [p.add(stray), p.add(rc), p.sync()]],
    ];
    test.each(orders)('is deleted if it was made %s', (_, observe) => {
      const p = new ControllerTest(rule);
      observe(p as ControllerTest<unknown>);
      p.ok(p.takeOnlyRequest(), stray);
      p.refuse(p.takeOnlyRequest(), noController);
      expect(describeCalls(p.takeRequests())).toEqual(['delete pods/stray']);
      expect(p.events()).toEqual(events);
      p.add(child('a'));
      expect(p.takeRequests()).toEqual([]);
    });
  });

  test('is kept if it has no namespace and its owner has one', () => {
    const p = testController(rule, [rc]);
    const stray = p.add(node('n1', 'True', { meta: ownedBy(rc) }));
    p.ok(p.takeOnlyRequest(), stray);
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
    expect(p.events()).toEqual([
      'OwnerRefInvalidNamespace: ownerRef [v1/ReplicationController, namespace: , name: web, uid: rc] does not exist in namespace ""',
    ]);
  });
});

/** Returns the owner reference of a child with other fields. */
function changedOwner(fields: object): Partial<ObjectMeta> {
  return { ownerReferences: ownedBy(rc).ownerReferences?.map((owner) => ({ ...owner, ...fields })) ?? [] };
}

describe('an owner that is deleted in the foreground', () => {
  test('waits for the dependents that block it, and is then deleted', () => {
    const p = testController(rule, [rc, child('a')]);
    const waiting = p.change(ending(rc, 'foregroundDeletion'));
    const [first, second] = p.takeRequests();
    expect(describeCalls([first, second].flatMap((call) => call ?? []))).toEqual([
      'get replicationcontrollers/web',
      'get pods/a',
    ]);
    p.ok(first, waiting);
    p.ok(second, child('a'));
    p.ok(p.takeOnlyRequest(), waiting);
    const deletion = p.takeOnlyRequest();
    expect(describeCalls([deletion])).toEqual(['delete pods/a']);
    p.change(child('a', { deletionTimestamp: '2026-01-01T00:01:00Z' }));
    p.ok(deletion);
    expect(p.takeRequests()).toEqual([]);

    p.remove(child('a'));
    p.ok(p.takeOnlyRequest(), waiting);
    const patch = p.takeOnlyRequest();
    expect(patch.body).toMatchObject({
      resource: 'replicationcontrollers',
      name: 'web',
      patchType: 'merge',
      patch: { metadata: { resourceVersion: '9', finalizers: null } },
    });
  });

  test('does not wait for dependents that do not block it, which are deleted afterwards', () => {
    const p = testController(rule, [rc, child('a', ownedBy(rc, { blockOwnerDeletion: false }))]);
    const waiting = p.change(ending(rc, 'foregroundDeletion'));
    const [first] = p.takeRequests();
    p.ok(first, waiting);
    expect(describeCalls(p.takeRequests())).toEqual(['patch replicationcontrollers/web']);
  });

  test('deletes a dependent that is added while it waits', () => {
    const p = testController(rule, [ending(rc, 'foregroundDeletion')]);
    p.ok(p.takeOnlyRequest(), ending(rc, 'foregroundDeletion'));
    p.takeRequests();
    p.add(child('late'));
    expect(describeCalls(p.takeRequests())).toEqual(['get pods/late']);
  });

  test('is checked once, and not at each change while it waits', () => {
    const p = testController(rule, [rc, child('a'), child('b')]);
    p.change(ending(rc, 'foregroundDeletion'));
    expect(p.takeRequests()).toHaveLength(3);
    p.change(withMeta(ending(rc, 'foregroundDeletion'), { resourceVersion: '10' }));
    p.advance(0);
    expect([...p.stage.memory.queue.keys.values()]).toEqual(['taken', 'taken', 'taken']);
  });
});

describe('an owner whose dependents are to be orphaned', () => {
  test('is deleted after its dependents were orphaned', () => {
    const p = testController(rule, [rc, child('a'), child('b')]);
    const orphaning = p.change(ending(rc, 'orphan'));
    const patches = p.takeRequests();
    expect(describeCalls(patches)).toEqual(['patch pods/a', 'patch pods/b']);
    expect(patches[0]?.body.patch).toEqual({
      metadata: { ownerReferences: [{ $patch: 'delete', uid: 'rc' }], uid: 'a' },
    });
    p.ok(patches[0]);
    p.refuse(patches[1], failure.notFound('pods', 'b'));
    p.ok(p.takeOnlyRequest(), orphaning);
    expect(p.takeOnlyRequest().body.patch).toEqual({ metadata: { resourceVersion: '9', finalizers: null } });
  });

  test('keeps its other finalizers', () => {
    const p = testController(rule, [rc]);
    p.change(ending(rc, 'orphan'));
    p.ok(p.takeOnlyRequest(), withMeta(ending(rc, 'orphan'), { finalizers: ['example.com/mine', 'orphan'] }));
    expect(p.takeOnlyRequest().body.patch.metadata.finalizers).toEqual(['example.com/mine']);
  });

  test('is kept until all its dependents are orphaned', () => {
    const p = testController(rule, [rc, child('a')]);
    p.change(ending(rc, 'orphan'));
    p.refuse(p.takeOnlyRequest(), failure.internalError('etcd'));
    expect(p.takeRequests()).toEqual([]);
    p.advance(5);
    expect(describeCalls(p.takeRequests())).toEqual(['patch pods/a']);
  });
});

test('thirty objects with one deleted owner need two requests each', () => {
  const children = Array.from({ length: 30 }, (_, i) => child(`pod-${i}`));
  const p = testController(rule, [rc, ...children]);
  p.remove(rc);
  let count = 0;
  for (let calls = p.takeRequests(); calls.length > 0; calls = p.takeRequests()) {
    count += calls.length;
    for (const call of calls)
      p.ok(
        call,
        children.find(({ metadata }) => metadata.name === call.body.name),
      );
  }
  expect(count).toBe(60);
});
