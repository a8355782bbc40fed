/** Describes the requests by which a client changes the cluster, as kubectl would name them. */

import { type HttpRequest, type HttpResponse, protobufType } from '../../protocol/rest/http.ts';
import { readEnvelope } from '../../protocol/rest/protobuf/envelope.ts';
import { requestInfo } from '../../protocol/rest/request-attributes.ts';

/** Requests that only ask, and what a controller writes all the time. */
const ignoredResources = /reviews$|^events$/;
/** The most characters of a patch that are shown. */
const patchLengthMax = 120;

/** Returns what a request has changed: `patch deployments/web {"spec":{"paused":true}}`. Undefined if nothing. */
export function describeChange(request: HttpRequest, { status }: HttpResponse): string | undefined {
  const info = requestInfo(request.method, request.url);
  if (request.method === 'GET' || request.method === 'HEAD' || status >= 300 || !info?.isResource) return undefined;
  const { verb, resource, subresource, namespace, query } = info;
  if (query.has('dryRun') || ignoredResources.test(resource) || subresource === 'proxy') return undefined;
  const body = readBody(request);
  if (verb.startsWith('delete') && body?.dryRun !== undefined) return undefined;
  if (resource === 'leases' && verb === 'update') return undefined;
  const name = info.name || body?.metadata?.name || body?.metadata?.generateName;
  const isElsewhere = namespace !== '' && namespace !== 'default' && resource !== 'namespaces';
  const target = `${resource}${name ? `/${name}` : ''}${isElsewhere ? ` in ${namespace}` : ''}`;
  if (subresource === 'eviction') return `evict ${target}`;
  if (subresource === 'scale' && body?.spec !== undefined) return `scale ${target} to ${body.spec.replicas ?? 0}`;
  const patch = verb === 'patch' && resource !== 'secrets' && body !== undefined ? JSON.stringify(body, isShown) : '';
  const shown = patch.length > patchLengthMax ? `${patch.slice(0, patchLengthMax)}…` : patch;
  return [verb === 'deletecollection' ? 'delete' : verb, target, subresource, shown].filter(Boolean).join(' ');
}

/** Leaves out what kubectl adds to a patch for its own use. */
function isShown(key: string, value: unknown): unknown {
  return key.startsWith('$setElementOrder/') || key.endsWith('/last-applied-configuration') ? undefined : value;
}

interface Body {
  readonly metadata?: { readonly name?: string; readonly generateName?: string };
  readonly spec?: { readonly replicas?: number };
  readonly dryRun?: unknown;
}

function readBody({ headers, body }: HttpRequest): Body | undefined {
  try {
    if (!headers['content-type']?.startsWith(protobufType))
      return JSON.parse(Buffer.from(body).toString()) ?? undefined;
    const read = readEnvelope(body, { apiVersion: '', kind: '' });
    return 'object' in read ? read.object : undefined;
  } catch {
    // YAML, or no body.
    return undefined;
  }
}
