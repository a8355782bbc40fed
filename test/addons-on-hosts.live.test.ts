/**
 * Goal: users' add-ons run in live clusters. On several hosts their replicas are taken over, and their own messages pass
 * under the permissions that `troupe generate nats-users` writes.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { nkeys } from 'nats';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { currentContextOf } from '../cli/live/kubeconfig-contexts.ts';
import { parseUsers, writeUsers } from '../deploy/nats/users.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { RestClient } from '../gateway/live/rest-client.ts';
import type { Pod } from '../protocol/objects.ts';
import { builtProgram } from './built.ts';
import { eventually } from './hosts/eventually.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-addons-'));
afterAll(() => rmSync(folder, { recursive: true }));

const modules = ['examples/scheduler/bin-packer.ts', 'cluster/testing/census-addons.ts'];
const addons = modules.flatMap((path) => ['--addon', resolve(path)]);
const pods = '/api/v1/namespaces/default/pods';
const users = `
addons: [census-office, census-agent]
hosts: { a: { control: true }, b: { control: true }, c: { control: true }, w: { nodes: node-1 } }
operators: [ops]`;

async function startNats(): Promise<NatsServer> {
  const file = writeUsers(parseUsers(users), (name) => {
    const key = nkeys.createUser();
    writeFileSync(join(folder, `${name}.nk`), key.getSeed(), { mode: 0o600 });
    return key.getPublicKey();
  });
  const config = 'accounts: { TROUPE: { jetstream: enabled, include "users.conf" }, SYS: {} }\nsystem_account: SYS';
  const server = await NatsServer.start({ config, files: { 'users.conf': file }, jetstream: true });
  onTestFinished(() => server.dispose());
  return server;
}

/** Starts a command as a user of NATS. */
function start({ url }: NatsServer, user: string, words: readonly string[]): { child: ChildProcess; lines: string[] } {
  const env = { ...process.env, XDG_STATE_HOME: folder, NATS_URL: url, NATS_NKEY: join(folder, `${user}.nk`) };
  const child = spawn(process.execPath, [main, ...words], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) createInterface(stream).on('line', (line) => lines.push(line));
  return { child, lines };
}

test.skipIf(!hasNatsServer)(
  'a scheduler of our own runs on a second host, which is killed and taken over',
  async () => {
    const server = await startNats();
    const startHost = async (name: string, line: string) => {
      const host = start(server, name, [...line.split(' '), '--name', name, ...addons]);
      const isReady = () => host.lines.some((one) => one.startsWith('Ctrl-C'));
      await eventually(`host ${name} is ready`, () => isReady() || (host.child.exitCode ?? undefined));
      expect(isReady(), host.lines.join('\n')).toBe(true);
      return host;
    };
    const operate = async (line: string) => {
      const { child, lines } = start(server, 'ops', line.split(' '));
      await once(child, 'close');
      return lines.join('\n');
    };
    const a = await startHost('a', 'up --port 0 --nodes 0 --role etcd,apiserver,controller-manager');
    const [b, w] = await Promise.all([
      startHost('b', 'cluster join --role bin-packer,census-clerk'),
      startHost('w', 'cluster join --nodes 1'),
    ]);
    const context = currentContextOf(join(folder, 'troupe', 'hosts', 'c', 'a', 'kubeconfig'));
    const { ca, cert, key } = context.tls;
    const client = new RestClient({ url: context.server, ca: String(ca), cert: String(cert), key: String(key) });
    onTestFinished(() => client.close());
    const createPod = (name: string) =>
      eventually(`pod ${name} is created`, () =>
        client.create(pods, {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name },
          spec: { containers: [{ name, image: 'nginx' }] },
        }),
      );
    const nodeOf = async (name: string) => (await client.get<Pod>(`${pods}/${name}`)).spec.nodeName;

    await createPod('first');
    expect(await eventually('the first pod is bound', () => nodeOf('first'))).toBe('node-1');
    // A publication from a to w, a request to a queue group on b, and a message back to a.
    const census = await eventually('the census', () =>
      client.get('/api/v1/namespaces/default/configmaps/census-node-1'),
    );
    expect(census).toMatchObject({ data: { greeting: 'hello' } });

    b.child.kill('SIGKILL');
    await once(b.child, 'exit');
    await createPod('second');
    expect(await nodeOf('second')).toBeUndefined();
    await startHost('c', 'cluster join --take-over b');
    expect(await eventually('the second pod is bound', () => nodeOf('second'))).toBe('node-1');
    expect(await operate('cluster hosts')).toMatch(/^c +joined +bin-packer 0, census-clerk 0 /m);
    expect(await operate('fault crash census-office')).toContain('c.host.a.census-office');
    expect([...a.lines, ...w.lines].filter((line) => /permission|not permitted/i.test(line))).toEqual([]);
  },
  240_000,
);
