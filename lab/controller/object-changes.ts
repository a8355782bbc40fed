/** Follows what writes change in the objects of a run, and which of them count. */

import type { ObjectWrite } from '../../story/invariants/cluster/stored-objects.ts';
import { changedFields, maskOf } from './differences.ts';
import { stableObject } from './stable-objects.ts';

/** The changes of one run. */
export class ObjectChanges {
  private readonly ignored: ReadonlySet<string>;
  /** The revisions that have changed ignored fields alone. */
  private readonly slightRevisions = new Set<number>();
  private lastWrite: ObjectWrite | undefined;

  /** `ignored` has the fields that may differ, such as `status.lastSeen`. */
  constructor(ignored: readonly string[]) {
    this.ignored = new Set(ignored.map((field) => maskOf('*', field)));
  }

  /**
   * Notes a write. Returns whether it has changed more than ignored fields and times. Some controllers write the time of
   * their last look again and again.
   */
  note(write: ObjectWrite): boolean {
    const { revision } = write;
    const isSlight = this.ignored.size > 0 && fieldsOf(write).length > 0 && fieldsOf(write, this.ignored).length === 0;
    if (isSlight) this.slightRevisions.add(revision);
    if (!isSlight) this.lastWrite = write;
    return !isSlight && !isOnlyTimes(write);
  }

  /** Returns whether the write of a revision has changed more than ignored fields. */
  counts(revision: number): boolean {
    return !this.slightRevisions.has(revision);
  }

  /** Returns the field that was changed last; undefined where an object was made or deleted. */
  last(): string | undefined {
    return this.lastWrite && fieldsOf(this.lastWrite)[0];
  }
}

/** Returns whether a write has changed nothing but times. Of these two kinds only a part of the status is compared. */
function isOnlyTimes(write: ObjectWrite): boolean {
  if (write.now === undefined || write.before === undefined) return false;
  return !['pods', 'persistentvolumeclaims'].includes(write.resource) && fieldsOf(write).length === 0;
}

/** Returns the fields that a write has changed; none where it has made or deleted the object. */
function fieldsOf({ resource, now, before }: ObjectWrite, masked?: ReadonlySet<string>): readonly string[] {
  if (now === undefined || before === undefined) return [];
  return changedFields('', stableObject(resource, before), stableObject(resource, now), masked);
}
