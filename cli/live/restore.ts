/** `troupe up --restore`: decides where a saved cluster goes on, writes its folder, and says what may be lost. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Backup, readBackup } from '../../deploy/backup/backup-file.ts';
import { restoreFolder } from '../../deploy/backup/restore-folder.ts';
import type { SavedHosts } from '../../deploy/backup/saved-cluster.ts';
import { readSurvivor } from '../../deploy/backup/surviving-folder.ts';
import { defaultHostFolder } from '../../deploy/hosts/host-folder.ts';
import { formatTime } from '../../deploy/join/join-token.ts';
import { storePrivately } from '../../deploy/join/machine-keys.ts';
import { DataError } from '../../deploy/live/data-error.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { UsageError } from '../shared/arguments.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import { restoredFile } from './restored-mark.ts';

/** The options that matter for a restore. */
export interface RestoreOptions {
  readonly source: string;
  readonly dataDir: string | undefined;
  readonly name: string | undefined;
  /** Whether the command starts a host of several. */
  readonly isHost: boolean;
  readonly acceptsLoss: boolean;
}

/** A restore that has been checked, and has changed nothing yet. */
export class Restore {
  readonly dataDir: string;
  readonly #source: string;
  readonly #isFolder: boolean;
  readonly #backup: Backup;

  /** Reads and checks the source. @throws DataError, FolderError, InUseError, UsageError */
  constructor({ source, dataDir, name, isHost, acceptsLoss }: RestoreOptions) {
    this.#source = resolve(source);
    this.#isFolder = existsSync(source) && statSync(source).isDirectory();
    this.#backup = this.#isFolder ? readSurvivor(this.#source, acceptsLoss) : readBackup(source);
    const { hosts } = this;
    if (hosts !== undefined && !isHost)
      throw new UsageError(`${source} has a cluster of several hosts`, 'add --serve-nats ADDRESS, or --nats URL');
    if (hosts === undefined && isHost)
      throw new UsageError(`${source} has a cluster in one process`, 'omit --serve-nats, --nats and --hosts');
    if (hosts !== undefined && name !== undefined && name !== hosts.host)
      throw new UsageError(`${source} goes on as host ${hosts.host}, with its nodes`, 'omit --name');
    const usual = this.#isFolder ? source : hosts && defaultHostFolder(hosts.document.frame.name, hosts.host);
    const path = dataDir ?? usual;
    if (path === undefined) throw new UsageError('--restore needs a folder for the cluster', 'add --data-dir DIR');
    this.dataDir = resolve(path);
    this.#checkIsNew();
  }

  /** The cluster, if it has several hosts. */
  get hosts(): SavedHosts | undefined {
    const { shape } = this.#backup;
    return 'document' in shape ? shape : undefined;
  }

  /** Writes the folder, and reports. @throws DataError, InUseError */
  run({ print, warn }: CommandOutput): void {
    const aside = restoreFolder(this.#backup, this.dataDir, this.#isFolder ? this.#source : undefined);
    storePrivately(this.dataDir, restoredFile, this.#source);
    print(`restored ${this.#source}, as of ${formatTime(this.#backup.savedAt)}`);
    if (aside !== undefined) print(`what was in ${this.dataDir} is now in ${aside}`);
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
    const others = Object.keys(hosts?.document.hosts ?? {}).filter((name) => name !== hosts?.host);
    const ofFolder =
      hosts === undefined ? [] : ['writes that the other members of etcd had and this one lacked are lost'];
    const ofFile = ['all changes since then are lost, and so are the files in volumes'];
    const hasKeys = Object.keys(this.#backup.keys).length > 0;
    const notJoined = others.filter((name) => hosts?.document.hosts[name]?.parent !== hosts?.host);
    return [
      ...(this.#isFolder ? ofFolder : ofFile),
      ...(hasKeys ? [] : ['that host had no API server, and so no keys: kubeconfigs and tokens must be made again']),
      ...(notJoined.length === 0
        ? []
        : [
            `${listWords(notJoined)} can come back only as new machines: stop them, move their data folders away, and join with a new line`,
          ]),
    ];
  }
}
