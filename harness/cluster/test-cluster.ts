/** `up` of `troupe/testing`: a live cluster for a test, with an API server that any client can use. */

import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { FaultKind } from '../../deploy/faults/fault-catalog.ts';
import type { FaultSpecOf } from '../../deploy/faults/fault-command.ts';
import type { FaultAnswer } from '../../deploy/faults/fault-requests.ts';
import { type ControlPlaneComponentName, controlPlaneComponents } from '../../deploy/faults/fault-target.ts';
import { InputError } from '../../deploy/input-error.ts';
import type { StoryCluster } from '../../lab/story/format/story.ts';
import { parseStory } from '../../lab/story/prepared-story.ts';
import { parseDuration } from '../../protocol/flags.ts';
import { type RestAccess, RestClient } from './rest-client.ts';
import type { TestClusterMessage, TestClusterReply, TestClusterTask } from './test-cluster-process.ts';

/** A cluster as in a story, with options for its run. */
export interface UpTestOptions extends StoryCluster {
  /** The seed; 1 by default. */
  seed?: number | string;
  /** How much faster than the clock it runs; 1 by default. */
  speed?: number;
  /** A file for the trace of the run, for `troupe walk` and `troupe trace`. */
  record?: string;
}

/** One fault, in the words of `troupe fault`: `{ lag: { whom: 'kube-apiserver', by: '10s' } }`. */
export type LiveFault = { readonly [Kind in FaultKind]?: Omit<FaultSpecOf<Kind>, 'kind'> };

const module = new URL(import.meta.url.replace(/test-cluster(?=\.\w+$)/, 'test-cluster-process'));

/** Starts a live cluster, by default with three nodes. Resolves when they are Ready. @throws InputError */
export async function up(options: UpTestOptions = {}): Promise<TestCluster> {
  const { seed = 1, speed = 1, record, ...cluster } = options;
  const { story } = parseStory(stringify({ name: 'a test', cluster }), { file: 'up', folder: '.' });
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

  /** Begins a fault, for a time of the cluster's clock or until `heal`. @throws InputError */
  async fault(fault: LiveFault, { for: length }: { for?: string } = {}): Promise<{ heal(): Promise<void> }> {
    const forMs = length === undefined ? undefined : parseDuration(length);
    if (length !== undefined && forMs === undefined) refuse('for', `"${length}" is no time`, 'write one such as 30s');
    const command = { fault: specOf(fault) as never, by: 'a test', ...(forMs !== undefined && { forMs }) };
    let answer = (await this.#child.perform({
      do: 'fault',
      command: { ...command, ...(forMs === undefined && { isForever: true }) },
    })) as FaultAnswer;
    // Some faults are over at once, and take no time.
    if (answer.did === 'refused' && answer.field === 'command.isForever')
      answer = (await this.#child.perform({ do: 'fault', command })) as FaultAnswer;
    if (answer.did === 'refused') return refuse(answer.field, answer.what, answer.fix);
    const ids = 'id' in answer ? [answer.id] : [];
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
    if (failed && this.#record !== undefined) process.stderr.write(`see it again: npx troupe walk ${this.#record}\n`);
  }
}

function specOf(fault: LiveFault): object {
  const [[kind, parameters] = [undefined, {}], ...others] = Object.entries(fault);
  if (kind === undefined || others.length > 0)
    return refuse(
      'fault',
      `has ${others.length === 0 ? 'no kind' : 'several kinds'}`,
      "write one, as { cut: { a: 'node-1', b: '*' } }",
    );
  const { whom } = parameters as { whom?: string };
  const component = controlPlaneComponents[whom as ControlPlaneComponentName];
  return { kind, ...parameters, ...(component !== undefined && { whom: `master.${component}.*` }) };
}

function refuse(field: string, what: string, fix: string): never {
  throw new InputError([{ file: 'fault', field, what, fix }]);
}

/** The process of the cluster. It does not keep the test's process alive. */
class ClusterProcess {
  readonly #process: ChildProcess = fork(module, { serialization: 'advanced', execArgv: [] });
  readonly #pending = new Map<number, (reply: Omit<TestClusterReply, 'number'>) => void>();
  #count = 0;

  constructor() {
    this.#process.on('message', ({ number, ...reply }: TestClusterReply) => this.#pending.get(number)?.(reply));
    this.#process.on('exit', () => {
      for (const settle of this.#pending.values()) settle({ error: 'the process of the cluster has ended' });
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
      this.#process.send(message, (error) => error && settle({ error: 'the cluster has ended' }));
    });
    this.#pending.delete(number);
    if (this.#pending.size === 0) {
      this.#process.unref();
      this.#process.channel?.unref();
    }
    if (reply.error !== undefined) throw new Error(reply.error);
    return reply.value;
  }

  end(): void {
    if (this.#process.connected) this.#process.disconnect();
  }
}
