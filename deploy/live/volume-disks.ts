/** The disks that outlast a live cluster, besides etcd's: volumes of the nodes' runtimes and the cloud, and users' add-ons. */

import { tokenOf } from '../../actors/addons/addon.ts';
import { componentOf } from '../../cluster/certificates/connections.ts';
import type { AddonModule } from '../../cluster/extensions/typescript/addon-module.ts';
import { addonsOfModule } from '../../cluster/extensions/typescript/load-addons.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import type { DurableDisk } from '../../engine/disk/folder-syncer.ts';
import { SharedFolder } from '../../engine/disk/shared-folder.ts';
import type { FileName } from '../../protocol/actor.ts';
import { cloudVolumesFile, nodeFoldersFile } from '../../protocol/messages/volume-files.ts';

/** Where the files of volumes go. */
export interface VolumeDisks {
  /** The addresses that have stored files at the start. */
  readonly addresses: readonly string[];
  diskAt(address: string): DurableDisk | undefined;
}

/** Keeps the files of volumes in a folder, and the disks of the actors that users' add-ons bring. */
export function storedVolumes(folder: DiskFolder, modules: readonly AddonModule[] = []): VolumeDisks {
  const shared = new SharedFolder(folder);
  const tokens = modules.flatMap((module) => addonsOfModule(module).map(tokenOf));
  return {
    addresses: shared.addresses(),
    diskAt(address) {
      if (tokens.includes(componentOf(address))) return shared.wholeDiskOf(address);
      const file = volumesFileAt(address);
      return file === undefined ? undefined : shared.diskOf(address, file);
    },
  };
}

/** Keeps them nowhere, and says so at the first write: the rest of a cluster of several hosts outlives this one. */
export function unstoredVolumes(warn: (message: string) => void): VolumeDisks {
  let hasWarned = false;
  const diskWith = (file: FileName): DurableDisk => ({
    contents: () => new Map(),
    openSyncer: () => ({
      isNeededFor(files) {
        if (hasWarned || !files.some(({ name }) => name === file)) return false;
        hasWarned = true;
        warn('a pod writes to a volume whose files are lost when this host restarts; --data-dir keeps them');
        return false;
      },
      syncNow: () => undefined,
      begin: (_, onEnd) => onEnd(undefined),
      close: async () => {},
    }),
  });
  return {
    addresses: [],
    diskAt(address) {
      const file = volumesFileAt(address);
      return file === undefined ? undefined : diskWith(file);
    },
  };
}

/** Returns the file in which the actor at an address keeps such volumes, if it does. */
function volumesFileAt(address: string): FileName | undefined {
  const [, place, ...rest] = address.split('.');
  if (place === 'node') return rest.length === 2 && rest[1] === 'runtime' ? nodeFoldersFile : undefined;
  return rest.at(-1) === 'cloud' && rest.length === (place === 'host' ? 2 : 1) ? cloudVolumesFile : undefined;
}
