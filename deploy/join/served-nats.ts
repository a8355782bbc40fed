/** The NATS server that a control host brings, with the service that admits machines to it. */

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type NatsConnection, nkeys } from 'nats';
import { storeKnownServers } from '../../engine/nats/known-servers.ts';
import type { ServedServers } from '../hosts/cluster-document.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { serverName } from '../nats/leader-election.ts';
import {
  type Admissions,
  type AdmittedMachine,
  addToken,
  admitChild,
  admitMachine,
  assignNodes,
  type Decision,
  type Revocation,
  revoke,
  validToken,
  withNextCount,
} from './admissions.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { ServerLife } from './group/server-life.ts';
import { parseAdmission, parseEnrolment, parseNodeNames } from './join-requests.ts';
import { type Admission, type EnrolmentAnswer, provideKeys, requestServer } from './join-server.ts';
import { fingerprintOf, formatServerAddress, type JoinToken, type MachineRole, tokenIdOf } from './join-token.ts';
import { LocalServer, type LocalServerOptions } from './local-server.ts';
import { type JoinedMachine, serversFileOf, storeMachine, storePrivately } from './machine-keys.ts';
import { enrolServer, operatorNameOf, type UnnamedServer, withServer } from './member-servers.ts';
import { ServerConnections } from './server-connections.ts';
import type { CertificateWithKey } from './server-folder.ts';
import { askPeer, connectAsServer, type SharedState, withConnection } from './server-peers.ts';
import { localAddressOf } from './server-place.ts';
import { LocalSite } from './server-site.ts';
import { SharedAdmissions } from './shared-admissions.ts';
import { supersededError } from './sightings.ts';
import { takeTurns } from './turn-queue.ts';

/** The options of a served NATS. */
export interface ServeOptions extends Omit<LocalServerOptions, 'answers' | 'isFirst' | 'onApplied'> {
  /** What this host has joined as; absent for the first host. */
  readonly joined?: JoinedMachine | undefined;
  readonly makeAuthority: () => Promise<CertificateWithKey>;
  /** Issues the certificate for the server's key, with these names among others. */
  readonly issueCertificate: (authority: CertificateWithKey, key: string, names: readonly string[]) => Promise<string>;
  readonly print: (line: string) => void;
}

/** A server's part in its group. */
interface GroupMember {
  readonly connections: ServerConnections;
  readonly shared: SharedAdmissions;
  readonly life: ServerLife;
}

/** A server, from `start` to `stop`. */
export class ServedNats {
  /** The host that runs it, and the operator for the commands on its machine. */
  readonly host: JoinedMachine;
  readonly operator: JoinedMachine;
  readonly addresses: readonly [local: string, advertised: string];
  readonly #options: ServeOptions;
  readonly #local: LocalServer;
  readonly #inTurn = takeTurns();
  /** Present from `start` on. */
  #group: GroupMember | undefined;
  #authority: CertificateWithKey = { certificate: '', key: '' };

