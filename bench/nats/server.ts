/** A local nats-server for the benchmark. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';

/** A running server. */
export interface BenchServer {
  readonly url: string;
  readonly pid: number;
  /** Returns how many bytes it has received from clients. */
  received(): Promise<{ bytes: number }>;
  stop(): Promise<void>;
}

/**
 * Starts a server on a free port, with JetStream where `store` is set, and waits until it answers.
 *
 * @throws Error when it ends before
 */
export async function startNats(store?: string): Promise<BenchServer> {
  const port = await freePort();
  const monitorPort = await freePort();
  const args = [
    '-a',
    '127.0.0.1',
    '-p',
    String(port),
    '-m',
    String(monitorPort),
    ...(store === undefined ? [] : ['-js', '-sd', store]),
  ];
  const child = spawn('nats-server', args, { stdio: 'ignore' });
  let exitReason = '';
  const ended = new Promise<void>((resolve) => {
    const recordExit = (reason: unknown) => {
      exitReason ||= String(reason);
      resolve();
    };
    child.once('error', recordExit);
    child.once('exit', recordExit);
  });
  while (!(await isListening(port))) {
    if (exitReason !== '') throw new Error(`nats-server (Debian has it by that name) does not run: ${exitReason}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return {
    url: `nats://127.0.0.1:${port}`,
    pid: child.pid ?? 0,
    async received() {
      const counts = (await (await fetch(`http://127.0.0.1:${monitorPort}/varz`)).json()) as Record<string, number>;
      return { bytes: counts.in_bytes ?? 0 };
    },
    async stop() {
      child.kill('SIGTERM');
      await ended;
    },
  };
}

/** Returns a loopback port that is free now. */
export async function freePort(): Promise<number> {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const address = probe.address();
  probe.close();
  if (address === null || typeof address === 'string') throw new Error('a probe that listens has no port');
  return address.port;
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection(port, '127.0.0.1');
    const finish = (answer: boolean) => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('data', () => finish(true));
    socket.once('error', () => finish(false));
  });
}
