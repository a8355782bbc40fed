/** `troupe up --restore`: decides where a saved cluster goes on, writes its folder, and says what may be lost. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { openBackup } from '../../deploy/backup/backup-file.ts';
import { describeMissingVolumes } from '../../deploy/backup/missing-volumes.ts';
import { restoreFolder } from '../../deploy/backup/restore-folder.ts';
import type { SavedCluster, SavedHosts } from '../../deploy/backup/saved-cluster.ts';
import { readSurvivor } from '../../deploy/backup/surviving-folder.ts';
import { defaultHostFolder } from '../../deploy/hosts/host-folder.ts';
import { formatTime } from '../../deploy/join/join-token.ts';
import { storePrivately } from '../../deploy/join/machine-keys.ts';
import { DataError } from '../../deploy/live/data-error.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { UsageError } from '../shared/arguments.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { restoredFile } from './restored-mark.ts';
import { withPresentAddons } from './saved-addons.ts';

const ownFolders = 'they are empty unless their hosts join with their old data folders';

/** The options that matter for a restore. */
export interface RestoreOptions {
  readonly source: string;
  readonly dataDir: string | undefined;
  readonly name: string | undefined;
  /** Whether the command starts a host of several. */
  readonly isHost: boolean;
  readonly servesNats: boolean;
  readonly acceptsLoss: boolean;
}

/** A restore that has been checked, and has changed nothing yet. */
export class Restore {
  readonly dataDir: string;
  readonly #source: string;
  readonly #saved: SavedCluster;
  readonly #servesNats: boolean;

  /** Reads and checks the source. @throws DataError, FolderError, InUseError, UsageError */
  constructor({ source, dataDir, name, isHost, servesNats, acceptsLoss }: RestoreOptions) {
    this.#source = resolve(source);
    this.#servesNats = servesNats;
    const isFolder = existsSync(source) && statSync(source).isDirectory();
    this.#saved = isFolder ? readSurvivor(this.#source, acceptsLoss) : openBackup(source);
    const { hosts } = this;
    if (hosts !== undefined && !isHost)
      throw new UsageError(`${source} has a cluster of several hosts`, 'add --serve-nats ADDRESS, or --nats URL');
    if (hosts === undefined && isHost)
      throw new UsageError(`${source} has a cluster in one process`, 'omit --serve-nats, --nats and --hosts');
    if (hosts !== undefined && name !== undefined && name !== hosts.host)
      throw new UsageError(`${source} goes on as host ${hosts.host}, with its nodes`, 'omit --name');
    const usual = isFolder ? source : hosts && defaultHostFolder(hosts.document.frame.name, hosts.host);
    const path = dataDir ?? usual;
    if (path === undefined) throw new UsageError('--restore needs a folder for the cluster', 'add --data-dir DIR');
    this.dataDir = resolve(path);
    this.#checkIsNew();
  }

  /** The cluster, if it has several hosts. */
  get hosts(): SavedHosts | undefined {
    const { shape } = this.#saved.outline;
    return 'document' in shape ? shape : undefined;
  }

  /** Checks that a cluster in one process will find its modules. @throws InputError */
  checkAddons(options: ClusterOptions): void {
    const { shape } = this.#saved.outline;
    if ('description' in shape) withPresentAddons(shape.description.cluster as StoryCluster, options);
  }

  /** Writes the folder, and reports. @throws DataError, InUseError */
  run({ print, warn }: CommandOutput): void {
    const aside = restoreFolder(this.#saved, this.dataDir, this.#servesNats);
    this.#saved.close();
    storePrivately(this.dataDir, restoredFile, this.#source);
    print(`restored ${this.#source}, as of ${formatTime(this.#saved.outline.savedAt)}`);
    if (aside !== undefined) print(`the cluster that was in ${this.dataDir} is now in ${aside}`);
    for (const line of this.#describeLosses()) warn(line);
    print(`from now on, start it without --restore, and with --data-dir ${shellQuote(this.dataDir)}`);
  }

  /** Refuses a command that is run again, as by a service at each boot: it would undo all that has happened since. */
  #checkIsNew(): void {
    const mark = join(this.dataDir, restoredFile);
    if (!existsSync(mark) || readFileSync(mark, 'utf8') !== this.#source) return;
    const fix = `start it without --restore, and with --data-dir ${shellQuote(this.dataDir)}; to restore it again, first remove ${mark}`;
    throw new DataError(this.dataDir, `was already restored from ${this.#source}`, fix);
  }

  #describeLosses(): string[] {
    const { hosts } = this;
    const { keys } = this.#saved.outline;
    const others = Object.entries(hosts?.document.hosts ?? {})
      .filter(([name, { parent }]) => name !== hosts?.host && parent !== hosts?.host)
      .map(([name]) => name);
    const rejoin = `${listWords(others)} must join again, with a new line: stop them first, and each says what to do with its data folder`;
    const noKeys = 'that host had no API server, and so no keys: kubeconfigs and tokens must be made again';
    return [
      ...(this.#saved.folder === undefined ? this.#describeLossesOfBackup() : this.#describeLossesOfFolder(others)),
      ...(Object.keys(keys).length === 0 ? [noKeys] : []),
      ...(others.length > 0 ? [rejoin] : []),
    ];
  }

  #describeLossesOfBackup(): string[] {
    const { missingVolumes } = this.#saved.outline;
    const lost = 'all changes since then are lost';
    if (missingVolumes === undefined) return [`${lost}, and a backup of Troupe 0.8 has no files of volumes`];
    if (missingVolumes.length === 0) return [lost];
    return [lost, `the backup lacks the volumes of ${describeMissingVolumes(missingVolumes)}; ${ownFolders}`];
  }

  #describeLossesOfFolder(others: readonly string[]): string[] {
    const { hosts } = this;
    if (hosts === undefined) return [];
    const withVolumes = others.filter((name) => hosts.document.hosts[name]?.hasVolumes !== false);
    return [
      'writes that the other members of etcd had and this one lacked are lost',
      ...(withVolumes.length > 0 ? [`this folder lacks the volumes of ${listWords(withVolumes)}; ${ownFolders}`] : []),
    ];
  }
}
