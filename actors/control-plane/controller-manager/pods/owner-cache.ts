/**
 * The cache of a controller that keeps pods: the owners, their pods, and the changes that the cache does not show yet.
 */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { controllerOf, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import {
  matchesLabels,
  matchNothing,
  type Selector,
} from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { KubernetesObject, Pod } from '../../../../protocol/objects.ts';
import {
  applyChange,
  byController,
  byIndex,
  byNamespace,
  type Indexers,
  makeStore,
  removeObject,
  type Store,
} from '../../../client-go/store.ts';
import { add, addAfter } from '../../../client-go/work-queue.ts';
import { adoptersOf, candidatesOf, dependentIndexers, findOwner } from '../controller/dependents.ts';
import { type Expectations, observeCreation, observeDeletion } from '../controller/expectations.ts';
import type { ControllerSelf } from '../controller/reconciler.ts';
import { type OwnerKind, type PodOwner, selectorOf } from './owner-kinds.ts';

/** The caches and expectations of a controller that keeps pods. */
export interface OwnerCache<Owner extends PodOwner = PodOwner> {
  /** The kind of the owners. */
  readonly kind: OwnerKind;
  /** Indexed by namespace, and by the uid of their own controller (`owner`). */
  owners: Store<Owner>;
  /** The pods that owners of this kind control, and those without a controller. */
  pods: Store<Pod>;
  selectors: Map<string, Selector>;
  expectations: Expectations;
}

const ownerIndexers: Indexers<PodOwner> = { namespace: byNamespace, owner: byController };
/** Makes an empty cache. */
export function makeCache<Owner extends PodOwner>(kind: OwnerKind): OwnerCache<Owner> {
  return { kind, owners: makeStore(), pods: makeStore(), selectors: new Map(), expectations: new Map() };
}

/** Updates the cache with a change, and queues the owners that it concerns. */
export function handleChange(self: ControllerSelf<OwnerCache>, resource: string, change: ObjectDelta): void {
  if (resource === 'pods') handlePodChange(self, change);
  else handleOwnerChange(self, change);
}

function handleOwnerChange({ state }: ControllerSelf<OwnerCache>, change: ObjectDelta): void {
  const { known, queue } = state;
  const owner = change.object as PodOwner;
  const key = objectKey(owner);
  const before = known.owners.objects.get(key);
  applyChange(known.owners, change, ownerIndexers);
  // An owner that is created again under the same name starts without expectations.
  if (change.type === 'DELETED') known.expectations.delete(key);
  if (change.type === 'DELETED') known.selectors.delete(key);
  else if (before?.spec !== owner.spec) known.selectors.set(key, selectorOf(owner));
  add(queue, key);
}

function handlePodChange(self: ControllerSelf<OwnerCache>, change: ObjectDelta): void {
  const pod = change.object as Pod;
  updatePodStore(self.state.known, change);
  if (change.type === 'DELETED') handlePodGone(self, pod);
  else if (pod.metadata.deletionTimestamp !== undefined) {
    handlePodGone(self, pod);
    if (change.old !== undefined && areLabelsChanged(change.old as Pod, pod)) handlePodGone(self, change.old as Pod);
  } else if (change.type === 'ADDED') handlePodAdded(self, pod);
  else handlePodModified(self, (change.old ?? pod) as Pod, pod);
}

/** Keeps a pod that an owner of this kind controls, or that has no controller. Other pods are removed. */
function updatePodStore({ kind: { kind }, pods }: OwnerCache, change: ObjectDelta): void {
  if ((controllerOf(change.object)?.kind ?? kind) === kind) applyChange(pods, change, dependentIndexers);
  else removeObject(pods, objectKey(change.object), dependentIndexers);
}

function handlePodGone({ state }: ControllerSelf<OwnerCache>, pod: Pod): void {
  const owner = controllingOwner(state.known, pod);
  if (owner === undefined) return;
  const key = objectKey(owner);
  observeDeletion(state.known.expectations, key, objectKey(pod));
  add(state.queue, key);
}

function handlePodAdded(self: ControllerSelf<OwnerCache>, pod: Pod): void {
  const { known, queue } = self.state;
  if (controllerOf(pod) === undefined) {
    queueAdopters(self, pod);
    return;
  }
  const owner = controllingOwner(known, pod);
  if (owner === undefined) return;
  observeCreation(known.expectations, objectKey(owner));
  add(queue, objectKey(owner));
}

function handlePodModified(self: ControllerSelf<OwnerCache>, old: Pod, pod: Pod): void {
  const { known, queue } = self.state;
  const isControllerChanged = !deepEqual(controllerOf(old), controllerOf(pod));
  if (isControllerChanged) {
    const former = controllingOwner(known, old);
    if (former !== undefined) add(queue, objectKey(former));
  }
  if (controllerOf(pod) === undefined) {
    if (isControllerChanged || areLabelsChanged(old, pod)) queueAdopters(self, pod);
    return;
  }
  const owner = controllingOwner(known, pod);
  if (owner === undefined) return;
  add(queue, objectKey(owner));
  const waitSeconds = owner.spec.minReadySeconds ?? 0;
  if (waitSeconds > 0 && !isReady(old) && isReady(pod)) {
    // The controller of DaemonSets waits a second longer, because timestamps are in whole seconds.
    const spareSeconds = known.kind.kind === 'DaemonSet' ? 1 : 0;
    addAfter(queue, objectKey(owner), (waitSeconds + spareSeconds) * 1000, self.monotonic());
  }
}

function areLabelsChanged(old: Pod, pod: Pod): boolean {
  return !deepEqual(old.metadata.labels, pod.metadata.labels);
}

/** Queues the owner that controls an object. Without a controller, it queues the owners that may adopt the object. */
export function queueOwner(self: ControllerSelf<OwnerCache>, object: KubernetesObject): void {
  const { known, queue } = self.state;
  if (controllerOf(object) === undefined) queueAdopters(self, object);
  const owner = controllingOwner(known, object);
  if (owner !== undefined) add(queue, objectKey(owner));
}

function queueAdopters({ state: { known, queue } }: ControllerSelf<OwnerCache>, object: KubernetesObject): void {
  for (const key of adoptersOf(known.owners, known.selectors, object)) add(queue, key);
}

function controllingOwner({ owners, kind }: OwnerCache, object: KubernetesObject): PodOwner | undefined {
  return findOwner(owners, kind.kind, object);
}

/** Returns the pods that all owners with the same controller as this one select. */
export function relatedPods({ owners, pods, selectors }: OwnerCache, owner: PodOwner): Iterable<Pod> {
  const controller = controllerOf(owner);
  if (controller === undefined) return [];
  const siblings = [...byIndex(owners, 'owner', controller.uid).values()];
  return new Set(
    siblings.flatMap((sibling) => {
      const selector = selectors.get(objectKey(sibling)) ?? matchNothing;
      return candidatesOf(pods, sibling).filter(({ metadata }) => matchesLabels(selector, metadata.labels));
    }),
  );
}
