/** The commands of the terminal while they run: what they are given, and what the page is told of them. */

import type { ApplyAnswer, ApplyRequest } from '../../gateway/live/answer-apply.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { CommandRunner, CommandTerminal, Completion, KubectlContext } from '../kubectl/kubectl-context.ts';
import { ClusterApi } from './cluster-api.ts';
import type { PlayedCluster } from './played-cluster.ts';
import type { CommandInput, FromTabWorker } from './tab-messages.ts';
import { TypedInput } from './typed-input.ts';
import { lacksMetrics, wakingMs } from './waking-metrics.ts';

/** A command until it has exited. */
interface RunningCommand {
  /** What the page calls it; undefined for one that is repeated from an address. */
  readonly id: number | undefined;
  readonly input: TypedInput;
  readonly abort: AbortController;
  /** Takes the text that the editor has saved. */
  edited: ((text: string | undefined) => void) | undefined;
}

type Files = Readonly<Record<string, string>>;

/** How a command is begun. */
export interface CommandOptions {
  /** What the page calls it; absent for one that is repeated from an address. */
  readonly id?: number;
  readonly columns?: number | undefined;
  /** Called with each file that it reads. */
  readonly onRead?: (path: string, text: string) => void;
}

/** Runs the commands of one cluster. */
export class TerminalCommands {
  /** Whether a command can go on: then it does, before more of the run's time passes. */
  canGoOn = false;
  /** The files that commands can read. */
  files: Files = {};
  readonly #cluster: PlayedCluster;
  readonly #tell: (message: FromTabWorker) => void;
  readonly #api: ClusterApi;
  readonly #runner: CommandRunner;
  readonly #completer: CommandRunner;
  /** By their numbers, from 1 on. */
  readonly #running = new Map<number, RunningCommand>();
  #count = 0;
  #onRead: CommandOptions['onRead'];
  /** How often commands wait for the run now. */
  #waits = 0;
  #isWaiting = false;
  /** When the first command has asked for metrics, on the clock of the run. */
  #metricsAskedMs: number | undefined;

  constructor(
    cluster: PlayedCluster,
    makeRunner: (context: KubectlContext) => CommandRunner,
    tell: (message: FromTabWorker) => void,
  ) {
    const api = new ClusterApi(cluster.context.cluster, () => {
      this.canGoOn = true;
    });
    this.#api = api;
    this.#cluster = cluster;
    this.#tell = tell;
    const context: KubectlContext = {
      request: (request) => this.#waitFor(this.#request(request)),
      openSession: (url, onOutput) => {
        const session = api.openSession(url, onOutput);
        void this.#waitFor(session.ended);
        return session;
      },
      now: () => cluster.context.engine.now(),
      sleep: (ms, signal) => this.#waitFor(this.#sleep(ms, signal)),
      readFile: (path) => this.#read(path),
      listFiles: () => Object.keys(this.files),
      edit: (name, text, signal) => this.#edit(name, text, signal),
    };
    this.#runner = makeRunner(context);
    // Completion reads the cluster without a message, also while time stands still.
    this.#completer = makeRunner({ ...context, request: api.read });
  }

  /** Whether something waits for an answer of the run, or may ask it. */
  get isRunning(): boolean {
    return this.#running.size > 0 || this.#waits > 0;
  }

  /** Applies objects, as the page asks for it. */
  apply(request: ApplyRequest): Promise<ApplyAnswer> {
    this.canGoOn = true;
    return this.#waitFor(this.#api.apply(request));
  }

  /** Returns the number of a running command of the page. */
  numberOf(id: number): number | undefined {
    return [...this.#running].find(([, command]) => command.id === id)?.[0];
  }

  /** Begins a command. */
  run(line: string, { id, columns = 80, onRead }: CommandOptions = {}): void {
    const number = ++this.#count;
    const command: RunningCommand = { id, input: new TypedInput(), abort: new AbortController(), edited: undefined };
    this.#running.set(number, command);
    this.#onRead = onRead;
    const terminal: CommandTerminal = {
      write: (text, stream) => {
        if (id !== undefined && this.#running.has(number)) this.#tell({ is: 'output', id, text, stream });
      },
      input: command.input,
      signal: command.abort.signal,
      columns,
    };
    this.canGoOn = true;
    void this.#runner.run(line, terminal).then((code) => this.#handleExit(number, code));
  }

  /** Gives a command what it gets while it runs. */
  give(number: number, got: CommandInput): void {
    const command = this.#running.get(number);
    if (command === undefined) return;
    this.canGoOn = true;
    if ('text' in got) command.input.type(got.text);
    else if ('edited' in got) command.edited?.(got.edited ?? undefined);
    else if (got.is === 'end') command.input.end();
    else command.abort.abort();
  }

  complete(line: string): Promise<Completion> {
    return this.#completer.complete(line);
  }

  /** Tells the page whether commands wait for a run that stands still. */
  noteStandstill(isStanding: boolean): void {
    const isWaiting = isStanding && this.#waits > 0;
    if (isWaiting === this.#isWaiting) return;
    this.#isWaiting = isWaiting;
    for (const { id } of this.#running.values()) if (id !== undefined) this.#tell({ is: 'waiting', id, isWaiting });
  }

  /** Ends all commands, because their run ends. */
  close(): void {
    for (const [number, { abort }] of [...this.#running]) {
      abort.abort();
      this.#handleExit(number, 130);
    }
  }

  #handleExit(number: number, code: number): void {
    const id = this.#running.get(number)?.id;
    if (this.#running.delete(number) && id !== undefined) this.#tell({ is: 'exited', id, code });
  }

  /** Sends a request. One for metrics is sent again until there are some: real clusters have them at any time. */
  async #request(request: HttpRequest): Promise<HttpResponse> {
    const response = await this.#api.request(request);
    if (!lacksMetrics(request, response)) return response;
    const now = this.#cluster.context.engine.now();
    this.#metricsAskedMs ??= now;
    if (now >= this.#metricsAskedMs + wakingMs || request.signal?.aborted) return response;
    await this.#sleep(1000, request.signal);
    return this.#request(request);
  }

  async #waitFor<Result>(result: Promise<Result>): Promise<Result> {
    this.#waits++;
    try {
      return await result;
    } finally {
      this.#waits--;
    }
  }

  #sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
    const { tasks, context } = this.#cluster;
    return new Promise((resolve) => {
      signal?.addEventListener('abort', () => resolve(), { once: true });
      tasks.add(context.engine.now() + ms, () => {
        this.canGoOn = true;
        resolve();
      });
    });
  }

  #read(path: string): string | undefined {
    const text = Object.hasOwn(this.files, path) ? this.files[path] : undefined;
    if (text !== undefined) this.#onRead?.(path, text);
    return text;
  }

  /** Asks the page to open the editor. A command that is repeated gets its text from the address. */
  #edit(name: string, text: string, signal: AbortSignal | undefined): Promise<string | undefined> {
    const commands = [...this.#running.values()];
    const command = commands.find(({ abort }) => abort.signal === signal) ?? commands.at(-1);
    if (command === undefined) return Promise.resolve(undefined);
    if (command.id !== undefined) this.#tell({ is: 'edit', id: command.id, name, text });
    return new Promise((resolve) => {
      command.edited = resolve;
      signal?.addEventListener('abort', () => resolve(undefined), { once: true });
    });
  }
}
