/**
 * The pods behind load balancers that need no node ports (container-native load balancing): it names them to the cloud, as
 * the controllers of Google's endpoint groups and of AWS's target groups do.
 */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { conditionStatus } from '../../../../protocol/kubernetes/conditions.ts';
import { wantsBalancer } from '../../../../protocol/kubernetes/kinds/core/balanced-services.ts';
import { isEndpointReady, serviceKeyOf } from '../../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { isDeleting, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import { usesPods } from '../../../../protocol/load-balancing.ts';
import type { BalancerPods, PodTarget } from '../../../../protocol/messages/balancers.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Endpoint, EndpointSlice, Pod, Service } from '../../../../protocol/objects.ts';
import { cloudSubject, clusterOf } from '../../../../protocol/subjects.ts';
import { applyChange, byIndex, byService, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { configOf } from '../../../control-plane/controller-manager/controller/config.ts';
import type { ControllerSelf, Reconciler } from '../../../control-plane/controller-manager/controller/reconciler.ts';
import { type StageTable, stagesOf } from '../../../control-plane/controller-manager/controller/stages.ts';
import { finishSync } from '../../../control-plane/controller-manager/controller/sync.ts';
import { kindOf } from './behaviour.ts';
import { flags } from './flags.ts';

interface BalancedPodsCache {
  readonly services: Store<Service>;
  readonly slices: Store<EndpointSlice>;
  readonly pods: Store<Pod>;
  /** What the cloud was told, by the key of the Service. */
  readonly told: Map<string, readonly PodTarget[]>;
}

type BalancedPodsSelf = ControllerSelf<BalancedPodsCache>;

const { stage } = stagesOf<BalancedPodsCache, object>();

const stages: StageTable<BalancedPodsCache, object> = {
  begin: stage({
    after(self, key) {
      const { services, told } = self.state.known;
      const service = services.objects.get(key);
      const pods = service !== undefined && hasPodTargets(self, service) ? targetsOf(self, service) : [];
      if (deepEqual(told.get(key) ?? [], pods)) return finishSync;
      if (pods.length === 0) told.delete(key);
      else told.set(key, pods);
      // TCP carries it: each message arrives once, and in order.
      const options = { resends: 'data', connection: 'cloud' } as const;
      self.send<BalancerPods>(cloudSubject(clusterOf(self.address)), 'balancer.pods', { service: key, pods }, options);
      return finishSync;
    },
  }),
};

/** The reconciler of the pods behind load balancers. */
export const balancedPodsReconciler: Reconciler<BalancedPodsCache> = {
  kind: 'load-balancer-pods-controller',
  partOf: 'service-lb-controller',
  olderName: 'service',
  component: 'service-controller',
  onDemandFor: 'pods behind load balancers',
  watched: ['services', 'endpointslices.discovery.k8s.io', 'pods'],
  workers: () => 1,
  initialCache: () => ({ services: makeStore(), slices: makeStore(), pods: makeStore(), told: new Map() }),
  onChange: handleChange,
  stages,
};

function handleChange(self: BalancedPodsSelf, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  if (resource === 'services') {
    applyChange(known.services, change);
    add(queue, objectKey(change.object));
  } else if (resource === 'pods') {
    applyChange(known.pods, change);
    // Of the others, the endpoints tell enough.
    if (gatesOf(change.object as Pod).length === 0) return;
    for (const [key, { metadata }] of known.services.objects)
      if (metadata.namespace === change.object.metadata.namespace) add(queue, key);
  } else {
    applyChange(known.slices, change, { service: byService });
    const key = serviceKeyOf(change.object as EndpointSlice);
    if (key !== undefined) add(queue, key);
  }
}

function hasPodTargets({ state }: BalancedPodsSelf, service: Service): boolean {
  if (!wantsBalancer(service) || isDeleting(service)) return false;
  return usesPods(service, kindOf(service, configOf(state.input, flags)['load-balancers']));
}

/** Returns the ready pods of a Service, and those that only wait for their load balancer. */
function targetsOf({ state }: BalancedPodsSelf, service: Service): readonly PodTarget[] {
  const { slices, pods } = state.known;
  const targets: PodTarget[] = [];
  for (const slice of byIndex(slices, 'service', objectKey(service)).values()) {
    const ports = portsOf(service, slice);
    for (const endpoint of slice.endpoints ?? []) {
      const { namespace = '', name = '' } = endpoint.targetRef ?? {};
      const [ip] = endpoint.addresses;
      const pod = pods.objects.get(`${namespace}/${name}`);
      if (ip === undefined || pod === undefined || !isTarget(endpoint, pod)) continue;
      const gates = gatesOf(pod).filter((type) => conditionStatus(pod, type) !== 'True');
      const node = endpoint.nodeName ?? '';
      targets.push({ namespace, name, ip, node, ports, ...(gates.length > 0 && { gates }) });
    }
  }
  return targets;
}

function isTarget(endpoint: Endpoint, pod: Pod): boolean {
  if (endpoint.conditions?.terminating === true || isDeleting(pod)) return false;
  return isEndpointReady(endpoint) || (gatesOf(pod).length > 0 && conditionStatus(pod, 'ContainersReady') === 'True');
}

/** Returns the pods' ports by those of the Service. */
function portsOf({ spec }: Service, { ports = [] }: EndpointSlice): Record<string, number> {
  const pairs = (spec.ports ?? []).flatMap(({ port, name = '' }) => {
    const target = ports.find((one) => (one.name ?? '') === name && one.protocol !== 'UDP')?.port;
    return target === undefined ? [] : [[port, target]];
  });
  return Object.fromEntries(pairs);
}

/** Returns the readiness gates of a pod that the controllers of Google and AWS open. */
function gatesOf({ spec }: Pod): readonly string[] {
  const types = (spec.readinessGates ?? []).map(({ conditionType }) => conditionType);
  return types.filter(
    (type) => type === 'cloud.google.com/load-balancer-neg-ready' || type.startsWith('target-health.'),
  );
}
