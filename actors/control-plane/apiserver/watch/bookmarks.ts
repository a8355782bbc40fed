/** Bookmarks: they tell a watch the current revision once a minute, and shortly before its end. */

import { apiVersionOf, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { removeDeadline } from '../../../client-go/deadline-heap.ts';
import { schedule, wakeBy } from '../deadlines.ts';
import type { ApiServerSelf, ApiServerState, BookmarkQueue } from '../state.ts';
import { catchUp } from './batches.ts';
import { sendEvent } from './dispatch.ts';
import type { Watcher } from './watcher-index.ts';

/**
 * The ms between two bookmarks, and from the last bookmark to the end of a watch (the cacher's `bookmarkFrequency`).
 */
export const bookmarkEveryMs = 60_000;
export const lastBookmarkMs = 2_000;

/** Returns the key of the deadline for a bookmark that is not in the queue, such as a watch's last. */
export function bookmarkKey({ id }: Watcher): string {
  return `mark ${id}`;
}

/** Plans the next bookmark of a watch. */
export function scheduleBookmark(self: ApiServerSelf, watcher: Watcher): void {
  if (!watcher.wantsBookmarks) return;
  const { state } = self;
  const nowMs = self.monotonic();
  const dueMs = nowMs + bookmarkEveryMs;
  const lastMs = watcher.endsAtMs - lastBookmarkMs;
  if (dueMs < lastMs) {
    state.bookmarks ??= { ids: [], dueMs: [], head: 0 };
    state.bookmarks.ids.push(watcher.id);
    state.bookmarks.dueMs.push(dueMs);
    wakeBy(self, dueMs);
  } else if (lastMs > nowMs) schedule(self, bookmarkKey(watcher), lastMs);
}

/** Sends the bookmarks of the queue that are due. */
export function sendDueBookmarks(self: ApiServerSelf): void {
  const queue = self.state.bookmarks;
  if (queue === undefined) return;
  const { ids, dueMs } = queue;
  const nowMs = self.monotonic();
  while (queue.head < ids.length && (dueMs[queue.head] as number) <= nowMs)
    sendBookmark(self, ids[queue.head++] as string);
  dropClosed(self.state, queue);
}

/** Cancels the next bookmark of a watch that was removed. */
export function cancelBookmark(self: ApiServerSelf, watcher: Watcher): void {
  const { due, bookmarks } = self.state;
  removeDeadline(due, bookmarkKey(watcher));
  if (bookmarks?.ids[bookmarks.head] === watcher.id) dropClosed(self.state, bookmarks);
}

/** Drops the watches at the head of the queue that are no longer open, so that no timer is set for them. */
function dropClosed({ watchers }: ApiServerState, queue: BookmarkQueue): void {
  const { ids, dueMs } = queue;
  while (queue.head < ids.length && !watchers.has(ids[queue.head] as string)) queue.head++;
  if (queue.head * 2 < ids.length) return;
  ids.splice(0, queue.head);
  dueMs.splice(0, queue.head);
  queue.head = 0;
}

/** Sends a bookmark if the watch is still open and does not know the current revision yet. */
export function sendBookmark(self: ApiServerSelf, id: string): void {
  const watcher = self.state.watchers.get(id);
  if (watcher === undefined) return;
  catchUp(self, watcher);
  const { revision } = self.state;
  if (revision > watcher.toldRevision) {
    watcher.toldRevision = revision;
    const object = makeBookmark(watcher.form ?? watcher.selection.kind, revision);
    sendEvent(self, watcher, { type: 'BOOKMARK', object });
  }
  scheduleBookmark(self, watcher);
}

/** Makes the object of a bookmark, which contains only a version. */
export function makeBookmark(kind: ResourceKind, revision: number, endsInitial = false): KubernetesObject {
  const resourceVersion = String(revision);
  const metadata = endsInitial
    ? { resourceVersion, annotations: { 'k8s.io/initial-events-end': 'true' } }
    : { resourceVersion };
  return { kind: kind.kind, apiVersion: apiVersionOf(kind), metadata } as unknown as KubernetesObject;
}
