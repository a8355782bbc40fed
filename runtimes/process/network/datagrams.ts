/** The UDP ports of a program. The container has sockets for each peer of a port, which the program does not see. */

import type { Socket, SocketError } from '../../../actors/programs/program.ts';
import type { KernelProcess, UdpPeer } from '../process-state.ts';
import type { Frame } from './frames.ts';

/** Where Linux begins to pick the ports of clients (net.ipv4.ip_local_port_range). */
const firstClientPort = 32_768;
/** For this long, a datagram to a fixed port counts as a reply. Later its process may be another, with other sockets. */
const replyMs = 2000;
const peersMax = 1000;

/** Sends a datagram. A reply takes the way back, on which a Service's address is restored and policies let it pass. */
export function sendDatagram(process: KernelProcess, localPort: number, address: string, text: string): void {
  const [host = '', port = 0] = address.split(':');
  const peer = peerOf(process, localPort, address);
  const isReply = Number(port) >= firstClientPort || process.monotonic() - peer.heardMs <= replyMs;
  if (isReply && peer.incoming !== undefined) process.send(peer.incoming, text);
  else {
    peer.outgoing ??= process.connect({ protocol: 'udp', host, port: Number(port), localPort }, undefined);
    process.send(peer.outgoing, text);
  }
}

/** Returns the frame for a datagram that has arrived. */
export function datagramFrame(process: KernelProcess, socket: Socket, body: string): Frame {
  const head = addressOf(socket);
  const peer = peerOf(process, socket.port, head);
  if (socket.id !== peer.outgoing?.id) {
    peer.incoming = socket;
    peer.heardMs = process.monotonic();
  }
  return { kind: 'datagram', id: socket.port, head, body };
}

/** Forgets a socket that has failed. If the peer's port is closed, a frame without a body says so. */
export function refusalFrames(process: KernelProcess, socket: Socket, error: SocketError | undefined): Frame[] {
  const head = addressOf(socket);
  const peer = peerOf(process, socket.port, head);
  for (const way of ['incoming', 'outgoing'] as const) if (peer[way]?.id === socket.id) peer[way] = undefined;
  return error === 'refused' || error === 'reset' ? [{ kind: 'datagram', id: socket.port, head }] : [];
}

/** Closes a port and its sockets. */
export function closeUdpPort(process: KernelProcess, port: number): void {
  process.stopListening(port, 'udp');
  for (const key of process.state.udpPeers?.keys() ?? []) if (key.startsWith(`${port} `)) forget(process, key);
}

function addressOf({ peerIp, peerPort }: Socket): string {
  return `${peerIp}:${peerPort}`;
}

/** Returns a peer, and keeps it as the one that was used last. */
function peerOf(process: KernelProcess, port: number, address: string): UdpPeer {
  process.state.udpPeers ??= new Map();
  const peers = process.state.udpPeers;
  const key = `${port} ${address}`;
  const peer = peers.get(key) ?? { heardMs: 0 };
  peers.delete(key);
  peers.set(key, peer);
  const [oldest = ''] = peers.keys();
  if (peers.size > peersMax) forget(process, oldest);
  return peer;
}

function forget(process: KernelProcess, key: string): void {
  const { incoming, outgoing } = process.state.udpPeers?.get(key) ?? {};
  for (const socket of [incoming, outgoing]) if (socket !== undefined) process.close(socket);
  process.state.udpPeers?.delete(key);
}
