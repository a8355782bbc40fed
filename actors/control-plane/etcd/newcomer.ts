/**
 * A member that starts empty in a group which has a history, as after its disk was replaced. It may have acknowledged
 * entries and given votes that it has forgotten. So it counts for nothing until it has all that was ever committed.
 */

import type { Disk, FileName } from '../../../protocol/actor.ts';
import type { RaftSnapshot } from '../../../protocol/messages/raft.ts';
import type { EtcdSelf } from './state.ts';

/** The file that tells a member on an otherwise empty disk not to found the group. */
export const newcomerFile: FileName = 'newcomer';

/** Returns whether a disk has this file. */
export function isDiskOfNewcomer(disk: Disk): boolean {
  return disk.files().includes(newcomerFile);
}

/** Returns whether a member still waits for its first snapshot, which also tells it the other members. */
export function isNewcomer({ state, disk }: EtcdSelf): boolean {
  return state.raft.voters.length === 0 && isDiskOfNewcomer(disk);
}

/** Returns whether a snapshot has all that earlier leaders have committed: it ends in its own leader's term (Raft §8). */
export function isComplete({ body }: RaftSnapshot): boolean {
  return body.lastTerm === body.term;
}
