/** Tests of joined actors, on a whole cluster in virtual time. */

import { Packr, pack, unpack } from 'msgpackr';
import { describe, expect, test } from 'vitest';
import { singleControlPlane } from '../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../cluster/components.ts';
import { setUpCluster } from '../../cluster/set-up.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import { Engine } from '../../engine/engine.ts';
import { type Inbox, MemoryBroker } from './testing/memory-broker.ts';

const api = 'c.actor.me.request.c.master.apiserver';
const watchApi = 'c.actor.me.open.c.master.apiserver';
const address = 'c.host.a.actor.me';
const configMaps = { resource: 'configmaps', namespace: 'default' };
const list = { type: 'object.list', body: configMaps };
const create = (name: string, data = {}) => ({
  type: 'object.create',
  body: { ...configMaps, object: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data } },
});
const types = (inbox: Inbox) => inbox.messages().map(({ type }) => type);

function makeEngine(inputs?: RecordedInput[]): Engine {
  const engine = new Engine({ seed: 1, definitions: actorDefinitions, freezeMessages: true });
  if (inputs !== undefined) engine.record({ input: (input) => inputs.push(input) });
  const cluster = { name: 'c', nodes: [], controlPlane: singleControlPlane, settings: {}, images: [] };
  setUpCluster(engine, { cluster, isSupervised: true });
  return engine;
}

/** Starts a cluster in which the actor `me` may edit everything in namespaces. */
async function start(maxPayload = 1 << 20) {
  const inputs: RecordedInput[] = [];
  const engine = makeEngine(inputs);
  engine.runFor(5_000);
  const peer = engine.addExternalActor('c.client.peer');
  peer.request('c.master.apiserver', 'object.create', {
    resource: 'clusterrolebindings.rbac.authorization.k8s.io',
    object: {
      metadata: { name: 'me' },
      roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'User', name: 'nats:me' }],
    },
  });
  engine.runFor(100);
  expect(peer.takeReceived()).toMatchObject([{ type: 'request.succeeded' }]);
  const nats = new MemoryBroker();
  nats.maxPayload = maxPayload;
  const bridge = await nats.addHost(engine, 'a');
  return { engine, nats, bridge, peer, inputs };
}

test('an actor is the Kubernetes user of its subject, and has the rights that RBAC gives that user', async () => {
  const { nats } = await start();
  expect(await nats.request(api, create('one', { a: 'b' }))).toMatchObject({
    type: 'request.succeeded',
    from: 'c.master.apiserver.0',
    body: { code: 201, object: { metadata: { name: 'one', managedFields: [{ manager: 'me' }] } } },
  });
  const { body } = await nats.request('c.actor.other.request.c.master.apiserver', list);
  expect(body.status).toMatchObject({ code: 403, message: expect.stringContaining('User "nats:other" cannot list') });
});

test('a client that writes MessagePack is answered in plain MessagePack', async () => {
  const { nats } = await start();
  const data = JSON.parse('{"__proto__": "kept"}');
  const bytes = new Packr({ useRecords: false }).pack(create('one', data));
  const inbox = nats.open(api, bytes);
  await nats.time.until(() => inbox.raw.length > 0);
  const reply = Buffer.from(inbox.raw[0]?.data ?? []);
  expect(unpack(reply)).toMatchObject({ type: 'request.succeeded', body: { code: 201 } });
  // A map, and not the extension of a record.
  expect(reply[0]).toBe(0x83);
  expect(reply.includes('__proto__')).toBe(true);
});

test('a stream has the list, then the changes, then its end, all numbered', async () => {
  const { nats } = await start();
  await nats.request(api, create('one'));
  const body = { ...configMaps, fieldSelector: 'metadata.name!=kube-root-ca.crt', timeoutSeconds: 7 };
  const inbox = nats.open(watchApi, { type: 'object.watch', body });
  await nats.request(api, create('two'));
  await nats.time.pass(20_000);
  const all = inbox.raw.map(({ data }) => JSON.parse(Buffer.from(data).toString()));
  expect(all.map(({ place, type, body }) => [place, type, body?.object?.metadata.name ?? body?.reason])).toEqual([
    [1, 'object.changed', 'one'],
    [2, 'object.changed', 'two'],
    [3, 'heartbeat', undefined],
    [4, 'stream.broken', 'timeout'],
  ]);
});

