/**
 * Keeps the condition `Available` of each APIService in step with its Service.
 *
 * Every API server does this. A write succeeds only if the APIService has not changed, so only one of them makes it.
 */

import type { APIService } from '../../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import {
  apiServiceResource,
  findServiceProblem,
  hasServerFailed,
  passedChecks,
  withAvailability,
} from '../../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import { serviceNameLabel } from '../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { toStored } from '../../../protocol/kubernetes/storage/stored-object.ts';
import type { TxnBody } from '../../../protocol/messages/etcd.ts';
import type { EndpointSlice, KubernetesObject, Service } from '../../../protocol/objects.ts';
import { schedule } from './deadlines.ts';
import type { ApiServerSelf } from './state.ts';
import { callEtcd } from './storage/etcd-client.ts';
import { cacheOf, findEntry } from './watch/watch-cache.ts';

const sliceResource = 'endpointslices.discovery.k8s.io';
/** The ms after which a write is repeated, unless the cache shows it by then. */
const retryMs = 5_000;

/** Queues the APIServices whose availability depends on an object that has changed. */
export function queueApiServices(self: ApiServerSelf, resource: string, object: KubernetesObject): void {
  if (resource === apiServiceResource && (object as APIService).spec?.service !== undefined) queue(self, object);
  if (resource !== 'services' && resource !== sliceResource) return;
  const { metadata } = object;
  const name = resource === 'services' ? metadata.name : metadata.labels?.[serviceNameLabel];
  for (const entry of cacheOf(self.state, apiServiceResource).entries.values()) {
    const service = (entry.object as APIService).spec?.service;
    if (service?.name === name && service?.namespace === metadata.namespace) queue(self, entry.object);
  }
}

function queue(self: ApiServerSelf, { metadata }: KubernetesObject, delayMs = 0): void {
  schedule(self, `available ${metadata.name}`, self.monotonic() + delayMs);
}

/** Checks the Service of an APIService, and writes the condition if it has changed. */
export function updateAvailability(self: ApiServerSelf, apiServiceName: string): void {
  const { state } = self;
  const entry = findEntry(cacheOf(state, apiServiceResource), '', apiServiceName);
  const apiService: APIService | undefined = entry?.object;
  if (entry === undefined || apiService?.spec?.service === undefined) return;
  const { namespace = '', name = '' } = apiService.spec.service;
  const service = findEntry(cacheOf(state, 'services'), namespace, name)?.object as Service | undefined;
  const slices = [...cacheOf(state, sliceResource).entries.values()]
    .map(({ object }) => object as EndpointSlice)
    .filter(({ metadata }) => metadata.namespace === namespace && metadata.labels?.[serviceNameLabel] === name);
  const problem = findServiceProblem(apiService, service, slices);
  if (problem === undefined && hasServerFailed(apiService)) return;
  const updated = withAvailability(apiService, problem ?? passedChecks, self.now());
  if (updated === undefined) return;
  const { key, revision } = entry;
  const body: TxnBody = {
    compare: [{ key, target: 'mod', op: '=', value: revision }],
    success: [{ op: 'put', key, value: toStored(updated) }],
    failure: [],
  };
  callEtcd(self, { type: 'kv.txn', body }, 'availability');
  queue(self, apiService, retryMs);
}
