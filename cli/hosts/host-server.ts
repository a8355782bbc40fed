/** The NATS server of a control host: the first host always runs one, and two more join it for a cluster of three. */

import { X509Certificate } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NatsConnection } from 'nats';
import type { OwnServer } from '../../deploy/hosts/health.ts';
import { peekDocument } from '../../deploy/hosts/host-folder.ts';
import { oldMachineFix } from '../../deploy/hosts/saved-document.ts';
import { checkNoPeersWait } from '../../deploy/join/founding-check.ts';
import { provideKeys } from '../../deploy/join/join-server.ts';
import { fingerprintOf, parseServerAddress, type ServerAddress } from '../../deploy/join/join-token.ts';
import type { JoinedMachine } from '../../deploy/join/machine-keys.ts';
import { serversWanted } from '../../deploy/join/member-servers.ts';
import { ServedNats } from '../../deploy/join/served-nats.ts';
import { ServerFolder } from '../../deploy/join/server-folder.ts';
import {
  chooseListenAddress,
  chooseRoutePort,
  drawSparePort,
  isOwnAddress,
  type ServerPlace,
} from '../../deploy/join/server-place.ts';
import { findServerProgram } from '../../deploy/join/server-process.ts';
import type { RunState } from '../../deploy/live/run-file.ts';
import { readBucketReplicas } from '../../deploy/nats/bucket-replicas.ts';
import { HostsError } from '../../deploy/nats/hosts-error.ts';
import { serverName } from '../../deploy/nats/leader-election.ts';
import { reportUnexpected } from '../../deploy/nats/unexpected-errors.ts';
import { issuePeerCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { describeNatsReach, listenAddressOf } from '../live/listen-address.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import type { HostOptions } from './host-settings.ts';
import { ServerTokens } from './server-tokens.ts';

/** What a server needs to know of its host. */
export interface HostServerOptions extends Pick<HostOptions, 'cluster' | 'host' | 'modules' | 'advertise' | 'machine'> {
  /** Whether the host is about to found a cluster that is meant to have three servers. */
  readonly foundsGroup?: boolean;
  /** The value of `--serve-nats`, which a host that has joined need not have. */
  readonly serveNats?: ServerAddress | undefined;
  /** A data folder that this process has locked. */
  readonly dataFolder: string;
  /** Called once the commands on this machine can use the server. */
  readonly onOpen?: (access: NonNullable<RunState['servedNats']>) => void;
}

/** The requests of `troupe cluster hosts` on the control socket. */
export interface ServerRequest {
  readonly do: 'server.state' | 'server.keep-cluster';
}

/** Their answer. */
export interface ServerAnswer {
  readonly host: string;
  readonly state: string;
  readonly isUsable: boolean;
  /** Present while NATS cannot work until somebody does something. */
  readonly problem?: Pick<HostsError, 'subject' | 'what' | 'fix'>;
}

const dayMs = 86_400_000;
const pollMs = 500;
/** After how many ms a host says that it waits for the store, and what to do if that never ends. */
const waitReportedMs = 2_000;
const waitAdvisedMs = 25_000;
/** The interval between two attempts to become a server, in ms. */
const enrolEveryMs = 5_000;
/** For how many ms the start of the third server waits for the cluster to form. */
const formingMaxMs = 45_000;

/** The server of a control host, if it gets one. */
export class HostServer {
  served: ServedNats | undefined;
  tokens: ServerTokens | undefined;
  readonly #options: HostServerOptions;
  readonly #output: CommandOutput;
  readonly #folder: ServerFolder;
  readonly #stopping = new AbortController();
  #warning = '';

  constructor(options: HostServerOptions, output: CommandOutput) {
    this.#options = options;
    this.#output = output;
    this.#folder = new ServerFolder(join(options.dataFolder, 'nats'));
  }

  /** The server, for the host's health. */
  get health(): OwnServer | undefined {
    const { life, admissions } = this.served ?? {};
    if (life === undefined) return undefined;
    const { cutFrom, notices } = life.context;
    const warnings = Object.values(notices).flat();
    const { host, machine } = this.#options;
    const isAlone = machine === undefined && !admissions?.isReplicated;
    const { name = serverName } = (isAlone ? undefined : admissions?.servers?.find((one) => one.host === host)) ?? {};
    return { name, state: life.state, ...(cutFrom && { cutFrom }), ...(warnings.length > 0 && { warnings }) };
  }

  /** Why this host must take no request; undefined unless a peer has restored its cluster. */
  get refusal(): HostsError | undefined {
    return this.served?.life?.state === 'superseded' ? this.served.findProblem() : undefined;
  }

  /** Carries out a request of `troupe cluster hosts`; undefined for any other. @throws HostsError, DataError */
  answer(request: unknown): ServerAnswer | undefined {
    const { life } = this.served ?? {};
    const asked = (Object(request) as ServerRequest).do;
    if (life === undefined || (asked !== 'server.state' && asked !== 'server.keep-cluster')) return undefined;
    if (asked === 'server.keep-cluster') life.keepCluster();
    const isBlocked = life.state === 'superseded' || life.context.peers?.length === 0;
    const error = isBlocked ? this.served?.findProblem() : undefined;
    const problem = error && { subject: error.subject, what: error.what, fix: error.fix };
    return { host: this.#options.host, state: life.state, isUsable: life.isUsable, ...(problem && { problem }) };
  }

  /** Starts the server of the first host, or of one that has had one. Call `stop` also if it fails. @throws HostsError, DataError, the reason of the signal */
  async start(signal = this.#stopping.signal): Promise<void> {
    const { machine, foundsGroup } = this.#options;
    if (foundsGroup && this.#folder.readAuthority() === undefined) await checkNoPeersWait(await this.#choosePlace());
    if (machine === undefined || this.#hasServed(machine)) await this.#start(await this.#create(), signal);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.served?.stop();
  }

  /** Returns when the store works, for which one of three servers needs another. @throws HostsError, the reason of the signal */
  async waitForStore(signal: AbortSignal): Promise<void> {
    const { served } = this;
    const life = served?.life;
    if (served === undefined || life === undefined) return;
    const others = (served.admissions.servers ?? [])
      .map(({ host }) => host)
      .filter((one) => one !== this.#options.host);
    const reportAfter = (ms: number, report: (problem: HostsError) => void) =>
      setTimeout(() => {
        const problem = served.findProblem();
        if (problem !== undefined && this.refusal === undefined) report(problem);
      }, ms);
    const timers = [
      reportAfter(waitReportedMs, ({ message }) =>
        this.#output.print(`waiting for ${others.join(' or ')}: ${message}`),
      ),
      reportAfter(waitAdvisedMs, ({ message, fix }) => this.#output.warn(`still waiting, since ${message}: ${fix}`)),
    ];
    await life.until(() => life.isUsable, signal).finally(() => timers.forEach(clearTimeout));
  }

  /**
   * Becomes one of three servers, now or when a place is free. The third returns when they have formed a cluster. A
   * failure is only a warning, since the host works without a server of its own.
   */
  async joinServers(nats: NatsConnection): Promise<void> {
    const { admissions } = this.served ?? {};
    const isAlone = this.#options.machine === undefined && !admissions?.isReplicated;
    const isEnrolled = isAlone || (await this.#enrol(nats));
    const formed = this.#followForming(nats, isEnrolled).catch(
      reportUnexpected(this.#output.warn, 'joining the NATS servers'),
    );
    const isThird = admissions === undefined && this.served?.admissions.servers?.length === serversWanted;
    if (!isThird || (await Promise.race([formed.then(() => true), sleep(formingMaxMs, false, { ref: false })]))) return;
    this.#output.warn('the NATS servers have not formed a cluster yet: check that they reach each other on both ports');
  }

  /** Waits until this host has a server, and all three have the cluster's buckets. @throws when the host ends */
  async #followForming(nats: NatsConnection, isEnrolled: boolean): Promise<void> {
    const pause = (ms: number) => sleep(ms, undefined, { signal: this.#stopping.signal });
    if (!isEnrolled)
      do await pause(enrolEveryMs);
      while (!(await this.#enrol(nats)));
    const served = this.served as ServedNats;
    await served.life?.until(() => served.admissions.isReplicated === true, this.#stopping.signal);
    this.#open(served);
    const isComplete = async () => {
      const buckets = await readBucketReplicas(nats, this.#options.cluster);
      return buckets.every(({ current }) => current.length === serversWanted);
    };
    while (!(await isComplete().catch(() => false))) await pause(pollMs);
    const hosts = served.admissions.servers?.map(({ host }) => host) ?? [];
    this.#output.print(`NATS runs on ${listWords(hosts)}, and needs any two of them`);
  }

  /** Returns whether this host is one of the servers now. */
  async #enrol(nats: NatsConnection, otherPort?: number): Promise<boolean> {
    const { host, serveNats } = this.#options;
    try {
      const served = this.served ?? (await this.#create(otherPort));
      const hosts = await served.enrol(nats);
      this.#stopping.signal.throwIfAborted();
      if (!hosts.includes(host)) {
        const fix = 'to replace one that is gone for good, run troupe cluster token --revoke NAME';
        return this.#warnOnce(`this host runs no NATS server, since ${listWords(hosts)} do; ${fix}`);
      }
      if (this.served !== undefined) return true;
      await this.#start(served, this.#stopping.signal);
      const own = served.admissions.servers?.find((one) => one.host === host);
      this.#output.print(
        `NATS server ${hosts.length} of ${serversWanted}  for hosts ${own?.address}  for servers ${own?.route}`,
      );
      return true;
    } catch (error) {
      // Servers listen only once there are three, so a port that seems free can be that of another one at this address.
      const isTaken = error instanceof HostsError && error.code === 'in-use';
      const mayMove = serveNats === undefined && this.served === undefined && otherPort === undefined;
      if (isTaken && mayMove) return this.#enrol(nats, drawSparePort());
      const fix = error instanceof HostsError ? `; ${error.fix}` : '';
      return this.#warnOnce(`this host cannot be one of the three NATS servers yet: ${(error as Error).message}${fix}`);
    }
  }

  #warnOnce(warning: string): false {
    if (warning !== this.#warning && !this.#stopping.signal.aborted) this.#output.warn(warning);
    this.#warning = warning;
    return false;
  }

  /** Returns whether the folder has this machine's server. One from before the machine was revoked is removed. */
  #hasServed({ folder }: JoinedMachine): boolean {
    const stored = this.#folder.readAdmissions();
    if (stored === undefined) {
      this.#checkIsNotRestored(folder);
      return false;
    }
    const { cluster: key } = provideKeys(folder, 'control');
    if (stored.machines.some(({ keys }) => keys.cluster === key)) return true;
    if (!this.#folder.hasAuthorityOf(folder)) {
      const fix = `if it was restored here, start it with troupe up --serve-nats; otherwise ${oldMachineFix}`;
      throw new HostsError('differs', dirname(this.#folder.path), 'has the NATS server of another cluster', fix);
    }
    rmSync(this.#folder.path, { recursive: true });
    return false;
  }

  /** A machine's usual command must not take a folder that was restored there for one of the old cluster. */
  #checkIsNotRestored(keys: string): void {
    const { dataFolder } = this.#options;
    const authority = fingerprintOf(new X509Certificate(readFileSync(join(keys, 'ca.pem'))));
    if (!peekDocument(dataFolder)?.predecessors?.some(({ servers }) => servers?.authority === authority)) return;
    const fix = 'if it was restored here, start it with troupe up --serve-nats; otherwise join with a new line';
    throw new HostsError('differs', dataFolder, 'has a restored cluster, and these keys are those of the old one', fix);
  }

  async #start(served: ServedNats, signal: AbortSignal): Promise<void> {
    this.served = served;
    try {
      await served.start(signal);
    } catch (error) {
      this.served = undefined;
      await served.stop();
      throw error;
    }
    if (this.#options.machine === undefined || served.admissions.isReplicated) this.#open(served);
  }

  #open(served: ServedNats): void {
    const { serveNats, advertise, onOpen } = this.#options;
    this.tokens ??= new ServerTokens(served, serveNats && describeNatsReach({ listen: serveNats.host, advertise }));
    served.storeServers();
    onOpen?.({ addresses: served.addresses.toReversed(), keys: served.operator.folder });
  }

  async #create(otherPort?: number): Promise<ServedNats> {
    const { cluster, host, modules, machine } = this.#options;
    const place = await this.#choosePlace(otherPort);
    // Other machines' clocks may be behind.
    const lifetime = { notBeforeMs: Date.now() - 30 * dayMs, notAfterMs: Date.now() + 3650 * dayMs };
    return new ServedNats({
      program: findServerProgram(),
      place,
      cluster,
      host,
      joined: machine,
      print: this.#output.print,
      warn: this.#output.warn,
      folder: this.#folder,
      addons: modules.flatMap(({ components }) => components.map(({ name }) => name)),
      makeAuthority: () => makeAuthority('troupe-nats-ca', lifetime),
      issueCertificate: (authority, key, names) => issuePeerCertificate(authority, key, names, lifetime),
    });
  }

  /**
   * Returns the place that the options name, or else the earlier one while the machine has its address, or else a new
   * one. `otherPort` asks for a new one.
   */
  async #choosePlace(otherPort?: number): Promise<ServerPlace> {
    const { serveNats, advertise, machine } = this.#options;
    const earlier = otherPort === undefined ? this.#folder.readPlace() : undefined;
    if (earlier !== undefined && serveNats === undefined && (await isOwnAddress(earlier.listen.host))) return earlier;
    const first = parseServerAddress(machine?.server ?? '') as ServerAddress;
    const listen = serveNats ?? (await chooseListenAddress(first, otherPort ?? earlier?.listen.port));
    // Without --serve-nats, --advertise is meant for the API server alone.
    const { kubeconfigHost = listen.host } = listenAddressOf({
      listen: listen.host,
      advertise: serveNats && advertise,
    });
    const routePort = earlier?.listen.port === listen.port ? earlier.routePort : await chooseRoutePort(listen);
    return { listen, advertisedHost: kubeconfigHost.toLowerCase(), routePort };
  }
}
