/** Tests the invariants about etcd, watches and caches, each with a violation and its nearest misses. */

import { describe, expect, test } from 'vitest';
import { addVersion, emptyMvcc } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { KeyValue } from '../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { cacheConsistency } from './cache-consistency.ts';
import { durableWrites } from './durable-writes.ts';
import { replacedVersions } from './replaced-versions.ts';
import { type ObjectFields, podOf } from './testing/made-up-objects.ts';
import { MadeUpRun } from './testing/made-up-run.ts';
import { watchDelivery } from './watches.ts';

const podAt = (name: string, revision: number, fields: ObjectFields = {}) =>
  podOf(name, { ...fields, metadata: { resourceVersion: String(revision) } });
const labelled = (name: string, app: string) => podOf(name, { metadata: { labels: { app } } });

describe(watchDelivery.name, () => {
  const received = 'reader, which watches pods, received';

  /** Opens a watch after revision 2. It selects 3 and 5, the write 6 with which `a` leaves it, and 7. */
  function watching(request: object = {}): MadeUpRun {
    const run = new MadeUpRun(watchDelivery);
    for (const app of ['web', 'web']) run.write('pods', labelled('a', app));
    run.write('pods', labelled('other', 'db'));
    for (const app of ['web', 'db', 'web']) run.write('pods', labelled('a', app));
    const body = { resource: 'pods', resourceVersion: '2', labelSelector: 'app=web', ...request };
    run.deliver('object.watch', { from: 'reader', stream: 1, body });
    return run;
  }

  function tell(run: MadeUpRun, revision: number, type = 'MODIFIED', earlier?: KubernetesObject[]): void {
    run.deliver('object.changed', { stream: 1, body: { type, object: podAt('a', revision), earlier } }, 'reader');
    run.pass();
  }

  test.each([
    [[3, 5, 6, 7], []],
    [[5, 6], ['revision 5 (MODIFIED default/a), but not 3 (default/a)']],
    [[7], ['revision 7 (MODIFIED default/a), but not 3 (default/a)']],
    [[3, 5, 7], ['revision 7 (MODIFIED default/a), but not 6 (default/a)']],
    [[3, 3], ['revision 3 (MODIFIED default/a) after 3']],
    [[3, 5, 3, 6], ['revision 3 (MODIFIED default/a) after 5']],
  ])('the revisions %j are delivered', (revisions, violations) => {
    const run = watching();
    for (const revision of revisions) tell(run, revision);
    expect(run.violations).toEqual(violations.map((what) => `${received} ${what}`));
    expect(run.checks).toBe(revisions.length);
  });

  test.each([
    [2, ['revision 2 (BOOKMARK ) after 3']],
    [3, []],
    [4, []],
    [5, ['a bookmark at revision 5, but not 5 (default/a)']],
  ])('a bookmark at %i follows revision 3', (revision, violations) => {
    const run = watching();
    tell(run, 3);
    tell(run, revision, 'BOOKMARK');
    expect(run.violations).toEqual(violations.map((what) => `${received} ${what}`));
  });

  test.each([
    ['node-1', [`${received} a bookmark at revision 8, but not 8 (default/a)`]],
    ['node-2', []],
  ])('a watch of the pods of %s is not told that a pod was bound to node-1', (node, violations) => {
    const run = watching({ labelSelector: undefined, fieldSelector: `spec.nodeName=${node}` });
    run.write('pods', podOf('a', { spec: { nodeName: 'node-1' } }));
    tell(run, 8, 'BOOKMARK');
    expect(run.violations).toEqual(violations);
  });

  test('one message can carry several changes', () => {
    const run = watching();
    tell(run, 6, 'MODIFIED', [podAt('a', 3), podAt('a', 5)]);
    expect(run).toMatchObject({ violations: [], checks: 3 });
  });

  test('an event waits until the log has been read that far, and a creation or deletion must not be missed', () => {
    const run = watching({ resourceVersion: '7' });
    tell(run, 9);
    tell(run, 11);
    expect(run.checks).toBe(0);
    run.write('pods', labelled('b', 'web'));
    run.write('pods', labelled('a', 'web'));
    run.delete('pods', labelled('b', 'web'));
    run.write('pods', labelled('a', 'web'));
    run.pass();
    expect(run.violations.map((what) => what.split('but not ')[1])).toEqual(['8 (default/b)', '10 (default/b)']);
  });

  test.each([{ resourceVersion: '0' }, { sendInitialEvents: true }, { resource: 'a.b.c' }, { labelSelector: '(' }])(
    'a watch with %j is not followed',
    (request) => {
      const run = watching(request);
      tell(run, 7);
      expect(run.checks).toBe(0);
    },
  );

  test.each(['stream.broken', 'stream.closed', 'object.changed'])('a watch that %s has ended is forgotten', (type) => {
    const run = watching();
    run.deliver(type, { stream: 1, body: { type: 'ERROR' } }, 'reader');
    tell(run, 7);
    expect(run.checks).toBe(0);
  });
});

