/** The pause container's actor definition: the pod's ports, its packets and its volumes. */

import { defineActor } from '../../../../protocol/actor.ts';
import type {
  FoldersRead,
  PauseInput,
  PortRedirect,
  ProcessExited,
  ProcessInspect,
  ProcessInspected,
  ProcessStart,
  ProcessStarted,
  ProcessStatus,
  SignalDelivered,
  SignalSend,
  VolumeDamage,
  VolumesListed,
  VolumesRead,
  VolumeWrite,
} from '../../../../protocol/messages/container.ts';
import type {
  HostPort,
  HostPortClose,
  HostPortOpen,
  Packet,
  PacketForward,
  PortClose,
  PortListen,
  PortListening,
  PortRefused,
  PortsList,
  PortsListed,
} from '../../../../protocol/messages/network.ts';
import { isFolder, podVolumesFile } from '../../../../protocol/messages/volume-files.ts';
import {
  applyWrite,
  confirmWrite,
  copyVolumes,
  damageVolume,
  endSync,
  readVolumes,
} from '../../../../protocol/messages/volume-log.ts';
import { childAddress } from '../../../../protocol/subjects.ts';
import { hostPortKey, portKey } from '../../network/host-ports.ts';
import { isToServer, lookupOf, passPacket, refuseLookup, resetOf } from '../../network/packet.ts';
import { systemCall } from '../system-call.ts';
import {
  acceptConnection,
  acceptProbe,
  endConnections,
  type PauseContainerSelf,
  type PauseContainerState,
  passConnection,
  socketsOf,
  trackConnection,
} from './connections.ts';
import { machine } from './machine.ts';
import { connectionRefused, crossesPod, leavesPod, routePacket } from './route.ts';

/** The file with the boot in which the volumes in memory were made. */
const bootFile = 'boot';

/** The pause container of a pod: a detached child of the runtime, which it outlives. */
export const pause = defineActor({
  kind: 'pause',
  machine,
  initialState: (input: PauseInput): PauseContainerState => ({
    input,
    listeners: new Map(),
    processes: new Map(),
    clients: undefined,
    hostPorts: undefined,
    volumes: {},
    written: undefined,
    startedAt: 0,
    question: undefined,
  }),
  nextHop,
  implementations: {
    actions: {
      readVolumes: loadVolumes,
      storeStartRequest: ({ state }, event: ProcessStart) => {
        state.question = event;
      },
      replyStarted: (self) => {
        self.state.startedAt = self.now();
        if (self.state.question !== undefined) replyStarted(self, self.state.question);
        self.state.question = undefined;
      },
      repeatStarted: (self, event: ProcessStart) => replyStarted(self, event),
      replyInspected: (self, event: ProcessInspect) =>
        self.reply<ProcessInspected>(event, 'process.inspected', statusOf(self.state)),
      acknowledge: (self, event: SignalSend) => {
        const { sandboxId } = self.state.input;
        self.reply<SignalDelivered>(event, 'signal.delivered', { containerId: sandboxId });
      },
      reportKilled: (self) => {
        self.state.isKilled = true;
        self.send<ProcessExited>(self.state.input.runtime, 'process.exited', statusOf(self.state));
      },
      listen,
      closePorts,
      trackConnection,
      listPorts: (self, event: PortsList) => {
        const { listeners, sockets } = self.state;
        const ports = [...listeners.keys()].map(
          (key) => `${key < 0 ? 'udp' : 'tcp'} ${sockets?.get(key)?.ip ?? '0.0.0.0'}:${Math.abs(key)}`,
        );
        self.reply<PortsListed>(event, 'ports.listed', { ports });
      },
      redirect: (self, { body }: PortRedirect) => {
        self.state.redirect = { port: body.port, proxy: childAddress(podOf(self), 'container', body.container) };
      },
      routePacket: (self, event: PacketForward) => sendPacket(self, event.body),
      listVolumes: (self, event: VolumesRead) => {
        const { volumes, input } = self.state;
        if (event.body === undefined) self.reply<VolumesListed>(event, 'volumes.listed', copyVolumes(volumes));
        else self.request<FoldersRead>(input.runtime, 'folders.read', event.body, { ...systemCall, note: event });
      },
      addFolders: (self, { body, note }) => {
        self.reply<VolumesListed>(note, 'volumes.listed', {
          ...copyVolumes(self.state.volumes),
          ...body,
        });
      },
      writeVolume,
      damageVolume: (self, event: VolumeDamage) => damageVolume(self.state, self, podVolumesFile, event),
      confirmSync: (self, { type, note }) => endSync(self.state, self, podVolumesFile, note, type === 'disk.failed'),
    },
    guards: {
      isForMe: ({ state }, event: ProcessStart | SignalSend) => event.body.containerId === state.input.sandboxId,
    },
    delays: {
      setup: ({ state }) => state.input.setupMs,
      teardown: ({ state }) => state.input.teardownMs ?? 0,
    },
  },
});