  constructor(options: ServeOptions) {
    const { folder, cluster, place, host, joined } = options;
    const isFirst = joined === undefined;
    const server = formatServerAddress(localAddressOf(place.listen));
    const common = { server, cluster, joinedAt: Date.now() };
    this.addresses = [server, formatServerAddress({ ...place.listen, host: place.advertisedHost })];
    this.host = joined ?? { ...common, folder: join(folder.path, 'host'), name: host, role: 'control' };
    this.operator = {
      ...common,
      folder: join(folder.path, 'operator'),
      name: operatorNameOf(host, isFirst),
      role: 'operator',
    };
    this.#options = options;
    this.#local = new LocalServer({
      ...options,
      isFirst,
      onApplied: (admissions) => this.life?.handleAdmissions(admissions),
      answers: {
        admit: (id, request) => this.#admit(id, request),
        nodes: (sender, request) => this.#assignNodes(sender, request),
        server: (sender, request) => this.#admitServer(sender, request),
      },
    });
  }

  get admissions(): Admissions {
    return this.#local.admissions;
  }

  get life(): ServerLife | undefined {
    return this.#group?.life;
  }

  /** The addresses at which other machines reach any of the servers; that of this one comes first. */
  get allAddresses(): string[] {
    return [...new Set([this.addresses[1], ...this.#openServers()])];
  }

  /** By what a restored cluster recognizes these servers. */
  get servers(): ServedServers {
    return { authority: fingerprintOf(new X509Certificate(this.#authority.certificate)), addresses: this.allAddresses };
  }

  /** Returns why a host cannot use this server's cluster; undefined if it can. */
  findProblem(): HostsError | undefined {
    if (this.#group === undefined || this.#group.life.isUsable) return undefined;
    const { shared, life } = this.#group;
    const { successor, admissions, peers } = life.context;
    if (life.state === 'superseded') return supersededError(successor, admissions);
    if (peers?.length === 0) return shared.noMajorityError();
    const fix = 'check that the servers reach each other on both ports; a damaged store is rebuilt within a minute';
    return new HostsError('nats', 'NATS', 'has no leader for its store yet', fix);
  }

  /** Starts the server with what its folder has. Call `stop` also if it fails. @throws HostsError, DataError, the reason of the signal */
  async start(signal: AbortSignal): Promise<void> {
    const { folder, joined } = this.#options;
    const stored = folder.readAdmissions() ?? { tokens: [], machines: [] };
    if (!joined && stored.servers && stored.machines.some(({ name, token }) => name === this.host.name && token))
      throw new HostsError(
        'bad-ask',
        `host ${this.host.name}`,
        'has joined with a token',
        'start it with troupe cluster join',
      );
    const identity = new ClusterIdentity(folder);
    await this.#provideCertificate(identity);
    for (const machine of joined ? [this.operator] : [this.host, this.operator]) {
      storePrivately(machine.folder, 'ca.pem', this.#authority.certificate);
      storeMachine(machine);
    }
    this.#group = this.#createGroup(stored.isReplicated || joined ? stored : this.#withOwnKeys(stored), identity);
    await this.#group.life.start(signal);
    this.storeServers();
  }

  async stop(): Promise<void> {
    this.life?.stop();
    await this.#group?.connections.close();
    await this.#local.stop();
  }

  /**
   * Asks, on the connection of its host, to be one of the servers, at its present address. If it is new, its folder is
   * then ready for `start`. Returns the hosts that have a server.
   *
   * @throws HostsError, NatsConnectionError, DataError
   */
  async enrol(connection: NatsConnection): Promise<readonly string[]> {
    const { folder, host } = this.#options;
    const operator = provideKeys(this.operator.folder, 'operator');
    const { hosts, answeredBy } = await requestServer(connection, { server: this.#member(), operator });
    if (!hosts.includes(host) || folder.readAdmissions() !== undefined) return hosts;
    storePrivately(folder.path, 'ca.pem', readFileSync(join(this.host.folder, 'ca.pem'), 'utf8'));
    const connecting = connectAsServer(folder.path, 'peers', [connection.getServer()]);
    const state = await withConnection(connecting, (nats) => askPeer<SharedState>(nats, answeredBy, 'state'));
    if (state === undefined)
      throw new HostsError('nats', `host ${answeredBy}`, 'does not answer', 'check that it runs');
    folder.storeAuthority(state.authority);
    this.#local.store.begin(state.store?.generation ?? 0);
    folder.storeAdmissions(state.admissions);
    return hosts;
  }

  /** Tells the host and the commands on this machine where the other servers are. */
  storeServers(): void {
    for (const { folder } of [this.host, this.operator]) storeKnownServers(serversFileOf(folder), this.#openServers());
  }

  /** Makes a token. Its secret is kept nowhere. @throws HostsError, DataError */
  async makeToken(role: MachineRole, lifetimeMs: number): Promise<JoinToken & { readonly id: string }> {
    const key = nkeys.createUser();
    const publicKey = key.getPublicKey();
    const expiresAt = Math.ceil((Date.now() + lifetimeMs) / 1000) * 1000;
    const id = tokenIdOf(publicKey);
    await this.#change((before) => ({ admissions: addToken(before, { id, role, publicKey, expiresAt }, Date.now()) }));
    const { authority } = this.servers;
    return { id, role, expiresAt, authority, seed: Buffer.from(key.getSeed()).toString() };
  }

  /** Returns the keys of a further host on the first machine, and admits it if it is new. @throws HostsError, DataError */
  async admitChild(name: string): Promise<JoinedMachine> {
    const { role, joinedAt } = this.host;
    const folder = join(this.host.folder, name);
    storePrivately(folder, 'ca.pem', this.#authority.certificate);
    const child = { name, role, joinedAt, parent: this.host.name, nodes: [], keys: provideKeys(folder, role) };
    await this.#change((admissions) => ({ admissions: admitChild(admissions, child) }));
    return { ...this.host, name, folder };
  }

  /** Revokes a machine or a token. The servers have disconnected the machine when this returns. @throws HostsError, DataError */
  async revoke(name: string): Promise<Revocation> {
    if (name === this.host.name && this.admissions.isReplicated)
      throw new HostsError('bad-ask', name, 'is this machine', 'revoke it from another control machine');
    const { machine, token } = await this.#change((admissions) => revoke(admissions, name, Date.now()));
    this.#options.print(`revoked ${machine === undefined ? 'token' : 'machine'} ${name}`);
    return { machine, token };
  }

  async #provideCertificate(identity: ClusterIdentity): Promise<void> {
    const { folder, place, makeAuthority, issueCertificate } = this.#options;
    const stored = folder.readAuthority();
    this.#authority = stored ?? (await makeAuthority());
    if (stored === undefined) folder.storeAuthority(this.#authority);
    const names = [serverName, place.advertisedHost, ...(await identity.prove(place))];
    const certificate = await issueCertificate(this.#authority, folder.provideServerKey(), names);
    folder.storeCertificate(certificate, this.#authority.certificate);
  }

  /** Returns the admissions of the only server, with the keys and the address that it has now. */
  #withOwnKeys(stored: Admissions): Admissions {
    const own = [this.host, this.operator].map(({ name, role, joinedAt, folder }): AdmittedMachine => {
      const before = stored.machines.find((one) => one.name === name);
      const parent = role === 'operator' && { parent: this.host.name };
      return { name, role, joinedAt, nodes: [], ...before, ...parent, keys: provideKeys(folder, role) };
    });
    const joined = stored.machines.filter((one) => (one.token ?? one.parent) && one.name !== this.operator.name);
    const admissions = { ...stored, machines: [...own, ...joined] };
    const decision = { admissions: stored.servers ? withServer(admissions, this.#member()) : admissions };
    return withNextCount(stored, decision, Date.now()).admissions;
  }

  #member(): UnnamedServer {
    const { folder, host, place } = this.#options;
    return folder.provideMember(host, place);
  }

  /** Returns the addresses of the servers, once all of them take clients. */
  #openServers(): string[] {
    const { isReplicated, servers = [] } = this.admissions;
    return isReplicated ? servers.map(({ address }) => address) : [];
  }

  #createGroup(admissions: Admissions, identity: ClusterIdentity): GroupMember {
    const { folder, joined, host } = this.#options;
    const isFirst = joined === undefined;
    const { addresses } = this;
    const local = this.#local;
    const report = () => life.report;
    const connections = new ServerConnections({
      host,
      isFirst,
      folder,
      addresses,
      local,
      authority: this.#authority,
      report,
    });
    const shared = new SharedAdmissions({ folder, address: addresses[1], local, connections });
    const site = new LocalSite({
      ...this.#options,
      identity,
      addresses,
      local,
      connections,
      shared,
      fingerprint: this.servers.authority,
      replicate: () => this.#change((latest) => ({ admissions: { ...latest, isReplicated: true } })),
    });
    const successor = folder.readSuccessor();
    const life: ServerLife = new ServerLife(site, { host, isFirst, folder: folder.path, admissions, successor });
    return { connections, shared, life };
  }

  async #admit(tokenId: string, request: unknown): Promise<Admission | object> {
    validToken(this.admissions, tokenId, Date.now());
    if (Object(request).isCheck === true) return {};
    const { machine } = await this.#change((admissions) => {
      const ofServers = admissions.servers?.flatMap(({ keys }) => Object.values(keys)) ?? [];
      return admitMachine(
        admissions,
        tokenId,
        parseAdmission(request, [...this.#local.serviceKeys, ...ofServers]),
        Date.now(),
      );
    });
    this.#options.print(`admitted ${machine.name}  role ${machine.role}  token ${tokenId}`);
    return { cluster: this.#options.cluster, name: machine.name, role: machine.role, servers: this.#openServers() };
  }

  async #assignNodes(host: string, request: unknown): Promise<object> {
    await this.#change((admissions) => ({ admissions: assignNodes(admissions, host, parseNodeNames(request)) }));
    // A control host of 0.8 runs no server without this.
    return { takesServers: true };
  }

  async #admitServer(host: string, request: unknown): Promise<EnrolmentAnswer> {
    const enrolment = parseEnrolment(host, request);
    const { admissions } = await this.#change((before) => ({
      admissions: enrolServer(before.servers ? before : withServer(before, this.#member()), enrolment),
    }));
    await this.#group?.connections.open();
    return { hosts: admissions.servers?.map((one) => one.host) ?? [], answeredBy: this.host.name };
  }

  /** Changes the admissions, one change at a time. They are on disk and in force when this returns. */
  #change<Result extends Decision>(decide: (admissions: Admissions) => Result): Promise<Result> {
    return this.#inTurn(async () => {
      const before = this.admissions;
      if (before.isReplicated) return (this.#group as GroupMember).shared.change(decide);
      if (this.#options.joined !== undefined)
        throw new HostsError(
          'bad-ask',
          `host ${this.host.name}`,
          'does not serve NATS yet',
          'run this on the first host',
        );
      const result = withNextCount(before, decide(before), Date.now());
      await this.#local.apply(result.admissions);
      return result;
    });
  }
}
