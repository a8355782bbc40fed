/**
 * The part of a sync that finds the pods and revisions of an owner, and the revision of its present template.
 *
 *   claiming ─► adopting ─► recording (a new revision) ─► inspecting (the name is taken, perhaps by another template)
 *                      └─► renumbering (an earlier revision becomes the newest again)
 *
 * A stage is skipped if it has nothing to do.
 */

import { matchNothing } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { ControllerRevision, Pod } from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';
import {
  adoptCalls,
  type Claim,
  claimCalls,
  claimFailure,
  decideOwnership,
  makeClaim,
  withAdopted,
} from '../controller/controller-ref.ts';
import { candidatesOf } from '../controller/dependents.ts';
import { createCall, liveReadCall } from '../controller/patches.ts';
import type { ControllerSelf, Stage, StepTo } from '../controller/reconciler.ts';
import { stagesOf } from '../controller/stages.ts';
import { type ApiResult, failureOf, failWith, isRefusedAs, type SyncEnd } from '../controller/sync.ts';
import type { OwnerCache } from '../pods/owner-cache.ts';
import {
  byNumber,
  hasPresentTemplate,
  newRevision,
  nextNumber,
  type RevisionNaming,
  renumberCall,
  revisionResource,
  type TemplateOwner,
} from './revisions.ts';

/** The cache of a controller that keeps pods and revisions of their template. */
export interface HistoryCache<Owner extends TemplateOwner> extends OwnerCache<Owner> {
  revisions: Store<ControllerRevision>;
}

/** The pods and revisions of an owner. */
export interface OwnedRevisions<Owner extends TemplateOwner = TemplateOwner> {
  readonly owner: Owner;
  readonly revisions: Claim<ControllerRevision>;
  readonly pods: Claim<Pod>;
  /** The revision of the present template, once it is found or created, and all other revisions. */
  readonly present: ControllerRevision | undefined;
  readonly others: readonly ControllerRevision[];
  /** How often the name of a revision was already taken by another template. */
  readonly collisions: number;
}

/** Decides from the cache what the owner controls. `isMember` limits which pods can belong to the owner. */
export function startOwnedRevisions<
  Owner extends TemplateOwner & { readonly status?: { readonly collisionCount?: number } },
>(cache: HistoryCache<Owner>, key: string, owner: Owner, isMember?: (pod: Pod) => boolean): OwnedRevisions<Owner> {
  const selector = cache.selectors.get(key) ?? matchNothing;
  const revisions = decideOwnership(owner, selector, candidatesOf(cache.revisions, owner));
  const pods = decideOwnership(owner, selector, candidatesOf(cache.pods, owner), isMember);
  const { resource } = cache.kind;
  return {
    owner,
    revisions: makeClaim(owner, { owner: resource, object: revisionResource }, revisions),
    pods: makeClaim(owner, { owner: resource, object: 'pods' }, pods),
    present: undefined,
    others: [],
    collisions: owner.status?.collisionCount ?? 0,
  };
}

/** Returns the name parts of the revision of an owner's present template. They change with the number of collisions. */
export type NameRevision<Owner extends TemplateOwner> = (owner: Owner, collisions: number) => RevisionNaming;

/** What a sync knows while it finds the pods and revisions of an owner. */
interface HistorySync<Owner extends TemplateOwner> {
  readonly lineage: OwnedRevisions<Owner>;
}

/** The stages that find them, in their order, and the data of each. */
export interface HistoryStages<Sync> {
  claiming: Sync;
  adopting: Sync;
  recording: Sync;
  inspecting: Sync;
  renumbering: Sync;
}

/**
 * Returns the stages that find the pods and revisions of an owner, for the table of its controller. The sync enters
 * `claiming`, and continues with `then` when the revision of the present template is known. `next` names what can follow.
 */
export function historyStages<
  Cache,
  Owner extends TemplateOwner,
  Sync extends HistorySync<Owner>,
  const Next extends string,
>(
  nameRevision: NameRevision<Owner>,
  next: readonly Next[],
  then: (self: ControllerSelf<Cache>, sync: Sync, key: string) => StepTo<Next> | SyncEnd,
): { readonly [Name in keyof HistoryStages<Sync>]: Stage<Cache, Sync, keyof HistoryStages<Sync> | Next> } {
  const { enter } = stagesOf<Cache, HistoryStages<Sync>>();
  const continueWith = (self: ControllerSelf<Cache>, sync: Sync, [answer]: readonly ApiResult[], key: string) =>
    answer?.object === undefined
      ? failWith([answer?.refusal ?? {}])
      : then(self, withHistory(sync, { present: answer.object as ControllerRevision }), key);
  return {
    /** Releases objects, and before an adoption checks that the owner still exists. */
    claiming: {
      next: ['adopting'],
      calls: (_self, { lineage: { revisions, pods } }) => claimCalls([revisions, pods]),
      after: (_self, sync, answers) =>
        claimFailure([sync.lineage.revisions, sync.lineage.pods], answers) ?? enter('adopting', sync),
    },

    adopting: {
      next: ['recording', 'renumbering', ...next],
      calls: (_self, { lineage: { revisions, pods } }) => adoptCalls([revisions, pods]),
      after(self, sync, answers, key) {
        const failure = failureOf(answers, ['NotFound']);
        if (failure !== undefined) return failure;
        const { owner } = sync.lineage;
        const [revisions, pods] = withAdopted([sync.lineage.revisions, sync.lineage.pods], answers);
        const candidates = revisions.owned.filter((one) => hasPresentTemplate(one, owner));
        const present = candidates.sort(byNumber).at(-1);
        const others = revisions.owned.filter((one) => one !== present);
        const found = withHistory(sync, { revisions, pods, present, others });
        if (present === undefined) return enter('recording', found);
        return present.revision < nextNumber(others) ? enter('renumbering', found) : then(self, found, key);
      },
    },

    /** Creates the revision of the present template. */
    recording: {
      next: ['inspecting', ...next],
      calls: (_self, { lineage }) => [createCall(revisionResource, newPresentRevision(lineage, nameRevision))],
      after: (self, sync, answers, key) =>
        isRefusedAs(answers[0], 'AlreadyExists') ? enter('inspecting', sync) : continueWith(self, sync, answers, key),
    },

    /** Reads what has the name: the wanted revision, which the cache does not show yet, or that of another template. */
    inspecting: {
      next: ['recording', ...next],
      calls: (_self, { lineage }) => [liveReadCall(revisionResource, newPresentRevision(lineage, nameRevision))],
      after(self, sync, answers, key) {
        const { owner, collisions } = sync.lineage;
        const existing = answers[0]?.object as ControllerRevision | undefined;
        return existing === undefined || hasPresentTemplate(existing, owner)
          ? continueWith(self, sync, answers, key)
          : enter('recording', withHistory(sync, { collisions: collisions + 1 }));
      },
    },

    /** Makes an earlier revision the newest again. */
    renumbering: {
      next,
      calls: (_self, { lineage: { present, others } }) =>
        present === undefined ? [] : [renumberCall(present, nextNumber(others))],
      after: continueWith,
    },
  };
}

function withHistory<Sync extends HistorySync<TemplateOwner>>(sync: Sync, found: Partial<OwnedRevisions>): Sync {
  return { ...sync, lineage: { ...sync.lineage, ...found } };
}

function newPresentRevision<Owner extends TemplateOwner>(
  { owner, others, collisions }: OwnedRevisions<Owner>,
  nameRevision: NameRevision<Owner>,
): ControllerRevision {
  return newRevision(owner, nextNumber(others), nameRevision(owner, collisions));
}
