/**
 * The service controller of a cloud (`service-lb-controller`): each Service of type LoadBalancer gets a load balancer with an
 * address of its own.
 *
 * Its queue has keys of Services, and one for the nodes behind all load balancers.
 */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import {
  cleanupFinalizer,
  hasFinalizer,
  needsCleanup,
  wantsBalancer,
} from '../../../../protocol/kubernetes/kinds/core/balanced-services.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { BalancerDelete, BalancerSet } from '../../../../protocol/messages/balancers.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { SendFailed } from '../../../../protocol/messages/system.ts';
import type { Node, Service } from '../../../../protocol/objects.ts';
import { cloudSubject, clusterOf } from '../../../../protocol/subjects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add, addAfter } from '../../../client-go/work-queue.ts';
import { configOf } from '../../../control-plane/controller-manager/controller/config.ts';
import type { ControllersNeeded } from '../../../control-plane/controller-manager/controller/on-demand-controllers.ts';
import { patchCall } from '../../../control-plane/controller-manager/controller/patches.ts';
import {
  type ControllerSelf,
  type Reconciler,
  recordObjectEvent,
} from '../../../control-plane/controller-manager/controller/reconciler.ts';
import { type StageTable, stagesOf } from '../../../control-plane/controller-manager/controller/stages.ts';
import {
  type ApiCall,
  type ApiResult,
  failSync,
  finishSync,
  type SyncEnd,
} from '../../../control-plane/controller-manager/controller/sync.ts';
import { addressesOf, chooseAddress } from './addresses.ts';
import { behaviourOf, type ServiceBehaviour } from './behaviour.ts';
import { BalancerError } from './checks.ts';
import { flags } from './flags.ts';
import { hostAddressesOf, hostsOf, isIncluded } from './hosts.ts';

/** A load balancer of the cloud. */
interface Balancer {
  /** Whether the last request to the cloud was the one that creates it. */
  readonly isNew?: boolean;
  /** Its Service, as it was when the load balancer was made or changed. */
  readonly service: Service;
  readonly address: string;
  /** The provider IDs of the nodes behind it, by name. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly behaviour: ServiceBehaviour;
}

interface BalancerCache {
  readonly services: Store<Service>;
  readonly nodes: Store<Node>;
  /** By the keys of their Services. */
  readonly balancers: Map<string, Balancer>;
  /** How often in a row the cloud refused what it was told about a Service. */
  readonly refusals: Map<string, number>;
  /** Whether the controller of pods behind load balancers was asked for. */
  usesPods?: boolean;
}

type BalancerSelf = ControllerSelf<BalancerCache>;

/** The stages of a sync, and the data of each. */
interface Stages {
  /** Adds the finalizer. */
  protecting: Service;
  /** These wait until the cloud agrees to make or change a load balancer, to delete it, or to change the nodes of all. */
  ensuring: Service;
  deleting: Service;
  updating: undefined;
  /** Removes the finalizer. */
  releasing: Service;
  /** Writes the address into the status, or removes it. */
  publishing: { readonly service: Service; readonly address?: string };
}

const { stage, enter } = stagesOf<BalancerCache, Stages>();

const nodesKey = 'nodes';

/** Nodes that change within this time are handled together, so that thousands of new ones cost no more. */
const nodesDelayMs = 1000;

