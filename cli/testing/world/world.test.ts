/** A cluster in a test: invalid arguments, unmet expectations, and a story that repeats the run. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import type { Node, Pod } from '../../../protocol/objects.ts';
import type { RunMarked } from '../../../protocol/trace/records.ts';
import { clusterMutants } from '../../../story/invariants/cluster/testing/wrong-clusters.ts';
import type { RunOutcome } from '../../../story/outcome.ts';
import { parseStory } from '../../../story/parse-story.ts';
import { playStory } from '../../../story/play/play-story.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { cluster, InputError, Unmet } from './cluster.ts';
import { World } from './world.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-world-'));
// A failed test writes its story into the folder for temporary files.
vi.stubEnv('TMPDIR', folder);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const web = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', labels: { app: 'yes' } },
  spec: { containers: [{ name: 'main', image: 'example/web', ports: [{ containerPort: 80 }] }] },
};

/** Runs a story as `troupe run` does. */
function played(story: string): RunOutcome {
  return playStory(parseStory(story, { file: 'a.yaml', folder: '' }), { begin() {}, line() {}, table() {}, end() {} });
}

/** Returns the error that a task throws. */
function thrownBy<E extends Error>(kind: new (...given: never[]) => E, task: () => void): E {
  try {
    task();
  } catch (error) {
    expect(error).toBeInstanceOf(kind);
    return error as E;
  }
  throw new Error('nothing was thrown');
}

describe('a test', () => {
  const world = cluster({ nodes: 3, seed: 7 });
  world.apply('experiments/manifests/guestbook');
  world.until({ ready: 'all' });
  world.expect({ answers: 'http://frontend' });
  world.runFor('10s');
  world.do({ crash: { node: { most: 'tier=frontend', as: 'victim' } } });
  world.until(() => world.get('nodes').some(({ status }) => isNotReady(status)), { within: '1m' });
  world.do({ apply: web });
  const failure = thrownBy(Unmet, () => world.expect({ ready: 'all' }, { within: '20s' }));
  const [, file = ''] = /npx troupe run (\S+)/.exec(failure.message) ?? [];

  test('that fails reports what it waited for, what it observed, and the latest events', () => {
    const [what, instead, at] = failure.message.split('\n');
    expect(what).toBe('not within 20s: everything applied is ready');
    expect(instead).toBe(
      '  instead: rc/frontend has 2 of 3 replicas ready; rc/redis-follower has 1 of 2 replicas ready',
    );
    expect(at).toMatch(/^ {2}at 1:[\d.]+ of seed 7, after$/);
    expect(failure.message).toContain('node-controller           node-1 NotReady');
  });

  test('has its own line in the stack trace, not one in Troupe', () => {
    expect(failure.stack?.split('\n    at ')[1]).toContain('world.test.ts');
  });

  test('writes its story, which repeats the run and its failure', () => {
    const { stop, fingerprint } = played(readFileSync(file, 'utf8'));
    expect(stop?.what).toContain(`waited 20s for this and timed out: everything applied is ready (${failure.seen})`);
    expect(fingerprint).toBe(world.fingerprint);
  });

  test('can continue after a failure, and so does its story', () => {
    world.expect({ ready: 'all' }, { within: '8m' });
    const { stop, fingerprint } = played(world.story);
    expect([stop, fingerprint]).toEqual([undefined, world.fingerprint]);
  });
});

function isNotReady(status: Node['status']): boolean {
  return status?.conditions?.some(({ type, status }) => type === 'Ready' && status !== 'True') === true;
}

