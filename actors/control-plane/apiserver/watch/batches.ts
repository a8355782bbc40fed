/**
 * Batches of watch events. An API server takes time to write a change to hundreds of watches, and what changes meanwhile
 * reaches each client in one piece. No event is left out, and the first one after a quiet time does not wait.
 */

import type { ObjectChanged } from '../../../../protocol/messages/api.ts';
import { schedule } from '../deadlines.ts';
import type { ApiServerSelf } from '../state.ts';
import { sendEvent, WatchEventMessages } from './dispatch.ts';
import type { CacheEvent } from './event-ring.ts';
import type { WatchCache } from './watch-cache.ts';
import type { Watcher } from './watcher-index.ts';

type EventBody = ObjectChanged['body'];

/** Up to so many watches get each change at once. */
export const unbatchedMax = 30;
/** The time between two batches. It stays far below the second for which kube-proxy gathers changes anyway. */
const msPerWatch = 0.5;
const intervalMsMax = 100;

/** Sends a change to the watches that accept batches, now or with the next batch. */
export function batchEvent(self: ApiServerSelf, cache: WatchCache, event: CacheEvent): void {
  const { batch } = cache.watchers;
  if (batch === undefined) return;
  batch.events.push(event);
  if (self.monotonic() >= batch.dueMs) sendBatch(self, cache);
  else if (batch.events.length === 1) schedule(self, `batch ${cache.resource}`, batch.dueMs);
}

/** Sends the changes that wait. Watches that get the same events get the same bodies. */
export function sendBatch(self: ApiServerSelf, { watchers: { batch } }: WatchCache): void {
  const first = batch?.events[0];
  if (batch === undefined || first === undefined) return;
  const { events, watchers } = batch;
  const intervalMs = watchers.size > unbatchedMax ? Math.min(watchers.size * msPerWatch, intervalMsMax) : 0;
  batch.events = [];
  batch.dueMs = self.monotonic() + intervalMs;
  const shared = new Map<string | undefined, readonly EventBody[]>();
  for (const watcher of watchers) {
    const isUsual = watcher.frozen === undefined && knownRevision(watcher) < first.revision;
    const bodies = isUsual
      ? shared.getOrInsertComputed(watcher.batchKey, () => joinUpdates(eventsFor(watcher, events)))
      : eventsFor(watcher, events);
    sendAll(self, watcher, bodies);
  }
}

/** Sends one watch the changes that wait for it, so that a bookmark does not overtake them. */
export function catchUp(self: ApiServerSelf, watcher: Watcher): void {
  if (watcher.batchKey === undefined) return;
  const events = self.state.caches.get(watcher.resource)?.watchers.batch?.events ?? [];
  sendAll(self, watcher, eventsFor(watcher, events));
}

function knownRevision({ sinceRevision, toldRevision }: Watcher): number {
  return Math.max(sinceRevision, toldRevision);
}

function eventsFor(watcher: Watcher, events: readonly CacheEvent[]): EventBody[] {
  return events
    .filter(({ revision }) => revision > knownRevision(watcher))
    .flatMap((event) => new WatchEventMessages(event).for(watcher.selection) ?? []);
}

/** Joins successive updates. Other events keep a message of their own, since a fault can select them by their type. */
function joinUpdates(events: readonly EventBody[]): EventBody[] {
  const bodies: EventBody[] = [];
  let earlier: EventBody['object'][] = [];
  events.forEach(({ type, object }, i) => {
    if (type === 'MODIFIED' && events[i + 1]?.type === 'MODIFIED') earlier.push(object);
    else {
      bodies.push(earlier.length === 0 ? { type, object } : { type, object, earlier });
      earlier = [];
    }
  });
  return bodies;
}

function sendAll(self: ApiServerSelf, watcher: Watcher, bodies: readonly EventBody[]): void {
  for (const body of bodies) {
    watcher.toldRevision = Number(body.object.metadata.resourceVersion);
    sendEvent(self, watcher, body);
  }
}
