/** Reads what etcd's members have committed, in the order of revisions, and checks that it never changes. */

import { firstChange, type Mvcc } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { KeyValue } from '../../../protocol/messages/etcd.ts';

/** How far a member's store was compared. A store that was read from disk again is a new one. */
interface ComparedStore {
  store: Mvcc;
  until: number;
}

/** Called for a member whose data differs from what was committed. */
export type DifferenceListener = (member: string, was: KeyValue, is: KeyValue | undefined) => void;

/** Reads each committed change once, from the first member that has it. */
export class CommittedLog {
  /** The last revision that was read. */
  revision = 1;
  /** The store with the highest revision at the last read; undefined before any member has started. */
  newest: Mvcc | undefined;
  /** All changes that etcd has not compacted yet. */
  changes: KeyValue[] = [];
  private members: ReadonlyMap<string, Mvcc> = new Map();
  private readonly compared = new Map<string, ComparedStore>();

  /** Reads what living members have committed since the last call, and calls `take` for each change. */
  read(members: ReadonlyMap<string, Mvcc>, take: (change: KeyValue) => void): void {
    this.members = members;
    for (const store of members.values()) {
      if (store.revision >= this.revision) this.newest = store;
      if (store.revision <= this.revision) continue;
      const { changes, revision } = store;
      for (let i = firstChange(store, this.revision + 1); i < changes.length; i++) {
        this.changes.push(changes[i]!);
        take(changes[i]!);
      }
      this.revision = revision;
    }
    this.#forget();
  }

  /** Compares the members' data with what was read, each change once. Reports the first difference of each member. */
  compare(differs: DifferenceListener): void {
    for (const [member, store] of this.members) {
      const compared = this.#comparedOf(member, store);
      if (store.revision <= compared.until) continue;
      // Compacted changes cannot be compared. A member that was down may have compacted in the meantime.
      const from = Math.max(compared.until, store.compactRevision, (this.changes[0]?.modRevision ?? 1) - 1) + 1;
      compared.until = Math.min(store.revision, this.revision);
      this.#compareFrom(from, compared.until, store, (was, is) => differs(member, was, is));
    }
  }

  #comparedOf(member: string, store: Mvcc): ComparedStore {
    const known = this.compared.get(member);
    if (known?.store === store) return known;
    const fresh = { store, until: 0 };
    this.compared.set(member, fresh);
    return fresh;
  }

  #compareFrom(from: number, until: number, store: Mvcc, differs: (was: KeyValue, is?: KeyValue) => void): void {
    const mine = firstChange(this, from);
    const theirs = firstChange(store, from);
    for (let i = 0; ; i++) {
      const was = this.changes[mine + i];
      const is = store.changes[theirs + i];
      if (was === undefined || was.modRevision > until) return;
      if (is === was || isSame(was, is)) continue;
      differs(was, is);
      return;
    }
  }

  /** Removes changes that etcd has compacted. */
  #forget(): void {
    const oldest = this.newest?.changes[0]?.modRevision ?? 0;
    // Many are removed at once, since the array is copied each time.
    const kept = firstChange(this, oldest);
    if (kept > 1000 && kept > this.changes.length / 2) this.changes = this.changes.slice(kept);
  }
}

function isSame(was: KeyValue, is: KeyValue | undefined): boolean {
  if (is === undefined || was.key !== is.key || was.modRevision !== is.modRevision) return false;
  return was.version === is.version && (was.value === is.value || deepEqual(was.value, is.value));
}
