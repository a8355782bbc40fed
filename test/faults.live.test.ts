/**
 * Goal: a fault that a command holds ends even when that command is killed, on one host and on several. A host that
 * joins later applies the fault too.
 *
 * Method: the installed command line runs in separate processes, with a real NATS server. Both clusters run at once,
 * so that the leases of killed commands expire at the same time.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { builtProgram } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-faults-'));
const main = join(builtProgram(), 'cli', 'main.js');

const running = new Set<ChildProcess>();
let server: NatsServer | undefined;
afterAll(async () => {
  const ends = [...running].map((one) => (one.exitCode ?? one.signalCode) === null && once(one, 'exit'));
  for (const one of running) one.kill('SIGKILL');
  await Promise.all(ends);
  await server?.dispose();
  rmSync(folder, { recursive: true, force: true });
});

/** A command in a process of its own, with its output. */
class TroupeProcess {
  readonly process: ChildProcess;
  said = '';
  /** Wakes the waiting caller after more output, or when the process has ended. */
  #heard = () => {};

  constructor(home: string, args: readonly string[]) {
    const env = { ...process.env, XDG_STATE_HOME: join(folder, home) };
    this.process = spawn(process.execPath, [main, ...args], { env });
    running.add(this.process);
    for (const stream of [this.process.stdout, this.process.stderr]) {
      stream?.on('data', (text) => {
        this.said += String(text);
        this.#heard();
      });
    }
    this.process.on('exit', () => this.#heard());
  }

  /** Waits until the output matches. @throws Error when the process ends first */
  async until(pattern: RegExp): Promise<this> {
    while (!pattern.test(this.said)) {
      if (this.process.exitCode !== null) throw new Error(`troupe has ended: ${this.said}`);
      await new Promise<void>((resolve) => {
        this.#heard = resolve;
      });
    }
    return this;
  }

  /** Sends a signal, if one is given, waits for the end of the process and returns its exit code. */
  async end(signal?: 'SIGINT' | 'SIGKILL'): Promise<number | null> {
    const closed = once(this.process, 'close');
    if (signal !== undefined) this.process.kill(signal);
    const [code] = await closed;
    running.delete(this.process);
    return code;
  }
}

/** Returns the commands of a user with a state folder of their own, which keeps them away from other clusters. */
function commandsOfUser(home: string) {
  return {
    /** Starts a command and waits until its output matches. */
    start: (pattern: RegExp, ...args: string[]) => new TroupeProcess(home, args).until(pattern),
    /** Runs a command until it ends. */
    run: async (...args: string[]) => {
      const command = new TroupeProcess(home, args);
      const code = await command.end();
      return { code, said: command.said };
    },
  };
}

const heldMessage = /Ctrl-C heals it/;

describe.concurrent('a fault that a command holds', () => {
  test('ends with Ctrl-C, when another command heals it, and ten seconds after its command was killed', async () => {
    const { start, run } = commandsOfUser('alone');
    const cluster = await start(/kubectl get nodes/, 'up', '--port', '0', '--nodes', '2');
    const doomed = await start(heldMessage, 'fault', 'crash', 'node-2');
    await doomed.end('SIGKILL');
    const [held, slow] = await Promise.all([
      start(heldMessage, 'fault', 'cut', 'node-1'),
      start(heldMessage, 'fault', 'slow', 'node-1', '--by', '50ms'),
    ]);
    expect(await held.end('SIGINT')).toBe(0);
    expect(held.said).toMatch(/\nhealed {2}cut-[0-9a-f]{6} {2}touched \d+\n$/);
    const id = /slow-[0-9a-f]+/.exec(slow.said)?.[0] ?? '';
    const [healing, code] = await Promise.all([run('fault', 'heal', id), slow.end()]);
    expect(healing.said).toMatch(/^healed {2}slow messages between node-1 and everything by 50ms/);
    expect(code).toBe(0);
    expect(slow.said).toContain('it was healed by another command');
    await cluster.until(/fault ends: crash node-2 .*: its command stopped renewing it/);
  });

  test.skipIf(!hasNatsServer)(
    'applies to every host, also to one that joins later, and ends on all of them after its command was killed',
    async () => {
      server = await NatsServer.start({ jetstream: true });
      const { start, run } = commandsOfUser('several');
      const to = ['--nats', server.url];
      const a = await start(/kubectl get nodes/, 'up', ...to, '--name', 'a', '--port', '0', '--nodes', '1');
      const b = await start(/nodes ready 1\/1/, 'cluster', 'join', ...to, '--name', 'b', '--nodes', '1');
      const crashed = await run('fault', 'crash', 'node.node-2.kube-proxy', ...to);
      expect(crashed.said).toBe(
        'crash node.node-2.kube-proxy: c.node.node-2.kube-proxy\n  a: no target here\n  b: done: c.node.node-2.kube-proxy\n',
      );
      const held = await start(heldMessage, 'fault', 'crash', 'node-2', ...to);
      expect(held.said).toContain('  a: no target here\n  b: in force: node-2\n');
      const lateHost = await start(
        /fault begins: crash node-2/,
        'cluster',
        'join',
        ...to,
        '--name',
        'late',
        '--nodes',
        '1',
      );
      await held.end('SIGKILL');
      const frozen = await run('fault', 'pause', 'host/b', '--for', '2s', ...to);
      expect(frozen.said).toMatch(/a: no target here\n {2}b: in force: .*\n {2}late: no target here\n$/);
      const unknownCluster = await run('fault', 'list', ...to, '--cluster', 'other');
      expect(unknownCluster.code).toBe(1);
      expect(unknownCluster.said).toContain('has no cluster other\n    fix: start it first: troupe up --nats URL');
      await Promise.all(
        [a, b, lateHost].map((one) => one.until(/fault ends: crash node-2 .*: its command stopped renewing it/)),
      );
    },
  );
});
