/** Functions that derive packets from other packets. */

import type { Self } from '../../../protocol/actor.ts';
import type {
  Lookup,
  NameRefused,
  NameResolve,
  NameResolved,
  Packet,
  PacketForward,
  Payload,
} from '../../../protocol/messages/network.ts';

/** Returns whether an address is in 127.0.0.0/8. */
export function isLoopback(ip: string): boolean {
  return ip.startsWith('127.');
}

/** Returns whether a packet goes from a client to a server, and may open a connection. */
export function isToServer({ payload }: Packet): boolean {
  return payload.kind === 'request' || payload.kind === 'open' || payload.kind === 'datagram';
}

/** Returns whether a client has sent a packet: on its open connection, or to open one. */
export function isFromClient(packet: Packet): boolean {
  return packet.connection !== undefined || isToServer(packet);
}

/** Returns the look-up of a packet to a DNS server; undefined for all others. */
export function lookupOf({ payload }: Packet): Lookup | undefined {
  return payload.kind === 'open' ? payload.lookup : undefined;
}

/** Answers whoever has asked for a name. */
export function answerLookup(
  self: Self,
  lookup: Lookup,
  { type, body }: Pick<NameResolved | NameRefused, 'type' | 'body'>,
): void {
  self.reply(lookup as NameResolve, type, body);
}

/** Reports that nobody listens at the address of a DNS server. Returns false for other packets. */
export function refuseLookup(self: Self, packet: Packet): boolean {
  const lookup = lookupOf(packet);
  if (lookup === undefined) return false;
  answerLookup(self, lookup, { type: 'name.refused', body: { name: lookup.body.name, code: 'UNREACHABLE' } });
  return true;
}

/** The fields to change in a packet. Undefined fields stay as they are, except `client`. */
type PacketChange = { readonly [Field in keyof Packet]?: Packet[Field] | undefined };

/**
 * Returns a copy of a packet with other fields.
 *
 * Most messages of a busy cluster are packets. All fields are written out, so that all copies have one hidden class in
 * V8, which makes reading them fast.
 */
export function packetWith(packet: Packet, change: PacketChange): Packet {
  return {
    flow: packet.flow,
    protocol: packet.protocol,
    src: change.src ?? packet.src,
    dst: change.dst ?? packet.dst,
    origin: packet.origin,
    originalDst: change.originalDst ?? packet.originalDst,
    via: change.via ?? packet.via,
    originalSrc: change.originalSrc ?? packet.originalSrc,
    client: 'client' in change ? change.client : packet.client,
    hops: change.hops ?? packet.hops,
    way: change.way ?? packet.way,
    connection: packet.connection,
    payload: change.payload ?? packet.payload,
  };
}

/** Returns the reply to a packet. It keeps the fields that are needed to undo address translation. */
export function replyTo(packet: Packet, payload: Payload): Packet {
  return packetWith(packet, { src: packet.dst, dst: packet.src, client: undefined, hops: 0, payload });
}

/** Returns the answer to a request on an open connection. It comes from the address that the client has called. */
export function answerTo(request: Packet, payload: Payload): Packet {
  const { flow, protocol, src, dst, originalDst, origin, exchange = 0 } = request;
  return { flow, protocol, src: originalDst ?? dst, dst: src, origin, hops: 0, exchange, payload };
}

/** Sends a packet to the next hop. The opening of a connection notes its way, which the connection then takes. */
export function passPacket(self: Self, to: string, packet: Packet): void {
  const { kind } = packet.payload;
  // UDP sends nothing again.
  if (packet.protocol === 'UDP' || lookupOf(packet) !== undefined) {
    self.send<PacketForward>(to, 'packet.forward', packet);
    return;
  }
  const body = kind === 'open' ? packetWith(packet, { way: [...(packet.way ?? []), self.address] }) : packet;
  self.send<PacketForward>(to, 'packet.forward', body, { resends: isToServer(packet) ? 'opening' : 'data' });
}

/** Returns the reply of a host that does not accept a packet (`refused`), or of a router without a route for it. */
export function resetOf(packet: Packet, reason: 'refused' | 'unreachable'): Packet {
  return replyTo(packet, { kind: 'reset', reason });
}
