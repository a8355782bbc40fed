/** A queue of writes in their original order, limited to a rate (`--kube-api-qps`, `--kube-api-burst`). */

import { makeTokenBucket, reserveToken, type TokenBucket } from './rate-limit.ts';

/** The waiting items, from `head` on. Each leaves when its token is available. */
export interface RateLimitedQueue<Item> {
  bucket: TokenBucket;
  waiting: { item: Item; dueMs: number }[];
  head: number;
}

/** What client-go takes for a rate of 0 (`DefaultQPS`). */
const defaultQps = 5;

/** Makes an empty queue with this rate. */
export function makeRateLimitedQueue<Item>(qps: number, burst: number): RateLimitedQueue<Item> {
  return { bucket: makeTokenBucket(qps || defaultQps, burst), waiting: [], head: 0 };
}

/** Adds an item. Returns true if it may be sent at once, and false if it waits for `takeReady`. */
export function pushRateLimited<Item>(queue: RateLimitedQueue<Item>, item: Item, nowMs: number): boolean {
  const waitMs = reserveToken(queue.bucket, nowMs);
  if (waitMs === 0 && queue.head === queue.waiting.length) return true;
  queue.waiting.push({ item, dueMs: nowMs + waitMs });
  return false;
}

/** Removes and returns all items that may be sent by now, in order. */
export function takeReady<Item>(queue: RateLimitedQueue<Item>, nowMs: number): Item[] {
  const ready: Item[] = [];
  for (
    let next = queue.waiting[queue.head];
    next !== undefined && next.dueMs <= nowMs;
    next = queue.waiting[queue.head]
  ) {
    ready.push(next.item);
    queue.head += 1;
  }
  if (queue.head === queue.waiting.length) {
    queue.waiting = [];
    queue.head = 0;
  }
  return ready;
}

/** Returns when the next item may be sent, in ms on the owner's clock, or undefined if none waits. */
export function nextReadyMs<Item>(queue: RateLimitedQueue<Item>): number | undefined {
  return queue.waiting[queue.head]?.dueMs;
}
