/** Runs many seeds of a story on workers that are connected to the same NATS servers. */

import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { deserialize } from 'node:v8';
import { gunzipSync } from 'node:zlib';
import type { JetStreamManager } from '@nats-io/jetstream';
import type { Msg } from 'nats';
import { HostsError } from '../../../deploy/nats/hosts-error.ts';
import { jetStreamManager } from '../../../deploy/nats/kv-bucket.ts';
import { retryWhileElecting } from '../../../deploy/nats/leader-election.ts';
import { explainNatsError } from '../../../deploy/nats/nats-error.ts';
import { isInbox } from '../../../engine/nats/inboxes.ts';
import { connectNats, type NatsClient, type NatsEvent, type NatsOptions } from '../../../engine/nats/nats-client.ts';
import { currentFingerprint } from '../../../engine/process/code-version.ts';
import { version } from '../../../engine/process/version.ts';
import { findImageProblem } from '../../../runtimes/linux/modules.ts';
import type { AddonModule } from '../../../runtimes/modules/addon-module.ts';
import type { PoolOptions } from '../trial/pool.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { TrialJob } from '../trial/worker.ts';
import { WorkerProcess } from '../trial/worker-process.ts';
import { AbandonedLabs } from './abandoned-labs.ts';
import { packJob } from './job-files.ts';
import { answerLayerRequest } from './job-layers.ts';
import { type LayerRequest, streamOf, subjectOf, type WorkerReport } from './lab-messages.ts';
import { checkLabRights, LabQueue } from './lab-queue.ts';
import { PartJoiner } from './message-parts.ts';
import { ResultOrder } from './result-order.ts';
import type { SeedPlayer } from './seed-player.ts';
import { unlessAborted } from './unless-aborted.ts';
import { type AdmissionRules, WorkerRegister, type WorkerVerdicts } from './worker-register.ts';

/** Options for running seeds on workers. Unlike in a pool, `onTrial` gets the trials in the order of the seeds. */
export interface WorkersOptions extends Omit<PoolOptions, 'jobs'> {
  readonly nats: NatsOptions;
  /** Files and folders that modules of the story read, besides the modules that they import. */
  readonly included: readonly string[];
  /** Refuses a server, before it gets the story. */
  readonly checkServer?: (connection: NatsClient['nats']) => void;
  /** Called with each sentence for people: which workers come and go, and what NATS does. */
  readonly onNotice: (text: string) => void;
  /** How long NATS waits for a sign of life before it hands a seed to another worker, in ms. */
  readonly redeliverMs?: number;
  /** Plays the seed of the proof; by default a process of this machine. */
  readonly player?: SeedPlayer;
  /** What earlier labs with the same proof have settled. */
  readonly verdicts?: WorkerVerdicts;
  /** How long the lab waits for another worker once it has rejected all, in ms. */
  readonly patienceMs?: number;
}

/** Where the workers of a lab wait, and what they get besides the story. */
export type LabWorkers = Pick<WorkersOptions, 'nats' | 'included' | 'checkServer'>;

const defaultRedeliverMs = 5_000;
const defaultPatienceMs = 10_000;
/** ms between two looks at the queue and the workers, if nothing happens. */
const tickMs = 1_000;
/** ms between two comparisons of the queue with what should be in it. */
const comparisonMs = 15_000;
/** ms without a worker until people are told how to start one. */
const noWorkerMs = 3_000;
// How many seeds are in the queue: at least this many, or some for each core of the workers.
const queuedMin = 500;
const queuedPerCore = 4;

/**
 * Runs the seeds. The promise resolves when all are done or the signal has come.
 *
 * @throws HostsError, NatsConnectionError or InputError
 */
