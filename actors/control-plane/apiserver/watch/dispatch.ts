/**
 * The delivery of changes to watches. The event type depends on whether the watch selected the object before and now.
 */

import type { Self } from '../../../../protocol/actor.ts';
import { logException } from '../../../../protocol/caught-exception.ts';
import { convertObject } from '../../../../protocol/kubernetes/conversion.ts';
import { isSelected, type Selection } from '../../../../protocol/kubernetes/storage/selection.ts';
import { atVersion } from '../../../../protocol/kubernetes/storage/stored-object.ts';
import type { ObjectChanged } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { hideEvent } from '../client-faults/frozen-views.ts';
import { eventInVersion } from '../custom-resources/versions.ts';
import type { ApiServerState } from '../state.ts';
import type { CacheEvent } from './event-ring.ts';
import { forEachAffectedWatcher, type Watcher, type WatcherIndex } from './watcher-index.ts';

type WatchEventBody = ObjectChanged['body'];
/** What the delivery of events needs of the server. */
type WatchSender = Pick<Self<ApiServerState>, 'state' | 'sendToStream' | 'endStream' | 'raise' | 'log'>;

/** Returns the event type of a change for a selection, or undefined if the change is not visible in it. */
function eventTypeFor(
  selection: Selection,
  { object, old, deleted }: CacheEvent,
): 'ADDED' | 'MODIFIED' | 'DELETED' | undefined {
  const isShown = !deleted && isSelected(selection, object);
  const wasShown = old !== undefined && isSelected(selection, old);
  if (isShown) return wasShown ? 'MODIFIED' : 'ADDED';
  return wasShown ? 'DELETED' : undefined;
}

/** The messages for one change. Each is made once, however many watches get it. */
export class WatchEventMessages {
  readonly #event: CacheEvent;
  #added: WatchEventBody | undefined;
  #modified: WatchEventBody | undefined;
  #deleted: WatchEventBody | undefined;

  constructor(event: CacheEvent) {
    this.#event = event;
  }

  /** Returns the event for a watch with this selection, or undefined for none. */
  for(selection: Selection): WatchEventBody | undefined {
    switch (eventTypeFor(selection, this.#event)) {
      case 'ADDED':
        this.#added ??= { type: 'ADDED', object: this.#event.object };
        return this.#added;
      case 'MODIFIED':
        this.#modified ??= { type: 'MODIFIED', object: this.#event.object };
        return this.#modified;
      case 'DELETED':
        this.#deleted ??= { type: 'DELETED', object: lastSeen(this.#event) };
        return this.#deleted;
      default:
        return undefined;
    }
  }
}

/** Returns the object of a DELETED event: its last selected state, at the version of the change. */
function lastSeen({ object, old, deleted, revision }: CacheEvent): KubernetesObject {
  return deleted || old === undefined ? object : atVersion(old, revision);
}

/**
 * Sends a change to all watches of the resource that select the object. A watch that cannot be told ends, so that its
 * client lists again.
 */
export function dispatchEvent(self: WatchSender, index: WatcherIndex, event: CacheEvent): void {
  const messages = new WatchEventMessages(event);
  forEachAffectedWatcher(index, event.object, event.old, (watcher: Watcher) => {
    try {
      sendChange(self, watcher, event, messages);
    } catch (error) {
      const { from, stream, resource } = watcher;
      logException(self, `tell ${from} of a change in ${resource}`, error);
      self.endStream(watcher, 'closed');
      self.raise({ type: 'stream.closed', from, stream });
    }
  });
}

function sendChange(self: WatchSender, watcher: Watcher, event: CacheEvent, messages: WatchEventMessages): void {
  const { revision, old } = event;
  if (revision <= watcher.sinceRevision) return;
  const body = messages.for(watcher.selection);
  if (body === undefined) return;
  watcher.toldRevision = revision;
  sendEvent(self, watcher, body, old);
}

/** Sends an event to a watch, in the version that the watch requested. `old` is the object before the change. */
export function sendEvent(self: WatchSender, watcher: Watcher, body: WatchEventBody, old?: KubernetesObject): void {
  if (watcher.frozen !== undefined && hideEvent(self.state, watcher, { ...body, ...(old && { old }) })) return;
  const converted =
    watcher.unconverted !== undefined ? undefined : body.type === 'BOOKMARK' ? body : eventInVersion(watcher, body);
  if (converted === undefined) {
    watcher.unconverted ??= [];
    const needsOld = old !== undefined && watcher.selection.servedTerms !== undefined;
    watcher.unconverted.push(needsOld ? { ...body, old } : body);
    self.raise({ type: 'events.unconverted', watcher: watcher.id });
    return;
  }
  const shown =
    watcher.form === undefined || body.type === 'BOOKMARK'
      ? converted
      : { type: body.type, object: convertObject(watcher.form, body.object) };
  self.sendToStream<ObjectChanged>(watcher, 'object.changed', shown);
}