test('when a client is gone, its streams are closed, requests to it are refused, and its actor ends', async () => {
  const { engine, nats, peer } = await start();
  peer.setMember('c.actor.peer', true);
  const mailbox = nats.open('c.actor.me.join', '');
  const stream = nats.open('c.actor.me.open.c.actor.peer', { type: 'custom.follow' });
  await nats.time.pass(100);
  mailbox.unsubscribe();
  stream.unsubscribe();
  peer.request(address, 'custom.ping', 1);
  await nats.time.pass(5_100);
  peer.request('c.actor.me', 'custom.ping', 2);
  await nats.time.pass(100);
  expect(peer.takeReceived()).toMatchObject([
    { type: 'custom.follow', from: address },
    { type: 'request.expired', body: { reason: 'refused' } },
    { type: 'stream.closed', from: address },
    { type: 'request.expired', body: { reason: 'refused' } },
  ]);
  await nats.time.pass(30_000);
  expect(engine.actors('c.host.>')).toEqual([]);
});

test('an actor receives messages and answers requests, and a rerun repeats all of it', async () => {
  const { engine, nats, peer, inputs } = await start();
  const mailbox = nats.open('c.actor.me.join', '');
  await nats.time.pass(10);
  peer.send('c.actor.me', 'custom.hello', 'one way');
  peer.request('c.actor.me', 'custom.ping', 1);
  peer.request(address, 'custom.ping', 2);
  await nats.time.pass(100);
  const [, , first, second] = mailbox.raw;
  nats.publish(first?.inbox ?? '', { type: 'custom.pong', body: 1 });
  nats.publish(second?.inbox ?? '', { type: 'request.succeeded' });
  await nats.request(api, create('one'));
  expect(mailbox.messages()).toMatchObject([
    { type: 'actor.joined', body: { address, subject: 'c.actor.me', user: 'nats:me' } },
    { type: 'custom.hello', body: 'one way', from: 'c.client.peer' },
    { type: 'custom.ping', body: 1 },
    { type: 'custom.ping', body: 2 },
    { type: 'message.refused', body: { field: 'type' } },
  ]);
  expect(peer.takeReceived()).toMatchObject([{ type: 'custom.pong', body: 1, from: address }]);
  mailbox.unsubscribe();
  await nats.time.pass(40_000);
  await nats.request(api, list);
  const rerun = makeEngine();
  expect(rerun.replay([...inputs, engine.checkpoint()]).play().checkpointCount).toBe(1);
});

test('a second join replaces the first, and clients can send to each other', async () => {
  const { nats } = await start();
  const first = nats.open('c.actor.me.join', '');
  const second = nats.open('c.actor.me.join', '{}');
  const sent = await nats.request('c.actor.you.send.c.actor.me', { type: 'custom.hello' });
  await nats.time.pass(100);
  expect(sent).toEqual({ type: 'message.accepted' });
  expect(first.messages().at(-1)).toMatchObject({ type: 'actor.left', body: { reason: 'replaced' } });
  expect(second.messages().at(-1)).toMatchObject({ type: 'custom.hello', from: 'c.host.a.actor.you' });
});

test('faults affect its messages: the host sends a lost request again, and reports a gap in a stream', async () => {
  const { engine, nats } = await start();
  const fault = engine.addMessageFault({ from: address, count: 1 }, 'drop');
  const stream = nats.open(api, create('one'));
  await nats.time.pass(4_000);
  expect([fault.touched, types(stream)]).toEqual([1, []]);
  await nats.time.pass(2_000);
  expect(types(stream)).toEqual(['request.succeeded']);
  engine.addMessageFault({ to: address, count: 1 }, 'drop');
  const watch = nats.open(watchApi, { type: 'object.watch', body: configMaps });
  await nats.time.pass(2_000);
  expect(watch.messages()).toMatchObject([{ type: 'stream.broken', body: { reason: 'gap' } }]);
});

