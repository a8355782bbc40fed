/** The condition `Available` of an APIService with a Service (kube-aggregator's `remote_available_controller.go`). */

import type { EndpointSlice, KubernetesObject, Service } from '../../../objects.ts';
import { toRfc3339 } from '../../../time.ts';
import { conditionOf, conditionStatus } from '../../conditions.ts';
import { isEndpointReady } from '../discovery/endpoint-slice.ts';
import type { APIService } from './api-service.ts';

/** The resource of APIServices in messages. */
export const apiServiceResource = 'apiservices.apiregistration.k8s.io';

/** Selects the APIServices that the API server has not made for its own groups. */
export const addedApiServices = {
  resource: apiServiceResource,
  labelSelector: '!kube-aggregator.kubernetes.io/automanaged',
} as const;

/** What the condition says. */
export interface AvailableCondition {
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

/** The condition of a server that can be used. */
export const passedChecks: AvailableCondition = { status: 'True', reason: 'Passed', message: 'all checks passed' };

/** Returns whether an APIService has failed a check. */
export function isUnavailable(apiService: KubernetesObject): boolean {
  return conditionStatus(apiService, 'Available') === 'False';
}

/** Returns why the Service of an APIService leads to no server, or undefined if it leads to one. */
export function findServiceProblem(
  apiService: APIService,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): AvailableCondition | undefined {
  const { namespace, name, port } = apiService.spec?.service ?? {};
  const subject = `service/${name} in "${namespace}"`;
  if (service === undefined) return failed('ServiceNotFound', `${subject} is not present`);
  const { type, clusterIP, ports } = service.spec;
  if (type === 'ExternalName') return undefined;
  const servicePort = ports?.find((one) => one.port === port);
  const portName = servicePort?.name ?? '';
  if (servicePort !== undefined && slices.some((slice) => serves(slice, portName))) return undefined;
  // Kubernetes does not look at the endpoints of the other types. Its request for the discovery document fails instead.
  if (type !== 'ClusterIP') {
    const url = discoveryUrl(apiService, clusterIP);
    return failedDiscovery(url, `Get "${url}": dial tcp ${clusterIP}:${port}: connect: connection refused`);
  }
  if (servicePort === undefined) return failed('ServicePortError', `${subject} is not listening on port ${port}`);
  if (slices.length === 0) return failed('EndpointsNotFound', `cannot find endpointslices for ${subject}`);
  return failed('MissingEndpoints', `endpointslices for ${subject} have no addresses with port name "${portName}"`);
}

function serves({ endpoints, ports }: EndpointSlice, portName: string): boolean {
  const hasPort = (ports ?? []).some(({ name = '', port }) => name === portName && port !== undefined);
  return hasPort && (endpoints ?? []).some(isEndpointReady);
}

function failed(reason: string, message: string): AvailableCondition {
  return { status: 'False', reason, message };
}

/** Returns the URL of a server's discovery document, by default with the name of its Service. */
export function discoveryUrl({ spec = {} }: APIService, host?: string): string {
  const { name, namespace, port } = spec.service ?? {};
  return `https://${host ?? `${name}.${namespace}.svc`}:${port}/apis/${spec.group}/${spec.version}`;
}

/** Returns the condition of a server that has not sent its discovery document. */
export function failedDiscovery(url: string, error: string): AvailableCondition {
  return failed('FailedDiscoveryCheck', `failing or missing response from ${url}: ${error}`);
}

/** Returns whether the server itself was asked and has failed. Only a gateway asks, and only it takes that back. */
export function hasServerFailed(apiService: APIService): boolean {
  const { message = '' } = conditionOf(apiService.status?.conditions, 'Available') ?? {};
  return message.includes(discoveryUrl(apiService));
}

/** Returns an APIService with this condition, or undefined if it has it already. */
export function withAvailability(
  apiService: APIService,
  condition: AvailableCondition,
  nowMs: number,
): APIService | undefined {
  const { conditions = [] } = apiService.status ?? {};
  const old = conditionOf(conditions, 'Available');
  if (old?.status === condition.status && old.message === condition.message) return undefined;
  const since = old?.status === condition.status ? old.lastTransitionTime : undefined;
  const available = { type: 'Available', ...condition, lastTransitionTime: since ?? toRfc3339(nowMs) };
  return { ...apiService, status: { conditions: [available, ...conditions.filter((one) => one !== old)] } };
}
