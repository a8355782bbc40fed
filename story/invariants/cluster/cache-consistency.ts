/** Checks that an informer's cache equals the data of etcd at the revision that the informer reports. */

import type { InformerState } from '../../../actors/client-go/informer/actor.ts';
import { type Mvcc, selectRange } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import { collectionPrefix } from '../../../protocol/kubernetes/storage/storage-keys.ts';
import { type KeyValue, prefixEnd } from '../../../protocol/messages/etcd.ts';
import type { InformerInput } from '../../../protocol/messages/informer.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { type ObjectPredicate, selectionPredicate } from './request-selection.ts';

/** After a cache with more objects, some checks are skipped, so that large caches are checked less often. */
const objectsPerCheck = 100;

/** A running informer. */
interface Informer {
  readonly asked: ObjectPredicate;
  /** Its revision at the last check. Until it changes, the cache stays the same. */
  compared: number;
}

export const cacheConsistency: Invariant = {
  name: "every informer's cache equals etcd at its revision",
  checks: 'one cache at a time, at most ten per second',
  watch: ({ log, stateOf, keep }, { checked, violated }) => {
    const informers = keep(new Map<string, Informer>());
    /** The informers still to check in this round, and the number of checks to skip after a large one. */
    const state = keep({ pendingAddresses: [] as string[], checksToSkip: 0 });

    function compare(address: string, informer: Informer, store: Mvcc): void {
      const { input, objects, version } = stateOf(address) as InformerState;
      if (version === informer.compared || version > store.revision || version < store.compactRevision) return;
      informer.compared = version;
      checked();
      const key = collectionPrefix(input.resource, input.namespace ?? '');
      const { kvs } = selectRange(store, { key, rangeEnd: prefixEnd(key), revision: version });
      state.checksToSkip = Math.floor((kvs.length + objects.size) / objectsPerCheck);
      const prefixLength = collectionPrefix(input.resource, '').length;
      const expected = kvs.filter(({ value }) => informer.asked(value as KubernetesObject));
      const who = `${address}, which has cached ${input.resource} up to revision ${version},`;
      for (const kv of expected) {
        const name = kv.key.slice(prefixLength);
        const fault = faultOf(objects.get(name), kv);
        if (fault !== undefined) violated(`${who} ${fault} ${name}`);
      }
      if (objects.size <= expected.length) return;
      const names = new Set(expected.map((kv) => kv.key.slice(prefixLength)));
      const surplus = [...objects.keys()].filter((name) => !names.has(name));
      violated(`${who} has ${surplus.join(', ')}, which does not exist`);
    }

    return {
      spawned: ({ kind, address, input }) => {
        if (kind !== 'informer') return;
        const { resource, ...request } = input as InformerInput;
        const asked = selectionPredicate(resource, request);
        if (asked !== undefined) informers.set(address, { asked, compared: 0 });
      },
      ended: ({ address }) => informers.delete(address),
      passed: () => {
        if (state.checksToSkip > 0) state.checksToSkip--;
        else if (log.newest !== undefined) {
          if (state.pendingAddresses.length === 0) state.pendingAddresses = [...informers.keys()];
          const next = state.pendingAddresses.pop() ?? '';
          const informer = informers.get(next);
          if (informer !== undefined) compare(next, informer, log.newest);
        }
      },
    };
  },
};

/** Describes how a cached object differs from the stored one; returns undefined where it does not. */
function faultOf(known: KubernetesObject | undefined, { value, modRevision }: KeyValue): string | undefined {
  if (known === undefined) return 'is missing';
  const { resourceVersion } = known.metadata;
  if (resourceVersion !== String(modRevision)) return `has revision ${resourceVersion}, not ${modRevision}, of`;
  type Content = { spec?: unknown; status?: unknown } | undefined;
  const is = known as Content;
  const was = value as Content;
  const isSame = isEqual(is?.spec, was?.spec) && isEqual(is?.status, was?.status);
  return isSame ? undefined : `has different content at revision ${modRevision} for`;
}

/** Compares by reference first, since the objects are nearly always identical. */
function isEqual(one: unknown, other: unknown): boolean {
  return one === other || deepEqual(one, other);
}
