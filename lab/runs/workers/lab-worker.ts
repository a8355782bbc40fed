/** A worker: it looks for labs on its NATS servers, and plays their seeds on all cores of its machine. */

import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JetStreamManager } from '@nats-io/jetstream';
import type { HostProcess } from '../../../deploy/hosts/cluster-document.ts';
import { hasEnded, thisProcess } from '../../../deploy/hosts/this-process.ts';
import { jetStreamManager } from '../../../deploy/nats/kv-bucket.ts';
import { retryWhileElecting } from '../../../deploy/nats/leader-election.ts';
import { explainNatsError } from '../../../deploy/nats/nats-error.ts';
import type { NatsClient } from '../../../engine/nats/nats-client.ts';
import { currentFingerprint } from '../../../engine/process/code-version.ts';
import { version } from '../../../engine/process/version.ts';
import { WorkerProcess } from '../trial/worker-process.ts';
import { AbandonedLabs } from './abandoned-labs.ts';
import { type JoinContext, JoinedLab } from './joined-lab.ts';
import { messageFormat, thisPlatform, type WorkerReport } from './lab-messages.ts';
import { labsOn, type QueuedSeed } from './lab-queue.ts';
import type { SeedPlayer } from './seed-player.ts';
import { WorkerCounts } from './worker-counts.ts';

/** Options of a worker. */
export interface LabWorkerOptions {
  /** Its name for people. */
  readonly name: string;
  /** The number of seeds that it plays at a time. */
  readonly cores: number;
  /** It gives back what it plays, and ends. */
  readonly signal: AbortSignal;
  /** Called with each sentence for people. */
  readonly onNotice: (text: string) => void;
  /** It ends after so many ms without a lab; by default it waits forever. */
  readonly idleMaxMs?: number | undefined;
  /** Counts what it plays. */
  readonly counts?: WorkerCounts;
  /** What it reports otherwise than this process would. */
  readonly report?: Partial<WorkerReport>;
  readonly makePlayer?: () => SeedPlayer;
  /** As `abandonedMs`. */
  readonly abandonedMs?: number;
}

/** ms between two looks for new labs. */
const lookMs = 1_000;
/** ms between two checks for abandoned labs. */
const checkMs = 10_000;
/** How long a request for a seed waits in the server, in ms. */
const seedWaitMs = 1_000;
/** ms until NATS is asked again after an error. */
const retryMs = 500;

