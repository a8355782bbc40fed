/** The packets of probes that the node's network would pass on unchanged, and so need not handle. */

import type { PacketForward } from '../../../protocol/messages/network.ts';
import { countEntries } from './conntrack.ts';
import { findHostPort } from './host-ports.ts';
import { isLoopback } from './packet.ts';
import { findService, nodePortKey } from './services.ts';
import type { NetworkState } from './state.ts';

/**
 * Probes are left out of the conntrack table while it has room for this many more connections. Those of 110 pods with
 * two probes a second would take 26,400 entries.
 */
const roomMin = 65_536;

/** Returns where a probe or its response goes next, or undefined if the network has to decide or to track it. */
export function nextHop(state: NetworkState, { body }: PacketForward): string | undefined {
  const { connections } = state;
  if (body.payload.kind !== 'request') {
    const isPlain = body.originalDst === undefined && body.dst.ip === state.input.nodeIP;
    return isPlain && !connections.unanswered.has(body.flow) ? body.origin : undefined;
  }
  if (connections.limits.entries - countEntries(connections) < roomMin) return undefined;
  if (state.input.config['max-hops'] <= 0 || findService(state.services, body) !== undefined) return undefined;
  const { ip, port } = body.dst;
  if (ip === state.input.nodeIP || isLoopback(ip)) {
    const pod = state.services.byNodePort.has(nodePortKey(port, 'TCP')) ? undefined : findHostPort(state, body)?.pod;
    return pod?.hostNetwork && pod.isUp ? pod.pause : undefined;
  }
  // NetworkPolicies always admit a pod's own node.
  const pod = state.pods.get(ip);
  return pod?.isUp ? pod.pause : undefined;
}
