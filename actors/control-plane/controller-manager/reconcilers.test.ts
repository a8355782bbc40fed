/** Tests of the choice of the controllers that run, and of the actor that runs them while it is the leader. */

import { describe, expect, test } from 'vitest';
import { testActor } from '../../../engine/actor-test-kit.ts';
import { defaultsOf } from '../../../protocol/flags.ts';
import { defineControllerManager } from './actor.ts';
import { defineController } from './controller/actor.ts';
import { type ControllerManagerConfig, flags } from './flags.ts';
import { enabledReconcilers, reconcilers } from './reconcilers.ts';

const controllerManager = defineControllerManager(reconcilers);
const controllers = reconcilers.map((reconciler) => defineController(reconciler));
const all = reconcilers.map(({ kind }) => kind);

function config(given: Partial<ControllerManagerConfig> = {}): ControllerManagerConfig {
  return { ...defaultsOf(flags), ...given };
}

describe('--controllers', () => {
  const without = (...kinds: string[]) => all.filter((kind) => !kinds.includes(kind));

  test.each([
    ['*', ['*'], all],
    ['none', [], []],
    ['one', ['namespace-controller'], ['namespace-controller']],
    ['all but one', ['*', '-endpoints-controller'], without('endpoints-controller')],
    ['the first word about one counts', ['endpoints-controller', '-endpoints-controller'], ['endpoints-controller']],
    ['a controller of two parts', ['disruption-controller'], ['disruption-controller', 'stale-disruption-controller']],
    [
      'names from before v1.28',
      ['*', '-podgc', '-nodelifecycle'],
      without('pod-garbage-collector-controller', 'node-lifecycle-controller'),
    ],
  ])('%s', (_, words, kinds) => {
    expect(enabledReconcilers(config({ controllers: words })).map(({ kind }) => kind)).toEqual(kinds);
  });
});

test.each([
  ['allocate-node-cidrs', 'node-ipam-controller'],
  ['enable-garbage-collector', 'garbage-collector-controller'],
] as const)('--%s=false turns the %s off', (flag, kind) => {
  const kinds = enabledReconcilers(config({ [flag]: false })).map((rule) => rule.kind);
  expect(kinds).toEqual(all.filter((one) => one !== kind));
});

describe('a controller-manager', () => {
  const address = 'c.master.controller-manager.1';
  const play = (given: Partial<ControllerManagerConfig> = {}) =>
    testActor(controllerManager, { address, input: { apiserver: 'c.master.apiserver', config: config(given) } });
  const acquired = { transitions: 0 };

  test('takes part in the leader election with an identity of its own, and runs nothing else', () => {
    const s = play();
    expect(s.state).toBe('standby');
    expect(s.spawned.map(({ kind }) => kind)).toEqual(['leader-election']);
    expect(s.spawned[0]?.input).toMatchObject({
      namespace: 'kube-system',
      name: 'kube-controller-manager',
      identity: expect.stringMatching(/^kube-controller-manager-1_[0-9a-f-]{36}$/),
      leaseDurationMs: 15_000,
      renewDeadlineMs: 10_000,
      retryPeriodMs: 2000,
    });
  });

  test('runs all controllers when it becomes the leader, with one informer for each resource', () => {
    const s = play();
    s.send('leadership.acquired', acquired);
    expect(s.state).toBe('leading');
    const informers = s.spawned.filter(({ kind }) => kind === 'informer');
    expect(informers.every(({ input }) => input.isShared)).toBe(true);
    const informed = informers.map(({ input }) => input.resource);
    expect(new Set(informed).size).toBe(informed.length);
    expect(informed).toEqual(expect.arrayContaining(['pods', 'nodes', 'leases.coordination.k8s.io']));
    const started = () => s.spawned.map(({ kind }) => kind);
    const onDemand = reconcilers.filter(({ onDemandFor }) => onDemandFor).map(({ kind }) => kind);
    expect(started()).toEqual(expect.arrayContaining(all.filter((kind) => !onDemand.includes(kind))));
    expect(started()).not.toEqual(expect.arrayContaining(onDemand));
    expect(s.spawned.every(({ isDetached }) => !isDetached)).toBe(true);
    for (const purpose of [undefined, undefined, 'load balancers', 'pods behind load balancers', 'devices'])
      s.send('controllers.needed', purpose);
    expect(started().filter((kind) => onDemand.includes(kind))).toEqual(onDemand);
  });

  test('watches only the resources that its controllers need', () => {
    const s = play({ 'leader-elect': false, controllers: ['node-ipam-controller'] });
    expect(s.spawned.map((child) => child.address.slice(address.length + 1))).toEqual([
      'informer.nodes',
      'node-ipam-controller',
    ]);
  });

  test('stops all children when it loses the leadership, and takes part in the election again', () => {
    const s = play();
    s.send('leadership.acquired', acquired);
    const led = s.spawned.length;
    s.send('leadership.lost', { reason: 'renew deadline' });
    expect(s.state).toBe('exited');
    s.advance(1000);
    expect(s.state).toBe('standby');
    expect(s.spawned.slice(led).map(({ kind }) => kind)).toEqual(['leader-election']);
    expect(s.spawned[led]?.input.identity).not.toBe(s.spawned[0]?.input.identity);
    s.send('leadership.acquired', acquired);
    expect(s.spawned.slice(led).map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(['garbage-collector-controller']),
    );
  });

  test('leads at once if leader election is disabled', () => {
    const s = play({ 'leader-elect': false });
    expect(s.state).toBe('leading');
    expect(s.spawned.some(({ kind }) => kind === 'leader-election')).toBe(false);
  });
});

test('every controller is an actor kind of its own, with its name in Kubernetes', () => {
  expect(controllers.map(({ kind }) => kind)).toEqual(all);
  expect(new Set(all).size).toBe(all.length);
  expect(all).toEqual(
    expect.arrayContaining([
      'replicationcontroller-controller',
      'endpoints-controller',
      'node-ipam-controller',
      'node-lifecycle-controller',
      'taint-eviction-controller',
      'pod-garbage-collector-controller',
      'serviceaccount-controller',
      'namespace-controller',
      'garbage-collector-controller',
    ]),
  );
});
