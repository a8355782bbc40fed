/** The system calls that only streams have. */

import { noteRead, reserveRoom, setStreamOption } from '../../../../../kernel/sockets/stream-flow.ts';
import type { ListenProtocol, StreamCalls } from '../../../../programs/built-in-program.ts';
import type { Socket } from '../../../../programs/program.ts';
import type { AppContainerSelf } from '../state.ts';
import { movePort } from './listeners.ts';
import { send } from './socket-calls.ts';
import { leaveBacklog } from './socket-packets.ts';
import { hostOf } from './stream-host.ts';

export class ContainerStreams implements StreamCalls {
  readonly #self: AppContainerSelf;

  constructor(self: AppContainerSelf) {
    this.#self = self;
  }

  serve(port: number): void {
    const listener = this.#self.state.listeners?.get(port);
    if (listener !== undefined) listener.backlog = { count: 0, overflow: [] };
  }

  move(port: number, protocol: ListenProtocol, ip: string): void {
    movePort(this.#self, port, protocol, ip);
  }

  reserve({ id }: Socket, bytes: number): number {
    const socket = this.#self.state.sockets?.get(id);
    // Without one it has failed, and its program is about to hear of that.
    return socket === undefined ? 0 : reserveRoom(hostOf(this.#self), socket.stream, bytes);
  }

  write({ id }: Socket, text: string, bytes: number): void {
    send(this.#self, id, text, false, bytes);
  }

  consume({ id }: Socket, bytes: number): void {
    const socket = this.#self.state.sockets?.get(id);
    if (socket?.stream === undefined) return;
    leaveBacklog(this.#self, socket);
    if (bytes > 0) noteRead(hostOf(this.#self), socket, socket.stream, bytes);
  }

  setOption({ id }: Socket, name: string, value: number): void {
    const socket = this.#self.state.sockets?.get(id);
    if (socket !== undefined) setStreamOption(hostOf(this.#self), socket, name, value);
  }
}
