/** Compares what the API says with what really runs. It reads the states of actors, and changes nothing in the run. */

import { unbatchedMax } from '../../actors/control-plane/apiserver/watch/batches.ts';
import type { KnownEndpoints } from '../../actors/network/known-endpoints.ts';
import type { Engine } from '../../engine/engine.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { isEndpointReady } from '../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { splitKey } from '../../protocol/kubernetes/meta.ts';
import type { Balancing } from '../../protocol/messages/cloud.ts';
import type {
  DaemonSet,
  EndpointSlice,
  KubernetesObject,
  Node,
  Pod,
  ReplicaSet,
  Service,
} from '../../protocol/objects.ts';
import { containerAddress, controlPlaneAddress, nodeAddress, pauseAddress } from '../../protocol/subjects.ts';
import { slicesResource } from './cluster-view.ts';
import type { RunState } from './run-state.ts';

type LagContext = Pick<RunState, 'engine' | 'cluster' | 'view'>;

/** The workloads whose status counts their ready pods. */
export const countingResources = [
  'deployments.apps',
  'replicasets.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'replicationcontrollers',
];

/**
 * Returns whether something is down that the status of objects does not show: a component of the control plane, a node
 * or a pod that still counts as ready, or pods that their workload still counts.
 */
export function hasUnnoticedDamage(context: LagContext): boolean {
  return isControlPlaneDown(context) || hasDeadReadyNode(context) || hasDeadReadyPod(context) || hasStaleCount(context);
}

/**
 * Returns whether requests can still be sent to something that does not serve them, because an EndpointSlice, a
 * kube-proxy or a load balancer has not caught up, or because a pod is ready before its program listens.
 */
export function isRoutingBehind(context: LagContext): boolean {
  return isProxyBehind(context) || isBalancerBehind(context) || hasStaleEndpoint(context) || hasEarlyPod(context);
}

/** Returns whether a deleted pod still runs. */
export function hasTerminatingPod(context: LagContext): boolean {
  const isRunning = (pod: Pod) =>
    isOnHollowNode(context, pod)
      ? pod.status?.phase === 'Running' && runs(context.engine, actorsOf(context, pod).kubelet)
      : runs(context.engine, actorsOf(context, pod).pause);
  return context.view.pods.some((pod) => pod.metadata.deletionTimestamp !== undefined && isRunning(pod));
}

function isOnHollowNode({ cluster }: LagContext, { spec: { nodeName = '' } }: Pod): boolean {
  return isHollow(cluster.nodesByName.get(nodeName));
}

function runs(engine: Engine, address: string): boolean {
  return engine.processOf(address) !== '';
}

/** Returns whether a component was started and is down now. An add-on can take its place and run nothing there. */
function isDown(engine: Engine, address: string): boolean {
  return !runs(engine, address) && engine.inputOf(address) !== undefined;
}

function isControlPlaneDown({ engine, cluster: { spec } }: LagContext): boolean {
  return (['etcd', 'apiserver', 'scheduler', 'controller-manager', 'dns'] as const).some((component) => {
    const count = spec.controlPlane[component];
    const replicas = Array.from({ length: count }, (_, i) => controlPlaneAddress(spec.name, component, i));
    const running = replicas.filter((address) => runs(engine, address)).length;
    return running <= (component === 'etcd' ? count / 2 : 0) && replicas.some((address) => isDown(engine, address));
  });
}

/** Returns whether a Node has had a machine in this run, and is not only an object that somebody created. */
function isSimulated({ engine, cluster }: LagContext, node: string): boolean {
  return engine.inputOf(nodeAddress(cluster.spec.name, node, 'kubelet')) !== undefined;
}

/** Returns the full nodes that are Ready. */
function readyNodes(context: LagContext): string[] {
  const full = context.view.nodes.filter(({ metadata }) => !isHollow(metadata));
  const names = full.filter(isReady).map(({ metadata }) => metadata.name);
  return names.filter((name) => isSimulated(context, name));
}

