/**
 * Goal: whatever ends or stops a host's process, at any moment, two processes never both count as the host, and the
 * host returns with its claim.
 *
 * Method: each host runs in a process of its own, which signals kill or stop, with a real nats-server.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'nats';
import { rolldown } from 'rolldown';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { liveHosts, readCluster } from './cluster-admin.ts';

interface PrintedEvent {
  readonly event: string;
  readonly [more: string]: unknown;
}

/** The process of a host, and the events that it prints. */
class HostProcess {
  readonly child: ChildProcess;
  readonly told: PrintedEvent[] = [];
  #wake = () => {};

  constructor(program: string, args: readonly string[]) {
    this.child = spawn(process.execPath, [program, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
    let text = '';
    this.child.stdout?.setEncoding('utf8').on('data', (part: string) => {
      const lines = `${text}${part}`.split('\n');
      text = lines.pop() ?? '';
      for (const line of lines) this.told.push(JSON.parse(line) as PrintedEvent);
      this.#wake();
    });
    this.child.on('exit', () => this.#wake());
  }

  /** Waits for one of these events. @throws Error when the process ends before */
  async says(...events: string[]): Promise<PrintedEvent> {
    for (;;) {
      const found = this.told.find(({ event }) => events.includes(event));
      if (found !== undefined) return found;
      if (this.child.exitCode !== null || this.child.signalCode !== null)
        throw new Error(`it has ended: ${JSON.stringify(this.told)}`);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }
}

describe.skipIf(!hasNatsServer).concurrent('a host', () => {
  let program: BuiltProgram;
  const servers: NatsServer[] = [];
  const running: HostProcess[] = [];

  beforeAll(async () => {
    program = await buildProgram('deploy/hosts/testing/host-process.ts');
  }, 60_000);
  afterAll(async () => {
    for (const { child } of running) child.kill('SIGKILL');
    await Promise.all(servers.map((server) => server.dispose()));
    program?.dispose();
  });

  /** Starts a server. Returns it, and a function that starts a process of host `a` on it. */
  async function serve(leaseMaxAgeMs = 1_500) {
    const server = await NatsServer.start({ jetstream: true });
    servers.push(server);
    const start = () => {
      const started = new HostProcess(program.path, [server.url, 'a', 'etcd,scheduler', String(leaseMaxAgeMs)]);
      running.push(started);
      return started;
    };
    return { server, start };
  }

  test('that was killed returns with its claim, at once on the same machine', async ({ expect }) => {
    // The leases last for longer than the test could wait.
    const { start } = await serve(600_000);
    const first = start();
    const before = (await first.says('joined')).entry as Record<string, unknown>;
    first.signal('SIGKILL');
    const second = start();
    expect((await second.says('joined')).entry).toMatchObject({ roles: before.roles, starts: 2 });
  });

  test('that was stopped continues when it wakes if nobody took its claim, after it was uncertain', async ({
    expect,
  }) => {
    const { server, start } = await serve();
    const host = start();
    await host.says('joined');
    host.signal('SIGSTOP');
    const connection = await connect({ servers: server.url });
    const document = await readCluster(connection, 'c');
    await expect.poll(() => liveHosts(connection, document)).toEqual(new Set());
    await connection.close();
    host.signal('SIGCONT');
    expect(await host.says('sure', 'lost')).toMatchObject({ event: 'sure', isValid: true });
    expect(host.told.map(({ event }) => event)).toEqual(['joined', 'unsure', 'sure']);
  });

  test('keeps its name while it runs, and ends when it wakes after another process has taken it', async ({
    expect,
  }) => {
    const { start } = await serve();
    const stopped = start();
    await stopped.says('joined');
    expect(await start().says('refused')).toMatchObject({
      code: 'in-use',
      message: expect.stringContaining(`process ${stopped.child.pid} on machine`),
      fix: expect.stringContaining('--name a-2'),
    });
    stopped.signal('SIGSTOP');
    // The first process may still be alive, so its lease has to expire first.
    const next = start();
    expect((await next.says('joined', 'refused')).event).toBe('joined');
    stopped.signal('SIGCONT');
    expect(await stopped.says('lost')).toMatchObject({
      message: expect.stringContaining(`host a now runs as another process: ${next.child.pid} on machine`),
      isValid: false,
    });
    expect(stopped.told.map(({ event }) => event)).toEqual(['joined', 'unsure', 'lost']);
    expect(next.told.map(({ event }) => event)).toEqual(['joined']);
  });
});

const root = join(import.meta.dirname, '..', '..');

/** A compiled program for Node. */
interface BuiltProgram {
  readonly path: string;
  /** Deletes the program. */
  dispose(): void;
}

/** Compiles a source file with all its imports into one file. */
async function buildProgram(source: string): Promise<BuiltProgram> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-program-'));
  const path = join(folder, 'program.js');
  const build = await rolldown({ input: join(root, source), platform: 'node', external: /^[^./]/ });
  await build.write({ file: path, format: 'esm' });
  writeFileSync(join(folder, 'package.json'), '{"type": "module", "name": "troupe", "version": "1.0.0"}');
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  return { path, dispose: () => rmSync(folder, { recursive: true, force: true }) };
}
