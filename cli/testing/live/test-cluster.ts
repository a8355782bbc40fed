/** `up` of `troupe/testing`: a live cluster for a test, with an API server that any client can use. */

import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { stringify } from 'yaml';
import { type RestAccess, RestClient } from '../../../gateway/live/rest-client.ts';
import { parseDuration } from '../../../protocol/flags.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { yamlOptions } from '../../../protocol/yaml.ts';
import type { StoryCluster } from '../../../story/format/story.ts';
import { parseStory } from '../../../story/parse-story.ts';
import type { TestClusterMessage, TestClusterReply, TestClusterTask } from './test-cluster-process.ts';
import type { LiveFault } from './test-faults.ts';

/** A cluster as in a story, with options for its run. */
export interface UpTestOptions extends Omit<StoryCluster, 'addons'> {
  /** The paths of modules with add-ons, relative to the working folder. */
  addons?: readonly string[];
  /** The seed; 1 by default. */
  seed?: number | string;
  /** How much faster than the clock it runs; 1 by default. */
  speed?: number;
  /** A file for the trace of the run, for `troupe trace walk` and `troupe trace`. */
  record?: string;
}

const module = new URL(import.meta.url.replace(/test-cluster(?=\.\w+$)/, 'test-cluster-process'));

/** Starts a live cluster, by default with three nodes. Resolves when they are Ready. @throws InputError */
export async function up(options: UpTestOptions = {}): Promise<TestCluster> {
  const { seed = 1, speed = 1, record, ...cluster } = options;
  const { story } = parseStory(stringify({ name: 'a test', cluster }, yamlOptions), { file: 'up', folder: '.' });
  const folder = mkdtempSync(join(tmpdir(), 'troupe-up-'));
  const kubeconfig = join(folder, 'kubeconfig');
  const child = new ClusterProcess();
  const path = record === undefined ? undefined : resolve(record);
  const task = { do: 'start', story, seed, speed, kubeconfig, record: path } as const;
  try {
    return new TestCluster(child, (await child.perform(task)) as RestAccess, folder, path);
  } catch (error) {
    child.end();
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

/** A live cluster that runs in a process of its own until `down`, or until the test's process ends. */
export class TestCluster {
  /** The URL of the API server. */
  readonly url: string;
  /** The path of a kubeconfig for the administrator. */
  readonly kubeconfig: string;
  readonly #child: ClusterProcess;
  readonly #access: RestAccess;
  readonly #folder: string;
  readonly #record: string | undefined;
  #client: RestClient | undefined;

  constructor(child: ClusterProcess, access: RestAccess, folder: string, record: string | undefined) {
    this.#child = child;
    this.#access = access;
    this.#folder = folder;
    this.#record = record;
    this.url = access.url;
    this.kubeconfig = join(folder, 'kubeconfig');
  }

  /** Returns a small client for requests with JSON, as the administrator. */
  client(): RestClient {
    this.#client ??= new RestClient(this.#access);
    return this.#client;
  }

  /** Injects a fault, for a duration on the cluster's clock or until `heal`. @throws InputError */
  async fault(fault: LiveFault, { for: length }: { for?: string } = {}): Promise<{ heal(): Promise<void> }> {
    const forMs = length === undefined ? undefined : parseDuration(length);
    if (length !== undefined && forMs === undefined)
      throw new InputError([
        { file: 'fault', field: 'for', what: `"${length}" is not a duration`, fix: 'write one such as 30s' },
      ]);
    const ids = (await this.#child.perform({ do: 'fault', fault, forMs })) as string[];
    return { heal: async () => void (await this.#child.perform({ do: 'heal', ids })) };
  }

  /** Resolves when nobody has written for a second. Leases, Events and the like do not count. */
  async settled({ within = '1m' }: { within?: string } = {}): Promise<void> {
    await this.#child.perform({ do: 'settle', quietMs: 1_000, withinMs: parseDuration(within) ?? 60_000 });
  }

  /** Ends the cluster. With `failed`, tells how to see a recorded run again. */
  async down({ failed = false }: { failed?: boolean } = {}): Promise<void> {
    this.#client?.close();
    await this.#child.perform({ do: 'stop' });
    this.#child.end();
    rmSync(this.#folder, { recursive: true, force: true });
    if (failed && this.#record !== undefined)
      process.stderr.write(`inspect it: npx troupe trace walk ${this.#record}\n`);
  }
}

/** The process of the cluster. It does not keep the test's process alive. */
class ClusterProcess {
  readonly #process: ChildProcess = fork(module, { serialization: 'advanced', execArgv: [] });
  readonly #pending = new Map<number, (reply: Omit<TestClusterReply, 'number'>) => void>();
  #count = 0;

  constructor() {
    this.#process.on('message', ({ number, ...reply }: TestClusterReply) => this.#pending.get(number)?.(reply));
    this.#process.on('exit', () => {
      for (const settle of this.#pending.values()) settle({ error: 'the cluster process has exited' });
    });
  }

  /** @throws Error of the process */
  async perform(task: TestClusterTask): Promise<unknown> {
    const number = this.#count++;
    this.#process.ref();
    this.#process.channel?.ref();
    const reply = await new Promise<Omit<TestClusterReply, 'number'>>((settle) => {
      this.#pending.set(number, settle);
      const message: TestClusterMessage = { number, task };
      this.#process.send(message, (error) => error && settle({ error: 'the cluster has stopped' }));
    });
    this.#pending.delete(number);
    if (this.#pending.size === 0) {
      this.#process.unref();
      this.#process.channel?.unref();
    }
    if (reply.mistakes !== undefined) throw new InputError(reply.mistakes);
    if (reply.error !== undefined) throw new Error(reply.error);
    return reply.value;
  }

  end(): void {
    if (this.#process.connected) this.#process.disconnect();
  }
}
