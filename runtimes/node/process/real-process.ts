/** The real process in which a program runs. The engine waits for it without returning to its own event loop. */

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync, readSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';
import { SavesItself } from '../../../engine/saves-itself.ts';
import { scriptFile } from '../../preload/scripts.ts';
import { channelDescriptor, type ProcessMessage, readLine } from '../channel.ts';

/** What a process starts with, apart from its first message. */
export interface ProcessOptions {
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The open file of its image. */
  readonly image: number;
}

/** A process that has died by itself, or that was stopped because it has not come to rest. */
export interface Silence {
  readonly is: 'dead' | 'busy';
  /** What Node has printed of that. */
  readonly output: string;
}

/** The most CPU time that a step may take. */
export const stepSecondsMax = 30;
const pollMs = 500;

const require = createRequire(import.meta.url);
let poll: ((descriptors: Int32Array, count: number, timeoutMs: number) => number) | undefined;
const living = new Set<ChildProcess>();
/** Ends the processes of a run that nobody has released. */
const forgotten = new FinalizationRegistry(kill);

/** Returns whether a socket has something to read within a time. Node has no such call. */
function isReadable(descriptor: number, timeoutMs: number): boolean {
  poll ??= (require('koffi') as typeof Koffi).load(null).func('int poll(_Inout_ int *, unsigned long, int)');
  const pollIn = 1;
  return poll(Int32Array.of(descriptor, pollIn), 1, timeoutMs) > 0;
}

/** Returns the path of the native part of that library, which a process loads too. */
export function ffiPath(): string {
  require('koffi');
  return Object.keys(require.cache).find((path) => path.endsWith('koffi.node')) as string;
}

function kill(child: ChildProcess): void {
  if (!living.delete(child)) return;
  child.kill('SIGKILL');
  for (const stream of child.stdio) stream?.destroy();
}

process.once('exit', () => living.forEach(kill));

function blockingDescriptorOf(stream: unknown): number {
  const { _handle: handle } = stream as {
    _handle: { fd: number; unref(): void; readStop(): void; setBlocking(is: boolean): void };
  };
  handle.readStop();
  handle.unref();
  handle.setBlocking(true);
  return handle.fd;
}

/** Its fields are private, so whatever lists the state of an actor sees nothing of it. */
export class RealProcess extends SavesItself {
  /** All that a copy of it has, as in a trace. No replay continues from a state with this field. */
  readonly notSaved = 'the memory of a Node.js program';
  readonly #child: ChildProcess;
  readonly #channel: number;
  readonly #errors: number;
  /** Its CPU time when the present step first kept the engine waiting, and for how long that has waited. */
  #slowSince: { readonly seconds: number | undefined; waitedMs: number } | undefined;

  constructor({ flags, env, image }: ProcessOptions) {
    super();
    const args = ['--expose-internals', '--trace-sigint', '--random-seed=1', ...flags, scriptFile('node/inside')];
    // Ctrl-C is for Troupe, which stops its containers in its own way.
    const child = spawn(process.execPath, args, {
      env,
      argv0: 'node',
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe', image],
    });
    child.on('error', () => {}).unref();
    if (child.pid === undefined) throw new Error('the machine cannot start another process for a Node.js program');
    this.#child = child;
    this.#channel = blockingDescriptorOf(child.stdio[channelDescriptor]);
    this.#errors = blockingDescriptorOf(child.stderr);
    living.add(child);
    forgotten.register(this, child);
  }

  /** Sends the input of a step or an answer, and returns what the process says next. */
  exchange(message: unknown, isNewStep: boolean): ProcessMessage | Silence {
    if (!living.has(this.#child)) throw new Error('a run with a Node.js program cannot go on after its end');
    if (isNewStep) this.#slowSince = undefined;
    const line = Buffer.from(`${JSON.stringify(message)}\n`);
    try {
      for (let at = 0; at < line.length;) at += writeSync(this.#channel, line, at);
      while (!isReadable(this.#channel, pollMs)) if (this.isOverdue(pollMs)) return this.#stop();
      const reply = readLine((into) => readSync(this.#channel, into));
      if (reply !== undefined) return JSON.parse(reply);
    } catch (error) {
      if (!/^E(PIPE|CONNRESET)$/.test((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
    return { is: 'dead', output: this.#lastWords() };
  }

  /** Counts a wait of the engine. On Linux, only the time for which the process had a CPU counts. */
  isOverdue(waitedMs: number): boolean {
    const file = `/proc/${this.#child.pid}/stat`;
    const ticks = existsSync(file)
      ? readFileSync(file, 'utf8').split(') ').at(-1)?.split(' ').slice(11, 13)
      : undefined;
    const seconds = ticks?.reduce((sum, one) => sum + Number(one) / 100, 0);
    this.#slowSince ??= { seconds, waitedMs: 0 };
    this.#slowSince.waitedMs += waitedMs;
    const usedSeconds =
      seconds === undefined ? this.#slowSince.waitedMs / 1000 : seconds - (this.#slowSince.seconds ?? 0);
    // A process that uses no CPU and does not answer has been stopped from outside.
    return usedSeconds > stepSecondsMax || this.#slowSince.waitedMs > 20_000 * stepSecondsMax;
  }

  /** Stops a process that keeps asking. It gets its answer, since only JavaScript can be interrupted. */
  interrupt(answer: unknown): Silence {
    writeSync(this.#channel, `${JSON.stringify(answer)}\n`);
    return this.#stop();
  }

  /** With `--trace-sigint`, Node prints where it is. */
  #stop(): Silence {
    this.#child.kill('SIGINT');
    return { is: 'busy', output: this.#lastWords() };
  }

  #lastWords(): string {
    const buffer = Buffer.alloc(65_536);
    let size = 0;
    for (let count = 1; count > 0 && isReadable(this.#errors, 10 * pollMs); size += count)
      count = readSync(this.#errors, buffer, size, buffer.length - size, null);
    this.release();
    return buffer.toString('utf8', 0, size);
  }

  release(): void {
    kill(this.#child);
  }

  save(): never {
    throw new Error('a run with a Node.js program cannot go back to an earlier time');
  }
}
