/**
 * Servers outside the cluster, played by functions in virtual time: webhooks by URL, and what stands behind containers
 * with `forward`.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { tryParseJson } from '../../protocol/json-object.ts';
import { encodeBase64 } from '../../protocol/kubernetes/base64.ts';
import type { ServerCall, ServerResponded } from '../../protocol/messages/egress.ts';

/** A request to a server. For an AdmissionReview or ConversionReview, the function gets its `request` alone. */
// biome-ignore lint/suspicious/noExplicitAny: the reviews of each webhook have types of their own.
export type ServerRequest = any;

/**
 * A server. For a review it returns the `response`, or a short form of it: `true`, `false`, a text that says why not,
 * or `{ object }` with the changed object. For any other request it returns the body.
 */
export type ServerFunction = (request: ServerRequest) => unknown;

/** Servers by their address: `https://hooks.test/check`, `hooks.test:8443`, or only `hooks.test`. */
export type ServerFunctions = Readonly<Record<string, ServerFunction>>;

/** Lets functions answer the requests that leave the cluster. */
export function playServers(cluster: Cluster, servers: ServerFunctions): void {
  const egress = cluster.engine.addExternalActor(
    cluster.hostActorAddress('egress'),
    (message) => {
      if (message.type === 'egress.describe') egress.reply(message, 'egress.described', { isReal: false });
      if (message.type !== 'server.call') return;
      const call = (message as ServerCall).body;
      const server = findServer(servers, call);
      if (server === undefined) {
        const host = call.address.replace(/:\d+$/, '');
        egress.reply(message, 'server.failed', {
          reason: 'refused',
          message: `dial tcp: lookup ${host}: no such host`,
        });
      } else egress.reply<ServerResponded>(message, 'server.responded', respond(server, call));
    },
    { machine: externalMachine },
  );
  egress.keepsReceived = false;
}

/** Returns the server with the longest address that fits a call. */
function findServer(servers: ServerFunctions, { address, path }: ServerCall['body']): ServerFunction | undefined {
  const host = address.replace(/:\d+$/, '');
  const plainPath = path.split('?', 1)[0] ?? '';
  const fitting = Object.keys(servers).filter((key) => {
    const [, wanted = '', prefix = ''] = /^(?:https?:\/\/)?([^/]+)(\/.*)?$/.exec(key) ?? [];
    return (wanted === host || wanted === address) && plainPath.startsWith(prefix);
  });
  const best = fitting.sort((a, b) => b.length - a.length)[0];
  return best === undefined ? undefined : servers[best];
}

function respond(
  server: ServerFunction,
  { method, path, headers, content }: ServerCall['body'],
): ServerResponded['body'] {
  const body: ServerRequest = tryParseJson(content);
  const isReview = body?.kind === 'AdmissionReview' || body?.kind === 'ConversionReview';
  const { uid } = body?.request ?? {};
  const result = server(isReview ? body.request : { method, path, headers, body: body ?? content });
  const answer = isReview
    ? { apiVersion: body.apiVersion, kind: body.kind, response: { uid, ...responseOf(result, body.kind) } }
    : result;
  const isText = typeof answer === 'string';
  const type = isText ? 'text/plain; charset=utf-8' : 'application/json';
  return { status: 200, headers: { 'content-type': type }, content: isText ? answer : JSON.stringify(answer ?? null) };
}

/** Returns the response of a review from its short form. */
function responseOf(result: unknown, kind: string): object {
  if (kind === 'ConversionReview') {
    if (!Array.isArray(result)) return result as object;
    return { convertedObjects: result, result: { status: 'Success' } };
  }
  if (typeof result === 'boolean') return { allowed: result };
  if (typeof result === 'string') return { allowed: false, status: { message: result } };
  const { object, ...response } = result as { object?: object };
  if (object === undefined) return response;
  const patch = encodeBase64(JSON.stringify([{ op: 'replace', path: '', value: object }]));
  return { allowed: true, patchType: 'JSONPatch', patch, ...response };
}
