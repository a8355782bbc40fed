/** The body of a response that came through the cluster's network: whole, or as a stream of a real server. */

import type { ContentRead, ContentReceived } from '../../protocol/messages/egress.ts';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import type { ClusterClient, IncomingStream } from '../cluster/cluster-client.ts';
import { bytesOfContent } from '../http/content.ts';
import type { PacketReply } from './packets.ts';

/** How many parts may wait for a slow client. Each has up to 64 KiB. */
const maxWaiting = 1_000;

/** Returns the body of a response. `signal` tells that the client has gone. */
export function responseBody(
  client: ClusterClient,
  response: Extract<PacketReply, { kind: 'response' }>,
  signal?: AbortSignal,
): HttpResponse['body'] {
  if (response.stream === undefined) return response.isBase64 ? bytesOfContent(response) : (response.content ?? '');
  const { server, stream } = response.stream;
  const content = client.openStream<ContentRead>(server, 'content.read', { stream }, maxWaiting);
  if (signal?.aborted) content.close();
  signal?.addEventListener('abort', () => content.close(), { once: true });
  return partsOf(content);
}

/** @throws Error if the response breaks off, so that the client's connection does too */
async function* partsOf(content: IncomingStream): AsyncGenerator<Uint8Array> {
  try {
    // An empty part sends the head at once.
    yield new Uint8Array();
    for (let messages = await content.next(); messages.length > 0; messages = await content.next())
      yield Buffer.concat(messages.map((message) => bytesOfContent((message as ContentReceived).body)));
    if (content.endReason !== 'ended') throw new Error(`the response was interrupted: ${content.endReason}`);
  } finally {
    content.close();
  }
}
