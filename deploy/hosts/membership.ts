/** A host's membership in a cluster, from joining to leaving. */

import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import type { BucketEntry, BucketStore, ClusterBuckets } from '../nats/bucket-store.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { reportUnexpected } from '../nats/unexpected-errors.ts';
import {
  type EntryNews,
  findLostClaim,
  hostLostError,
  leaveHost,
  releaseHost,
  startMember,
  updateEntry,
} from './claims.ts';
import { clusterTimeOf } from './cluster-clock.ts';
import {
  type ClusterDocument,
  changesOf,
  type HostEntry,
  type HostProcess,
  nodesOfHost,
  specOf,
} from './cluster-document.ts';
import type { DocumentStore, DocumentVersion } from './document-store.ts';
import type { HostLease, LeaseObserver } from './host-lease.ts';
import { addKnown, type DocumentCopy, type JoinOptions, type JoinResult, joinCluster } from './join-cluster.ts';
import { LeaseStore } from './lease-store.ts';
import { restoresCluster } from './saved-document.ts';

/** Observes the lease of a host and the cluster's document. */
export interface MembershipObserver extends LeaseObserver {
  /** The document has changed: a host came, went, or got more. */
  changed(document: ClusterDocument): void;
}

/** The claim of a host, and whether it is certainly valid. */
export class Membership {
  readonly cluster: string;
  readonly host: string;
  /** The identity of this process, as it is in the document. */
  readonly process: HostProcess;
  readonly lease: HostLease;
  readonly clock: Clock;
  /** How many copies of the document NATS keeps. */
  readonly replicas: number;
  /**
   * The count of the document's changes when this process joined. It is higher than that of every process that joined
   * before, under any name, also where NATS has lost the cluster since.
   */
  readonly joinedAtChange: number;
  readonly #leases: LeaseStore;
  readonly #placement: DocumentStore;
  readonly #restoreStore: () => Promise<void>;
  readonly #copy: DocumentCopy | undefined;
  readonly #onLoss: JoinOptions['onLoss'];
  readonly #joined: HostEntry;
  readonly #reportRefresh: (error: unknown) => void;
  #version: DocumentVersion;
  #observer: MembershipObserver | undefined;

  private constructor(
    buckets: ClusterBuckets,
    { host, copy, onLoss, warn = () => {} }: JoinOptions,
    joinResult: JoinResult,
  ) {
    this.cluster = buckets.cluster;
    this.host = host;
    this.clock = buckets.store.clock;
    this.#copy = copy;
    this.#reportRefresh = reportUnexpected(warn, "reading or storing the cluster's document");
    this.#onLoss = onLoss;
    this.replicas = buckets.replicas;
    this.process = joinResult.process;
    this.lease = joinResult.lease;
    this.#leases = new LeaseStore(buckets);
    this.#placement = joinResult.documentStore;
    this.#restoreStore = joinResult.restoreStore;
    this.#version = joinResult.version;
    this.#joined = this.entry;
    this.joinedAtChange = changesOf(this.document);
    copy?.storeDocument(this.document);
  }

  /**
   * Joins a cluster: takes a lease, then the claim. Creates the cluster first where the options say so. The earlier
   * process of this host, and hosts that are taken over, must be gone. For one that may have just died, this waits
   * until its lease has expired.
   *
   * @throws HostsError; then nothing is claimed
   */
  static async join(store: BucketStore, options: JoinOptions): Promise<Membership> {
    const { cluster, host, copy, leaseMaxAgeMs } = options;
    const isRestoring = restoresCluster(copy?.readDocument(), host);
    const buckets = await store.open(cluster, {
      isFounding: options.initialCluster !== undefined || isRestoring,
      isRestoring,
      isHost: true,
      ...(leaseMaxAgeMs !== undefined && { leaseMaxAgeMs }),
    });
    return new Membership(buckets, options, await joinCluster(buckets, options));
  }

  /** Returns the document as it was read last. */
  get document(): ClusterDocument {
    return this.#version.document;
  }

  /** Returns this host's entry in the document. @throws HostsError when it has none any more */
  get entry(): HostEntry {
    const entry = this.document.hosts[this.host];
    if (entry === undefined) throw hostLostError(this.document, this.host);
    return entry;
  }

  /** Returns this host's nodes. */
  get nodes(): NodeConfig[] {
    return nodesOfHost(this.entry);
  }

