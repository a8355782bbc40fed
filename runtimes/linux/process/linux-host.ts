/** The container as the host of real processes: with their own clock and timers, and with the files of their image. */

import { closeSync, openSync, readSync } from 'node:fs';
import type { WakeTimer } from '../../../kernel/calls/waits.ts';
import { FileSystem } from '../../../kernel/files/file-system.ts';
import type { ImageFiles, MountedImage } from '../../../kernel/files/image-files.ts';
import { joinPath, mountPointsOf, parentOf } from '../../../kernel/files/mounts.ts';
import { withProcessFiles } from '../../../kernel/processes/proc-files.ts';
import type { ProcessKernel } from '../../../kernel/processes/process-kernel.ts';
import { addTimer, removeTimer } from '../../../kernel/processes/timers.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import { preloadPath } from '../../preload/reports.ts';
import { RelayingHost } from '../../process/network/relaying-host.ts';
import { preloadEntry } from './node-watcher.ts';
import type { LinuxProcess, LinuxState } from './state.ts';

export class LinuxHost extends RelayingHost {
  /** The kernel of the step, whose processes `/proc` shows. */
  kernel!: ProcessKernel;
  readonly #state: LinuxState;
  readonly #files: ImageFiles;

  constructor(process: LinuxProcess, files: ImageFiles) {
    super(process);
    this.#state = process.state;
    this.#files = files;
  }

  override get executable() {
    return undefined;
  }

  override monotonic() {
    return this.#state.table.clock.nowNs / 1e6;
  }
  override now() {
    return this.monotonic() + this.#state.table.clock.wallOffsetUs / 1000;
  }
  override wakeAt(at: number, thread: number) {
    return addTimer(this.#state.table, { at, thread });
  }
  override clearTimer(timer: WakeTimer) {
    removeTimer(this.#state.table, timer);
  }

  override fileSystem() {
    const files = this.#files;
    const realImage: MountedImage = {
      entryAt: (path) => (path === preloadPath ? preloadEntry() : files.entryAt(path)),
      namesAt: (directory) => files.namesAt(directory),
      movedMounts: this.#state.movedMounts,
      read: readRealFile,
    };
    return new FileSystem({ ...withProcessFiles(super.fileSystem().store, this.kernel), realImage });
  }
}

function readRealFile(path: string, at: number, into: Uint8Array): void {
  const fd = openSync(path, 'r');
  try {
    into.fill(0, readSync(fd, into, 0, into.length, at));
  } finally {
    closeSync(fd);
  }
}

const linksMax = 40;

/** Returns the mounts whose paths lead through a link of the image, by the paths without links. */
export function findMovedMounts(config: ContainerConfig, files: ImageFiles): Map<string, string> {
  const moved = new Map<string, string>();
  for (const { path } of mountPointsOf(config)) {
    const names = path.split('/');
    let place = '/';
    for (let links = 0; names.length > 0 && links < linksMax;) {
      const name = names.shift() as string;
      const next = name === '..' ? parentOf(place) : joinPath(place, name === '.' ? '' : name);
      const { target } = files.entryAt(next) ?? {};
      if (target === undefined) place = next;
      else {
        links++;
        names.unshift(...target.split('/'));
        if (target.startsWith('/')) place = '/';
      }
    }
    if (place !== path) moved.set(place, path);
  }
  return moved;
}
