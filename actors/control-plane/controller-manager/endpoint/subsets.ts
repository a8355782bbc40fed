/** The subsets of an Endpoints object: addresses grouped by their ports, in a canonical order. */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { memoizeItems } from '../../../../protocol/memoize.ts';
import type { EndpointAddress, EndpointSubset, Pod, Service, ServicePort } from '../../../../protocol/objects.ts';
import { isEnded } from '../pods/pod-state.ts';
import { targetPortOf } from './target-port.ts';

/** A port of an Endpoints object. */
type Port = NonNullable<EndpointSubset['ports']>[number];

/** A pod with an address that belongs to the Service. */
interface Member {
  readonly pod: Pod;
  readonly address: EndpointAddress;
  readonly isReady: boolean;
}

/** Makes the subsets of a Service from the pods that it selects. */
export function subsetsOf(service: Service, pods: readonly Pod[]): EndpointSubset[] {
  const members = membersOf(service, pods)
    .filter((member) => member !== undefined)
    .sort(byAddress);
  const { ports = [], clusterIP } = service.spec;
  // A headless Service can have no ports.
  if (ports.length === 0) return clusterIP === 'None' && members.length > 0 ? [subset(members, [])] : [];
  if (ports.some(({ targetPort }) => typeof targetPort === 'string')) return repack(portGroups(members, ports));
  // Without named ports, all pods serve the same ones as the first.
  return repack(portGroups(members.slice(0, 1), ports).map(({ port, places }) => ({ port, members, places })));
}

/** Returns whether a pod is listed. A terminating pod is listed only with `withUnready`, and an ended one never. */
function isShown(pod: Pod, withUnready: boolean): boolean {
  if (isEnded(pod) || !pod.status?.podIP) return false;
  return withUnready || pod.metadata.deletionTimestamp === undefined;
}

/** Returns the address of a pod in the Service's first family, or an empty text if it has none. */
function addressFor({ spec }: Service, { status }: Pod): string {
  const isWanted = (ip: string) =>
    spec.ipFamilies === undefined || ip.includes(':') === (spec.ipFamilies[0] === 'IPv6');
  const { podIP = '', podIPs = [] } = status ?? {};
  return isWanted(podIP) ? podIP : (podIPs.find(({ ip = '' }) => isWanted(ip))?.ip ?? '');
}

/** Makes the member for each pod that is listed. Most pods of a Service are the same as at its last sync. */
const membersOf = memoizeItems((service: Service, pod: Pod): Member | undefined => {
  if (!isShown(pod, service.spec.publishNotReadyAddresses === true) || addressFor(service, pod) === '')
    return undefined;
  const { namespace, name, uid } = pod.metadata;
  const { nodeName, hostname, subdomain } = pod.spec;
  const isNamed = Boolean(hostname) && subdomain === service.metadata.name;
  const address: EndpointAddress = {
    ip: addressFor(service, pod),
    ...(isNamed && hostname !== undefined && { hostname }),
    ...(nodeName !== undefined && { nodeName }),
    targetRef: { kind: 'Pod', ...(namespace !== undefined && { namespace }), name, ...(uid !== undefined && { uid }) },
  };
  return { pod, address, isReady: service.spec.publishNotReadyAddresses === true || isReady(pod) };
});

function byAddress(a: Member, b: Member): number {
  if (a.address.ip !== b.address.ip) return a.address.ip < b.address.ip ? -1 : 1;
  return (a.pod.metadata.uid ?? '') < (b.pod.metadata.uid ?? '') ? -1 : 1;
}

/** The members that serve a port, with their indexes in the sorted list. */
interface PortGroup {
  readonly port: Port;
  readonly members: Member[];
  readonly places: number[];
}

function portGroups(members: readonly Member[], ports: readonly ServicePort[]): PortGroup[] {
  const groups = new Map<string, PortGroup>();
  members.forEach((member, place) => {
    for (const servicePort of ports) {
      const number = targetPortOf(member.pod, servicePort);
      if (number === undefined) continue;
      const key = `${servicePort.name ?? ''} ${servicePort.protocol ?? 'TCP'} ${number} ${servicePort.appProtocol ?? ''}`;
      const group = groups.get(key) ?? { port: portOf(servicePort, number), members: [], places: [] };
      groups.set(key, group);
      group.members.push(member);
      group.places.push(place);
    }
  });
  return [...groups.values()];
}

function portOf({ name, protocol, appProtocol }: ServicePort, port: number): Port {
  return {
    ...(name !== undefined && name !== '' && { name }),
    port,
    protocol: protocol ?? 'TCP',
    ...(appProtocol !== undefined && { appProtocol }),
  };
}

/** Groups the ports that the same pods serve into one subset (`RepackSubsets`). */
function repack(groups: readonly PortGroup[]): EndpointSubset[] {
  const packed = new Map<string, { members: readonly Member[]; ports: Port[] }>();
  for (const { port, members, places } of groups) {
    const key = places.join();
    const same = packed.get(key);
    if (same === undefined) packed.set(key, { members, ports: [port] });
    else same.ports.push(port);
  }
  const subsets = [...packed.values()].map(({ members, ports }) => subset(members, ports.sort(byPort)));
  return subsets.sort(bySubset);
}

function byPort(a: Port, b: Port): number {
  const x = a.name ?? '';
  const y = b.name ?? '';
  if (x !== y) return x < y ? -1 : 1;
  if (a.port !== b.port) return a.port - b.port;
  return (a.protocol ?? '') < (b.protocol ?? '') ? -1 : 1;
}

function bySubset(a: EndpointSubset, b: EndpointSubset): number {
  const x = a.ports?.[0];
  const y = b.ports?.[0];
  return x === undefined || y === undefined ? 0 : byPort(x, y);
}

function subset(members: readonly Member[], ports: readonly Port[]): EndpointSubset {
  const addresses: EndpointAddress[] = [];
  const notReadyAddresses: EndpointAddress[] = [];
  for (const member of members) (member.isReady ? addresses : notReadyAddresses).push(member.address);
  return {
    ...(addresses.length > 0 && { addresses }),
    ...(notReadyAddresses.length > 0 && { notReadyAddresses }),
    ...(ports.length > 0 && { ports: [...ports] }),
  };
}
