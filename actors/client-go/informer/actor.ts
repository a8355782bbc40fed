/** The informer actor: its requests to the API server, and its messages to its parent and subscribers. */

import { defineActor, type Self } from '../../../protocol/actor.ts';
import { copyOf, copyWith } from '../../../protocol/copy-object.ts';
import { versionOf } from '../../../protocol/kubernetes/storage/resource-version.ts';
import type {
  KubernetesList,
  ObjectChanged,
  ObjectList,
  ObjectWatch,
  RequestRefused,
  RequestSucceeded,
} from '../../../protocol/messages/api.ts';
import type {
  ChangeFilter,
  InformerChanged,
  InformerInput,
  InformerSubscribe,
  InformerSynced,
  ObjectDelta,
} from '../../../protocol/messages/informer.ts';
import { retryAfterOfStatus } from '../../../protocol/messages/retry-after.ts';
import type { KubernetesObject, Status } from '../../../protocol/objects.ts';
import { listObjects } from '../api-calls.ts';
import { type Backoff, makeBackoff, stepBackoff } from '../backoff.ts';
import { minWatchSeconds } from '../connection.ts';
import { maxRetries } from '../rest.ts';
import { passingChanges } from './change-filter.ts';
import { applyBatch, applyEvent, type LocalStore, replaceAll } from './local-store.ts';
import { machine } from './machine.ts';

/** The state of an informer. */
export interface InformerState extends LocalStore {
  input: InformerInput;
  /** The other subscribers, in the order they subscribed, with their filters; undefined for all changes. */
  subscribers: Map<string, ChangeFilter | undefined>;
  hasSynced: boolean;
  /** The number of the request for a page, 0 for none; and the objects of the earlier pages. */
  listing: number;
  pages: KubernetesObject[];
  /** The server refused the last list or watch as too old or too new: the next list must be a quorum read. */
  quorum: boolean;
  /** The number of the watch's stream, 0 for none; when it was opened, and the number of its events. */
  watch: number;
  openedAt: number;
  /** How often in a row the server refused the watch and said when to retry. */
  timesPutOff: number;
  /** The time when the last list was complete, in ms. */
  listedAt: number;
  events: number;
  backoff: Backoff;
  waitMs: number;
}

type InformerSelf = Self<InformerState>;

/** The page size of client-go's pager. */
const pageLimit = 500;
/** As client-go's reflector: a watch that ended within 1 s without an event has failed. */
const shortWatchMs = 1000;
const longWatchSeconds = 86_400;

/** The informer: a child of an actor that needs the objects of a resource. To users it behaves like client-go's. */
export const informer = defineActor({
  kind: 'informer',
  machine,
  initialState: (input: InformerInput): InformerState => ({
    // A copy, so that inputs with the same fields have one hidden class, however their parents made them.
    input: copyOf(input),
    objects: new Map(),
    version: 0,
    subscribers: new Map(),
    hasSynced: false,
    listing: 0,
    pages: [],
    quorum: false,
    watch: 0,
    openedAt: 0,
    timesPutOff: 0,
    listedAt: 0,
    events: 0,
    backoff: makeBackoff(),
    waitMs: 0,
  }),
  implementations: {
    actions: {
      requestFirstPage,
      handlePage,
      handleRefusal,
      failList: (self) => self.raise({ type: 'list.failed' }),
      cancelList,
      openWatch,
      handleWatchEvent,
      closeWatch,
      planBackoff: (self) => {
        self.state.waitMs = stepBackoff(self.state.backoff, self.monotonic(), self.random());
      },
      subscribe,
    },
    guards: {
      hasWorked: (self) => self.state.events > 0 || self.monotonic() - self.state.openedAt >= shortWatchMs,
      // A version that is too old right after a list would make the informer list and watch in a loop.
      hasJustListed: (self) => self.monotonic() - self.state.listedAt < shortWatchMs,
    },
    delays: { backoff: (self) => self.state.waitMs, retryAfter: (self) => self.state.waitMs },
  },
});

function selectionOf(input: InformerInput): ObjectList['body'] {
  const { resource, namespace, labelSelector, fieldSelector, user } = input;
  return {
    resource,
    ...(namespace === undefined ? {} : { namespace }),
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(fieldSelector === undefined ? {} : { fieldSelector }),
    ...(user === undefined ? {} : { user }),
  };
}

function requestFirstPage(self: InformerSelf): void {
  const { state } = self;
  state.pages = [];
  if (state.quorum) requestPage(self, {});
  // The first list has the newest objects, as that of client-go's WatchListClient. Later ones accept nothing older than
  // the last seen version. None has a limit, so that the server can answer from its cache.
  else if (state.version !== 0) requestPage(self, { resourceVersion: String(state.version) });
  else requestPage(self, state.input.startsFromCache ? { resourceVersion: '0', limit: pageLimit } : {});
}

function requestPage(
  self: InformerSelf,
  page: Pick<ObjectList['body'], 'resourceVersion' | 'limit' | 'continue'>,
): void {
  const { state } = self;
  const body = copyWith(selectionOf(state.input), page);
  // A read is safe to repeat: a lost message costs one retry, not the whole deadline.
  state.listing = listObjects(self, state.input.apiserver, body, { retries: 5 });
}

function cancelList(self: InformerSelf): void {
  if (self.state.listing !== 0) self.forget(self.state.listing);
  self.state.listing = 0;
  self.state.pages = [];
}

function handlePage(self: InformerSelf, event: RequestSucceeded): void {
  const { state } = self;
  const { items, metadata } = event.body.object as unknown as KubernetesList;
  if (metadata.continue) {
    for (const item of items) state.pages.push(item);
    requestPage(self, { limit: pageLimit, continue: metadata.continue });
  } else handleList(self, state.pages.length === 0 ? items : [...state.pages, ...items], metadata.resourceVersion);
}

