/** The disk of a machine of the soak: a file system of its own, which a power cut leaves with only what was synced. */

import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { syncFile } from '../../engine/disk/durable-files.ts';
import { retry } from './in-time.ts';

const run = promisify(execFile);
/** `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`: from then on, nothing reaches the device. */
const shutDown =
  'open(my $folder, "<", $ARGV[0]) or die $!; ioctl($folder, 0x8004587D, my $flag = pack("L", 2)) or die $!';

const mounted = new Set<string>();

/** Unmounts all disks, so that their folders can be removed. */
export async function unmountDisks(): Promise<void> {
  for (const path of mounted) await run('umount', ['--lazy', path]).catch(() => {});
}

/** A disk that is mounted, or only a folder. */
export class SoakDisk {
  readonly path: string;
  readonly #image: string | undefined;

  /** Creates and mounts a disk. That needs root and a loop device; without them it is a folder that loses nothing. */
  static async create(path: string, image: string): Promise<SoakDisk> {
    mkdirSync(path, { recursive: true });
    try {
      await run('mkfs.ext4', ['-q', '-F', '-b', '4096', image, '4G']);
      await run('mount', ['-o', 'loop', image, path]);
      mounted.add(path);
      return new SoakDisk(path, image);
    } catch {
      return new SoakDisk(path, undefined);
    }
  }

  private constructor(path: string, image: string | undefined) {
    this.path = path;
    this.#image = image;
  }

  get losesUnsyncedData(): boolean {
    return this.#image !== undefined;
  }

  /**
   * Drops what has not been written back. Linux writes files back one by one, so `isWrittenBack` chooses those that have
   * just made it. `endProcesses` must end all that use the disk, which are frozen until then.
   */
  async losePower(isWrittenBack: () => boolean, endProcesses: () => Promise<void>): Promise<void> {
    if (this.#image === undefined) return endProcesses();
    for (const entry of readdirSync(this.path, { recursive: true, withFileTypes: true }))
      if (entry.isFile() && isWrittenBack()) syncFile(join(entry.parentPath, entry.name));
    await run('perl', ['-e', shutDown, this.path]);
    await endProcesses();
    // The last thread of a process may still be closing its files.
    await retry(() => run('umount', [this.path]));
    await run('mount', ['-o', 'loop', this.#image, this.path]);
  }
}

/** Says what a power cut does to these disks. */
export function describeDisks(disks: readonly SoakDisk[]): string {
  return disks.every((disk) => disk.losesUnsyncedData)
    ? 'a power cut drops unsynced data'
    : 'NOT TESTED: a power cut drops no unsynced data here, since that needs root, loop devices and mkfs.ext4';
}
