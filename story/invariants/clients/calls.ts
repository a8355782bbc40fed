/** The calls of a history. Their starts and ends are places in its order, so no two are equal. */

import type { ClientSetup, RegisterChange } from '../../../protocol/client-history.ts';

export interface HistoryCall {
  readonly client: number;
  readonly server: string;
  /** As in the adapter. */
  readonly name: string;
  readonly key: string;
  readonly start: number;
  /** Infinity until it has succeeded. A write that has failed may still take effect at any time. */
  end: number;
  /** Its times on the clients' clock. */
  readonly startMs: number;
  endMs: number;
}

/** A write, or the delete of a register. */
export interface Write extends HistoryCall {
  readonly value: number;
  /** The value that it replaces, if it is a compare-and-swap. */
  readonly old: number | undefined;
  /** Why its client has given up. */
  error: string | undefined;
  /** The first read that has returned its value before it was acknowledged. */
  seenBy: Read | undefined;
}

export interface Read extends HistoryCall {
  /** It has to reflect all that ended before this place: its start, or an earlier one if it may be stale. */
  readonly from: number;
  /** The values that it has returned. A register or a queue returns at most one. */
  seen: readonly number[];
  /** If it has returned nothing: the value of the only delete that explains that, or 0 if the key was never written. */
  emptiedBy?: number;
}

/** A call that fetches the next events of a watch. */
export interface Watch extends HistoryCall {
  /** It asks for the events from this revision on. */
  readonly revision: number;
  readonly isReplay: boolean;
}

/** An event in the answer to a watch. */
export interface Delivery {
  readonly call: Watch;
  /** The revision from which on the watch has no other event before this one. */
  readonly from: number;
  readonly event: RegisterChange;
}

/** What each checker knows of a history. */
export interface RecordedCalls {
  readonly setup: ClientSetup;
  /** All writes by their values, from their start on. */
  readonly writes: Map<number, Write>;
  /** The deletes among them, by key. */
  readonly deletes: Map<string, Write[]>;
  /** The calls that wait for their answers, by client. */
  readonly open: Map<number, HistoryCall>;
}

export function isRead(call: HistoryCall): call is Read {
  return 'seen' in call;
}

export function isWrite(call: HistoryCall): call is Write {
  return 'value' in call;
}

export function isDelete({ name }: HistoryCall): boolean {
  return name === 'delete';
}

export function isWatch(call: HistoryCall): call is Watch {
  return call.name === 'watch';
}

export function deletesOf({ deletes }: RecordedCalls, key: string): readonly Write[] {
  return deletes.get(key) ?? [];
}

export function isAcknowledged({ end }: Write): boolean {
  return end !== Number.POSITIVE_INFINITY;
}

/** Returns the call whose end shows first that a write has taken effect. A dirty read does not show that. */
export function proofOf({ dirtyReads }: ClientSetup, write: Write): Write | Read {
  return dirtyReads ? write : (write.seenBy ?? write);
}

export function writesOf({ writes }: RecordedCalls, values: readonly number[]): Write[] {
  return values.map((value) => writes.get(value) as Write);
}
