/** A worker's part in one lab: it reports, gets the job, plays seeds and delivers their results. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { serialize } from 'node:v8';
import { gzipSync } from 'node:zlib';
import type { JetStreamManager } from '@nats-io/jetstream';
import type { NatsConnection } from 'nats';
import { InputError, type Mistake } from '../../../protocol/text/input-error.ts';
import { findImageProblem } from '../../../runtimes/linux/modules.ts';
import { verdictOf } from '../../../story/verdict.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { TrialJob } from '../trial/worker.ts';
import { lostTrial } from '../trial/worker-process.ts';
import { unpackJob } from './job-files.ts';
import { fetchImages } from './job-layers.ts';
import { type ReportReply, subjectOf, type WorkerReport } from './lab-messages.ts';
import { LabQueue, type QueuedSeed } from './lab-queue.ts';
import { splitBytes } from './message-parts.ts';
import type { SeedPlayer } from './seed-player.ts';
import { proofOf, type TrialProof } from './trial-proof.ts';
import { unlessAborted } from './unless-aborted.ts';
import type { WorkerCounts } from './worker-counts.ts';

/** The interval between reports until the lab has admitted this worker. */
const askMs = 250;
/** The interval afterwards. */
const reportMs = 2_000;
/** Timeout for a reply of the lab, in ms. */
const replyMs = 2_000;
/** The same for a part of a layer, which is large. */
const layerPartMs = 30_000;
/** ms between two attempts to deliver a result. */
const retryMs = 500;
/** A seed whose process has ended is played again, until it was handed out this often. */
const lossesMax = 3;
/** A seed that was handed out this often ends the workers themselves, and is not played again. */
const deliveriesMax = 10;
/** A proof that could not be played this often will never be. At first the job may still be on its way to NATS. */
const proofsMax = 100;

/** What a worker needs to join a lab. */
export interface JoinContext {
  readonly connection: NatsConnection;
  readonly manager: JetStreamManager;
  readonly report: WorkerReport;
  readonly makePlayer: () => SeedPlayer;
  /** The folder for the files of all labs. */
  readonly folder: string;
  /** Called with each sentence for people. */
  readonly onNotice: (text: string) => void;
  /** Fires when the worker ends. */
  readonly signal: AbortSignal;
  readonly counts: WorkerCounts;
}

/** A lab that this worker knows. */
export class JoinedLab {
  readonly #lab: string;
  readonly #context: JoinContext;
  readonly #queue: LabQueue;
  readonly #folder: string;
  readonly #ended = new AbortController();
  /** Fires when the lab or the worker ends. */
  readonly signal: AbortSignal;
  #job: TrialJob | undefined;
  #reply: ReportReply | undefined;
  #proof: TrialProof | undefined;
  #isProving = false;
  #failedProofs = 0;
  /** Why this machine cannot run the lab's programs. */
  #problem: Mistake | undefined;
  #played = 0;
  readonly #deliveries = new Set<Promise<void>>();

