/**
 * Goal: after a host was killed, an operator with the permissions of `troupe generate nats-users` takes the trace: from
 * the living host over NATS, from the dead one's folder, and later from its next process.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nkeys } from 'nats';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { parseUsers, writeUsers } from '../deploy/nats/users.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { listSegments } from '../trace/flight/segment-files.ts';
import { TraceReader } from '../trace/trace-reader.ts';
import { builtProgram } from './built.ts';
import { eventually } from './hosts/eventually.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-flight-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function startNats(): Promise<NatsServer> {
  const users = parseUsers('hosts: { a: { control: true }, b: { nodes: node-1 } }\noperators: [ops]');
  const file = writeUsers(users, (name) => {
    const key = nkeys.createUser();
    writeFileSync(join(folder, `${name}.nk`), key.getSeed(), { mode: 0o600 });
    return key.getPublicKey();
  });
  const config = 'accounts: { TROUPE: { jetstream: enabled, include "users.conf" }, SYS: {} }\nsystem_account: SYS';
  const server = await NatsServer.start({ config, files: { 'users.conf': file }, jetstream: true });
  onTestFinished(() => server.dispose());
  return server;
}

/** Starts a command; with `nats`, as one of its users. */
function start(line: string, nats?: { url: string; user: string }) {
  const access = nats && { NATS_URL: nats.url, NATS_NKEY: join(folder, `${nats.user}.nk`) };
  const env = { ...process.env, XDG_STATE_HOME: folder, ...access };
  const child = spawn(process.execPath, [main, ...line.split(' ')], { env, cwd: folder });
  onTestFinished(() => void child.kill('SIGKILL'));
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (text += part));
  const ended = once(child, 'close').then(([code]) => ({ code, text }));
  const ready = async () => {
    await eventually(`${line} is ready`, () => text.includes('Ctrl-C') || (child.exitCode ?? undefined));
    expect(child.exitCode, text).toBeNull();
  };
  const kill = () => child.kill('SIGKILL') && ended;
  return { ended, ready, kill };
}

/** Waits until a flight recorder has written more. */
async function nextWrite(path: string): Promise<void> {
  const bytes = () => listSegments(join(folder, path)).at(-1)?.bytes.messages;
  const before = bytes();
  await eventually(`${path} grows`, () => bytes() !== before || undefined);
}

test.skipIf(!hasNatsServer)(
  'the trace of several hosts is taken after one of them was killed',
  async () => {
    const { url } = await startNats();
    const operate = (line: string) => start(line, { url, user: 'ops' }).ended;
    const startB = () => start('cluster join --name b --nodes 1 --data-dir b --flight-recorder 5m', { url, user: 'b' });
    await start('up --name a --port 0 --nodes 0 --flight-recorder 5m', { url, user: 'a' }).ready();
    const b = startB();
    await b.ready();
    await nextWrite('b/flight-recorder');
    await b.kill();

    const without = await operate('trace record -o t.troupe --last 1h');
    expect(without).toMatchObject({ code: 1, text: expect.stringMatching(/of host b .*: the host did not answer/) });
    const [, command = ''] = /^ {2}troupe (.*)FOLDER-OF-b$/m.exec(without.text) ?? [];
    const added = await operate(`${command}b`);
    expect(added.text).toMatch(/of 2 hosts .*\nmissing: .* of host b after .*: the host was killed or crashed here\n$/);

    await startB().ready();
    expect((await operate('trace record -o u.troupe --last 1h')).text).toMatch(/reading host b\n.*was killed/s);
    const info = await start('trace info u.troupe').ended;
    expect(info.text.match(/^b +\S+ +messages/gm), 'both processes of b').toHaveLength(2);
    expect((await start('trace replay u.troupe').ended).text).toContain('no difference in the available records');
    expect(readdirSync(folder).filter((name) => name.startsWith('.troupe-'))).toEqual([]);
  },
  600_000,
);

test.skipIf(!hasNatsServer)(
  'the hosts of a cluster on this machine are found without --nats',
  async () => {
    await start('up --cluster local --hosts 2 --port 0 --nodes 2 --flight-recorder 5m').ready();
    const taken = await start('trace record -o local.troupe --last 1s --cluster local').ended;
    expect(taken).toMatchObject({ code: 0, text: expect.stringContaining('of 2 hosts') });
  },
  600_000,
);

test('the trace of one process is taken while it runs, and after it was killed', async () => {
  const up = start('up --cluster alone --port 0 --nodes 1 --flight-recorder-size 10MB');
  await up.ready();
  const take = () => start('trace record -o alone.troupe --last 1s --cluster alone').ended;
  expect(await take()).toMatchObject({ code: 0, text: expect.stringContaining('of 1 host in 1.0 s') });
  await up.kill();
  expect(await take()).toMatchObject({ code: 1, text: expect.stringContaining('the host was killed') });
  expect((await start('trace walk alone.troupe get\tnodes').ended).text).toMatch(/^node-1 +Ready/m);
}, 600_000);

test('the trace of one process goes on across a crash and a restart on its data folder', async () => {
  for (let starts = 0; starts < 2; starts++) {
    const up = start('up --data-dir kept --port 0 --nodes 1 --flight-recorder 5m --record last.troupe');
    await up.ready();
    await nextWrite('kept/flight-recorder');
    await (starts === 0 ? up.kill() : Promise.all([start('down --data-dir kept').ended, up.ended]));
  }
  expect(await start('trace rerun last.troupe').ended).toMatchObject({ code: 0 });
  expect((await start('trace record -o kept.troupe --last 1h --folder kept').ended).text).not.toContain('another');
  const reader = new TraceReader(join(folder, 'kept.troupe'));
  const records = [...reader.records({ kinds: ['host.begun', 'message.sent'] })];
  reader.close();
  expect(records.filter(({ what }) => what === 'host.begun')).toHaveLength(2);
  const ids = records.flatMap((one) => (one.what === 'message.sent' ? `${one.message.from} ${one.message.seq}` : []));
  expect(new Set(ids).size, 'no two messages have the same number').toBe(ids.length);
  expect((await start('trace replay kept.troupe').ended).text).toContain('no difference in the available records');
}, 600_000);