export async function runSeedsOnWorkers(
  job: TrialJob,
  seeds: Iterable<number>,
  options: WorkersOptions,
): Promise<void> {
  const { signal, onNotice } = options;
  const packed = packJob(job, options.included);
  const onEvent = ({ what, text }: NatsEvent) => (what === 'closed' ? undefined : onNotice(text));
  const client = await connectNats({ ...options.nats, signal, onEvent }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
  if (client === undefined) return;
  try {
    options.checkServer?.(client.nats);
    await checkLabRights(client.nats);
    const manager = await retryWhileElecting(client.nats, 'queueing seeds', () => jetStreamManager(client.nats));
    await new LabOnWorkers(client, manager, { job, packed, seeds }, options).run();
  } catch (error) {
    throw explainNatsError(error, client.nats, 'queueing seeds');
  } finally {
    await client.close();
  }
}

/** Returns an `onNotice` for several labs, which passes on each sentence only once. */
export function withoutRepeats(onNotice: (text: string) => void): (text: string) => void {
  const told = new Set<string>();
  return (text) => {
    if (!told.has(text)) onNotice(text);
    told.add(text);
  };
}

/** What a lab gives to its workers. */
interface LabWork {
  readonly job: TrialJob;
  readonly packed: Uint8Array;
  readonly seeds: Iterable<number>;
}

/** A lab whose seeds are in a queue. */
class LabOnWorkers {
  readonly #client: NatsClient;
  readonly #lab = randomBytes(6).toString('hex');
  readonly #queue: LabQueue;
  readonly #abandoned: AbandonedLabs;
  readonly #work: LabWork;
  readonly #options: WorkersOptions;
  readonly #redeliverMs: number;
  readonly #player: SeedPlayer;
  readonly #register: WorkerRegister;
  readonly #remaining: Iterator<number>;
  readonly #order = new ResultOrder();
  readonly #parts = new PartJoiner();
  /** Whether something has happened since the last look, and the function that ends the present wait. */
  #hasNews = false;
  #wake = () => {};
  /** Fires when the connection is lost, as no request gets its answer then. */
  #connection = new AbortController();
  /** When the queue was last compared; undefined while something may be missing in it. */
  #comparedAt: number | undefined;
  #hasQueue = false;
  /** The last trouble with the queue, which is told once. */
  #trouble = '';
  /** When there last was a worker that was not rejected, and whether people were told since that there is none. */
  #workedAt = performance.now();
  #hasHinted = false;

  constructor(client: NatsClient, manager: JetStreamManager, work: LabWork, options: WorkersOptions) {
    this.#client = client;
    this.#queue = new LabQueue(client.nats, manager, this.#lab);
    this.#abandoned = new AbandonedLabs(client.nats, manager);
    this.#work = work;
    this.#options = options;
    this.#redeliverMs = options.redeliverMs ?? defaultRedeliverMs;
    this.#player = options.player ?? new WorkerProcess();
    this.#remaining = work.seeds[Symbol.iterator]();
    const play = (seed: number) => this.#player.play(work.job, seed);
    const rules: AdmissionRules = {
      code: { version: version(), fingerprint: currentFingerprint('lab') },
      admit: () => {
        const { consumer } = this.#queue;
        return { is: 'admitted', host: hostname(), consumer, redeliverMs: this.#redeliverMs };
      },
      // Modules can read what no one knows of, and real processes depend on the machine.
      isAlwaysProven: work.job.script.code.length > 0 || this.#modules.some(({ linux, node }) => linux ?? node),
      proof: work.job.runs === undefined ? { seed: 1, name: 'seed 1' } : { seed: 0, name: 'the first run' },
      play: findImageProblem(this.#modules) === undefined ? play : undefined,
      onNotice: options.onNotice,
    };
    this.#register = new WorkerRegister(rules, options.verdicts);
  }

  get #modules(): readonly AddonModule[] {
    return this.#work.job.script.story.cluster?.addons ?? [];
  }

  async run(): Promise<void> {
    const { signal, onTrial } = this.#options;
    const stopListening = this.#listen();
    try {
      while (!signal.aborted) {
        this.#hasNews = false;
        for (let trial = this.#order.next(); trial !== undefined; trial = this.#order.next()) {
          onTrial(trial);
          // These results were enough, and later ones do not count.
          if (signal.aborted) return;
        }
        const added = this.#beginSeeds();
        if (this.#order.missing === 0) return;
        await this.#fillQueue(added);
        this.#lookAtWorkers();
        await this.#pause();
      }
      for (const trial of this.#order.rest()) onTrial(trial);
    } finally {
      stopListening();
      this.#player.end();
      await this.#removeQueue();
    }
  }

  /** Takes the reports and results of workers. Returns a function that ends it. */
  #listen(): () => void {
    const { nats } = this.#client;
    const subscriptions = [
      nats.subscribe(subjectOf(this.#lab, 'worker'), { callback: (_, message) => this.#handleReport(message) }),
      nats.subscribe(subjectOf(this.#lab, 'trial'), { callback: (_, message) => this.#handleTrial(message) }),
    ];
    const stopEvents = this.#client.onEvent(({ what }) => {
      if (what === 'disconnected') {
        this.#connection.abort();
        this.#connection = new AbortController();
      } else if (what === 'reconnected') {
        this.#register.forgiveSilence(performance.now());
        this.#comparedAt = undefined;
        this.#tell();
      }
    });
    const tell = () => this.#tell();
    this.#options.signal.addEventListener('abort', tell);
    return () => {
      for (const subscription of subscriptions) subscription.unsubscribe();
      stopEvents();
      this.#options.signal.removeEventListener('abort', tell);
    };
  }

  #handleReport(message: Msg): void {
    // A worker must not make this lab publish where the worker may not.
    if (!isInbox(message.reply)) return;
    // An empty message only asks whether this lab is there.
    if (message.data.length === 0) message.respond();
    else message.respond(this.#answer(message.json<WorkerReport | LayerRequest>()));
  }

  #answer(request: WorkerReport | LayerRequest): string | Uint8Array {
    if ('layer' in request)
      return answerLayerRequest(request, this.#modules, this.#client.nats.info?.max_payload ?? 1 << 20);
    return JSON.stringify(this.#register.handleReport(request, performance.now()));
  }

  #handleTrial(message: Msg): void {
    if (!isInbox(message.reply)) return;
    const bytes = this.#parts.add(message.headers, message.data);
    if (bytes !== undefined) {
      this.#order.add(deserialize(gunzipSync(bytes)) as Trial);
      this.#tell();
    }
    message.respond();
  }

  /** Takes more seeds, so that no worker has to wait for this machine. */
  #beginSeeds(): number[] {
    const begun: number[] = [];
    const enough = Math.max(queuedMin, queuedPerCore * this.#register.cores);
    while (this.#order.missing < enough) {
      const { value, done } = this.#remaining.next();
      if (done) break;
      this.#order.begin(value);
      begun.push(value);
    }
    return begun;
  }

  /** Puts new seeds into the queue. From time to time, and after every trouble, restores whatever is missing there. */
  async #fillQueue(added: readonly number[]): Promise<void> {
    const now = performance.now();
    const isComparing = this.#comparedAt === undefined || now - this.#comparedAt > comparisonMs;
    // Until it is known to be complete again.
    const comparedAt = isComparing ? now : this.#comparedAt;
    this.#comparedAt = undefined;
    if (!this.#client.isConnected) return;
    const { signal } = this.#connection;
    try {
      await unlessAborted(signal, isComparing ? this.#restoreQueue() : this.#queue.addSeeds(added));
      if (signal.aborted) return;
      this.#comparedAt = comparedAt;
      this.#hasQueue = true;
    } catch (error) {
      // A queue that was there once can be there again, whatever has happened to NATS.
      if (!this.#hasQueue) throw error;
      const trouble = explainNatsError(error, this.#client.nats, 'filling the queue');
      const text = trouble instanceof Error ? trouble.message : String(trouble);
      if (text !== this.#trouble) this.#options.onNotice(`${text}; retrying`);
      this.#trouble = text;
    }
  }

  async #restoreQueue(): Promise<void> {
    const { job, packed } = this.#work;
    const description = `Troupe's lab of ${hostname()}: ${job.script.story.name}`;
    const restore = async () => {
      if (this.#options.signal.aborted) return;
      await this.#queue.create(description, this.#redeliverMs, packed.length);
      await this.#queue.restore(packed, this.#order.missingSeeds);
    };
    // NATS may give a new stream or consumer to a server that is down. The others then elect a leader for it.
    if (this.#hasQueue) await restore();
    else await retryWhileElecting(this.#client.nats, 'queueing seeds', restore, { isOpen: true });
    this.#abandoned.check().catch(() => {});
  }

  /** @throws HostsError if no worker can repeat the runs */
  #lookAtWorkers(): void {
    const now = performance.now();
    if (this.#client.isConnected) this.#register.removeSilent(now);
    const { hasCandidate, hasRejectedAll } = this.#register;
    if (hasCandidate) {
      this.#workedAt = now;
      this.#hasHinted = false;
    }
    const { nats, onNotice, patienceMs = defaultPatienceMs } = this.#options;
    const servers = nats.servers.join(',').replace(/\/\/[^/@,]*@/g, '//');
    const start = `troupe lab worker --nats ${servers}`;
    if (hasRejectedAll && now - this.#workedAt > patienceMs) {
      const fix = `fix a rejected worker as described above, or start another one with  ${start}`;
      throw new HostsError('differs', 'this lab', 'has no worker that can repeat its runs', fix);
    }
    if (hasRejectedAll || this.#hasHinted || now - this.#workedAt < noWorkerMs) return;
    this.#hasHinted = true;
    onNotice(`no workers yet: start one on any machine with  ${start}`);
  }

  async #removeQueue(): Promise<void> {
    try {
      if (!this.#client.isConnected) throw new Error('NATS is unreachable');
      await this.#queue.remove();
    } catch {
      const stream = streamOf(this.#lab);
      this.#options.onNotice(`the queue ${stream} is still in NATS: the next lab or worker will remove it`);
    }
  }

  #tell(): void {
    this.#hasNews = true;
    this.#wake();
  }

  /** Waits until something happens, or for one tick. */
  async #pause(): Promise<void> {
    if (this.#hasNews) return;
    await new Promise<void>((resolve) => {
      const timeout = setTimeout(resolve, tickMs);
      this.#wake = () => {
        clearTimeout(timeout);
        resolve();
      };
    });
  }
}
