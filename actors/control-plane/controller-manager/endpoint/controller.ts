/** The endpoints controller: it writes the addresses of a Service's pods, for every Service with a selector. */

import { duration, number } from '../../../../protocol/flags.ts';
import { objectKey, splitKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Endpoints } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add, addAfter } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import { createCall, replaceCall } from '../controller/patches.ts';
import { type ControllerSelf, type Reconciler, recordObjectEvent } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { failSync, failureOf, failWith, finishSync, isNamespaceTerminating, type SyncEnd } from '../controller/sync.ts';
import { endpointsOf, isCurrent, leaderAnnotation } from './endpoints.ts';
import { applyPodChange, applyServiceChange, makeServicePods, podsOf, type ServicePods } from './membership.ts';
import { subsetsOf } from './subsets.ts';
import { nextTriggerTime, type TriggerTimes } from './trigger-times.ts';

/** The caches of the endpoints controller. */
interface EndpointsCache extends ServicePods {
  endpoints: Store<Endpoints>;
  triggerTimes: Map<string, TriggerTimes>;
  /**
   * The replaced versions of Endpoints. While the cache has such a version, it is out of date
   * (`staleEndpointsTracker`).
   */
  replaced: Map<string, string>;
}

type EndpointsSelf = ControllerSelf<EndpointsCache>;

/** The stages of a sync, and the data of each. */
interface Stages {
  /** The key. */
  removing: string;
  creating: Endpoints;
  replacing: Endpoints;
}

const { stage, enter } = stagesOf<EndpointsCache, Stages>();

const stages: StageTable<EndpointsCache, Stages> = {
  begin: stage({ next: ['removing', 'creating', 'replacing'], after: beginSync }),

  removing: stage({
    calls(_self, _data, key) {
      const { namespace, name } = splitKey(key);
      return [{ type: 'object.delete', body: { resource: 'endpoints', namespace, name } }];
    },
    after({ state: { known } }, _data, answers, key) {
      const failure = failureOf(answers, ['NotFound']);
      if (failure !== undefined) return failure;
      known.triggerTimes.delete(key);
      known.replaced.delete(key);
      return finishSync;
    },
  }),

  creating: stage({
    calls: (_self, endpoints) => [createCall('endpoints', endpoints)],
    after(self, endpoints, [{ refusal }], key) {
      if (refusal === undefined || isNamespaceTerminating(refusal)) return finishSync;
      const message = `Failed to create endpoint for service ${key}: ${refusal.message}`;
      recordObjectEvent(self, endpoints, 'Warning', 'FailedToCreateEndpoint', message);
      return failWith([refusal]);
    },
  }),

  replacing: stage({
    calls: (_self, endpoints) => [replaceCall('endpoints', endpoints)],
    after(self, endpoints, [answer], key) {
      if (answer.refusal === undefined) return finishWrite(self, key, endpoints, answer.object);
      const message = `Failed to update endpoint ${key}: ${answer.refusal.message}`;
      recordObjectEvent(self, endpoints, 'Warning', 'FailedToUpdateEndpoint', message);
      return failWith([answer.refusal]);
    },
  }),
};

const flags = {
  'concurrent-endpoint-syncs': number(5, 'Services whose Endpoints are synced at once.'),
  'endpoint-updates-batch-period': duration('0s', 'How long pod changes are batched before Endpoints are updated.'),
};

/** The reconciler of `endpoints-controller`. */
export const endpointsReconciler: Reconciler<EndpointsCache, typeof flags> = {
  kind: 'endpoints-controller',
  olderName: 'endpoint',
  flags,
  component: 'endpoint-controller',
  watched: ['services', 'pods', 'endpoints'],
  workers: (config) => config['concurrent-endpoint-syncs'],
  retriesMax: 15,
  initialCache: () => ({
    ...makeServicePods(),
    endpoints: makeStore(),
    triggerTimes: new Map(),
    replaced: new Map(),
  }),
  onChange: handleChange,
  onSynced: queueLeftovers,
  stages,
};

function handleChange(self: EndpointsSelf, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  if (resource === 'pods') queueAll(self, applyPodChange(known, change));
  else if (resource === 'services') add(queue, applyServiceChange(known, change));
  else {
    applyChange(known.endpoints, change);
    // Somebody else has deleted the Endpoints, so they are created again.
    if (change.type === 'DELETED') add(queue, objectKey(change.object));
  }
}

function queueAll(self: EndpointsSelf, keys: readonly string[]): void {
  const { queue, input } = self.state;
  const waitMs = configOf(input, flags)['endpoint-updates-batch-period'];
  for (const key of keys) addAfter(queue, key, waitMs, self.monotonic());
}

/** Queues all Endpoints at the start, so that those whose Service was deleted in the meantime are deleted too. */
function queueLeftovers({ state: { known, queue } }: EndpointsSelf): void {
  for (const [key, { metadata }] of known.endpoints.objects) {
    if (metadata.annotations?.[leaderAnnotation] === undefined) add(queue, key);
  }
}

function beginSync(self: EndpointsSelf, key: string) {
  const { known } = self.state;
  const { endpoints, triggerTimes, replaced } = known;
  const service = known.services.objects.get(key);
  if (service === undefined) return enter('removing', key);
  const selector = known.selectors.get(key);
  if (selector === undefined || service.spec.type === 'ExternalName') return finishSync;
  const selected = podsOf(known, service, selector);
  const { time, times } = nextTriggerTime(triggerTimes.get(key), service, selected);
  triggerTimes.set(key, times);
  const subsets = subsetsOf(service, selected);
  const existing = endpoints.objects.get(key);
  const version = existing?.metadata.resourceVersion;
  if (version !== undefined && version === replaced.get(key))
    return failSync('endpoints informer cache is out of date');
  if (existing !== undefined && isCurrent(existing, service, subsets)) return finishSync;
  const desired = endpointsOf(service, existing, subsets, time);
  return existing === undefined ? enter('creating', desired) : enter('replacing', desired);
}

/** Ends a sync after a write. Until the cache shows it, the replaced version is out of date. */
function finishWrite({ state: { known } }: EndpointsSelf, key: string, old: Endpoints, written: Endpoints): SyncEnd {
  const { resourceVersion } = old.metadata;
  if (resourceVersion !== undefined && written.metadata.resourceVersion !== resourceVersion)
    known.replaced.set(key, resourceVersion);
  return finishSync;
}