function handleList(self: InformerSelf, items: readonly KubernetesObject[], resourceVersion: string | undefined): void {
  const { state } = self;
  const version = versionOf(resourceVersion);
  // The list is older than the last seen version, because the server lags behind: it is ignored. After a quorum read it
  // is accepted, because then etcd itself was restored to an earlier state.
  if (version < state.version && !state.quorum) {
    self.raise({ type: 'list.failed' });
    return;
  }
  state.quorum = false;
  state.listedAt = self.monotonic();
  sendChanges(self, replaceAll(state, items, version));
  if (!state.hasSynced) {
    state.hasSynced = true;
    sendSynced(self);
  }
  self.raise({ type: 'list.completed' });
}

function handleRefusal(self: InformerSelf, event: RequestRefused): void {
  const { state } = self;
  // The list is requested again at once, but only once, and with a quorum read.
  state.quorum = !state.quorum && isVersionRefused(event.body.status);
  if (state.quorum) requestFirstPage(self);
  else self.raise({ type: 'list.failed' });
}

/** Returns whether the requested version is compacted, or newer than the server's cache (`ResourceVersionTooLarge`). */
function isVersionRefused(status: Status): boolean {
  const causes = status.details?.causes ?? [];
  return status.code === 410 || causes.some((cause) => cause.reason === 'ResourceVersionTooLarge');
}

function openWatch(self: InformerSelf): void {
  const { state } = self;
  const { isLongLived } = state.input;
  const isResumed = state.openedAt >= state.listedAt;
  state.openedAt = self.monotonic();
  state.events = 0;
  state.watch = self.openStream<ObjectWatch>(state.input.apiserver, 'object.watch', {
    resourceVersion: state.input.resumesFromNow && isResumed ? '0' : String(state.version),
    allowWatchBookmarks: !isLongLived,
    timeoutSeconds: Math.floor((isLongLived ? longWatchSeconds : minWatchSeconds) * (1 + self.random())),
    ...selectionOf(state.input),
    ...(state.input.acceptsBatches && { acceptsBatches: true }),
  });
}

function closeWatch(self: InformerSelf): void {
  if (self.state.watch !== 0) self.closeStream(self.state.watch);
  self.state.watch = 0;
}

const eventByStatusCode: ReadonlyMap<number, string> = new Map([
  [410, 'watch.expired'],
  [429, 'watch.refused'],
]);

function handleWatchEvent(self: InformerSelf, event: ObjectChanged): void {
  const { state } = self;
  if (event.stream !== state.watch) return;
  state.events += 1;
  const { type, object } = event.body;
  if (type === 'ERROR') {
    self.raise({ type: eventForError(state, object as unknown as Status) });
    return;
  }
  state.timesPutOff = 0;
  if (event.body.earlier !== undefined) {
    sendChanges(self, applyBatch(state, event.body));
    return;
  }
  const change = applyEvent(state, type, object);
  if (change !== undefined) sendChanges(self, [change]);
}

/**
 * Returns the event for a watch error. client-go's REST client retries a watch that was refused at its start; the
 * reflector handles all other errors.
 */
function eventForError(state: InformerState, status: Status): string {
  const waitMs = retryAfterOfStatus(status);
  if (state.events === 1 && waitMs !== undefined && state.timesPutOff < maxRetries) {
    state.timesPutOff++;
    state.waitMs = waitMs;
    return 'watch.put-off';
  }
  state.timesPutOff = 0;
  return eventByStatusCode.get(status.code ?? 0) ?? 'watch.failed';
}

function subscribe(self: InformerSelf, event: InformerSubscribe): void {
  const { state } = self;
  const { resource } = state.input;
  const listener = event.from;
  if (listener !== self.parent || !notifiesParent(self)) state.subscribers.set(listener, event.body);
  if (state.objects.size > 0) {
    const changes = [...state.objects.values()].map((object): ObjectDelta => ({ type: 'ADDED', object }));
    sendMatchingChanges(self, listener, event.body, { resource, changes });
  }
  if (state.hasSynced) self.send<InformerSynced>(listener, 'informer.synced', { resource });
}

/** Returns whether the parent gets all changes without subscribing. */
function notifiesParent(self: InformerSelf): boolean {
  return self.parent !== '' && self.state.input.isShared !== true;
}

function sendChanges(self: InformerSelf, changes: readonly ObjectDelta[]): void {
  if (changes.length === 0) return;
  const body = { resource: self.state.input.resource, changes };
  if (notifiesParent(self)) self.send<InformerChanged>(self.parent, 'informer.changed', body);
  self.state.subscribers.forEach((interest, listener) => {
    sendMatchingChanges(self, listener, interest, body);
  });
}

/** Sends a subscriber the changes that pass its filter. */
function sendMatchingChanges(
  self: InformerSelf,
  listener: string,
  interest: ChangeFilter | undefined,
  body: InformerChanged['body'],
): void {
  const changes = interest === undefined ? body.changes : passingChanges(interest, body.changes);
  if (changes.length === 0) return;
  const matching = changes.length === body.changes.length ? body : { resource: body.resource, changes };
  self.send<InformerChanged>(listener, 'informer.changed', matching);
}

function sendSynced(self: InformerSelf): void {
  const body = { resource: self.state.input.resource };
  if (notifiesParent(self)) self.send<InformerSynced>(self.parent, 'informer.synced', body);
  for (const listener of self.state.subscribers.keys()) self.send<InformerSynced>(listener, 'informer.synced', body);
}