  constructor(lab: string, context: JoinContext) {
    this.#lab = lab;
    this.#context = context;
    this.#folder = join(context.folder, lab);
    this.#queue = new LabQueue(context.connection, context.manager, lab);
    this.signal = AbortSignal.any([this.#ended.signal, context.signal]);
  }

  /** Whether this worker may play its seeds. */
  get isOpen(): boolean {
    return this.#reply?.is === 'admitted' && this.#problem === undefined && !this.signal.aborted;
  }

  get isRefused(): boolean {
    return this.#reply?.is === 'refused';
  }

  /** Reports to the lab until it ends or refuses this worker. */
  async follow(): Promise<void> {
    while (!this.signal.aborted && !this.isRefused) {
      // While the lab or NATS is away, this worker goes on with what it has.
      await this.#report().catch((error: unknown) => this.#noteProblem(error));
      const ms = this.isOpen ? reportMs : askMs;
      await sleep(ms, undefined, { signal: this.signal }).catch(() => {});
    }
  }

  /** Returns the next seed; undefined where there is none within `waitMs`, or the lab ends. */
  async next(waitMs: number): Promise<QueuedSeed | undefined> {
    if (this.#reply?.is !== 'admitted') return undefined;
    const found = this.#queue.next(this.#reply.consumer, waitMs);
    const queued = await unlessAborted(this.signal, found);
    // A seed that comes later is not kept from other workers.
    if (this.signal.aborted) found.then((late) => late?.giveBack()).catch(() => {});
    return this.signal.aborted ? undefined : queued;
  }

  /** Plays a seed. Its result is delivered while the next one is played. */
  async play(queued: QueuedSeed, player: SeedPlayer): Promise<void> {
    if (!this.isOpen || this.#job === undefined || this.#reply?.is !== 'admitted') return queued.giveBack();
    const renewal = setInterval(() => queued.renew(), this.#reply.redeliverMs / 3);
    const trial = await this.#playQueued(this.#job, queued, player).catch((error: unknown) => this.#noteProblem(error));
    const delivery = (trial === undefined ? Promise.resolve(false) : this.#deliver(trial)).then((isDelivered) => {
      clearInterval(renewal);
      if (isDelivered) queued.confirm();
      else queued.giveBack();
      this.#deliveries.delete(delivery);
    });
    this.#deliveries.add(delivery);
  }

  /** Ends the part in a lab that has ended. */
  end(): void {
    this.#ended.abort();
    if (this.#job === undefined) return;
    rmSync(this.#folder, { recursive: true, force: true });
    if (this.#reply?.is === 'admitted') {
      const seeds = this.#played === 1 ? '1 seed' : `${this.#played} seeds`;
      this.#context.onNotice(`${this.#name(this.#reply.host)} has finished; this worker ran ${seeds}`);
    }
  }

  /** Leaves a lab that goes on, once all results are delivered or given back. */
  async leave(): Promise<void> {
    await Promise.all(this.#deliveries);
    if (this.#reply?.is !== 'admitted') return;
    await this.#send({ ...this.#context.report, isLeaving: true }).catch(() => {});
  }

  async #report(): Promise<void> {
    const reply = await this.#send({
      ...this.#context.report,
      ...(this.#proof !== undefined && { proof: this.#proof }),
      ...(this.#problem !== undefined && { problem: this.#problem }),
    });
    const isFirst = this.#reply?.is !== reply.is;
    if (reply.is === 'refused') {
      this.#context.onNotice(`lab ${this.#lab} rejected this worker: it ${reply.what}\n    fix: ${reply.fix}`);
    }
    if (reply.is === 'admitted') this.#job ??= await this.#fetchJob();
    if (reply.is === 'admitted' && isFirst) this.#context.onNotice(`running ${this.#name(reply.host)}`);
    this.#reply = reply;
    // The reports go on meanwhile, so the lab knows that it has a worker to wait for.
    if (reply.is === 'proof wanted' && (this.#proof ?? this.#problem) === undefined && !this.#isProving)
      void this.#prove(reply.seed);
  }

  async #prove(seed: number): Promise<void> {
    this.#isProving = true;
    const player = this.#context.makePlayer();
    try {
      this.#job ??= await this.#fetchJob();
      this.signal.throwIfAborted();
      const trial = await this.#playAndStop(this.#job, seed, player);
      if (!this.signal.aborted) this.#proof = proofOf(trial);
    } catch (error) {
      this.#noteProblem(error);
      if (++this.#failedProofs >= proofsMax) this.#problem ??= { file: 'the story', what: (error as Error).message };
    } finally {
      player.end();
      this.#isProving = false;
    }
  }

  /** Keeps what the lab has to be told. Any other error, such as one of NATS, may be gone at the next attempt. */
  #noteProblem(error: unknown): undefined {
    if (error instanceof InputError) this.#problem ??= error.mistakes[0];
  }

  async #fetchJob(): Promise<TrialJob> {
    const { connection, onNotice } = this.#context;
    const { job, images } = unpackJob(await this.#queue.readJob(), this.#folder);
    const problem = findImageProblem(job.script.story.cluster?.addons);
    if (problem !== undefined) throw new InputError([problem]);
    await fetchImages(images, this.#folder, async (request) => {
      this.signal.throwIfAborted();
      if (request.offset === 0) onNotice(`fetching the layer ${request.layer}`);
      const subject = subjectOf(this.#lab, 'worker');
      return (await connection.request(subject, JSON.stringify(request), { timeout: layerPartMs })).data;
    }).catch((error: unknown) => {
      if (!this.signal.aborted) onNotice(`cannot fetch the images of lab ${this.#lab}: ${(error as Error).message}`);
      throw error;
    });
    return job;
  }

  async #send(report: WorkerReport): Promise<ReportReply> {
    const subject = subjectOf(this.#lab, 'worker');
    const reply = await this.#context.connection.request(subject, JSON.stringify(report), { timeout: replyMs });
    return reply.json<ReportReply>();
  }

  /** Plays a seed. Returns undefined where another worker has to play it. */
  async #playQueued(job: TrialJob, { seed, deliveries }: QueuedSeed, player: SeedPlayer): Promise<Trial | undefined> {
    if (deliveries > deliveriesMax) return lostTrial(seed, `on each of ${deliveriesMax} workers`);
    const { counts } = this.#context;
    counts.running++;
    const trial = await this.#playAndStop(job, seed, player).finally(() => counts.running--);
    if (this.signal.aborted) return undefined;
    // Only a trial that was lost with its process has no coverage. Another machine may have more memory.
    const isLost = trial.coverage === undefined && job.soughtFailure === undefined;
    counts.ended[isLost ? 'lost' : verdictOf(trial)]++;
    return isLost && deliveries < lossesMax ? undefined : trial;
  }

  /** Plays a seed, and ends the player when the lab or the worker ends. */
  async #playAndStop(job: TrialJob, seed: number, player: SeedPlayer): Promise<Trial> {
    const end = () => player.end();
    this.signal.addEventListener('abort', end);
    return player.play(job, seed).finally(() => this.signal.removeEventListener('abort', end));
  }

  /** Sends a result until the lab confirms it. Returns false where the lab or this worker has ended before. */
  async #deliver(trial: Trial): Promise<boolean> {
    const { connection, report } = this.#context;
    const bytes = gzipSync(serialize(trial));
    const parts = splitBytes(`${report.id}-${trial.seed}`, bytes, connection.info?.max_payload ?? 1 << 20);
    for (;;) {
      try {
        for (const part of parts) {
          const options = { headers: part.headers, timeout: replyMs };
          await connection.request(subjectOf(this.#lab, 'trial'), part.bytes, options);
        }
        this.#played += 1;
        return true;
      } catch {
        if (this.signal.aborted) return false;
        await sleep(retryMs);
      }
    }
  }

  #name(host: string): string {
    return `"${this.#job?.script.story.name}" of ${host}`;
  }
}
