/** Tests of the conversion of custom objects by a webhook. */

import { beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { WebhookServers } from '../admission/dynamic/testing/webhook-servers.ts';
import { TestApiServers } from '../testing/test-api-servers.ts';

const group = 'test.example.com';
const boxes = `boxes.${group}`;
const schema = (field: string) => ({
  openAPIV3Schema: {
    type: 'object',
    properties: { spec: { type: 'object', properties: { [field]: { type: 'integer' } } } },
  },
});
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: boxes },
  spec: {
    group,
    names: { plural: 'boxes', singular: 'box', kind: 'Box', listKind: 'BoxList' },
    scope: 'Cluster',
    versions: [
      { name: 'v1', served: true, storage: true, schema: schema('size') },
      {
        name: 'v2',
        served: true,
        storage: false,
        schema: schema('width'),
        selectableFields: [{ jsonPath: '.spec.width' }],
      },
    ],
    conversion: {
      strategy: 'Webhook',
      webhook: { conversionReviewVersions: ['v1'], clientConfig: { url: 'https://hooks.test/convert' } },
    },
  },
};
const box = (version: string, name: string, spec: object) => ({
  apiVersion: `${group}/${version}`,
  kind: 'Box',
  metadata: { name },
  spec,
});
const target = { resource: boxes, version: 'v2' };

let world: TestApiServers;
let servers: WebhookServers;
beforeEach(() => {
  const engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  world = new TestApiServers(engine);
  servers = new WebhookServers(engine);
  servers.byPath.set('/convert', ({ objects, desiredAPIVersion }) => ({
    result: { status: 'Success' },
    convertedObjects: objects.map((one: { spec?: { size?: number; width?: number } }) => {
      const { size, width } = one.spec ?? {};
      const spec = desiredAPIVersion.endsWith('v2') ? { width: size } : { size: width };
      // Programs in Go always send the metadata.
      return { metadata: {}, ...one, apiVersion: desiredAPIVersion, spec };
    }),
  }));
  world.create(crdResource, definition);
  engine.runFor(500);
});

it('stores an object in the storage version, and returns it in the requested one', () => {
  expect(world.create(boxes, box('v2', 'a', { width: 3 }), { version: 'v2' })).toMatchObject({ spec: { width: 3 } });
  expect(world.get(boxes, 'a')).toMatchObject({ apiVersion: `${group}/v1`, spec: { size: 3 } });
  const patch = { ...target, name: 'a', patchType: 'merge', patch: { spec: { width: 4 } } };
  expect(world.expectSuccess('object.patch', patch).object.spec).toEqual({ width: 4 });
  expect(world.get(boxes, 'a').spec).toEqual({ size: 4 });
});

it('converts lists with one call, and watches in order', () => {
  world.create(boxes, box('v1', 'a', { size: 1 }), { version: 'v1' });
  world.create(boxes, box('v1', 'b', { size: 2 }), { version: 'v1' });
  expect(servers.requests).toEqual([]);
  const { items } = world.expectSuccess('object.list', target).object;
  expect(items.map(({ spec }: { spec: object }) => spec)).toEqual([{ width: 1 }, { width: 2 }]);
  expect(servers.requests).toHaveLength(1);
  const watch = world.watch(target);
  world.expectSuccess('object.delete', { resource: boxes, name: 'a' });
  const seen = watch.takeEvents().map(({ type, object }) => [type, object.metadata.name, object.spec]);
  expect(seen).toEqual([
    ['ADDED', 'a', { width: 1 }],
    ['ADDED', 'b', { width: 2 }],
    ['DELETED', 'a', { width: 1 }],
  ]);
});

