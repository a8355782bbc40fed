/** Checks that every ready pod of a Service receives its requests. */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { isEndpointReady, serviceKeyOf } from '../../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import type { EndpointSlice, Pod, Service } from '../../../../protocol/objects.ts';
import type { StoredObjects } from '../stored-objects.ts';
import type { LivenessProperty } from './liveness-property.ts';

export const servicesWhole: LivenessProperty = {
  name: 'in the end every ready pod is in the endpoints of its Services',
  checks: 'all Services with a selector',
  missing: (objects, isHindered = () => false) => {
    const addresses = readyAddresses(objects);
    for (const [key, service] of objects.of<Service>('services')) {
      if (service.spec.selector === undefined || service.spec.type === 'ExternalName') continue;
      if (isHindered(service.metadata.uid)) continue;
      const missed = readyPods(service, objects).find(([, ip]) => !addresses.get(key)?.has(ip));
      if (missed) return `Service ${key} does not route to pod ${missed[0]}`;
    }
    return undefined;
  },
};

/** Returns the addresses that receive requests, by Service. */
function readyAddresses(objects: StoredObjects): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  for (const slice of objects.of<EndpointSlice>('endpointslices.discovery.k8s.io').values()) {
    const key = serviceKeyOf(slice) ?? '';
    const addresses = found.get(key) ?? new Set<string>();
    found.set(key, addresses);
    for (const endpoint of slice.endpoints ?? []) {
      if (isEndpointReady(endpoint)) for (const address of endpoint.addresses) addresses.add(address);
    }
  }
  return found;
}

/** Returns the names and addresses of the ready pods of a Service. */
function readyPods({ metadata, spec }: Service, objects: StoredObjects): [string, string][] {
  const selector = Object.entries(spec.selector ?? {});
  const found: [string, string][] = [];
  for (const [key, pod] of objects.of<Pod>('pods')) {
    const { status } = pod;
    const its = pod.metadata;
    if (its.namespace !== metadata.namespace || its.deletionTimestamp !== undefined) continue;
    if (selector.some(([name, value]) => its.labels?.[name] !== value)) continue;
    if (isReady(pod) && status?.podIP !== undefined) found.push([key, status.podIP]);
  }
  return found;
}
