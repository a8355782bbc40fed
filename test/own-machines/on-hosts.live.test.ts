/** An ordinary machine runs unchanged on three hosts, and a stock NATS client reads its messages. */

import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { connect } from 'nats';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { decodeMessages } from '../../cluster/addons/actors-api.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { builtProgram } from '../built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-own-hosts-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function startHost(name: string, line: string, url: string): Promise<string[]> {
  const addon = resolve('test/own-machines/protocols/commit-addon.ts');
  const env = { ...process.env, XDG_STATE_HOME: folder, NATS_URL: url };
  const words = [...line.split(' '), '--name', name, '--addon', addon];
  const child = spawn(process.execPath, [main, ...words], { env, cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) createInterface(stream).on('line', (text) => lines.push(text));
  await expect.poll(() => lines.join('\n')).toContain('Ctrl-C');
  return lines;
}

test.skipIf(!hasNatsServer)(
  'a transaction commits across three hosts, none of which can check the invariant',
  async () => {
    const server = await NatsServer.start({ jetstream: true });
    onTestFinished(() => server.dispose());
    const client = await connect({ servers: server.url });
    onTestFinished(() => client.close());
    const decisions = new Set<string>();
    const onPayload = (_error: unknown, { data }: { data: Uint8Array }) => {
      for (const { type, from, to, body } of decodeMessages(data))
        if (type === 'decision') decisions.add(`${from} ${to} ${(body as { outcome: string }).outcome}`);
    };
    for (const subject of ['c.master.commit.*', 'c.host.*.wire.bundles'])
      client.subscribe(subject, { callback: onPayload });
    const first = await startHost('a', 'up --port 0 --nodes 0 --role etcd,apiserver,commit', server.url);
    for (const name of ['b', 'c']) await startHost(name, 'cluster join --role commit', server.url);
    const committed = [1, 2].map((replica) => `c.master.commit.0 c.master.commit.${replica} committed`);
    await expect.poll(() => [...decisions]).toEqual(expect.arrayContaining(committed));
    expect(first.filter((line) => line.includes('the invariant "commit: all agree" is unchecked here'))).toHaveLength(
      1,
    );
  },
);
