/**
 * Notes the requests that fail on a client's socket: a connection that fails or breaks, and HTTP/1 without TLS that gets a
 * server error or no answer. Other bytes are not read.
 */

import type { FailureKind } from '../../../../../protocol/messages/traffic.ts';
import { noteRequest } from '../../../../../protocol/trace/request-notes.ts';
import type { SocketError } from '../../../../programs/program.ts';
import type { AppContainerSelf } from '../state.ts';
import { noteHttp } from './other-protocols.ts';
import type { OpenSocket } from './socket-state.ts';

/** A program that closes a socket sooner has not timed out, but no longer needs the answer. */
const abandonedMs = 50;

/** Handles the bytes that a program writes. */
export function noteSent(self: AppContainerSelf, socket: OpenSocket, text: string): void {
  const { client, packet } = socket;
  if (client === undefined) return;
  const line = /^([A-Z]{3,7} \S{1,2000}) HTTP\/1\./.exec(text)?.[1];
  if (line === undefined) return;
  client.line = line;
  noteHttp(self, socket);
  if (packet !== undefined) client.sinceMs = self.monotonic();
}

/** Handles the bytes that a program is about to read. */
export function noteReceived(self: AppContainerSelf, socket: OpenSocket, text: string): void {
  const { client } = socket;
  if (client === undefined || client.line === '') return;
  const status = Number(/^HTTP\/1\.\d (\d{3})/.exec(text)?.[1]);
  if (status >= 500) noteFailure(self, socket, 'http-error', status);
  client.line = '';
}

/** Handles the end of a socket: by an error, by the other `end`, or by its program, which then has given up waiting. */
export function noteClosed(self: AppContainerSelf, socket: OpenSocket, how: SocketError | 'end' | undefined): void {
  const isWaiting = socket.client?.line !== '' || socket.packet === undefined;
  // The look-up has its own note, and a process that has exited waits for nothing.
  const isNoted = socket.peer.ip !== '' && self.state.ended === undefined;
  const isAbandoned = how === undefined && self.monotonic() - (socket.client?.sinceMs ?? 0) < abandonedMs;
  if (isNoted && !isAbandoned && (isWaiting || (how !== undefined && how !== 'end')))
    noteFailure(
      self,
      socket,
      how === 'unreachable' ? how : (how ?? 'timeout') === 'timeout' ? 'timeout' : 'refused',
      0,
    );
  socket.client = undefined;
}

function noteFailure(self: AppContainerSelf, { id, client }: OpenSocket, failure: FailureKind, status: number): void {
  if (client === undefined) return;
  const { host, line, sinceMs } = client;
  const tookMs = self.monotonic() - sinceMs;
  noteRequest(self, 'request failed', {
    number: 0,
    first: 0,
    host,
    flow: id,
    line,
    failure,
    status,
    tookMs,
    isLast: true,
  });
}
