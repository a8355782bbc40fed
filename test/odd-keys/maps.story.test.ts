/**
 * Goal: a key such as `constructor` or `__proto__` is a key like any other, in every map of every kind.
 *
 * Method: two API servers with the same seed get the same requests, one with odd keys and one with their twins, and must give
 * the same responses. All that the first one says on the way must survive NATS, a disk and a trace.
 */

import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { decodePayload, encodeFrame, headerBytes } from '../../engine/disk/journal-frames.ts';
import { exampleObject } from '../../gateway/testing/example-objects.ts';
import { VirtualGateway } from '../../gateway/testing/virtual-gateway.ts';
import { Codec } from '../../protocol/codec.ts';
import { apiVersionOf, type ResourceKind, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { WireMessage } from '../../protocol/message.ts';
import { customKindsOf } from '../../protocol/rest/discovery/custom-resources.ts';
import { protobufType } from '../../protocol/rest/http.ts';
import { writeEnvelope } from '../../protocol/rest/protobuf/envelope.ts';
import { ValueReader } from '../../trace/format/value-reader.ts';
import { ValueWriter } from '../../trace/format/value-writer.ts';
import { dataWords, labelWords, withTwins } from './odd-words.ts';

/** With `TROUPE_FUZZ_OBJECTS` each map is written in all ways, and otherwise in one that the seed chooses. */
const isThorough = process.env.TROUPE_FUZZ_OBJECTS !== undefined;
const json = 'application/json';
const formats = [json, 'application/yaml', protobufType];
const patchTypes = ['merge-patch+json', 'strategic-merge-patch+json', 'json-patch+json', 'apply-patch+yaml'];
const ways = patchTypes.flatMap((patchType) => formats.map((format) => ({ patchType, format })));
type Way = (typeof ways)[number];

let odd: VirtualGateway;
let twin: VirtualGateway;
const said: WireMessage[] = [];

beforeAll(async () => {
  odd = new VirtualGateway({ hasControllers: false });
  twin = new VirtualGateway({ hasControllers: false });
  odd.engine.record({ sent: (message) => said.push(message as unknown as WireMessage) });
  await send('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
});

/** Sends a request to both servers, and compares their responses. */
async function send(method: string, url: string, body?: unknown, type = json, accept = json) {
  const sendTo = (gateway: VirtualGateway, adapt: (text: string) => string) => {
    const value = body === undefined ? undefined : JSON.parse(adapt(JSON.stringify(body)));
    const encoded = type === protobufType ? writeEnvelope(value) : type.endsWith('/yaml') ? stringify(value) : value;
    return gateway.request(method, adapt(url), { body: encoded, headers: { 'content-type': type, accept } });
  };
  const response = await sendTo(odd, String);
  const expected = await sendTo(twin, withTwins);
  const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');
  expect(withTwins(textOf(response.bytes)), `${method} ${url} ${JSON.stringify(body)}`).toBe(textOf(expected.bytes));
  return response;
}

/** A map in an object: the steps to it, and a value for its keys. */
interface MapPlace {
  readonly steps: readonly (readonly [step: string, empty: unknown])[];
  readonly value: unknown;
}

/** Returns all maps below a type, and the fields that take any JSON. A type that contains itself is entered once. */
function mapsBelow(node: SchemaNode, steps: MapPlace['steps'] = [], within: readonly unknown[] = []): MapPlace[] {
  const below = (step: string, inner: SchemaNode) =>
    mapsBelow(inner, [...steps, [step, sampleOf(inner)]], [...within, node.name]);
  if (node.type === 'any') return [{ steps, value: 'a' }];
  if (node.type === 'map') return [{ steps, value: sampleOf(node.items as SchemaNode, true) }];
  if (node.type === 'array') return below('0', node.items as SchemaNode);
  if (node.type !== 'object' || within.includes(node.name)) return [];
  return Object.entries(node.fields ?? {}).flatMap(([name, field]) => below(name, field));
}

/** Returns a small value of a type. An object has its required fields; with `isFilled` at least one field. */
function sampleOf(node: SchemaNode, isFilled = false): unknown {
  if (node.type === 'array') return isFilled ? [sampleOf(node.items as SchemaNode)] : [];
  if (node.type === 'object') {
    const names = node.required?.length || !isFilled ? node.required : Object.keys(node.fields ?? {}).slice(0, 1);
    return Object.fromEntries((names ?? []).map((name) => [name, sampleOf(node.fields?.[name] as SchemaNode)]));
  }
  const scalars = { map: {}, any: {}, string: node.format === 'bytes' ? 'YQ==' : 'a', boolean: true, quantity: '1' };
  return node.type === 'time' ? '2026-01-01T00:00:00Z' : (scalars[node.type as keyof typeof scalars] ?? 1);
}

/** Returns a copy of an object whose map at a place has these entries, too. */
function withEntries(object: unknown, steps: MapPlace['steps'], entries: object): unknown {
  const [first, ...rest] = steps;
  if (first === undefined) return { ...(object as object), ...entries };
  const [step, empty] = first;
  const inner = withEntries((object as Record<string, unknown>)[step] ?? empty, rest, entries);
  return Array.isArray(object) ? [inner, ...object.slice(1)] : { ...(object as object), [step]: inner };
}

/** Creates an object with one key, adds the others, removes them, and returns how many writes kept their keys. */
async function writeMap(
  list: string,
  base: object,
  place: MapPlace,
  keys: readonly string[],
  way: Way,
): Promise<number> {
  const { steps } = place;
  const having = (some: readonly string[], value = place.value) =>
    withEntries(base, steps, Object.fromEntries(some.map((key) => [key, value])));
  const { name } = (base as { metadata: { name: string } }).metadata;
  const url = `${list}/${name}${steps[0]?.[0] === 'status' ? '/status' : ''}`;
  const patch = (body: unknown) => {
    const force = way.patchType.startsWith('apply') ? '&force=true' : '';
    return send('PATCH', `${url}?fieldManager=m${force}`, body, `application/${way.patchType}`);
  };
  const pointer = (key: string) => `/${[...steps.map(([step]) => step), key].join('/')}`;
  const [first = '', ...others] = keys;
  const responses = [await send('POST', list, having([first]), way.format, way.format)];
  if (responses[0]?.status !== 201) await send('POST', list, base);
  if (way.patchType.startsWith('json')) {
    responses.push(await patch(others.map((key) => ({ op: 'add', path: pointer(key), value: place.value }))));
    await patch(keys.map((key) => ({ op: 'remove', path: pointer(key) })));
  } else {
    responses.push(await patch(having(keys)));
    await patch(way.patchType.startsWith('apply') ? having([first]) : having(keys, null));
  }
  // No controller would remove the finalizers.
  const { text } = await send('DELETE', `${list}/${name}?gracePeriodSeconds=0`);
  if (text.includes('"finalizers"'))
    await send('PATCH', `${list}/${name}`, { metadata: { finalizers: null } }, 'application/merge-patch+json');
  return responses.filter(({ status, text }) => status < 300 && text.includes(first)).length;
}

/** Checks that the messages since the last call come back from each encoding as they were. */
function expectMessagesToSurvive(): void {
  const messages = said.splice(0).filter(({ body }) => /constructor|__proto__/.test(JSON.stringify(body) ?? ''));
  const bodies = messages.map(({ body }) => body);
  const codec = new Codec();
  const writer = new ValueWriter();
  writer.value(bodies);
  const { bytes, texts, shapes } = writer.finish();
  const copies = [
    codec.decodeFrame(codec.encodeFrame(messages)).map(({ body }) => body),
    decodePayload(encodeFrame(1, bodies).subarray(headerBytes)),
    new ValueReader(bytes, texts, shapes).value(),
  ];
  expect(copies.map((copy) => JSON.stringify(copy) === JSON.stringify(bodies))).toEqual([true, true, true]);
}

function listUrlOf(kind: ResourceKind): string {
  const place = kind.namespaced ? '/namespaces/default' : '';
  return `${kind.group === '' ? '/api' : '/apis'}/${apiVersionOf(kind)}${place}/${kind.resource}`;
}

test.each(resourceKinds.filter(({ kind }) => kind !== 'ComponentStatus'))(
  '$group $version $kind: odd keys in each of its maps',
  async (kind) => {
    const schema = schemaOf(apiVersionOf(kind), kind.kind);
    const places = schema === undefined ? [] : mapsBelow(schema);
    const all = [labelWords, dataWords].flatMap((keys) => ways.map((way) => ({ keys, way })));
    const chosen = await fc.sample(fc.noBias(fc.constantFrom(...all)), {
      numRuns: places.length + resourceKinds.indexOf(kind),
    });
    for (const place of places) {
      const isData = kind.kind === 'ConfigMap' && place.steps.length === 1;
      for (const { keys, way } of isThorough || isData ? all : chosen.splice(-1)) {
        const kept = await writeMap(listUrlOf(kind), exampleObject(kind), place, keys, way);
        if (isData) expect(kept).toBe(2);
      }
    }
    expectMessagesToSurvive();
  },
);

test('odd keys in the maps, the fields and the free parts of a custom resource', async () => {
  const words = [...labelWords, ...dataWords];
  const fieldsOf = (field: object) => ({
    type: 'object',
    properties: Object.fromEntries(words.map((word) => [word, { type: 'string', ...field }])),
  });
  const rule = "self.all(key, self[key] == 'a') && ('valueOf' in self) == ('toJSON' in self)";
  const properties = {
    map: { type: 'object', additionalProperties: { type: 'string' }, 'x-kubernetes-validations': [{ rule }] },
    fields: fieldsOf({}),
    defaulted: fieldsOf({ default: 'b' }),
    required: { ...fieldsOf({}), required: ['valueOf', '__proto__'] },
    free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    closed: { type: 'object', properties: { a: { type: 'string' } } },
    items: {
      type: 'array',
      items: fieldsOf({ default: 'b' }),
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['constructor', '__proto__'],
    },
  };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } } };
  const names = { kind: 'Ship', plural: 'ships' };
  const additionalPrinterColumns = [{ name: 'Free', type: 'string', jsonPath: '.spec.free' }];
  const versions = [{ name: 'v1', served: true, storage: true, schema, additionalPrinterColumns }];
  const spec = { group: 'sea.example', names, scope: 'Cluster', versions };
  const definition = { metadata: { name: 'ships.sea.example' }, spec };
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const created = await send('POST', definitions, definition);
  expect(created.status, created.text).toBe(201);
  for (const gateway of [odd, twin]) {
    gateway.engine.runFor(5_000);
    gateway.kinds.setCustom(customKindsOf((await gateway.request('GET', `${definitions}/ships.sea.example`)).json));
  }
  const ship = { apiVersion: 'sea.example/v1', kind: 'Ship', metadata: { name: 'a' } };
  for (const field of Object.keys(properties)) {
    const inSpec: MapPlace['steps'] =
      field === 'items'
        ? [
            [field, []],
            ['0', {}],
          ]
        : [[field, {}]];
    const place: MapPlace = { steps: [['spec', {}], ...inSpec], value: 'a' };
    for (const keys of [labelWords, dataWords]) {
      for (const [i, patchType] of patchTypes.filter((one) => !one.startsWith('strategic')).entries()) {
        const way = { patchType, format: formats[i % 2] as string };
        const kept = await writeMap('/apis/sea.example/v1/ships', ship, place, keys, way);
        if (['map', 'fields', 'free'].includes(field)) expect(kept, field).toBe(2);
      }
    }
  }
  // JavaScript cannot turn this object into a string, as a message or a table might want to.
  const mute = { toString: 'a', valueOf: 'a' };
  const table = 'application/json;as=Table;g=meta.k8s.io;v=v1';
  for (const spec of [{ map: { a: mute } }, { items: [{ constructor: mute }, mute] }, { free: mute }])
    await send('POST', '/apis/sea.example/v1/ships', { ...ship, spec });
  expect((await send('GET', '/apis/sea.example/v1/ships', undefined, json, table)).text).toContain('valueOf');
  expectMessagesToSurvive();
});
