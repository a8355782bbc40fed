/** How the admissions are changed among three servers. */

import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { type Admissions, type Decision, laterOf } from './admissions.ts';
import { AdmissionsBucket } from './admissions-bucket.ts';
import type { LocalServer } from './local-server.ts';
import type { ServerConnections } from './server-connections.ts';
import type { ServerFolder } from './server-folder.ts';
import { askPeer, type SharedState } from './server-peers.ts';

/** One of the three servers. */
export interface SharingOptions {
  readonly folder: ServerFolder;
  /** The address at which other machines reach it. */
  readonly address: string;
  readonly local: LocalServer;
  readonly connections: ServerConnections;
}

/** How long a change waits for a second server, and the pause between two attempts, in ms. */
const secondServerMaxMs = 20_000;
const retryMs = 500;

/** The admissions of three servers, as one of them changes and follows them. */
export class SharedAdmissions {
  readonly #options: SharingOptions;
  #bucket: AdmissionsBucket | undefined;

  constructor(options: SharingOptions) {
    this.#options = options;
  }

  /**
   * Changes the admissions. When this returns they are in force on all servers that answer, and on the disks of at least
   * two. The bucket may have lost a change, but any two servers have every one that was confirmed.
   *
   * @throws HostsError, DataError, NatsConnectionError
   */
  async change<Result extends Decision>(decide: (latest: Admissions) => Result): Promise<Result> {
    const { local, connections } = this.#options;
    await connections.open();
    const { admissions: ofPeer } = await this.#askAnyPeer<SharedState>('state');
    const result = await (await this.#openBucket()).change(laterOf(local.admissions, ofPeer), decide);
    const { admissions } = result;
    try {
      // The others come first: a server that has been revoked loses its route with the reload here.
      if (admissions.changes !== ofPeer.changes) await this.#askAnyPeer('apply', JSON.stringify(admissions));
    } finally {
      await local.apply(admissions);
    }
    return result;
  }

  /** Returns later admissions from the bucket, or puts those of this server there. @throws HostsError */
  async exchangeWithBucket(): Promise<Admissions> {
    const bucket = await this.#openBucket();
    return (await bucket.change(this.#options.local.admissions, (admissions) => ({ admissions }))).admissions;
  }

  /** Returns the error for what cannot be done while this server is alone. */
  noMajorityError(): HostsError {
    const { folder, address, connections } = this.#options;
    const restore = `troupe up --serve-nats ${shellQuote(address)} --restore ${shellQuote(dirname(folder.path))}`;
    const others = connections.others.map(({ host }) => host);
    const fix = `start ${others.join(' or ')}; if they are gone for good, stop this host and run: ${restore}`;
    return new HostsError('nats', 'NATS', 'needs two of its three servers', fix);
  }

  /** Asks both peers until one of them answers. For a change, it waits for the other too. @throws HostsError */
  async #askAnyPeer<Answer>(request: 'state' | 'apply', text?: string): Promise<Answer> {
    const { connections } = this.#options;
    const nats = await connections.peers();
    for (const until = performance.now() + secondServerMaxMs; performance.now() < until && !connections.isClosed;) {
      const answers = connections.others.map(async ({ host }) => {
        return (await askPeer<Answer>(nats, host, request, text)) ?? Promise.reject();
      });
      if (request === 'apply') await Promise.allSettled(answers);
      const answer = await Promise.any(answers).catch(() => undefined);
      if (answer !== undefined) return answer;
      await sleep(retryMs);
    }
    throw this.noMajorityError();
  }

  async #openBucket(): Promise<AdmissionsBucket> {
    const nats = await this.#options.connections.peers();
    this.#bucket ??= new AdmissionsBucket(nats);
    return this.#bucket;
  }
}
