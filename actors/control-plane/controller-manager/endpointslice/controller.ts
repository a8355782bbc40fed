/** The endpointslice controller: it writes the EndpointSlices of every Service with a selector. */

import { duration, integer } from '../../../../protocol/flags.ts';
import { needsCleanup, wantsBalancer } from '../../../../protocol/kubernetes/kinds/core/balanced-services.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Node, Pod, Service } from '../../../../protocol/objects.ts';
import { referenceTo } from '../../../client-go/event-recorder.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add, addAfter } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import type { ControllersNeeded } from '../controller/on-demand-controllers.ts';
import {
  type ControllerSelf,
  type Reconciler,
  recordControllerEvent,
  recordObjectEvent,
} from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { errorOf, failSync, finishSync, type SyncEnd } from '../controller/sync.ts';
import {
  applyPodChange,
  applyServiceChange,
  makeServicePods,
  podsOf,
  type ServicePods,
} from '../endpoint/membership.ts';
import { nextTriggerTime, type TriggerTimes } from '../endpoint/trigger-times.ts';
import type { SliceChanges } from './pack-endpoints.ts';
import { planSlices, type SlicePlan, withTriggerTime } from './plan-slices.ts';
import { controllerName } from './slice-labels.ts';
import { applySliceChange, makeSliceStore, ownSlices, type SliceStore } from './slice-store.ts';
import { isCacheStale } from './slice-tracker.ts';
import { hintRuleOf, makeTopology, noteNodeChange, overloadedServices, type Topology, zonesKey } from './topology.ts';
import { type SliceStages, sliceStages } from './write-slices.ts';

/** The caches of the endpointslice controller. */
interface SlicesCache extends ServicePods, SliceStore {
  readonly nodes: Store<Node>;
  readonly triggerTimes: Map<string, TriggerTimes>;
  readonly topology: Topology;
  /** Whether it has seen a Service with a load balancer, and has asked for their controller. */
  usesBalancers?: true;
}

/** The data that a sync keeps while slices are written. */
interface SlicesSync {
  readonly service: Service;
  readonly changes: SliceChanges;
  /** Why pods are missing in the slices. */
  readonly skipped: readonly string[];
}

type SlicesSelf = ControllerSelf<SlicesCache>;

/** The shortest delay between the change of a slice by somebody else and the sync of its Service. */
const sliceChangeDelayMs = 1000;

const { stage, enter } = stagesOf<SlicesCache, SliceStages<SlicesSync>>();

const stages: StageTable<SlicesCache, SliceStages<SlicesSync>> = {
  begin: stage({ next: ['creates'], after: beginSync }),
  ...sliceStages('Service', ({ changes }) => changes, endSync),
};

const flags = {
  'concurrent-service-endpoint-syncs': integer(5, [1, 50], 'Services whose EndpointSlices are synced at once.'),
  'max-endpoints-per-slice': integer(100, [1, 1000], 'Maximum number of endpoints in an EndpointSlice.'),
  'endpointslice-updates-batch-period': duration(
    '0s',
    'How long pod changes are batched before EndpointSlices are updated.',
  ),
};

/** The reconciler of `endpointslice-controller`. */
export const endpointSliceReconciler: Reconciler<SlicesCache, typeof flags> = {
  kind: 'endpointslice-controller',
  olderName: 'endpointslice',
  flags,
  component: 'endpoint-slice-controller',
  watched: ['services', 'pods', 'nodes', 'endpointslices.discovery.k8s.io'],
  workers: (config) => config['concurrent-service-endpoint-syncs'],
  retriesMax: 15,
  retryMsMin: 1000,
  initialCache: () => ({
    ...makeServicePods(),
    ...makeSliceStore(controllerName),
    nodes: makeStore(),
    triggerTimes: new Map(),
    topology: makeTopology(),
  }),
  onChange: handleChange,
  stages,
};

