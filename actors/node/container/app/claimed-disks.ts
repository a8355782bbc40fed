/** The disks of the cloud that a described program fills. The kubelet knows their size, which grows with the claim. */

import { volumePathOf } from '../../../../kernel/files/mounts.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import type { ProgramWrite } from '../../../../protocol/container-program.ts';
import type { VolumeMeasure, VolumeMeasured } from '../../../../protocol/messages/container.ts';
import { folderPath, isInCloud } from '../../../../protocol/messages/volume-files.ts';
import { fileKeys } from './files.ts';
import { fileBytesAt, msUntilLarger } from './growth.ts';
import { addDataFile, dataPath, savePeriodMs, sizeAt } from './sized-volumes.ts';
import { type AppContainerSelf, addTask, type ClaimedDisk, dropTask } from './state.ts';
import { failWrites } from './written-files.ts';

const never = Number.POSITIVE_INFINITY;

/** Plans what the program writes to claimed volumes. It adds to what earlier containers of its name left there. */
export function addClaimedDisks(self: AppContainerSelf): void {
  const { state } = self;
  for (const [index, write] of (state.plan?.workload.writes ?? []).entries()) {
    const { volume = '' } = volumePathOf(state.input.config, write.to) ?? {};
    // The node's own folders are on its disk. Those of claims have the name of their volume.
    if (folderPath(volume)?.startsWith('/') !== false) continue;
    if (!isInCloud(volume)) {
      reportEndless(self, write);
      continue;
    }
    state.disks ??= new Map();
    const disk = state.disks.get(volume) ?? { writes: new Map(), sizeBytes: never, fullAtMs: never, isFull: false };
    state.disks.set(volume, disk);
    const path = dataPath(self, write.to, String(index));
    disk.writes.set(path, write);
    const { bytes = 0, bytesPerSecond = 0, maxBytes = never } = write;
    const { sinceMs } = state.growth;
    addDataFile(self, path, { bytes: Math.max(bytes, sizeAt(self, path)), bytesPerSecond, sinceMs, maxBytes });
  }
  measureDisks(self);
}

function reportEndless(self: AppContainerSelf, { to }: ProgramWrite): void {
  const { name } = self.state.input.config;
  const text = `the container ${name} writes to ${to}, which is never full: its volume is not a disk of a CSI driver`;
  reportOmission(self, { name: 'disks', subject: to, text, isMinor: true });
}

/** Asks for the size of each disk where it is not known, or where it matters before the next time. */
export function measureDisks(self: AppContainerSelf): void {
  const worker = self.state.input.pause.slice(0, -'.pause'.length);
  for (const [volume, { sizeBytes, fullAtMs }] of self.state.disks ?? []) {
    if (sizeBytes !== never && fullAtMs > self.monotonic() + savePeriodMs) continue;
    self.request<VolumeMeasure>(worker, 'volume.measure', { volume }, { deadlineMs: savePeriodMs });
  }
}

/** Handles the size of a disk. On one that has grown, the program writes again. */
export function handleDiskSize(self: AppContainerSelf, { body: { volume, bytes } }: VolumeMeasured): void {
  const { state } = self;
  const disk = state.disks?.get(volume);
  if (disk === undefined || disk.sizeBytes === bytes) return;
  if (bytes === undefined) {
    for (const write of disk.writes.values()) reportEndless(self, write);
    state.disks?.delete(volume);
    return;
  }
  if (disk.isFull) setWriting(self, disk, true);
  const others = fileKeys(state).filter(
    (path) =>
      !path.endsWith('\0') && !disk.writes.has(path) && volumePathOf(state.input.config, path)?.volume === volume,
  );
  const roomBytes = others.reduce((left, path) => left - sizeAt(self, path), bytes);
  const files = [...disk.writes.keys()].flatMap((path) => state.dataFiles?.get(path) ?? []);
  const fromMs = Math.max(self.monotonic(), files[0]?.sinceMs ?? 0);
  disk.sizeBytes = bytes;
  disk.fullAtMs = fromMs + msUntilLarger(files, roomBytes - 1, fromMs);
  const planned = state.due.find((task) => task.kind === 'disk-full' && task.volume === volume);
  if (planned !== undefined) dropTask(self, planned);
  if (disk.fullAtMs !== never) addTask(self, { at: disk.fullAtMs, kind: 'disk-full', volume });
}

/** Ends the writes to a disk that is full. */
export function stopDisk(self: AppContainerSelf, volume: string): void {
  const disk = self.state.disks?.get(volume);
  if (disk === undefined) return;
  setWriting(self, disk, false);
  const [write] = disk.writes.values();
  failWrites(self, write?.to ?? '');
}

function setWriting(self: AppContainerSelf, disk: ClaimedDisk, isWriting: boolean): void {
  const { state } = self;
  const sinceMs = self.monotonic();
  disk.isFull = !isWriting;
  state.isDiskFull = [...(state.disks?.values() ?? [])].some(({ isFull }) => isFull);
  for (const [path, { bytesPerSecond = 0 }] of disk.writes) {
    const file = state.dataFiles?.get(path);
    if (file === undefined) continue;
    const bytes = fileBytesAt(file, sinceMs);
    state.dataFiles?.set(path, { ...file, bytes, bytesPerSecond: isWriting ? bytesPerSecond : 0, sinceMs });
  }
}
