/** The TCP connections of a container that a real process stands behind (`forward`): their bytes pass as they are. */

import type { WithNote } from '../../../protocol/message.ts';
import type { ContentReceived, ServerConnect, ServerWrite } from '../../../protocol/messages/egress.ts';
import type { StreamBroken } from '../../../protocol/messages/system.ts';
import { type BuiltInProcess, defineBuiltIn } from '../built-in-program.ts';
import type { Socket } from '../program.ts';
import { egressOf, forwardedAddress } from './forward.ts';

/** A client's socket, and the stream of its connection to the real process. */
interface ForwardedSocket {
  readonly socket: Socket;
  readonly stream: number;
  /** What the client has sent, until that connection is open. */
  unsent: ServerWrite['body'][] | undefined;
}

/** The connections, by the IDs of their sockets. */
type ForwardingProcess = BuiltInProcess<Map<string, ForwardedSocket>, undefined>;
type SocketNote = { readonly socket?: string } | undefined;

export const socketForwarder = defineBuiltIn<Map<string, ForwardedSocket>>({
  name: 'forwarded-sockets',
  runsIn: ({ workload }) => workload.forward !== undefined,
  initialState: () => new Map(),
  onStart(process) {
    for (const port of process.plan.ports) process.listen(port, 'both');
    // A program without a state gets no events.
    process.state.clear();
  },
  onConnection: connect,
  onData: (process, socket, text) => write(process, socket, text, false),
  onClose(process, socket, error) {
    if (error === undefined) write(process, socket, '', true);
    else forget(process, socket.id);
  },
  onExit(process) {
    for (const id of process.state.keys()) forget(process, id);
  },
  on: { 'content.received': passBytes, 'stream.broken': end },
});

function connect(process: ForwardingProcess, socket: Socket): void {
  const body = { address: forwardedAddress(process.workload.forward ?? '', socket.port) };
  const stream = process.actor.openStream<ServerConnect>(egressOf(process), 'server.connect', body, {
    socket: socket.id,
  });
  process.state.set(socket.id, { socket, stream, unsent: [] });
}

function write(process: ForwardingProcess, { id }: Socket, text: string, isLast: boolean): void {
  const known = process.state.get(id);
  if (known === undefined) return;
  const body = { stream: known.stream, text, isLast };
  if (known.unsent !== undefined) known.unsent.push(body);
  else process.actor.send<ServerWrite>(egressOf(process), 'server.write', body, { resends: 'data', connection: id });
}

/** Passes bytes of the real process to the client. The first part says that the connection is open. */
function passBytes(process: ForwardingProcess, { note, body }: WithNote<ContentReceived, SocketNote>): void {
  const known = note?.socket === undefined ? undefined : process.state.get(note.socket);
  if (known === undefined) return;
  const { unsent = [], socket } = known;
  known.unsent = undefined;
  for (const { text, isLast } of unsent) write(process, socket, text, isLast);
  process.send(socket, body.content);
}

/** Closes the client's connection when that to the real process has ended. Unless that was orderly, it is reset. */
function end(process: ForwardingProcess, { note, body }: WithNote<StreamBroken, SocketNote>): void {
  const known = note?.socket === undefined ? undefined : process.state.get(note.socket);
  if (known === undefined) return;
  process.state.delete(known.socket.id);
  if (known.unsent !== undefined) process.log(`error: ${body.reason}`, 'stderr');
  if (body.reason === 'ended') process.close(known.socket);
  else process.reset(known.socket);
}

function forget(process: ForwardingProcess, id: string): void {
  const known = process.state.get(id);
  process.state.delete(id);
  if (known !== undefined) process.actor.closeStream(known.stream);
}