function hasDeadReadyNode(context: LagContext): boolean {
  const { engine, cluster } = context;
  const agents = ['kubelet', 'runtime', 'network', 'kube-proxy'] as const;
  const isDeadHollow = (node: Node) =>
    isHollow(node.metadata) &&
    !engine.isUp(node.metadata.name) &&
    isReady(node) &&
    isSimulated(context, node.metadata.name);
  if (context.view.nodes.some(isDeadHollow)) return true;
  return readyNodes(context).some((node) =>
    agents.some((agent) => isDown(engine, nodeAddress(cluster.spec.name, node, agent))),
  );
}

function isServing(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp === undefined && isReady(pod);
}

function servingPods(context: LagContext): Pod[] {
  return context.view.pods.filter(
    (pod) => isServing(pod) && context.engine.inputOf(actorsOf(context, pod).kubelet) !== undefined,
  );
}

/** The node knows a static pod by another UID than its mirror has. */
function uidOnNode({ metadata }: Pod): string {
  return metadata.annotations?.['kubernetes.io/config.mirror'] ?? metadata.uid ?? '';
}

/** The addresses of the actors of a pod. */
interface PodActors {
  readonly kubelet: string;
  readonly pause: string;
  /** With its sidecars. */
  readonly containers: readonly string[];
}

/** Every check goes through all pods, and most of them have not changed since the last one. */
const actorsByPod = new WeakMap<Pod, PodActors>();

function actorsOf({ cluster: { spec } }: LagContext, pod: Pod): PodActors {
  const known = actorsByPod.get(pod);
  if (known !== undefined) return known;
  const { containers, initContainers = [], nodeName = '' } = pod.spec;
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const uid = uidOnNode(pod);
  const actors = {
    kubelet: nodeAddress(spec.name, nodeName, 'kubelet'),
    pause: pauseAddress(spec.name, nodeName, uid),
    containers: [...containers, ...sidecars].map(({ name }) => containerAddress(spec.name, nodeName, uid, name)),
  };
  actorsByPod.set(pod, actors);
  return actors;
}

/** Returns the state of a container's program; undefined if it has no process. */
function programOf(engine: Engine, container: string): unknown {
  const value = engine.summarizeActor(container)?.stateValue as { alive?: { program: unknown } } | undefined;
  return value?.alive?.program;
}

function holdsSandbox(engine: Engine, pause: string): boolean {
  return runs(engine, pause) && engine.summarizeActor(pause)?.stateValue !== 'killed';
}

function hasDeadContainer(context: LagContext, pod: Pod): boolean {
  const { engine } = context;
  const { pause, containers } = actorsOf(context, pod);
  return !holdsSandbox(engine, pause) || containers.some((container) => programOf(engine, container) === undefined);
}

function hasDeadReadyPod(context: LagContext): boolean {
  const { engine, view } = context;
  return servingPods(context).some((pod) => {
    const node = view.find('nodes', '', pod.spec.nodeName ?? '');
    if (node === undefined) return true;
    return isHollow(node.metadata) ? !runs(engine, actorsOf(context, pod).kubelet) : hasDeadContainer(context, pod);
  });
}

/** Returns whether the machine of a node has no power. */
export function isMachineDown(context: LagContext, node: string): boolean {
  return isSimulated(context, node) && !context.engine.isUp(node);
}

/** Returns why a pod that is Ready does not run; undefined if it does. */
export function whyStopped(context: LagContext, pod: Pod): string | undefined {
  const { nodeName = '' } = pod.spec;
  if (isMachineDown(context, nodeName)) return `${nodeName} is down`;
  const hasContainers = isSimulated(context, nodeName) && !isOnHollowNode(context, pod);
  return hasContainers && hasDeadContainer(context, pod)
    ? `a container of pod/${pod.metadata.name} has ended`
    : undefined;
}

/** Returns whether a pod is ready before its program listens. */
export function hasEarlyPod(context: LagContext): boolean {
  return servingPods(context).some((pod) =>
    actorsOf(context, pod).containers.some((container) => programOf(context.engine, container) === 'starting'),
  );
}

/** Returns whether a workload reports more ready pods than it has, as it does while its controller does not run. */
function hasStaleCount({ view }: LagContext): boolean {
  const counts = new Map<string | undefined, number>();
  const countFor = ({ metadata }: KubernetesObject, count: number) => {
    const owner = metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid;
    counts.set(owner, (counts.get(owner) ?? 0) + count);
  };
  for (const pod of view.pods) if (isServing(pod)) countFor(pod, 1);
  for (const set of view.all('replicasets.apps')) countFor(set, counts.get(set.metadata.uid) ?? 0);
  return countingResources.some((resource) =>
    view.all<ReplicaSet & DaemonSet>(resource).some(({ metadata, status }) => {
      const reported = status?.readyReplicas ?? status?.numberReady ?? 0;
      return metadata.deletionTimestamp === undefined && reported > (counts.get(metadata.uid) ?? 0);
    }),
  );
}

