/** The files that a program writes: where they lie, how they grow, and what the program does when the disk is full. */

import { isInMemory, volumePathOf } from '../../../../kernel/files/mounts.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import type { ProgramWrite } from '../../../../protocol/container-program.ts';
import type { DiskFilled, FilesGrew, MemoryGrew, WrittenFiles } from '../../../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { folderPath } from '../../../../protocol/messages/volume-files.ts';
import { changeGrowthRate, fileBytesAt } from './growth.ts';
import { writeLogLine } from './log.ts';
import type { AppContainerSelf, FillingVolume } from './state.ts';

/** Returns the files that a program writes, from its start on. Most programs write too little to count. */
export function planFiles(
  writes: readonly ProgramWrite[] | undefined,
  config: ContainerConfig,
  sinceMs: number,
): WrittenFiles[] | undefined {
  return writes?.flatMap(({ to, bytes = 0, bytesPerSecond = 0, maxBytes }): WrittenFiles[] => {
    const place = placeOf(config, to);
    if (place === undefined) return [];
    const files: WrittenFiles = { place, bytes, bytesPerSecond, sinceMs };
    if (maxBytes !== undefined) files.maxBytes = maxBytes;
    return [files];
  });
}

/** Commands make many small files, which do not fill a disk. */
const minCountedBytes = 1_000_000;

/** Counts a file that a command has written, changed or removed. */
export function countFile(self: AppContainerSelf, path: string, bytes: number): void {
  const { state } = self;
  if (bytes < minCountedBytes && state.largeFiles?.has(path) !== true) return;
  if (state.dataFiles?.has(path)) return;
  if (placeOf(state.input.config, path) === undefined && !isInMemory(state.input.config, path)) {
    const text = `the large file ${path} of a command does not count against the size of its volume`;
    if (!state.largeFiles?.has(path)) reportOmission(self, { name: 'disks', subject: path, text, isMinor: true });
  }
  state.largeFiles ??= new Map();
  state.largeFiles.set(path, bytes);
  reportFiles(self);
}

/** Sums the large files in each place. A place stays, so that the runtime hears when nothing is left there. */
function sumLargeFiles(self: AppContainerSelf): WrittenFiles[] {
  const { state } = self;
  if (state.largeFiles === undefined) return [];
  const sinceMs = self.monotonic();
  const places = new Map<string, number>();
  for (const [path, bytes] of state.largeFiles) {
    const place = placeOf(state.input.config, path);
    if (place !== undefined) places.set(place, (places.get(place) ?? 0) + bytes);
  }
  return [...places].map(([place, bytes]) => ({ place, bytes, bytesPerSecond: 0, sinceMs }));
}

/** Returns the place of a path. Claimed volumes and those in memory are not on the node's disk. */
function placeOf(config: ContainerConfig, path: string): string | undefined {
  if (path === 'log') return 'log';
  if (isInMemory(config, path)) return undefined;
  const volume = volumePathOf(config, path)?.volume;
  if (volume === undefined) return 'layer';
  const folder = folderPath(volume);
  if (folder === undefined) return `volume/${volume}`;
  return folder.startsWith('/') ? `folder${folder}` : undefined;
}

/** Ends the growth of a volume in memory that is full. */
export function stopVolume(self: AppContainerSelf, { to, bytesPerSecond }: FillingVolume): void {
  const { state } = self;
  const rate = Math.max(0, state.growth.bytesPerSecond - bytesPerSecond);
  state.growth = changeGrowthRate(state.growth, self.monotonic(), rate);
  const { runtime, containerId } = state.input;
  self.send<MemoryGrew>(runtime, 'memory.grew', { containerId, memory: state.growth });
  self.raise({ type: 'memory.reckoned' });
  const isCache = state.plan?.workload.writes?.some((write) => write.to === to && write.maxBytes !== undefined);
  if (!isCache) failWrites(self, to);
}

/** Handles that the disk is full, or has room again: the files in those places do not grow, and the program may end. */
export function handleFullDisk(self: AppContainerSelf, { body }: DiskFilled): void {
  const { state } = self;
  const { writes } = state.plan?.workload ?? {};
  const now = self.monotonic();
  const files = planFiles(writes, state.input.config, now) ?? [];
  const wasFull = state.isDiskFull;
  state.isDiskFull = files.some(({ place }) => body.places.includes(place));
  state.files = state.files?.map((file, index): WrittenFiles => {
    const bytesPerSecond = body.places.includes(file.place) ? 0 : (files[index]?.bytesPerSecond ?? 0);
    return { ...file, bytes: fileBytesAt(file, now), bytesPerSecond, sinceMs: now };
  });
  reportFiles(self);
  if (!state.isDiskFull || wasFull) return;
  const full = writes?.find(({ to }) => body.places.includes(placeOf(state.input.config, to) ?? ''));
  failWrites(self, full?.to ?? '');
}

/** Lets the program find that there is no space left. */
export function failWrites(self: AppContainerSelf, path: string): void {
  const { state } = self;
  state.isDiskFull = true;
  writeLogLine(self, `error: write ${path}: no space left on device`, 'stderr');
  if (state.plan?.workload.onFullDisk === 'exit') self.raise({ type: 'process.exit', body: { exitCode: 1 } });
}

/** Reports to the runtime how the files grow. */
export function reportFiles(self: AppContainerSelf): void {
  const { input } = self.state;
  const files = [...(self.state.files ?? []), ...sumLargeFiles(self)];
  if (files.length === 0) return;
  self.send<FilesGrew>(input.runtime, 'files.grew', { containerId: input.containerId, files });
}
