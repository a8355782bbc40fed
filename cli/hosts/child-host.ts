/** The process of a further host of `--hosts`, as its parent sees it: started, started again when it ends, and stopped. */

import { type ChildProcess, fork } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { heapOptions } from '../../engine/process/heap-limit.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import type { HostOptions } from './host-settings.ts';

/** What the parent sends: first the options, and in the end `stop`. */
export type ParentMessage = HostOptions | 'stop';

/** What a child sends. Its log it writes itself. */
export type ChildMessage =
  | { readonly is: 'alive' | 'joined' | 'ready' }
  | { readonly is: 'line' | 'warning'; readonly text: string }
  | { readonly is: 'failed'; readonly mistakes: readonly Mistake[] };

const program = new URL(import.meta.url.replace(/child-host(?=\.\w+$)/, 'child-main'));
/** The delay before the first restart. */
const restartDelayMs = 2_000;
const restartDelayMaxMs = 30_000;
/** The timeout of a graceful stop. */
const stopTimeoutMs = 15_000;

/** A child from its first start to `stop`. */
export class ChildHost {
  readonly #name: string;
  readonly #output: CommandOutput;
  readonly #stopping = new AbortController();
  #process: HostFork;

  /** Starts the process, which loads its code and waits for `join`. */
  constructor(name: string, output: CommandOutput) {
    this.#name = name;
    this.#output = output;
    this.#process = new HostFork(name, output);
  }

  /** Returns when the host has its claim. @throws InputError */
  async join(options: HostOptions): Promise<void> {
    this.#process.send(options);
    await this.#process.until('joined');
    // A restart claims nothing new: another host may have taken this one over.
    this.ready().then(
      () => this.#supervise({ ...options, nodes: [], roles: [], acceptsLoss: false }),
      () => {},
    );
  }

  /** Returns when the host runs, and its API server serves if it has one. @throws InputError */
  ready(): Promise<void> {
    return this.#process.until('ready');
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.child.kill(signal);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    const timer = setTimeout(() => this.signal('SIGKILL'), stopTimeoutMs);
    this.#process.send('stop');
    await this.#process.ended;
    clearTimeout(timer);
  }

  async #supervise(options: HostOptions): Promise<void> {
    const { signal } = this.#stopping;
    for (let delayMs = restartDelayMs; ; delayMs = Math.min(2 * delayMs, restartDelayMaxMs)) {
      const startedAt = performance.now();
      const { message } = await this.#process.ended;
      if (performance.now() - startedAt > restartDelayMaxMs) delayMs = restartDelayMs;
      // Ctrl-C reaches all processes, and a child may end before its parent begins to stop.
      await sleep(delayMs, undefined, { signal }).catch(() => {});
      if (signal.aborted) return;
      this.#output.warn(`restarting ${message}`);
      this.#process = new HostFork(this.#name, this.#output);
      this.#process.send(options);
    }
  }
}

/** One process of a child. */
class HostFork {
  readonly child: ChildProcess;
  /** Resolves with the reason. */
  readonly ended: Promise<InputError>;
  readonly #stages: Record<'alive' | 'joined' | 'ready', Promise<void>>;

  constructor(name: string, { advise, warn }: CommandOutput) {
    // Only the parent talks to systemd.
    const env = { ...process.env, NOTIFY_SOCKET: undefined, TROUPE_TOKEN: undefined };
    const execArgv = [...process.execArgv.filter((one) => !one.startsWith('--inspect')), ...heapOptions()];
    const child = fork(program, [name], { env, execArgv, stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const file = `host ${name}`;
    let mistakes: Mistake[] | undefined;
    child.on('message', (message: ChildMessage) => {
      if (message.is === 'line') advise(message.text);
      if (message.is === 'warning') warn(`${file}: ${message.text}`, { isLogged: true });
      if (message.is === 'failed')
        mistakes = message.mistakes.map((one) => (one.file === file ? one : { ...one, file: `${file}: ${one.file}` }));
    });
    const when = (stage: ChildMessage['is']) =>
      new Promise<void>((resolve) => child.on('message', ({ is }: ChildMessage) => is === stage && resolve()));
    this.child = child;
    this.#stages = { alive: when('alive'), joined: when('joined'), ready: when('ready') };
    this.ended = new Promise((resolve) => {
      const end = (how: string) => resolve(new InputError(mistakes ?? [{ file, what: `its process ended (${how})` }]));
      child.on('error', ({ message }) => end(message));
      child.on('close', (code, signal) => end(signal ?? `exit code ${code}`));
    });
    void this.#stages.ready.then(() => this.#watch(Number(process.env.WATCHDOG_USEC) / 1e6));
  }

  send(message: ParentMessage): void {
    void this.#stages.alive.then(() => this.child.send(message, () => {}));
  }

  /** @throws InputError if the process ends first */
  async until(stage: 'joined' | 'ready'): Promise<void> {
    const error = await Promise.race([this.#stages[stage], this.ended]);
    if (error !== undefined) throw error;
  }

  /** Kills a child that hangs, as the watchdog of systemd does with the parent. Without a watchdog it does nothing. */
  #watch(limitSeconds: number): void {
    if (!(limitSeconds > 0)) return;
    let silentSeconds = 0;
    this.child.on('message', () => {
      silentSeconds = 0;
    });
    const timer = setInterval(() => ++silentSeconds > limitSeconds && this.child.kill('SIGKILL'), 1000);
    void this.ended.then(() => clearInterval(timer));
  }
}
