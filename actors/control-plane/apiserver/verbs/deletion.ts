/** The effect of a deletion on an object: removal at once, after a grace period, or when its finalizers are gone. */

import { longestDurationMs } from '../../../../protocol/flags.ts';
import {
  type CustomResourceDefinition,
  crdResource,
} from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import { notSupported } from '../../../../protocol/kubernetes/field-errors.ts';
import { markDefinition } from '../../../../protocol/kubernetes/kinds/apiextensions/conditions.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { extensionKinds, groupResource, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { DeleteOptions } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Namespace, Pod, Status } from '../../../../protocol/objects.ts';
import { fromRfc3339, isRfc3339, toRfc3339 } from '../../../../protocol/time.ts';
import { hasTtl } from '../storage/event-lease.ts';

/** The decision on a deletion. */
type DeletionDecision =
  | { readonly do: 'refuse'; readonly status: Status }
  /** The object is already being deleted, and this request changes nothing. */
  | { readonly do: 'nothing' }
  /** The object gets a deletion timestamp. `thenRemove` is true if nothing holds it back. */
  | { readonly do: 'mark'; readonly object: KubernetesObject; readonly thenRemove: boolean }
  | { readonly do: 'remove' };

const orphanFinalizer = 'orphan';
const foregroundFinalizer = 'foregroundDeletion';

/** Returns why the options are invalid, or undefined if they are valid. */
export function optionsRefusal(options: DeleteOptions): Status | undefined {
  const { propagationPolicy } = options;
  if (propagationPolicy === undefined || ['Orphan', 'Background', 'Foreground'].includes(propagationPolicy))
    return undefined;
  const allowed = ['Background', 'Foreground', 'Orphan'];
  return failure.invalid('DeleteOptions.meta.k8s.io', '', [
    notSupported('propagationPolicy', propagationPolicy, allowed),
  ]);
}

/**
 * Decides what a deletion does now. `collects`: a garbage collector works with finalizers
 * (`--enable-garbage-collector`).
 */
export function decideDeletion(
  kind: ResourceKind,
  existing: KubernetesObject,
  options: DeleteOptions,
  nowMs: number,
  collects: boolean,
): DeletionDecision {
  const refusal = preconditionRefusal(kind, existing, options);
  if (refusal !== undefined) return { do: 'refuse', status: refusal };
  const isNew = existing.metadata.deletionTimestamp === undefined;
  if (isNew && groupResource(kind) === crdResource) {
    return { do: 'mark', object: markDefinition(existing as CustomResourceDefinition, nowMs), thenRemove: false };
  }
  const isCore = kind.group === '';
  if (isCore && kind.kind === 'Namespace' && isNew) {
    return markNamespace(kind, existing as Namespace, options, nowMs, collects);
  }
  if (isCore && kind.kind === 'Namespace' && ((existing as Namespace).spec?.finalizers ?? []).length > 0)
    return { do: 'nothing' };
  const grace = isCore && kind.kind === 'Pod' ? decideGracePeriod(existing as Pod, options, nowMs) : 'none';
  if (grace === 'pending') return { do: 'nothing' };
  const finalizers =
    collects && isGarbageCollected(kind)
      ? finalizersFor(kind, existing, options)
      : (existing.metadata.finalizers ?? []);
  if (grace !== 'none') {
    const object = withFinalizers(grace.object, finalizers);
    return { do: 'mark', object, thenRemove: finalizers.length === 0 && grace.seconds === 0 };
  }
  return finalizers.length === 0
    ? { do: 'remove' }
    : { do: 'mark', object: markNow(withFinalizers(existing, finalizers), nowMs), thenRemove: false };
}

function preconditionRefusal(
  kind: ResourceKind,
  { metadata }: KubernetesObject,
  options: DeleteOptions,
): Status | undefined {
  const { uid, resourceVersion } = options.preconditions ?? {};
  // kube-apiserver names the kind here, where it should name the resource.
  const subject = kind.group === '' ? kind.kind : `${kind.kind}.${kind.group}`;
  if (uid !== undefined && uid !== metadata.uid) {
    const message = `the UID in the precondition (${uid}) does not match the UID in record (${metadata.uid}). The object might have been deleted and then recreated`;
    return failure.conflict(subject, metadata.name, message);
  }
  if (resourceVersion !== undefined && resourceVersion !== metadata.resourceVersion) {
    const message = `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion in record (${metadata.resourceVersion}). The object might have been modified`;
    return failure.conflict(subject, metadata.name, message);
  }
  return undefined;
}

/** Decides the grace period of a pod. A further deletion can only shorten it (`rest.BeforeDelete`). */
function decideGracePeriod(
  pod: Pod,
  options: DeleteOptions,
  nowMs: number,
): 'none' | 'pending' | { object: Pod; seconds: number } {
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  const requested = options.gracePeriodSeconds === undefined ? undefined : clampSeconds(options.gracePeriodSeconds);
  if (deletionTimestamp !== undefined) {
    if (deletionGracePeriodSeconds === undefined || deletionGracePeriodSeconds === 0) return 'none';
    if (requested === undefined || requested >= deletionGracePeriodSeconds) return 'pending';
    // Earlier releases stored times after the year 9999, which cannot be read.
    const beganMs = isRfc3339(deletionTimestamp)
      ? fromRfc3339(deletionTimestamp) - graceMs(deletionGracePeriodSeconds)
      : nowMs;
    const endMs = beganMs + graceMs(requested);
    return {
      object: withMeta(pod, { deletionTimestamp: toRfc3339(endMs), deletionGracePeriodSeconds: requested }),
      seconds: requested,
    };
  }
  const seconds = hasNothingToStop(pod) ? 0 : (requested ?? clampSeconds(pod.spec.terminationGracePeriodSeconds ?? 0));
  const deletionEnd = toRfc3339(nowMs + graceMs(seconds));
  const object = withMeta(pod, {
    ...nextGeneration(pod),
    deletionTimestamp: deletionEnd,
    deletionGracePeriodSeconds: seconds,
  });
  return { object, seconds };
}

