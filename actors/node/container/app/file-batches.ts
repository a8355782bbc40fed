/** The changes of a program that has system calls for files. Those of one step go to each volume as one batch. */

import { type FileChange, isSync } from '../../../../protocol/files/changes.ts';
import type { VolumeWrite } from '../../../../protocol/messages/container.ts';
import { volumePathOf } from '../../../programs/volume-paths.ts';
import { systemCall } from '../system-call.ts';
import { filesOf, isOnNodeDisk, reportIfLossless } from './file-writes.ts';
import type { AppContainerSelf, AwaitedSync } from './state.ts';
import { countFile } from './written-files.ts';

/** Sends changes that the container's own view has already. `waiter` goes on when the syncs among them have ended. */
export function sendChanges(
  self: AppContainerSelf,
  all: readonly FileChange[],
  waiter: Pick<AwaitedSync, 'purpose' | 'onFailure'> | undefined,
): void {
  const { config, pause, containerId } = self.state.input;
  const files = filesOf(self);
  const batches = new Map<string, { changes: FileChange[]; isCached: boolean }>();
  for (const change of all) {
    const place = volumePathOf(config, change.path);
    if (place === undefined) continue;
    const { volume, path } = place;
    const inVolume: FileChange =
      change.do === 'rename'
        ? { ...change, path, to: volumePathOf(config, change.to)?.path ?? '' }
        : { ...change, path };
    const start = () => ({ changes: [], isCached: isOnNodeDisk(config, change.path, volume) });
    batches.getOrInsertComputed(volume, start).changes.push(inVolume);
  }
  files.unconfirmed ??= new Set();
  files.lastBatches ??= new Map();
  for (const [volume, { changes, isCached }] of batches) {
    const last = files.lastBatches.get(volume) ?? 0;
    const number = ++files.sendCount;
    reportIfLossless(self, volume);
    const batch = { writer: containerId, number, after: files.unconfirmed.has(last) ? last : 0, changes };
    const flags = isCached && { isCached, ...(changes.some(isSync) && { isSynced: true as const }) };
    const body = { volume, path: '', batch, ...flags };
    self.request<VolumeWrite>(pause, 'volume.write', body, { ...systemCall, note: number });
    files.unconfirmed.add(number);
    files.lastBatches.set(volume, number);
  }
  for (const path of files.batched ?? []) {
    countFile(self, path, files.sizes.get(path) ?? 0);
    if (volumePathOf(config, path) !== undefined) files.sent.set(path, { number: files.sendCount, againAtMs: 0 });
  }
  files.batched?.clear();
  if (waiter !== undefined) files.syncs = [...(files.syncs ?? []), { ...waiter, sendCount: files.sendCount }];
}
