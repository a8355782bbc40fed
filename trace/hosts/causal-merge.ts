/**
 * Merges the records of several hosts into one order, in which every message is sent before it is received.
 *
 * The order of each host is kept. Between hosts their corrected clocks decide, but only where no message does: a
 * measured clock may be wrong, and the order of sending and receiving cannot.
 */

import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';

/** The limits on what a merge keeps in memory. */
export interface MergeLimits {
  /**
   * How many records may wait for those of other hosts. Beyond that the oldest is returned, even if it is out of order.
   */
  readonly waitingMax: number;
  /** How long a sent message is remembered, in ms, and how many are. */
  readonly rememberedMs: number;
  readonly rememberedMax: number;
}

const defaultLimits: MergeLimits = { waitingMax: 300_000, rememberedMs: 60_000, rememberedMax: 500_000 };

/** The records of one host until now. */
interface HostQueue {
  readonly name: string;
  records: TraceRecord[];
  /** The index of the first record that was not returned yet. */
  first: number;
  /** Everything before this time is here: on the host's own clock, and on the common one. */
  reachedMs: number;
  reachedClockMs: number;
  hasEnded: boolean;
}

/** A message whose sending was returned already. */
interface SentMessage {
  readonly message: RecordedMessage;
  readonly clockMs: number;
}

/**
 * Whether a record can be returned. `free`: nothing must come before it. `waits`: the sending of its message must, or
 * may still arrive. `orphan`: that sending is lost.
 */
type RecordReadiness = 'free' | 'waits' | 'orphan';

/** Merges the records of hosts while they arrive. */
export class CausalMerge {
  readonly #limits: MergeLimits;
  readonly #hosts = new Map<string, HostQueue>();
  /** How many recorded sendings of each message wait to be returned. */
  readonly #pendingSendings = new Map<string, number>();
  readonly #sent = new Map<string, SentMessage>();
  /** In ms: messages sent until then, on the sender's clock, may have been forgotten. */
  #forgottenMs = Number.NEGATIVE_INFINITY;
  #newestMs = Number.NEGATIVE_INFINITY;
  #waiting = 0;

  constructor(limits: Partial<MergeLimits> = {}) {
    this.#limits = { ...defaultLimits, ...limits };
  }

  /** Returns how many records wait. */
  get waiting(): number {
    return this.#waiting;
  }

  /** Adds the next records of a host, in its own order. */
  add(host: string, records: readonly TraceRecord[]): void {
    const queue = this.#queueOf(host);
    queue.hasEnded = false;
    for (const record of records) {
      queue.records.push(record);
      if (record.what === 'message.sent') {
        const key = keyOf(record.message);
        this.#pendingSendings.set(key, (this.#pendingSendings.get(key) ?? 0) + 1);
      }
      queue.reachedMs = Math.max(queue.reachedMs, record.atMs);
      queue.reachedClockMs = Math.max(queue.reachedClockMs, record.clockMs);
    }
    this.#waiting += records.length;
  }

  /** Records that everything from a host before a time is here: on its own clock, and on the common one. */
  reached(host: string, atMs: number, clockMs: number): void {
    const queue = this.#queueOf(host);
    queue.hasEnded = false;
    queue.reachedMs = Math.max(queue.reachedMs, atMs);
    queue.reachedClockMs = Math.max(queue.reachedClockMs, clockMs);
  }

  /** Records that a host sends nothing more, or need not be waited for. If it does send records, they are accepted. */
  end(host: string): void {
    this.#queueOf(host).hasEnded = true;
  }

