/** Finds what the API still calls ready although it has stopped. A machine that loses power tells nobody. */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { isEndpointReady } from '../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { groupResource } from '../../protocol/kubernetes/resources.ts';
import type { DaemonSet, EndpointSlice, KubernetesObject, Pod, ReplicaSet, Service } from '../../protocol/objects.ts';
import { shortKind } from '../timeline/events.ts';
import { findObjectName, type ObjectName } from '../value-formats.ts';
import { countingResources, isMachineDown, whyStopped } from './cluster-lag.ts';
import { slicesResource } from './cluster-view.ts';
import type { RunState } from './run-state.ts';

type ClusterContext = Pick<RunState, 'engine' | 'cluster' | 'view'>;

/** Returns why named objects that are ready in the API are not ready in fact; `all` means everything that was applied. */
export function whyNotReallyReady(context: RunState, names: string | readonly string[]): string | undefined {
  const objects = [names]
    .flat()
    .flatMap((text) => (text === 'all' ? [...context.applied.values()] : (findObjectName(context.kinds, text) ?? [])));
  for (const object of objects) {
    const why = describeObject(context, object);
    if (why !== undefined) return why;
  }
  return undefined;
}

function describeObject(context: ClusterContext, { kind, namespace, name }: ObjectName): string | undefined {
  const why = findCause(context, groupResource(kind), namespace, name);
  return why && `${shortKind(kind.kind)}/${name} still shows as ready, but ${why}`;
}

function findCause(context: ClusterContext, resource: string, namespace: string, name: string): string | undefined {
  const { view } = context;
  if (resource === 'nodes') return isMachineDown(context, name) ? 'its machine is down' : undefined;
  if (resource === 'services') return whyUnserved(context, namespace, name);
  if (resource === 'pods') {
    const pod = view.find<Pod>(resource, namespace, name);
    return pod && isReady(pod) ? whyStopped(context, pod) : undefined;
  }
  if (!countingResources.includes(resource)) return undefined;
  const workload = view.find<ReplicaSet & DaemonSet>(resource, namespace, name);
  if (workload === undefined) return undefined;
  const reported = workload.status?.readyReplicas ?? workload.status?.numberReady ?? 0;
  const ready = podsOf(context, workload).filter(isReady);
  const causes = ready.flatMap((pod) => whyStopped(context, pod) ?? []);
  if (ready.length - causes.length >= reported) return undefined;
  return causes[0] ?? `only ${ready.length} of its pods are`;
}

/** The pods of a Deployment belong to its ReplicaSets. */
function podsOf({ view }: ClusterContext, workload: KubernetesObject): Pod[] {
  const owners = new Set([workload.metadata.uid]);
  const isOwned = ({ metadata }: KubernetesObject) => metadata.ownerReferences?.some(({ uid }) => owners.has(uid));
  for (const { metadata } of view.all('replicasets.apps').filter(isOwned)) owners.add(metadata.uid);
  return view.pods.filter(isOwned);
}

/** One pod that works is enough for a Service. */
function whyUnserved(context: ClusterContext, namespace: string, name: string): string | undefined {
  const { view } = context;
  const { selector, publishNotReadyAddresses } = view.find<Service>('services', namespace, name)?.spec ?? {};
  if (selector === undefined || publishNotReadyAddresses === true) return undefined;
  const causes = view
    .all<EndpointSlice>(slicesResource)
    .filter(({ metadata }) => metadata.namespace === namespace)
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === name)
    .flatMap(({ endpoints }) => (endpoints ?? []).filter(isEndpointReady))
    .map(({ targetRef }) => {
      if (targetRef?.kind !== 'Pod') return undefined;
      const pod = view.find<Pod>('pods', namespace, targetRef.name ?? '');
      return pod && isReady(pod) ? whyStopped(context, pod) : `pod/${targetRef.name} is not`;
    });
  return causes.includes(undefined) ? undefined : causes[0];
}
