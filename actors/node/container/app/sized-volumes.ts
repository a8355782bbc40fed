/**
 * What a described program writes to volumes that have a size of their own: those in memory, and disks. It is a file in the
 * volume, of which only the size is kept. So the next container finds it, also on another node.
 */

import { mountAt, volumePathOf } from '../../../../kernel/files/mounts.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import { sizeOfContent, zeros } from '../../../../protocol/files/file-content.ts';
import type { FileGrowth } from '../../../../protocol/messages/container.ts';
import { isInCloud } from '../../../../protocol/messages/volume-files.ts';
import { programOf } from '../../../programs/process-plan.ts';
import { saveFiles, writeFile } from './file-writes.ts';
import { readContainerFile } from './files.ts';
import { fileBytesAt } from './growth.ts';
import { type AppContainerSelf, addTask } from './state.ts';

/** The ms between two writes of the sizes. A container that is killed with its node loses what it wrote since. */
export const savePeriodMs = 10_000;

/** Returns whether a program writes to a volume with a size, so that it needs to know what is there. */
export function writesVolumeData({ state: { input } }: AppContainerSelf): boolean {
  const { config, workload } = input;
  return (programOf(config, workload).writes ?? []).some(({ to }) => {
    const { volume = '' } = volumePathOf(config, to) ?? {};
    return isInCloud(volume) || ownField(config.storage?.memoryVolumes, volume) !== undefined;
  });
}

/** Returns the file for one of the program's writes. */
export function dataPath({ state }: AppContainerSelf, to: string, suffix: string): string {
  return `${to.replace(/\/$/, '')}/${state.input.config.name}-${suffix}.data`;
}

/** Returns the size of a file, or 0 if there is none. */
export function sizeAt({ state }: AppContainerSelf, path: string): number {
  return sizeOfContent(readContainerFile(state, path) ?? '');
}

/** Plans what the program writes to volumes in memory, and adds it to its memory, with what earlier containers left. */
export function addMemoryVolumes(self: AppContainerSelf): void {
  const { state } = self;
  const { config } = state.input;
  if (state.plan?.workload.writes === undefined) return;
  state.due = state.due.filter(({ kind }) => kind !== 'volume-full');
  for (const [index, write] of state.plan.workload.writes.entries()) {
    const { to, bytesPerSecond = 0, maxBytes = Number.POSITIVE_INFINITY } = write;
    const size = to.startsWith('/') ? Math.min(mountAt(config, to).sizeBytes ?? 0, maxBytes) : 0;
    if (size === 0) continue;
    // What was in memory before the node's last boot is gone.
    const path = dataPath(self, to, `${self.boot}-${index}`);
    const bytes = Math.min(Math.max(write.bytes ?? 0, sizeAt(self, path)), size);
    const { growth } = state;
    const { sinceMs } = growth;
    state.growth = { bytes: growth.bytes + bytes, bytesPerSecond: growth.bytesPerSecond + bytesPerSecond, sinceMs };
    addDataFile(self, path, { bytes, bytesPerSecond, sinceMs, maxBytes: size });
    const at = sinceMs + ((size - bytes) / bytesPerSecond) * 1000;
    if (Number.isFinite(at)) addTask(self, { at, kind: 'volume-full', volume: { to, bytesPerSecond } });
  }
}

/** Adds a file whose size is saved from now on. */
export function addDataFile(self: AppContainerSelf, path: string, growth: FileGrowth): void {
  const { state } = self;
  if (state.dataFiles === undefined) addTask(self, { at: self.monotonic() + savePeriodMs, kind: 'save-data' });
  state.dataFiles ??= new Map();
  state.dataFiles.set(path, growth);
}

/** Writes the present sizes of the files. */
export function writeDataFiles(self: AppContainerSelf): void {
  const now = self.monotonic();
  for (const [path, growth] of self.state.dataFiles ?? []) {
    const bytes = Math.round(fileBytesAt(growth, now));
    if (now >= growth.sinceMs && bytes !== sizeAt(self, path)) writeFile(self, path, zeros(bytes));
  }
}

/** Sends the sizes to the volumes, and plans the next time. */
export function saveDataFiles(self: AppContainerSelf): void {
  writeDataFiles(self);
  saveFiles(self);
  addTask(self, { at: self.monotonic() + savePeriodMs, kind: 'save-data' });
}
