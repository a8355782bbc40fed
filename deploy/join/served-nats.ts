/**
 * The NATS server that a first host brings, with the service that admits machines to it. Its folder has:
 *
 *   admissions.json          the tokens and machines, with their public keys
 *   ca.json, server*.pem     the certificate authority, and the server's certificate and key
 *   server.conf, server.log  the server's configuration, made from the admissions, and its log
 *   jetstream/               the server's data
 *   host/, operator/         the keys of the first host, and of the commands on its machine
 */

import { X509Certificate } from 'node:crypto';
import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Msg, type NatsConnection, nkeys } from 'nats';
import { isInbox } from '../../engine/nats/inboxes.ts';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { dns1123Subdomain } from '../../protocol/kubernetes/names.ts';
import { unescapeToken } from '../../protocol/subjects.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { serverName } from '../nats/leader-election.ts';
import { inboxOf } from '../nats/permissions.ts';
import {
  type Admissions,
  type AdmittedMachine,
  addToken,
  admitChild,
  admitMachine,
  assignNodes,
  type NodeNames,
  type Revocation,
  revoke,
  validToken,
} from './admissions.ts';
import { type Admission, type JoinRefusal, provideKeys } from './join-server.ts';
import {
  fingerprintOf,
  formatServerAddress,
  type JoinToken,
  type MachineRole,
  type ServerAddress,
  tokenIdOf,
} from './join-token.ts';
import { proxyLeases } from './lease-proxy.ts';
import { type JoinedMachine, readVersioned, storeMachine, storePrivately, storeVersioned } from './machine-keys.ts';
import {
  formatServerConfig,
  type JoinRequestKind,
  requestSubject,
  type ServerService,
  type ServerSettings,
  serviceInbox,
} from './server-config.ts';
import { ServerProcess } from './server-process.ts';
import { checkEveryMs, findDiskProblem, findServerProblem, StoreWatch } from './store-watch.ts';

/** A certificate and its private key, in PEM. */
interface CertificateWithKey {
  readonly certificate: string;
  readonly key: string;
}

/** The options of a served NATS. */
export interface ServeOptions extends Pick<ServerSettings, 'listen' | 'cluster' | 'addons'> {
  /** The path of nats-server. */
  readonly program: string;
  /** A folder that no other process uses. */
  readonly folder: string;
  /** The name of the first host. */
  readonly host: string;
  readonly makeAuthority: () => Promise<CertificateWithKey>;
  /** Issues the server's certificate, for this name among others. */
  readonly issueCertificate: (authority: CertificateWithKey, name: string) => Promise<CertificateWithKey>;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

const backupFix = 'restore it from a backup, or remove its folder and join all machines again';
/** The name of the key for the commands on the first machine. No machine that joins can have it. */
const ownOperator = '(operator)';

/** A running server. */
export class ServedNats {
  /** The first host, and the operator for the commands on its machine. */
  readonly host: JoinedMachine;
  readonly operator: JoinedMachine;
  readonly #options: ServeOptions;
  readonly #process: ServerProcess;
  readonly #serviceKeys = {
    admit: nkeys.createUser(),
    nodes: nkeys.createUser(),
    leases: nkeys.createUser(),
    health: nkeys.createUser(),
  };
  readonly #services: NatsClient[] = [];
  #authority = '';
  #storeBytesMax = 0;
  #admissions: Admissions = { tokens: [], machines: [] };
  /** Settles when all changes so far have. */
  #changes: Promise<unknown> = Promise.resolve();

  constructor(options: ServeOptions) {
    const { folder, cluster, listen, host, program, warn } = options;
    const common = { server: formatServerAddress(localAddressOf(listen)), cluster, joinedAt: Date.now() };
    this.host = { ...common, folder: join(folder, 'host'), name: host, role: 'control' };
    this.operator = { ...common, folder: join(folder, 'operator'), name: ownOperator, role: 'operator' };
    this.#options = options;
    this.#process = new ServerProcess(program, folder, warn);
  }

  get admissions(): Admissions {
    return this.#admissions;
  }