const stages: StageTable<BalancerCache, Stages> = {
  begin: stage({
    next: ['protecting', 'ensuring', 'deleting', 'updating', 'releasing', 'publishing'],
    after(self, key) {
      const { services, balancers } = self.state.known;
      if (key === nodesKey) return outdatedBalancers(self).length === 0 ? finishSync : enter('updating', undefined);
      const service = services.objects.get(key);
      if (service === undefined) {
        // Somebody has removed the finalizer.
        const left = balancers.get(key)?.service;
        return left === undefined ? finishSync : beginDeletion(self, left);
      }
      if (!wantsBalancer(service) || needsCleanup(service)) {
        const hasBalancer = balancers.has(key) || addressesOf(service).length > 0;
        return hasBalancer ? beginDeletion(self, service) : release(self, service);
      }
      recordObjectEvent(self, service, 'Normal', 'EnsuringLoadBalancer', 'Ensuring load balancer');
      return hasFinalizer(service) ? enter('ensuring', service) : enter('protecting', service);
    },
  }),

  protecting: stage({
    next: ['ensuring'],
    calls: (_self, service) => [
      patchCall('services', service, { metadata: { finalizers: [cleanupFinalizer] } }, 'status'),
    ],
    after: (self, service, [answer]) =>
      failureIn(self, service, answer, 'failed to add load balancer cleanup finalizer') ?? enter('ensuring', service),
  }),

  ensuring: stage({
    next: ['publishing'],
    calls: askCloud,
    after(self, service, [answer], key) {
      // A slow call can outlast its Service, whose deletion has queued nothing.
      if (!self.state.known.services.objects.has(key)) return finishSync;
      return failureIn(self, service, answer, 'failed to ensure load balancer') ?? ensureBalancer(self, service, key);
    },
  }),

  deleting: stage({
    next: ['releasing', 'publishing'],
    calls: askCloud,
    after(self, service, [answer], key) {
      const failure = failureIn(self, service, answer, 'failed to delete load balancer');
      if (failure !== undefined) return failure;
      deleteBalancer(self, key);
      if (self.state.known.services.objects.get(key)?.metadata.uid === service.metadata.uid)
        return release(self, service);
      recordDeleted(self, service);
      return finishSync;
    },
  }),

  updating: stage({
    calls: askCloud,
    after: (self, _data, [{ refusal }]) =>
      refusal === undefined ? updateHosts(self) : failUpdate(self, refusal.message ?? ''),
  }),

  releasing: stage({
    next: ['publishing'],
    calls: (_self, service) => [
      patchCall(
        'services',
        service,
        { metadata: { '$deleteFromPrimitiveList/finalizers': [cleanupFinalizer] } },
        'status',
      ),
    ],
    after: (self, service, [answer]) =>
      failureIn(self, service, answer, 'failed to remove load balancer cleanup finalizer') ?? endCleanup(self, service),
  }),

  publishing: stage({
    calls(_self, { service, address }) {
      const loadBalancer = address === undefined ? null : { ingress: [{ ip: address, ipMode: 'VIP' }] };
      return [patchCall('services', service, { status: { loadBalancer } }, 'status')];
    },
    // The Service may be gone as soon as its finalizer is.
    after: (self, { service }, [answer]) =>
      answer.refusal?.reason === 'NotFound'
        ? finishSync
        : (failureIn(self, service, answer, 'failed to update load balancer status') ?? finishSync),
  }),
};

/** As minRetryDelay and maxRetryDelay of the service controller. */
const retryMsMin = 5000;
const retryMsMax = 300_000;

/** The reconciler of `service-lb-controller`. */
export const serviceBalancerReconciler: Reconciler<BalancerCache, typeof flags> = {
  kind: 'service-lb-controller',
  olderName: 'service',
  component: 'service-controller',
  flags,
  onDemandFor: 'load balancers',
  watched: ['services', 'nodes'],
  workers: (config) => config['concurrent-service-syncs'],
  retryMsMin,
  retryMsMax,
  initialCache: () => ({ services: makeStore(), nodes: makeStore(), balancers: new Map(), refusals: new Map() }),
  onChange: handleChange,
  onLostMessage: handleRefusal,
  stages,
};

/** A load balancer belongs to the region, so the call names no zone. */
function askCloud(): [ApiCall] {
  return [{ type: 'cloud.call', body: {} }];
}

function handleChange(self: BalancerSelf, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  if (resource === 'nodes') {
    const old = known.nodes.objects.get(change.object.metadata.name);
    applyChange(known.nodes, change);
    const node = change.object as Node;
    const isIn = (one: Node) => isIncluded(one, leavesCordoned(self));
    const isSame = old !== undefined && isIn(old) === isIn(node) && providerOf(old) === providerOf(node);
    if (change.type === 'DELETED' || !isSame) addAfter(queue, nodesKey, nodesDelayMs, self.monotonic());
    return;
  }
  const service = change.object as Service;
  const key = objectKey(service);
  const old = known.services.objects.get(key);
  applyChange(known.services, change);
  const isConcerned =
    change.type === 'DELETED'
      ? known.balancers.has(key)
      : needsCleanup(service) || (old === undefined ? wantsBalancer(service) : needsUpdate(old, service));
  if (isConcerned) add(queue, key);
}

