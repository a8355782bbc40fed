/** Every object of every kind gets an answer: no field that is missing, null, empty or of another type is too much. */

import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { apiservers, TestApiServers } from '../actors/control-plane/apiserver/testing/test-api-servers.ts';
import { actorDefinitions } from '../cluster/components.ts';
import { Engine } from '../engine/engine.ts';
import { exceptionCaught } from '../protocol/caught-exception.ts';
import { apiVersionOf, groupResource, type ResourceKind, resourceKinds } from '../protocol/kubernetes/resources.ts';
import { type SchemaNode, schemaOf } from '../protocol/kubernetes/schema/schema.ts';
import type { RequestTarget } from '../protocol/messages/api.ts';
import { exampleObject } from './testing/example-objects.ts';
import { randomUpdatesOf } from './testing/random-objects.ts';

/** The number of objects of each kind. More find more errors: there are 180,000 with one broken field. */
const count = Number(process.env.TROUPE_FUZZ_OBJECTS ?? 12);
const user = { name: 'ada', groups: ['system:masters', 'system:authenticated'] };
const written = resourceKinds.filter(({ kind }) => kind !== 'ComponentStatus');
const ownSubresources = ['status', 'approval', 'finalize', 'resize', 'ephemeralcontainers'];

const exceptions: string[] = [];
let world: TestApiServers;
/** The object that was sent last. */
let sent: object = {};

beforeAll(() => {
  const logged = (_address: string, _level: string, message: string, fields?: Record<string, unknown>) => {
    if (message === exceptionCaught) exceptions.push(`${fields?.task}: ${fields?.stack}, for ${JSON.stringify(sent)}`);
  };
  world = new TestApiServers(new Engine({ seed: 1, definitions: actorDefinitions, recorder: { logged } }));
  for (const kind of written) {
    world.client.open(apiservers, 'object.watch', targetOf(kind));
    if (!kind.kind.endsWith('WebhookConfiguration'))
      world.client.request(apiservers, 'object.create', { ...targetOf(kind), object: exampleObject(kind) });
  }
  world.settle();
});

function targetOf(kind: ResourceKind): RequestTarget {
  const place = kind.namespaced ? { namespace: 'default' } : {};
  return { resource: groupResource(kind), version: kind.version, ...place, user };
}

/** Sends an object in all ways in which a client can write it. */
function sendInAllWays(kind: ResourceKind, object: object): void {
  sent = object;
  const target = { ...targetOf(kind), fieldValidation: 'Ignore', fieldManager: 'a' };
  const send = (type: string, body: object) => world.client.request(apiservers, type, { ...target, ...body });
  const { name } = exampleObject(kind).metadata;
  send('object.create', { object, dryRun: true });
  if (kind.verbs !== undefined) return;
  send('object.replace', { name, object });
  for (const patchType of ['merge', 'strategic']) send('object.patch', { name, patchType, patch: object });
  send('object.patch', { name, patchType: 'apply', patch: object, force: true });
  for (const subresource of kind.subresources.filter((one) => ownSubresources.includes(one))) {
    send('object.replace', { name, subresource, object });
    send('object.patch', { name, subresource, patchType: 'merge', patch: object });
  }
  world.engine.runFor(30);
  world.client.received = [];
}

test.each(written)('$group $version $kind: each broken field gets an answer', async (kind) => {
  exceptions.length = 0;
  const broken = fc.tuple(fc.constantFrom(...fieldsOfKind(kind)), fc.constantFrom(...brokenValues));
  for (const [steps, value] of await fc.sample(broken, { numRuns: count }))
    sendInAllWays(kind, brokenObject(kind, steps, value));
  for (const { object } of await fc.sample(randomUpdatesOf(kind), { numRuns: count })) sendInAllWays(kind, object);
  expect(exceptions).toEqual([]);
});

/** The steps to a field: names of fields, `0` for an item of a list and `a` for a key of a map. */
type FieldSteps = readonly string[];

/** Returns all fields of a kind. A type that contains itself is entered once. */
function fieldsOfKind(kind: ResourceKind): FieldSteps[] {
  const schema = schemaOf(apiVersionOf(kind), kind.kind);
  return schema === undefined ? [] : fieldsBelow(schema, [], []);
}

function fieldsBelow(node: SchemaNode, steps: FieldSteps, within: readonly SchemaNode[]): FieldSteps[] {
  if (node.type === 'array') return [[...steps, '0'], ...fieldsBelow(itemsOf(node), [...steps, '0'], within)];
  if (node.type === 'map') return [[...steps, 'a'], ...fieldsBelow(itemsOf(node), [...steps, 'a'], within)];
  if (node.type !== 'object' || within.some(({ name }) => name === node.name)) return [];
  return Object.entries(node.fields ?? {}).flatMap(([name, field]) => [
    [...steps, name],
    ...fieldsBelow(field, [...steps, name], [...within, node]),
  ]);
}

function itemsOf({ items }: SchemaNode): SchemaNode {
  return items as SchemaNode;
}

/** What a field is instead of what it should be; `undefined` for a missing one. */
const brokenValues: readonly unknown[] = [undefined, null, '', 0, false, {}, [], 'a', [{}], { a: {} }];

/** Returns the example of a kind with one field replaced. What leads to the field is added, without anything else. */
function brokenObject(kind: ResourceKind, steps: FieldSteps, value: unknown): object {
  const object = exampleObject(kind);
  let place = object as unknown as Record<string, unknown>;
  steps.slice(0, -1).forEach((step, i) => {
    place[step] ??= steps[i + 1] === '0' ? [] : {};
    place = place[step] as Record<string, unknown>;
  });
  const last = steps.at(-1) as string;
  if (value !== undefined) place[last] = value;
  else if (Array.isArray(place)) place.length = 0;
  else delete place[last];
  return object;
}