function hasStaleEndpoint({ view }: LagContext): boolean {
  return view.all<EndpointSlice>(slicesResource).some(({ metadata: { namespace = '', labels }, endpoints }) => {
    const service = view.find<Service>('services', namespace, labels?.['kubernetes.io/service-name'] ?? '');
    // Only the endpoints of these Services follow the readiness of their pods.
    if (service?.spec.selector === undefined || service.spec.publishNotReadyAddresses === true) return false;
    return (endpoints ?? []).filter(isEndpointReady).some(({ targetRef }) => {
      const pod = view.find<Pod>('pods', namespace, targetRef?.name ?? '');
      return targetRef?.kind === 'Pod' && (pod === undefined || !isServing(pod));
    });
  });
}

/** Returns whether an API server has changes that the proxies get with its next batch. */
function hasWaitingBatch({ engine, cluster: { spec }, view }: LagContext): boolean {
  if (view.nodes.length <= unbatchedMax) return false;
  const servers = Array.from({ length: spec.controlPlane.apiserver }, (_, i) =>
    controlPlaneAddress(spec.name, 'apiserver', i),
  );
  return servers.some((server) => runs(engine, server) && engine.read(server, 'isBatching') === true);
}

function isProxyBehind(context: LagContext): boolean {
  const { engine, cluster } = context;
  // Only Troupe's own kube-proxy tells whether it has caught up.
  if (cluster.replacementOf('kube-proxy') !== undefined) return false;
  if (hasWaitingBatch(context)) return true;
  return readyNodes(context).some((node) => {
    const proxy = engine.summarizeActor(nodeAddress(cluster.spec.name, node, 'kube-proxy'));
    const { proxying } = (proxy?.stateValue ?? {}) as { proxying?: string };
    return proxying !== 'settled' && proxying !== 'failed';
  });
}

/** Returns whether a kube-proxy, an ingress controller or a mesh proxy does not route to all ready pods yet. */
export function lacksEndpoints(context: LagContext & Pick<RunState, 'addresses' | 'site'>): boolean {
  const { engine, cluster, addresses } = context;
  const isBehind = (address: string) => {
    const known = engine.read(address, 'endpoints') as KnownEndpoints | undefined;
    if (known === undefined || known === 'unsynced') return known === 'unsynced';
    return known.some(([service, count]) => {
      const { namespace, name } = splitKey(service);
      return count < addresses.countOf(namespace, name);
    });
  };
  // On a live cluster each reading is a call to the hosts. There the state of kube-proxy has to do, and everywhere one pod
  // tells whether its workload has a proxy.
  const nodes =
    context.site === undefined && cluster.replacementOf('kube-proxy') === undefined ? readyNodes(context) : [];
  const containersOf = (pod: Pod) => actorsOf(context, pod).containers;
  const workloads = Map.groupBy(
    servingPods(context),
    ({ metadata }) => metadata.ownerReferences?.[0]?.uid ?? metadata.uid,
  );
  const hasProxy = (pod: Pod) => containersOf(pod).some((one) => engine.read(one, 'endpoints') !== undefined);
  return (
    isProxyBehind(context) ||
    nodes.some((node) => isBehind(nodeAddress(cluster.spec.name, node, 'kube-proxy'))) ||
    [...workloads.values()].some((pods) => hasProxy(pods[0] as Pod) && pods.flatMap(containersOf).some(isBehind))
  );
}

/** Returns the state of the load balancers; undefined without a cloud. */
export function balancingOf({ cluster }: LagContext): Balancing | undefined {
  return cluster.read('cloud', 'balancing') as Balancing | undefined;
}

function isBalancerBehind(context: LagContext): boolean {
  const { isChanging = false, healthyNodes = [] } = balancingOf(context) ?? {};
  return isChanging || healthyNodes.some((node) => !context.engine.isUp(node));
}
