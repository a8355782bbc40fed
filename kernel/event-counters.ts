/** The counters of eventfd(2), with which one thread wakes the event loop of another. */

import { fail } from './calls/errors.ts';
import { announce, type Description, newDescription, pollEvents } from './calls/readiness.ts';
import type { WaitState } from './calls/waits.ts';
import { readWrite } from './files/open-flags.ts';

const countMax = 2n ** 64n - 2n;
const countBytes = 8;

export interface EventCounter extends Description {
  readonly kind: 'counter';
  /** A number of 64 bits, in decimal digits. */
  count: string;
  /** Whether a read takes only one. */
  readonly isSemaphore: boolean;
}

export function makeCounter(count: number, flags: number, isSemaphore: boolean): EventCounter {
  return { kind: 'counter', ...newDescription(flags | readWrite), count: `${count}`, isSemaphore };
}

export function counterReadiness(counter: EventCounter): number {
  const count = BigInt(counter.count);
  return (count > 0n ? pollEvents.in : 0) | (count < countMax ? pollEvents.out : 0);
}

/** Returns the number of bytes, or undefined if the reader has to wait. */
export function readCounter(waits: WaitState, counter: EventCounter, into: Buffer): number | undefined {
  if (into.length < countBytes) fail('Invalid argument');
  const count = BigInt(counter.count);
  if (count === 0n) return undefined;
  const taken = counter.isSemaphore ? 1n : count;
  counter.count = `${count - taken}`;
  announce(waits, counter, pollEvents.out);
  return into.writeBigUInt64LE(taken);
}

/** Returns the number of bytes, or undefined if the writer has to wait. */
export function writeCounter(waits: WaitState, counter: EventCounter, bytes: Buffer): number | undefined {
  if (bytes.length !== countBytes || bytes.readBigUInt64LE() > countMax) fail('Invalid argument');
  const count = BigInt(counter.count) + bytes.readBigUInt64LE();
  if (count > countMax) return undefined;
  counter.count = `${count}`;
  announce(waits, counter, pollEvents.in);
  return countBytes;
}
