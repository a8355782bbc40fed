/** The disks of actors: each is made at its first use, and reports to the recorder what is written to it. */

import type { Disk } from '../../protocol/actor.ts';
import { deepFreeze } from '../../protocol/freeze.ts';
import type { ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type DiskObserver, SimulatedDisk } from '../disk/disk.ts';
import { splitRandom } from '../hash/random.ts';
import { PendingSync } from './pending-sync.ts';

/** Separates the random stream that decides what a power loss leaves half written from the actors' own streams. */
const tearSalt = 0x74656172;

/** Returns the disk of the actors at an address. */
export function diskOf(core: EngineCore, slot: ActorSlot): Disk<unknown> {
  slot.disk ??= makeDisk(core, slot);
  return slot.disk;
}

function makeDisk(core: EngineCore, slot: ActorSlot): SimulatedDisk {
  const stored = core.settings.disks?.(slot.address);
  const isFolder = stored !== undefined && 'openSyncer' in stored;
  if (isFolder) slot.folderSyncer = stored.openSyncer();
  const contents = isFolder ? stored.contents() : stored;
  const observer: DiskObserver = {
    written: (operation, file, records) => {
      if (core.settings.isFreezing) for (const record of records) deepFreeze(record);
      core.recorder?.diskWritten?.(slot.address, operation, file, records, core.nowMs);
    },
  };
  const startSync = (disk: SimulatedDisk) => {
    const sync = new PendingSync(core, slot, disk);
    slot.pendingSync = sync;
    sync.begin();
  };
  return new SimulatedDisk(startSync, observer, slot.isErased ? undefined : contents);
}

/** Drops what a disk has not synced, or leaves it half written, according to the settings of its machine's disks. */
export function losePower(core: EngineCore, slot: ActorSlot): void {
  if (slot.disk === undefined) return;
  const { machine } = slot;
  const random = splitRandom(core.seed, slot.low, slot.high, tearSalt + slot.disk.syncCount);
  const at = { boot: machine?.boots ?? 0, ms: machine?.monotonic(core.nowMs) ?? 0 };
  const failing = machine?.disk.failure !== undefined && { isFailing: true as const };
  const tearing = machine?.disk.tearsWrites === true && { isTearing: true as const };
  slot.disk.losePower(tearing ? (count) => random.below(count + 1) : undefined, (unsynced) => ({
    damage: 'torn',
    powerCut: { at, unsynced, seed: random.below(2 ** 30), ...failing, ...tearing },
  }));
  reportDisk(core, slot);
}

/** Records what a fault has left on a disk. */
export function reportDisk(core: EngineCore, slot: ActorSlot): void {
  if (core.recorder?.diskFound === undefined || slot.disk === undefined) return;
  core.recorder.diskFound(slot.address, slot.disk.contents(), core.nowMs);
}
