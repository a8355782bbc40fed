/** The log of a container over a WebSocket, as browsers and dashboards read it. */

import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { agreedProtocol } from '../../protocol/rest/connect/exec-protocols.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { acceptWebSocket } from './channels.ts';
import { refuseUpgrade } from './refuse-upgrade.ts';

const logProtocols = ['binary.k8s.io', 'base64.binary.k8s.io'] as const;

/** Sends the body of a response as messages. A response without a log is sent as it is, with no upgrade. */
export function serveLogSocket(response: HttpResponse, request: HttpRequest, socket: Duplex, head: Buffer): void {
  if (response.status !== 200) refuseUpgrade(socket, response);
  else if (agreedProtocol(request, logProtocols) === undefined) {
    refuseUpgrade(socket, { status: 403, headers: {}, body: '' });
  } else {
    acceptWebSocket(request, socket, head, logProtocols, (webSocket) => {
      sendLog(webSocket, response.body).catch(() => webSocket.terminate());
    });
  }
}

async function sendLog(webSocket: WebSocket, body: HttpResponse['body']): Promise<void> {
  const isBase64 = webSocket.protocol.startsWith('base64');
  const send = (bytes: Buffer) =>
    new Promise((resolve) => webSocket.send(isBase64 ? bytes.toString('base64') : bytes, resolve));
  // As in kube-apiserver, the first message is empty.
  await send(Buffer.alloc(0));
  for await (const chunk of typeof body === 'string' || body instanceof Uint8Array ? [body] : body) {
    const error = chunk.length > 0 && (await send(Buffer.from(chunk as Uint8Array)));
    if (error) break;
  }
  webSocket.close(1000);
}
