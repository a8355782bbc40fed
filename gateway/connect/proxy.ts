/** `proxy` of pods, Services and nodes: it forwards a request to an address in the cluster and returns the response. */

import { failure } from '../../protocol/kubernetes/status.ts';
import type { AddressRoute } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { ResourceRequest } from '../../protocol/rest/request-attributes.ts';
import { commonHeaders } from '../../protocol/rest/responses.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { clusterOf, nodeAddress } from '../../protocol/subjects.ts';
import { contentOf } from '../http/content.ts';
import { kubeletResponse } from './kubelet-pages.ts';
import type { PacketClient } from './packets.ts';
import { rewriteResponse } from './proxy-links.ts';
import { responseBody } from './response-body.ts';
import type { RouteOptions } from './route.ts';

/** The address of the API servers' machine as nodes see it: the gateway of their network. */
const sourceAddress = '172.18.0.1';

/** Hop-by-hop headers, which a proxy does not forward (RFC 9110, section 7.6.1). */
const hopByHopHeaders = new Set([
  'connection',
  'keep-alive',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'proxy-connection',
  'authorization',
]);

/** The headers by which a pod could open the API server's origin to other sites. The proxy removes them. */
const corsHeader = /^access-control-allow-(?:credentials|headers|methods|origin)$/;

/** Timeout for a connection to be answered, in ms. */
const dialTimeoutMs = 30_000;

/** Forwards a request. @throws StatusError 503 if nothing answers */
export async function proxyRequest(
  options: RouteOptions,
  packets: PacketClient,
  info: ResourceRequest,
  route: AddressRoute,
  request: HttpRequest,
): Promise<HttpResponse> {
  const { prefix, path, query } = pathOf(request.url);
  if (path === '' && (info.method === 'GET' || info.method === 'HEAD')) {
    return { status: 301, headers: { location: `${info.path}/${query}` }, body: '' };
  }
  const isKubelet = info.resource === 'nodes' && route.scheme === 'https' && route.port === 10_250;
  if (isKubelet) return kubeletResponse(options, route.node, path);
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(request.headers)) {
    if (value !== undefined && !name.startsWith(':') && !hopByHopHeaders.has(name)) headers[name] = value;
  }
  headers['x-forwarded-uri'] = prefix + path;
  const senders = [request.headers['x-forwarded-for'], request.remoteAddress].filter(Boolean);
  if (senders.length > 0) headers['x-forwarded-for'] = senders.join(', ');
  const host = request.headers.host ?? request.headers[':authority'] ?? route.ip;
  const payload = {
    kind: 'request',
    method: info.method,
    path: (path === '' ? '/' : path) + query,
    host,
    bytes: request.body.length,
    headers,
    ...contentOf(request.body),
    isStreamed: true,
    // As kube-apiserver, which trusts the network here and not the certificate.
    ...(route.scheme === 'https' && { tls: { serverName: route.ip, isUnchecked: true } }),
  } as const;
  const to = nodeAddress(clusterOf(options.client.address), route.node, 'network');
  const timeout = AbortSignal.timeout(dialTimeoutMs);
  const over = request.signal === undefined ? timeout : AbortSignal.any([request.signal, timeout]);
  const packet = { to, src: sourceAddress, dst: { ip: route.ip, port: route.port }, payload };
  const reply = await packets.send(packet, over);
  if (reply?.kind !== 'response') {
    const reason = reply === undefined ? 'i/o timeout' : reasons[reply.reason];
    throw new StatusError(
      failure.serviceUnavailable(`error trying to reach service: dial tcp ${route.ip}:${route.port}: ${reason}`),
    );
  }
  const body = responseBody(options.client, reply, request.signal);
  const passed = Object.entries(reply.headers ?? {}).filter(([name]) => !corsHeader.test(name));
  const response = { status: reply.status, headers: { ...commonHeaders, ...Object.fromEntries(passed) }, body };
  return rewriteResponse(response, { prefix, host, backend: `${route.ip}:${route.port}` });
}

const reasons = { refused: 'connect: connection refused', unreachable: 'connect: no route to host' } as const;

/** Divides a URL after `proxy`, without decoding it. */
function pathOf(url: string): { prefix: string; path: string; query: string } {
  const queryStart = url.indexOf('?');
  const fullPath = queryStart < 0 ? url : url.slice(0, queryStart);
  const [, path = ''] = /^\/api\/v1\/(?:namespaces\/[^/]+\/)?[^/]+\/[^/]+\/proxy(\/.*)?$/.exec(fullPath) ?? [];
  const prefix = fullPath.slice(0, fullPath.length - path.length);
  return { prefix, path, query: queryStart < 0 ? '' : url.slice(queryStart) };
}
