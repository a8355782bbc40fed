/**
 * The watch on CustomResourceDefinitions, from which every API server learns the custom resources, also after a crash.
 */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import {
  type CustomResourceDefinition,
  crdResource,
} from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import { type CustomKind, makeCustomKind } from '../../../../protocol/kubernetes/custom-resources/kinds.ts';
import {
  extensionKinds,
  findResource,
  groupResource,
  type ResourceKind,
} from '../../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import type { CacheEvent } from '../watch/event-ring.ts';
import { endWatch } from '../watch/serve-watch.ts';
import { cacheOf, makeWatchCache, type WatchCache } from '../watch/watch-cache.ts';
import { enqueueDefinition, forgetDeletion } from './definitions/controller.ts';

/**
 * Returns the cache of a group-resource. The cache of a custom resource is created on first use, and so is that of a
 * kind that only users work with.
 *
 * Objects of custom resources stay in the cache without their definition, since it may come back.
 */
export function cacheFor(state: ApiServerState, resource: string): WatchCache {
  return state.caches.get(resource) ?? addCache(state, resource, findResource(resource) ?? customKindOf(resource));
}

/** Returns the kind for the cache of a custom resource. Its definition has the names, for each version. */
function customKindOf(resource: string): ResourceKind {
  const dot = resource.indexOf('.');
  return {
    resource: resource.slice(0, dot),
    group: resource.slice(dot + 1),
    version: '',
    kind: '',
    singular: '',
    shortNames: [],
    namespaced: true,
    subresources: [],
    categories: [],
  };
}

function addCache(state: ApiServerState, resource: string, kind: ResourceKind): WatchCache {
  const cache = makeWatchCache(kind, resource, state.config['default-watch-cache-size']);
  // A watch cannot start before this point, but it can include the change that is being handled.
  cache.ring.listedRevision = Math.max(0, state.revision - 1);
  state.caches.set(resource, cache);
  return cache;
}

/** Replaces all known definitions by those in the cache, and makes sure that every served resource has a cache. */
export function handleDefinitionList(self: ApiServerSelf): void {
  const { state } = self;
  for (const kind of extensionKinds) cacheFor(state, groupResource(kind));
  state.kinds.clear();
  for (const { object, revision } of cacheOf(state, crdResource).entries.values()) {
    updateServedKind(state, object, revision);
    enqueueDefinition(self, object.metadata.name);
  }
}

/** Handles a changed definition. Ends the watches on the old resource, so that their clients open new ones. */
export function handleDefinitionChange(self: ApiServerSelf, change: CacheEvent): void {
  const { state } = self;
  const { name } = change.object.metadata;
  const before = state.kinds.get(name);
  if (change.deleted) {
    state.kinds.delete(name);
    forgetDeletion(state, name);
  } else updateServedKind(state, change.object, change.revision);
  const now = state.kinds.get(name);
  if (before !== undefined && !isSameResource(before, now)) endWatchesOf(self, name);
  if (now === undefined && state.caches.get(name)?.entries.size === 0) state.caches.delete(name);
  enqueueDefinition(self, name);
  if (change.deleted || change.old === undefined || namesChanged(change)) enqueueGroup(self, name);
}

function updateServedKind(state: ApiServerState, object: KubernetesObject, revision: number): void {
  const { name } = object.metadata;
  const kind = makeCustomKind(object as CustomResourceDefinition, revision);
  if (kind === undefined) {
    state.kinds.delete(name);
    return;
  }
  state.kinds.set(name, kind);
  cacheFor(state, name);
}

function isSameResource(before: CustomKind, now: CustomKind | undefined): boolean {
  if (now === undefined) return false;
  const old = before.crd;
  const crd = now.crd;
  return (
    old.metadata.uid === crd.metadata.uid &&
    deepEqual(old.spec, crd.spec) &&
    deepEqual(old.status?.acceptedNames, crd.status?.acceptedNames)
  );
}

function endWatchesOf(self: ApiServerSelf, resource: string): void {
  for (const [id, watcher] of [...self.state.watchers]) if (watcher.resource === resource) endWatch(self, id, 'closed');
}

function namesChanged({ object, old }: CacheEvent): boolean {
  const now = object as CustomResourceDefinition;
  const before = old as CustomResourceDefinition | undefined;
  return !deepEqual(now.status?.acceptedNames, before?.status?.acceptedNames);
}

/** Queues all definitions in a group, since one of them may get a name that has become free. */
function enqueueGroup(self: ApiServerSelf, name: string): void {
  const group = name.slice(name.indexOf('.') + 1);
  for (const { object } of cacheOf(self.state, crdResource).entries.values()) {
    if ((object as CustomResourceDefinition).spec.group === group) enqueueDefinition(self, object.metadata.name);
  }
}
