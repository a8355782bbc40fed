/** A host's part in backups and restores: it hands out its volumes, gets those of a restore, and passes on the others'. */

import type { NatsConnection } from 'nats';
import { BackupService } from '../../deploy/backup/backup-service.ts';
import { HeldVolumes } from '../../deploy/backup/held-volumes.ts';
import {
  type CapturedVolumes,
  captureVolumesOf,
  encodeKeptFiles,
  serveVolumes,
} from '../../deploy/backup/host-volumes.ts';
import { readKeysOf } from '../../deploy/backup/saved-cluster.ts';
import { awaitedFilesOf, deliverVolumes, receiveVolumes } from '../../deploy/backup/volume-delivery.ts';
import { type EntryNews, updateEntry } from '../../deploy/hosts/claims.ts';
import type { ServedServers } from '../../deploy/hosts/cluster-document.ts';
import { defaultHostFolder, HostFolder } from '../../deploy/hosts/host-folder.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import { ownerOf } from '../../deploy/hosts/volume-owners.ts';
import type { LiveCluster } from '../../deploy/live/live-cluster.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import { addressOfFile } from '../../engine/disk/shared-folder.ts';
import { version } from '../../engine/process/version.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import type { HostOptions } from './host-settings.ts';

/** The volumes of one start of a host. */
export class HostVolumes {
  readonly #nats: NatsConnection;
  readonly #output: CommandOutput;
  readonly #atEnd: (cleanup: () => void) => void;
  #folder: HostFolder | undefined;
  /** The folder, if it was created only after the start. */
  #created: HostFolder | undefined;
  #live: LiveCluster | undefined;

  constructor(
    nats: NatsConnection,
    folder: HostFolder | undefined,
    output: CommandOutput,
    atEnd: (cleanup: () => void) => void,
  ) {
    this.#nats = nats;
    this.#folder = folder;
    this.#output = output;
    this.#atEnd = atEnd;
    atEnd(() => this.#created?.lock.release());
  }

  /** Returns the addresses of the actors whose restored files it holds. @throws DataError */
  heldAddresses(): string[] {
    return this.#held?.addresses() ?? [];
  }

  /** Returns what the host's entry says once it has left. Without a folder, its files end with it. */
  lastNews(): EntryNews {
    return this.#live === undefined ? {} : { hasVolumes: this.#folder !== undefined && this.#live.volumes.isUsed };
  }

  /** Opens them, once they have all files of a restore. @throws DataError, FolderError, the reason of the signal */
  async open(membership: Membership, { acceptsLoss = false }: HostOptions, signal: AbortSignal) {
    if (awaitedFilesOf(membership).length > 0) this.#folder ??= this.#createFolder(membership);
    const held = this.#held;
    if (held !== undefined) await receiveVolumes({ ...this.#output, nats: this.#nats, membership, held }, signal);
    return this.#folder?.volumes({ acceptsLoss });
  }

  /** Creates the folder at the first write. A host that gives up its nodes at its end has no use for one. */
  create(membership: Membership, { releasesAtEnd }: HostOptions): DiskFolder | undefined {
    const loss = 'this host loses the files in its volumes when it stops';
    const fix = '--data-dir keeps them';
    if (releasesAtEnd) {
      this.#output.warn(`with --release-on-exit, ${loss}; ${fix}`);
      return undefined;
    }
    try {
      const { document, host, process } = membership;
      const folder = this.#createFolder(membership);
      // With this copy, a later start notices if the files are those of another cluster.
      folder.storeDocument(updateEntry(document, host, process.id, { hasVolumes: true }));
      const volumes = folder.volumes();
      this.#folder = folder;
      return volumes;
    } catch (error) {
      this.#output.warn(`${(error as Error).message}: ${loss}; ${fix} in another folder`);
      return undefined;
    }
  }

  /** Answers the other hosts until the end. Returns the service that answers `troupe cluster backup`. */
  serve(membership: Membership, live: LiveCluster, client: ClusterClient, servers: () => ServedServers | undefined) {
    const { cluster, host, entry } = membership;
    const nats = this.#nats;
    const held = this.#held;
    const ending = new AbortController();
    const capture = () => this.#capture(membership, live);
    const subscription = serveVolumes(nats, cluster, host, capture);
    if (held !== undefined) void deliverVolumes({ ...this.#output, nats, membership, held }, ending.signal);
    this.#live = live;
    this.#atEnd(() => {
      ending.abort();
      subscription.unsubscribe();
    });
    const captureOf = async (name: string): Promise<CapturedVolumes | undefined> => {
      if (name === host) return { pieces: capture() };
      return membership.document.hosts[name]?.leftAt === undefined ? captureVolumesOf(nats, cluster, name) : undefined;
    };
    // A host with all of etcd can be saved while NATS is away.
    const readDocument = () => membership.refresh().catch(() => membership.document);
    const members = entry.roles.etcd ?? [];
    return new BackupService({
      engine: live.engine,
      client,
      members: members.map((index) => ({ index, address: controlPlaneAddress(cluster, 'etcd', index) })),
      captureVolumes: async () => {
        const names = Object.keys((await readDocument()).hosts);
        return new Map(await Promise.all(names.map(async (name) => [name, await captureOf(name)] as const)));
      },
      describe: async () => ({
        shape: { document: await readDocument(), host },
        keys: this.#folder ? readKeysOf(this.#folder.keys) : {},
        servers: servers(),
      }),
    });
  }

  get #held(): HeldVolumes | undefined {
    return this.#folder && new HeldVolumes(this.#folder.path);
  }

  /** Files must outlast a restart, so a host that writes some, or gets restored ones, has a folder from then on. */
  #createFolder({ cluster, host }: Membership): HostFolder {
    const path = defaultHostFolder(cluster, host);
    const state = { since: Date.now(), server: '', control: '', dataDir: path };
    const folder = new HostFolder(path, { cluster, host }, version(), state);
    this.#created = folder;
    this.#output.print(`data in ${path}`);
    return folder;
  }

  /** Returns the blobs of its own files, and of those that it holds. What is left of another host's actor is outdated. */
  #capture({ document, host }: Membership, { volumes, engine }: LiveCluster): Generator<Uint8Array> {
    const isOwn = (address: string) => (ownerOf(document, address)?.host ?? host) === host;
    const own = encodeKeptFiles(volumes.keptFiles(engine).filter(({ name }) => isOwn(addressOfFile(name))));
    const held = this.#held;
    const others = held?.addresses().map((address) => held.piecesOf(address)) ?? [];
    return (function* () {
      for (const pieces of [own, ...others]) yield* pieces;
    })();
  }
}