/** Returns a grace period in ms. It is at most Go's longest duration, so that its end is a valid time. */
function graceMs(seconds: number): number {
  return Math.min(seconds * 1000, longestDurationMs);
}

/** Returns one second for a negative period. */
function clampSeconds(seconds: number): number {
  return seconds < 0 ? 1 : seconds;
}

function hasNothingToStop(pod: Pod): boolean {
  return !pod.spec.nodeName || pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
}

/** Marks an object that only finalizers hold back: it has no grace period left. */
function markNow(object: KubernetesObject, nowMs: number): KubernetesObject {
  const { deletionTimestamp } = object.metadata;
  const isLater = deletionTimestamp === undefined || fromRfc3339(deletionTimestamp) > nowMs;
  return withMeta(object, {
    ...(deletionTimestamp === undefined && nextGeneration(object)),
    ...(isLater && { deletionTimestamp: toRfc3339(nowMs) }),
    deletionGracePeriodSeconds: 0,
  });
}

function nextGeneration({ metadata }: KubernetesObject): { generation?: number } {
  return metadata.generation === undefined || metadata.generation === 0 ? {} : { generation: metadata.generation + 1 };
}

/** Marks a namespace as terminating. The namespace controller then empties and finalizes it. */
function markNamespace(
  kind: ResourceKind,
  namespace: Namespace,
  options: DeleteOptions,
  nowMs: number,
  collects: boolean,
): DeletionDecision {
  const held = collects ? withFinalizers(namespace, finalizersFor(kind, namespace, options)) : namespace;
  const ending: Namespace = {
    ...(withMeta(held, { deletionTimestamp: toRfc3339(nowMs) }) as Namespace),
    status: { ...namespace.status, phase: 'Terminating' },
  };
  return { do: 'mark', object: ending, thenRemove: hasNoFinalizers(ending) };
}

function hasNoFinalizers(namespace: Namespace): boolean {
  return (namespace.spec?.finalizers ?? []).length === 0 && (namespace.metadata.finalizers ?? []).length === 0;
}

/** Returns the finalizers for the propagation policy. Without a policy, the object's finalizers or its kind decide. */
function finalizersFor(
  kind: ResourceKind,
  { metadata }: KubernetesObject,
  { propagationPolicy }: DeleteOptions,
): readonly string[] {
  const current = metadata.finalizers ?? [];
  const policy = propagationPolicy ?? policyOf(kind, current);
  const others = current.filter((name) => name !== orphanFinalizer && name !== foregroundFinalizer);
  if (policy === 'Orphan') others.push(orphanFinalizer);
  if (policy === 'Foreground') others.push(foregroundFinalizer);
  const isSame = others.length === current.length && others.every((name) => current.includes(name));
  return isSame ? current : others;
}

function policyOf(kind: ResourceKind, finalizers: readonly string[]): DeleteOptions['propagationPolicy'] {
  if (finalizers.includes(orphanFinalizer)) return 'Orphan';
  if (finalizers.includes(foregroundFinalizer)) return 'Foreground';
  return orphansByDefault(kind) ? 'Orphan' : 'Background';
}

function withFinalizers<T extends KubernetesObject>(object: T, finalizers: readonly string[]): T {
  if (
    finalizers === object.metadata.finalizers ||
    (finalizers.length === 0 && object.metadata.finalizers === undefined)
  )
    return object;
  return withMeta(object, { finalizers: finalizers.length === 0 ? undefined : [...finalizers] });
}

/**
 * Returns whether an update removes the last thing that held back a deletion (apiserver's `ShouldDeleteDuringUpdate`).
 */
export function endsDeletion(object: KubernetesObject, existing: KubernetesObject): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = existing.metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds !== 0) return false;
  if ((object.metadata.finalizers ?? []).length > 0) return false;
  const isNamespace = object.kind === 'Namespace' && object.apiVersion === 'v1';
  return !isNamespace || ((object as Namespace).spec?.finalizers ?? []).length === 0;
}

/** For these, DELETE returns the deleted object and not a Status. */
const shownWhenDeleted = new Set([
  'persistentvolumeclaims',
  'persistentvolumes',
  'pods',
  'podtemplates',
  'resourcequotas',
  'serviceaccounts',
  'services',
]);

/** Returns whether a deletion returns the deleted object. */
export function returnsDeleted(kind: ResourceKind): boolean {
  return shownWhenDeleted.has(groupResource(kind));
}

/** For these, a plain DELETE orphans the dependents, as before there was a garbage collector. */
const orphaning = new Set(['replicationcontrollers', 'jobs.batch']);

/** Returns whether a deletion without a propagation policy orphans the dependents. kubectl always sends a policy. */
function orphansByDefault(kind: ResourceKind): boolean {
  return orphaning.has(groupResource(kind));
}

/** Warns of a deletion that keeps the pods of Jobs because it names no propagation policy. */
export function deletionWarnings(kind: ResourceKind, { propagationPolicy }: DeleteOptions): readonly string[] {
  return groupResource(kind) === 'jobs.batch' && propagationPolicy === undefined ? [keptPods] : [];
}

const keptPods =
  'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning';

/** Returns whether the garbage collector handles this kind, so that a deletion may set finalizers for it. */
function isGarbageCollected(kind: ResourceKind): boolean {
  return !hasTtl(kind) && !extensionKinds.includes(kind);
}