function replyStarted(self: PauseContainerSelf, request: ProcessStart): void {
  const { startedAt, input } = self.state;
  self.reply<ProcessStarted>(request, 'process.started', { containerId: input.sandboxId, startedAt });
}

function statusOf({ input, startedAt, isKilled }: PauseContainerState): ProcessStatus {
  const state = isKilled ? 'exited' : startedAt === 0 ? 'created' : 'running';
  const exitCode = isKilled ? 137 : 0;
  return { containerId: input.sandboxId, state, startedAt, finishedAt: 0, exitCode, reason: '', message: '' };
}

/** Reads the pod's volumes. Those in memory are empty after a boot. */
function loadVolumes(self: PauseContainerSelf): void {
  const { state, disk, boot } = self;
  Object.assign(state, readVolumes(self, podVolumesFile));
  const { memoryVolumes } = state.input;
  if (memoryVolumes === undefined) return;
  const [lastBoot = boot] = disk.read(bootFile);
  if (lastBoot !== boot) for (const name of memoryVolumes) delete state.volumes[name];
  disk.replace(podVolumesFile, [copyVolumes(state.volumes)]);
  disk.replace(bootFile, [boot]);
  disk.sync();
}

function listen(self: PauseContainerSelf, event: PortListen): void {
  const { state } = self;
  const { port, protocol, ip } = event.body;
  const key = portKey(port, protocol === 'udp');
  const owner = state.listeners.get(key);
  if (owner !== undefined && owner !== event.from) {
    const message = `listen ${protocol === 'udp' ? 'udp' : 'tcp'} :${port}: bind: address already in use`;
    self.reply<PortRefused>(event, 'port.refused', { port: key, message });
    return;
  }
  state.listeners.set(key, event.from);
  if ((protocol ?? ip) !== undefined) {
    state.sockets ??= new Map();
    state.sockets.set(key, event.body);
  }
  state.processes.set(event.from, event.body.containerId);
  if (event.body.tracksConnections) {
    state.tracking ??= new Map();
    state.tracking.set(event.from, event.body.containerId);
  }
  openHostPorts(self, key, event.body);
  self.reply<PortListening>(event, 'port.listening', { port });
}

function openHostPorts(self: PauseContainerSelf, key: number, listener: PortListen['body']): void {
  const { input } = self.state;
  const { port, ip, moreHostPorts = [] } = listener;
  const first = input.hostNetwork ? hostPortKey(port, key < 0 ? 'UDP' : 'TCP', ip) : listener.hostPort;
  if (first === undefined) return;
  const hostPorts = input.hostNetwork ? [first] : [first, ...moreHostPorts];
  self.state.hostPorts ??= new Map();
  self.state.hostPorts.set(key, hostPorts);
  for (const hostPort of hostPorts)
    self.request<HostPortOpen>(
      input.network,
      'host-port.open',
      { sandboxId: input.sandboxId, hostPort, port },
      systemCall,
    );
}

