/** The disks that outlast a live cluster, besides etcd's: volumes of the nodes' runtimes and the cloud, and users' add-ons. */

import { tokenOf } from '../../actors/addons/addon.ts';
import { addonsOfModule } from '../../cluster/addons/load-addons.ts';
import { componentOf } from '../../cluster/certificates/connections.ts';
import type { DesiredFile, DiskFolder } from '../../engine/disk/folder.ts';
import type { DurableDisk } from '../../engine/disk/folder-syncer.ts';
import { addressOfFile, SharedFolder } from '../../engine/disk/shared-folder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { FileName } from '../../protocol/actor.ts';
import { cloudVolumesFile, nodeFoldersFile } from '../../protocol/messages/volume-files.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';

/** A file that outlasts a run, by its name in the folder of volumes. */
export interface KeptFile {
  readonly name: FileName;
  readonly records: readonly unknown[];
  /** Whether it is the log of a keeper of volumes, and not the file of an add-on. */
  readonly hasVolumes: boolean;
}

/** Where the files of volumes go, and the disks of the actors that users' add-ons bring. */
export class VolumeDisks {
  /** Whether any has a file, or has had one. */
  isUsed: boolean;
  readonly #folder: DiskFolder | undefined;
  #shared: SharedFolder | undefined;
  readonly #tokens: readonly string[];
  #createFolder: (() => DiskFolder | undefined) | undefined;

  /** Without a folder, `createFolder` is called once, at the first write. If it returns none, they are kept nowhere. */
  constructor(
    folder: DiskFolder | undefined,
    modules: readonly AddonModule[] = [],
    createFolder?: () => DiskFolder | undefined,
  ) {
    this.#folder = folder;
    this.#shared = folder && new SharedFolder(folder);
    this.#tokens = modules.flatMap((module) => addonsOfModule(module).map(tokenOf));
    this.#createFolder = folder === undefined ? createFolder : undefined;
    this.isUsed = this.addresses.length > 0;
  }

  /** The addresses that have stored files at the start. */
  get addresses(): string[] {
    return this.#shared?.addresses() ?? [];
  }

  diskAt(address: string): DurableDisk | undefined {
    const isAddon = this.#isAddon(address);
    const file = volumesFileAt(address);
    if (!isAddon && file === undefined) return undefined;
    const findDisk = () =>
      file === undefined ? this.#shared?.wholeDiskOf(address) : this.#shared?.diskOf(address, file);
    const stored = findDisk();
    let syncer = stored?.openSyncer();
    const isNeededFor = (files: readonly DesiredFile[]) => {
      if (!files.some(({ name }) => isAddon || name === file)) return false;
      this.#handleWrite();
      syncer ??= findDisk()?.openSyncer();
      return syncer !== undefined;
    };
    return {
      contents: () => stored?.contents() ?? new Map(),
      openSyncer: () => ({
        isNeededFor,
        syncNow: (files) => syncer?.syncNow(files),
        begin: (files, onEnd) => (syncer === undefined ? onEnd(undefined) : syncer.begin(files, onEnd)),
        erase: () => syncer?.erase?.(),
        close: async () => syncer?.close(),
      }),
    };
  }

  /** Returns the files as they are now in a run, with what is not synced yet. */
  keptFiles(engine: Pick<Engine, 'usedDisks'>): KeptFile[] {
    const disks = engine.usedDisks();
    const untouched = [...(this.#folder?.contents() ?? [])].filter(([name]) => !disks.has(addressOfFile(name)));
    const used = [...disks].flatMap(([address, disk]) => {
      if (this.#isAddon(address)) return disk.files().map((file) => [`${address} ${file}`, disk.read(file)] as const);
      const file = volumesFileAt(address);
      return file === undefined || disk.read(file).length === 0 ? [] : [[address, disk.read(file)] as const];
    });
    return [...untouched, ...used].map(([name, records]) => ({
      name,
      records,
      hasVolumes: name === addressOfFile(name),
    }));
  }

  #isAddon(address: string): boolean {
    return this.#tokens.includes(componentOf(address));
  }

  #handleWrite(): void {
    this.isUsed = true;
    const created = this.#createFolder?.();
    this.#createFolder = undefined;
    if (created !== undefined) this.#shared = new SharedFolder(created);
  }
}

/** Returns the file in which the actor at an address keeps such volumes, if it does. */
function volumesFileAt(address: string): FileName | undefined {
  const [, place, ...rest] = address.split('.');
  if (place === 'node') return rest.length === 2 && rest[1] === 'runtime' ? nodeFoldersFile : undefined;
  return rest.at(-1) === 'cloud' && rest.length === (place === 'host' ? 2 : 1) ? cloudVolumesFile : undefined;
}
