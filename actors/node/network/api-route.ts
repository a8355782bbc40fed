/** The way to the servers that run in no pod: the API servers, and the kubelet and kube-proxy of this node. */

import type { Packet } from '../../../protocol/messages/network.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { kubeletPort, kubeProxyPort } from './direct-server.ts';
import { isLoopback } from './packet.ts';
import type { ServiceTable } from './services.ts';
import type { NetworkSelf } from './state.ts';

/** Returns the address of the server that a packet goes to; undefined for any other packet. */
export function directServerOf({ address, state }: NetworkSelf, { dst, protocol }: Packet): string | undefined {
  if (protocol !== 'TCP') return undefined;
  if (dst.port === kubeletPort && dst.ip === state.input.nodeIP) return address.replace(/network$/, 'kubelet');
  if ((dst.ip === state.input.nodeIP || isLoopback(dst.ip)) && isHealthPort(state.services, dst.port))
    return address.replace(/network$/, 'kube-proxy');
  const { endpoints } = state.services.ports.get('default/kubernetes:https')?.rule ?? {};
  if (endpoints?.[0]?.port !== dst.port || !endpoints.some(({ ip }) => ip === dst.ip)) return undefined;
  // Without `--advertise-address`, the address of a server has its number.
  const number = Number(/^172\.31\.0\.(\d\d)$/.exec(dst.ip)?.[1] ?? 10) - 10;
  return childAddress(state.input.apiserver, String(number));
}

function isHealthPort({ ports }: ServiceTable, port: number): boolean {
  if (port === kubeProxyPort) return true;
  for (const { rule } of ports.values()) if (rule.healthCheckNodePort === port) return true;
  return false;
}
