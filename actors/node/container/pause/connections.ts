/** The state of a pause container, and the TCP connections that its kernel accepts, also while a program hangs, and ends. */

import type { Self } from '../../../../protocol/actor.ts';
import type { PauseInput, ProcessStart, VolumesRead, VolumeWrite } from '../../../../protocol/messages/container.ts';
import type {
  ConnectionsEnded,
  ConnectionTrack,
  HostPort,
  Packet,
  PacketDirection,
  PacketForward,
  PortListen,
  TcpConnection,
} from '../../../../protocol/messages/network.ts';
import type { VolumeFiles } from '../../../../protocol/messages/volume-files.ts';
import { replyTo } from '../../network/packet.ts';

/** The state of a pause container. */
export interface PauseContainerState extends VolumeFiles {
  input: PauseInput;
  /** The addresses of listening containers, by the key of the port, and their IDs by address. */
  listeners: Map<number, string>;
  processes: Map<string, string>;
  /** The IDs of the containers that keep track of their connections, by address. */
  tracking?: Map<string, string>;
  /** The clients with open connections to the pod's programs, if there were any. */
  clients: ConnectedClients | undefined;
  /** The node's forwarded ports by the pod's port. Most pods have none. */
  hostPorts: Map<number, readonly HostPort[]> | undefined;
  /** The ports on which programs read bytes, or listen at only one address. Most pods have none. */
  sockets?: Map<number, Pick<PortListen['body'], 'protocol' | 'ip'>>;
  /** In a mesh: the port that gets the pod's connections, and the address of the proxy. */
  redirect?: { readonly port: number; readonly proxy: string };
  startedAt: number;
  /** Its process is dead, and only the pod's network and volumes are left. */
  isKilled?: true;
  /** The runtime's request for the start, until it gets a reply. */
  question: ProcessStart | undefined;
}

export type PauseContainerSelf = Self<PauseContainerState, VolumesRead | VolumeWrite>;

/** The clients of programs, by the addresses of their containers: each client with its last connection. */
export type ConnectedClients = Map<string, { process: string; clients: Map<string, KnownConnection> }>;

/** That of a stream has the direction in which its end is told. */
type KnownConnection = TcpConnection & { readonly direction?: PacketDirection };

/**
 * Accepts a connection to a program that listens. The answer goes straight back on the way that the packet took. Its way
 * begins at the container, so that what a fault does to the packets of the container, it does to the handshake too.
 */
export function acceptConnection(self: PauseContainerSelf, packet: Packet, port = packet.dst.port): void {
  const { state } = self;
  const server = state.listeners.get(port);
  if (server === undefined) return;
  const process = state.processes.get(server) ?? '';
  const way = [...(packet.way ?? []), self.address];
  const clients = clientsOf(self, server, process);
  const last = clients.get(packet.origin);
  const isSameWay = last?.way.length === way.length && last.way.every((hop, i) => hop === way[i]);
  let connection = isSameWay ? last : { server, process, way, wayBack: way.toReversed() };
  if (!isSameWay && state.tracking?.get(server) === process) connection = { ...connection, isTracked: true };
  if (!isSameWay) clients.set(packet.origin, connection);
  const accepted = replyTo(packet, { kind: 'accepted', bytes: 0, connection });
  self.send<PacketForward>(packet.origin, 'packet.forward', accepted, {
    via: [server, ...connection.wayBack],
    resends: 'opening',
  });
}

/** Answers the handshake of a probe. Its connection ends with its one request, so it is not kept. */
export function acceptProbe(self: PauseContainerSelf, packet: Packet, server: string): void {
  const { input, processes } = self.state;
  const way = [input.network, self.address];
  const connection = { server, process: processes.get(server) ?? '', way, wayBack: way.toReversed() };
  const accepted = replyTo(packet, { kind: 'accepted', bytes: 0, connection });
  self.send<PacketForward>(packet.origin, 'packet.forward', accepted, { via: [server, ...connection.wayBack] });
}

/** Hands a new connection to a program that reads bytes. Its container accepts it, before it sends any. */
export function passConnection(self: PauseContainerSelf, packet: Packet, server: string): void {
  const { payload, origin } = packet;
  const process = self.state.processes.get(server) ?? '';
  const way = [...(packet.way ?? []), self.address];
  const connection = { server, process, way, wayBack: way.toReversed(), isTracked: true, isRaw: true } as const;
  const isOfStream = payload.kind === 'open' && payload.streamOf !== undefined;
  const known = isOfStream ? { ...connection, direction: { origin, isToServer: false } } : connection;
  clientsOf(self, socketsOf(server), process).set(origin, known);
  const open = payload.kind === 'open' ? payload : ({ kind: 'open', bytes: 0, isRaw: true } as const);
  self.send<PacketForward>(server, 'packet.forward', { ...packet, connection, payload: open });
}

/** Remembers a server of a container's streams. It is told like a client, if the container is killed. */
export function trackConnection(self: PauseContainerSelf, { from, body }: ConnectionTrack): void {
  const { process, connection } = body;
  const direction = { origin: from, isToServer: true };
  clientsOf(self, socketsOf(from), process).set(connection.server, {
    ...connection,
    wayBack: connection.way,
    direction,
  });
}

/** Returns the name under which the clients of a container's sockets are kept. It ends these itself, unless it has died. */
export function socketsOf(container: string): string {
  return `${container} sockets`;
}

function clientsOf({ state }: PauseContainerSelf, container: string, process: string): Map<string, KnownConnection> {
  state.clients ??= new Map();
  const known = state.clients.get(container);
  if (known?.process === process) return known.clients;
  const clients = new Map<string, KnownConnection>();
  state.clients.set(container, { process, clients });
  return clients;
}

/** Tells the clients of a program that it has closed its connections: all, or only those without a request. */
export function endConnections(
  self: PauseContainerSelf,
  container: string,
  isIdleOnly: boolean,
  resets?: readonly string[],
): void {
  const known = self.state.clients?.get(container);
  if (known === undefined) return;
  const { process, clients } = known;
  for (const [client, { wayBack, direction }] of clients) {
    self.send<ConnectionsEnded>(
      client,
      'connections.ended',
      { process, isIdleOnly, ...(direction && { direction }), ...(resets && { resets }) },
      { via: wayBack, resends: 'data' },
    );
  }
  if (!isIdleOnly) self.state.clients?.delete(container);
}
