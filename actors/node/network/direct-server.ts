/** The ports of servers that run in no pod: the API server, the kubelet and kube-proxy. A node's network hands them packets. */

import type { Self } from '../../../protocol/actor.ts';
import type { PacketForward, Payload } from '../../../protocol/messages/network.ts';
import { answerTo, passPacket, replyTo } from './packet.ts';

export const kubeletPort = 10_250;
/** As kube-proxy --healthz-bind-address. */
export const kubeProxyPort = 10_256;

/** Accepts a connection. Returns false for a packet that opens none. */
export function acceptDirectly(self: Self, { body }: PacketForward): boolean {
  if (body.payload.kind !== 'open') return false;
  const { way = [] } = body;
  const connection = { server: self.address, process: '', way, wayBack: way.toReversed() };
  const accepted = replyTo(body, { kind: 'accepted', bytes: 0, connection });
  self.send<PacketForward>(body.origin, 'packet.forward', accepted, { via: connection.wayBack, resends: 'opening' });
  return true;
}

/** Answers a packet: on its connection, or else through the network that has brought it. */
export function answerDirectly(self: Self, { from, body }: PacketForward, payload: Payload): void {
  const via = body.connection?.wayBack;
  if (via === undefined) passPacket(self, from.replace(/kubelet$/, 'network'), replyTo(body, payload));
  else self.send<PacketForward>(body.origin, 'packet.forward', answerTo(body, payload), { via, resends: 'data' });
}
