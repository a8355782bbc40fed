/** The status of Ingresses: the addresses at which their controller is reached. */

import type * as networking from '../../../protocol/api-types/networking-v1.ts';
import type { Node } from '../../../protocol/objects.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import { expandVariables, variablesOf } from '../pod-access.ts';
import type { Ingress } from './ingress-routes.ts';
import { type IngressState, isOwnIngress, resources } from './ingress-state.ts';
import { type ProxyProcess, readerOf } from './proxy-process.ts';
import { writtenKeyOf } from './route-index.ts';
import { updateStatus } from './status-updates.ts';

type Address = networking.IngressLoadBalancerIngress;

/** The flags and variables with which controllers are told their Service. */
export const serviceSettings = [
  'publish-service',
  'providers.kubernetesingress.ingressendpoint.publishedservice',
  'CONTROLLER_PUBLISH_SERVICE',
];

/** Asks for the address of the node, if the controller has no Service to show. Only ingress-nginx shows nodes. */
export function readNode(process: ProxyProcess, { known }: IngressState): void {
  if (known.className !== 'nginx' || publishedService(process) !== undefined) return;
  const name = nodeOf(process.actor.address) ?? '';
  process.callApi({ verb: 'get', resource: 'nodes', name, ...readerOf(process) }, 'read-node');
}

/** Returns the address of a node for people outside. */
export function addressOfNode({ status }: Node): string | undefined {
  const ofType = (type: string) => status?.addresses?.find((one) => one.type === type)?.address;
  return ofType('ExternalIP') ?? ofType('InternalIP');
}

/**
 * Writes the status of those Ingresses of the controller that show other addresses. It writes the same addresses only once:
 * controllers with different ones would answer each other's writes for ever.
 */
export function writeStatuses(
  process: ProxyProcess,
  ingress: IngressState,
  objects: readonly Ingress[],
  addresses: readonly Address[],
): void {
  const text = JSON.stringify(addresses);
  for (const object of objects) {
    if (!isOwnIngress(ingress, object)) continue;
    const key = writtenKeyOf(resources.ingresses, object);
    const shown = JSON.stringify(object.status?.loadBalancer?.ingress ?? []);
    const isWritten = shown === text || ingress.written.get(key) === text;
    ingress.written.set(key, text);
    if (isWritten) continue;
    updateStatus(process, resources.ingresses, object, { loadBalancer: { ingress: addresses } });
  }
}

function publishedService(process: ProxyProcess): string | undefined {
  const variables = variablesOf(process);
  const setting = serviceSettings.map((name) => variables[name]).find((value) => value !== undefined);
  return setting === undefined ? undefined : expandVariables(setting, variables);
}

/** Returns the addresses of the controller's Service, as ingress-nginx finds them, or that of its node. */
export function addressesOf(process: ProxyProcess, { services, nodeAddress, known }: IngressState): Address[] {
  const name = publishedService(process);
  if (name === undefined) return nodeAddress === undefined ? [] : [{ ip: nodeAddress }];
  const service = services.objects.get(name);
  if (service === undefined) return [];
  const { type, clusterIP = '', externalIPs = [], externalName = '' } = service.spec;
  const external = externalIPs.map((ip) => ({ ip }));
  if (type === 'LoadBalancer') return [...(service.status?.loadBalancer?.ingress ?? []).map(shownAddress), ...external];
  if (type === 'ExternalName') return [{ hostname: externalName }];
  if (external.length > 0) return external;
  return known.className === 'nginx' ? [{ ip: clusterIP }] : [];
}

function shownAddress({ ip, hostname }: { ip?: string; hostname?: string }): Address {
  return { ...(ip && { ip }), ...(hostname && { hostname }) };
}