/** Returns whether cordoned nodes leave load balancers, as in old versions. */
function leavesCordoned({ state }: BalancerSelf): boolean {
  return state.input.config['old-behaviours'].includes('kubernetes#65013');
}

function providerOf({ spec }: Node): string {
  return spec?.providerID ?? '';
}

/** Returns whether the load balancer of a Service changes with it. */
function needsUpdate(old: Service, service: Service): boolean {
  if (!wantsBalancer(old) && !wantsBalancer(service)) return false;
  return !deepEqual(relevantFields(old), relevantFields(service));
}

function relevantFields(service: Service): readonly unknown[] {
  const { metadata, spec } = service;
  return [
    wantsBalancer(service),
    metadata.uid,
    metadata.annotations ?? {},
    spec.ports,
    spec.sessionAffinity,
    spec.sessionAffinityConfig,
    spec.loadBalancerSourceRanges ?? [],
    spec.loadBalancerIP,
    spec.externalIPs ?? [],
    spec.externalTrafficPolicy,
    spec.healthCheckNodePort,
    spec.ipFamilies?.length,
  ];
}

/** Makes or changes the load balancer of a Service. */
function ensureBalancer(self: BalancerSelf, service: Service, key: string) {
  const { services, nodes, balancers } = self.state.known;
  const taken = new Set<string>();
  for (const [other, { address }] of balancers) if (other !== key) taken.add(address);
  for (const [other, one] of services.objects)
    if (other !== key) for (const address of addressesOf(one)) taken.add(address);
  const [published] = addressesOf(service);
  const choice = chooseAddress(service.spec.loadBalancerIP, balancers.get(key)?.address ?? published, taken);
  if ('problem' in choice) return fail(self, service, `failed to ensure load balancer: ${choice.problem}`);
  const behaviour = behaviourOf(service, configOf(self.state.input, flags)['load-balancers']);
  if (behaviour instanceof BalancerError) return reject(self, service, behaviour);
  const { address } = choice;
  const hosts = hostsOf(nodes.objects.values(), leavesCordoned(self));
  if (hosts.size === 0) recordNoHosts(self, service);
  setBalancer(self, key, { service, address, hosts, behaviour });
  recordObjectEvent(self, service, 'Normal', 'EnsuredLoadBalancer', 'Ensured load balancer');
  return address === published ? finishSync : enter('publishing', { service, address });
}

/** TCP carries what the cloud is told: each message arrives once, and in order. */
const inOrder = { resends: 'data', connection: 'cloud' } as const;

function setBalancer(self: BalancerSelf, key: string, balancer: Balancer): void {
  const { known } = self.state;
  const { address, hosts, behaviour } = balancer;
  const isNew = !known.balancers.has(key) && !balancer.service.status?.loadBalancer?.ingress?.length;
  known.balancers.set(key, { ...balancer, isNew });
  const names = [...hosts.keys()];
  const addresses = behaviour.probe && !behaviour.usesPods && { hostAddresses: hostAddressesOf(known.nodes, names) };
  const body = { service: key, address, hosts: names, ...behaviour, ...addresses };
  self.send<BalancerSet>(cloudSubject(clusterOf(self.address)), 'balancer.set', body, inOrder);
  if (!behaviour.usesPods || known.usesPods) return;
  known.usesPods = true;
  const manager = self.address.slice(0, self.address.lastIndexOf('.'));
  self.send<ControllersNeeded>(manager, 'controllers.needed', 'pods behind load balancers');
}

