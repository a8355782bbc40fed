/**
 * Real NATS servers for tests: on loopback, with ports and folders of their own; they can be stopped, killed and
 * restarted.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePort } from './reserved-port.ts';

/** The program; `TROUPE_NATS_SERVER` can name another one. */
const program = process.env.TROUPE_NATS_SERVER ?? 'nats-server';

/** Whether nats-server is installed. Without it tests are skipped, and `test/run.mjs` reports that clearly. */
export const hasNatsServer = spawnSync(program, ['--version']).status === 0;

/** How long a server may take to start or stop before the test fails. */
const timeoutMs = 15_000;

/** A test run that is interrupted leaves no server behind. */
const runningServers = new Set<ChildProcess>();
process.once('exit', () => {
  for (const server of runningServers) server.kill('SIGKILL');
});

/** The options of a server. */
export interface ServerOptions {
  /**
   * Lines for its configuration file, in addition to the listen address. `$FOLDER` is replaced by the server's folder.
   */
  config?: string;
  /** Files that the configuration refers to, written into the server's folder first. */
  files?: Record<string, string>;
  /** Whether JetStream is enabled, with its data in the server's folder. */
  jetstream?: boolean;
  /** Variables that the configuration refers to. */
  env?: Readonly<Record<string, string>>;
  /** By default a reserved port. */
  port?: number;
}

/** A nats-server process. It keeps its port, configuration and data when it is restarted. */
export class NatsServer {
  /** The folder of its configuration, files and streams; removed by `dispose`. */
  readonly folder: string;
  readonly port: number;
  readonly #monitorPort: number;
  readonly #arguments: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  #process: ChildProcess | undefined;
  #said = '';

  /** Starts a server and waits until it listens. @throws Error with the server's own message when it does not */
  static async start(options: ServerOptions = {}): Promise<NatsServer> {
    const server = new NatsServer(options, options.port ?? (await reservePort()), await reservePort());
    try {
      await server.start();
    } catch (error) {
      await server.dispose();
      throw error;
    }
    return server;
  }

