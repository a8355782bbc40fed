/** A cluster of `troupe up` in a process and a folder of its own. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parse } from 'yaml';
import { RestClient } from '../../gateway/live/rest-client.ts';
import { builtProgram } from '../built.ts';

/** Nodes on which the largest charts fit: some ask for 10 GiB in one pod. */
const nodes = ['--nodes', '3', '--cpu', '16', '--memory', '64Gi'];

/** The process, and what its clients need. */
export class UpProcess {
  readonly folder = mkdtempSync(join(tmpdir(), 'troupe-charts-'));
  readonly kubeconfig = join(this.folder, 'kubeconfig');
  /** `troupe cluster forward` and the like find the cluster by it. */
  readonly env = { ...process.env, XDG_STATE_HOME: this.folder };
  readonly #child: ChildProcess;
  #client: RestClient | undefined;
  /** Removes everything, also where this process is interrupted. */
  readonly #remove = () => {
    this.#child.kill('SIGINT');
    rmSync(this.folder, { recursive: true, force: true });
  };

  private constructor(speed: number, more: readonly string[]) {
    const options = ['--json', '--port', '0', '--kubeconfig', this.kubeconfig, '--speed', String(speed), ...nodes];
    this.#child = this.run('up', ...options, ...more);
    process.once('exit', this.#remove);
  }

  /** Starts a cluster, and waits until its nodes are Ready. */
  static async start(speed: number, more: readonly string[] = []): Promise<UpProcess> {
    const started = new UpProcess(speed, more);
    await untilLine(started.#child, /kubeconfig/);
    return started;
  }

  /** Starts a command of Troupe for this cluster. */
  run(...args: string[]): ChildProcess {
    return spawn(process.execPath, [commandPath(), ...args], { env: this.env, stdio: ['ignore', 'pipe', 'inherit'] });
  }

  /** A client with the certificates of the kubeconfig. */
  get client(): RestClient {
    this.#client ??= readClient(this.kubeconfig);
    return this.#client;
  }

  async stop(): Promise<void> {
    this.#client?.close();
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      const ended = once(this.#child, 'exit');
      this.#child.kill('SIGINT');
      await ended;
    }
    process.off('exit', this.#remove);
    this.#remove();
  }
}

/** Waits until a command prints a line that matches. @throws Error if it ends first */
export async function untilLine(command: ChildProcess, pattern: RegExp): Promise<void> {
  if (command.stdout === null) throw new Error('the command has no output');
  for await (const line of createInterface(command.stdout)) if (pattern.test(line)) return;
  throw new Error('the command has ended');
}

/** Returns the path of the command: its source where Node can run it, since that needs no build. */
function commandPath(): string {
  if ('typescript' in process.features && process.features.typescript)
    return join(import.meta.dirname, '..', '..', 'cli', 'main.ts');
  return join(builtProgram(), 'cli', 'main.js');
}

function readClient(kubeconfig: string): RestClient {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const textOf = (base64: string) => Buffer.from(base64, 'base64').toString();
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  return new RestClient({ url: server, ca: textOf(ca), cert: textOf(cert), key: textOf(key) });
}
