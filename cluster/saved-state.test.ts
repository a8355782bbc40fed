/** Goal: a run that goes back to a saved state does the same again, to the last message. */

import { expect, test } from 'vitest';
import { Engine } from '../engine/engine.ts';
import type { ExternalActor } from '../engine/external-actor.ts';
import { SavableWeakMap } from '../engine/savable-weak-map.ts';
import { SavedState } from '../engine/saved-state.ts';
import { clientAddress, controlPlaneAddress } from '../protocol/subjects.ts';
import { nodesOf, singleControlPlane } from './cluster-spec.ts';
import { actorDefinitions } from './components.ts';
import { setUpCluster } from './set-up.ts';

const spec = { name: 'c', nodes: nodesOf([{ count: 2 }]), controlPlane: singleControlPlane, settings: {}, images: [] };

/** Starts a cluster. Returns its engine, and a function that gives it work, and returns the run's fingerprint. */
function startCluster() {
  const engine = new Engine({ seed: 7, definitions: actorDefinitions });
  const { apiserver } = setUpCluster(engine, { cluster: spec, isSupervised: false });
  const user = engine.addExternalActor(clientAddress(spec.name, 'user'));
  engine.runFor(20_000);
  const work = (replicas: number) => {
    const container = { name: 'web', image: 'example/web:1' };
    const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [container] } };
    const object = {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web', namespace: 'default' },
      spec: { replicas, selector: { matchLabels: { app: 'web' } }, template },
    };
    const body = { resource: 'deployments.apps', namespace: 'default', object };
    user.request(apiserver, 'object.create', body);
    engine.runFor(5_000);
    engine.crash(controlPlaneAddress(spec.name, 'controller-manager', 0));
    engine.cut('node-1');
    engine.runFor(60_000);
    return engine.fingerprint();
  };
  return { engine, work };
}

test('a run does the same again from a saved state, whatever came in between', () => {
  const { engine, work } = startCluster();
  const saved = new SavedState([engine], actorDefinitions);
  const first = work(3);
  saved.restore();
  expect(work(5)).not.toBe(first);
  saved.restore();
  expect(work(3)).toBe(first);
  expect(startCluster().work(3)).toBe(first);
});

test('TCP connections that wait for a lost message wait again, from a saved state', () => {
  const engine = new Engine({ seed: 7, definitions: [] });
  const [client, server] = (['a', 'b'] as const).map((machine) =>
    engine.addExternalActor(`c.${machine}`, undefined, { machine }),
  ) as [ExternalActor, ExternalActor];
  const send = (type: string) => client.send(server.address, type, type, { resends: 'data', connection: 'a' });
  const cut = engine.cut('a', 'b');
  for (const type of ['first', 'second']) send(type);
  engine.runFor(500);
  const saved = new SavedState([engine]);
  const goOn = () => {
    cut.heal();
    send('third');
    engine.runFor(1_000);
    return [engine.fingerprint(), ...server.takeReceived().map(({ type }) => type)];
  };
  const first = goOn();
  saved.restore();
  expect(goOn()).toEqual(first);
  expect(first.slice(1)).toEqual(['first', 'second', 'third']);
});

test('fields that were deleted and added are restored in their order', () => {
  const fields: Record<string, number | undefined> = { a: 1, b: undefined, c: 3 };
  const state = new SavedState([fields]);
  delete fields.a;
  delete fields.b;
  Object.assign(fields, { d: 4, a: 5 });
  state.restore();
  expect(Object.entries(fields)).toEqual(Object.entries({ a: 1, b: undefined, c: 3 }));
});

test('a SavableWeakMap forgets what was set and deleted since it was saved', () => {
  const changed = {};
  const deleted = {};
  const added = {};
  const map = new SavableWeakMap<object, number>();
  const values = () => [changed, deleted, added].map((key) => map.get(key));
  map.set(changed, 1);
  map.set(deleted, 2);
  const state = new SavedState([map]);
  for (const value of [3, 4]) {
    map.set(changed, value);
    map.delete(deleted);
    map.set(added, value);
    expect(values()).toEqual([value, undefined, value]);
    state.restore();
    expect(values()).toEqual([1, 2, undefined]);
  }
});
