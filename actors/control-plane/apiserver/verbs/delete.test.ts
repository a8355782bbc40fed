import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { apiservers, pod, TestApiServers } from '../testing/test-api-servers.ts';

let engine: Engine;
let world: TestApiServers;
beforeEach(() => {
  engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  world = new TestApiServers(engine);
});

const web = { resource: 'pods', namespace: 'default', name: 'web' };
const running = { spec: { nodeName: 'n1', terminationGracePeriodSeconds: 20 } };
const configMap = (name: string, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'default', ...metadata },
});
const exists = (resource: string, name: string) =>
  !('status' in world.request('object.get', { resource, namespace: 'default', name }));

describe('deleting a pod', () => {
  it('that runs starts its grace period, and the kubelet stops it', () => {
    const created = world.create('pods', pod('web', running));
    const got = world.expectSuccess('object.delete', web);
    expect(got.object.metadata).toMatchObject({ uid: created.metadata.uid, deletionGracePeriodSeconds: 20 });
    expect(Date.parse(got.object.metadata.deletionTimestamp) - Date.parse(created.metadata.creationTimestamp)).toBe(
      20_000,
    );
    expect(exists('pods', 'web')).toBe(true);
    const options = { gracePeriodSeconds: 0, preconditions: { uid: created.metadata.uid } };
    expect(world.expectSuccess('object.delete', { ...web, options }).object.metadata.name).toBe('web');
    expect(exists('pods', 'web')).toBe(false);
  });

  it('twice can shorten the grace period, but not extend it', () => {
    world.create('pods', pod('web', running));
    const first = world.expectSuccess('object.delete', web).object;
    expect(
      world.expectSuccess('object.delete', { ...web, options: { gracePeriodSeconds: 60 } }).object.metadata,
    ).toEqual(first.metadata);
    const shorter = world.expectSuccess('object.delete', { ...web, options: { gracePeriodSeconds: 5 } }).object
      .metadata;
    expect(shorter.deletionGracePeriodSeconds).toBe(5);
    expect(Date.parse(first.metadata.deletionTimestamp) - Date.parse(shorter.deletionTimestamp)).toBe(15_000);
  });

  it('with a grace period of millions of years ends it within 292, and can still be forced', () => {
    world.create('pods', pod('web', running));
    const { metadata } = world.expectSuccess('object.delete', { ...web, options: { gracePeriodSeconds: 1e15 } }).object;
    expect(metadata.deletionTimestamp).toMatch(/^23\d\d-/);
    world.expectSuccess('object.delete', { ...web, options: { gracePeriodSeconds: 0 } });
    expect(exists('pods', 'web')).toBe(false);
  });

  it('that has no node, or has ended, removes it at once', () => {
    world.create('pods', pod('web'));
    world.expectSuccess('object.delete', web);
    expect(exists('pods', 'web')).toBe(false);
    world.create('pods', pod('web', running));
    world.expectSuccess('object.patch', {
      ...web,
      subresource: 'status',
      patchType: 'merge',
      patch: { status: { phase: 'Succeeded' } },
    });
    world.expectSuccess('object.delete', web);
    expect(exists('pods', 'web')).toBe(false);
  });

  it('sends watches first the marked pod, then its removal', () => {
    world.create('pods', pod('web', running));
    world.settle();
    const watch = world.watch({ resource: 'pods' });
    watch.takeEvents();
    world.expectSuccess('object.delete', { ...web, options: { gracePeriodSeconds: 0 } });
    const events = watch.takeEvents();
    expect(events.map(({ type }) => type)).toEqual(['MODIFIED', 'DELETED']);
    expect(events[1]?.object.metadata.deletionGracePeriodSeconds).toBe(0);
    expect(Number(events[1]?.object.metadata.resourceVersion)).toBeGreaterThan(
      Number(events[0]?.object.metadata.resourceVersion),
    );
  });

  it('is refused if the uid is that of another pod', () => {
    const { metadata } = world.create('pods', pod('web', running));
    expect(world.expectRefusal('object.delete', { ...web, options: { preconditions: { uid: 'x' } } })).toMatchObject({
      code: 409,
      message: `Operation cannot be fulfilled on Pod "web": the UID in the precondition (x) does not match the UID in record (${metadata.uid}). The object might have been deleted and then recreated`,
    });
  });

  it('returns NotFound if it does not exist', () => {
    expect(world.expectRefusal('object.delete', web).message).toBe('pods "web" not found');
  });

  it('by eviction has the same effect', () => {
    world.create('pods', pod('web', running));
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'web', namespace: 'default' } };
    expect(world.expectSuccess('object.create', { ...web, subresource: 'eviction', object: eviction })).toMatchObject({
      code: 201,
    });
    expect(world.get('pods', 'web', 'default').metadata.deletionGracePeriodSeconds).toBe(20);
  });
});

