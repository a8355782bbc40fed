/** Tests the invariants about the work of controllers, each with a violation and its nearest misses. */

import { describe, expect, test } from 'vitest';
import { endpoints } from './endpoints.ts';
import { controllerManagerLease } from './leader-leases.ts';
import { namespaces } from './namespaces.ts';
import { replicas } from './replicas.ts';
import { surge } from './surge.ts';
import {
  clusterObjectOf,
  deleting,
  type ObjectFields,
  objectOf,
  ownedBy,
  podOf,
  readyConditions,
} from './testing/made-up-objects.ts';
import { MadeUpRun } from './testing/made-up-run.ts';

type Change = (run: MadeUpRun) => void;

describe(replicas.name, () => {
  const pod = (name: string, metadata: object = {}, phase = 'Running') =>
    podOf(name, { metadata: { ...ownedBy('ReplicaSet', 'web'), ...metadata }, status: { phase } });
  const set = (count: number) => objectOf('web', { spec: { replicas: count } });
  const surging = (maxSurge: number) => ({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge } } });

  test.each([
    ['replicationcontrollers', 'ReplicationController', { replicas: 2 }, 2],
    ['replicasets.apps', 'ReplicaSet', {}, 1],
    ['statefulsets.apps', 'StatefulSet', { replicas: 3 }, 3],
    ['jobs.batch', 'Job', { parallelism: 2, completions: 9 }, 2],
    ['daemonsets.apps', 'DaemonSet', surging(0), 1],
    ['daemonsets.apps', 'DaemonSet', surging(1), 2],
  ])('%s: a %s with %j may have %i pods on a node', (resource, kind, spec, most) => {
    const run = new MadeUpRun(replicas);
    run.write(resource, objectOf('web', { spec }));
    run.write('pods', podOf('bare'));
    for (let i = 0; i <= most; i++)
      run.write('pods', podOf(`web-${i}`, { metadata: ownedBy(kind, 'web'), spec: { nodeName: 'n1' } }));
    const violations = [`pod default/web-${most} is number ${most + 1} of ${kind} web, which should have ${most}`];
    expect(run).toMatchObject({ violations, checks: most + 1 });
  });

  test.each([
    ['DaemonSet', 'daemonsets.apps', 0],
    ['ReplicaSet', 'replicasets.apps', 1],
  ])('only a DaemonSet counts each node by itself: %s', (kind, resource, count) => {
    const run = new MadeUpRun(replicas);
    run.write(resource, objectOf('web'));
    for (const nodeName of ['n1', 'n2'])
      run.write('pods', podOf(nodeName, { metadata: ownedBy(kind, 'web'), spec: { nodeName } }));
    expect(run.violations).toHaveLength(count);
  });

  function violationsAfter(change: Change, ms = 0): number {
    const run = new MadeUpRun(replicas);
    run.renew(controllerManagerLease, 'first');
    run.write('replicasets.apps', set(1));
    run.write('pods', pod('a'));
    change(run);
    run.pass(ms);
    run.write('pods', pod('b'));
    return run.violations.length;
  }

  test.each<[string, Change, number]>([
    ['the first was updated', (run) => run.write('pods', pod('a', { labels: { a: 'b' } })), 1],
    ['the first is being deleted', (run) => run.write('pods', pod('a', deleting)), 0],
    ['the first has succeeded', (run) => run.write('pods', pod('a', {}, 'Succeeded')), 0],
    ['the first has failed', (run) => run.write('pods', pod('a', {}, 'Failed')), 0],
    ['the first is gone', (run) => run.delete('pods', pod('a')), 0],
    ['a bare pod has replaced the first', (run) => run.write('pods', podOf('a', { metadata: { uid: 'new' } })), 0],
    ['the controller is gone', (run) => run.delete('replicasets.apps', set(1)), 0],
    ['the controller was scaled up', (run) => run.write('replicasets.apps', set(2)), 0],
  ])('a second pod is created after %s', (_, change, count) => {
    expect(violationsAfter(change)).toBe(count);
  });

  test.each<[string, Change]>([
    ['a fault', (run) => run.faultFreePeriods.recordFault(run.nowMs)],
    ['a new leader', (run) => run.renew(controllerManagerLease, 'second')],
    [
      'an earlier, larger number of replicas',
      (run) => {
        run.write('replicasets.apps', set(2));
        run.write('replicasets.apps', set(1));
      },
    ],
  ])('%s excuses a pod too many for exactly a minute', (_, change) => {
    expect([60_000, 60_001].map((ms) => violationsAfter(change, ms))).toEqual([0, 1]);
  });
});

