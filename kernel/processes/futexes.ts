/** The queues of futex(2). */

import { wake } from '../calls/waits.ts';
import { mappingAt } from '../memory/address-space.ts';
import type { ProcessKernel } from './process-kernel.ts';
import type { ProcessTable, Thread } from './process-table.ts';

export const anyBits = -1;
/** The word of a robust futex has its owner's id below these. */
const hasWaiters = 1 << 31;
const ownerHasDied = 1 << 30;
/** ROBUST_LIST_LIMIT */
const robustCountMax = 2048;

/** Returns what names a futex in every process that has it. */
export function futexKey({ process: { space } }: ProcessKernel, at: number): string {
  const mapping = mappingAt(space, at);
  return mapping?.shared && !mapping.isPrivate
    ? `${mapping.shared.piece}+${at - mapping.start + mapping.offset}`
    : `${space.id}:${at}`;
}

export function joinQueue({ futexes }: ProcessTable, thread: Thread, key: string, bits: number): void {
  thread.futex = { key, bits };
  futexes.getOrInsertComputed(key, () => []).push(thread);
}

/** Takes a thread out of its queue, if it is in one. */
export function leaveQueue({ futexes }: ProcessTable, thread: Thread): void {
  const { futex } = thread;
  if (futex?.key === undefined) return;
  const queue = futexes.get(futex.key) as Thread[];
  queue.splice(queue.indexOf(thread), 1);
  if (queue.length === 0) futexes.delete(futex.key);
  futex.key = undefined;
}

/** Wakes up to so many threads, and returns how many. */
export function wakeFutex(k: ProcessKernel, key: string, countMax: number, bits = anyBits): number {
  const waiting = k.table.futexes.get(key)?.filter(({ futex }) => (futex?.bits ?? 0) & bits) ?? [];
  const woken = waiting.slice(0, countMax);
  for (const thread of woken) {
    leaveQueue(k.table, thread);
    wake(k.state.waits, thread.id);
  }
  return woken.length;
}

/** Tells those who wait for the present thread, or for its robust locks, that it has ended. @throws CallFailure */
export function releaseFutexes(k: ProcessKernel): void {
  const { id, idAt, robustAt } = k.current;
  if (idAt !== 0) {
    k.setInts(idAt, [0]);
    wakeFutex(k, futexKey(k, idAt), 1);
  }
  if (robustAt === 0) return;
  const [first = 0, offset = 0, changing = 0] = k.numbers(robustAt, 3);
  const entries = changing === 0 ? [] : [changing];
  for (let at = first; at !== robustAt && entries.length < robustCountMax; at = k.numbers(at - (at % 2), 1)[0] ?? 0)
    entries.push(at);
  for (const entry of entries) {
    const at = entry - (entry % 2) + offset;
    const word = k.int(at);
    if ((word & (ownerHasDied - 1)) !== id) continue;
    k.setInts(at, [(word & hasWaiters) | ownerHasDied]);
    wakeFutex(k, futexKey(k, at), 1);
  }
}
