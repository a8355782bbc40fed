/** The `nats-server` on this machine, kept in line with the admissions, and the users that serve its clients. */

import { type NatsConnection, nkeys } from 'nats';
import { readGreeting } from '../../engine/nats/greeting.ts';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { serverName } from '../nats/leader-election.ts';
import { reportUnexpected } from '../nats/unexpected-errors.ts';
import type { Admissions, AdmittedMachine } from './admissions.ts';
import { serveRequests } from './join-requests.ts';
import { formatServerAddress } from './join-token.ts';
import { proxyLeases } from './lease-proxy.ts';
import { LocalStore } from './local-store.ts';
import { storePrivately } from './machine-keys.ts';
import { serversWanted } from './member-servers.ts';
import {
  formatServerConfig,
  type JoinRequestKind,
  type ServerService,
  type ServerSettings,
  serviceInbox,
} from './server-config.ts';
import type { ServerFolder } from './server-folder.ts';
import { findServerProblem, isDiskFull } from './server-health.ts';
import { localAddressOf } from './server-place.ts';
import { ServerProcess, type ServerProgram } from './server-process.ts';
import { takeTurns } from './turn-queue.ts';

/** The options of the server on this machine. */
export interface LocalServerOptions extends Pick<ServerSettings, 'place' | 'cluster' | 'addons' | 'host' | 'isFirst'> {
  readonly program: ServerProgram;
  readonly folder: ServerFolder;
  readonly answers: Record<JoinRequestKind, (sender: string, request: unknown) => Promise<object>>;
  readonly warn: (line: string) => void;
  /** Called when other admissions have come into force. */
  readonly onApplied: (admissions: Admissions) => void;
}

