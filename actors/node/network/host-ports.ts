/** The names of ports in the tables of a pod and of its node. */

import type { HostPort, Packet } from '../../../protocol/messages/network.ts';
import type { NetworkState } from './state.ts';

/** Returns the key of a port in a pod. TCP and UDP each have their own ports. */
export function portKey(port: number, isUdp: boolean): number {
  return isUdp ? -port : port;
}

/** Returns the key of a port of the node. */
export function hostPortKey(port: number, protocol = 'TCP', ip = ''): HostPort {
  const address = ip === '0.0.0.0' ? '' : ip;
  return protocol === 'TCP' && address === '' ? port : `${address}:${port}/${protocol}`;
}

/** Returns the pod that has the node's port to which a packet goes, and its own port. */
export function findHostPort(
  { hostPorts, attachments }: NetworkState,
  { dst, protocol }: Pick<Packet, 'dst' | 'protocol'>,
) {
  const exact =
    hostPorts.get(hostPortKey(dst.port, protocol, dst.ip)) ?? hostPorts.get(hostPortKey(dst.port, protocol));
  const found = exact ?? hostPorts.get(dst.port);
  const pod = found && attachments.get(found.sandboxId);
  // A described server on the host network has its ports for all protocols.
  return found && pod && (exact !== undefined || pod.hostNetwork) ? { pod, port: found.port } : undefined;
}
