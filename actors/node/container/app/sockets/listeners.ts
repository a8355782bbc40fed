/** The ports that programs open by themselves, in addition to those of the process's plan. */

import type { PortClose, PortListen } from '../../../../../protocol/messages/network.ts';
import type { ListenProtocol } from '../../../../programs/built-in-program.ts';
import { hostPortKey, portKey } from '../../../network/host-ports.ts';
import { systemCall } from '../../system-call.ts';
import { trackConnections } from '../accepted-connections.ts';
import { type Kernel, ownerOf } from '../kernel.ts';
import type { Purpose } from '../purpose.ts';
import { type AppContainerSelf, addTask } from '../state.ts';
import { eventDelayMs } from './socket-events.ts';
import type { Listener } from './socket-state.ts';

/** Asks the pod for a port: one of a program, or else one of the plan, which stands for all protocols. With `isTracked`, clients say when they close. */
export function openPort(self: AppContainerSelf, port: number, listener?: Listener, isTracked = false): void {
  const { input } = self.state;
  const body: PortListen['body'] = { port, container: input.config.name, containerId: input.containerId };
  const isUdp = listener?.protocol === 'udp';
  const [hostPort, ...moreHostPorts] = input.config.ports.flatMap(({ containerPort, hostPort, hostIP, protocol }) => {
    const isMeant =
      containerPort === port && (listener === undefined || (protocol ?? 'TCP') === (isUdp ? 'UDP' : 'TCP'));
    return isMeant && hostPort ? [hostPortKey(hostPort, protocol, hostIP)] : [];
  });
  if (hostPort !== undefined) body.hostPort = hostPort;
  if (moreHostPorts.length > 0) body.moreHostPorts = moreHostPorts;
  if (listener?.ip !== undefined) body.ip = listener.ip;
  if (listener !== undefined && listener.protocol !== 'http') body.protocol = listener.protocol;
  if (!isUdp && (trackConnections(self) || isTracked)) body.tracksConnections = true;
  self.request<PortListen>(input.pause, 'port.listen', body, systemCall);
}

/** Opens a port for a program. It takes the port over if the plan has it. */
export function listen(
  self: AppContainerSelf,
  port: number,
  protocol: ListenProtocol,
  ip: string,
  owner: Purpose,
): void {
  const key = portKey(port, protocol === 'udp');
  self.state.listeners ??= new Map();
  const known = self.state.listeners.get(key);
  if (known?.owner === undefined) {
    const listener: Listener = { owner, protocol, ...(ip !== '0.0.0.0' && { ip }) };
    self.state.listeners.set(key, listener);
    openPort(self, port, listener);
  } else if (known.owner.program !== owner.program || protocol !== 'http' || known.protocol !== 'http') {
    const message = `listen ${protocol === 'udp' ? 'udp' : 'tcp'} :${port}: bind: address already in use`;
    addTask(self, { at: self.monotonic() + eventDelayMs, kind: 'port-refused', owner, message });
  }
}

/** Gives an open port of a program another address. */
export function movePort(self: AppContainerSelf, port: number, protocol: ListenProtocol, ip: string): void {
  const key = portKey(port, protocol === 'udp');
  const known = self.state.listeners?.get(key);
  if (known === undefined) return;
  const { ip: _, ...rest } = known;
  const listener: Listener = ip === '0.0.0.0' ? rest : { ...rest, ip };
  self.state.listeners?.set(key, listener);
  openPort(self, port, listener);
}

/** Closes the ports of programs that are meant. Connections that they have accepted stay open, except those of HTTP. */
export function stopListening(self: AppContainerSelf, isMeant: (owner: Purpose, key: number) => boolean): void {
  const { listeners = [], input } = self.state;
  for (const [port, listener] of listeners) {
    if (listener.owner === undefined || !isMeant(listener.owner, port)) continue;
    listener.owner = undefined;
    self.send<PortClose>(input.pause, 'port.close', { container: input.config.name, connections: 'none', port });
  }
}

/** Handles a port that another container of the pod has. */
export function handleTakenPort(kernel: Kernel, key: number, message: string): void {
  const { listeners } = kernel.self.state;
  const owner = listeners?.get(key)?.owner;
  listeners?.delete(key);
  if (owner !== undefined) refusePort(kernel, owner, message);
}

/** Tells a program that its port is in use. Without a handler it fails, as most servers do. */
export function refusePort(kernel: Kernel, owner: Purpose, message: string): void {
  // It may have ended since.
  if (kernel.self.state.programs?.[owner.program] === undefined) return;
  const program = ownerOf(kernel, owner);
  const process = kernel.processOf(program);
  if (program.onPortRefused !== undefined) program.onPortRefused(process, owner.note);
  else {
    process.log(message, 'stderr');
    process.exit(1);
  }
}
