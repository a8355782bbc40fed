/** The calls of clients, and the four kinds of data that they work on. Each write has a number that no other has. */

/** What an adapter calls the write and the read of each kind. */
export const dataKinds = {
  register: { write: 'write', read: 'read' },
  set: { write: 'add', read: 'members' },
  log: { write: 'append', read: 'entries' },
  queue: { write: 'enqueue', read: 'dequeue' },
} as const;

export type DataKind = keyof typeof dataKinds;

/** The calls that an adapter may have besides. Only a register has the first. */
export const optionalCalls = ['compareAndSwap', 'maintain'] as const;

interface Call {
  readonly client: number;
  readonly server: string;
  readonly key: string;
  /** On the monotonic clock. */
  readonly startMs: number;
  /** Infinity until it has succeeded. A write that has failed may still take effect at any time. */
  endMs: number;
}

export interface Write extends Call {
  readonly value: number;
  /** The value that it replaces, if it is a compare-and-swap. */
  readonly old?: number | undefined;
  /** Why its client has given up. */
  error?: string | undefined;
  /** The first read that has returned its value before it was acknowledged. */
  seenBy?: Read | undefined;
}

export interface Read extends Call {
  /** The values that it has returned. A register or a queue returns at most one. */
  readonly seen: readonly number[];
}

export function isRead(call: Write | Read): call is Read {
  return 'seen' in call;
}

export function isAcknowledged({ endMs }: Write): boolean {
  return endMs !== Number.POSITIVE_INFINITY;
}

/** Returns the kind of data of an adapter with these calls, or else what is wrong with them. */
export function findDataKind(names: readonly string[]): { kind: DataKind } | { problem: string } {
  const all = Object.entries(dataKinds) as [DataKind, (typeof dataKinds)[DataKind]][];
  const complete = all.filter(([, { write, read }]) => names.includes(write) && names.includes(read));
  const [[kind] = [], other] = complete;
  if (other !== undefined)
    return { problem: `the adapter has the calls of a ${kind} and of a ${other[0]}: keep one pair` };
  if (kind !== undefined) return { kind };
  const pairs = all.map(([name, { write, read }]) => `${write} and ${read} for a ${name}`);
  return { problem: `the adapter has ${names.join(' and ') || 'no calls'}, but needs ${pairs.join(', or ')}` };
}
