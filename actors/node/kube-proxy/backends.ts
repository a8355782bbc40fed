/** The endpoints behind a Service port, from all EndpointSlices of the Service, and those that a node uses. */

import {
  isEndpointReady,
  isServingWhileTerminating,
} from '../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { hasSameItems } from '../../../protocol/memoize.ts';
import type { SocketAddress } from '../../../protocol/messages/network.ts';
import type { Endpoint, EndpointSlice, ServicePort } from '../../../protocol/objects.ts';

/** A node and its zone. */
export interface NodePlace {
  readonly node: string;
  /** Empty if the node has none. */
  readonly zone: string;
}

/** An endpoint with the port that traffic goes to. */
interface Backend {
  readonly socket: SocketAddress;
  readonly endpoint: Endpoint;
}

/** The backends of a Service port. They are the same for all nodes. */
export interface PortBackends {
  readonly ready: readonly Backend[];
  readonly terminating: readonly Backend[];
  /** The addresses for nodes that need not prefer any: of ready backends, or else of terminating ones. */
  readonly sockets: readonly SocketAddress[];
  /** The addresses of all that serve, also of those that get no new clients. */
  readonly serving: readonly SocketAddress[];
  /** Whether all ready backends have hints for zones or nodes. */
  readonly hasZoneHints: boolean;
  readonly hasNodeHints: boolean;
}

const noBackends: PortBackends = {
  ready: [],
  terminating: [],
  sockets: [],
  serving: [],
  hasZoneHints: false,
  hasNodeHints: false,
};

/** The backends by port, for some slices. */
interface MergedSlices {
  readonly slices: readonly EndpointSlice[];
  readonly byPort: Map<string, PortBackends>;
}

/** The last result for the slices of each Service, by the first slice. All nodes of a cluster share it. */
const merged = new WeakMap<EndpointSlice, MergedSlices>();

/** Returns the backends of a Service port. Ports are matched by name and protocol. */
export function backendsOf(slices: readonly EndpointSlice[], port: ServicePort): PortBackends {
  const [first] = slices;
  if (first === undefined) return noBackends;
  let known = merged.get(first);
  if (known === undefined || !hasSameItems(known.slices, slices)) {
    known = { slices, byPort: new Map() };
    merged.set(first, known);
  }
  const key = `${port.name ?? ''}/${port.protocol ?? 'TCP'}`;
  return known.byPort.getOrInsertComputed(key, () => mergeBackends(slices, key));
}

function mergeBackends(slices: readonly EndpointSlice[], portKey: string): PortBackends {
  // An endpoint that moves between slices can be in both for a moment.
  const backends = new Map<string, Backend>();
  for (const { addressType, ports = [], endpoints = [] } of slices) {
    const found = ports.find(({ name = '', protocol = 'TCP' }) => `${name}/${protocol}` === portKey);
    if (addressType !== 'IPv4' || !found?.port) continue;
    for (const endpoint of endpoints) {
      const [ip] = endpoint.addresses;
      if (ip === undefined) continue;
      backends.set(`${ip}:${found.port}`, { socket: { ip, port: found.port }, endpoint });
    }
  }
  const all = [...backends.values()];
  const ready = all.filter(({ endpoint }) => isEndpointReady(endpoint));
  const terminating = all.filter(({ endpoint }) => !isEndpointReady(endpoint) && isServingWhileTerminating(endpoint));
  return {
    ready,
    terminating,
    sockets: socketsOf(ready.length > 0 ? ready : terminating),
    serving: socketsOf([...ready, ...terminating]),
    hasZoneHints: ready.length > 0 && ready.every(({ endpoint }) => (endpoint.hints?.forZones ?? []).length > 0),
    hasNodeHints: ready.length > 0 && ready.every(({ endpoint }) => (endpoint.hints?.forNodes ?? []).length > 0),
  };
}

/**
 * Returns the addresses that a node uses. It prefers ready backends with a hint for the node, then for its zone, then
 * all ready ones, then those that still serve while they terminate.
 */
export function clusterSockets(backends: PortBackends, { node, zone }: NodePlace): readonly SocketAddress[] {
  if (backends.hasNodeHints) {
    const own = backends.ready.filter(({ endpoint }) => endpoint.hints?.forNodes?.some(({ name }) => name === node));
    if (own.length > 0) return socketsOf(own);
  }
  if (backends.hasZoneHints) {
    const near = backends.ready.filter(({ endpoint }) => endpoint.hints?.forZones?.some(({ name }) => name === zone));
    if (near.length > 0) return socketsOf(near);
  }
  return backends.sockets;
}

/** Returns the addresses of the ready backends on a node, or else of those that still serve while they terminate. */
export function localSockets({ ready, terminating }: PortBackends, node: string): readonly SocketAddress[] {
  const isLocal = ({ endpoint }: Backend) => endpoint.nodeName === node;
  const local = ready.filter(isLocal);
  return socketsOf(local.length > 0 ? local : terminating.filter(isLocal));
}

function socketsOf(backends: readonly Backend[]): SocketAddress[] {
  return backends.map(({ socket }) => socket);
}
