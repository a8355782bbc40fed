/** Requests of pods to a kubelet's port. The kubelet has them authenticated and authorized by the API server. */

import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Packet, PacketForward } from '../../../../protocol/messages/network.ts';
import type { ApiCall } from '../../../../protocol/rest/api-calls.ts';
import { bearerToken } from '../../../../protocol/rest/authentication/bearer-token.ts';
import type { HttpRequest, HttpResponse } from '../../../../protocol/rest/http.ts';
import { StatusError } from '../../../../protocol/rest/status-error.ts';
import { nodeOf } from '../../../../protocol/subjects.ts';
import { kubeletPort } from '../../../network/direct-server.ts';
import type { ApiServerSelf } from '../state.ts';
import { authenticate } from './http-requests.ts';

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

export function isForKubelet({ dst }: Packet): boolean {
  return dst.port === kubeletPort;
}

/** Returns the check of access for a request. As kubeadm sets it up, the kubelet refuses anonymous ones. @throws StatusError 401 */
export function kubeletCheckOf(self: ApiServerSelf, { from }: PacketForward, request: HttpRequest): ApiCall {
  if (bearerToken(request) === undefined) throw new StatusError(failure.unauthorized());
  const { user } = authenticate(self, request);
  const subresource = subresources.get(request.url.split(/[/?]/)[1] ?? '') ?? 'proxy';
  const verb = request.method === 'POST' ? 'create' : 'get';
  return { type: 'access.check', body: { user, verb, resource: 'nodes', name: nodeOf(from), subresource } };
}

/** Returns a refusal as plain text. */
export function kubeletRefusalOf({ status: { code = 500, message = '' } }: StatusError): HttpResponse {
  const [, user, verb, part] = /User "([^"]*)" cannot (\w+) resource "nodes\/(\w+)/.exec(message) ?? [];
  const body = user ? `Forbidden (user=${user}, verb=${verb}, resource=nodes, subresource(s)=[${part}])` : message;
  return { status: code, headers: { 'content-type': 'text/plain; charset=utf-8' }, body };
}
