/** The tables of sockets in `/proc/net`, in which `netstat` and many health checks look for a port: proc_net(5). */

import type { SocketAddress } from '../../protocol/messages/network.ts';
import { sizeOfQueue } from './byte-queue.ts';
import { isIpv6 } from './ports.ts';
import type { InternetSocket, NetworkState, TcpSocket, UdpSocket } from './sockets.ts';

/** The states of Linux's TCP. */
const states = { established: 1, connecting: 2, hasEnded: 5, closed: 7, peerHasEnded: 8, listening: 10 } as const;

export function stateNumberOf({ stage, hasPeerEnded, isWriteShut }: TcpSocket): number {
  if (stage !== 'connected') return states[stage];
  return hasPeerEnded ? states.peerHasEnded : isWriteShut ? states.hasEnded : states.established;
}

/** Each returns the text of a file. */
export const socketTables: Readonly<Record<string, (state: NetworkState) => string>> = {
  tcp: (state) => formatTable(tcpSocketsOf(state), 'ipv4'),
  tcp6: (state) => formatTable(tcpSocketsOf(state), 'ipv6'),
  udp: (state) => formatTable(udpSocketsOf(state), 'ipv4'),
  udp6: (state) => formatTable(udpSocketsOf(state), 'ipv6'),
};

function tcpSocketsOf({ listeners, connections }: NetworkState): TcpSocket[] {
  return [...[...listeners.values()].flat(), ...connections.values().filter(({ stage }) => stage !== 'closed')];
}

function udpSocketsOf({ ports }: NetworkState): UdpSocket[] {
  return [...ports.udp.values()].flatMap((sockets) => [...sockets]);
}

function formatTable(sockets: readonly (TcpSocket | UdpSocket)[], family: InternetSocket['family']): string {
  const rows = sockets
    .filter((socket) => socket.family === family)
    .map((socket, i) => {
      const ends = [socket.local, socket.remote].map((address) => formatAddress(family, address)).join(' ');
      const state = socket.kind === 'tcp' ? stateNumberOf(socket) : socket.remote ? states.established : states.closed;
      const unread = socket.kind === 'tcp' ? socket.queue.length + sizeOfQueue(socket.received) : 0;
      const rest = `00:00000000 00000000     0        0 ${socket.number} 1 0000000000000000`;
      return `${`${i}`.padStart(4)}: ${ends} ${hex(state, 2)} 00000000:${hex(unread, 8)} ${rest}\n`;
    });
  return `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n${rows.join('')}`;
}

/** An address is written as words of 32 bits, each with its last byte first. */
function formatAddress(family: InternetSocket['family'], { ip, port }: SocketAddress = { ip: '::', port: 0 }): string {
  const bytes = isIpv6(ip) ? [0, 0, 0, Number(ip === '::1')] : ip.split('.').map(Number);
  const last = bytes.reverse().map((byte) => hex(byte, 2));
  const prefix = family === 'ipv4' ? '' : (isIpv6(ip) ? '' : 'FFFF0000').padStart(24, '0');
  return `${prefix}${last.join('')}:${hex(port, 4)}`;
}

function hex(number: number, digits: number): string {
  return number.toString(16).toUpperCase().padStart(digits, '0');
}
