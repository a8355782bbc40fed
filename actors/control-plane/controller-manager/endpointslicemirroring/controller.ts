/** The endpointslicemirroring controller: it writes EndpointSlices for Endpoints that users have written themselves. */

import { duration, integer } from '../../../../protocol/flags.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Endpoints, Service } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add, addAfter } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import { type ControllerSelf, type Reconciler, recordObjectEvent } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { failSync, failWith, finishSync } from '../controller/sync.ts';
import { leaderAnnotation } from '../endpoint/endpoints.ts';
import type { SliceChanges } from '../endpointslice/pack-endpoints.ts';
import { applySliceChange, makeSliceStore, ownSlices, type SliceStore } from '../endpointslice/slice-store.ts';
import { isCacheStale } from '../endpointslice/slice-tracker.ts';
import { type SliceStages, sliceStages } from '../endpointslice/write-slices.ts';
import { controllerName, countSkipped, planMirror } from './mirror.ts';

/** The caches of the endpointslicemirroring controller. */
interface MirrorCache extends SliceStore {
  readonly services: Store<Service>;
  readonly endpoints: Store<Endpoints>;
}

type MirrorSelf = ControllerSelf<MirrorCache>;

const { stage, enter } = stagesOf<MirrorCache, SliceStages<SliceChanges>>();

const stages: StageTable<MirrorCache, SliceStages<SliceChanges>> = {
  begin: stage({ next: ['creates'], after: beginSync }),
  ...sliceStages(
    'Endpoints',
    (changes) => changes,
    (_self, _changes, errors) => (errors.length > 0 ? failWith(errors.map((message) => ({ message }))) : finishSync),
  ),
};

const flags = {
  'mirroring-concurrent-service-endpoint-syncs': integer(5, [1, 50], 'Endpoints mirrored to EndpointSlices at once.'),
  'mirroring-max-endpoints-per-subset': integer(
    1000,
    [1, 1000],
    'Maximum number of addresses mirrored from an Endpoints subset.',
  ),
  'mirroring-endpointslice-updates-batch-period': duration(
    '0s',
    'How long changes are batched before mirrored EndpointSlices are updated.',
  ),
};

/** The reconciler of `endpointslice-mirroring-controller`. */
export const endpointSliceMirroringReconciler: Reconciler<MirrorCache, typeof flags> = {
  kind: 'endpointslice-mirroring-controller',
  olderName: 'endpointslicemirroring',
  flags,
  component: 'endpoint-slice-mirroring-controller',
  watched: ['endpoints', 'services', 'endpointslices.discovery.k8s.io'],
  workers: (config) => config['mirroring-concurrent-service-endpoint-syncs'],
  retriesMax: 15,
  retryMsMin: 1000,
  retryMsMax: 100_000,
  initialCache: () => ({ ...makeSliceStore(controllerName), services: makeStore(), endpoints: makeStore() }),
  onChange: handleChange,
  stages,
};

function handleChange(self: MirrorSelf, resource: string, change: ObjectDelta): void {
  const { known, queue, input } = self.state;
  const { object, old } = change;
  if (resource === 'services') {
    applyChange(known.services, change);
    const isManual = hasNoSelector(object as Service);
    const concerns = change.type === 'MODIFIED' && old ? isManual !== hasNoSelector(old as Service) : isManual;
    if (concerns) add(queue, objectKey(object));
  } else if (resource === 'endpoints') {
    applyChange(known.endpoints, change);
    if (isMirrored(object as Endpoints) || (old && isMirrored(old as Endpoints))) add(queue, objectKey(object));
  } else {
    const waitMs = configOf(input, flags)['mirroring-endpointslice-updates-batch-period'];
    for (const key of applySliceChange(known, change)) addAfter(queue, key, waitMs, self.monotonic());
  }
}

function hasNoSelector({ spec }: Service): boolean {
  return spec.selector === undefined;
}

/** Returns whether Endpoints may have mirrored slices. Users can refuse them, and leader elections need none. */
function isMirrored({ metadata: { labels, annotations } }: Endpoints): boolean {
  return (
    labels?.['endpointslice.kubernetes.io/skip-mirror'] !== 'true' && annotations?.[leaderAnnotation] === undefined
  );
}

function beginSync(self: MirrorSelf, key: string) {
  const { known, input } = self.state;
  const endpoints = known.endpoints.objects.get(key);
  const service = known.services.objects.get(key);
  const slices = ownSlices(known, key);
  if (endpoints === undefined || !isMirrored(endpoints) || service === undefined || !hasNoSelector(service)) {
    known.tracker.delete(key);
    return enter('creates', { creates: [], updates: [], deletes: slices });
  }
  if (isCacheStale(known.tracker, key, slices)) return failSync('EndpointSlice informer cache is out of date');
  const addressesMax = configOf(input, flags)['mirroring-max-endpoints-per-subset'];
  const skipped = countSkipped(endpoints, addressesMax);
  if (skipped > 0) {
    const message = `A max of ${addressesMax} addresses can be mirrored to EndpointSlices per Endpoints subset. ${skipped} addresses were skipped`;
    recordObjectEvent(self, endpoints, 'Warning', 'TooManyAddressesToMirror', message);
  }
  const changes = planMirror(endpoints, slices, addressesMax);
  const isDeleting = endpoints.metadata.deletionTimestamp !== undefined;
  return enter('creates', isDeleting ? { ...changes, creates: [] } : changes);
}