/** Syncs a Service again later, since the cloud agreed to a change and then refused the connection. Its load balancer stays as it was. */
function handleRefusal(self: BalancerSelf, { body }: SendFailed): void {
  const { known, queue } = self.state;
  const key = (body.body as BalancerSet['body']).service;
  const service = known.services.objects.get(key);
  if (service !== undefined) fail(self, service, 'failed to ensure load balancer: the cloud refused the connection');
  if (service !== undefined && known.balancers.get(key)?.isNew) {
    const { name } = service.metadata;
    const text = `the cloud refused to create the load balancer of ${name}, but the Service gets an address anyway; a real one stays pending`;
    reportOmission(self, { name: 'fields', subject: 'type', owner: `Service/${name}`, text });
  }
  const refusals = known.refusals.get(key) ?? 0;
  known.refusals.set(key, refusals + 1);
  addAfter(queue, key, Math.min(retryMsMin * 2 ** refusals, retryMsMax), self.monotonic());
}

function beginDeletion(self: BalancerSelf, service: Service) {
  recordObjectEvent(self, service, 'Normal', 'DeletingLoadBalancer', 'Deleting load balancer');
  return enter('deleting', service);
}

function deleteBalancer(self: BalancerSelf, key: string): void {
  self.state.known.balancers.delete(key);
  self.send<BalancerDelete>(cloudSubject(clusterOf(self.address)), 'balancer.delete', { service: key }, inOrder);
}

function release(self: BalancerSelf, service: Service) {
  return hasFinalizer(service) ? enter('releasing', service) : endCleanup(self, service);
}

function endCleanup(self: BalancerSelf, service: Service) {
  recordDeleted(self, service);
  return addressesOf(service).length === 0 ? finishSync : enter('publishing', { service });
}

function recordDeleted(self: BalancerSelf, service: Service): void {
  recordObjectEvent(self, service, 'Normal', 'DeletedLoadBalancer', 'Deleted load balancer');
}

/** Returns the load balancers whose nodes have changed, as they should be. */
function outdatedBalancers(self: BalancerSelf): Balancer[] {
  const { nodes, balancers } = self.state.known;
  const hosts = hostsOf(nodes.objects.values(), leavesCordoned(self));
  return [...balancers.values()]
    .filter((balancer) => !deepEqual([...balancer.hosts].sort(), [...hosts].sort()))
    .map((balancer) => ({ ...balancer, hosts }));
}

function failUpdate(self: BalancerSelf, error: string): SyncEnd {
  for (const { service, hosts } of outdatedBalancers(self)) {
    const names = [...hosts.keys()].slice(0, 20).join(' ');
    const message = `Error updating load balancer with new hosts [${names}] [node names limited, total number of nodes: ${hosts.size}], error: ${error}`;
    recordObjectEvent(self, service, 'Warning', 'UpdateLoadBalancerFailed', message);
  }
  return failSync(error);
}

/** Changes the nodes behind all load balancers. */
function updateHosts(self: BalancerSelf): SyncEnd {
  for (const balancer of outdatedBalancers(self)) {
    const { service, hosts } = balancer;
    setBalancer(self, objectKey(service), balancer);
    if (hosts.size === 0) recordNoHosts(self, service);
    else recordObjectEvent(self, service, 'Normal', 'UpdatedLoadBalancer', 'Updated load balancer with new hosts');
  }
  return finishSync;
}

function recordNoHosts(self: BalancerSelf, service: Service): void {
  const message = 'There are no available nodes for LoadBalancer';
  recordObjectEvent(self, service, 'Warning', 'UnAvailableLoadBalancer', message);
}

function failureIn(self: BalancerSelf, service: Service, { refusal }: ApiResult, what: string): SyncEnd | undefined {
  return refusal === undefined ? undefined : fail(self, service, `${what}: ${refusal.message}`);
}

/** Reports settings that are rejected. A load balancer that exists stays as it is. */
function reject(self: BalancerSelf, service: Service, { reason, message }: BalancerError): SyncEnd {
  if (reason === undefined) return fail(self, service, `failed to ensure load balancer: ${message}`);
  recordObjectEvent(self, service, 'Warning', reason, message);
  return failSync(message);
}

function fail(self: BalancerSelf, service: Service, problem: string): SyncEnd {
  recordObjectEvent(self, service, 'Warning', 'SyncLoadBalancerFailed', `Error syncing load balancer: ${problem}`);
  return failSync(problem);
}