/** Plays the seeds of all labs until the signal comes, or there was no lab for long. @throws HostsError */
export async function runLabWorker(client: NatsClient, options: LabWorkerOptions): Promise<void> {
  removeLeftFolders();
  const folder = createWorkerFolder();
  try {
    const manager = await retryWhileElecting(client.nats, 'looking for labs', () => jetStreamManager(client.nats));
    await new LabWorker(client, manager, folder, options).run();
  } catch (error) {
    throw explainNatsError(error, client.nats, 'looking for labs');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A worker with its labs. */
class LabWorker {
  readonly #client: NatsClient;
  readonly #manager: JetStreamManager;
  readonly #options: LabWorkerOptions;
  readonly #abandoned: AbandonedLabs;
  readonly #context: JoinContext;
  readonly #stop = new AbortController();
  readonly #labs = new Map<string, JoinedLab>();
  /** Counts the requests for seeds, so that all labs have their turn. */
  #turn = 0;

  constructor(client: NatsClient, manager: JetStreamManager, folder: string, options: LabWorkerOptions) {
    this.#client = client;
    this.#manager = manager;
    this.#options = options;
    this.#abandoned = new AbandonedLabs(client.nats, manager, options.abandonedMs);
    this.#context = {
      connection: client.nats,
      manager,
      report: {
        format: messageFormat,
        id: randomBytes(6).toString('hex'),
        name: options.name,
        cores: options.cores,
        code: { version: version(), fingerprint: currentFingerprint('lab') },
        platform: thisPlatform(),
        ...options.report,
      },
      makePlayer: options.makePlayer ?? (() => new WorkerProcess()),
      folder,
      onNotice: options.onNotice,
      counts: options.counts ?? new WorkerCounts(),
      signal: AbortSignal.any([options.signal, this.#stop.signal]),
    };
  }

  async run(): Promise<void> {
    const slots = Array.from({ length: this.#options.cores }, () => this.#playSeeds());
    await Promise.all([this.#followLabs(), ...slots]);
    await Promise.all([...this.#labs.values()].map((lab) => lab.leave()));
  }

  /** Joins new labs, and ends the part in those that are gone. */
  async #followLabs(): Promise<void> {
    const { signal } = this.#context;
    let busyAt = performance.now();
    let checkedAt = performance.now();
    while (!signal.aborted) {
      if (this.#client.isConnected) await this.#updateLabs().catch(() => {});
      const now = performance.now();
      if ([...this.#labs.values()].some((lab) => !lab.isRefused)) busyAt = now;
      if (now - busyAt > (this.#options.idleMaxMs ?? Number.POSITIVE_INFINITY)) this.#stop.abort();
      if (now - checkedAt > Math.min(checkMs, this.#options.abandonedMs ?? checkMs)) {
        checkedAt = now;
        void this.#abandoned.check().catch(() => {});
      }
      await sleep(lookMs, undefined, { signal }).catch(() => {});
    }
  }

  async #updateLabs(): Promise<void> {
    const present = new Set(await labsOn(this.#manager));
    for (const [id, lab] of this.#labs) {
      if (present.has(id)) continue;
      this.#labs.delete(id);
      lab.end();
    }
    for (const id of present) {
      if (this.#labs.has(id)) continue;
      const lab = new JoinedLab(id, this.#context);
      this.#labs.set(id, lab);
      void lab.follow();
    }
  }

  /** Plays one seed after the other. */
  async #playSeeds(): Promise<void> {
    const { signal, makePlayer } = this.#context;
    let player = makePlayer();
    while (!signal.aborted) {
      const found = await this.#nextSeed().catch(() => undefined);
      if (found === undefined) await sleep(retryMs, undefined, { signal }).catch(() => {});
      else {
        const [lab, queued] = found;
        await lab.play(queued, player);
        if (lab.signal.aborted) {
          player.end();
          player = makePlayer();
        }
      }
    }
    player.end();
  }

  /** Returns a seed of the next lab that has one. */
  async #nextSeed(): Promise<[JoinedLab, QueuedSeed] | undefined> {
    const open = [...this.#labs.values()].filter(({ isOpen }) => isOpen);
    const first = this.#turn++ % Math.max(1, open.length);
    const labs = [...open.slice(first), ...open.slice(0, first)];
    for (const [i, lab] of labs.entries()) {
      // Only the last one is waited for.
      const queued = await lab.next(i === labs.length - 1 ? seedWaitMs : 0);
      if (queued !== undefined) return [lab, queued];
    }
    return undefined;
  }
}

const prefix = 'troupe-worker-';
/** A file that names the process of a folder. */
const ownerFile = 'process.json';

/** Creates the folder of this process. */
function createWorkerFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  writeFileSync(join(folder, ownerFile), JSON.stringify(thisProcess()));
  return folder;
}

/** Removes the folders of workers that ran on this machine and have certainly ended. */
function removeLeftFolders(): void {
  for (const name of readdirSync(tmpdir()).filter((one) => one.startsWith(prefix))) {
    const folder = join(tmpdir(), name);
    if (isLeft(folder)) rmSync(folder, { recursive: true, force: true });
  }
}

function isLeft(folder: string): boolean {
  try {
    return hasEnded(JSON.parse(readFileSync(join(folder, ownerFile), 'utf8')) as HostProcess);
  } catch {
    // Another worker is just creating it, or it belongs to another user.
    return false;
  }
}