describe('finalizers', () => {
  it('keep an object until an update removes the last one', () => {
    world.create('configmaps', configMap('held', { finalizers: ['a.io/one'] }));
    const target = { resource: 'configmaps', namespace: 'default', name: 'held' };
    expect(world.expectSuccess('object.delete', target).object.metadata).toMatchObject({
      deletionGracePeriodSeconds: 0,
      finalizers: ['a.io/one'],
    });
    world.settle();
    const watch = world.watch({ resource: 'configmaps' });
    watch.takeEvents();
    const freed = world.expectSuccess('object.patch', {
      ...target,
      patchType: 'merge',
      patch: { metadata: { finalizers: null } },
    });
    expect(freed.object.metadata.finalizers).toBeUndefined();
    expect(exists('configmaps', 'held')).toBe(false);
    expect(watch.lines()).toEqual(['DELETED held']);
  });

  it('cannot be added while an object is being deleted', () => {
    world.create('configmaps', configMap('held', { finalizers: ['a.io/one'] }));
    const target = { resource: 'configmaps', namespace: 'default', name: 'held' };
    world.expectSuccess('object.delete', target);
    const patch = { metadata: { finalizers: ['a.io/one', 'a.io/two'] } };
    expect(world.expectRefusal('object.patch', { ...target, patchType: 'merge', patch }).message).toContain(
      'no new finalizers can be added if the object is being deleted, found new finalizers []string{"a.io/two"}',
    );
  });

  it.each([
    ['Foreground', ['foregroundDeletion']],
    ['Orphan', ['orphan']],
  ])('are set for the garbage collector by propagation %s', (propagationPolicy, finalizers) => {
    world.create('configmaps', configMap('owner'));
    const target = { resource: 'configmaps', namespace: 'default', name: 'owner' };
    expect(
      world.expectSuccess('object.delete', { ...target, options: { propagationPolicy } }).object.metadata.finalizers,
    ).toEqual(finalizers);
    expect(exists('configmaps', 'owner')).toBe(true);
  });

  it('are not set by propagation Background, which replies with a Status', () => {
    world.create('configmaps', configMap('owner'));
    const target = { resource: 'configmaps', namespace: 'default', name: 'owner' };
    expect(
      world.expectSuccess('object.delete', { ...target, options: { propagationPolicy: 'Background' } }).object,
    ).toMatchObject({
      kind: 'Status',
      status: 'Success',
      details: { name: 'owner', kind: 'configmaps', uid: expect.any(String) },
    });
  });
});

describe('a namespace', () => {
  const space = { resource: 'namespaces', name: 'team' };
  beforeEach(() => {
    world.expectSuccess('object.create', {
      resource: 'namespaces',
      object: { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } },
    });
  });

  it('is removed when finalize removes its finalizer', () => {
    const ending = world.expectSuccess('object.delete', space).object;
    expect(ending).toMatchObject({ status: { phase: 'Terminating' }, spec: { finalizers: ['kubernetes'] } });
    expect(ending.metadata.deletionTimestamp).toBeDefined();
    expect(world.expectSuccess('object.delete', space).object.status.phase).toBe('Terminating');
    world.expectSuccess('object.replace', {
      ...space,
      subresource: 'finalize',
      object: { ...ending, spec: { finalizers: [] } },
    });
    expect(world.expectRefusal('object.get', space).message).toBe('namespaces "team" not found');
  });

  it('cannot be deleted if the cluster needs it', () => {
    expect(world.expectRefusal('object.delete', { resource: 'namespaces', name: 'kube-system' }).message).toBe(
      'namespaces "kube-system" is forbidden: this namespace may not be deleted',
    );
  });
});

describe('deleting a collection', () => {
  it('of more objects than are deleted at once deletes them all', () => {
    for (let i = 0; i < 501; i++) world.create('configmaps', configMap(`map-${i}`));
    const all = { resource: 'configmaps', namespace: 'default' };
    expect(world.expectSuccess('object.delete-collection', all).object.items).toHaveLength(501);
    expect(world.expectSuccess('object.list', all).object.items).toEqual([]);
  });

  it('deletes the selected objects and returns them', () => {
    for (const name of ['a', 'b', 'c']) world.create('pods', pod(name, { labels: { team: name === 'c' ? 'x' : 'y' } }));
    const got = world.expectSuccess('object.delete-collection', {
      resource: 'pods',
      namespace: 'default',
      labelSelector: 'team=y',
    });
    expect(got.object.items.map((one: { metadata: { name: string } }) => one.metadata.name)).toEqual(['a', 'b']);
    expect(world.expectSuccess('object.list', { resource: 'pods' }).object.items).toHaveLength(1);
  });

  it('deletes an object that the cache does not show yet', () => {
    engine.inject(`${apiservers}.0`, 'cache.lag', { byMs: 200 });
    world.create('configmaps', configMap('new'));
    world.expectSuccess('object.delete-collection', { resource: 'configmaps', namespace: 'default' });
    expect(exists('configmaps', 'new')).toBe(false);
  });

  it('returns an empty list if nothing is selected', () => {
    expect(
      world.expectSuccess('object.delete-collection', { resource: 'pods', namespace: 'default' }).object.items,
    ).toEqual([]);
  });
});

describe('a ReplicationController', () => {
  it('orphans its pods if it is deleted without a policy, as v1 always did', () => {
    const rc = {
      apiVersion: 'v1',
      kind: 'ReplicationController',
      metadata: { name: 'web', namespace: 'default' },
      spec: {
        selector: { app: 'web' },
        template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'nginx' }] } },
      },
    };
    world.create('replicationcontrollers', rc);
    const target = { resource: 'replicationcontrollers', namespace: 'default', name: 'web' };
    expect(world.expectSuccess('object.delete', target).object.metadata.finalizers).toEqual(['orphan']);
    world.expectSuccess('object.delete', { ...target, options: { propagationPolicy: 'Background' } });
    expect(exists('replicationcontrollers', 'web')).toBe(false);
  });
});
