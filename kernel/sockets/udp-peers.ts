/** Between a UDP port, which has any number of peers, and the links of its host, which have one each. */

import type { SocketAddress } from '../../protocol/messages/network.ts';
import type { SocketLink } from './network-host.ts';
import { firstFreePort } from './ports.ts';
import type { Network, UdpPeer } from './sockets.ts';

/** For this long, a datagram to a fixed port counts as a reply. Later its process may be another, with other sockets. */
const replyMs = 2000;
const peersMax = 1000;

/** Sends a datagram. A reply takes the way back, on which a Service's address is restored and policies let it pass. */
export function sendToPeer(network: Network, localPort: number, to: SocketAddress, text: string): void {
  const { host } = network;
  const peer = peerOf(network, localPort, to.ip, to.port);
  const isReply = to.port >= firstFreePort || host.monotonic() - peer.heardMs <= replyMs;
  if (isReply && peer.incoming !== undefined) host.sendDatagram(peer.incoming, text);
  else {
    peer.outgoing ??= host.connect('udp', to, localPort);
    host.sendDatagram(peer.outgoing, text);
  }
}

/** Notes the link on which a datagram has arrived. */
export function noteDatagram(network: Network, link: SocketLink): void {
  const peer = peerOf(network, link.port, link.peerIp, link.peerPort);
  if (link.id === peer.outgoing?.id) return;
  peer.incoming = link;
  peer.heardMs = network.host.monotonic();
}

/** Forgets a link that has failed. */
export function forgetLink(network: Network, link: SocketLink): void {
  const peer = peerOf(network, link.port, link.peerIp, link.peerPort);
  for (const way of ['incoming', 'outgoing'] as const) if (peer[way]?.id === link.id) peer[way] = undefined;
}

/** Closes the links of a port. */
export function forgetPeers(network: Network, port: number): void {
  for (const key of network.state.udpPeers.keys()) if (key.startsWith(`${port} `)) forget(network, key);
}

/** Returns a peer, and keeps it as the one that was used last. */
function peerOf(network: Network, port: number, peerIp: string, peerPort: number): UdpPeer {
  const peers = network.state.udpPeers;
  const key = `${port} ${peerIp}:${peerPort}`;
  const peer = peers.get(key) ?? { heardMs: 0 };
  peers.delete(key);
  peers.set(key, peer);
  const [oldest = ''] = peers.keys();
  if (peers.size > peersMax) forget(network, oldest);
  return peer;
}

function forget({ host, state }: Network, key: string): void {
  const { incoming, outgoing } = state.udpPeers.get(key) ?? {};
  for (const link of [incoming, outgoing]) if (link !== undefined) host.close(link);
  state.udpPeers.delete(key);
}
