/**
 * The garbage collector: it deletes objects whose owners are gone, and completes foreground and orphaning deletions.
 *
 * It never deletes an object because of the cache alone. First it reads the object and its owners from the API server.
 */

import { bool, number } from '../../../../protocol/flags.ts';
import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import { findResource, groupResource, storedKinds } from '../../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, OwnerReference } from '../../../../protocol/objects.ts';
import { targetOf } from '../../../client-go/api-calls.ts';
import { add } from '../../../client-go/work-queue.ts';
import { findReferencedKind } from '../controller/custom-kinds.ts';
import { liveReadCall, patchCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { type ApiCall, endSync, failureOf, failWith, finishSync, isRefusedAs, refusalsOf } from '../controller/sync.ts';
import { metadataFilter } from './custom-kinds.ts';
import { type CollectionDecision, decideCollection, type OwnerState } from './decide-collection.ts';
import {
  blockersOf,
  dependentsOf,
  foregroundFinalizer,
  type GraphNode,
  hasFinalizer,
  isDeletingDependents,
  makeGraph,
  type OwnerGraph,
  orphanFinalizer,
  ownerKey,
  ownersOf,
  recordAbsentOwner,
} from './graph.ts';
import { handleChange, orphanPrefix, processInitialObjects, removeFromGraph } from './watch.ts';

type GarbageCollectorSelf = ControllerSelf<OwnerGraph>;

/** The stages of a sync, and the data of each. */
interface Stages {
  /** An object: it is read, then its owners are, and then it is deleted or changed. */
  looking: { readonly item: GraphNode };
  /** `asked` are the owners that are read. */
  judging: { readonly item: GraphNode; readonly fresh: KubernetesObject; readonly asked: readonly OwnerReference[] };
  acting: { readonly item: GraphNode; readonly fresh: KubernetesObject; readonly decision: CollectionDecision };
  /** An owner that is deleted with the policy `Orphan`. `freed` are its dependents. */
  orphaning: { readonly item: GraphNode; readonly freed: readonly { readonly isCustom: boolean }[] };
  rereading: { readonly item: GraphNode };
  /** An object that has waited for its dependents, and none is left. */
  finalizing: { readonly item: GraphNode; readonly fresh: KubernetesObject; readonly finalizer: string };
}

const { stage, enter } = stagesOf<OwnerGraph, Stages>();

/** The kinds that have no owners and no dependents. */
const ignoredResources = ['events'];

const stages: StageTable<OwnerGraph, Stages> = {
  begin: stage({
    next: ['orphaning', 'looking'],
    after({ state: { known } }, key) {
      if (key.startsWith(orphanPrefix)) {
        const owner = known.items.get(key.slice(orphanPrefix.length));
        if (owner === undefined) return finishSync;
        const freed = dependentsOf(known, owner.uid).map((dependent) => ({ isCustom: isCustom(dependent) }));
        return enter('orphaning', { item: owner, freed });
      }
      const item = known.items.get(key);
      // An object that is being deleted needs nothing, unless it waits for its dependents.
      if (item === undefined || (isDeleting(item.object) && !isDeletingDependents(item.object))) return finishSync;
      return enter('looking', { item });
    },
  }),

  looking: stage({
    next: ['judging', 'finalizing'],
    calls: (_self, { item }) => [liveReadCall(item.resource, item.object)],
    after(self, { item }, [answer]) {
      const { known } = self.state;
      if (isRefusedAs(answer, 'NotFound') || (answer.object !== undefined && answer.object.metadata.uid !== item.uid)) {
        removeFromGraph(self, item.uid);
        return finishSync;
      }
      if (answer.refusal !== undefined) return failWith([answer.refusal]);
      if (isDeletingDependents(answer.object)) return deleteDependents(self, item, answer.object);
      const owners = ownersOf(answer.object);
      const asked = owners.filter((owner) => !known.absent.has(ownerKey(known, owner, answer.object)));
      const canDecide = owners.length > 0 && asked.every((owner) => isFindable(known, answer.object, owner));
      return canDecide ? enter('judging', { item, fresh: answer.object, asked }) : finishSync;
    },
  }),

  judging: stage({
    next: ['acting'],
    calls: ({ state: { known } }, { fresh, asked }) => asked.map((owner) => readOwner(known, fresh, owner)),
    after({ state: { known } }, { item, fresh, asked }, answers) {
      const failure = failureOf(answers, ['NotFound']);
      if (failure !== undefined) return failure;
      const found = new Map(asked.map((owner, index) => [owner, answers[index]?.object]));
      for (const [owner, object] of found)
        if (object?.metadata.uid !== owner.uid) recordAbsentOwner(known, ownerKey(known, owner, fresh));
      const states = ownersOf(fresh).map((owner): OwnerState => {
        if (known.absent.has(ownerKey(known, owner, fresh))) return 'absent';
        const object = found.get(owner);
        return object !== undefined && isDeletingDependents(object) ? 'waiting' : 'solid';
      });
      const dependents = dependentsOf(known, item.uid);
      const isOneWaiting = dependents.some(({ object }) => isDeletingDependents(object));
      const decision = decideCollection(fresh, states, { hasAny: dependents.length > 0, isOneWaiting });
      return decision.do === 'keep' ? finishSync : enter('acting', { item, fresh, decision });
    },
  }),

  /** Deletes the object, or removes its references to owners that are gone. */
  acting: stage({
    calls(_self, { item, fresh, decision }) {
      if (decision.do === 'keep') return [];
      if (decision.do === 'detach') return [removeOwners(item, fresh, decision.owners)];
      const deletion = deletionCall(item, fresh, decision);
      return decision.unblocks ? [unblock(item, fresh), deletion] : [deletion];
    },
    after: (_self, _data, answers) => endSync(answers, ['NotFound']),
  }),

  /** Removes the owner from all its dependents. */
  orphaning: stage({
    next: ['rereading'],
    calls: ({ state: { known } }, { item }) =>
      dependentsOf(known, item.uid).map((dependent) => removeOwners(dependent, dependent.object, [item.uid])),
    after(_self, { item, freed }, answers) {
      const refusals = answers.flatMap((answer, i) =>
        refusalsOf([answer], freed[i]?.isCustom ? ['NotFound'] : ['NotFound', 'Invalid']),
      );
      return refusals.length > 0 ? failWith(refusals) : enter('rereading', { item });
    },
  }),

  rereading: stage({
    next: ['finalizing'],
    calls: (_self, { item }) => [liveReadCall(item.resource, item.object)],
    after(_self, { item }, [answer]) {
      if (answer.refusal !== undefined) return endSync([answer], ['NotFound']);
      const { object } = answer;
      const isWaiting = object.metadata.uid === item.uid && hasFinalizer(object, orphanFinalizer);
      return isWaiting ? enter('finalizing', { item, fresh: object, finalizer: orphanFinalizer }) : finishSync;
    },
  }),

  finalizing: stage({
    calls: (_self, { item, fresh, finalizer }) => [withoutFinalizer(item, fresh, finalizer)],
    after: (_self, _data, answers) => endSync(answers, ['NotFound']),
  }),
};

const flags = {
  'concurrent-gc-syncs': number(20, 'Objects that the garbage collector processes at once.'),
  'enable-garbage-collector': bool(
    true,
    'Runs the garbage collector; must match the kube-apiserver flag of the same name.',
  ),
};

/** The reconciler of `garbage-collector-controller`. */
export const garbageCollectorReconciler: Reconciler<OwnerGraph, typeof flags> = {
  kind: 'garbage-collector-controller',
  olderName: 'garbagecollector',
  flags,
  isEnabled: (config) => config['enable-garbage-collector'],
  component: 'garbage-collector-controller',
  watched: storedKinds.map(groupResource).filter((resource) => !ignoredResources.includes(resource)),
  changeFilter: (resource) => (resource === crdResource ? undefined : metadataFilter),
  workers: (config) => config['concurrent-gc-syncs'],
  // A deletion takes two requests, so the rate is doubled.
  rate: (config) => ({ qps: 2 * config['kube-api-qps'], burst: 2 * config['kube-api-burst'] }),
  initialCache: makeGraph,
  onChange: handleChange,
  onSynced: processInitialObjects,
  stages,
};

/** Queues the dependents that block the deletion. If there are none, the finalizer can go. */
function deleteDependents({ state: { known, queue } }: GarbageCollectorSelf, item: GraphNode, fresh: KubernetesObject) {
  const blockers = blockersOf(known, item.uid);
  if (blockers.length === 0) return enter('finalizing', { item, fresh, finalizer: foregroundFinalizer });
  for (const { uid, object } of blockers) if (!isDeletingDependents(object)) add(queue, uid);
  return finishSync;
}

/**
 * Returns whether an owner can be read. It cannot if its kind is not served, or if it is namespaced and the object is
 * not. Such an object is kept.
 */
function isFindable(graph: OwnerGraph, { metadata }: KubernetesObject, owner: OwnerReference): boolean {
  const found = findReferencedKind(graph.custom, owner);
  return found !== undefined && (!found.namespaced || metadata.namespace !== undefined);
}

/** Returns the call that reads an owner. It is in the namespace of its dependent, or cluster-scoped. */
function readOwner(graph: OwnerGraph, { metadata }: KubernetesObject, owner: OwnerReference): ApiCall {
  const { kind, name } = owner;
  const found = findReferencedKind(graph.custom, owner);
  const scope = found?.namespaced && metadata.namespace !== undefined ? { namespace: metadata.namespace } : {};
  return { type: 'object.get', body: { resource: found === undefined ? kind : groupResource(found), name, ...scope } };
}

/** Returns the call that deletes an object. It fails if the object has changed since it was read. */
function deletionCall(
  { resource, uid }: GraphNode,
  fresh: KubernetesObject,
  { policy, unblocks }: Extract<CollectionDecision, { do: 'delete' }>,
): ApiCall {
  const { resourceVersion } = fresh.metadata;
  // A change made here is allowed.
  const preconditions = { uid, ...(resourceVersion !== undefined && !unblocks && { resourceVersion }) };
  return {
    type: 'object.delete',
    body: { ...targetOf(resource, fresh), options: { propagationPolicy: policy, preconditions } },
  };
}

/** Returns the call that removes owner references. It fails if the object was replaced. */
function removeOwners(item: GraphNode, fresh: KubernetesObject, owners: readonly string[]): ApiCall {
  const left = ownersOf(fresh).filter(({ uid }) => !owners.includes(uid));
  if (isCustom(item)) return replaceOwners(item, fresh, left);
  const ownerReferences = owners.map((uid) => ({ $patch: 'delete', uid }));
  return patchCall(item.resource, fresh, { metadata: { ownerReferences, uid: item.uid } });
}

/**
 * Returns the call that stops an object from blocking its owners' deletion, since they wait for each other in a circle.
 */
function unblock(item: GraphNode, fresh: KubernetesObject): ApiCall {
  const ownerReferences = ownersOf(fresh).map((owner) => ({ ...owner, blockOwnerDeletion: false }));
  if (isCustom(item)) return replaceOwners(item, fresh, ownerReferences);
  return patchCall(item.resource, fresh, { metadata: { ownerReferences, uid: item.uid } });
}

/** Returns the call for custom resources, which have no merge by key. It replaces the list if it has not changed. */
function replaceOwners(
  { resource, uid }: GraphNode,
  fresh: KubernetesObject,
  owners: readonly OwnerReference[],
): ApiCall {
  const path = '/metadata/ownerReferences';
  const patch = [
    { op: 'test', path: '/metadata/uid', value: uid },
    { op: 'test', path, value: ownersOf(fresh) },
    owners.length === 0 ? { op: 'remove', path } : { op: 'replace', path, value: owners },
  ];
  return { type: 'object.patch', body: { ...targetOf(resource, fresh), patchType: 'json', patch } };
}

function isCustom({ resource }: GraphNode): boolean {
  return findResource(resource) === undefined;
}

/** Returns the call that removes a finalizer. It fails if somebody has changed the object since. */
function withoutFinalizer({ resource }: GraphNode, fresh: KubernetesObject, finalizer: string): ApiCall {
  const { metadata } = fresh;
  const finalizers = (metadata.finalizers ?? []).filter((name) => name !== finalizer);
  const { resourceVersion } = metadata;
  const patch = { metadata: { resourceVersion, finalizers: finalizers.length > 0 ? finalizers : null } };
  const target = targetOf(resource, fresh);
  return { type: 'object.patch', body: { ...target, patchType: 'merge', patch } };
}