test('one host has the actors; when it stops it tells their clients, and another takes over', async () => {
  const { nats, bridge } = await start();
  await nats.addHost(new Engine({ seed: 2, definitions: [] }), 'b');
  const mailbox = nats.open('c.actor.me.join', '');
  const stream = nats.open(watchApi, { type: 'object.watch', body: { resource: 'secrets' } });
  await nats.time.pass(4_500);
  const pending = nats.open(api, list);
  await nats.time.until(() => true);
  bridge.stop();
  const last = [mailbox, stream, pending].map((inbox) => inbox.messages().at(-1));
  expect(last).toMatchObject(
    ['actor.left', 'stream.broken', 'request.expired'].map((type) => ({ type, body: { reason: 'host stopped' } })),
  );
  await nats.time.pass(2_000);
  expect((await nats.request('c.actor.me.join', '')).body.address).toBe('c.host.b.actor.me');
});

test('a host without power keeps its share of the messages only until its lease has expired', async () => {
  const nats = new MemoryBroker();
  let hasLease = true;
  for (const host of ['a', 'b'])
    await nats.addHost(new Engine({ seed: 1, definitions: [] }), host, {
      hasLease: async (other) => other !== 'a' || hasLease,
    });
  nats.silent.add('a');
  await nats.time.pass(10_000);
  // It may only be frozen, and would then carry out the same message.
  const early = nats.open('c.actor.me.join', '');
  hasLease = false;
  await nats.time.pass(4_000);
  expect(early.messages()).toEqual([]);
  expect((await nats.request('c.actor.me.join', '')).body.address).toBe('c.host.b.actor.me');
});

test('of two hosts that both took the actors, the later one resigns; so does one that is cut off', async () => {
  const nats = new MemoryBroker();
  const valid = { a: true, b: true };
  const add = (host: 'a' | 'b') =>
    nats.addHost(new Engine({ seed: 1, definitions: [] }), host, { isValid: () => valid[host] });
  const joinedAt = async () => (await nats.request('c.actor.me.join', '')).body.address;
  await Promise.all([add('b'), add('a')]);
  await nats.time.pass(2_500);
  expect(await joinedAt()).toBe('c.host.a.actor.me');
  valid.a = false;
  expect((await nats.request(api, list)).body.problem).toBe('is cut off from the other hosts');
  await nats.time.pass(4_000);
  expect(await joinedAt()).toBe('c.host.b.actor.me');
});

test('a reply that is too large for NATS is replaced by an error', async () => {
  const { nats } = await start(2_000);
  expect(await nats.request(api, create('big', { text: 'x'.repeat(3_000) }))).toMatchObject({
    type: 'message.refused',
    body: { field: 'the body of request.succeeded', fix: expect.stringContaining('"limit"') },
  });
});

