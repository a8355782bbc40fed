/** The container as the host of the kernel's streams. */

import type { Segment, StreamHost } from '../../../../../kernel/sockets/stream-host.ts';
import type { Packet, PacketAck, TcpConnection } from '../../../../../protocol/messages/network.ts';
import type { AppContainerSelf } from '../state.ts';
import { notify, sendOnSocket, stopTimer } from './socket-events.ts';
import type { OpenSocket } from './socket-state.ts';

/** Returns what the functions of `kernel/sockets/stream-flow.ts` take first. */
export function hostOf(self: AppContainerSelf): StreamHost {
  return new ContainerStreamHost(self);
}

class ContainerStreamHost implements StreamHost {
  readonly #self: AppContainerSelf;

  constructor(self: AppContainerSelf) {
    this.#self = self;
  }

  get bufferBytesMax(): number | undefined {
    return this.#self.state.bufferBytesMax;
  }

  monotonic(): number {
    return this.#self.monotonic();
  }

  sendSegment(socket: OpenSocket, segment: Segment): void {
    sendOnSocket(this.#self, socket, segment);
  }

  sendAck({ packet }: OpenSocket, ack: PacketAck['body'], isResent: boolean): void {
    const { server, way, wayBack } = (packet as Packet).connection as TcpConnection;
    const to = ack.isToServer ? server : ack.origin;
    const via = ack.isToServer ? way : wayBack;
    this.#self.send<PacketAck>(to, 'packet.ack', ack, isResent ? { via, resends: 'data' } : { via });
  }

  advanceTimer(socket: OpenSocket, atMs: number): void {
    if (socket.timer !== undefined && socket.timer.at <= atMs) return;
    stopTimer(this.#self, socket);
    socket.timer = notify(this.#self, socket, { is: 'timeout' }, Math.max(0, atMs - this.monotonic()));
  }

  reportWritable(socket: OpenSocket): void {
    notify(this.#self, socket, { is: 'writable' });
  }
}