it('selects by the fields of the requested version, in lists, pages and deletions', () => {
  for (const [name, size] of Object.entries({ a: 1, b: 2, c: 1, d: 1 }))
    world.create(boxes, box('v1', name, { size }), { version: 'v1' });
  const ask = (type: 'object.list' | 'object.delete-collection', options: object) =>
    world.expectSuccess(type, { ...target, ...options }).object;
  const names = (list: { items: { metadata: { name: string } }[] }) => list.items.map(({ metadata }) => metadata.name);
  const narrow = { fieldSelector: 'spec.width=1' };
  expect(names(ask('object.list', narrow))).toEqual(['a', 'c', 'd']);
  expect(names(ask('object.list', { fieldSelector: 'spec.width!=1' }))).toEqual(['b']);
  const page = ask('object.list', { ...narrow, limit: 2 });
  expect(names(page)).toEqual(['a', 'c']);
  expect(names(ask('object.list', { ...narrow, limit: 2, continue: page.metadata.continue }))).toEqual(['d']);
  ask('object.delete-collection', narrow);
  expect(names(ask('object.list', {}))).toEqual(['b']);
});

it('tells a watch when an object enters or leaves its selection in the requested version', () => {
  world.create(boxes, box('v1', 'a', { size: 1 }), { version: 'v1' });
  const { resourceVersion } = world.create(boxes, box('v1', 'b', { size: 2 }), { version: 'v1' }).metadata;
  const selected = { ...target, fieldSelector: 'spec.width=1' };
  const watch = world.watch(selected);
  const change = (name: string, patch: object) =>
    world.expectSuccess('object.patch', { resource: boxes, version: 'v1', name, patchType: 'merge', patch });
  change('a', { metadata: { labels: { seen: 'yes' } } });
  change('a', { spec: { size: 3 } });
  change('b', { spec: { size: 1 } });
  for (const name of ['a', 'b']) world.expectSuccess('object.delete', { resource: boxes, name });
  const seen = (one: typeof watch) =>
    one.takeEvents().map(({ type, object }) => `${type} ${object.metadata.name} ${object.spec.width}`);
  const changes = ['MODIFIED a 1', 'DELETED a 1', 'ADDED b 1', 'DELETED b 1'];
  expect(seen(watch)).toEqual(['ADDED a 1', ...changes]);
  expect(seen(world.watch({ ...selected, resourceVersion }))).toEqual(changes);
});

it('refuses a version while the webhook fails', () => {
  world.create(boxes, box('v1', 'a', { size: 1 }), { version: 'v1' });
  servers.byPath.set('/convert', () => ({ result: { status: 'Failure', message: 'not today' } }));
  expect(world.expectRefusal('object.get', { ...target, name: 'a' })).toMatchObject({
    message: `conversion webhook for ${group}/v1, Kind=Box failed: not today`,
    code: 500,
  });
  expect(world.get(boxes, 'a').spec).toEqual({ size: 1 });
});

it('compares the fields of managers in their own versions', () => {
  const apply = (manager: string, version: string, spec: object) => ({
    resource: boxes,
    name: 'a',
    version,
    patchType: 'apply',
    fieldManager: manager,
    patch: box(version, 'a', spec),
  });
  world.expectSuccess('object.patch', apply('one', 'v2', { width: 3 }));
  expect(world.expectRefusal('object.patch', apply('two', 'v1', { size: 4 })).message).toBe(
    `Apply failed with 1 conflict: conflict with "one": .spec.width`,
  );
  const { object } = world.expectSuccess('object.patch', { ...apply('two', 'v1', { size: 4 }), force: true });
  expect(object.metadata.managedFields).toMatchObject([{ manager: 'two', apiVersion: `${group}/v1` }]);
});

it('removes what a manager applies no longer, also from an object with managers in both versions', () => {
  const apply = (manager: string, version: string, labels: object, spec: object) => {
    const patch = { ...box(version, 'a', spec), metadata: { name: 'a', labels } };
    const question = { resource: boxes, name: 'a', version, patchType: 'apply', fieldManager: manager, force: true };
    return world.expectSuccess('object.patch', { ...question, patch }).object;
  };
  apply('one', 'v1', { a: 'b' }, { size: 3 });
  apply('two', 'v2', { c: 'd' }, {});
  const { metadata, spec } = apply('one', 'v2', {}, { width: 3 });
  expect(metadata.labels).toEqual({ c: 'd' });
  expect(spec).toEqual({ width: 3 });
});
