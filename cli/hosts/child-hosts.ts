/** The further hosts of `--hosts`: their keys and options, and the order in which they start. */

import { existsSync } from 'node:fs';
import { extname, join } from 'node:path';
import type { NatsConnection } from 'nats';
import { defaultHostFolder } from '../../deploy/hosts/host-folder.ts';
import { forbiddenAmong } from '../../deploy/hosts/key-rights.ts';
import type { HostShare } from '../../deploy/hosts/machine-shares.ts';
import { type JoinedMachine, natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import { childrenFolderName } from '../../deploy/live/data-folder.ts';
import { HostsError } from '../../deploy/nats/hosts-error.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import { ChildHost } from './child-host.ts';
import type { HostOptions } from './host-settings.ts';

/** The host of the command's own process. */
interface ParentHost {
  readonly options: HostOptions;
  readonly nats: NatsOptions;
  readonly connection: NatsConnection;
  readonly folder: string | undefined;
  /** On a served NATS: returns the keys of a child, which is admitted first if it is new. */
  readonly admit: ((name: string) => Promise<JoinedMachine>) | undefined;
}

/** The children of one host. */
export class ChildHosts {
  readonly #parent: ParentHost;
  readonly #output: CommandOutput;
  readonly #reopenLogs = () => {
    for (const child of this.#children) child.signal('SIGHUP');
  };
  #options: HostOptions[] = [];
  #children: ChildHost[] = [];

  constructor(parent: ParentHost, output: CommandOutput) {
    this.#parent = parent;
    this.#output = output;
  }

  get names(): string[] {
    return this.#options.map(({ host }) => host);
  }

  /** Gets the keys of all children, before anything is claimed. @throws HostsError, InputError */
  async prepare(shares: readonly HostShare[]): Promise<void> {
    this.#options = [];
    for (const [i, share] of shares.entries())
      this.#options.push({ ...optionsOfChild(this.#parent, share, i + 1), ...(await this.#accessOf(share.host)) });
  }

  /** Returns when all children run. They claim one after the other, so that nodes are numbered in order. @throws InputError */
  async start(): Promise<void> {
    this.#children = this.names.map((name) => new ChildHost(name, this.#output));
    if ((this.#parent.options.logging?.log ?? '-') !== '-') process.on('SIGHUP', this.#reopenLogs);
    for (const [i, options] of this.#options.entries()) {
      // A client stays with the server that answers first, so all of them have to serve by then.
      const isAfterServers = options.roles.length === 0 && this.#options[i - 1]?.roles.length === 1;
      if (isAfterServers) await Promise.all(this.#children.slice(0, i).map((child) => child.ready()));
      await this.#children[i]?.join(options);
    }
    await Promise.all(this.#children.map((child) => child.ready()));
  }

  async stop(): Promise<void> {
    process.off('SIGHUP', this.#reopenLogs);
    await Promise.all(this.#children.map((child) => child.stop()));
  }

  async #accessOf(host: string): Promise<Pick<HostOptions, 'nats' | 'admittedAs' | 'joinedServer'>> {
    const { admit, nats, connection } = this.#parent;
    const name = `troupe host ${host}`;
    if (admit !== undefined) {
      const machine = await admit(host);
      const admittedAs = machine.role === 'control' ? 'control' : 'nodes';
      return { nats: natsOptionsOf(machine, 'cluster', name), admittedAs, joinedServer: machine.server };
    }
    if ((await forbiddenAmong(connection, [`${inboxOf(host)}.>`])).size === 0) return { nats: { ...nats, name } };
    const fix = 'omit --hosts, and start each host by itself, with its own key from users.yaml';
    throw new HostsError('bad-ask', '--hosts', `the NATS key of this host does not allow a host named ${host}`, fix);
  }
}

/** Returns the options of the child with a number, from 1. */
function optionsOfChild({ options, folder }: ParentHost, share: HostShare, number: number): Omit<HostOptions, 'nats'> {
  const { cluster, modules, metrics, record, flight, logging, reachableHosts = [], acceptsLoss = false } = options;
  const { host, nodes, hasApiServer } = share;
  // A child may have created a folder for its volumes before its parent had one.
  const hasOwnFolder = options.dataDir === undefined && existsSync(defaultHostFolder(cluster, host));
  return {
    cluster,
    host,
    nodes,
    modules,
    flight,
    logging,
    reachableHosts,
    acceptsLoss,
    allowsOpenNats: options.allowsOpenNats,
    parent: options.host,
    roles: hasApiServer ? [{ component: 'apiserver' }] : [],
    releasesAtEnd: options.releasesAtEnd,
    dataDir: hasOwnFolder ? undefined : folder && join(folder, childrenFolderName, host),
    metrics: metrics && { ...metrics, port: metrics.port === 0 ? 0 : metrics.port + number },
    record: record && { ...record, path: withName(record.path, host) },
    port: 0,
    takeOver: [],
    manifests: [],
    waitsForNodes: false,
  };
}

/** `run.troupe` becomes `run.b-h2.troupe`. */
function withName(path: string, host: string): string {
  const ending = extname(path);
  return `${path.slice(0, path.length - ending.length)}.${host}${ending}`;
}
