/** The way to the servers that run in no pod: the API servers, and the kubelet of this node. */

import type { Packet } from '../../../protocol/messages/network.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { kubeletPort } from './direct-server.ts';
import type { NetworkSelf } from './state.ts';

/** Returns the address of the API server or kubelet that a packet goes to; undefined for any other packet. */
export function directServerOf({ address, state }: NetworkSelf, { dst, protocol }: Packet): string | undefined {
  if (protocol !== 'TCP') return undefined;
  if (dst.port === kubeletPort && dst.ip === state.input.nodeIP) return address.replace(/network$/, 'kubelet');
  const { endpoints } = state.services.ports.get('default/kubernetes:https')?.rule ?? {};
  if (endpoints?.[0]?.port !== dst.port || !endpoints.some(({ ip }) => ip === dst.ip)) return undefined;
  // Without `--advertise-address`, the address of a server has its number.
  const number = Number(/^172\.31\.0\.(\d\d)$/.exec(dst.ip)?.[1] ?? 10) - 10;
  return childAddress(state.input.apiserver, String(number));
}
