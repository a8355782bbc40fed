/**
 * The events of watches whose objects a webhook converts, or that select by fields of the converted objects. They wait
 * in the order in which they happened, and are converted in batches, by a request of the server to itself.
 */

import { hasServedFields, type Selection } from '../../../../protocol/kubernetes/storage/selection.ts';
import { atVersion } from '../../../../protocol/kubernetes/storage/stored-object.ts';
import type { ObjectChanged } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { allToRequestedVersion } from '../custom-resources/versions.ts';
import { type InFlightRequest, makeRequest, replyWith } from '../request/in-flight-request.ts';
import type { SentReply } from '../request/recent-writes.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import type { ApiServerSelf } from '../state.ts';
import { endWatch } from './serve-watch.ts';
import type { UnconvertedEvent, Watcher } from './watcher-index.ts';

type EventBody = ObjectChanged['body'];

interface ConvertStages {
  begun: { readonly events: readonly UnconvertedEvent[] };
}

/** The reply to a conversion, which only this server reads. */
interface EventList extends KubernetesObject {
  readonly items: readonly UnconvertedEvent[];
}

/** The only stage of a conversion. Bookmarks have no object. */
export const convertStages: StageTable<ConvertStages> = {
  begun: stagesOf<ConvertStages>()({
    for: 'seat',
    next: [],
    after(_context, request, { events }) {
      const objects = events
        .filter(({ type }) => type !== 'BOOKMARK')
        .flatMap(({ object, old }) => (old ? [object, old] : [object]));
      const converted = allToRequestedVersion(request, objects)[Symbol.iterator]();
      const next = () => converted.next().value as KubernetesObject;
      const items = events.map((event) =>
        event.type === 'BOOKMARK' ? event : { type: event.type, object: next(), ...(event.old && { old: next() }) },
      );
      return replyWith(request, 200, { kind: 'List', apiVersion: 'v1', metadata: { name: '' }, items } as EventList);
    },
  }),
};

/** Makes the request that converts the waiting events of a watch; undefined if there are none, or one is under way. */
export function nextConversion(self: ApiServerSelf, id: string): InFlightRequest | undefined {
  const { state } = self;
  const watcher = state.watchers.get(id);
  if (watcher?.unconverted === undefined || watcher.unconverted.length === 0) return undefined;
  if ([...state.pending.values()].some((one) => one.verb === 'convert' && watcherOf(one) === id)) return undefined;
  const request = makeRequest(++state.lastPending, routeOf(watcher), questionOf(watcher), undefined, 0, undefined);
  request.work = { events: watcher.unconverted } satisfies ConvertStages['begun'];
  watcher.unconverted = [];
  return request;
}

/** Returns the key of the watch that a conversion is for. */
function watcherOf({ question: { from, stream } }: InFlightRequest): string {
  return `${from}#${stream}`;
}

function routeOf({ selection, custom, resource }: Watcher) {
  const { kind } = selection;
  return {
    verb: 'convert',
    kind,
    form: undefined,
    custom,
    resource,
    namespace: '',
    name: '',
    subresource: '',
  } as const;
}

/** Returns a message that stands for the client's one. Nobody gets a reply to it. */
function questionOf({ from, stream }: Watcher): InFlightRequest['question'] {
  const head = { type: 'object.watch', body: {}, from, to: '', seq: 0, causeFrom: '', causeSeq: 0, sentAt: 0 };
  return { ...head, request: 0, stream, place: 0, note: undefined };
}

/** Sends the converted events. A watch ends if they cannot be converted, and its client lists again. */
export function sendConverted(self: ApiServerSelf, request: InFlightRequest, reply: SentReply): void {
  const id = watcherOf(request);
  const watcher = self.state.watchers.get(id);
  if (watcher === undefined) return;
  if (reply.type !== 'request.succeeded') {
    endWatch(self, id, 'closed');
    return;
  }
  const { items } = reply.body.object as EventList;
  for (const item of items) {
    const event = selectedEvent(watcher.selection, item);
    if (event !== undefined) self.sendToStream<ObjectChanged>(watcher, 'object.changed', event);
  }
  if (watcher.unconverted?.length === 0) watcher.unconverted = undefined;
  else self.raise({ type: 'events.unconverted', watcher: id });
}

/** Returns what a watch sees of a converted event: an object that enters or leaves its selection is added or deleted. */
function selectedEvent(selection: Selection, { type, object, old }: UnconvertedEvent): EventBody | undefined {
  if (type === 'BOOKMARK') return { type, object };
  const isShown = type !== 'DELETED' && hasServedFields(selection, object);
  const wasShown = type !== 'ADDED' && hasServedFields(selection, old ?? object);
  if (isShown) return { type: wasShown ? 'MODIFIED' : 'ADDED', object };
  if (!wasShown) return undefined;
  const hasLeft = type === 'MODIFIED' && old !== undefined;
  return { type: 'DELETED', object: hasLeft ? atVersion(old, Number(object.metadata.resourceVersion)) : object };
}
