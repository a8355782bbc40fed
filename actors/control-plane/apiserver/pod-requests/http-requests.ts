/** What only the API server knows about the HTTP request of a pod: its user, its kind, and the documents. */

import { encodeBytes } from '../../../../protocol/byte-text.ts';
import { findResource, groupResource, resourceKinds } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Requester, RequestRoute, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { PacketForward, Payload } from '../../../../protocol/messages/network.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { ApiCall } from '../../../../protocol/rest/api-calls.ts';
import {
  accessCheckOf,
  type Formats,
  formOf,
  infoOf,
  isConnecting,
  planRequest,
  type RequestedKind,
  successResponse,
  textFormats,
} from '../../../../protocol/rest/api-core.ts';
import { bearerToken } from '../../../../protocol/rest/authentication/bearer-token.ts';
import { impersonatedBy } from '../../../../protocol/rest/authentication/impersonation.ts';
import { anonymousUser } from '../../../../protocol/rest/authentication/token-result.ts';
import { customKindsOf } from '../../../../protocol/rest/discovery/custom-resources.ts';
import { Discovery } from '../../../../protocol/rest/discovery/discovery.ts';
import { groupResources } from '../../../../protocol/rest/discovery/group-priority.ts';
import { healthChecks, healthResponse } from '../../../../protocol/rest/discovery/health.ts';
import { servedResource } from '../../../../protocol/rest/discovery/served-resource.ts';
import { serverVersion } from '../../../../protocol/rest/discovery/server-version.ts';
import { issuerResponse } from '../../../../protocol/rest/discovery/token-issuer.ts';
import type { HttpRequest, HttpResponse } from '../../../../protocol/rest/http.ts';
import { logRefusal } from '../../../../protocol/rest/logged-refusal.ts';
import { isKnownMethod, type PathRequest, type ResourceRequest } from '../../../../protocol/rest/request-attributes.ts';
import { notFound, textResponse } from '../../../../protocol/rest/responses.ts';
import { StatusError } from '../../../../protocol/rest/status-error.ts';
import { ownAddress } from '../bootstrap/endpoint-reconciler.ts';
import { accessStatus } from '../request/begin-request.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import { findCached, verifyToken } from './tokens.ts';

/** Thrown for a request that is allowed, but that only the gateway serves. Its message says what that is. */
export class NotSimulatedError extends Error {}

/** Packets carry text, so their clients get no protobuf. */
export const formats: Formats = {
  ...textFormats,
  readEnvelope() {
    throw new NotSimulatedError('a body in protobuf');
  },
};

/** Returns the request in a message. */
export function httpRequestOf({ type, body }: PacketForward | RequestRoute): HttpRequest {
  const sent = type === 'request.route' ? body : body.payload;
  const { method, path, headers = {}, content = '' } = sent as Extract<Payload, { kind: 'request' }>;
  return { method, url: path, headers, body: encodeBytes(content) };
}

/** Authenticates a request. @throws StatusError 401 */
export function authenticate(self: ApiServerSelf, request: HttpRequest): Requester {
  const token = bearerToken(request);
  const result = token === undefined ? { user: anonymousUser } : verifyToken(self, token, []);
  if (result === undefined || 'error' in result) throw new StatusError(failure.unauthorized());
  const impersonated = impersonatedBy(request);
  return { user: result.user, ...(impersonated && { impersonated }) };
}

function kindOf({ kinds }: ApiServerState, info: ResourceRequest): RequestedKind | undefined {
  const custom = kinds.get(groupResource(info));
  const kind =
    custom === undefined
      ? findResource(groupResource(info), info.version)
      : customKindsOf(custom.crd as KubernetesObject).find(({ version }) => version === info.version);
  return kind?.group === info.group && kind.resource === info.resource ? kind : undefined;
}

/** Returns what a request needs that is not simulated, if anything. `hasStreams`: its client sends messages itself. */
function unservedPart(state: ApiServerState, info: ResourceRequest, hasStreams: boolean): string | undefined {
  const { verb, subresource } = info;
  if (verb === 'watch' && !hasStreams) return 'a watch';
  if (isConnecting(info) && !(hasStreams && /^(log|exec|attach)$/.test(subresource)))
    return `${info.resource}/${subresource}`;
  return aggregatedPart(state, info.group, info.version);
}

function aggregatedPart(state: ApiServerState, group: string, version: string): string | undefined {
  const service = findCached(state, 'apiservices.apiregistration.k8s.io', '', `${version}.${group}`);
  const isAggregated =
    group === 'metrics.k8s.io' || (service as { spec?: { service?: object } } | undefined)?.spec?.service;
  return isAggregated ? `the aggregated API ${group}/${version}` : undefined;
}

/** Returns the kind of a request about objects that are served. */
export function servedKindOf({ state }: ApiServerSelf, request: HttpRequest, hasStreams = false) {
  const info = infoOf(request);
  return info.isResource && unservedPart(state, info, hasStreams) === undefined ? kindOf(state, info) : undefined;
}

/** Returns the message for a request. Of one that is no plain call, only the access is checked. @throws StatusError */
export function callOf(self: ApiServerSelf, request: HttpRequest): ApiCall {
  const info = infoOf(request);
  const requester = authenticate(self, request);
  if (!isKnownMethod(info)) throw new StatusError(failure.noSuchMethod());
  const kind = servedKindOf(self, request);
  if (kind === undefined) return accessCheckOf(info, requester);
  return planRequest(info as ResourceRequest, kind, requester, request, formats).call;
}

/** Returns the response to a request whose message has succeeded. @throws StatusError, NotSimulatedError */
export function responseOf(
  self: ApiServerSelf,
  request: HttpRequest,
  reply: RequestSucceeded['body'],
  hasStreams: boolean,
): HttpResponse {
  const info = infoOf(request);
  if (!info.isResource) return documentOf(self, info, request);
  const unserved = unservedPart(self.state, info, hasStreams);
  if (unserved !== undefined) throw new NotSimulatedError(unserved);
  const kind = kindOf(self.state, info);
  // The kind may have appeared since the request came, of which only the access was checked.
  if (kind === undefined || reply.object === accessStatus) {
    logRefusal(self, { from: self.address, ...accessCheckOf(info, {}) }, failure.noSuchResource());
    throw new StatusError(failure.noSuchResource());
  }
  return successResponse(reply, formOf(info, kind, request, formats), self.now(), formats);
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
  const [, root, group = '', groupVersion] = path.split('/');
  const aggregated = root === 'apis' && groupVersion && aggregatedPart(self.state, group, groupVersion);
  if (aggregated) throw new NotSimulatedError(aggregated);
  const custom = [...kinds.values()].flatMap(({ crd }) => customKindsOf(crd as KubernetesObject));
  const groups = groupResources([...resourceKinds, ...custom].map(servedResource));
  return new Discovery(groups, address).respond(path, info.query, request) ?? notFound;
}
