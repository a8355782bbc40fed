/** The TCP connections of forwarded pods to real servers. Each is a stream of the pod's container. */

import { connect, type Socket } from 'node:net';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { StreamKey } from '../../protocol/actor.ts';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import type { ContentReceived, ServerConnect, ServerWrite } from '../../protocol/messages/egress.ts';
import { failureOf } from './connection-errors.ts';
import { keyOf } from './open-responses.ts';
import { findServer } from './reachable-hosts.ts';

export class RealConnections {
  readonly #sockets = new Map<string, Socket>();
  readonly #allowedHosts: readonly string[];

  constructor(allowedHosts: readonly string[]) {
    this.#allowedHosts = allowedHosts;
  }

  /** Connects to a server, and sends its bytes to the container as they arrive. */
  open(egress: ExternalActor, opening: ServerConnect): void {
    const { address } = opening.body;
    const server = findServer(address, this.#allowedHosts);
    if (typeof server === 'string') {
      egress.end(opening, server);
      return;
    }
    const key = keyOf(opening);
    const socket = connect({ ...server, noDelay: true }).unref();
    const push = (content: string) => egress.push<ContentReceived>(opening, 'content.received', { content });
    const end = (reason: string) => this.#sockets.delete(key) && egress.end(opening, reason);
    this.#sockets.set(key, socket);
    socket.on('connect', () => push(''));
    socket.on('data', (bytes: Buffer) => push(decodeBytes(bytes)));
    socket.on('error', (error) => end(failureOf(error, address, socket).message));
    socket.on('close', () => end('ended'));
  }

  write({ from, body: { stream, text, isLast } }: ServerWrite): void {
    this.#sockets.get(keyOf({ from, stream }))?.[isLast ? 'end' : 'write'](encodeBytes(text));
  }

  /** Resets a connection whose container has lost its client, or has ended. */
  close(reader: StreamKey): void {
    const key = keyOf(reader);
    const socket = this.#sockets.get(key);
    this.#sockets.delete(key);
    if (socket?.connecting === false && !socket.writableEnded) socket.resetAndDestroy();
    else socket?.destroy();
  }
}
