/** Tests the invariants about the births and deaths of containers, each with a violation and its nearest misses. */

import { describe, expect, test } from 'vitest';
import { exceptionCaught } from '../../../protocol/caught-exception.ts';
import { containerAddress, pauseAddress } from '../../../protocol/subjects.ts';
import { caughtExceptions } from './caught-exceptions.ts';
import { endedPods } from './ended-pods.ts';
import { pauseOutlives } from './pause-outlives.ts';
import { podRunsOnce } from './pod-runs-once.ts';
import { ownedBy, podOf } from './testing/made-up-objects.ts';
import { MadeUpRun } from './testing/made-up-run.ts';
import { uniquePodAddress } from './unique-pod-address.ts';
import { uniquePodName } from './unique-pod-name.ts';

const pause = (node: string, uid: string) => pauseAddress('c', node, uid);
const container = (node: string, uid: string, name = 'main') => containerAddress('c', node, uid, name);

describe(podRunsOnce.name, () => {
  test('a pod that starts on a second node is a violation, even after one of its app containers has ended', () => {
    const run = new MadeUpRun(podRunsOnce);
    run.write('pods', podOf('db'));
    run.write('pods', podOf('web'));
    run.spawn('pause', pause('n1', 'web'));
    run.end('container', container('n1', 'web'));
    run.spawn('pause', pause('n2', 'web'));
    expect(run.violations).toEqual(['pod default/web runs on n2, but also still on n1']);
  });

  test('its own containers, other pods and a start after its end are none', () => {
    const run = new MadeUpRun(podRunsOnce);
    run.spawn('pause', pause('n1', 'web'));
    run.spawn('container', container('n1', 'web'));
    run.spawn('pause', pause('n2', 'db'));
    run.end('pause', pause('n1', 'web'));
    run.spawn('pause', pause('n2', 'web'));
    expect(run).toMatchObject({ violations: [], checks: 3 });
  });

  test('the end of the first copy does not hide the second', () => {
    const run = new MadeUpRun(podRunsOnce);
    run.spawn('pause', pause('n1', 'web'));
    run.spawn('pause', pause('n2', 'web'));
    run.end('pause', pause('n1', 'web'));
    run.spawn('pause', pause('n3', 'web'));
    expect(run.violations[1]).toBe('the pod with uid web runs on n3, but also still on n2');
  });
});

describe(uniquePodAddress.name, () => {
  const ip = '10.0.0.1';

  test('each pod that gets an address in use is a violation', () => {
    const run = new MadeUpRun(uniquePodAddress);
    run.spawn('pause', pause('n1', 'a'), { ip });
    run.spawn('pause', pause('n1', 'b'), { ip });
    run.end('pause', pause('n1', 'a'));
    run.spawn('pause', pause('n1', 'c'), { ip });
    expect(run.violations).toEqual([
      'the pod with uid b was given 10.0.0.1, which the pod with uid a already has',
      'the pod with uid c was given 10.0.0.1, which the pod with uid b already has',
    ]);
  });

  test("an address may be reused, and is shared by a pod's containers and in the host network", () => {
    const run = new MadeUpRun(uniquePodAddress);
    run.spawn('pause', pause('n1', 'a'), { ip });
    run.spawn('container', container('n1', 'a'), { ip });
    run.end('pause', pause('n1', 'a'));
    run.spawn('pause', pause('n1', 'b'), { ip });
    for (const uid of ['c', 'd']) run.spawn('pause', pause('n1', uid), { ip: '192.168.0.1', hostNetwork: true });
    expect(run).toMatchObject({ violations: [], checks: 2 });
  });
});

describe(pauseOutlives.name, () => {
  test.each([
    ['stopped', ['main'], ['the pause container of the pod with uid web was stopped before proxy']],
    ['stopped', [], ['the pause container of the pod with uid web was stopped before main, proxy']],
    ['stopped', ['main', 'proxy'], []],
    ['crashed', [], []],
  ] as const)('a pause container that has %s after %j', (reason, ended, violations) => {
    const run = new MadeUpRun(pauseOutlives);
    run.spawn('pause', pause('n1', 'web'));
    run.spawn('container', container('n1', 'other'));
    run.spawn('program', container('n1', 'web', 'helper'));
    for (const name of ['main', 'proxy']) run.spawn('container', container('n1', 'web', name));
    for (const name of ended) run.end('container', container('n1', 'web', name));
    run.end('pause', pause('n1', 'web'), reason);
    expect(run).toMatchObject({ violations, checks: 1 });
  });
});

