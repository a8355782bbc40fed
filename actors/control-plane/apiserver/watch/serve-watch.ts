/** The serving side of a watch: it opens, sends the events that its client has missed, and ends. */

import type { StreamKey } from '../../../../protocol/actor.ts';
import { groupResource, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { versionOf, versionSyntaxRefusal } from '../../../../protocol/kubernetes/storage/resource-version.ts';
import { type Selection, selectionOf } from '../../../../protocol/kubernetes/storage/selection.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { ObjectChanged, ObjectWatch, WatchOpened } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { logRefusal } from '../../../../protocol/rest/logged-refusal.ts';
import { removeDeadline } from '../../../client-go/deadline-heap.ts';
import { freezeWatch, isSkipped, skippedStatus } from '../client-faults/frozen-views.ts';
import { schedule } from '../deadlines.ts';
import { authorizeRequest, isForbidden } from '../request/authorize.ts';
import { exceptionStatus } from '../request/caught-exception.ts';
import { isRefusal } from '../request/refusal.ts';
import { type Route, routeRequest } from '../request/route.ts';
import type { ApiServerSelf } from '../state.ts';
import { cancelBookmark, makeBookmark, scheduleBookmark } from './bookmarks.ts';
import { sendEvent, WatchEventMessages } from './dispatch.ts';
import { forEachEventAfter, oldestResumable } from './event-ring.ts';
import { cacheOf, isUnchangedSince, selectObjects, type WatchCache } from './watch-cache.ts';
import { addWatcher, removeWatcher, type Watcher } from './watcher-index.ts';

/** Opens a watch, or ends it at once with an ERROR event. An exception ends this watch, and nothing else. */
export function openWatch(self: ApiServerSelf, request: Message): void {
  try {
    beginWatch(self, request);
  } catch (error) {
    removeWatch(self, `${request.from}#${request.stream}`);
    const { resource } = request.body as ObjectWatch['body'];
    refuseWatch(self, request, exceptionStatus(self, `watch ${resource}`, error));
  }
}

function beginWatch(self: ApiServerSelf, request: Message): void {
  const user = authorizeRequest(self.state, request);
  const route = isForbidden(user) ? user.status : routeRequest(request, self.state.kinds);
  if (isRefusal(route)) {
    logRefusal(self, request, route);
    refuseWatch(self, request, route);
    return;
  }
  const body = request.body as ObjectWatch['body'];
  const start = watchStartOf(route.kind, body, cacheOf(self.state, route.resource), route.form);
  if (isRefusal(start)) {
    refuseWatch(self, request, start);
    return;
  }
  const watcher = makeWatcher(self, request, start, route);
  // A client that opens the same stream twice (by a duplicated message) gets one watch.
  if (self.state.watchers.has(watcher.id)) return;
  const { clientFaults, revision } = self.state;
  if (clientFaults !== undefined && isSkipped(clientFaults, watcher, start.resumeFrom)) {
    refuseWatch(self, request, skippedStatus);
    return;
  }
  if (clientFaults !== undefined) freezeWatch(clientFaults, watcher, start.resumeFrom ?? revision);
  self.state.watchers.set(watcher.id, watcher);
  if (body.announce) {
    const opened = user === undefined ? undefined : { authorization: user.authorization };
    self.sendToStream<WatchOpened>(request, 'watch.opened', opened);
  }
  sendFirstEvents(self, watcher, start);
  addWatcher(cacheOf(self.state, watcher.resource).watchers, watcher);
  schedule(self, endKey(watcher), watcher.endsAtMs);
  scheduleBookmark(self, watcher);
}

/** Ends a stream whose watch was refused. */
export function refuseWatch(
  self: Pick<ApiServerSelf, 'sendToStream' | 'endStream'>,
  request: StreamKey,
  status: Status,
): void {
  self.sendToStream<ObjectChanged>(request, 'object.changed', {
    type: 'ERROR',
    object: status as unknown as KubernetesObject,
  });
  self.endStream(request, status.reason ?? 'refused');
}

function makeWatcher(
  self: ApiServerSelf,
  request: Message,
  start: WatchStart,
  { form, custom }: Pick<Route, 'form' | 'custom'>,
): Watcher {
  const { from, stream } = request;
  const body = request.body as ObjectWatch['body'];
  const { state } = self;
  const minSeconds = state.config['min-request-timeout'];
  const seconds = body.timeoutSeconds || minSeconds * (1 + self.random());
  const since = Math.max(start.resumeFrom ?? 0, state.revision);
  const isBatched = body.acceptsBatches === true && form === undefined && custom === undefined;
  return {
    id: `${from}#${stream}`,
    from,
    stream,
    resource: groupResource(start.selection.kind),
    selection: start.selection,
    form,
    custom,
    sinceRevision: since,
    toldRevision: start.resumeFrom ?? state.revision,
    wantsBookmarks: body.allowWatchBookmarks === true,
    batchKey: isBatched
      ? JSON.stringify([body.namespace, body.name, body.labelSelector, body.fieldSelector])
      : undefined,
    endsAtMs: self.monotonic() + seconds * 1000,
  };
}

/** Sends the existing objects, or the events since the version that the client knows. */
function sendFirstEvents(self: ApiServerSelf, watcher: Watcher, start: WatchStart): void {
  const { selection } = watcher;
  const cache = cacheOf(self.state, watcher.resource);
  if (start.resumeFrom !== undefined) {
    // Thousands of kubelets watch one Node and its pods each, and all resume at once after the server was slow.
    if (isUnchangedSince(cache, selection, start.resumeFrom)) return;
    forEachEventAfter(cache.ring, start.resumeFrom, (event) => {
      const body = new WatchEventMessages(event).for(selection);
      if (body === undefined) return;
      watcher.toldRevision = event.revision;
      sendEvent(self, watcher, body, event.old);
    });
    return;
  }
  for (const object of selectObjects(cache, selection)) {
    sendEvent(self, watcher, { type: 'ADDED', object });
  }
  if (start.marksInitialEnd) {
    const object = makeBookmark(watcher.form ?? selection.kind, self.state.revision, true);
    sendEvent(self, watcher, { type: 'BOOKMARK', object });
  }
}

/** The key of the watch's deadline. */
export const endKey = ({ id }: Watcher) => `end ${id}`;

/** Removes a watch whose client has closed it. */
export function removeWatch(self: ApiServerSelf, id: string): Watcher | undefined {
  const { state } = self;
  const watcher = state.watchers.get(id);
  if (watcher === undefined) return undefined;
  state.watchers.delete(id);
  removeWatcher(cacheOf(state, watcher.resource).watchers, watcher);
  removeDeadline(state.due, endKey(watcher));
  cancelBookmark(self, watcher);
  return watcher;
}

/** Ends a watch. Its client then opens another one from the last version it has seen. */
export function endWatch(self: ApiServerSelf, id: string, reason: string): void {
  const watcher = removeWatch(self, id);
  if (watcher !== undefined) self.endStream(watcher, reason);
}

/** Ends all watches. */
export function endAllWatches(self: ApiServerSelf, reason: string): void {
  for (const id of [...self.state.watchers.keys()]) endWatch(self, id, reason);
}

/** How a watch starts. */
interface WatchStart {
  readonly selection: Selection;
  /** Events start after this revision. Undefined: the existing objects come first. */
  readonly resumeFrom: number | undefined;
  /** A bookmark marks the end of the existing objects. */
  readonly marksInitialEnd: boolean;
}

/** Decides how a watch starts, or returns why it is refused. */
function watchStartOf(
  kind: ResourceKind,
  body: ObjectWatch['body'],
  cache: WatchCache,
  requestedKind?: ResourceKind,
): WatchStart | Status {
  const selection = selectionOf(kind, body, requestedKind);
  if (isRefusal(selection)) return selection;
  const { resourceVersion = '', sendInitialEvents } = body;
  const refusal = versionSyntaxRefusal(resourceVersion);
  if (refusal !== undefined) return refusal;
  const version = versionOf(resourceVersion);
  if (sendInitialEvents === true || (version === 0 && sendInitialEvents === undefined)) {
    const marksInitialEnd = sendInitialEvents === true && body.allowWatchBookmarks === true;
    return { selection, resumeFrom: undefined, marksInitialEnd };
  }
  const oldest = oldestResumable(cache.ring);
  if (version !== 0 && version < oldest) return failure.expired(`too old resource version: ${version} (${oldest})`);
  return { selection, resumeFrom: version, marksInitialEnd: false };
}