describe('a malformed message', async () => {
  const { engine, nats } = await start();
  const call = (type: string, body: unknown) => ({ type, body });
  const nested = `{"type":"custom.x","body":${'['.repeat(5_000)}${']'.repeat(5_000)}}`;

  test.each([
    [api, 'nonsense', 'payload', 'is not valid JSON'],
    [api, '[]', 'payload', 'must be an object'],
    [api, {}, 'type', 'is missing'],
    [api, { ...list, from: 'c.master.scheduler.0' }, 'from', 'is taken from the subject'],
    [api, call('object.lsit', {}), 'type', 'did you mean "object.list"?'],
    [api, call('server.drain', {}), 'type', 'use object.get, object.list'],
    [api, call('object.list', null), 'body', 'must be an object'],
    [api, call('object.list', { resource: 5 }), 'body.resource', '"resource": "pods"'],
    [api, call('object.list', { ...configMaps, user: { name: 'admin' } }), 'body.user', 'is the user nats:me'],
    [api, call('object.list', { ...configMaps, impersonated: {} }), 'body.impersonated', 'cannot be chosen'],
    [api, call('object.list', { ...configMaps, name: 'one' }), 'body.name', 'is not a known field'],
    [api, call('object.get', { ...configMaps, name: '../x' }), 'body.name', 'without "/"'],
    [api, call('object.delete', { ...configMaps, name: 'x', options: { dryRun: 1 } }), 'body.options.dryRun', 'true'],
    [api, call('object.delete-collection', { resource: 'namespaces' }), 'body.resource', 'use object.delete'],
    [api, call('object.create', { ...configMaps, subresource: 'token', object: {} }), 'body.resource', 'HTTPS'],
    [api, call('object.watch', configMaps), 'subject', 'use open, not request'],
    ['c.actor.me.send.c.master.etcd.0', call('kv.txn', {}), 'subject', 'takes no messages from NATS clients'],
    ['c.actor.me.send.c.master.apiserver.0.x', list, 'subject', 'takes no messages from NATS clients'],
    ['c.actor.me.send.c.actor.you', call('stream.broken', {}), 'type', 'must start with "custom."'],
    ['c.actor.me.send.c.actor.you', '{"type":"custom.x","body":{"a":[1e999]}}', 'body.a.0', 'finite numbers'],
    ['c.actor.me.send.c.actor.you', nested, expect.stringMatching(/^body\.0\.0/), 'more than 100 levels'],
    ['c.actor.me.ask.c.master.apiserver', list, 'subject', '.request.ADDRESS'],
    ['c.actor.Me.join', '', 'subject', 'lower-case letters'],
    ['c.actor.me.join', { name: 'x' }, 'name', 'remove it'],
  ])('is refused with the field and the fix (%#)', async (subject, payload, field, words) => {
    const { type, body } = await nats.request(subject, payload);
    expect([type, body.field]).toEqual(['message.refused', field]);
    expect(`${body.problem}: ${body.fix}`).toContain(words);
    expect(engine.actors('c.host.>')).toEqual([]);
  });

  test.each([
    ['an extension', pack(new Map<string, unknown>([['body', new Date(0)]]))],
    ['bytes', pack(new Map<string, unknown>([['body', Buffer.of(1)]]))],
    ['a list that ends early', Uint8Array.of(0x81, 0xa1, 0x61, 0xdd, 0xff, 0xff, 0xff, 0xff)],
  ])('in MessagePack with %s is refused in MessagePack', async (_what, bytes) => {
    const inbox = nats.open(api, bytes);
    await nats.time.pass(10);
    expect(unpack(inbox.raw[0]?.data as Uint8Array)).toMatchObject({ type: 'message.refused' });
  });

  test('with any object or patch does not crash the API server', async () => {
    const odd = [{}, { metadata: null }, { metadata: [] }, { metadata: { name: {} }, spec: 5, target: [] }];
    const targets: { resource: string; subresource?: string }[] = [
      { resource: 'events' },
      { resource: 'nope' },
      { resource: '__proto__' },
      { resource: 'bindings' },
    ];
    for (const subresource of ['', 'binding', 'eviction', 'status', 'constructor'])
      targets.push({ resource: 'pods', subresource });
    const inboxes = targets.flatMap((target) =>
      odd.flatMap((object) => {
        const named = { ...target, namespace: 'default', name: 'x' };
        const patches = ['json', 'apply'].map((patchType) =>
          call('object.patch', { ...named, patchType, patch: object }),
        );
        const writes = ['object.create', 'object.replace'].map((type) => call(type, { ...named, object }));
        return [...writes, ...patches].map((message) => nats.open(api, message));
      }),
    );
    await nats.time.pass(3_000);
    const codes = inboxes.map((inbox) => inbox.messages().map(({ body }) => body.code ?? body.status.code));
    expect(codes.filter(([code = 500]) => code >= 500)).toEqual([]);
    expect([engine.failures, nats.warnings]).toEqual([[], []]);
  });

  test('without a reply subject is reported to the mailbox, or else in the log of the host', async () => {
    nats.publish(api, list);
    await nats.time.pass(10);
    expect(nats.warnings).toEqual([expect.stringContaining(`${api}: reply subject is missing`)]);
    const mailbox = nats.open('c.actor.me.join', '');
    nats.publish(api, list);
    await nats.time.pass(10);
    expect(types(mailbox)).toEqual(['actor.joined', 'message.refused']);
  });
});