describe(cacheConsistency.name, () => {
  /** Returns a run with the selected pods `a` at revision 2 and `b` at revisions 3 and 5, and an informer. */
  function caching(version: number, cached: readonly KubernetesObject[], address = 'cache'): MadeUpRun {
    const run = new MadeUpRun(cacheConsistency);
    run.pass();
    for (const name of ['a', 'b']) run.write('pods', labelled(name, 'web'));
    run.write('pods', labelled('other', 'db'));
    run.write('pods', labelled('b', 'web'));
    addInformer(run, address, version, cached);
    return run;
  }

  function addInformer(run: MadeUpRun, address: string, version: number, cached: readonly KubernetesObject[]): void {
    const input = { resource: 'pods', labelSelector: 'app=web' };
    run.states.set(address, { input, version, objects: new Map(cached.map((pod) => [objectKey(pod), pod])) });
    run.spawn('informer', address, input);
  }

  const a = podAt('a', 2);
  test.each([
    [5, [a, podAt('b', 5)], undefined],
    [4, [a, podAt('b', 3)], undefined],
    [5, [a], 'is missing default/b'],
    [5, [a, podAt('b', 3)], 'has revision 3, not 5, of default/b'],
    [3, [a, podAt('b', 3, { spec: { nodeName: 'n1' } })], 'has different content at revision 3 for default/b'],
    [3, [a, podAt('b', 3, { status: { phase: 'Failed' } })], 'has different content at revision 3 for default/b'],
    [2, [a, podAt('b', 3)], 'has default/b, which does not exist'],
  ])('a cache at revision %i is compared with that revision, once: case %#', (version, cached, what) => {
    const run = caching(version, cached);
    run.pass();
    run.pass();
    const violations = what === undefined ? [] : [`cache, which has cached pods up to revision ${version}, ${what}`];
    expect(run).toMatchObject({ violations, checks: 1 });
  });

  test.each<[string, number, (run: MadeUpRun) => void]>([
    ['is ahead of the log', 6, () => {}],
    ['is older than the last compaction', 3, (run) => Object.assign(run.store, { compactRevision: 4 })],
    ['has ended', 5, (run) => run.end('informer', 'cache')],
  ])('a cache that %s is not compared', (_, version, change) => {
    const run = caching(version, []);
    run.spawn('controller', 'other', { resource: 'pods' });
    run.spawn('informer', 'custom', { resource: 'widgets.example.com' });
    change(run);
    for (let i = 0; i < 3; i++) run.pass();
    expect(run.checks).toBe(0);
  });

  test('caches take turns, and a large one uses up several', () => {
    const run = caching(2, [a], 'small');
    const many = Array.from({ length: 198 }, (_, i) => podAt(`pod-${i}`, 2));
    addInformer(run, 'large', 3, many);
    const checks = [1, 2, 3, 4].map(() => {
      run.pass();
      return run.checks;
    });
    expect(checks).toEqual([1, 1, 1, 2]);
  });
});

