/**
 * The recent changes of a resource, from which a watch resumes: a ring buffer that grows while its changes are recent.
 */

import { countBefore } from '../../../../protocol/binary-search.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';

/** One change, shared by all watches of an API server. */
export interface CacheEvent {
  readonly key: string;
  readonly revision: number;
  readonly deleted: boolean;
  /** The object as it is now. For a deletion: its last state, at the version of the deletion. */
  readonly object: KubernetesObject;
  /** The object before the change; undefined for a new one. */
  readonly old: KubernetesObject | undefined;
  readonly atMs: number;
}

/** Changes in order. The oldest is at `start`. */
export interface EventRing {
  slots: (CacheEvent | undefined)[];
  start: number;
  size: number;
  readonly leastCapacity: number;
  /** Every change after this revision is in the ring, unless `dropped` is true. */
  listedRevision: number;
  dropped: boolean;
}

/** The ring grows instead of dropping a change that is younger than this (the watch cache's `eventFreshDuration`). */
const freshMs = 75_000;
const maxCapacity = 100 * 1024;

/** Makes an empty ring for the changes after a revision. */
export function makeEventRing(wantedCapacity: number, listedRevision: number): EventRing {
  const leastCapacity = Math.min(Math.ceil(wantedCapacity), maxCapacity);
  return { slots: new Array(leastCapacity), start: 0, size: 0, leastCapacity, listedRevision, dropped: false };
}

/** Adds the newest change. Drops the oldest one if the ring is full and its changes are no longer recent. */
export function addEvent(ring: EventRing, event: CacheEvent): void {
  if (ring.size === ring.slots.length) makeRoom(ring, event.atMs);
  ring.slots[(ring.start + ring.size) % ring.slots.length] = event;
  ring.size++;
}

/** Returns the newest change; undefined if there is none. */
export function newestEvent(ring: EventRing): CacheEvent | undefined {
  return ring.size === 0 ? undefined : eventAt(ring, ring.size - 1);
}

function makeRoom(ring: EventRing, nowMs: number): void {
  const capacity = ring.slots.length;
  if (nowMs - eventAt(ring, 0).atMs < freshMs && capacity < maxCapacity) {
    resize(ring, Math.min(capacity * 2, maxCapacity));
    return;
  }
  if (nowMs - eventAt(ring, Math.floor((capacity * 3) / 4)).atMs > freshMs && capacity > ring.leastCapacity) {
    const smaller = Math.max(Math.floor(capacity / 2), ring.leastCapacity);
    dropOldest(ring, capacity - smaller);
    resize(ring, smaller);
  }
  if (ring.size === ring.slots.length) dropOldest(ring, 1);
}

function dropOldest(ring: EventRing, count: number): void {
  for (let i = 0; i < count; i++) ring.slots[(ring.start + i) % ring.slots.length] = undefined;
  ring.start = (ring.start + count) % ring.slots.length;
  ring.size -= count;
  ring.dropped = true;
}

function resize(ring: EventRing, capacity: number): void {
  const slots: EventRing['slots'] = new Array(capacity);
  for (let i = 0; i < ring.size; i++) slots[i] = eventAt(ring, i);
  ring.slots = slots;
  ring.start = 0;
}

function eventAt(ring: EventRing, index: number): CacheEvent {
  const event = ring.slots[(ring.start + index) % ring.slots.length];
  if (event === undefined) throw new Error(`no event at ${index} of ${ring.size}`);
  return event;
}

/** Returns the oldest revision from which a watch can resume. */
export function oldestResumable(ring: EventRing): number {
  return ring.dropped && ring.size > 0 ? eventAt(ring, 0).revision - 1 : ring.listedRevision;
}

/**
 * Calls a function for each change after a revision, in order. The caller has checked that the revision is not too old.
 */
export function forEachEventAfter(ring: EventRing, revision: number, visit: (event: CacheEvent) => void): void {
  const first = countBefore(ring.size, (i) => eventAt(ring, i).revision <= revision);
  for (let i = first; i < ring.size; i++) visit(eventAt(ring, i));
}
