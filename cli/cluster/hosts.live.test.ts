/** Tests `troupe cluster hosts` and `troupe cluster actors` with real hosts on a real nats-server. */

import { connect, type NatsConnection } from 'nats';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { HostAgent } from '../../deploy/hosts/host-agent.ts';
import { Membership } from '../../deploy/hosts/membership.ts';
import { parseRoles } from '../../deploy/hosts/role-claims.ts';
import { code, initialCluster } from '../../deploy/hosts/testing/example.ts';
import { natsStore } from '../../deploy/nats/nats-store.ts';
import { Engine } from '../../engine/engine.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { subjectPatterns } from '../shared/subject-patterns.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const output = captureOutput();

describe.skipIf(!hasNatsServer)('for hosts on NATS', () => {
  let server: NatsServer;
  let connection: NatsConnection;
  let a: Membership;
  let agent: HostAgent;
  let nats: string[];

  beforeAll(async () => {
    server = await NatsServer.start({ jetstream: true });
    nats = ['--nats', server.url];
    connection = await connect({ servers: server.url });
    const join = (host: string, role: string, count: number) =>
      Membership.join(natsStore(connection), {
        cluster: 'c',
        host,
        code,
        initialCluster,
        // Nobody is released until the cluster is as old as a lease.
        leaseMaxAgeMs: 5_000,
        request: { roles: parseRoles(role), nodes: [{ count }] },
      });
    a = await join('a', 'etcd,apiserver', 3);
    await a.startRenewing({ uncertain: () => {}, confirmed: () => {}, lost: () => {}, changed: () => {} });
    const engine = new Engine({ seed: 1, definitions: [] });
    for (const address of ['c.master.etcd.0', 'c.node.node-1.kubelet', 'c.node.node-1.pod.x'])
      engine.addExternalActor(address);
    agent = new HostAgent({
      connection,
      membership: a,
      engine,
      traffic: () => ({ in: 0, out: 0, dropped: 0 }),
      warn: () => {},
    });
    agent.start();
    await (await join('b', 'etcd', 500)).leave();
  });
  afterAll(async () => {
    agent?.stop();
    a?.lease.stop();
    await connection?.close();
    await server?.dispose();
  });

  test('troupe cluster hosts prints a table', async () => {
    expect(await runTroupe(['cluster', 'hosts', ...nats])).toBe(0);
    const [head, first, second] = output.out.trimEnd().split('\n');
    expect(head?.split(/ {2,}/)).toEqual('NAME STATUS ROLES NODES ACTORS VERSION CPU MEM CLOCK RTT SINCE'.split(' '));
    expect(first).toMatch(
      /^a +joined +etcd 0, apiserver 0 +node-1\.\.node-3 \(3\) +3 +1\.0\.0 +\d\.\d\d +\d+Mi +\+0\.0±\d\S*ms +\d+ms +\d+s$/,
    );
    expect(second).toMatch(/^b +left +etcd 1 +node-4\.\.node-503 \(500\) +- +1\.0\.0 +(- +){4}\d+s$/);
    expect(output.err).toMatch(/^The cluster lacks a majority of etcd, [^\n]*\n$/);
  });

  test('troupe cluster hosts prints JSON, and reads the NATS server from the environment', async () => {
    vi.stubEnv('NATS_URL', server.url);
    expect(await runTroupe(['cluster', 'hosts', '--cluster', 'c', '--json'])).toBe(0);
    vi.unstubAllEnvs();
    const hosts = output.out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as object);
    expect(hosts).toMatchObject([
      {
        cluster: 'c',
        name: 'a',
        status: 'joined',
        roles: { etcd: [0] },
        health: { actors: 3 },
        clock: { offsetMs: 0 },
      },
      { name: 'b', status: 'left', leftAt: expect.any(Number) },
    ]);
  });

  test('troupe cluster actors lists their actors', async () => {
    expect(await runTroupe(['cluster', 'actors', 'node.node-1', ...nats])).toBe(0);
    expect(
      output.out
        .trimEnd()
        .split('\n')
        .map((line) => line.split(/ {2,}/)),
    ).toEqual([
      ['ADDRESS', 'HOST', 'KIND', 'LIFE', 'STATE'],
      ['c.node.node-1.kubelet', 'a', 'puppet', '1', expect.any(String)],
      ['c.node.node-1.pod.x', 'a', 'puppet', '1', expect.any(String)],
    ]);
    output.out = '';
    expect(await runTroupe(['cluster', 'actors', '--json', ...nats])).toBe(0);
    expect(output.out.trimEnd().split('\n')).toHaveLength(3);
    output.out = '';
    expect(await runTroupe(['cluster', 'actors', 'node.nobody', ...nats])).toBe(1);
    expect(output.out).toBe('there are no actors under node.nobody\n');
  });

  test('troupe cluster hosts --release refuses a running host, and releases one that has left', async () => {
    expect(await runTroupe(['cluster', 'hosts', '--release', 'a', ...nats])).toBe(1);
    expect(output.err).toMatch(
      /^host a: is running as process \d+ on machine .*, and has etcd 0, apiserver 0, node-1\.\.node-3 \(3\)\n {4}fix: /,
    );
    expect(await runTroupe(['cluster', 'hosts', '--release', 'b', ...nats])).toBe(0);
    expect(output.out).toBe('host b is released: other hosts can claim etcd 1, node-4..node-503 (500)\n');
    expect(await runTroupe(['cluster', 'hosts', '--cluster', 'c', '--remove', ...nats])).toBe(1);
    expect(output.err).toContain('cluster c: still has a running host: a');
  });

  test('troupe cluster hosts exits with 1 when the cluster does not exist', async () => {
    expect(await runTroupe(['cluster', 'hosts', '--cluster', 'x', ...nats])).toBe(1);
    expect(output.err).toMatch(/has no cluster x\n {4}fix: start it first: troupe up --nats URL/);
  });

  test('both commands refuse bad usage and print their help', async () => {
    expect(await runTroupe(['cluster', 'hosts', '--remove', ...nats])).toBe(2);
    expect(output.err).toBe('--remove needs --cluster\n    fix: add --cluster NAME\n');
    output.err = '';
    // A host that runs on this machine would be named in the error.
    vi.stubEnv('XDG_STATE_HOME', '/nonexistent');
    expect(await runTroupe(['cluster', 'hosts'])).toBe(2);
    vi.unstubAllEnvs();
    expect(output.err).toMatch(/^no NATS server is given/);
    for (const command of ['hosts', 'actors']) expect(await runTroupe(['cluster', command, '--help'])).toBe(0);
    expect(output.out).toContain('troupe cluster actors node.node-7');
  });
});

test.each([
  [undefined, ['c.>']],
  ['>', ['c.>']],
  ['master.etcd', ['c.master.etcd', 'c.master.etcd.>']],
  ['c.node.n1.kubelet', ['c.node.n1.kubelet', 'c.node.n1.kubelet.>']],
  ['node.*.kubelet', ['c.node.*.kubelet']],
  ['*.node.>', ['*.node.>']],
])('the subject %s stands for the patterns %j', (subject, patterns) => {
  expect(subjectPatterns('c', subject)).toEqual(patterns);
});