/** The server on this machine. It starts with the first admissions that have a use for it. */
export class LocalServer {
  readonly store: LocalStore;
  readonly #options: LocalServerOptions;
  readonly #process: ServerProcess;
  readonly #serviceKeys = {
    admit: nkeys.createUser(),
    nodes: nkeys.createUser(),
    server: nkeys.createUser(),
    leases: nkeys.createUser(),
    health: nkeys.createUser(),
  };
  readonly #services = new Map<ServerService, NatsClient>();
  readonly #inTurn = takeTurns();
  #storeBytesMax: number | undefined;
  #hasOpenedStore = false;
  #admissions: Admissions | undefined;
  #state: 'new' | 'started' | 'stopped' = 'new';

  constructor(options: LocalServerOptions) {
    this.#options = options;
    this.store = new LocalStore(options.folder, options.warn);
    this.#process = new ServerProcess(options.program.path, options.folder.path, {
      warn: options.warn,
      onCrashes: () => this.#discardStore('nats-server keeps crashing'),
    });
  }

  /** Those that are in force. */
  get admissions(): Admissions {
    return this.#admissions ?? { tokens: [], machines: [] };
  }

  get serviceKeys(): string[] {
    return Object.values(this.#serviceKeys).map((key) => key.getPublicKey());
  }

  /** Puts admissions on disk and into force, unless it has later ones. If that fails, the old ones stay. @throws HostsError, DataError */
  apply(admissions: Admissions): Promise<void> {
    return this.#inTurn(async () => {
      const before = this.#admissions;
      if (this.#state === 'stopped' || (before && (admissions.changes ?? 0) <= (before.changes ?? 0))) return;
      const isRevoked = admissions.servers?.every(({ host }) => host !== this.#options.host);
      await (isRevoked ? this.#retire(admissions) : this.#enforce(before, admissions));
      this.#options.onApplied(admissions);
    });
  }

  /** Gives the server an empty store of a later generation. It may not have started yet. @throws DataError */
  beginGeneration(generation: number): Promise<void> {
    return this.#inTurn(() => this.#restartAfter(() => this.store.beginGeneration(generation)));
  }

  /** Stops the server for a while, or lets it start again. */
  setSuspended(isSuspended: boolean, signal?: NodeJS.Signals): Promise<void> {
    return this.#process.setSuspended(isSuspended, signal);
  }

  restart(): Promise<void> {
    return this.#inTurn(() => this.#process.restart());
  }

  /** Restarts the server with an empty store, and says why. @throws DataError */
  replaceStore(reason: string): Promise<void> {
    return this.#inTurn(() => this.#restartAfter(() => this.#discardStore(reason)));
  }

  /** Returns what is wrong with the server; undefined while it is down. @throws if that cannot be told now */
  async checkHealth(): Promise<{ problem: string | undefined } | undefined> {
    if (!(await this.#isUp())) return undefined;
    // Never during a reload, in which JetStream misses requests.
    return { problem: await this.#inTurn(() => this.#findProblem()) };
  }

  /** Returns whether the server runs on a full disk. */
  async isDiskFull(): Promise<boolean> {
    return (await this.#isUp()) && isDiskFull(this.#options.folder.path);
  }

  async stop(): Promise<void> {
    this.#state = 'stopped';
    await this.#closeServices();
    await this.#inTurn(() => this.#closeServices());
    await this.#process.stop();
    try {
      if (this.#hasOpenedStore) this.store.close();
    } catch {
      // The disk is full or failing, so the next start does not trust the store.
    }
  }

  get #isAlone(): boolean {
    return this.#options.isFirst && !this.admissions.isReplicated;
  }

  get #address(): string {
    return formatServerAddress(localAddressOf(this.#options.place.listen));
  }

  async #isUp(): Promise<boolean> {
    return this.#state === 'started' && this.#process.isUp();
  }

  async #enforce(before: Admissions | undefined, admissions: Admissions): Promise<void> {
    try {
      this.#store(admissions);
      await (before && this.#state === 'started' ? this.#reconfigure(before, admissions) : this.#start());
    } catch (error) {
      if (before !== undefined) this.#store(before);
      await this.#process.reload();
      throw error;
    }
  }

  async #closeServices(): Promise<void> {
    await Promise.all([...this.#services.values()].map((client) => client.close()));
  }

  async #start(): Promise<void> {
    const { isFirst, cluster, answers, program, warn } = this.#options;
    const { servers = [], isReplicated } = this.admissions;
    if (!isFirst && !isReplicated && servers.length < serversWanted) return;
    // What it had while it stood by is a copy of the first server's store, perhaps only in part.
    if (!isFirst && !isReplicated) this.store.begin(0);
    this.store.open(program.syncsWrites);
    this.#hasOpenedStore = true;
    await this.#process.start();
    if (this.#state === 'stopped') return;
    this.#state = 'started';
    const leases = await this.#connect('leases');
    const countServers = () => (this.admissions.isReplicated ? serversWanted : 1);
    proxyLeases(leases, cluster, countServers, reportUnexpected(warn, "storing a host's lease"));
    await leases.flush();
    if (this.#isAlone) await this.#connect('health');
    for (const kind of ['admit', 'nodes', 'server'] as const)
      await serveRequests(await this.#connect(kind), kind, answers[kind], reportUnexpected(warn, 'admitting a host'));
  }

  async #reconfigure(before: Admissions, admissions: Admissions): Promise<void> {
    const isNewCluster = admissions.isReplicated && !before.isReplicated;
    if (isNewCluster && this.#options.isFirst) {
      await this.#services.get('health')?.close();
      return this.#process.restart();
    }
    await this.#process.reload();
    // NATS 2.9 puts the imports of a new account into force only at the next reload.
    const isNewAccount = ({ keys }: AdmittedMachine) =>
      keys.store !== undefined && (isNewCluster || !before.machines.some((one) => one.keys.store === keys.store));
    if (admissions.machines.some(isNewAccount)) await this.#process.reload();
  }

  /** Does something to the store between two runs of the server, which may not have started yet. */
  async #restartAfter(change: () => void): Promise<void> {
    await this.#process.restart('SIGKILL');
    change();
    if (this.#admissions !== undefined) this.#store(this.#admissions);
  }

  #discardStore(reason: string): void {
    if (this.#isAlone) this.store.discardOnly(reason);
    else this.store.discardReplica(reason);
  }

  /** Stops the server of a machine that has been revoked. Its host learns of that from the other servers. */
  async #retire(admissions: Admissions): Promise<void> {
    this.#state = 'stopped';
    this.#admissions = admissions;
    this.#options.folder.storeAdmissions(admissions);
    await this.#process.stop();
  }

  #store(admissions: Admissions): void {
    const { folder, program } = this.#options;
    this.#storeBytesMax ??= folder.storeBytesMax();
    const settings = {
      ...this.#options,
      folder: folder.path,
      storeBytesMax: this.#storeBytesMax,
      syncsWrites: program.syncsWrites,
      generation: this.store.record.generation,
      publicKeyOf: (service: ServerService) => this.#serviceKeys[service].getPublicKey(),
    };
    folder.storeAdmissions(admissions);
    this.#admissions = admissions;
    storePrivately(folder.path, 'server.conf', formatServerConfig(settings, admissions));
  }

  /** One of three servers is also unhealthy during an election and while it catches up, so its health says too little. */
  async #findProblem(): Promise<string | undefined> {
    if (this.#isAlone) return findServerProblem((this.#services.get('health') as NatsClient).nats);
    const isHung = !this.#services.get('leases')?.isConnected && (await readGreeting([this.#address]))?.isSilent;
    if (isHung) return 'it does not answer';
    return this.#process.writeFailure;
  }

  async #connect(service: ServerService): Promise<NatsConnection> {
    const { folder } = this.#options;
    const client = await connectNats({
      servers: [`tls://${this.#address}`],
      isPinned: true,
      name: `troupe join ${service}`,
      inboxPrefix: serviceInbox,
      serverName,
      caFile: `${folder.path}/ca.pem`,
      nkeySeed: Buffer.from(this.#serviceKeys[service].getSeed()).toString(),
    });
    this.#services.set(service, client);
    return client.nats;
  }
}
