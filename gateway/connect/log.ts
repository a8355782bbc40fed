/** `pods/log`: the log of a container as plain text, line by line. */

import type { LogRead } from '../../protocol/messages/streaming.ts';
import {
  goneLogText,
  type LogOptions,
  linesOf,
  logCallOf,
  logHeaders,
  noLog,
} from '../../protocol/rest/connect/log-text.ts';
import { logErrorOf, type PodRoute } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { IncomingStream } from '../cluster/cluster-client.ts';
import { findContainer, type RouteOptions } from './route.ts';

/** Reads a log from a real kubelet; undefined where the cluster plays it. */
export type ReadOutside = (route: PodRoute, request: HttpRequest) => Promise<(() => Promise<HttpResponse>) | undefined>;

/** Returns a log as a response. @throws StatusError */
export async function logResponse(
  routeOptions: RouteOptions,
  route: PodRoute,
  options: LogOptions,
  request: HttpRequest,
  findOutside?: ReadOutside,
): Promise<HttpResponse> {
  if (route.node === '') return noLog;
  const readOutside = await findOutside?.(route, request);
  if (readOutside !== undefined) return withStatus(route, readOutside);
  const { containerId, address } = await withStatus(route, () =>
    findContainer(routeOptions, route, 'log', options.previous),
  );
  const { client } = routeOptions;
  const stream = client.openStream<LogRead>(address, 'log.read', logCallOf(containerId, options, client.now()));
  request.signal?.addEventListener('abort', () => stream.close(), { once: true });
  return { status: 200, headers: logHeaders, body: text(stream, containerId, options) };
}

/** Asks a kubelet, and converts its refusal. @throws StatusError */
async function withStatus<Reply>(route: PodRoute, ask: () => Promise<Reply>): Promise<Reply> {
  try {
    return await ask();
  } catch (error) {
    throw logErrorOf(error, route);
  }
}

async function* text(
  stream: IncomingStream,
  containerId: string,
  { timestamps, limitBytes }: LogOptions,
): AsyncGenerator<string | Uint8Array> {
  let bytesLeft = limitBytes ?? Number.POSITIVE_INFINITY;
  try {
    // An empty chunk sends the headers at once, as the kubelet's zero-byte write does.
    yield '';
    for (let messages = await stream.next(); messages.length > 0; messages = await stream.next()) {
      const written = messages.map((message) => linesOf(message, timestamps)).join('');
      const bytes = new TextEncoder().encode(written);
      yield bytes.length <= bytesLeft ? written : bytes.subarray(0, bytesLeft);
      bytesLeft -= bytes.length;
      if (bytesLeft <= 0) return;
    }
    if (stream.endReason === 'gone') yield goneLogText(containerId);
  } finally {
    stream.close();
  }
}
