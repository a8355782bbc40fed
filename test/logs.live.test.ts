/**
 * Goal: who has only the log of a cluster knows what happened, and each thing is there once. No secret is.
 *
 * Method: the installed command line runs in separate processes, with faults and a NATS server that restarts.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { requestControl } from '../deploy/live/control.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { builtProgram } from './built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-logs-'));
afterAll(() => rmSync(folder, { recursive: true }));
const processes: ChildProcess[] = [];
afterEach(() => {
  for (const child of processes.splice(0)) child.kill('SIGKILL');
});

/** A line of a log, as far as all lines have the same fields. */
interface LogLine {
  readonly time: string;
  readonly level: string;
  readonly host: string;
  readonly cluster?: string;
  readonly msg: string;
}

const readLog = (name: string): LogLine[] =>
  existsSync(join(folder, name))
    ? readFileSync(join(folder, name), 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line))
    : [];
const matchesIn = (name: string, pattern: RegExp) => readLog(name).filter(({ msg }) => pattern.test(msg));

/** Starts a command that logs to a file, and waits until it is ready. */
async function start(name: string, ...args: string[]): Promise<ChildProcess> {
  const env = { ...process.env, XDG_STATE_HOME: folder };
  const child = spawn(process.execPath, [main, ...args, '--log', join(folder, name)], { env, stdio: 'ignore' });
  processes.push(child);
  await expect.poll(() => matchesIn(name, /^ready/).length || child.exitCode).toBe(1);
  return child;
}

async function end(child: ChildProcess): Promise<void> {
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
}

test('the log tells of a node that dies, a new leader of etcd, and the end', async () => {
  const child = await start('up.log', 'up', '--port', '0', '--control-plane', '3', '--speed', '20');
  const control = join(folder, 'troupe', `${child.pid}.sock`);
  const [first] = matchesIn('up.log', /^etcd \d on master-\d: became leader/);
  const leader = first?.msg.at('etcd '.length);
  for (const whom of ['node-2', `master.etcd.${leader}`]) {
    const command = { fault: { kind: 'crash', whom }, by: 'a test', isForever: whom === 'node-2' };
    expect(await requestControl(control, { do: 'fault', command })).not.toHaveProperty('what');
  }
  await expect.poll(() => matchesIn('up.log', /^node-controller: Node node-2: NodeNotReady/)).toHaveLength(1);
  await expect.poll(() => matchesIn('up.log', /^etcd \d on master-\d: became leader \(term 2\)/)).toHaveLength(1);
  expect(matchesIn('up.log', /fault begins: .*node-2/)).toHaveLength(1);

  // As logrotate does.
  renameSync(join(folder, 'up.log'), join(folder, 'up.log.1'));
  child.kill('SIGHUP');
  await expect.poll(() => existsSync(join(folder, 'up.log'))).toBe(true);
  await end(child);
  expect(readLog('up.log').map(({ msg }) => msg)).toEqual([
    'asked to end by SIGTERM',
    expect.stringMatching(/^ending/),
    'ended',
  ]);
  for (const line of readLog('up.log.1')) {
    expect(line).toMatchObject({ host: expect.any(String), cluster: 'c', level: expect.stringMatching(/info|warn/) });
    expect(Math.abs(Date.parse(line.time) - Date.now())).toBeLessThan(3_600_000);
  }
});

test.skipIf(!hasNatsServer)('each host logs once that NATS is lost, and once that it is found', async () => {
  const password = 'correct-horse';
  const config = `authorization { user: troupe, password: ${password} }`;
  const server = await NatsServer.start({ jetstream: true, config });
  const url = server.url.replace('//', `//troupe:${password}@`);
  const first = await start('a.log', 'up', '--nats', url, '--name', 'a', '--nodes', '0', '--port', '0');
  const second = await start('b.log', 'cluster', 'join', '--nats', url, '--name', 'b', '--nodes', '1');
  await expect.poll(() => matchesIn('a.log', /^host b has joined with node-/)).toHaveLength(1);
  await server.kill();
  await expect.poll(() => matchesIn('a.log', /lost the connection to NATS/).length).toBe(1);
  await server.start();
  for (const name of ['a.log', 'b.log']) {
    await expect.poll(() => matchesIn(name, /^reconnected to NATS/)).toHaveLength(1);
    expect(matchesIn(name, /lost the connection to NATS/)).toHaveLength(1);
  }
  await end(second);
  await expect.poll(() => matchesIn('a.log', /^host b has left cleanly/)).toHaveLength(1);
  await end(first);
  await server.dispose();
  expect(readFileSync(join(folder, 'a.log'), 'utf8')).not.toContain(password);
});
