/** Tests on a real server of what a key decides before a host or a lab starts: its name, its claim, and whether it may. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { nkeys } from 'nats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { defaultHostName } from '../cli/nats/host-name.ts';
import { checkKeyRights } from '../deploy/hosts/key-rights.ts';
import { Membership } from '../deploy/hosts/membership.ts';
import { checkNoNodes } from '../deploy/hosts/node-claims.ts';
import { code, initialCluster, joinRequest, refusalOf } from '../deploy/hosts/testing/example.ts';
import { natsStore } from '../deploy/nats/nats-store.ts';
import { inboxOf } from '../deploy/nats/permissions.ts';
import { parseUsers, writeUsers } from '../deploy/nats/users.ts';
import { connectNats, type NatsClient } from '../engine/nats/nats-client.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { checkLabRights } from '../lab/runs/workers/lab-queue.ts';

describe.skipIf(!hasNatsServer)('a key', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-keys-'));
  const keyOf = (user: string) => join(folder, `${user}.nk`);
  const clients: NatsClient[] = [];
  let server: NatsServer;

  beforeAll(async () => {
    const file = 'hosts: { first: { control: true }, second: { nodes: node-1 } }\noperators: [operator]';
    const users = writeUsers(parseUsers(file), (name) => {
      const key = nkeys.createUser();
      writeFileSync(keyOf(name), key.getSeed(), { mode: 0o600 });
      return key.getPublicKey();
    });
    const config = 'accounts: { TROUPE: { jetstream: enabled, include "users.conf" }, SYS: {} }\nsystem_account: SYS';
    server = await NatsServer.start({ config, files: { 'users.conf': users }, jetstream: true });
  });
  afterAll(async () => {
    for (const client of clients) await client.close();
    await server.dispose();
    rmSync(folder, { recursive: true });
  });

  async function connectAs(name: string) {
    const client = await connectNats({
      servers: [server.url],
      name,
      nkeyFile: keyOf(name),
      inboxPrefix: inboxOf(name),
    });
    clients.push(client);
    return client.nats;
  }

  async function joinAs(host: string, roles: string, nodes: number) {
    const connection = await connectAs(host);
    return Membership.join(natsStore(connection), {
      cluster: 'c',
      host,
      code,
      request: joinRequest(roles, nodes),
      ...(host === 'first' && { initialCluster }),
      checkClaim: (entry) => checkKeyRights(connection, 'c', host, entry),
    });
  }

  test('that forbids nodes or replicas claims nothing, so the corrected command works', async () => {
    const { message, fix } = await refusalOf(() => joinAs('first', 'etcd', 1));
    expect(message).toContain('does not allow the node node-1');
    expect(fix).toMatch(/--prefix.*users\.yaml/);
    const first = await joinAs('first', 'etcd', 0);
    expect((await refusalOf(() => joinAs('second', '', 2))).message).toContain('does not allow the node node-2');
    expect((await refusalOf(() => joinAs('second', 'etcd', 1))).fix).toContain('control: true');
    expect(Object.keys((await first.refresh()).hosts)).toEqual(['first']);
    const { entry } = await joinAs('second', '', 1);
    expect(() => checkNoNodes('second', entry.nodes)).toThrow('0 were requested');
  });

  test("names its host, unless it also allows the machine's name", async () => {
    expect(await defaultHostName({ nats: server.url, 'nats-nkey': keyOf('second') })).toBe('second');
    expect(await defaultHostName({ nats: server.url, 'nats-nkey': keyOf('operator') })).toBe(hostname());
  });

  test.each(['operator', 'first'])('of the user %s may not run labs', async (user) => {
    await expect(checkLabRights(await connectAs(user))).rejects.toThrow('does not let this user run labs');
  });
});