  /** Returns the specification of the whole cluster, with the nodes of all hosts. */
  get spec(): ClusterSpec {
    return specOf(this.document);
  }

  /** Returns whether the claim of this host is certainly valid now. The check is cheap. */
  isCertainlyValid(): boolean {
    return this.lease.isCertainlyValid();
  }

  /**
   * Renews the lease from now on, and notifies the observer.
   *
   * @throws HostsError when the lease has expired meanwhile
   */
  async startRenewing(observer: MembershipObserver): Promise<void> {
    this.#observer = observer;
    await this.lease.startRenewing(observer, () => void this.#tryRefresh());
  }

  /** Returns the lease of another host's process, by default of its latest; undefined without one. @throws HostsError */
  async readLease(host: string, process = this.document.hosts[host]?.id): Promise<BucketEntry | undefined> {
    return process === undefined ? undefined : this.#leases.find(host, process);
  }

  /** Reads the document now. It is also read after each renewal. @throws HostsError */
  async refresh(): Promise<ClusterDocument> {
    const { document, host } = this;
    let version = await this.#placement.read();
    const isRestored = version.document.restoredFrom !== document.restoredFrom;
    if (isRestored) await this.#onLoss?.();
    // The copy of another host, or a backup of NATS, may be older than what this host knows.
    if (isRestored || changesOf(version.document) < changesOf(document))
      version = await this.#placement.change((latest) => addKnown(latest, document, host));
    this.#handleVersion(version);
    return this.document;
  }

  /**
   * Records that an etcd member of this host is about to start with these data. From then on it cannot start without
   * them. Call this when the member's folder is durable, and before it sends its first message.
   *
   * @throws HostsError
   */
  async startMember(index: number, data: string): Promise<void> {
    const { host, process } = this;
    this.#handleVersion(
      await this.#placement.change((to) => startMember(to, host, process.id, index, data, this.clock.wall())),
    );
  }

  /** Tells the other hosts of what has changed here. @throws HostsError */
  async updateEntry(news: EntryNews): Promise<void> {
    this.#handleVersion(await this.#placement.change((to) => updateEntry(to, this.host, this.process.id, news)));
  }

  /** Sets the clock of a cluster that runs at speed `max` ahead, so that it shows `atMs` at `wallMs`, if NATS answers. */
  async setClockAhead(atMs: number, wallMs: number): Promise<void> {
    const change = (to: ClusterDocument) =>
      to.clock?.isMax && !to.clock.isPaused && clusterTimeOf(to, wallMs) < atMs
        ? { ...to, clock: { ...to.clock, atMs, wallMs } }
        : to;
    await this.#placement.change(change).then((version) => this.#handleVersion(version), this.#reportRefresh);
  }

  /**
   * Leaves in good order, so that other hosts see at once that this one is gone. It keeps its claim for its return;
   * with `release` it gives it up. No actor of this host may run any more.
   *
   * @throws HostsError where NATS does not answer; then the lease expires by itself
   */
  async leave(options: { readonly release?: boolean; readonly news?: EntryNews } = {}): Promise<void> {
    const { host, process } = this;
    this.lease.stop();
    const { document } = await this.#placement.change((document) => {
      if (document.hosts[host]?.id !== process.id) return document;
      if (options.release === true) return releaseHost(document, host, new Set());
      return leaveHost(
        updateEntry(document, host, process.id, options.news ?? {}),
        host,
        process.id,
        this.clock.wall(),
      );
    });
    this.#copy?.storeDocument(document);
    await this.lease.release();
  }

  async #tryRefresh(): Promise<void> {
    try {
      await this.refresh();
    } catch (error) {
      const code = error instanceof HostsError ? error.code : undefined;
      if (code === 'differs') this.lease.handleLostClaim(error as HostsError);
      else if (code === 'no-cluster') await this.#restoreStore().catch(this.#reportRefresh);
      else this.#reportRefresh(error);
    }
  }

  #handleVersion(version: DocumentVersion): void {
    const newChanges = changesOf(version.document) - changesOf(this.document);
    // A later answer may arrive first.
    if (newChanges < 0) return;
    // After NATS went back to a backup, another document can have the same count.
    const lost = findLostClaim(version.document, this.host, this.#joined);
    if (lost === undefined && newChanges === 0) return;
    this.#version = version;
    if (lost !== undefined) {
      this.lease.handleLostClaim(lost);
      return;
    }
    this.#observer?.changed(version.document);
    this.#copy?.storeDocument(version.document);
  }
}
