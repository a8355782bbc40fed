/** `pods/log`: the log of a container as plain text, line by line. */

import { failure } from '../../protocol/kubernetes/status.ts';
import type { Message } from '../../protocol/message.ts';
import type { LogLine, LogRead, LogWritten } from '../../protocol/messages/streaming.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { integerOption } from '../../protocol/rest/options.ts';
import { isTrue } from '../../protocol/rest/request-attributes.ts';
import { commonHeaders } from '../../protocol/rest/responses.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { fromRfc3339, toRfc3339 } from '../../protocol/time.ts';
import type { IncomingStream } from '../cluster/cluster-client.ts';
import { findContainer, KubeletError, type PodRoute, type RouteOptions } from './route.ts';

/** PodLogOptions. */
export interface LogOptions {
  container?: string;
  follow: boolean;
  previous: boolean;
  timestamps: boolean;
  tailLines?: number;
  limitBytes?: number;
  sinceSeconds?: number;
  sinceTime?: string;
}

/** Reads PodLogOptions. @throws StatusError */
export function logOptions(query: URLSearchParams): LogOptions {
  const options: LogOptions = {
    follow: isTrue(query.get('follow')),
    previous: isTrue(query.get('previous')),
    timestamps: isTrue(query.get('timestamps')),
  };
  const container = query.get('container');
  if (container) options.container = container;
  for (const name of ['tailLines', 'limitBytes', 'sinceSeconds'] as const) {
    const number = integerOption(query, name);
    if (number !== undefined) options[name] = number;
  }
  const sinceTime = query.get('sinceTime');
  if (sinceTime) options.sinceTime = checkedTime(sinceTime);
  return options;
}

function checkedTime(text: string): string {
  try {
    fromRfc3339(text);
    return text;
  } catch {
    const quoted = JSON.stringify(text);
    throw new StatusError(
      failure.badRequest(`parsing time ${quoted} as "2006-01-02T15:04:05Z07:00": cannot parse ${quoted} as "2006"`),
    );
  }
}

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
  const headers = { ...commonHeaders, 'content-type': 'text/plain' };
  if (route.node === '') return { status: 204, headers: commonHeaders, body: '' };
  const readOutside = await findOutside?.(route, request);
  if (readOutside !== undefined) return withStatus(route, readOutside);
  const { containerId, address } = await withStatus(route, () =>
    findContainer(routeOptions, route, 'log', options.previous),
  );
  const { client } = routeOptions;
  const sinceMs = sinceOf(options, client.now());
  const body: LogRead['body'] = {
    containerId,
    follow: options.follow,
    ...(options.tailLines !== undefined && { tailLines: options.tailLines }),
    ...(sinceMs !== undefined && { sinceMs }),
  };
  const stream = client.openStream<LogRead>(address, 'log.read', body);
  request.signal?.addEventListener('abort', () => stream.close(), { once: true });
  return { status: 200, headers, body: text(stream, containerId, options) };
}

/** Asks a kubelet, and converts its refusal. @throws StatusError */
async function withStatus<Reply>(route: PodRoute, ask: () => Promise<Reply>): Promise<Reply> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof KubeletError) throw new StatusError(statusOf(error, route.pod));
    throw error;
  }
}

/** Makes a Status of a kubelet's error, as the API server does (registry/generic/rest's GenericHttpResponseChecker). */
function statusOf({ code, message }: KubeletError, pod: string) {
  if (code === 400) return failure.badRequest(message);
  if (code !== 404) return failure.internalError(message);
  const lost = failure.notFound('pods/log', pod);
  return { ...lost, message: `the server could not find the requested resource ( pods/log ${pod})` };
}

function sinceOf({ sinceSeconds, sinceTime }: LogOptions, now: number): number | undefined {
  if (sinceSeconds !== undefined) return now - sinceSeconds * 1000;
  return sinceTime === undefined ? undefined : fromRfc3339(sinceTime);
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
    if (stream.endReason === 'gone') yield `unable to retrieve container logs for containerd://${containerId}`;
  } finally {
    stream.close();
  }
}

function linesOf(message: Message, timestamps: boolean): string {
  if (message.type !== 'log.written') return '';
  const { lines } = (message as LogWritten).body;
  return lines.map((line) => `${timestamps ? `${stamp(line)} ` : ''}${line.text}\n`).join('');
}

/** Writes a time with nanoseconds, as the container runtime does. */
function stamp({ at }: LogLine): string {
  const nanos = Math.floor((at - Math.floor(at / 1000) * 1000) * 1_000_000);
  return `${toRfc3339(at).slice(0, -1)}.${String(nanos).padStart(9, '0')}Z`;
}