describe('the objects of a cluster', () => {
  const world = cluster({ nodes: 1 });
  world.apply([web, { ...web, metadata: { name: 'other' } }]);
  world.until({ ready: ['pod/web', 'pod/other'] });
  const before = world.fingerprint;

  test('are returned with their types or as kubectl prints them, without changing the run', () => {
    const [pod] = world.get('pods', { matching: 'app=yes' });
    expect([pod?.metadata.name, pod?.status?.phase]).toEqual(['web', 'Running']);
    expect(world.get('po')).toHaveLength(2);
    expect(world.get('pods', { namespace: 'kube-system' })).toEqual([]);
    expect(world.find<Pod>('pod/other')?.spec.nodeName).toBe('node-1');
    expect([world.find('pod/none'), world.find('node/node-1')?.kind]).toEqual([undefined, 'Node']);
    expect(world.show('nodes')).toMatch(/^NAME +STATUS .*\nnode-1 +Ready /);
    expect(world.fingerprint).toBe(before);
  });

  test('are requested from the API server if they are not watched', () => {
    world.apply({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'settings' },
      data: { colour: 'red' },
    });
    expect(world.get('configmaps').map(({ data }) => data?.colour)).toContain('red');
    expect(() => world.get('pots')).toThrow(`error: the server doesn't have a resource type "pots"`);
  });
});

describe('an invalid argument is refused with its field and a fix:', () => {
  const world = cluster({ nodes: 1 });
  const begun = world.fingerprint;
  test.each<[string, () => void, string]>([
    [
      'cluster',
      () => cluster({ nods: 3 } as object),
      'cluster: nods: there is no such field\n    fix: did you mean "nodes"?',
    ],
    [
      'do',
      () => world.do({ crash: { nod: 'node-1' } as object }),
      'do: crash.nod: there is no such field\n    fix: did you mean "node"?',
    ],
    [
      'do',
      () => world.do({ cordon: 'node-2' }),
      'do: cordon: there is no node "node-2"\n    fix: did you mean "node-1"?',
    ],
    ['until', () => world.until({ pods: { matching: 'a=b=c' } }), 'until: pods.matching: '],
    ['until', () => world.until({ ready: 'all' }, { within: '5' }), 'until: within: "5" is not a duration'],
    ['until', () => world.until(() => true, { within: '5' }), 'until: "5" is not a duration'],
    [
      'expect',
      () => world.expect({ nodes: { state: 'Ready' } } as object),
      'expect: nodes.state: there is no such field',
    ],
    ['runFor', () => world.runFor('5'), 'runFor: "5" is not a duration'],
    ['apply', () => world.apply('no/such'), 'no/such'],
    ['apply', () => world.apply({ ...web, spec: { container: [] } }), 'apply: Pod "web": '],
  ])('%s', (_, task, message) => {
    const error = thrownBy(InputError, task);
    expect(error.message).toContain(message);
    expect(error.stack?.split('\n    at ')[1]).toContain('world.test.ts');
    expect(world.fingerprint).toBe(begun);
  });
});

test('an action without an existing target is reported, and the story continues without it', () => {
  const world = cluster({ nodes: 1 });
  const { message } = thrownBy(Unmet, () => world.do({ crash: { pod: { matching: 'app=yes' } } }));
  expect(message).toContain('there is no pod now with app=yes\n  at 0:0');
  world.runFor('5s');
  expect(played(world.story)).toMatchObject({ passed: true, fingerprint: world.fingerprint });
});

test('every kind of action is written into the story, with its objects', () => {
  const world = cluster({ nodes: 2 });
  const names = ['a', 'b', 'c'];
  world.do({ random: names.map((name) => ({ apply: { ...web, metadata: { name } } })), every: '5s', times: 3 });
  world.do({ place: { node: 'node-1', file: 'web.yaml', manifest: web } });
  world.do({ cut: { node: 'node-2' }, for: '20s' });
  world.runFor('10s');
  expect(world.get('pods').length).toBeGreaterThan(1);
  expect(played(world.story)).toMatchObject({ stop: undefined, fingerprint: world.fingerprint });
});