describe(replacedVersions.name, () => {
  const confirmed = (revision: number) => `revision ${revision} of /registry/pods/default/a was confirmed to`;

  /** Returns a run in which a pod has the revisions 2 to 5. */
  function withHistory(): MadeUpRun {
    const run = new MadeUpRun(replacedVersions);
    for (let i = 0; i < 4; i++) run.write('pods', podOf('a'));
    return run;
  }

  function update(run: MadeUpRun, client: string, sent: object, written: number, reply = 'request.succeeded'): void {
    const body = { resource: 'pods', namespace: 'default', name: 'a', ...sent };
    run.deliver('patch' in sent ? 'object.patch' : 'object.replace', { from: client, request: 7, body });
    run.deliver(reply, { request: 7, body: { object: podAt('a', written), status: {} } }, client);
    run.pass();
  }

  test.each([
    [4, 5, []],
    [3, 4, []],
    [3, 5, [`${confirmed(5)} one as replacing 3, but it replaced 4`]],
    [2, 4, [`${confirmed(4)} one as replacing 2, but it replaced 3`]],
  ])('an update of revision %i is confirmed as %i', (named, written, violations) => {
    for (const field of ['object', 'patch']) {
      const run = withHistory();
      update(run, 'one', { [field]: podAt('a', named) }, written);
      run.pass();
      expect(run).toMatchObject({ violations, checks: 1 });
    }
  });

  test('one revision must not be confirmed to two clients', () => {
    const run = withHistory();
    for (const client of ['one', 'two']) update(run, client, { object: podAt('a', 4) }, 5);
    expect(run.violations).toEqual([`${confirmed(5)} two, and also to one`]);
  });

  test.each([
    ['names no version', { object: podOf('a') }, 5, undefined],
    ['is a dry run', { object: podAt('a', 2), dryRun: true }, 5, undefined],
    ['has changed nothing', { object: podAt('a', 5) }, 5, undefined],
    ['has no history', { object: podAt('a', 2), name: 'compacted' }, 5, undefined],
    ['was refused', { object: podAt('a', 2) }, 5, 'request.refused'],
    ['has timed out', { object: podAt('a', 2) }, 5, 'request.expired'],
  ])('an update that %s is not checked', (_, sent, written, reply) => {
    const run = withHistory();
    update(run, 'one', sent, written, reply);
    expect(run.checks).toBe(0);
  });

  test('a confirmation waits until the log has its revision', () => {
    const run = withHistory();
    update(run, 'one', { object: podAt('a', 4) }, 6);
    expect(run.checks).toBe(0);
    run.write('pods', podOf('a'));
    run.pass();
    expect(run.violations).toEqual([`${confirmed(6)} one as replacing 4, but it replaced 5`]);
  });
});

describe(durableWrites.name, () => {
  const key = '/registry/pods/default/a';
  const written = `version 2 of ${key} (revision 3)`;

  test.each<[string, Partial<KeyValue> | undefined, string | undefined]>([
    ['an equal copy', { value: podOf('a') }, undefined],
    ['another value', { value: podOf('b') }, written],
    ['another version', { version: 7 }, `version 7 of ${key} (revision 3)`],
    ['another key', { key: '/b' }, 'version 2 of /b (revision 3)'],
    ['a later revision', { modRevision: 4 }, `version 2 of ${key} (revision 4)`],
    ['a deletion', { version: 0 }, `the deletion of ${key}`],
    ['nothing', undefined, 'absent'],
  ])('a restarted member has %s in place of a committed write', (_, fields, is) => {
    const run = new MadeUpRun(durableWrites);
    run.write('pods', podOf('a'));
    run.write('pods', podOf('a'));
    run.pass();
    const [first, second] = run.store.changes as [KeyValue, KeyValue];
    const restarted = { ...emptyMvcc(), revision: 3 };
    addVersion(restarted, first, 1);
    if (fields !== undefined) addVersion(restarted, { ...second, ...fields }, 1);
    run.log.read(new Map([['etcd-0', restarted]]), () => {});
    run.pass();
    run.pass();
    const violations = is === undefined ? [] : [`revision 3 was ${written}, and is ${is} in etcd-0`];
    expect(run).toMatchObject({ violations, checks: 1 });
  });
});
