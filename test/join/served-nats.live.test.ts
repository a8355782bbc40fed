/** Tests of a served NATS on a real server: whom it admits, whom it refuses and why, and what each key can do. */

import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { headers, nkeys } from 'nats';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostServer } from '../../cli/hosts/host-server.ts';
import { forbiddenAmong } from '../../deploy/hosts/key-rights.ts';
import { checkToken, joinServer, requestNodes, whenRevoked } from '../../deploy/join/join-server.ts';
import type { JoinToken, MachineRole, ServerAddress } from '../../deploy/join/join-token.ts';
import { type JoinedMachine, natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import type { ServedNats } from '../../deploy/join/served-nats.ts';
import { findServerProgram } from '../../deploy/join/server-process.ts';
import { silentLog } from '../../deploy/log/log.ts';
import { clustersOn } from '../../deploy/nats/cluster-buckets.ts';
import { publishKeys, readKeys } from '../../deploy/nats/cluster-keys.ts';
import { jetStreamClient, jetStreamManager } from '../../deploy/nats/kv-bucket.ts';
import { natsStore } from '../../deploy/nats/nats-store.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { jetStreamConnectionOf } from '../../engine/nats/jetstream-domain.ts';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { eventually } from '../hosts/eventually.ts';

describeOnEachServer('a served NATS', () => {
  const root = mkdtempSync(join(tmpdir(), 'troupe-served-'));
  const servers = [] as HostServer[];
  const clients = [] as NatsClient[];
  const lines = [] as string[];
  const say = (line: string) => void lines.push(line);
  let address: ServerAddress;
  let served: ServedNats;

  async function serve(name: string, listen: ServerAddress): Promise<ServedNats> {
    const output = { print: say, advise: say, warn: say, log: silentLog };
    const options = { cluster: 'c', host: 'first', modules: [], serveNats: listen, dataFolder: join(root, name) };
    const server = new HostServer(options, output);
    servers.push(server);
    await server.start();
    return server.served as ServedNats;
  }

  const tokenFor = (role: MachineRole) => served.makeToken(role, 3_600_000);
  const joinWith = (token: JoinToken, name: string, at = address) =>
    joinServer(at, token, join(root, name), { name, isNameChosen: true });

  async function connectAs(machine: JoinedMachine, account: 'cluster' | 'labs' = 'cluster') {
    const client = await connectNats({
      ...natsOptionsOf(machine, account, 'test'),
      inboxPrefix: inboxOf(machine.name),
    });
    clients.push(client);
    return client;
  }

  beforeAll(async () => {
    address = { host: '127.0.0.1', port: await reservePort() };
    served = await serve('server', address);
    const { nats } = await connectAs(served.host);
    await natsStore(nats).open('c', { isFounding: true, isHost: true });
    await publishKeys(nats, 'c', { 'ca.key': 'secret' });
    await requestNodes(nats, 'first', [{ prefix: 'node-', first: 1, count: 3 }]);
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    for (const server of servers) await server.stop();
    rmSync(root, { recursive: true });
  });

  test('admits machines that come at once, each with its own nodes and no others', async () => {
    const token = await tokenFor('nodes');
    const names = ['a', 'b', 'd', 'e'];
    const joinOne = async (name: string) => {
      const { nats } = await connectAs(await joinWith(token, name));
      expect(await clustersOn(nats)).toEqual(['c']);
      await requestNodes(nats, name, [{ prefix: `${name}-`, first: 1, count: 2 }]);
      const subjects = [`c.node.${name}-2.>`, `c.node.${name}-3.>`, 'c.node.node-1.>', 'c.master.etcd.0'];
      expect([...(await forbiddenAmong(nats, subjects))]).toEqual(subjects.slice(1));
      await expect(requestNodes(nats, name, [{ prefix: 'node-', first: 3, count: 1 }])).rejects.toThrow(
        'machine first',
      );
      await expect(requestNodes(nats, name, [{ prefix: '*.', first: 1, count: 1 }])).rejects.toThrow('no valid names');
      await expect(readKeys(nats, 'c')).rejects.toThrow('does not let this user');
    };
    await Promise.all(names.map(joinOne));
    const secrets = [token.seed, readFileSync(join(root, 'a', 'cluster.nk'), 'utf8')];
    const files = ['admissions.json', 'server.conf', 'server.log'].map((name) => join(root, 'server', 'nats', name));
    const texts = [...files.map((file) => readFileSync(file, 'utf8')), ...lines];
    expect(secrets.filter((secret) => texts.some((text) => text.includes(secret)))).toEqual([]);
  });

  test('gives the role that it has stored for a token, whatever the token says', async () => {
    expect(await joinWith({ ...(await tokenFor('nodes')), role: 'operator' }, 'claims').catch(String)).toMatch(
      /lacks keys/,
    );
    await joinWith(await tokenFor('nodes'), 'modest');
    expect((await joinWith({ ...(await tokenFor('nodes')), role: 'control' }, 'modest')).role).toBe('nodes');
  });

  test('refuses a wrong token', async () => {
    const token = await tokenFor('nodes');
    const seed = Buffer.from(nkeys.createUser().getSeed()).toString();
    await expect(joinWith({ ...token, seed }, 'wrong')).rejects.toThrow('was not made by the server at 127.0.0.1:');
    const mistyped = `${token.seed.slice(0, 9)}${token.seed[9] === 'A' ? 'B' : 'A'}${token.seed.slice(10)}`;
    await expect(joinWith({ ...token, seed: mistyped }, 'wrong')).rejects.toThrow('has a typing error');
    expect(existsSync(join(root, 'wrong'))).toBe(false);
  });

  test('refuses an expired token, even with a later time written into it, and after it has forgotten it', async () => {
    const token = await served.makeToken('nodes', -1000);
    await expect(joinWith({ ...token, expiresAt: Date.now() + 60_000 }, 'late')).rejects.toThrow(/expired at 20/);
    await tokenFor('nodes');
    await expect(joinWith(token, 'late')).rejects.toThrow(/expired at 20/);
  });

  test('refuses a revoked token, and keeps the machines that came with it', async () => {
    const token = await tokenFor('nodes');
    const early = await joinWith(token, 'early');
    await served.revoke(token.id);
    await expect(joinWith(token, 'after')).rejects.toThrow(`token ${token.id} has been revoked`);
    expect(await clustersOn((await connectAs(early)).nats)).toEqual(['c']);
  });

  test('disconnects a revoked machine, which learns why and cannot come back', async () => {
    const token = await tokenFor('nodes');
    const machine = await joinWith(token, 'gone');
    const ended = whenRevoked(await connectAs(machine), natsOptionsOf(machine, 'cluster', 'test')).catch(String);
    await served.revoke('gone');
    expect(await ended).toContain('refuses the key of gone, which has been revoked');
    await expect(checkToken(address, token)).rejects.toThrow('has been revoked');
  });

  test('is not mistaken for a server with another certificate, by a token or by a machine that has joined', async () => {
    const elsewhere = { ...address, port: await reservePort() };
    await serve('other', elsewhere);
    const token = await tokenFor('nodes');
    await expect(joinWith(token, 'misled', elsewhere)).rejects.toThrow(
      'another certificate authority than the token pins',
    );
    const moved = { ...(await joinWith(token, 'moved')), server: `127.0.0.1:${elsewhere.port}` };
    await expect(connectAs(moved)).rejects.toThrow('has another certificate authority than when moved joined');
  });

  test("does not let a host with nodes reach the cluster's keys or buckets through a reply subject", async () => {
    const { nats } = await connectAs(await joinWith(await tokenFor('nodes'), 'replies'));
    const operator = (await connectAs(served.operator)).nats;
    const heard: string[] = [];
    operator.subscribe('c.>', { callback: (_, { subject }) => void heard.push(subject) });
    await operator.flush();
    const replies = ['$KV.troupe-c-keys.pki', '$JS.API.STREAM.PURGE.KV_troupe-c-keys', 'c.node.node-1.kubelet'];
    for (const connection of [nats, jetStreamConnectionOf(nats)])
      for (const subject of ['$JS.API.INFO', '$KV.troupe-c-leases.replies.1'])
        for (const reply of replies) connection.publish(subject, '', { reply });
    // JetStream has answered those when it answers these.
    await nats.flush();
    await (await natsStore(nats).open('c', { isFounding: false })).leases.put('replies.2', '', 5_000);
    expect(await readKeys((await connectAs(served.host)).nats, 'c')).toEqual({ 'ca.key': 'secret' });
    await operator.flush();
    expect(heard).toEqual([]);
  });

  async function leasesOf(machine: JoinedMachine) {
    const { nats } = await connectAs(machine);
    return { nats, leases: (await natsStore(nats).open('c', { isFounding: false })).leases };
  }

  test('does not let a host with nodes clear the leases of others', async () => {
    const { nats, leases } = await leasesOf(await joinWith(await tokenFor('nodes'), 'clears'));
    await (await leasesOf(served.host)).leases.put('first.1', 'alive', 5_000);
    const rollup = headers();
    rollup.set('Nats-Rollup', 'all');
    const written = jetStreamClient(nats).publish('$KV.troupe-c-leases.clears.1', '', { headers: rollup });
    await expect(written).rejects.toThrow('only its own lease');
    for (const connection of [nats, jetStreamConnectionOf(nats)])
      await expect(connection.request('troupe-join.lease.first.1')).rejects.toThrow(/Permissions Violation/i);
    expect(await leases.get('first.1')).toMatchObject({ value: 'alive' });
  });

  test('does not let a host with nodes fill the bucket, with large leases or with many', async () => {
    const token = await tokenFor('nodes');
    const { leases } = await leasesOf(await joinWith(token, 'fills'));
    await expect(leases.put('fills.1', 'x'.repeat(1_000_000), 5_000)).rejects.toThrow('used up its space');
    const writes = await Promise.allSettled(
      Array.from({ length: 100 }, (_, i) => leases.put(`fills.${i}`, 'x'.repeat(900), 5_000)),
    );
    expect(writes.filter(({ status }) => status === 'fulfilled')).toHaveLength(4);
    await (await leasesOf(await joinWith(token, 'next'))).leases.put('next.1', 'alive', 5_000);
    expect(await leases.get('next.1')).toMatchObject({ value: 'alive' });
  });

  test.each(['nodes', 'control'] as const)('lets a %s host release its lease', async (role) => {
    const key = `leaves-${role}.1`;
    const { leases } = await leasesOf(await joinWith(await tokenFor(role), `leaves-${role}`));
    const revision = await leases.put(key, 'alive', 5_000);
    expect(await leases.get(key)).toMatchObject({ value: 'alive', revision });
    await leases.delete(key);
    expect(await leases.get(key)).toBeUndefined();
  });

  test("answers a token only at the token's own inbox", async () => {
    const token = await tokenFor('nodes');
    const other = await tokenFor('nodes');
    const connectWith = async ({ id, seed }: typeof token) => {
      const options = natsOptionsOf(served.host, 'cluster', 'test');
      clients.push(await connectNats({ ...options, nkeySeed: seed, inboxPrefix: inboxOf(id) }));
      return (clients.at(-1) as NatsClient).nats;
    };
    const own = await connectWith(token);
    const others = await connectWith(other);
    const heard = others.subscribe(`${inboxOf(other.id)}.x`);
    await others.flush();
    own.publish(`troupe-join.admit.${token.id}`, '{"isCheck":true}', { reply: `${inboxOf(other.id)}.x` });
    await own.request(`troupe-join.admit.${token.id}`, '{"isCheck":true}');
    await others.flush();
    expect(heard.getReceived()).toBe(0);
    for (const subject of [`troupe-join.admit.${other.id}`, '$JS.API.INFO', 'c.master.apiserver'])
      await expect(own.request(subject)).rejects.toThrow(/Permissions Violation/i);
  });

  test('keeps a worker from the cluster, and from queueing labs', async () => {
    const { nats } = await connectAs(await joinWith(await tokenFor('worker'), 'worker'), 'labs');
    expect(await clustersOn(nats)).toEqual([]);
    const queue = { name: 'troupe-lab-x', subjects: ['troupe-lab.x.job.*'] };
    await expect((await jetStreamManager(nats)).streams.add(queue)).rejects.toThrow(/Permissions Violation/i);
  });

  test('says why it cannot listen', async () => {
    await expect(serve('twice', address)).rejects.toThrow(`${address.port} is in use by another process`);
  });

  test('is started again when it dies, with its machines and its data', async () => {
    const machine = await joinWith(await tokenFor('control'), 'control');
    process.kill(JSON.parse(readFileSync(join(root, 'server', 'nats', 'process.json'), 'utf8')).pid, 'SIGKILL');
    await eventually('the warning', () => lines.find((line) => line.includes('(SIGKILL): starting it again')));
    expect(await readKeys((await connectAs(machine)).nats, 'c')).toEqual({ 'ca.key': 'secret' });
    expect((await joinWith(await tokenFor('nodes'), 'later')).name).toBe('later');
  });

  test('needs a nats-server of 2.9 or later, and says how to install one', () => {
    const old = join(root, 'old-server');
    writeFileSync(old, '#!/bin/sh\necho nats-server: v2.8.4\n');
    chmodSync(old, 0o755);
    expect(() => findServerProgram([old])).toThrow('is too old (v2.8.4)');
    const fix = expect.stringContaining('apt install nats-server');
    expect(() => findServerProgram([join(root, 'none')])).toThrow(expect.objectContaining({ fix }));
  });
});
