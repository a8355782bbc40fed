/** Tests the invariants about bindings and leaders, each with a violation and its nearest misses. */

import { describe, expect, test } from 'vitest';
import { boundOnce } from './bound-once.ts';
import { schedulerLease } from './leader-leases.ts';
import { nodeCapacity } from './node-capacity.ts';
import { singleLeader } from './single-leader.ts';
import { clusterObjectOf, podOf, requesting } from './testing/made-up-objects.ts';
import { MadeUpRun } from './testing/made-up-run.ts';

describe(boundOnce.name, () => {
  const on = (nodeName: string | undefined, uid = 'web') => podOf('web', { metadata: { uid }, spec: { nodeName } });

  function withNodes(): MadeUpRun {
    const run = new MadeUpRun(boundOnce);
    for (const name of ['n1', 'n2']) run.write('nodes', clusterObjectOf(name));
    return run;
  }

  test.each([
    ['is bound and stays', [on(undefined), on('n1'), on('n1')], [], 1],
    ['is replaced by one on another node', [on('n1'), on('n2', 'new')], [], 2],
    ['moves', [on('n1'), on('n2')], ['pod default/web was bound to n1, and is now bound to n2'], 2],
    ['loses its node', [on('n1'), on(undefined)], ['pod default/web was bound to n1, and is now bound to none'], 2],
    ['is bound to an unknown node', [on('n9')], ['pod default/web is bound to n9, which does not exist'], 1],
  ])('a pod that %s', (_, versions, violations, checks) => {
    const run = withNodes();
    for (const pod of versions) run.write('pods', pod);
    run.delete('pods', on('n1'));
    expect(run).toMatchObject({ violations, checks });
  });

  test.each([
    [59_999, 0],
    [60_000, 1],
  ])('%i ms after the deletion of its node, a binding makes %i violations', (ms, count) => {
    const run = withNodes();
    run.pass(600_000);
    run.delete('nodes', clusterObjectOf('n1'));
    run.pass(ms);
    run.write('pods', on('n1'));
    expect(run.violations).toHaveLength(count);
  });

  test('the deletion of something else with its name does not excuse an unknown node', () => {
    const run = withNodes();
    run.write('namespaces', clusterObjectOf('n9'));
    run.delete('namespaces', clusterObjectOf('n9'));
    run.write('pods', on('n9'));
    expect(run.violations).toHaveLength(1);
  });
});

describe(nodeCapacity.name, () => {
  const pod = (name: string, cpu: string, nodeName?: string, phase = 'Pending') =>
    podOf(name, { spec: { ...requesting(cpu), nodeName }, status: { phase } });

  function bind(run: MadeUpRun, name: string, cpu: string, node = 'n1'): void {
    run.write('pods', pod(name, cpu));
    run.write('pods', pod(name, cpu, node));
  }

  /** Returns a run in which a node with two cores and room for three pods has a pod with one core. */
  function halfFull(): MadeUpRun {
    const run = new MadeUpRun(nodeCapacity);
    run.write('nodes', clusterObjectOf('n1', { status: { allocatable: { cpu: '2', pods: '3' } } }));
    run.renew(schedulerLease, 'first');
    bind(run, 'a', '1');
    return run;
  }

  test('a node may be filled exactly, but not by a millicore more, and each binding is checked once', () => {
    const run = halfFull();
    bind(run, 'b', '1');
    run.write('pods', pod('b', '1', 'n1', 'Running'));
    bind(run, 'elsewhere', '9', 'n2');
    expect(run).toMatchObject({ violations: [], checks: 3 });
    bind(run, 'c', '1m');
    expect(run.violations).toEqual([expect.stringMatching(/^pod default\/c was bound to n1, which brings its cpu/)]);
  });

  test('the number of pods is limited too', () => {
    const run = halfFull();
    for (const name of ['b', 'c', 'd']) bind(run, name, '1m');
    expect(run.violations).toEqual([
      'pod default/d was bound to n1, which brings its pods requests to 4 with only 3 allocatable',
    ]);
  });

  test.each<[string, (run: MadeUpRun) => void, number]>([
    ['runs', (run) => run.write('pods', pod('a', '1', 'n1', 'Running')), 1],
    ['has ended', (run) => run.write('pods', pod('a', '1', 'n1', 'Succeeded')), 0],
    ['has shrunk', (run) => run.write('pods', pod('a', '0', 'n1', 'Running')), 0],
    ['is gone', (run) => run.delete('pods', pod('a', '1')), 0],
    ['was replaced', (run) => run.write('pods', podOf('a', { metadata: { uid: 'new' } })), 0],
  ])('the room of a pod that %s', (_, change, count) => {
    const run = halfFull();
    change(run);
    bind(run, 'b', '2');
    expect(run.violations).toHaveLength(count);
  });

  describe.each([
    [59_999, 0],
    [60_000, 1],
  ])('after %i ms, there are %i violations', (ms, count) => {
    test('if the scheduler overlooks that a pod has grown', () => {
      const run = halfFull();
      run.write('pods', pod('a', '2', 'n1'));
      run.pass(ms);
      bind(run, 'b', '1');
      expect(run.violations).toHaveLength(count);
    });

    test("if a new leader overlooks its predecessor's binding", () => {
      const run = halfFull();
      run.renew(schedulerLease, 'second');
      run.pass(ms);
      bind(run, 'b', '2');
      expect(run.violations).toHaveLength(count);
    });

    test('if the scheduler overlooks a pod that was created on the node', () => {
      const run = halfFull();
      run.write('pods', pod('static', '5', 'n1'));
      run.pass(ms);
      bind(run, 'b', '1');
      expect(run).toMatchObject({ violations: { length: count }, checks: 2 });
    });
  });
});

describe(singleLeader.name, () => {
  const first = 'c.master.scheduler.0.binder';
  const second = 'c.master.scheduler.1.binder';
  const body = { resource: 'pods', name: 'web' };

  function afterHandOver(): MadeUpRun {
    const run = new MadeUpRun(singleLeader);
    run.deliver('leadership.acquired', { sentAt: 1000 }, 'c.master.scheduler.0');
    run.deliver('leadership.acquired', { sentAt: 2000 }, 'c.master.scheduler.1');
    run.deliver('leadership.acquired', { sentAt: 3000 }, 'c.client.operator');
    return run;
  }

  test.each(['create', 'replace', 'patch', 'delete', 'delete-collection'])('the old leader must not %s', (verb) => {
    const run = afterHandOver();
    run.deliver(`object.${verb}`, { from: first, sentAt: 2000, body });
    run.deliver(`object.${verb}`, { from: first, body: { resource: 'pods' } });
    expect(run.violations).toEqual([
      `c.master.scheduler.0 sent object.${verb} pods web, while c.master.scheduler.1 leads`,
      `c.master.scheduler.0 sent object.${verb} pods, while c.master.scheduler.1 leads`,
    ]);
  });

  test.each([
    ['of the leader', { from: second, body }, 1],
    ['that the old leader sent in time', { from: first, sentAt: 1999, body }, 1],
    ['of a Lease', { from: first, body: { resource: 'leases.coordination.k8s.io' } }, 0],
    ['of an Event', { from: first, body: { resource: 'events' } }, 0],
    ['of a component without an election', { from: 'c.master.controller-manager.0', body }, 0],
    ['of a kubelet', { from: 'c.node.n1.kubelet', body }, 0],
  ])('a write %s is allowed', (_, message, checks) => {
    const run = afterHandOver();
    run.deliver('object.patch', message);
    expect(run).toMatchObject({ violations: [], checks });
  });
});
