/** The routing of packets in a pod's network namespace, to one of its containers or out to the node. */

import type { Packet } from '../../../../protocol/messages/network.ts';
import { portKey } from '../../network/host-ports.ts';
import { isLoopback, isToServer } from '../../network/packet.ts';

/** The part of a pod's network settings that its routing needs. */
export interface PodNetwork {
  readonly ip: string;
  readonly hostNetwork: boolean;
}

/** The packet leaves the pod. */
export const leavesPod = 'out';
/** The packet is for the pod, but nobody listens on its port. */
export const connectionRefused = 'refused';

/** Returns `out`, `refused`, or the address of the receiver. A reply goes to the actor that opened its connection. */
export function routePacket(pod: PodNetwork, listeners: ReadonlyMap<number, string>, packet: Packet): string {
  if (packet.dst.ip !== pod.ip && !isLoopback(packet.dst.ip)) return leavesPod;
  // A packet that was translated by the node's network must be translated back there.
  if (!isToServer(packet)) return packet.originalDst === undefined ? packet.origin : leavesPod;
  // All pods on the host network share the node's addresses, including loopback.
  const { port } = packet.dst;
  const udp = packet.payload.kind === 'datagram' ? listeners.get(portKey(port, true)) : undefined;
  return udp ?? listeners.get(port) ?? (pod.hostNetwork ? leavesPod : connectionRefused);
}

/** Returns whether a packet opens a TCP connection into the pod with this address, or out of it. */
export function crossesPod(pod: PodNetwork, address: string, { payload, origin, dst }: Packet): boolean {
  if (payload.kind !== 'open' || payload.lookup !== undefined || isLoopback(dst.ip)) return false;
  return origin.startsWith(`${address}.`) !== (dst.ip === pod.ip);
}
