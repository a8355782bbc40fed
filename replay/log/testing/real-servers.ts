/** Starts a real server on loopback, behind a proxy that keeps what the two sides of its first connection write. */

import { type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import type { Turn } from './conversations.ts';

export interface WatchedServer extends AsyncDisposable {
  /** The port of the proxy, and that of the server itself. */
  readonly port: number;
  readonly ownPort: number;
  readonly turns: readonly Turn[];
}

export function isInstalled(program: string): boolean {
  return spawnSync(program, ['--version']).status === 0;
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** `readyLine` is what the server prints when it listens. */
export async function startWatched(
  commandOf: (port: string) => readonly [string, ...string[]],
  readyLine: string,
  options: SpawnOptions = {},
): Promise<WatchedServer> {
  const placeholder = createServer();
  const ownPort = await listen(placeholder);
  await placeholder[Symbol.asyncDispose]();
  const [program, ...args] = commandOf(`${ownPort}`);
  const child = spawn(program, args, options);
  const exit = once(child, 'exit');
  await new Promise<void>((resolve, reject) => {
    let printed = '';
    const read = (bytes: Buffer) => {
      printed += bytes;
      if (printed.includes(readyLine)) resolve();
    };
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', read);
    exit.then(() => reject(new Error(`${program} has exited: ${printed}`)), reject);
  });
  const turns: Turn[] = [];
  const proxy = createServer((client) => {
    const server = connect(ownPort, '127.0.0.1');
    client.on('data', (bytes: Buffer) => turns.push(['client', bytes])).on('error', () => server.destroy());
    server.on('data', (bytes: Buffer) => turns.push(['server', bytes])).on('error', () => client.destroy());
    client.pipe(server).pipe(client);
  });
  return {
    port: await listen(proxy),
    ownPort,
    turns,
    async [Symbol.asyncDispose]() {
      proxy.close();
      child.kill('SIGINT');
      await exit;
    },
  };
}
