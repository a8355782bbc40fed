/** Requests of pods to a kubelet's port. The kubelet has them authenticated and authorized by the API server. */

import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { ApiCall } from '../../../../protocol/rest/api-calls.ts';
import { bearerToken } from '../../../../protocol/rest/authentication/bearer-token.ts';
import type { HttpRequest, HttpResponse } from '../../../../protocol/rest/http.ts';
import { StatusError } from '../../../../protocol/rest/status-error.ts';
import { nodeOf } from '../../../../protocol/subjects.ts';
import { kubeletPort } from '../../../node/network/direct-server.ts';
import { authorize } from '../authorization/authorize.ts';
import type { PodRequest } from '../events.ts';
import type { ApiServerSelf } from '../state.ts';
import { authenticate, NotSimulatedError } from './http-requests.ts';

/** The subresources of a node by the first part of a path. All other paths are `proxy`. */
const subresources = new Map(
  Object.entries({
    stats: 'stats',
    metrics: 'metrics',
    logs: 'log',
    pods: 'pods',
    healthz: 'healthz',
    configz: 'configz',
  }),
);

export function isForKubelet({ type, body }: PodRequest): boolean {
  return type === 'packet.forward' && body.dst.port === kubeletPort;
}

/** Returns the check of access for a request. As kubeadm sets it up, the kubelet refuses anonymous ones. @throws StatusError 401 */
export function kubeletCheckOf(self: ApiServerSelf, { from }: PodRequest, request: HttpRequest): ApiCall {
  if (bearerToken(request) === undefined) throw new StatusError(failure.unauthorized());
  const { user } = authenticate(self, request);
  const own = subresources.get(request.url.split(/[/?]/)[1] ?? '') ?? 'proxy';
  const verb = request.method === 'POST' ? 'create' : 'get';
  const target = { user, verb, resource: 'nodes', name: nodeOf(from) ?? '' };
  // These pages are also open to those who may use `nodes/proxy`.
  const proxy = user &&
    /^(pods|healthz|configz)$/.test(own) && { ...target, user, group: '', namespace: '', subresource: 'proxy' };
  const subresource = proxy && authorize(self.state, proxy).decision === 'allow' ? 'proxy' : own;
  return { type: 'access.check', body: { ...target, subresource } };
}

/** Returns the response to an allowed request. @throws NotSimulatedError for all pages but `/healthz` */
export function kubeletResponseOf({ url }: HttpRequest): HttpResponse {
  if (url !== '/healthz') throw new NotSimulatedError('the API of the kubelet');
  return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: 'ok' };
}

/** Returns a refusal as plain text. */
export function kubeletRefusalOf({ status: { code = 500, message = '' } }: StatusError): HttpResponse {
  const [, user, verb, part] = /User "([^"]*)" cannot (\w+) resource "nodes\/(\w+)/.exec(message) ?? [];
  const body = user ? `Forbidden (user=${user}, verb=${verb}, resource=nodes, subresource(s)=[${part}])` : message;
  return { status: code, headers: { 'content-type': 'text/plain; charset=utf-8' }, body };
}