  /** Returns the records whose order is decided; with `isLast` all that are left. */
  *take(isLast = false): Generator<TraceRecord> {
    if (isLast) for (const queue of this.#hosts.values()) queue.hasEnded = true;
    for (;;) {
      const next = this.#choose();
      if (next === undefined) return;
      yield this.#release(next.queue, next.isOrphan);
    }
  }

  /** Returns the host whose next record can be returned; undefined while others must come first. */
  #choose(): { queue: HostQueue; isOrphan: boolean } | undefined {
    const isOverLimit = this.#waiting > this.#limits.waitingMax;
    let best: { queue: HostQueue; isOrphan: boolean; clockMs: number } | undefined;
    let oldestWaiting: { queue: HostQueue; isOrphan: boolean; clockMs: number } | undefined;
    let horizonMs = Number.POSITIVE_INFINITY;
    for (const queue of this.#hosts.values()) {
      const head = queue.records[queue.first];
      if (head === undefined) {
        if (!queue.hasEnded) horizonMs = Math.min(horizonMs, queue.reachedClockMs);
        continue;
      }
      const readiness = this.#readinessOf(head, queue);
      const { clockMs } = head;
      if (readiness !== 'waits') {
        if (best === undefined || clockMs < best.clockMs) best = { queue, isOrphan: readiness === 'orphan', clockMs };
      } else if (oldestWaiting === undefined || clockMs < oldestWaiting.clockMs)
        oldestWaiting = { queue, isOrphan: true, clockMs };
    }
    if (isOverLimit) return best ?? oldestWaiting;
    return best !== undefined && best.clockMs <= horizonMs ? best : undefined;
  }

  #readinessOf(record: TraceRecord, own: HostQueue): RecordReadiness {
    if (record.what !== 'message.delivered' && record.what !== 'message.dropped') return 'free';
    const { message } = record;
    // A message from a host to its own actor has no sending.
    if (message.seq === 0) return 'free';
    const key = keyOf(message);
    if (this.#sent.has(key)) return 'free';
    if (this.#pendingSendings.has(key)) return 'waits';
    if (message.sentAt <= this.#forgottenMs) return 'free';
    for (const queue of this.#hosts.values()) {
      // The sending has the time `sentAt` on its sender's clock. A host that is past that time has not sent the
      // message.
      if (queue !== own && !queue.hasEnded && queue.reachedMs <= message.sentAt) return 'waits';
    }
    return 'orphan';
  }

  #release(queue: HostQueue, isOrphan: boolean): TraceRecord {
    const record = queue.records[queue.first++] as TraceRecord;
    this.#waiting--;
    if (queue.first > 1024 && queue.first * 2 > queue.records.length) {
      queue.records = queue.records.slice(queue.first);
      queue.first = 0;
    }
    this.#newestMs = Math.max(this.#newestMs, record.clockMs);
    if (record.what === 'message.sent') {
      this.#remember(record.message, record.clockMs);
      return record;
    }
    if (record.what !== 'message.delivered' && record.what !== 'message.dropped') return record;
    // The same object as in the record of its sending, so that the file has it once.
    const message = this.#sent.get(keyOf(record.message))?.message ?? record.message;
    if (record.what === 'message.dropped') return { ...record, message };
    return { ...record, message, isUnordered: record.isUnordered || isOrphan };
  }

  #remember(message: RecordedMessage, clockMs: number): void {
    const key = keyOf(message);
    const pending = (this.#pendingSendings.get(key) ?? 1) - 1;
    if (pending > 0) this.#pendingSendings.set(key, pending);
    else this.#pendingSendings.delete(key);
    this.#sent.set(key, { message, clockMs });
    const { rememberedMs, rememberedMax } = this.#limits;
    for (const [oldest, { message, clockMs }] of this.#sent) {
      if (this.#sent.size <= rememberedMax && clockMs >= this.#newestMs - rememberedMs) return;
      this.#sent.delete(oldest);
      this.#forgottenMs = Math.max(this.#forgottenMs, message.sentAt);
    }
  }

  #queueOf(host: string): HostQueue {
    return this.#hosts.getOrInsertComputed(host, () => ({
      name: host,
      records: [],
      first: 0,
      reachedMs: Number.NEGATIVE_INFINITY,
      reachedClockMs: Number.NEGATIVE_INFINITY,
      hasEnded: false,
    }));
  }
}

/** Returns a unique key of a message. Its number alone is not unique, where a host has begun to count again. */
function keyOf({ from, seq, sentAt }: RecordedMessage): string {
  return `${from}#${seq}@${sentAt}`;
}