describe(surge.name, () => {
  const set = (name: string, count: number, owner = 'web') =>
    objectOf(name, { metadata: ownedBy('Deployment', owner), spec: { replicas: count } });

  function withOldSet(strategy: object | undefined): MadeUpRun {
    const run = new MadeUpRun(surge);
    run.write('deployments.apps', objectOf('web', { spec: { replicas: 10, strategy } }));
    run.write('replicasets.apps', set('foreign', 50, 'unknown'));
    run.write('replicasets.apps', objectOf('bare', { spec: { replicas: 50 } }));
    run.write('replicasets.apps', set('old', 10));
    return run;
  }

  test.each([
    [undefined, 3],
    [{ rollingUpdate: { maxSurge: '11%' } }, 2],
    [{ rollingUpdate: { maxSurge: 4 } }, 4],
    [{ type: 'Recreate' }, 0],
  ])('the strategy %j allows %i more than 10 pods', (strategy, more) => {
    const run = withOldSet(strategy);
    run.write('replicasets.apps', set('new', more));
    run.write('replicasets.apps', set('new', more + 1));
    expect(run.violations).toEqual([
      `ReplicaSet default/new is scaled to ${more + 1}, which gives Deployment web ${11 + more} replicas with only ${10 + more} allowed`,
    ]);
  });

  test('only growth is checked', () => {
    const run = withOldSet(undefined);
    for (const count of [9, 9, 8]) run.write('replicasets.apps', set('new', count));
    run.delete('replicasets.apps', set('new', 8));
    run.delete('deployments.apps', objectOf('web'));
    expect(run).toMatchObject({ violations: { length: 1 }, checks: 2 });
  });

  test.each([
    [false, 2, 1],
    [true, 2, 0],
    [true, 3, 1],
  ])('only after a fault (%s) may the controller count an earlier size: %i new pods', (hasFault, count, violations) => {
    const run = withOldSet({ rollingUpdate: { maxSurge: 2 } });
    run.write('replicasets.apps', set('old', 12));
    if (hasFault) run.faultFreePeriods.recordFault(run.nowMs);
    run.write('replicasets.apps', set('new', count));
    expect(run.violations).toHaveLength(violations);
  });
});

describe(endpoints.name, () => {
  const slices = 'endpointslices.discovery.k8s.io';
  const targetRef = { kind: 'Pod', namespace: 'default', name: 'a', uid: 'a' };
  const service = (spec: object = {}) => objectOf('web', { spec: { selector: { app: 'web' }, ...spec } });
  const pod = ({ metadata, status }: ObjectFields = {}) =>
    podOf('a', {
      metadata: { labels: { app: 'web' }, ...metadata },
      status: { podIP: '10.0.0.1', conditions: readyConditions, ...status },
    });
  const slice = (endpoint: object = {}) =>
    objectOf('web-1', {
      metadata: { labels: { 'kubernetes.io/service-name': 'web' }, ...ownedBy('Service', 'web') },
      endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready: true }, targetRef, ...endpoint }],
    });
  const unready = pod({ status: { conditions: [] } });

  function withOneEndpoint(): MadeUpRun {
    const run = new MadeUpRun(endpoints);
    run.write('services', service());
    run.write('pods', pod());
    run.write(slices, slice());
    return run;
  }

  /** Lets time pass while a controller manager renews its Lease. */
  function work(run: MadeUpRun, seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      run.renew(controllerManagerLease, 'first');
      run.pass(1000);
    }
  }

  test.each<[string, Change]>([
    ['is gone', (run) => run.delete('pods', pod())],
    ['is gone', (run) => run.write('pods', pod({ metadata: { uid: 'new' } }))],
    ['is gone', (run) => run.write(slices, slice({ targetRef: { ...targetRef, uid: 'old' } }))],
    ['does not match', (run) => run.write('pods', pod({ metadata: { labels: {} } }))],
    ['does not match', (run) => run.write('services', service({ selector: { app: 'web', tier: 'front' } }))],
    ['has the address 10.0.0.2', (run) => run.write('pods', pod({ status: { podIP: '10.0.0.2' } }))],
    ['is not ready', (run) => run.write('pods', unready)],
  ])('the address of a pod that %s is reported once, after a minute', (what, change) => {
    const run = withOneEndpoint();
    work(run, 10);
    run.write(slices, slice());
    change(run);
    work(run, 30);
    run.write(slices, run.objects.of(slices).get('default/web-1') ?? slice());
    work(run, 30);
    expect(run.violations).toEqual([]);
    work(run, 2);
    const violations = [`endpoints default/web contain 10.0.0.1 of pod default/a, which ${what}`];
    expect(run).toMatchObject({ violations, checks: 6 });
  });

  test.each<[string, Change]>([
    ['the pod is ready again', (run) => run.write('pods', pod())],
    ['the endpoint is marked', (run) => run.write(slices, slice({ conditions: { ready: false } }))],
    ['the endpoint is no pod', (run) => run.write(slices, slice({ targetRef: { ...targetRef, kind: 'Node' } }))],
    ['the slice is deleted', (run) => run.delete(slices, slice())],
    ['the Service is deleted', (run) => run.delete('services', service())],
    ['the Service wants such pods', (run) => run.write('services', service({ publishNotReadyAddresses: true }))],
    ['the controller manager pauses', (run) => run.pass(10_000)],
    [
      'a rule of the user forbids the update',
      (run) => {
        run.deliver('object.replace', { from: 'manager', body: { resource: slices, object: slice() } });
        run.deliver('request.refused', { body: { status: { reason: 'Forbidden' } } }, 'manager');
      },
    ],
  ])('a pod that is not ready is no violation if within the minute %s', (_, change) => {
    const run = withOneEndpoint();
    run.write('pods', unready);
    work(run, 30);
    change(run);
    work(run, 50);
    expect(run.violations).toEqual([]);
  });
});

test('a namespace must be empty when it is removed, and not before', () => {
  const run = new MadeUpRun(namespaces);
  const secretIn = (namespace: string) => objectOf('key', { metadata: { namespace } });
  for (const name of ['shop', 'shop-2']) {
    run.write('secrets', secretIn(name));
    run.write('namespaces', clusterObjectOf(name, { metadata: deleting }));
  }
  run.delete('secrets', secretIn('shop'));
  for (const name of ['shop', 'shop-2']) run.delete('namespaces', clusterObjectOf(name));
  const violations = ['namespace shop-2 was deleted, but secrets shop-2/key still exists'];
  expect(run).toMatchObject({ violations, checks: 2 });
});
