/** Runs `troupe up` in a process of its own, as the server for the benchmark's clients. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { heapOptions } from '../../engine/process/heap-limit.ts';

/** The port and the credentials of a server; certificates and keys are PEM. */
export interface ServerAccess {
  readonly port: number;
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
}

/** A running server. */
export interface LiveServer {
  readonly access: ServerAccess;
  readonly kubeconfig: string;
  readonly pid: number;
  /** Aborted when the process ends. */
  readonly signal: AbortSignal;
  /** Seconds of real time from the start of the process until all nodes were Ready. */
  readonly readySeconds: number;
  stop(): Promise<void>;
}

/** Starts a cluster with this many nodes and more options, and waits until it is ready. @throws Error when it ends before */
export async function startServer(
  nodes: number,
  more: readonly string[] = [],
  program = fileURLToPath(new URL('../../cli/main.js', import.meta.url)),
): Promise<LiveServer> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const kubeconfig = join(folder, 'kubeconfig');
  const startedAt = performance.now();
  const args = ['up', '--nodes', String(nodes), '--port', '0', '--kubeconfig', kubeconfig, ...more];
  const child = spawn(process.execPath, [...heapOptions(), program, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  let output = '';
  for await (const chunk of child.stdout.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
    output += chunk;
    if (output.includes('Ctrl-C ends it')) break;
  }
  if (!output.includes('Ctrl-C ends it')) throw new Error(`troupe up ended before it was ready: ${output}`);
  // It would end at its next line if nobody read it.
  child.stdout.resume();
  const exit = new AbortController();
  void ended.then(([code, signal]) => exit.abort(new Error(`troupe up has ended (${signal ?? code})`)));
  return {
    signal: exit.signal,
    access: readAccess(kubeconfig),
    kubeconfig,
    pid: child.pid ?? 0,
    readySeconds: (performance.now() - startedAt) / 1000,
    async stop() {
      child.kill('SIGTERM');
      await ended;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

function readAccess(kubeconfig: string): ServerAccess {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  const bytes = (text: string) => Buffer.from(text, 'base64');
  return { port: Number(new URL(server).port), ca: bytes(ca), cert: bytes(cert), key: bytes(key) };
}