  private constructor(
    { config = '', files = {}, jetstream = false, env = {} }: ServerOptions,
    port: number,
    monitorPort: number,
  ) {
    this.folder = mkdtempSync(join(tmpdir(), 'troupe-nats-'));
    this.port = port;
    this.#env = { ...process.env, ...env };
    this.#monitorPort = monitorPort;
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.folder, name), text);
    const file = join(this.folder, 'server.conf');
    const streams = jetstream ? `jetstream { store_dir: "${join(this.folder, 'streams')}" }\n` : '';
    writeFileSync(file, streams + config.replaceAll('$FOLDER', this.folder));
    this.#arguments = ['-a', '127.0.0.1', '-p', String(port), '-m', String(monitorPort), '-c', file];
  }

  /** The URL for clients; `tls://` works too if the server has certificates. */
  get url(): string {
    return `nats://127.0.0.1:${this.port}`;
  }

  /** The server's log, across restarts. */
  get log(): string {
    return this.#said;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** The id of the process. @throws Error while it does not run */
  get pid(): number {
    const pid = this.#process?.pid;
    if (pid === undefined) throw new Error('this nats-server does not run');
    return pid;
  }

  /** Starts it, also after `stop` or `kill`, and waits until it listens. */
  async start(): Promise<void> {
    if (this.#process !== undefined) throw new Error('this nats-server runs already');
    const started = spawn(program, this.#arguments, { env: this.#env, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process = started;
    started.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#said += text;
    });
    runningServers.add(started);
    started.once('exit', () => {
      runningServers.delete(started);
      if (this.#process === started) this.#process = undefined;
    });
    const until = Date.now() + timeoutMs;
    while (!(await listens(this.port))) {
      if (this.#process !== started) throw new Error(`nats-server ended: ${this.#said}`);
      if (Date.now() > until) throw new Error(`nats-server does not listen on ${this.port}: ${this.#said}`);
    }
  }

  /** Returns its health as operators ask for it: `ok` once it has caught up with its cluster, and the reason before. */
  async health(): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.#monitorPort}/healthz`);
    const { status, error } = (await response.json()) as { status: string; error?: string };
    return error ?? status;
  }

  /** Returns the name of the server that leads JetStream as a whole, as this one knows it. */
  async metaLeader(): Promise<string | undefined> {
    const response = await fetch(`http://127.0.0.1:${this.#monitorPort}/jsz`);
    return ((await response.json()) as { meta_cluster?: { leader?: string } }).meta_cluster?.leader;
  }

  /** Returns the number of servers that it has routes to. */
  async peerCount(): Promise<number> {
    const response = await fetch(`http://127.0.0.1:${this.#monitorPort}/routez`);
    const { routes } = (await response.json()) as { routes: { remote_id: string }[] };
    return new Set(routes.map((route) => route.remote_id).filter((id) => id !== '')).size;
  }

  /** Returns whether JetStream syncs each write. */
  async syncsWrites(): Promise<boolean> {
    const response = await fetch(`http://127.0.0.1:${this.#monitorPort}/jsz`);
    return ((await response.json()) as { config: { sync_always?: boolean } }).config.sync_always === true;
  }

  /** Stops it in the regular way, and waits until it has ended. */
  stop(): Promise<void> {
    return this.#end('SIGTERM');
  }

  /** Kills it, as `kill -9` does, and waits until it has ended. */
  kill(): Promise<void> {
    return this.#end('SIGKILL');
  }

  /** Suspends its process (SIGSTOP): its connections stay open, but nothing is processed. */
  pause(): void {
    process.kill(this.pid, 'SIGSTOP');
    // The signal takes effect only when a thread gets the processor. Until then, the others can still reply.
    while (hasRunningThread(this.pid));
  }

  resume(): void {
    process.kill(this.pid, 'SIGCONT');
  }

  /** Makes it send its clients to other servers, and end (lame duck mode). */
  retire(): void {
    process.kill(this.pid, 'SIGUSR2');
  }

  /** Stops it for good and removes its folder. */
  async dispose(): Promise<void> {
    await this.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const running = this.#process;
    if (running === undefined) return;
    const gone = once(running, 'exit');
    running.kill(signal);
    if (signal !== 'SIGKILL') running.kill('SIGCONT');
    await gone;
  }
}

/** Starts the servers of one cluster, optionally with JetStream; each knows the routes to all others. */
export async function startServerCluster(
  count: number,
  options: Omit<ServerOptions, 'port'> = {},
): Promise<NatsServer[]> {
  const ports = await Promise.all(Array.from({ length: count }, reservePort));
  const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`).join(', ');
  const servers = await Promise.all(
    ports.map((port, index) =>
      NatsServer.start({
        ...options,
        config: `server_name: s${index}
cluster { name: test, listen: "127.0.0.1:${port}", routes: [${routes}], no_advertise: true }
${options.config ?? ''}`,
      }),
    ),
  );
  await Promise.all(servers.map((server) => waitForLog(server, /Route connection created|- rid:\d+ - Route/)));
  return servers;
}

/** Waits until all servers have caught up. One that has not delays an election, by minutes at worst. */
export async function waitUntilHealthy(servers: readonly NatsServer[]): Promise<void> {
  for (const server of servers)
    while ((await server.health()) !== 'ok') await new Promise((resolve) => setTimeout(resolve, 50));
}

/** Returns the server of a cluster by its name. @throws Error if there is none */
export function serverNamed(servers: readonly NatsServer[], name = ''): NatsServer {
  const server = servers.find((_, index) => name === `s${index}`);
  if (server === undefined) throw new Error(`no server is named "${name}"`);
  return server;
}

/** Waits until a server's log matches. @throws Error with the log when it does not in time */
export async function waitForLog(server: NatsServer, pattern: RegExp): Promise<void> {
  const until = Date.now() + timeoutMs;
  while (!pattern.test(server.log)) {
    if (Date.now() > until) throw new Error(`nats-server has not said ${pattern}: ${server.log}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

/** Returns whether a server greets a new connection; it sends the first byte when it is ready for clients. */
function listens(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection(port, '127.0.0.1');
    const tell = (answer: boolean) => {
      socket.destroy();
      if (answer) resolve(true);
      else setTimeout(() => resolve(false), 10);
    };
    socket.once('data', () => tell(true));
    socket.once('error', () => tell(false));
    socket.setTimeout(1000, () => tell(false));
  });
}

/** Returns whether a process has a thread that is not stopped. Only Linux tells. */
function hasRunningThread(pid: number): boolean {
  const threads = `/proc/${pid}/task`;
  return (
    existsSync(threads) &&
    readdirSync(threads).some((id) => /^State:\s+[RSD]/m.test(readFileSync(join(threads, id, 'status'), 'utf8')))
  );
}
