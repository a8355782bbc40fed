/** A target that is invalid at the base cannot have been deployed, so its repair is compared with an earlier commit. */

import { objectIdOf } from '../changes/object-diff.ts';
import type { ChangedTargets, TargetSides } from './changed-targets.ts';

/** Returns whether a target is valid now, and was not at the base. */
export function repairsBase({ head, base }: TargetSides): boolean {
  return head.mistakes.length === 0 && base !== undefined && base.mistakes.length > 0 && !base.isEmpty;
}

/** Returns changes in which each invalid base has made way for its version at an `earlier` commit, if that is valid. */
export function withValidBases(changes: ChangedTargets, earlier: ChangedTargets, commit: string): ChangedTargets {
  const note = `The manifests are invalid at the base, so they are compared with the earlier commit ${commit.slice(0, 7)}.`;
  const sides = changes.sides.map((own) => {
    if (!repairsBase(own) || earlier.skipped.some((one) => one === own.head.target)) return own;
    const other = earlier.sides.find(({ head }) => head.target === own.head.target) ?? unchanged(own);
    if (other.base?.mistakes.length !== 0) return own;
    // kubectl applies the valid objects of an invalid commit, so the cluster may have them.
    const deleted = new Set(deletionsIn(other));
    if (!deletionsIn(own).every((id) => deleted.has(id))) return own;
    return { ...other, head: { ...other.head, notes: [note, ...other.head.notes] } };
  });
  return { ...changes, sides };
}

/** A target that is not among the changed ones is the same on both sides. */
function unchanged({ head }: TargetSides): TargetSides {
  return { head, base: head };
}

function deletionsIn({ objects }: TargetSides): string[] {
  return (objects?.changes ?? []).flatMap(({ action, subject }) => (action === 'deleted' ? objectIdOf(subject) : []));
}
