/** The processes of live clusters that benchmarks start, and what Linux says about them. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { heapOptions } from '../../engine/process/heap-limit.ts';

const ownProgram = fileURLToPath(new URL('../../cli/main.js', import.meta.url));

/** A process of Troupe: a host, or a command beside it. */
export class HostProcess {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #output = '';

  constructor(folder: string, args: readonly string[], program = ownProgram) {
    const env = { ...process.env, XDG_STATE_HOME: folder };
    this.#child = spawn(process.execPath, [...heapOptions(), program, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env,
    });
    this.#ended = once(this.#child, 'exit');
    this.#child.stdout?.setEncoding('utf8').on('data', (chunk: string) => {
      this.#output += chunk;
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get output(): string {
    return this.#output;
  }

  /** Waits until the output contains a text. @throws Error when the process ends before */
  async says(text: string): Promise<void> {
    while (!this.#output.includes(text)) {
      if ((this.#child.exitCode ?? this.#child.signalCode) !== null)
        throw new Error(`a host ended before it said "${text}": ${this.#output}`);
      await delay(0.02);
    }
  }

  /** Makes it silent, as a machine without power is. */
  freeze(): void {
    this.#child.kill('SIGSTOP');
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.#child.kill(signal);
    await this.#ended;
  }
}

/** Returns the CPU time of a process and its children, in seconds. A large cluster runs in a child with a larger heap. */
export function usedSeconds(pid: number): number {
  const times = readdirSync(`/proc/${pid}/task`).map((task) =>
    readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'latin1'),
  );
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').split(' ').filter(Boolean).map(Number);
  const ownNs = times.reduce((sum, text) => sum + Number.parseInt(text, 10), 0);
  return children.reduce((sum, child) => sum + usedSeconds(child), ownNs / 1e9);
}

/** Returns the resident memory of a process, in MiB. */
export function residentMiB(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]) / 1024;
}

/** Returns the most resident memory that a process has had, in MiB. */
export function peakMiB(pid: number): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]) / 1024;
}

export function delay(seconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, seconds * 1000));
}
