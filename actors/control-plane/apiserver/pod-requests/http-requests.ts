/** HTTP requests of pods as messages to the API server, and its replies as responses. The gateway maps them in the same way. */

import { encodeBytes } from '../../../../protocol/byte-text.ts';
import {
  apiVersionOf,
  findKind,
  findResource,
  groupResource,
  resourceKinds,
} from '../../../../protocol/kubernetes/resources.ts';
import { isConnection } from '../../../../protocol/kubernetes/served-verbs.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Requester, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { Packet, Payload } from '../../../../protocol/messages/network.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { type ApiCall, apiCallOf } from '../../../../protocol/rest/api-calls.ts';
import { bearerToken } from '../../../../protocol/rest/authentication/bearer-token.ts';
import { impersonatedBy } from '../../../../protocol/rest/authentication/impersonation.ts';
import { anonymousUser } from '../../../../protocol/rest/authentication/token-result.ts';
import { customKindsOf } from '../../../../protocol/rest/discovery/custom-resources.ts';
import { groupResources } from '../../../../protocol/rest/discovery/group-priority.ts';
import { healthChecks, healthResponse } from '../../../../protocol/rest/discovery/health.ts';
import { servedResource } from '../../../../protocol/rest/discovery/served-resource.ts';
import { serverVersion } from '../../../../protocol/rest/discovery/server-version.ts';
import { issuerResponse } from '../../../../protocol/rest/discovery/token-issuer.ts';
import { documentsOf } from '../../../../protocol/rest/discovery/unaggregated.ts';
import type { HttpRequest, HttpResponse } from '../../../../protocol/rest/http.ts';
import { isPretty, statusFormat } from '../../../../protocol/rest/negotiation.ts';
import { toRepresentation } from '../../../../protocol/rest/representation.ts';
import {
  type PathRequest,
  type RequestInfo,
  type ResourceRequest,
  requestInfo,
} from '../../../../protocol/rest/request-attributes.ts';
import { type BodyReaders, readYamlAsJson } from '../../../../protocol/rest/request-body.ts';
import {
  deprecationsOf,
  mediaTypeOf,
  notFound,
  representationOf,
  textResponse,
  withRetryAfter,
  withWarnings,
} from '../../../../protocol/rest/responses.ts';
import { StatusError } from '../../../../protocol/rest/status-error.ts';
import { readYamlValues } from '../../../../protocol/yaml.ts';
import { ownAddress } from '../bootstrap/endpoint-reconciler.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import { findCached, verifyToken } from './tokens.ts';

/** Thrown for a request that is allowed, but that only the gateway serves. Its message says what that is. */
export class NotSimulatedError extends Error {}

const readers: BodyReaders = {
  readYaml(text) {
    const values = readYamlValues(text);
    const problem = typeof values === 'string' ? values : undefined;
    return readYamlAsJson(text) ?? { value: values[0] ?? null, duplicates: [], problem };
  },
  readEnvelope() {
    throw new NotSimulatedError('a body in protobuf');
  },
  hasMessage: (apiVersion, kind) => findKind(apiVersion, kind) !== undefined,
};

/** Returns the request in a packet. */
export function httpRequestOf({ payload }: Packet): HttpRequest {
  const { method, path, headers = {}, content = '' } = payload as Extract<Payload, { kind: 'request' }>;
  return { method, url: path, headers, body: encodeBytes(content) };
}

function infoOf({ method, url }: HttpRequest): RequestInfo {
  const info = requestInfo(method, url);
  if (info === undefined) throw new StatusError(failure.badRequest(`invalid path: ${JSON.stringify(url)}`));
  return info;
}

/** Authenticates a request. @throws StatusError 401 */
export function authenticate(self: ApiServerSelf, request: HttpRequest): Requester {
  const token = bearerToken(request);
  const result = token === undefined ? { user: anonymousUser } : verifyToken(self, token, []);
  if (result === undefined || 'error' in result) throw new StatusError(failure.unauthorized());
  const impersonated = impersonatedBy(request);
  return { user: result.user, ...(impersonated && { impersonated }) };
}