function handleChange(self: SlicesSelf, resource: string, change: ObjectDelta): void {
  const { known, queue, input } = self.state;
  const batchMs = configOf(input, flags)['endpointslice-updates-batch-period'];
  if (resource === 'services') {
    add(queue, applyServiceChange(known, change));
    askForBalancers(self, change.object as Service);
  } else if (resource === 'pods') queueAll(self, applyPodChange(known, change), batchMs);
  else if (resource === 'nodes') {
    applyChange(known.nodes, change);
    if (noteNodeChange(known.topology, change)) add(queue, zonesKey);
  } else queueAll(self, applySliceChange(known, change), Math.max(batchMs, sliceChangeDelayMs));
}

/** Starts the controller of load balancers with the first Service that needs it. */
function askForBalancers(self: SlicesSelf, service: Service): void {
  const { known } = self.state;
  if (known.usesBalancers || !(wantsBalancer(service) || needsCleanup(service))) return;
  known.usesBalancers = true;
  const manager = self.address.slice(0, self.address.lastIndexOf('.'));
  self.send<ControllersNeeded>(manager, 'controllers.needed', 'load balancers');
}

function queueAll(self: SlicesSelf, keys: readonly string[], waitMs: number): void {
  for (const key of keys) addAfter(self.state.queue, key, waitMs, self.monotonic());
}

function beginSync(self: SlicesSelf, key: string) {
  const { known, queue } = self.state;
  if (key === zonesKey) {
    for (const overloaded of overloadedServices(known.topology, known.nodes)) add(queue, overloaded);
    return finishSync;
  }
  const service = known.services.objects.get(key);
  if (service === undefined) {
    forgetService(known, key);
    return finishSync;
  }
  const selector = known.selectors.get(key);
  if (selector === undefined || service.spec.type === 'ExternalName') return finishSync;
  if (isCacheStale(known.tracker, key, ownSlices(known, key)))
    return failSync('EndpointSlice informer cache is out of date');
  return enter('creates', planSync(self, service, podsOf(known, service, selector)));
}

// The garbage collector deletes the slices of a deleted Service.
function forgetService({ triggerTimes, tracker, topology }: SlicesCache, key: string): void {
  triggerTimes.delete(key);
  tracker.delete(key);
  topology.hinted.delete(key);
}

function planSync(self: SlicesSelf, service: Service, pods: readonly Pod[]): SlicesSync {
  const { known, input } = self.state;
  const key = `${service.metadata.namespace}/${service.metadata.name}`;
  const { time, times } = nextTriggerTime(known.triggerTimes.get(key), service, pods);
  known.triggerTimes.set(key, times);
  const regarding = referenceTo(service);
  const hintRule = hintRuleOf(known.topology, service, known.nodes, (event) =>
    recordControllerEvent(self, { regarding, ...event }),
  );
  const endpointsMax = configOf(input, flags)['max-endpoints-per-slice'];
  const state = { service, pods, nodes: known.nodes, slices: ownSlices(known, key), endpointsMax };
  const { creates, updates, deletes, skipped }: SlicePlan = planSlices(state, hintRule);
  // New slices of a Service that is being deleted would compete with the garbage collector.
  const isDeleting = service.metadata.deletionTimestamp !== undefined;
  const changes = {
    creates: isDeleting ? [] : creates.map((slice) => withTriggerTime(slice, time)),
    updates: updates.map((slice) => withTriggerTime(slice, time)),
    deletes,
  };
  return { service, changes, skipped };
}

function endSync(self: SlicesSelf, { service, skipped }: SlicesSync, errors: readonly string[]): SyncEnd {
  if (skipped.length + errors.length === 0) return finishSync;
  const error = errorOf([...skipped, ...errors].map((message) => ({ message })));
  const message = `Error updating Endpoint Slices for Service ${objectKey(service)}: ${error}`;
  recordObjectEvent(self, service, 'Warning', 'FailedToUpdateEndpointSlices', message);
  return failSync(error);
}
