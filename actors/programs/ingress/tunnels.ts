/** The connections on which a proxy passes bytes: after an upgrade, such as a WebSocket, and for a slow body. */

import type { Packet } from '../../../protocol/messages/network.ts';
import type { Socket } from '../program.ts';
import type { PassedRequest, ProxyProcess, Tunnel } from './proxy-process.ts';

/** Joins the client of a request to the pod that has accepted the proxy's connection. */
export function openTunnel(process: ProxyProcess, passed: PassedRequest, accepted: Packet, isUpgrade: boolean): void {
  const { asked, policy, sinceMs } = passed;
  if (isUpgrade && process.state.known.lacksUpgrades) process.notSimulated('whether the proxy allows an upgrade');
  const tunnel: Tunnel = {
    sockets: [],
    // nginx applies its read timeout between any two reads. Envoy's timeout of a route is for the whole response.
    idleMs: policy.tryTimeoutMs,
    endsAtMs: isUpgrade ? Number.POSITIVE_INFINITY : sinceMs + policy.requestTimeoutMs,
    usedMs: process.monotonic(),
  };
  tunnel.sockets.push(...process.takeOverConnections(asked, accepted, tunnel));
  checkTunnel(process, tunnel);
}

/** Passes bytes to the other side. */
export function passBytes(process: ProxyProcess, from: Socket, text: string, tunnel: Tunnel): void {
  tunnel.usedMs = process.monotonic();
  for (const socket of tunnel.sockets) if (socket.id !== from.id) process.send(socket, text);
}

/** Closes both sides. */
export function closeTunnel(process: ProxyProcess, tunnel: Tunnel): void {
  for (const socket of tunnel.sockets.splice(0)) process.close(socket);
}

/** Closes a tunnel whose time is over, or else sets its timer. */
export function checkTunnel(process: ProxyProcess, tunnel: Tunnel): void {
  const atMs = Math.min(tunnel.usedMs + tunnel.idleMs, tunnel.endsAtMs);
  // A timer can fire a little early.
  if (atMs <= process.monotonic() + 1) closeTunnel(process, tunnel);
  else if (Number.isFinite(atMs) && tunnel.sockets.length > 0) process.setTimerAt(atMs, tunnel);
}
