/** The endpoints that a Service should have, made from its pods and grouped by their ports. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { memoizeItems } from '../../../../protocol/memoize.ts';
import type { Endpoint, EndpointPort, Node, Pod, Service } from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';
import { targetPortOf } from '../endpoint/target-port.ts';
import { isEnded } from '../pods/pod-state.ts';
import { addEndpoint, type EndpointSet, portsKey } from './endpoint-set.ts';

/** The family of the addresses in a slice. */
export type AddressType = 'IPv4' | 'IPv6';

/** The endpoints with the same ports. They share slices. */
export interface PortGroup {
  readonly ports: EndpointPort[];
  readonly endpoints: EndpointSet;
}

/** The endpoints of a Service, by the key of their ports, and why pods were skipped. */
export interface DesiredEndpoints {
  readonly groups: Map<string, PortGroup>;
  readonly skipped: readonly string[];
}

export const zoneLabel = 'topology.kubernetes.io/zone';

/** Returns the address types that a Service has slices for. */
export function addressTypesOf({ spec: { ipFamilies = [], clusterIP = '' } }: Service): AddressType[] {
  const families = ipFamilies.filter((family) => family === 'IPv4' || family === 'IPv6');
  if (families.length > 0) return families;
  if (clusterIP === '' || clusterIP === 'None') return ['IPv4', 'IPv6'];
  return [clusterIP.includes(':') ? 'IPv6' : 'IPv4'];
}

/** Returns the endpoints for pods with an address. Pods that stop are among them, and pods that have ended are not. */
export function desiredEndpoints(
  service: Service,
  pods: readonly Pod[],
  nodes: Store<Node>,
  type: AddressType,
): DesiredEndpoints {
  const groups = new Map<string, PortGroup>();
  const skipped: string[] = [];
  for (const member of membersOf(service, pods)) {
    if (member === undefined) continue;
    const { pod, nodeName, key, ports } = member;
    const group = groups.getOrInsertComputed(key, () => ({ ports, endpoints: new Map() }));
    const node = nodes.objects.get(nodeName);
    // A pod can outlive its Node object. The sync is tried again until the pod is gone too.
    if (node === undefined && service.spec.publishNotReadyAddresses !== true) {
      const { namespace, name } = service.metadata;
      skipped.push(`skipping Pod ${pod.metadata.name} for Service ${namespace}/${name}: Node ${nodeName} Not Found`);
      continue;
    }
    const endpoint = endpointOf(service, member, node, type);
    if (endpoint !== undefined) addEndpoint(group.endpoints, endpoint);
  }
  return { groups, skipped };
}

/** A pod with an address behind a Service. */
interface Member {
  readonly pod: Pod;
  readonly nodeName: string;
  readonly ports: EndpointPort[];
  /** The key of its ports. */
  readonly key: string;
  /** What was last made of it. */
  last: { type: AddressType; node: Node | undefined; endpoint: Endpoint | undefined } | undefined;
}

const membersOf = memoizeItems((service: Service, pod: Pod): Member | undefined => {
  if (isEnded(pod) || !pod.status?.podIP) return undefined;
  const ports = portsOf(service, pod);
  return { pod, nodeName: pod.spec.nodeName ?? '', ports, key: portsKey(ports), last: undefined };
});

/** Returns the ports of a pod behind a Service. A headless Service can have none. */
function portsOf({ spec }: Service, pod: Pod): EndpointPort[] {
  const ports: EndpointPort[] = [];
  for (const servicePort of spec.ports ?? []) {
    const port = targetPortOf(pod, servicePort);
    if (port === undefined) continue;
    const { name = '', protocol = 'TCP', appProtocol } = servicePort;
    ports.push({ name, port, protocol, ...(appProtocol !== undefined && { appProtocol }) });
  }
  return ports;
}

/** Returns the endpoint for a pod, unless it has no address of this type. Most are the same as at the last sync. */
function endpointOf(service: Service, member: Member, node: Node | undefined, type: AddressType): Endpoint | undefined {
  const { pod, last } = member;
  if (last?.type === type && last.node === node) return last.endpoint;
  const addresses = addressesOf(pod, type);
  const zone = node?.metadata.labels?.[zoneLabel];
  const made = addresses.length === 0 ? undefined : makeEndpoint(service, pod, zone, addresses);
  // The slice has the last one, and an object is quickly compared with itself.
  const endpoint = deepEqual(made, last?.endpoint) ? last?.endpoint : made;
  member.last = { type, node, endpoint };
  return endpoint;
}

function addressesOf({ status }: Pod, type: AddressType): string[] {
  const ips = status?.podIPs?.map(({ ip }) => ip) ?? [status?.podIP];
  return ips.filter((ip) => ip !== undefined && ip.includes(':') === (type === 'IPv6')) as string[];
}

function makeEndpoint(service: Service, pod: Pod, zone: string | undefined, addresses: string[]): Endpoint {
  const { namespace, name, uid, deletionTimestamp } = pod.metadata;
  const { nodeName, hostname, subdomain } = pod.spec;
  const serving = isReady(pod);
  const terminating = deletionTimestamp !== undefined;
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
  return {
    addresses,
    conditions: { ready, serving, terminating },
    ...(hostname && subdomain === service.metadata.name && { hostname }),
    targetRef: { kind: 'Pod', ...(namespace !== undefined && { namespace }), name, ...(uid !== undefined && { uid }) },
    ...(nodeName && { nodeName }),
    ...(zone && { zone }),
  };
}