  /** Starts the server with what its folder has from earlier starts. Call `stop` also if it fails. @throws HostsError, DataError */
  async start(): Promise<void> {
    const { folder, cluster } = this.#options;
    await this.#provideCertificates();
    this.#storeBytesMax = storeLimitOf(folder);
    const stored = readVersioned(join(folder, 'admissions.json'), backupFix) as Admissions | undefined;
    const own = [this.host, this.operator].map((machine): AdmittedMachine => {
      const { name, role, joinedAt } = machine;
      storePrivately(machine.folder, 'ca.pem', this.#authority);
      storeMachine(machine);
      const before = stored?.machines.find((one) => one.name === name);
      return { name, role, joinedAt, nodes: [], ...before, keys: provideKeys(machine.folder, role) };
    });
    const joined = stored?.machines.filter(({ token, parent }) => (token ?? parent) !== undefined) ?? [];
    this.#store({ tokens: stored?.tokens ?? [], machines: [...own, ...joined] });
    await this.#process.start();
    const leases = await this.#connect('leases');
    proxyLeases(leases, cluster);
    await leases.flush();
    void this.#watchStore(await this.#connect('health'));
    await this.#serve('admit', (id, request) => this.#admit(id, request));
    await this.#serve('nodes', (host, request) =>
      this.#change((admissions) => ({ admissions: assignNodes(admissions, host, parseNodeNames(request)) })).then(
        () => ({}),
      ),
    );
  }

  async stop(): Promise<void> {
    await Promise.all(this.#services.map((client) => client.close()));
    await this.#changes;
    await this.#process.stop();
  }

  /** Makes a token. Its secret is kept nowhere. @throws HostsError, DataError */
  async makeToken(role: MachineRole, lifetimeMs: number): Promise<JoinToken & { readonly id: string }> {
    const key = nkeys.createUser();
    const publicKey = key.getPublicKey();
    const expiresAt = Math.ceil((Date.now() + lifetimeMs) / 1000) * 1000;
    const id = tokenIdOf(publicKey);
    await this.#change((before) => ({ admissions: addToken(before, { id, role, publicKey, expiresAt }, Date.now()) }));
    const authority = fingerprintOf(new X509Certificate(this.#authority));
    return { id, role, expiresAt, authority, seed: Buffer.from(key.getSeed()).toString() };
  }

  /** Returns the keys of a further host on this machine, and admits it if it is new. @throws HostsError, DataError */
  async admitChild(name: string): Promise<JoinedMachine> {
    const { role, joinedAt } = this.host;
    const folder = join(this.host.folder, name);
    storePrivately(folder, 'ca.pem', this.#authority);
    const child = { name, role, joinedAt, parent: this.host.name, nodes: [], keys: provideKeys(folder, role) };
    await this.#change((admissions) => ({ admissions: admitChild(admissions, child) }));
    return { ...this.host, name, folder };
  }

  /** Revokes a machine or a token. The server has disconnected the machine when this returns. @throws HostsError, DataError */
  async revoke(name: string): Promise<Revocation> {
    const { machine, token } = await this.#change((admissions) => revoke(admissions, name, Date.now()));
    this.#options.print(`revoked ${machine === undefined ? 'token' : 'machine'} ${name}`);
    return { machine, token };
  }

  async #provideCertificates(): Promise<void> {
    const { folder, makeAuthority, issueCertificate } = this.#options;
    const stored = readVersioned(join(folder, 'ca.json'), backupFix) as CertificateWithKey | undefined;
    const authority = stored ?? (await makeAuthority());
    if (stored === undefined) storeVersioned(folder, 'ca.json', authority);
    const { certificate, key } = await issueCertificate(authority, serverName);
    // With the authority in the chain, a token needs only its fingerprint.
    storePrivately(folder, 'server.pem', `${certificate}\n${authority.certificate}\n`);
    storePrivately(folder, 'server-key.pem', key);
    this.#authority = authority.certificate;
  }

  async #admit(tokenId: string, request: unknown): Promise<Admission | object> {
    const { name, isNameChosen, keys, parent, isCheck } = Object(request) as Record<string, unknown>;
    validToken(this.#admissions, tokenId, Date.now());
    if (isCheck === true) return {};
    const serviceKeys = Object.values(this.#serviceKeys).map((key) => key.getPublicKey());
    const usable = Object.entries(Object(keys)).filter(([, key]) => isUserKey(key) && !serviceKeys.includes(key));
    const checked = {
      name: String(name),
      isNameChosen: isNameChosen === true,
      keys: Object.fromEntries(usable),
      ...(typeof parent === 'string' && { parent }),
    };
    const { machine } = await this.#change((admissions) => admitMachine(admissions, tokenId, checked, Date.now()));
    this.#options.print(`admitted ${machine.name}  role ${machine.role}  token ${tokenId}`);
    return { cluster: this.#options.cluster, name: machine.name, role: machine.role };
  }

  async #watchStore(connection: NatsConnection): Promise<void> {
    const { folder, warn } = this.#options;
    const watch = new StoreWatch({
      findProblem: () => findServerProblem(connection),
      findDiskProblem: () => findDiskProblem(folder),
      restart: () => this.#process.restart(),
      warn,
    });
    while (!connection.isClosed()) {
      // Never during a reload, in which JetStream misses requests.
      if (await this.#process.isUp()) await this.#inTurn(() => watch.check()).catch(() => {});
      await sleep(checkEveryMs, undefined, { ref: false });
    }
  }

  async #connect(service: ServerService): Promise<NatsConnection> {
    const client = await connectNats({
      servers: [`tls://${this.host.server}`],
      name: `troupe join ${service}`,
      inboxPrefix: serviceInbox,
      serverName,
      ca: this.#authority,
      nkeySeed: Buffer.from(this.#serviceKeys[service].getSeed()).toString(),
    });
    this.#services.push(client);
    return client.nats;
  }

  /** Answers one kind of request. The subject names the sender, and only its own inbox gets the answer. */
  async #serve(kind: JoinRequestKind, answer: (sender: string, request: unknown) => Promise<object>): Promise<void> {
    const connection = await this.#connect(kind);
    const handle = async (message: Msg) => {
      const sender = unescapeToken(message.subject.split('.').at(-1) ?? '');
      if (!isInbox(message.reply) || !message.reply.startsWith(`${inboxOf(sender)}.`)) return;
      message.respond(JSON.stringify(await answer(sender, message.json()).catch(toRefusal)));
    };
    connection.subscribe(requestSubject(kind, undefined), {
      // A request that is not JSON gets no answer.
      callback: (error, message) => void (error ?? handle(message).catch(() => {})),
    });
    await connection.flush();
  }

  /** Changes the admissions, one change at a time. They are on disk and in force when this returns. */
  #change<Result extends { admissions: Admissions }>(decide: (admissions: Admissions) => Result): Promise<Result> {
    return this.#inTurn(async () => {
      const before = this.#admissions;
      const result = decide(before);
      if (deepEqual(result.admissions, before)) return result;
      try {
        this.#store(result.admissions);
        await this.#process.reload();
        // NATS 2.9 puts the imports of a new account into force only at the next reload.
        const isNewAccount = ({ keys }: AdmittedMachine) =>
          keys.store !== undefined && !before.machines.some((one) => one.keys.store === keys.store);
        if (result.admissions.machines.some(isNewAccount)) await this.#process.reload();
      } catch (error) {
        this.#store(before);
        await this.#process.reload();
        throw error;
      }
      return result;
    });
  }

  /** Runs a change of the server after all earlier ones. */
  #inTurn<Result>(change: () => Promise<Result>): Promise<Result> {
    const changed = this.#changes.then(change);
    this.#changes = changed.catch(() => {});
    return changed;
  }

  #store(admissions: Admissions): void {
    const { folder } = this.#options;
    const settings = {
      ...this.#options,
      certificateFile: join(folder, 'server.pem'),
      keyFile: join(folder, 'server-key.pem'),
      storeFolder: folder,
      storeBytesMax: this.#storeBytesMax,
      publicKeyOf: (service: ServerService) => this.#serviceKeys[service].getPublicKey(),
    };
    storeVersioned(folder, 'admissions.json', admissions);
    this.#admissions = admissions;
    storePrivately(folder, 'server.conf', formatServerConfig(settings, admissions));
  }
}

