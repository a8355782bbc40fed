/** Hosts that join a cluster in virtual time. After every step, no two of them may be valid with the same claim. */

import { ProcessClock } from '../../../engine/testing/virtual-time.ts';
import { bucketName, documentKey } from '../../nats/cluster-buckets.ts';
import type { HostsError } from '../../nats/hosts-error.ts';
import { MemoryNats, type MemoryStore } from '../../nats/testing/memory-nats.ts';
import { type ClusterDocument, type HostEntry, nodesOfHost } from '../cluster-document.ts';
import type { DocumentCopy, JoinOptions } from '../join-cluster.ts';
import { Membership } from '../membership.ts';
import { code, initialCluster, joinRequest, refusalOf } from './example.ts';

/** One process of a host. */
export class VirtualHost {
  readonly name: string;
  readonly clock: ProcessClock;
  readonly store: MemoryStore;
  /** What its observer was told about the lease. */
  readonly events: ('uncertain' | 'confirmed' | 'lost')[] = [];
  /** The text that came with the last event. */
  reason = '';
  /** Its name, replicas and nodes, once it has joined. */
  claims: readonly string[] = [];
  /** Called when it has read another document. */
  onChange = () => {};
  /** Called when it learns that it has to end. */
  onLost = () => {};
  #membership: Membership | undefined;

  constructor(nats: MemoryNats, name: string) {
    this.name = name;
    this.clock = new ProcessClock(nats.time);
    this.store = nats.connect(this.clock);
  }

  /** @throws Error before it has joined */
  get membership(): Membership {
    if (this.#membership === undefined) throw new Error(`host ${this.name} has not joined`);
    return this.#membership;
  }

  get isValid(): boolean {
    return this.#membership?.isCertainlyValid() === true;
  }

  /** Joins and renews its lease. The test has to let time pass. */
  async join(options: Partial<JoinOptions> = {}): Promise<this> {
    const membership = await Membership.join(this.store, { cluster: 'c', host: this.name, code, ...options });
    this.claims = claimsOf(this.name, membership.entry);
    this.#membership = membership;
    const note = (event: VirtualHost['events'][number], reason: string) => {
      this.events.push(event);
      this.reason = reason;
    };
    await membership.startRenewing({
      uncertain: (why) => note('uncertain', why),
      confirmed: (gapMs) => note('confirmed', `after ${Math.round(gapMs / 1000)} s`),
      lost: ({ message }) => {
        note('lost', message);
        this.onLost();
      },
      changed: () => this.onChange(),
    });
    return this;
  }

  /** Drops all its requests from now on. */
  cutOff(): void {
    this.store.fate = () => ({ lose: 'request' });
  }

  heal(): void {
    this.store.fate = () => undefined;
  }
}

/** The servers and hosts of cluster `c`. */
export class VirtualHosts extends MemoryNats {
  readonly processes: VirtualHost[] = [];
  /** How long two valid processes may share a claim, in ms. That can happen only when NATS loses the document. */
  overlapMaxMs = 0;
  #overlapSince: number | undefined;

  constructor(seed?: number) {
    super(seed);
    this.time.afterStep = () => this.#checkClaims();
  }

  /** The document that the servers have. */
  get document(): ClusterDocument | undefined {
    const entry = this.streams.get(bucketName('c', 'placement'))?.entries.get(documentKey);
    return entry && JSON.parse(entry.value);
  }

  get hostNames(): string[] {
    return Object.keys(this.document?.hosts ?? {});
  }

  /** Starts a process that has not joined yet. */
  start(name: string): VirtualHost {
    const host = new VirtualHost(this, name);
    this.processes.push(host);
    return host;
  }

  /** Starts a process, and lets time pass until it has joined. */
  join(name: string, options?: Partial<JoinOptions>): Promise<VirtualHost> {
    return this.time.run(this.start(name).join(options));
  }

  /** Returns why a process cannot join. */
  refusal(name: string, options?: Partial<JoinOptions>): Promise<HostsError> {
    return refusalOf(() => this.join(name, options));
  }

  /** Founds the cluster with host `a`, and lets time pass until a missing lease means that a host is dead. */
  async found(roles = 'scheduler', options: Partial<JoinOptions> = {}): Promise<VirtualHost> {
    const host = await this.join('a', { initialCluster, request: joinRequest(roles, 3), ...options });
    await this.time.pass(21_000);
    return host;
  }

  loseStore(): void {
    this.streams = new Map();
  }

  #checkClaims(): void {
    const claims = this.processes.flatMap((host) => (host.isValid ? host.claims : []));
    this.#overlapSince = new Set(claims).size === claims.length ? undefined : (this.#overlapSince ?? this.time.now());
    if (this.#overlapSince === undefined || this.time.now() - this.#overlapSince < this.overlapMaxMs) return;
    const twice = claims.filter((claim, i) => claims.indexOf(claim) !== i);
    throw new Error(`at ${Math.round(this.time.now())} ms, two valid processes have ${twice.join(', ')}`);
  }
}

/** Lists the name, replicas and nodes of a host. */
export function claimsOf(host: string, entry: HostEntry): string[] {
  const replicas = Object.entries(entry.roles).flatMap(([role, all = []]) => all.map((i) => `${role} ${i}`));
  return [`host ${host}`, ...replicas, ...nodesOfHost(entry).map(({ name }) => name)];
}

/** Returns the options of a host that takes over another one. */
export function takingOver(host: string): Partial<JoinOptions> {
  return { request: joinRequest('', 0, { takeOver: [host] }) };
}

/** Returns a copy of the document in memory, in place of a host's folder. */
export function memoryCopy(): DocumentCopy {
  let stored: ClusterDocument | undefined;
  return {
    path: '/data',
    readDocument: () => stored,
    storeDocument(document) {
      stored = document;
    },
    keys: { readKey: () => 'key' },
  };
}