function closePorts(self: PauseContainerSelf, event: PortClose): void {
  const { input, listeners, hostPorts } = self.state;
  const closed: HostPort[] = [];
  const container = childAddress(podOf(self), 'container', event.body.container);
  if (event.body.connections !== 'none') endConnections(self, container, event.body.connections === 'idle');
  if (event.from !== container) endConnections(self, socketsOf(container), false, event.body.resets);
  for (const [port, owner] of listeners) {
    if (owner !== container || port !== (event.body.port ?? port)) continue;
    listeners.delete(port);
    self.state.sockets?.delete(port);
    closed.push(...(hostPorts?.get(port) ?? []));
    hostPorts?.delete(port);
  }
  if (closed.length === 0) return;
  self.send<HostPortClose>(input.network, 'host-port.close', { sandboxId: input.sandboxId, hostPorts: closed });
}

function podOf({ address }: PauseContainerSelf): string {
  return address.slice(0, -'.pause'.length);
}

/** Returns where a probe or its response goes next, unless the pod refuses it or has sockets that may. */
function nextHop({ input, listeners, sockets, startedAt }: PauseContainerState, { body }: PacketForward) {
  if (startedAt === 0 || (sockets !== undefined && isToServer(body))) return undefined;
  const destination = routePacket(input, listeners, body);
  if (destination !== leavesPod) return destination === connectionRefused ? undefined : destination;
  return isToServer(body) ? undefined : input.network;
}

function sendPacket(self: PauseContainerSelf, packet: Packet): void {
  const { input, listeners, redirect } = self.state;
  if (redirect !== undefined && packet.origin !== redirect.proxy && crossesPod(input, podOf(self), packet)) {
    if (listeners.has(redirect.port)) acceptConnection(self, packet, redirect.port);
    else refusePacket(self, packet);
    return;
  }
  const destination = routePacket(input, listeners, packet);
  if (destination === connectionRefused) refusePacket(self, packet);
  else if (destination === leavesPod) passPacket(self, input.network, packet);
  else if (self.state.sockets !== undefined && sendToSocket(self, packet, destination)) return;
  else if (packet.payload.kind === 'open' && packet.payload.lookup === undefined) acceptConnection(self, packet);
  else if (packet.needsHandshake && packet.payload.kind === 'request') acceptProbe(self, packet, destination);
  else self.send<PacketForward>(destination, 'packet.forward', packet);
}

/** Refuses a packet to a listener at another address, or opens a connection to one that reads bytes. Else returns false. */
function sendToSocket(self: PauseContainerSelf, packet: Packet, server: string): boolean {
  const { payload, dst } = packet;
  if (!isToServer(packet)) return false;
  const { protocol, ip = dst.ip } = self.state.sockets?.get(portKey(dst.port, payload.kind === 'datagram')) ?? {};
  const isRaw = (payload.kind === 'open' || payload.kind === 'request') && payload.isRaw === true;
  if (ip !== dst.ip || (protocol === 'tcp' && lookupOf(packet) !== undefined)) refusePacket(self, packet);
  else if (protocol === 'tcp' ? isRaw || payload.kind === 'open' : protocol === 'both' && isRaw)
    passConnection(self, packet, server);
  else return false;
  return true;
}

function refusePacket(self: PauseContainerSelf, packet: Packet): void {
  if (!refuseLookup(self, packet)) sendPacket(self, resetOf(packet, 'refused'));
}

function writeVolume(self: PauseContainerSelf, event: VolumeWrite): void {
  const { state, disk } = self;
  if (isFolder(event.body.volume)) {
    self.forward(event, state.input.runtime);
    return;
  }
  for (const write of applyWrite(state, self, podVolumesFile, event)) {
    if (write.body.isSynced) disk.sync(write);
    else confirmWrite(self, write);
  }
}