/**
 * Returns NATS's default, three quarters of the free space, but at least enough for a cluster's buckets. NATS would
 * measure it again at each restart, and on a disk that is nearly full it would not open the streams that it has.
 */
function storeLimitOf(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return Math.min(Math.max(Math.floor(bavail * bsize * 0.75), 32 * 1024 * 1024), Number.MAX_SAFE_INTEGER);
}

/** Returns the address at which this machine reaches its own server. */
function localAddressOf({ host, port }: ServerAddress): ServerAddress {
  return { host: host === '0.0.0.0' ? '127.0.0.1' : host === '::' ? '::1' : host, port };
}

function isUserKey(key: unknown): key is string {
  try {
    return typeof key === 'string' && /^U[A-Z2-7]{55}$/.test(key) && nkeys.fromPublic(key).getPublicKey() === key;
  } catch {
    return false;
  }
}

/** Checks what a host has sent, since it becomes a part of the configuration. @throws HostsError */
function parseNodeNames(request: unknown): NodeNames[] {
  const refusal = new HostsError('bad-ask', 'the request', 'has no valid names of nodes', 'choose another --prefix');
  if (!Array.isArray(request) || request.length > 1_000) throw refusal;
  return request.map((range) => {
    const { prefix, first, count } = Object(range) as NodeNames;
    const isCounted = [first, count].every((number) => Number.isInteger(number) && number >= 1 && number < 1e6);
    if (typeof prefix !== 'string' || /\d$/.test(prefix) || !isCounted) throw refusal;
    if (dns1123Subdomain(`${prefix}${first + count}`).length > 0) throw refusal;
    return { prefix, first, count };
  });
}

function toRefusal(error: Error): JoinRefusal {
  if (!(error instanceof HostsError))
    return { refusal: { code: 'nats', subject: 'the first host', what: `failed: ${error.message}`, fix: 'repair it' } };
  const { code, subject, what, fix } = error;
  return { refusal: { code, subject, what, fix } };
}
