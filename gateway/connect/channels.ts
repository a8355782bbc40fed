/** WebSockets with channels: each message begins with the number of its channel. */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type RawData, type WebSocket, WebSocketServer } from 'ws';
import type { HttpRequest } from '../../protocol/rest/http.ts';

export const portProtocols = ['v4.channel.k8s.io', 'v4.base64.channel.k8s.io'] as const;
export const tunnelProtocols = ['SPDY/3.1+portforward.k8s.io'] as const;

/** Largest message that is accepted, in bytes. */
const maxMessageBytes = 32 * 1024 * 1024;

const server = new WebSocketServer({
  noServer: true,
  maxPayload: maxMessageBytes,
  handleProtocols: (offered, request) => chooseProtocol(offered, (request as UpgradeRequest).taken),
});

type UpgradeRequest = IncomingMessage & { taken: readonly string[] };

function chooseProtocol(offered: ReadonlySet<string>, supported: readonly string[]): string | false {
  for (const protocol of offered) if (supported.includes(protocol)) return protocol;
  return false;
}

/** Accepts an upgrade to a WebSocket. */
export function acceptWebSocket(
  { method, url, headers }: HttpRequest,
  socket: Duplex,
  head: Buffer,
  supported: readonly string[],
  then: (webSocket: WebSocket) => void,
): void {
  const request = { method, url, headers, taken: supported } as unknown as IncomingMessage;
  server.handleUpgrade(request, socket, head, (webSocket) => {
    webSocket.on('error', () => webSocket.terminate());
    then(webSocket);
  });
}

/** A WebSocket with channels. Some protocols encode the bytes in base64. */
export class ChannelSocket {
  readonly isVersion5: boolean;
  readonly isVersion4: boolean;
  onMessage: ((channel: number, bytes: Buffer) => void) | undefined;
  onClose: (() => void) | undefined;
  readonly #webSocket: WebSocket;
  readonly #isBase64: boolean;

  constructor(webSocket: WebSocket) {
    const { protocol } = webSocket;
    this.#webSocket = webSocket;
    this.#isBase64 = protocol.includes('base64');
    this.isVersion5 = protocol.startsWith('v5.');
    this.isVersion4 = this.isVersion5 || protocol.startsWith('v4.');
    webSocket.on('message', (data) => this.#handleMessage(bytesOf(data)));
    webSocket.on('close', () => this.onClose?.());
  }

  send(channel: number, data: Uint8Array | string): void {
    const bytes = Buffer.from(data as Uint8Array);
    if (this.#isBase64) this.#webSocket.send(`${channel}${bytes.toString('base64')}`);
    else this.#webSocket.send(Buffer.concat([Buffer.from([channel]), bytes]));
  }

  /** Closes the WebSocket after everything was sent. */
  close(): void {
    this.#webSocket.close(1000);
  }

  #handleMessage(message: Buffer): void {
    if (message.length === 0) return;
    if (!this.#isBase64) this.onMessage?.(message.readUInt8(0), message.subarray(1));
    else this.onMessage?.(message.readUInt8(0) - 48, Buffer.from(message.toString('latin1', 1), 'base64'));
  }
}

/** Returns the bytes of a message, whatever its type. */
export function bytesOf(data: RawData): Buffer {
  if (Array.isArray(data)) return Buffer.concat(data);
  return data instanceof ArrayBuffer ? Buffer.from(data) : data;
}
