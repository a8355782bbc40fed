/**
 * Restarts a served NATS that has stopped storing. After one failed write, as on a full disk, NATS closes the stream or
 * disables JetStream until its next start, and 2.9.10 hangs while it calls itself healthy. If a restart does not help,
 * the store is damaged, as after a power cut, and the server gets an empty one.
 */

import { randomBytes } from 'node:crypto';
import { rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errors, type NatsConnection } from 'nats';
import { isFullDiskError } from '../../engine/disk/file-operations.ts';

/** The server's `/healthz` and `/jsz`, for a user of the system account. */
export const healthSubjects = ['$SYS.REQ.SERVER.PING.HEALTHZ', '$SYS.REQ.SERVER.PING.JSZ'] as const;
/** A problem counts once this many checks in a row have found it: a stream that is being created looks broken, too. */
const failureThreshold = 3;
/** So a server counts as hung after about as long as a lease is valid. In ms. */
const timeoutMs = 5_000;
/** The interval between two checks, in ms. */
export const checkEveryMs = 1_000;
/** After a restart that did not help, the next one waits for this many checks, and then twice as many each time. */
const backoffChecks = 30;
/** A restart needs this much free space. */
const probeBytes = 1024 * 1024;

/** The server that is watched. */
export interface WatchedServer {
  /** Returns what is wrong with the server; undefined if it is healthy. @throws if that cannot be told now */
  findProblem(): Promise<string | undefined>;
  /** Returns why its folder cannot be written; undefined if it can. */
  findDiskProblem(): Promise<string | undefined>;
  /** Returns whether the hosts have no other server. */
  isAlone(): boolean;
  restart(): Promise<void>;
  /** Restarts it with an empty store, and says why. */
  rebuild(reason: string): Promise<void>;
  warn(line: string): void;
}

/** Decides when to restart a server. */
export class StoreWatch {
  readonly #server: WatchedServer;
  #problem: string | undefined;
  #failures = 0;
  /** The restarts for this problem, and the checks to skip before the next one. */
  #backoff = { restarts: 0, checks: 0 };
  #warning: string | undefined;

  constructor(server: WatchedServer) {
    this.#server = server;
  }

  /** Checks the server once. @throws what `findProblem` throws */
  async check(): Promise<void> {
    const problem = await this.#server.findProblem();
    this.#failures = problem === this.#problem ? this.#failures + 1 : 1;
    this.#problem = problem;
    if (problem === undefined && this.#warning !== undefined) {
      this.#server.warn('nats-server is storing data again');
      this.#warning = undefined;
    }
    const isLasting = problem !== undefined && this.#failures >= failureThreshold;
    const ofDisk = isLasting ? await this.#server.findDiskProblem() : undefined;
    const effect = this.#server.isAlone() ? 'which cuts the hosts off from each other' : 'so the other two are needed';
    if (ofDisk !== undefined) this.#warnOnce(`nats-server cannot store data, ${effect}: ${ofDisk}`);
    if (!isLasting || ofDisk !== undefined) this.#backoff = { restarts: 0, checks: 0 };
    else if (this.#backoff.checks-- <= 0) {
      const { restarts } = this.#backoff;
      this.#backoff = { restarts: restarts + 1, checks: backoffChecks * 2 ** restarts };
      this.#warning = `restarting nats-server: ${problem}`;
      if (restarts > 0) return this.#server.rebuild(`a restart has not repaired nats-server (${problem})`);
      this.#server.warn(this.#warning);
      await this.#server.restart();
    }
  }

  #warnOnce(warning: string): void {
    if (warning !== this.#warning) this.#server.warn(warning);
    this.#warning = warning;
  }
}

/** Asks a server for its health, as `WatchedServer.findProblem` does. */
export async function findServerProblem(connection: NatsConnection): Promise<string | undefined> {
  const [health, streams] = healthSubjects;
  const askedAt = performance.now();
  const ask = (subject: string, options: object) =>
    connection.request(subject, JSON.stringify(options), { timeout: timeoutMs });
  try {
    // The state of the streams does not come if one of them hangs.
    const [answer] = await Promise.all([
      ask(health, { details: true }),
      ask(streams, { accounts: true, streams: true }),
    ]);
    // NATS 2.9 has no details, and names only the first problem.
    const { data } = answer.json<{ data: { error?: string; errors?: { error: string }[] } }>();
    return data.error ?? data.errors?.map(({ error }) => error).join('; ');
  } catch (error) {
    // A timer that is late shows that this process has stalled, and the answer may be waiting in its socket.
    if (!(error instanceof errors.TimeoutError) || performance.now() - askedAt > 1.2 * timeoutMs) throw error;
    return 'JetStream does not answer';
  }
}

/** Returns whether a folder has no space left. It writes to it only if the file system says so. */
export async function isDiskFull(folder: string): Promise<boolean> {
  const space = await statfs(folder).catch(() => undefined);
  return (
    space !== undefined && space.bavail * space.bsize < probeBytes && (await findDiskProblem(folder)) !== undefined
  );
}

/** Tries to write to a folder, as `WatchedServer.findDiskProblem` does. */
export async function findDiskProblem(folder: string): Promise<string | undefined> {
  const path = join(folder, 'probe.new');
  try {
    // Random bytes take their space also on a file system that compresses.
    await writeFile(path, randomBytes(probeBytes), { flush: true });
    return undefined;
  } catch (error) {
    return isFullDiskError(error as Error)
      ? `the disk of ${folder} is full; free up some space`
      : (error as Error).message;
  } finally {
    await rm(path, { force: true }).catch(() => {});
  }
}
