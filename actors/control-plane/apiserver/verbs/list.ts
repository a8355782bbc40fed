/**
 * The list verb: returns the selected objects of a resource at one revision.
 *
 * Without a limit they come from the cache. For `resourceVersion` 0 the cache is used as it is. For another version the
 * request waits until the cache has reached it, and without a version until it has reached etcd's newest revision.
 * Pages come from etcd, at the revision of the first page.
 */

import { ConversionFailure, hasVersion } from '../../../../protocol/kubernetes/custom-resources/conversion-failure.ts';
import { apiVersionOf } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { listOptionsRefusal, tooLarge, versionOf } from '../../../../protocol/kubernetes/storage/resource-version.ts';
import {
  hasServedFields,
  isSelected,
  type Selection,
  selectionOf,
} from '../../../../protocol/kubernetes/storage/selection.ts';
import { collectionPrefix } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import type { KubernetesList, ObjectList } from '../../../../protocol/messages/api.ts';
import { type EtcdRefused, type KvRanged, prefixEnd, type RangeBody } from '../../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { allToRequestedVersion } from '../custom-resources/versions.ts';
import { bodyOf, type InFlightRequest, type RequestEnd, refuseWith, replyWith } from '../request/in-flight-request.ts';
import { isRefusal } from '../request/refusal.ts';
import { type StageTable, type StepTo, stagesOf } from '../request/stages.ts';
import type { DecisionContext } from '../state.ts';
import { cacheOf, objectOfKey, selectObjects } from '../watch/watch-cache.ts';
import { type Continuation, continueExpired, decodeContinue, encodeContinue, listExpired } from './paging.ts';

/** The selected objects that a list asks for. */
interface ListQuery {
  readonly selection: Selection;
  readonly prefix: string;
  /** The maximum number of objects; 0 for all. */
  readonly limit: number;
  /** The page that a continue token requests. */
  readonly from: Continuation | undefined;
}

/** A page that is read from etcd, and the selected objects of those before it. */
interface Page extends ListQuery {
  readonly found: readonly KubernetesObject[];
  /** The revision of the whole list; 0 until the first page has shown it. */
  readonly revision: number;
  readonly pageSize: number;
  readonly startKey: string;
  /** The revision to read at; undefined for the newest. */
  readonly readAt: number | undefined;
}

/** The data of each stage of a list. */
interface ListStages {
  begun: undefined;
  probing: ListQuery;
  awaiting: ListQuery & { readonly awaited: number };
  paging: Page;
}

/** A read that only returns etcd's newest revision. */
const revisionProbe: RangeBody = { key: 'compact_rev_key', countOnly: true };
/** The maximum page size when a selector matches few objects (apiserver's `maxLimit`). */
const maxPageSize = 10_000;

const stage = stagesOf<ListStages>();

/** The stages of `object.list`. */
export const listStages: StageTable<ListStages> = {
  begun: stage({ for: 'seat', next: ['probing', 'awaiting', 'paging'], after: readOptions }),

  /** Asks etcd for its newest revision. */
  probing: stage({
    for: 'range',
    next: ['awaiting'],
    ask: () => revisionProbe,
    after: (context, request, query, { revision }) => whenCached(context, request, query, revision),
  }),

  /** Waits until the cache has a revision. If none was requested, the newest objects can also come from etcd. */
  awaiting: stage({
    for: 'revision',
    next: ['paging'],
    ask: (_context, _request, { awaited }) => awaited,
    after(context, request, query, isReached) {
      if (isReached) return replyFromCache(context, request, query);
      const { resourceVersion = '' } = bodyOf<ObjectList>(request);
      return resourceVersion === ''
        ? firstPage(query, query.prefix, undefined)
        : refuseWith(tooLarge(request.awaits, context.state.revision));
    },
  }),

  /** Reads a page from etcd. If a selector leaves too few objects, a larger page follows. */
  paging: stage({
    for: 'range',
    next: ['paging'],
    ask: (_context, _request, { startKey, prefix, readAt, pageSize }) => ({
      key: startKey,
      rangeEnd: prefixEnd(prefix),
      ...(readAt !== undefined && { revision: readAt }),
      ...(pageSize > 0 && { limit: pageSize }),
    }),
    after: handlePage,
    refused: handlePageRefusal,
  }),
};

function readOptions(context: DecisionContext, request: InFlightRequest) {
  const body = bodyOf<ObjectList>(request);
  const refusal = listOptionsRefusal(body);
  if (refusal !== undefined) return refuseWith(refusal);
  const selection = selectionOf(request.kind, body, request.form);
  if (isRefusal(selection)) return refuseWith(selection);
  const prefix = collectionPrefix(request.resource, selection.namespace);
  const { resourceVersion = '', limit = 0 } = body;
  const from = body.continue ? decodeContinue(body.continue, prefix) : undefined;
  if (from !== undefined && isRefusal(from)) return refuseWith(from);
  const query: ListQuery = { selection, prefix, limit, from };
  if (from !== undefined) return firstPage(query, from.startKey, from.revision > 0 ? from.revision : undefined);
  if (isExact(body)) return firstPage(query, prefix, versionOf(resourceVersion));
  if (resourceVersion === '') {
    const isCacheLive = context.state.keyWatch > 0;
    return limit === 0 && isCacheLive ? ({ to: 'probing', data: query } as const) : firstPage(query, prefix, undefined);
  }
  if (limit > 0 && resourceVersion !== '0') return firstPage(query, prefix, undefined);
  return whenCached(context, request, query, versionOf(resourceVersion));
}