test('the trace has everything until now while the test continues', () => {
  const record = join(folder, 'run.troupe');
  const world = cluster({ nodes: 1, record });
  world.apply(web);
  world.until({ ready: 'all' });
  const reader = new TraceReader(record);
  const last = [...reader.records({})].findLast(({ what }) => what === 'run.marked') as RunMarked;
  reader.close();
  expect(last.mark).toMatchObject({ fingerprint: world.fingerprint });
  expect(reader.isComplete).toBe(false);

  world.end();
  const ended = new TraceReader(record);
  ended.close();
  expect(ended.isComplete).toBe(true);
});

test('traffic is measured as in a story, at any moment', () => {
  const traffic = [{ name: 'visitors', to: 'http://web/', rate: '20/s', from: '10s' }];
  const world = cluster({ nodes: 2, traffic });
  const ports = [{ port: 80 }];
  world.apply([
    web,
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { selector: { app: 'yes' }, ports } },
  ]);
  world.until({ ready: 'all' });
  world.runFor('15s');
  world.expect({ traffic: { success: '100%', failed: 0 } });
  world.do({ hang: { pod: 'web' } });
  world.runFor('10s');
  const { seen } = thrownBy(Unmet, () => world.expect({ traffic: { during: 'fault', success: '>= 50%' } }));
  expect(seen).toMatch(/^[\d.]+% of \d+ requests answered$/);
  expect(played(world.story)).toMatchObject({ passed: true, stop: undefined });
});

describe('invariants are checked', () => {
  const frame = { name: 'a', cluster: { nodes: 1 }, assume: ['never-served'] };
  /** Returns a world with a pod and a component with a planted bug. */
  function wrongWorld(what: string, invariants = true): World {
    const found = clusterMutants.find(({ wrong }) => wrong === what);
    expect(found).toBeDefined();
    const world = new World(frame, { cast: found?.cast, invariants });
    world.apply(web);
    return world;
  }

  test('at all times', () => {
    const world = wrongWorld('the scheduler binds to a node that never was');
    const { message } = thrownBy(Unmet, () => world.runFor('10s'));
    expect(message).toMatch(
      /^at 0:[\d.]+, not true: a pod is bound once, to a node that exists: pod default\/web is bound to nowhere/,
    );
    // It is reported only once.
    world.runFor('10s');
  });

  test('at the end', () => {
    const world = wrongWorld('the scheduler forgets some pods');
    world.runFor('10s');
    expect(thrownBy(Unmet, () => world.end()).message).toContain(
      'not true: in the end all feasible pods run: pod default/web is unscheduled',
    );
  });

  test('unless they are switched off', () => {
    const world = wrongWorld('the scheduler binds to a node that never was', false);
    world.runFor('10s');
    world.end();
  });
});

test('a violated `always` claim fails the step in which it is violated, once', () => {
  const claim = { cel: "pods.filter(p, p.metadata.labels.app == 'yes').size() <= 1", say: 'one at most' };
  const world = cluster({ nodes: 1, always: [claim] });
  world.apply(web);
  const { message } = thrownBy(Unmet, () => world.apply({ ...web, metadata: { ...web.metadata, name: 'other' } }));
  expect(message).toMatch(/^at 0:\d\d\.\d, not true: one at most: 2 <= 1 is false \(other, web\)\n/);
  world.runFor('1s');
  expect(() => world.expect({ messages: { count: 0 } })).toThrow('they were not counted from the start');
});

test('a pod on a dead machine does not meet an expectation of readiness', () => {
  const world = cluster({ nodes: 1 });
  world.apply(web);
  world.until({ ready: 'all' });
  world.do({ crash: { node: 'node-1' }, for: '5s' });
  const { message } = thrownBy(Unmet, () => world.expect({ ready: 'all' }, { within: '1s' }));
  expect(message).toContain('still shows as ready, but node-1 is down');
  const [, file = ''] = /troupe run (\S+)/.exec(message) ?? [];
  expect(played(readFileSync(file, 'utf8')).passed).toBe(false);
  world.expect({ ready: 'all' }, { within: '1m' });
});
