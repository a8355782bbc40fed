/** The system calls that only streams have. */

import type { StreamCalls } from '../../../../programs/built-in-program.ts';
import type { Socket } from '../../../../programs/program.ts';
import type { AppContainerSelf } from '../state.ts';
import { send } from './socket-calls.ts';
import { leaveBacklog } from './socket-packets.ts';
import { acknowledge, noteRead, reopenWindow, wakeWriter } from './stream-flow.ts';
import { isAcknowledged, type StreamOptions, segmentBytesMax, sendBufferOf } from './stream-state.ts';
import { setStreamTimer } from './stream-timer.ts';

/** Linux refuses values below 1 for these. */
const positiveOptions = ['keepIdle', 'keepInterval', 'keepCount'];

export class ContainerStreams implements StreamCalls {
  readonly #self: AppContainerSelf;

  constructor(self: AppContainerSelf) {
    this.#self = self;
  }

  serve(port: number): void {
    const listener = this.#self.state.listeners?.get(port);
    if (listener !== undefined) listener.backlog = { count: 0, overflow: [] };
  }

  reserve({ id }: Socket, bytes: number): number {
    const { state } = this.#self;
    const socket = state.sockets?.get(id);
    // It has failed, and its program is about to hear of that.
    if (socket === undefined) return 0;
    const { stream } = socket;
    if (!isAcknowledged(stream)) return bytes;
    if (stream.hasBlockedWriter) return 0;
    const room = Math.max(0, sendBufferOf(state, stream) - (stream.writtenBytes - stream.ackedBytes));
    // Other programs get each write in one piece.
    const granted = stream.peer === 'socket' && room > 0 ? bytes : Math.min(bytes, room, segmentBytesMax);
    stream.writtenBytes += granted;
    stream.hasBlockedWriter = granted === 0;
    return granted;
  }

  write({ id }: Socket, text: string, bytes: number): void {
    send(this.#self, id, text, false, bytes);
  }

  consume({ id }: Socket, bytes: number): void {
    const socket = this.#self.state.sockets?.get(id);
    if (socket?.stream === undefined) return;
    leaveBacklog(this.#self, socket);
    if (bytes > 0) noteRead(this.#self, socket, socket.stream, bytes);
  }

  setOption({ id }: Socket, name: string, value: number): void {
    const socket = this.#self.state.sockets?.get(id);
    if (socket?.stream === undefined || (value < 1 && positiveOptions.includes(name))) return;
    socket.stream.options[name as keyof StreamOptions] = value;
    setStreamTimer(this.#self, socket, socket.stream);
    // A killed process tells nobody, so the peer has to know in advance.
    if (name === 'linger' && socket.stream.peer === 'stream') acknowledge(this.#self, socket, 'window');
    if (name === 'sendBuffer') wakeWriter(this.#self, socket, socket.stream);
    if (name === 'receiveBuffer') reopenWindow(this.#self, socket, socket.stream);
  }
}
