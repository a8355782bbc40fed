/** The watches in a run with `fastForward`: their bookmarks and reopenings are left out, and return at their phase. */

import type { Self, StreamKey } from '../../../../protocol/actor.ts';
import { longestSkipMs, type MissedMessages } from '../../../../protocol/fast-forward.ts';
import type { FastForwardSwitched } from '../../../../protocol/messages/system.ts';
import { isComponent, podOf } from '../../../../protocol/subjects.ts';
import { minWatchSeconds } from '../../../client-go/connection.ts';
import { deadlineOf, removeDeadline } from '../../../client-go/deadline-heap.ts';
import { schedule } from '../deadlines.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import { bookmarkEveryMs, bookmarkKey, lastBookmarkMs } from './bookmarks.ts';
import { endKey } from './serve-watch.ts';
import type { Watcher } from './watcher-index.ts';

/** Stops the timeouts and bookmarks of the components' watches, or continues them. */
export function switchWatches(self: ApiServerSelf, { body }: FastForwardSwitched): void {
  if (body.isOn) stopWatches(self);
  else for (const watcher of self.state.watchers.values()) resumeWatch(self, watcher);
}

function stopWatches(self: ApiServerSelf): void {
  const { state } = self;
  const { ids = [], dueMs = [], head = 0 } = state.bookmarks ?? {};
  const queued = new Map(ids.slice(head).map((id, i) => [id, dueMs[head + i] as number]));
  const nowMs = self.monotonic();
  for (const watcher of state.watchers.values()) {
    if (!isComponent(watcher.from) || podOf(watcher.from) !== undefined) continue;
    // Informers ask for bookmarks, and choose their own timeouts.
    const minSeconds = watcher.wantsBookmarks ? minWatchSeconds : state.config['min-request-timeout'];
    const endsMs = [watcher.endsAtMs];
    for (let endMs = watcher.endsAtMs; endMs <= nowMs + longestSkipMs; endsMs.push(endMs))
      endMs += Math.max(1, Math.floor(minSeconds * (1 + self.random()))) * 1000;
    const markMs = queued.get(watcher.id) ?? deadlineOf(state.due, bookmarkKey(watcher)) ?? watcher.endsAtMs;
    watcher.leftOut = { markedMs: markMs - bookmarkEveryMs, endsMs };
    queued.delete(watcher.id);
    removeDeadline(state.due, endKey(watcher));
    removeDeadline(state.due, bookmarkKey(watcher));
  }
  state.bookmarks = { ids: [...queued.keys()], dueMs: [...queued.values()], head: 0 };
}

function resumeWatch(self: ApiServerSelf, watcher: Watcher): void {
  if (watcher.leftOut === undefined) return;
  const { endMs, nextMarkMs } = courseOf(watcher.leftOut, self.monotonic());
  watcher.leftOut = undefined;
  watcher.endsAtMs = endMs;
  schedule(self, endKey(watcher), endMs);
  if (watcher.wantsBookmarks && nextMarkMs > self.monotonic()) schedule(self, bookmarkKey(watcher), nextMarkMs);
}

/** Returns what a watch would have got by now. */
export function missedOnWatch(self: Self<ApiServerState>, { from, stream }: StreamKey): MissedMessages | undefined {
  const watcher = self.state.watchers.get(`${from}#${stream}`);
  if (watcher === undefined) return undefined;
  const { resource, selection, leftOut, wantsBookmarks } = watcher;
  const carries = [resource, selection.namespace, selection.name].filter(Boolean).join('/');
  if (leftOut === undefined) return { carries };
  const nowMs = self.monotonic();
  const { openedMs, markedMs } = courseOf(leftOut, nowMs);
  return { carries, openedAgoMs: nowMs - openedMs, sentAgoMs: wantsBookmarks ? nowMs - markedMs : undefined };
}

/** Returns the last reopening and bookmark that were left out (-Infinity for none), and the next bookmark and end. */
function courseOf(leftOut: NonNullable<Watcher['leftOut']>, nowMs: number) {
  const index = leftOut.endsMs.findIndex((one) => one > nowMs);
  const endMs = leftOut.endsMs.at(index) as number;
  const openedMs = leftOut.endsMs[index - 1] ?? Number.NEGATIVE_INFINITY;
  const fromMs = index > 0 ? openedMs : leftOut.markedMs;
  const lastMs = endMs - lastBookmarkMs;
  const count = Math.floor((nowMs - fromMs) / bookmarkEveryMs);
  const regularMs = fromMs + count * bookmarkEveryMs;
  const markedMs = lastMs <= nowMs ? lastMs : count > 0 ? regularMs : openedMs - lastBookmarkMs;
  return { openedMs, markedMs, endMs, nextMarkMs: Math.min(regularMs + bookmarkEveryMs, lastMs) };
}
