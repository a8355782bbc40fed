/** Requests go on from states that earlier releases have saved, in which their data had other names and places. */

import { beforeEach, expect, it } from 'vitest';
import { apiserver } from '../../../actors/control-plane/apiserver/actor.ts';
import type { ApiServerState } from '../../../actors/control-plane/apiserver/state.ts';
import {
  apiservers,
  pod,
  service,
  TestApiServers,
} from '../../../actors/control-plane/apiserver/testing/test-api-servers.ts';
import { etcd } from '../../../actors/control-plane/etcd/actor.ts';
import { Engine } from '../../../engine/engine.ts';
import { crdResource } from '../../../protocol/kubernetes/custom-resources/definition.ts';
import { migrateRequest } from './api-request.ts';

// biome-ignore lint/suspicious/noExplicitAny: the test writes the fields of another release.
type AnyRequest = any;

const inDefault = { namespace: 'default' };
const crdVersion = 'apiextensions.k8s.io/v1';
let engine: Engine;
let world: TestApiServers;
beforeEach(() => {
  engine = new Engine({ seed: 1, definitions: [etcd, apiserver] });
  world = new TestApiServers(engine);
});

/**
 * Sends a request, gives it the form of an earlier release when it reaches a stage, and returns the reply. The old form
 * has all that the request knows.
 */
function continueEarlier(type: string, body: object, stage: string, toEarlier: (request: AnyRequest) => object) {
  const { pending } = engine.selfOf(`${apiservers}.0`).state as ApiServerState;
  const number = world.client.request(apiservers, type, body);
  let found: AnyRequest;
  while (found === undefined) {
    engine.step();
    found = [...pending.values()].find((one) => one.stage === stage);
  }
  const { verb, work } = found;
  Object.assign(found, { attempt: undefined }, toEarlier(found));
  migrateRequest(found);
  expect(found).toMatchObject({ verb, stage, work });
  return world.waitForReply(number);
}

it('a creation', () => {
  const create = { resource: 'pods', ...inDefault, object: pod('a') };
  const reply = continueEarlier('object.create', create, 'creating', ({ work }) => ({
    stage: 'committing',
    work: { ...work, companions: undefined, account: undefined, waitingSinceMs: undefined },
  }));
  expect(reply).toMatchObject({ code: 201, object: { metadata: { name: 'a' } } });
});

it('a server-side apply that creates the object', () => {
  const patch = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { x: '1' } };
  const apply = { resource: 'configmaps', ...inDefault, name: 'a', patchType: 'apply', fieldManager: 'me', patch };
  const reply = continueEarlier('object.patch', apply, 'creating', () => ({ verb: 'patch', stage: 'committing' }));
  expect(reply).toMatchObject({ code: 201, object: { data: { x: '1' } } });
});

it('a binding, which had no data of its own', () => {
  const object = { apiVersion: 'v1', kind: 'Binding', metadata: { name: 'a' }, target: { kind: 'Node', name: 'n' } };
  const bind = { resource: 'pods', ...inDefault, name: 'a', subresource: 'binding', object };
  const reply = continueEarlier('object.create', bind, 'reading', () => ({ work: undefined }));
  expect(reply).toMatchObject({ status: { reason: 'NotFound' } });
});

it('a deletion that marks the object first, and then removes it', () => {
  world.create('pods', pod('a', { spec: { nodeName: 'node-1' } }));
  const deletion = { resource: 'pods', ...inDefault, name: 'a', options: { gracePeriodSeconds: 0 } };
  const reply = continueEarlier('object.delete', deletion, 'committing', ({ work: { options, attempt } }) => ({
    work: { options, thenRemove: true, isMarked: false, isPending: false },
    attempt: { ...attempt, verdict: { do: 'put', object: attempt.verdict.object } },
  }));
  expect(reply).toMatchObject({ code: 200 });
  expect(world.expectRefusal('object.get', { resource: 'pods', ...inDefault, name: 'a' }).code).toBe(404);
});

it('an update of a Service, with the port that was picked for it', () => {
  world.create('services', service('a'));
  const patch = { spec: { type: 'NodePort' } };
  const update = { resource: 'services', ...inDefault, name: 'a', patchType: 'merge', patch };
  const reply = continueEarlier('object.patch', update, 'committing', ({ work: { avoid, attempt } }) => {
    const { picked, ...verdict } = attempt.verdict;
    expect(picked).toHaveLength(1);
    return { work: { prepared: verdict.object, avoid, picked }, attempt: { ...attempt, verdict } };
  });
  expect(reply).toMatchObject({ code: 200, object: { spec: { type: 'NodePort' } } });
});

it('a server-side apply of a large object, in the middle of its pauses', () => {
  const kind = { group: 'example.com', scope: 'Namespaced', names: { plural: 'lists', kind: 'List1' } };
  const openAPIV3Schema = { type: 'object', properties: { spec: { type: 'array', items: { type: 'integer' } } } };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  const metadata = { name: 'lists.example.com' };
  world.create(crdResource, {
    kind: 'CustomResourceDefinition',
    apiVersion: crdVersion,
    metadata,
    spec: { ...kind, versions },
  });
  engine.runFor(500);
  const resource = 'lists.example.com';
  const object = { apiVersion: 'example.com/v1', kind: 'List1', metadata: { name: 'a', ...inDefault }, spec: [1] };
  world.create(resource, object);
  const patch = { ...object, spec: Array.from({ length: 6_000 }, (_, i) => i) };
  const apply = { resource, ...inDefault, name: 'a', patchType: 'apply', fieldManager: 'me', force: true, patch };
  for (const [stage, applyStage] of [
    ['merging', 'merge'],
    ['decoding', 'decode'],
  ] as const) {
    const reply = continueEarlier('object.patch', apply, stage, ({ work: { avoid, undecided } }) => {
      const { existing, revision, ...rest } = undecided;
      const attempt = { existing, revision, verdict: { do: 'keep' }, undecided: rest };
      return { verb: 'patch', stage: 'deciding', work: { avoid, picked: [], applyStage }, attempt };
    });
    expect(reply).toMatchObject({ code: 200 });
  }
  expect(world.get(resource, 'a', 'default').spec).toHaveLength(6_000);
});
