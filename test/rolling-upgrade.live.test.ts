/**
 * Goal: the hosts of a cluster are upgraded one after the other while clients write all the time. Nothing that was
 * acknowledged is lost, and only a write during a change of etcd's leader can fail.
 *
 * Method: three hosts of the control plane and one with nodes, each a process of the built program. They begin with the
 * program that `TROUPE_UPGRADE_FROM` names, which `npm run check:all -- upgrade` builds from the last release. Without
 * it, both versions are copies of this build, with other version numbers and other code.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { reservePort } from '../engine/nats/testing/reserved-port.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { builtProgram } from './built.ts';
import { eventually, hangLimitMs } from './hosts/eventually.ts';
import { WritingClient } from './writing-client.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-upgrade-'));
const root = join(import.meta.dirname, '..');
const processes = new Set<ChildProcess>();
let nats: NatsServer | undefined;

afterAll(async () => {
  for (const child of processes) child.kill('SIGKILL');
  await nats?.dispose();
  rmSync(folder, { recursive: true, force: true });
});

/** Installs a version of Troupe: a copy of the build. Returns its command. */
function install(version: string): string {
  const place = join(folder, version);
  mkdirSync(place);
  const description = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  writeFileSync(join(place, 'package.json'), JSON.stringify({ ...description, version }));
  symlinkSync(join(root, 'node_modules'), join(place, 'node_modules'));
  cpSync(builtProgram(), join(place, 'dist'), { recursive: true });
  appendFileSync(join(place, 'dist', 'cli', 'main.js'), `\n// ${version}\n`);
  writeFileSync(join(place, 'dist', 'code.json'), JSON.stringify({ actors: version, lab: version }));
  return join(place, 'dist', 'cli', 'main.js');
}

/** A host of the cluster; it can be started again with another version. */
class Host {
  readonly kubeconfig: string;
  readonly #words: readonly string[];
  /** The folder of its machine. */
  #home: string;
  #process: ChildProcess | undefined;

  constructor(name: string, ...words: readonly string[]) {
    this.kubeconfig = join(folder, `${name}.yaml`);
    this.#home = join(folder, name);
    this.#words = [...words, '--name', name, '--kubeconfig', this.kubeconfig];
  }

  /** Starts it, and waits until it runs. @throws Error with its output if it ends */
  async start(program: string): Promise<void> {
    const env = { ...process.env, XDG_STATE_HOME: this.#home };
    const started = spawn(process.execPath, [program, ...this.#words], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#process = started;
    processes.add(started);
    let output = '';
    for (const stream of [started.stdout, started.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
      });
    }
    const runs = () => output.includes('Ctrl-C ends it');
    await eventually('a host runs', () => runs() || started.exitCode !== null || undefined);
    if (!runs()) throw new Error(output);
  }

  async stop(): Promise<void> {
    const running = this.#process as ChildProcess;
    running.kill('SIGTERM');
    expect(await once(running, 'exit')).toEqual([0, null]);
    processes.delete(running);
  }

  /** Moves its data to another machine. */
  move(): void {
    cpSync(this.#home, `${this.#home}-moved`, { recursive: true });
    rmSync(this.#home, { recursive: true });
    this.#home += '-moved';
  }
}

test.skipIf(!hasNatsServer)(
  'an upgrade of all hosts loses no acknowledged write, and fails none but while the leader of etcd changes',
  async () => {
    const released = process.env.TROUPE_UPGRADE_FROM;
    const old = released ?? install('1.0.0');
    const next = released === undefined ? install('1.1.0') : join(builtProgram(), 'cli', 'main.js');
    nats = await NatsServer.start({ jetstream: true });
    const control: Host[] = [];
    for (const name of ['a', 'b', 'c']) {
      const port = String(await reservePort());
      control.push(new Host(name, 'up', '--nats', nats.url, '--control-plane', '3', '--nodes', '0', '--port', port));
    }
    const nodes = new Host('d', 'cluster', 'join', '--nats', nats.url, '--nodes', '1', '--no-wait');
    await Promise.all(control.map((host) => host.start(old)));
    await nodes.start(old);
    const client = new WritingClient(control.map(({ kubeconfig }) => readFileSync(kubeconfig, 'utf8')));
    // As operators do: kubectl get --raw /readyz
    const untilReady = (server: number) => eventually(`API server ${server} is ready`, () => client.isReady(server));
    await Promise.all(control.map((_, i) => untilReady(i)));
    client.start();
    for (const [i, host] of control.entries()) {
      await host.stop();
      if (i === 2) host.move();
      await host.start(next);
      await untilReady(i);
    }
    // A host without members of etcd can also be replaced by another one.
    await nodes.stop();
    await new Host('e', 'cluster', 'join', '--nats', nats.url, '--take-over', 'd').start(next);
    expect(await client.stop()).toEqual([]);
    // The leader of etcd drops what others forward to it while the leadership moves. Only one request is under way.
    expect(client.failures.filter((failure) => !failure.includes('etcdserver: request timed out'))).toEqual([]);
    expect(client.failures.length).toBeLessThanOrEqual(control.length);
    expect(client.acknowledged.length).toBeGreaterThan(20);
  },
  2 * hangLimitMs,
);
