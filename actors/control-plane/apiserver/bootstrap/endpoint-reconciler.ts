/**
 * The registration of API servers, and the Endpoints of the `kubernetes` Service that list them.
 *
 * Each server holds a key under an etcd lease. If a server dies, its key expires and any other server corrects the
 * Endpoints (`--endpoint-reconciler-type=lease`).
 */

import { serviceNameLabel } from '../../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { strategyOf } from '../../../../protocol/kubernetes/kinds/registry.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { storageKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import { toStored } from '../../../../protocol/kubernetes/storage/stored-object.ts';
import { makeUid } from '../../../../protocol/kubernetes/uid.ts';
import type { LeaseGranted, LeaseRevoke, TxnBody } from '../../../../protocol/messages/etcd.ts';
import type { EndpointPort, EndpointSlice, Endpoints } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import { callEtcd, currentMember } from '../storage/etcd-client.ts';
import { cacheOf } from '../watch/watch-cache.ts';
import { completeObject } from './bootstrap.ts';

/** The note on requests about this server's lease. */
export const serverLeaseNote = 'presence';

/** The prefix of the keys that the servers hold. */
export const serverLeasePrefix = '/registry/masterleases/';

/** The seconds after which a server that does not renew its lease counts as gone (`DefaultEndpointReconcilerTTL`). */
const ttlSeconds = 15;
const endpointsKey = storageKey('endpoints', 'default', 'kubernetes');

/** Returns whether a change of this key can make the Endpoints wrong. */
export function affectsEndpoints(key: string): boolean {
  return key === endpointsKey || key === serverSliceKey || key.startsWith(serverLeasePrefix);
}

/** Requests a lease for this server. */
export function grantServerLease(self: ApiServerSelf): void {
  callEtcd(self, { type: 'lease.grant', body: { ttlSeconds } }, serverLeaseNote);
}

/** Writes this server's key under its new lease. */
export function registerServer(self: ApiServerSelf, event: LeaseGranted): void {
  const { id } = event.body;
  self.state.presence = id;
  const key = serverLeasePrefix + ownAddress(self);
  const put = { op: 'put' as const, key, value: ownAddress(self), lease: id };
  callEtcd(self, { type: 'kv.txn', body: { compare: [], success: [put], failure: [] } }, serverLeaseNote);
}

/** Renews this server's lease. */
export function renewServerLease(self: ApiServerSelf): void {
  callEtcd(self, { type: 'lease.keep-alive', body: { id: self.state.presence } }, serverLeaseNote);
}

/** Revokes the lease, because this server is about to end. */
export function revokeServerLease(self: ApiServerSelf): void {
  const { state } = self;
  if (state.presence !== 0) self.request<LeaseRevoke>(currentMember(state), 'lease.revoke', { id: state.presence });
}

/** Corrects the Endpoints and their slice if they do not list exactly the registered servers. If several servers try, one succeeds. */
export function reconcileEndpoints(self: ApiServerSelf): void {
  const { state } = self;
  if (state.masters.size === 0) return;
  const entry = cacheOf(state, 'endpoints').entries.get(endpointsKey);
  const serverAddresses = [...state.masters].sort();
  const sliceTxn = serverSliceTxn(self, serverAddresses, apiPort(state));
  if (sliceTxn !== undefined) callEtcd(self, { type: 'kv.txn', body: sliceTxn }, serverLeaseNote);
  const currentAddresses = entry === undefined ? [] : addressesOf(entry.object as Endpoints);
  if (currentAddresses.join() === serverAddresses.join()) return;
  const subsets = [{ addresses: serverAddresses.map((ip) => ({ ip })), ports: [apiPort(state)] }];
  const object = entry === undefined ? newEndpoints(self, subsets) : { ...entry.object, subsets };
  const compare = [{ key: endpointsKey, target: 'mod' as const, op: '=' as const, value: entry?.revision ?? 0 }];
  const success = [{ op: 'put' as const, key: endpointsKey, value: toStored(object) }];
  callEtcd(self, { type: 'kv.txn', body: { compare, success, failure: [] } }, serverLeaseNote);
}

function apiPort({ config }: ApiServerState) {
  return { name: 'https', port: config['secure-port'], protocol: 'TCP' };
}

function newEndpoints(self: ApiServerSelf, subsets: NonNullable<Endpoints['subsets']>): Endpoints {
  const labels = { 'endpointslice.kubernetes.io/skip-mirror': 'true' };
  const metadata = { name: 'kubernetes', namespace: 'default', labels };
  const strategy = strategyOf('endpoints');
  const object: Endpoints = strategy.applyDefaults({ apiVersion: 'v1', kind: 'Endpoints', metadata, subsets });
  const systemFields = { uid: makeUid(() => self.random()), creationTimestamp: toRfc3339(self.now()) };
  return strategy.prepareForCreate(withMeta(object, systemFields)) as Endpoints;
}

function addressesOf({ subsets = [] }: Endpoints): string[] {
  return subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip));
}

/** Returns `--advertise-address`, or by default an address made from this server's number. */
export function ownAddress({ address, state }: Pick<ApiServerSelf, 'address' | 'state'>): string {
  const number = Number(address.slice(address.lastIndexOf('.') + 1));
  return state.config['advertise-address'] || `172.31.0.${10 + (Number.isInteger(number) ? number : 0)}`;
}

const resource = 'endpointslices.discovery.k8s.io';

/** The key of the slice in etcd. */
const serverSliceKey = storageKey(resource, 'default', 'kubernetes');

/** Returns the transaction that makes the slice list these addresses, or undefined if it does. */
function serverSliceTxn(
  self: Pick<ApiServerSelf, 'state' | 'now' | 'random'>,
  serverAddresses: readonly string[],
  port: EndpointPort,
): TxnBody | undefined {
  const entry = cacheOf(self.state, resource).entries.get(serverSliceKey);
  const current = entry?.object as EndpointSlice | undefined;
  const currentAddresses = (current?.endpoints ?? []).flatMap(({ addresses }) => addresses);
  if (current !== undefined && currentAddresses.join() === serverAddresses.join()) return undefined;
  const endpoints = serverAddresses.map((ip) => ({ addresses: [ip], conditions: { ready: true } }));
  const object = current === undefined ? completeObject(self, newSlice(endpoints, port)) : { ...current, endpoints };
  const { generation = 0 } = current?.metadata ?? {};
  return {
    compare: [{ key: serverSliceKey, target: 'mod', op: '=', value: entry?.revision ?? 0 }],
    success: [{ op: 'put', key: serverSliceKey, value: toStored(withMeta(object, { generation: generation + 1 })) }],
    failure: [],
  };
}

function newSlice(endpoints: EndpointSlice['endpoints'], port: EndpointPort): EndpointSlice {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { [serviceNameLabel]: 'kubernetes' } },
    addressType: 'IPv4',
    endpoints: endpoints ?? [],
    ports: [port],
  };
}
