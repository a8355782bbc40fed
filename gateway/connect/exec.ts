/** `pods/exec` and `pods/attach`: sessions over the channels of a WebSocket or the streams of SPDY. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import type { SessionEnd, SessionOptions } from '../../protocol/rest/connect/exec-options.ts';
import { channels, endText, readInput, spdyStreamsOf } from '../../protocol/rest/connect/exec-protocols.ts';
import type { SpdyConnection, SpdyStream } from '../spdy/connection.ts';
import type { ChannelSocket } from './channels.ts';
import type { Session, SessionOutput } from './sessions.ts';

/** Starts the session once its output has a receiver. */
export type StartSession = (output: SessionOutput) => Session;

/** Runs a session over a WebSocket. */
export function execByChannels(socket: ChannelSocket, options: SessionOptions, begin: StartSession): void {
  const input = { rest: new Uint8Array() };
  const session = begin({
    onOutput: (stream, text) => socket.send(channels[stream], encodeBytes(text)),
    onEnd: (ending) => {
      sendEnd(socket, options, ending);
      socket.close();
    },
  });
  socket.onMessage = (channel, bytes) => {
    if (channel === channels.stdin) session.writeInput(readInput(input, bytes));
    // Only version 5 can close the input alone.
    else if (channel === channels.close && bytes[0] === channels.stdin) {
      session.writeInput(readInput(input));
      session.closeInput();
    }
  };
  socket.onClose = () => session.close();
  // The kubelet begins with an empty message on its first output channel. With version 5 the client talks to the API
  // server instead, which sends none.
  if (socket.isVersion5) return;
  socket.send(options.stdout ? channels.stdout : options.stderr ? channels.stderr : channels.error, '');
}

function sendEnd(socket: ChannelSocket, { command }: SessionOptions, ending: SessionEnd): void {
  const text = endText(ending, command, socket.isVersion4);
  if (text !== '') socket.send(channels.error, text);
}

/** Reports on a WebSocket of version 5 that a session could not start. */
export function failByChannels(socket: ChannelSocket, status: object): void {
  socket.send(channels.error, JSON.stringify(status));
  socket.close();
}

/**
 * Time for a client to open its streams, in ms (kubelet's `--streaming-connection-idle` is longer;
 * this is its creation timeout).
 */
const streamCreationTimeoutMs = 30_000;

/** Runs a session over SPDY. It starts when all expected streams are open. */
export function execBySpdy(
  connection: SpdyConnection,
  options: SessionOptions,
  protocol: string,
  begin: StartSession,
): void {
  const missing = spdyStreamsOf(options, protocol);
  const streams = new Map<string, SpdyStream>();
  const late = setTimeout(() => connection.close(), streamCreationTimeoutMs);
  let session: Session | undefined;
  connection.onStream = (stream) => {
    streams.set(stream.headers.streamtype ?? '', stream);
    if (session !== undefined || missing.some((name) => !streams.has(name))) return;
    clearTimeout(late);
    session = runSession(connection, streams, options, protocol, begin);
  };
  connection.onClose = () => {
    clearTimeout(late);
    session?.close();
  };
}

function runSession(
  connection: SpdyConnection,
  streams: ReadonlyMap<string, SpdyStream>,
  options: SessionOptions,
  protocol: string,
  begin: StartSession,
): Session {
  const input = { rest: new Uint8Array() };
  const session = begin({
    onOutput: (stream, text) => streams.get(stream)?.write(encodeBytes(text)),
    onEnd: (ending) => {
      streams.get('error')?.write(endText(ending, options.command, /^v[45]/.test(protocol)));
      for (const stream of streams.values()) stream.end();
      connection.close();
    },
  });
  const stdin = streams.get('stdin');
  if (stdin !== undefined) {
    stdin.onBytes = (bytes) => session.writeInput(readInput(input, bytes));
    stdin.onEnd = () => {
      session.writeInput(readInput(input));
      session.closeInput();
    };
    stdin.onReset = () => session.closeInput();
  }
  const resize = streams.get('resize');
  // The size of the terminal does not change the output.
  if (resize !== undefined) resize.onBytes = () => {};
  return session;
}