function kindOf({ kinds }: ApiServerState, info: ResourceRequest) {
  const custom = kinds.get(groupResource(info));
  const kind =
    custom === undefined
      ? findResource(groupResource(info), info.version)
      : customKindsOf(custom.crd as KubernetesObject).find(({ version }) => version === info.version);
  return kind?.group === info.group && kind.resource === info.resource ? kind : undefined;
}

/** Returns what a request needs that is not simulated for pods, if anything. */
function unservedPart(state: ApiServerState, info: ResourceRequest): string | undefined {
  const { group, version, verb, subresource } = info;
  if (verb === 'watch') return 'a watch';
  if (isConnection(groupResource(info), subresource)) return `${info.resource}/${subresource}`;
  const service = findCached(state, 'apiservices.apiregistration.k8s.io', '', `${version}.${group}`);
  const isAggregated =
    group === 'metrics.k8s.io' || (service as { spec?: { service?: object } } | undefined)?.spec?.service;
  return isAggregated ? `the aggregated API ${apiVersionOf(info)}` : undefined;
}

/** Returns the message for a request. Of one that is no plain call, only the access is checked. @throws StatusError */
export function callOf(self: ApiServerSelf, request: HttpRequest): ApiCall {
  const info = infoOf(request);
  const requester = authenticate(self, request);
  if (!info.isResource) return { type: 'path.check', body: { ...requester, verb: info.verb, path: info.path } };
  const kind = kindOf(self.state, info);
  if (kind !== undefined && unservedPart(self.state, info) === undefined) {
    representationOf(info, kind, mediaTypeOf(info, kind, request, false));
    return apiCallOf(info, kind, requester, request, readers);
  }
  const { verb, namespace, name, subresource } = info;
  return {
    type: 'access.check',
    body: { ...requester, verb, resource: groupResource(info), namespace, name, subresource },
  };
}

/** Returns the response to a request whose message has succeeded. @throws StatusError, NotSimulatedError */
export function responseOf(self: ApiServerSelf, request: HttpRequest, reply: RequestSucceeded['body']): HttpResponse {
  const info = infoOf(request);
  if (!info.isResource) return documentOf(self, info, request);
  const unserved = unservedPart(self.state, info);
  if (unserved !== undefined) throw new NotSimulatedError(unserved);
  const kind = kindOf(self.state, info);
  if (kind === undefined) throw new StatusError(failure.noSuchResource());
  const { code, object, warnings = [] } = reply;
  const media = mediaTypeOf(info, kind, request, false);
  const value = toRepresentation(object, representationOf(info, kind, media), self.now());
  const response = textResponse(code, value, media.format, isPretty(info.query, request));
  return withWarnings(response, [...deprecationsOf(kind), ...warnings]);
}

/** Returns the response to a request that is refused. */
export function refusalOf(request: HttpRequest, { status, warnings }: StatusError): HttpResponse {
  const query = new URLSearchParams(request.url.split('?')[1]);
  const response = textResponse(
    status.code ?? 500,
    status,
    statusFormat(request.headers.accept),
    isPretty(query, request),
  );
  return withWarnings(withRetryAfter(response, status), warnings);
}

function documentOf(self: ApiServerSelf, info: PathRequest, request: HttpRequest): HttpResponse {
  const { config, keyWatch, kinds, tokenKey = {}, version } = self.state;
  const path = info.path.replace(/(.)\/$/, '$1');
  const address = `${ownAddress(self)}:${config['secure-port']}`;
  const issuer = {
    issuer: config['service-account-issuer'],
    keysUrl: `https://${address}/openid/v1/jwks`,
    keys: [tokenKey],
  };
  const health = { isSynced: true, isDraining: false, ...(keyWatch === 0 && { etcd: 'context deadline exceeded' }) };
  const known = issuerResponse(path, issuer) ?? healthResponse(path, info.query, healthChecks(health));
  if (known !== undefined) return known;
  if (path === '/version') return textResponse(200, serverVersion(version), 'json', true);
  if (/^\/($|openapi|metrics|flagz|statusz)/.test(path)) throw new NotSimulatedError(`the path ${path}`);
  const custom = [...kinds.values()].flatMap(({ crd }) => customKindsOf(crd as KubernetesObject));
  const make = documentsOf(groupResources([...resourceKinds, ...custom].map(servedResource)), address).get(path);
  return make === undefined ? notFound : textResponse(200, make(), 'json', isPretty(info.query, request));
}