/**
 * A limit with a version but without `resourceVersionMatch` means exactly that version, as before that option existed.
 */
function isExact({ resourceVersion = '', resourceVersionMatch, limit = 0 }: ObjectList['body']): boolean {
  return (
    resourceVersionMatch === 'Exact' ||
    (resourceVersionMatch === undefined && limit > 0 && resourceVersion !== '' && resourceVersion !== '0')
  );
}

/** Replies from the cache as soon as it has a revision. */
function whenCached(context: DecisionContext, request: InFlightRequest, query: ListQuery, awaited: number) {
  return awaited > context.state.revision
    ? ({ to: 'awaiting', data: { ...query, awaited } } as const)
    : replyFromCache(context, request, query);
}

function replyFromCache(context: DecisionContext, request: InFlightRequest, { selection }: ListQuery): RequestEnd {
  return replyWith(request, 200, makeList(request, selectCached(context, request, selection), context.state.revision));
}

/** Returns the selected objects of the cache. They are in the requested version if the selection needs that. */
export function selectCached({ state }: DecisionContext, request: InFlightRequest, selection: Selection) {
  const objects = selectObjects(cacheOf(state, request.resource), selection);
  if (selection.servedTerms === undefined) return objects;
  return readable(request, objects).filter((object) => hasServedFields(selection, object));
}

/** Makes the list for a reply from stored objects. */
export function makeList(
  request: InFlightRequest,
  items: readonly KubernetesObject[],
  revision: number,
  more: { continue?: string; remainingItemCount?: number } = {},
): KubernetesObject {
  const { kind } = request;
  const list: KubernetesList = {
    apiVersion: apiVersionOf(kind),
    kind: kind.listKind ?? `${kind.kind}List`,
    metadata: { resourceVersion: String(revision), ...more },
    items: readable(request, items),
  };
  return list as unknown as KubernetesObject;
}

/**
 * Returns the items in the requested version. Where the definition no longer has the version of one, nobody can list
 * the resource: the cache of a real server does not get ready.
 */
function readable(request: InFlightRequest, items: readonly KubernetesObject[]): readonly KubernetesObject[] {
  const { custom, kind } = request;
  const old = custom && items.find(({ apiVersion }) => !hasVersion(custom, apiVersion));
  if (old === undefined) return allToRequestedVersion(request, items);
  const problem = `request to convert CR from an invalid group/version: ${old.apiVersion}`;
  const subject = `storage is (re)initializing: failed to list ${apiVersionOf(kind)}, Kind=${kind.kind}`;
  throw new ConversionFailure(problem, failure.tooManyRequests(30, `${subject}: ${problem}`));
}

function firstPage(query: ListQuery, startKey: string, readAt: number | undefined): StepTo<ListStages, 'paging'> {
  return { to: 'paging', data: { ...query, found: [], revision: 0, pageSize: query.limit, startKey, readAt } };
}

function handlePage(context: DecisionContext, request: InFlightRequest, data: Page, reply: KvRanged['body']) {
  const { selection, prefix, limit, from, pageSize } = data;
  const { kvs, more, count } = reply;
  const found = [...data.found];
  // A list at an older revision stays at that revision.
  const continued = from !== undefined && from.revision > 0 ? from.revision : revisionOf(request, reply);
  const revision = data.revision === 0 ? continued : data.revision;
  let consumed = 0;
  const stored = kvs.map((kv) => objectOfKey(context.state, request.resource, kv));
  for (const object of selection.servedTerms === undefined ? stored : readable(request, stored)) {
    if (limit > 0 && found.length >= limit) break;
    consumed++;
    if (isSelected(selection, object) && hasServedFields(selection, object)) found.push(object);
  }
  const lastKey = kvs[consumed - 1]?.key;
  const isLast = !more && consumed === kvs.length;
  if (!isLast && lastKey !== undefined && (limit === 0 || found.length < limit)) {
    const next = { startKey: `${lastKey}\u0000`, readAt: revision, found, revision };
    const larger = Math.min(pageSize * 2, Math.max(limit, maxPageSize));
    return { to: 'paging', data: { ...data, ...next, pageSize: larger } } as const;
  }
  if (isLast || lastKey === undefined) return replyWith(request, 200, makeList(request, found, revision));
  const token = encodeContinue(prefix, lastKey, revision);
  const isCountable = selection.isPlain && selection.name === '' && selection.node === '';
  const rest = isCountable ? { remainingItemCount: count - consumed } : {};
  return replyWith(request, 200, makeList(request, found, revision, { continue: token, ...rest }));
}

function revisionOf(request: InFlightRequest, { revision }: KvRanged['body']): number {
  const body = bodyOf<ObjectList>(request);
  return isExact(body) ? versionOf(body.resourceVersion) : revision;
}

function handlePageRefusal(
  { state }: DecisionContext,
  request: InFlightRequest,
  { from, prefix }: Page,
  { code, message }: EtcdRefused['body'],
): RequestEnd {
  const { resourceVersion } = bodyOf<ObjectList>(request);
  if (code === 'Compacted') return refuseWith(from === undefined ? listExpired() : continueExpired(prefix, from));
  if (code === 'FutureRevision') return refuseWith(tooLarge(versionOf(resourceVersion), state.revision));
  return refuseWith(failure.internalError(message));
}
