/** The delete-collection verb: deletes every selected object by a request of its own. */

import { tooLarge } from '../../../../protocol/kubernetes/storage/resource-version.ts';
import { type Selection, selectionOf } from '../../../../protocol/kubernetes/storage/selection.ts';
import type { ObjectDeleteCollection } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import {
  addWarnings,
  bodyOf,
  type DeletionTarget,
  type InFlightRequest,
  refuseWith,
  replyWith,
} from '../request/in-flight-request.ts';
import { isRefusal } from '../request/refusal.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import type { DecisionContext } from '../state.ts';
import { deletionWarnings, optionsRefusal } from './deletion.ts';
import { makeList, selectCached } from './list.ts';

/** The number of deletions that begin at once. A refusal among them ends the request. */
const deletionsAtOnce = 500;

/** The chosen objects, at the revision of the list. */
interface ChosenObjects {
  readonly chosen: readonly KubernetesObject[];
  readonly revision: number;
  /** The number of chosen objects whose deletion has begun. */
  readonly begun: number;
}

/** The data of each stage of a delete-collection. */
interface DeleteCollectionStages {
  begun: undefined;
  probing: { readonly selection: Selection };
  awaiting: { readonly selection: Selection; readonly awaited: number };
  deleting: ChosenObjects & { readonly targets: readonly DeletionTarget[] };
}

const stage = stagesOf<DeleteCollectionStages>();

/** The stages of `object.delete-collection`. */
export const deleteCollectionStages: StageTable<DeleteCollectionStages> = {
  begun: stage({
    for: 'seat',
    next: ['probing'],
    after(_context, request) {
      const body = bodyOf<ObjectDeleteCollection>(request);
      const selection = selectionOf(request.kind, body, request.form);
      if (isRefusal(selection)) return refuseWith(selection);
      addWarnings(request, deletionWarnings(request.kind, body.options ?? {}));
      const refusal = optionsRefusal(body.options ?? {});
      return refusal === undefined ? { to: 'probing', data: { selection } } : refuseWith(refusal);
    },
  }),

  /** Asks etcd for its newest revision. */
  probing: stage({
    for: 'range',
    next: ['awaiting', 'deleting'],
    ask: () => ({ key: 'compact_rev_key', countOnly: true }),
    after: (context, request, { selection }, { revision }) =>
      revision > context.state.revision
        ? { to: 'awaiting', data: { selection, awaited: revision } }
        : chooseObjects(context, request, selection),
  }),

  /** Waits until the cache has this revision. */
  awaiting: stage({
    for: 'revision',
    next: ['deleting'],
    ask: (_context, _request, { awaited }) => awaited,
    after: (context, request, { selection }, isReached) =>
      isReached
        ? chooseObjects(context, request, selection)
        : refuseWith(tooLarge(request.awaits, context.state.revision)),
  }),

  /** Deletes some of the objects, and then the next ones. */
  deleting: stage({
    for: 'deletions',
    next: ['deleting'],
    ask: (_context, _request, { targets }) => targets,
    after: (_context, request, data, refusal) =>
      refusal === undefined ? deleteNext(request, data) : refuseWith(refusal),
  }),
};

function chooseObjects(context: DecisionContext, request: InFlightRequest, selection: Selection) {
  const chosen = selectCached(context, request, selection);
  return deleteNext(request, { chosen, revision: context.state.revision, begun: 0 });
}

function deleteNext(request: InFlightRequest, { chosen, revision, begun }: ChosenObjects) {
  const next = chosen.slice(begun, begun + deletionsAtOnce);
  if (next.length === 0) return replyWith(request, 200, makeList(request, chosen, revision));
  const targets = next.map(({ metadata }) => ({ namespace: metadata.namespace, name: metadata.name }));
  return { to: 'deleting', data: { chosen, revision, begun: begun + next.length, targets } } as const;
}
