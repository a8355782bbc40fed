/** Keeps one of three servers in step with the other two until their store works. `store-recovery.ts` decides. */

import { dirname } from 'node:path';
import type { NatsConnection } from 'nats';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { HostsError } from '../nats/hosts-error.ts';
import type { LocalServer } from './local-server.ts';
import { exchangeWithPeers } from './peer-exchange.ts';
import { checkStore } from './store-check.ts';
import { conditionAfter, generationFor, isRefilled, type StoreReport, uncheckedStore } from './store-recovery.ts';

/** One of three servers. */
export interface KeptServer {
  readonly host: string;
  readonly folder: string;
  /** The addresses of this server: the one for this machine, then the one for others. */
  readonly addresses: readonly [local: string, advertised: string];
  readonly local: LocalServer;
}

/** Returns the error for what cannot be done while a server is alone. */
export function noMajorityError({ host, folder, addresses, local }: KeptServer): HostsError {
  const others = (local.admissions.servers ?? []).map((one) => one.host).filter((one) => one !== host);
  const restore = `troupe up --serve-nats ${shellQuote(addresses[1])} --restore ${shellQuote(dirname(folder))}`;
  const fix = `start ${others.join(' or ')}; if they are gone for good, stop this host and run: ${restore}`;
  return new HostsError('nats', 'NATS', 'needs two of its three servers', fix);
}

/** The condition of the store, from one check to the next. */
export class StoreKeeper {
  readonly #server: KeptServer;
  #condition = uncheckedStore;
  #hasPeers = false;
  /** Set once the other servers have said that this machine is revoked. */
  #revocation: HostsError | undefined;

  constructor(server: KeptServer) {
    this.#server = server;
  }

  get report(): StoreReport {
    const { generation, isEmptied } = this.#server.local.store.record;
    return { generation, state: this.#condition.state, ...(isEmptied && { isEmptied }) };
  }

  get isSettled(): boolean {
    return this.#condition.state === 'works' && !this.report.isEmptied;
  }

  /** Returns why a host cannot use the store yet; undefined if it can. @throws HostsError once this machine is revoked */
  findProblem(): HostsError | undefined {
    if (this.#revocation !== undefined) throw this.#revocation;
    if (this.isSettled) return undefined;
    if (!this.#hasPeers) return noMajorityError(this.#server);
    const fix = 'check that the servers reach each other on both ports; a damaged store is rebuilt within a minute';
    return new HostsError('nats', 'NATS', 'has no leader for its store yet', fix);
  }

  /** Checks the store over connections to the own server, and does what is due. @throws HostsError, DataError */
  async check(connections: () => Promise<NatsConnection>[]): Promise<void> {
    const { host, addresses, local } = this.#server;
    const peers = this.isSettled ? [] : await this.#exchange();
    const generation = generationFor(this.report, peers);
    if (generation > this.report.generation) {
      this.#condition = uncheckedStore;
      return local.beginGeneration(generation);
    }
    const name = local.admissions.servers?.find((one) => one.host === host)?.name ?? '';
    const check = await checkStore({ name, address: addresses[0] }, connections());
    this.#condition = conditionAfter(this.#condition, check);
    local.isLeftOut = this.#condition.isLeftOut === true;
    if (this.report.isEmptied && isRefilled(local.store.record, check, peers)) local.store.markRefilled();
  }

  async #exchange(): Promise<readonly StoreReport[]> {
    const { host, folder, local } = this.#server;
    const { admissions, stores } = await exchangeWithPeers(folder, host, local.admissions).catch((error) => {
      if (error instanceof HostsError) this.#revocation = error;
      throw error;
    });
    this.#hasPeers = stores.length > 0;
    await local.apply(admissions);
    return stores;
  }
}
