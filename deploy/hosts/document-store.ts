/** The store of a cluster's document in NATS. A change succeeds only against the latest revision. */

import { sleep } from '../../engine/event-loop/clock.ts';
import { limitPayload, payloadLimitOf } from '../../engine/nats/payload-limit.ts';
import type { ClusterBuckets } from '../nats/bucket-store.ts';
import { clusterNotFound, documentKey } from '../nats/cluster-buckets.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { undefinedIfNotFound } from '../nats/kv-bucket.ts';
import { retryWhileElecting } from '../nats/leader-election.ts';
import { type ClusterDocument, changesOf } from './cluster-document.ts';

/** The document at one revision. */
export interface DocumentVersion {
  readonly document: ClusterDocument;
  /** NATS's revision number; it grows with each change. */
  readonly revision: number;
}

/** How often a change is retried when others change the document too. In each round at least one of them succeeds. */
const attemptsMax = 1000;
/** The longest delay between two attempts, in ms. It is random, so that colliding writers separate. */
const retryDelayMaxMs = 25;

/** How many changes in a row NATS may leave unanswered. */
const unansweredMax = 3;

/** A cluster's document in NATS. */
export class DocumentStore {
  readonly #buckets: ClusterBuckets;
  #latest: ClusterDocument | undefined;

  constructor(buckets: ClusterBuckets) {
    this.#buckets = buckets;
  }

  /** The document that was read or written last, for the case that NATS loses it. */
  get latest(): ClusterDocument | undefined {
    return this.#latest;
  }

  /** Reads the document; undefined where there is none. @throws HostsError where NATS does not answer */
  async find(): Promise<DocumentVersion | undefined> {
    const { placement, store, cluster } = this.#buckets;
    const read = () => placement.get(documentKey).catch(undefinedIfNotFound);
    const activity = `reading the document of cluster ${cluster}`;
    const entry = await retryWhileElecting(store.connection, activity, read, { isOpen: true, clock: store.clock });
    if (entry === undefined) return undefined;
    const document = JSON.parse(entry.value) as ClusterDocument;
    this.#keep(document);
    return { document, revision: entry.revision };
  }

  /** Returns whether there is a document. `latest` stays as it is. @throws HostsError where NATS does not answer */
  async exists(): Promise<boolean> {
    const { latest } = this;
    const found = await this.find();
    this.#latest = latest;
    return found !== undefined;
  }

  /** Reads the document. @throws HostsError where there is none, or NATS does not answer */
  async read(): Promise<DocumentVersion> {
    const version = await this.find();
    if (version === undefined) throw clusterNotFound(this.#buckets.store.connection, this.#buckets.cluster);
    return version;
  }

  /** Writes the first document; undefined when another host has written one. @throws HostsError */
  async create(document: ClusterDocument): Promise<DocumentVersion | undefined> {
    try {
      return await this.#write(document, 0, (text) => this.#buckets.placement.create(documentKey, text));
    } catch (error) {
      // The write may have succeeded all the same. The caller sees whose document it is when it changes it.
      if (isUnanswered(error) && (await this.exists())) return undefined;
      throw error;
    }
  }

  /** Replaces the document of a revision; undefined when that is not the latest any more. @throws HostsError */
  async replace(document: ClusterDocument, revision: number): Promise<DocumentVersion | undefined> {
    return this.#write(document, revision, (text) => this.#buckets.placement.replace(documentKey, text, revision));
  }

  /**
   * Changes the document, and retries while others are faster. `change` gets the latest document; what it throws is
   * thrown. It returns the same document to change nothing. It may see a document that already has its change, where
   * NATS did not confirm the write.
   */
  async change(
    change: (document: ClusterDocument) => ClusterDocument | Promise<ClusterDocument>,
  ): Promise<DocumentVersion> {
    const { store, cluster } = this.#buckets;
    let unanswered = 0;
    for (let attempts = 0; attempts < attemptsMax; attempts++) {
      const before = await this.read();
      const document = await change(before.document);
      if (document === before.document) return before;
      try {
        const after = await this.replace(document, before.revision);
        if (after !== undefined) return after;
      } catch (error) {
        // The write may have succeeded all the same, so the next attempt reads the document again.
        if (!isUnanswered(error) || ++unanswered >= unansweredMax) throw error;
      }
      await sleep(store.clock, store.random() * retryDelayMaxMs);
    }
    throw new HostsError('nats', `cluster ${cluster}`, 'keeps being changed by other hosts', 'try again');
  }

  #keep(document: ClusterDocument): void {
    this.#latest = document;
    if (document.payloadMax !== undefined) limitPayload(this.#buckets.store.connection, document.payloadMax);
  }

  /** Writes a document with the next count of changes. That of Troupe 0.1 was NATS's own revision. */
  async #write(
    changed: ClusterDocument,
    revision: number,
    write: (text: string) => Promise<number | undefined>,
  ): Promise<DocumentVersion | undefined> {
    const { connection, clock } = this.#buckets.store;
    const payloadMax = Math.min(changed.payloadMax ?? Number.POSITIVE_INFINITY, payloadLimitOf(connection));
    const document = { ...changed, payloadMax, changes: Math.max(changesOf(changed), revision) + 1 };
    const tryWrite = () => write(JSON.stringify(document));
    const activity = `writing the document of cluster ${this.#buckets.cluster}`;
    const written = await retryWhileElecting(connection, activity, tryWrite, { isWrite: true, isOpen: true, clock });
    if (written === undefined) return undefined;
    this.#keep(document);
    return { document, revision: written };
  }
}

function isUnanswered(error: unknown): boolean {
  return error instanceof HostsError && error.cause instanceof Error && error.cause.name === 'TimeoutError';
}