describe(uniquePodName.name, () => {
  const twice = ['pod default/db-0 runs on n2, and another of that name still runs on n1'];
  const deletion = (from: string, gracePeriodSeconds: number, resource = 'pods') => {
    const body = { resource, namespace: 'default', name: 'db-0', options: { gracePeriodSeconds } };
    return (run: MadeUpRun) => run.deliver('object.delete', { from, body });
  };

  /** Starts a pod, does something, and starts its successor, whose write is only read after its start. */
  function replace(ownerKind: string, meanwhile: (run: MadeUpRun) => void): MadeUpRun {
    const run = new MadeUpRun(uniquePodName);
    const pod = (uid: string) => podOf('db-0', { metadata: { uid, ...ownedBy(ownerKind, 'db') } });
    run.write('pods', pod('old'));
    run.spawn('pause', pause('n1', 'old'));
    run.pass();
    meanwhile(run);
    run.delete('pods', pod('old'));
    run.spawn('pause', pause('n2', 'new'));
    run.spawn('container', container('n2', 'new'));
    run.write('pods', pod('new'));
    run.pass();
    run.pass();
    return run;
  }

  test.each<[string, (run: MadeUpRun) => void, string[]]>([
    ['the old pod has stopped', (run) => run.end('pause', pause('n1', 'old')), []],
    ['only its app container has stopped', (run) => run.end('container', container('n1', 'old')), twice],
    ['a user has deleted it by force', deletion('c.client.user', 0), []],
    ['a user has deleted it gracefully', deletion('c.client.user', 30), twice],
    ['its kubelet has deleted it', deletion('c.node.n1.kubelet', 0), twice],
    ['a user has deleted a Service of that name by force', deletion('c.client.user', 0, 'services'), twice],
  ])('a successor starts after %s', (_, meanwhile, violations) => {
    expect(replace('StatefulSet', meanwhile)).toMatchObject({ violations, checks: 2 });
  });

  test('the pods of other controllers are not checked', () => {
    expect(replace('ReplicaSet', () => {})).toMatchObject({ violations: [], checks: 0 });
  });

  test('a pod may start again on its node, or end before it is checked', () => {
    const run = new MadeUpRun(uniquePodName);
    run.write('pods', podOf('db-0', { metadata: ownedBy('StatefulSet', 'db') }));
    for (const isLeftRunning of [true, true, false]) {
      run.spawn('pause', pause('n1', 'db-0'));
      if (!isLeftRunning) run.end('pause', pause('n1', 'db-0'));
      run.pass();
    }
    expect(run).toMatchObject({ violations: [], checks: 2 });
  });
});

describe(endedPods.name, () => {
  const containerStatuses = [{ name: 'main', state: { running: {} } }];
  const pod = (phase: string) => podOf('web', { spec: { nodeName: 'n1' }, status: { phase, containerStatuses } });

  function report(run: MadeUpRun, phase: string, fields: object = {}): void {
    const body = { resource: 'pods', subresource: 'status', patch: pod(phase), ...fields };
    run.deliver('object.patch', { from: 'c.node.n1.kubelet', body });
  }

  test('a report counts when the end is written, whatever is written before', () => {
    const run = new MadeUpRun(endedPods);
    report(run, 'Succeeded');
    run.write('jobs.batch', pod('Succeeded'));
    run.write('pods', pod('Running'));
    run.write('pods', pod('Succeeded'));
    const violations = ['n1 reports pod default/web as Succeeded, but container main is running'];
    expect(run).toMatchObject({ violations, checks: 1 });
  });

  test.each<[string, (run: MadeUpRun) => void]>([
    ['reported it as running', (run) => report(run, 'Running')],
    ['patched another resource', (run) => report(run, 'Failed', { resource: 'nodes' })],
    ['patched something other than the status', (run) => report(run, 'Failed', { subresource: undefined })],
    ['reported the end of another pod', (run) => report(run, 'Failed', { patch: { ...pod('Failed'), metadata: {} } })],
    [
      'repeated an end that somebody else has written',
      (run) => {
        run.write('pods', pod('Failed'));
        report(run, 'Failed');
      },
    ],
    [
      'reported the end of a pod that was then deleted',
      (run) => {
        run.write('pods', pod('Running'));
        report(run, 'Failed');
        run.delete('pods', pod('Running'));
      },
    ],
  ])('a kubelet is not blamed for an end if it has %s', (_, act) => {
    const run = new MadeUpRun(endedPods);
    act(run);
    run.write('pods', pod('Failed'));
    expect(run).toMatchObject({ violations: [], checks: 0 });
  });
});

test('a caught exception is a violation, and no other line of a log is', () => {
  const run = new MadeUpRun(caughtExceptions);
  run.hooks.logged?.('c.master.dns.0', 'started', undefined);
  run.hooks.logged?.('c.master.dns.0', exceptionCaught, { task: 'resolve a name', error: 'TypeError' });
  expect(run).toMatchObject({ violations: ['c.master.dns.0 could not resolve a name: TypeError'], checks: 1 });
});
