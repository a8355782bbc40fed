/** Finds the routes that cannot work: they miss their Service, its ports, a ReferenceGrant or a listener. */

import { fieldAt } from '../../../cluster/manifests/field-values.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import type { WrongRoute } from '../application.ts';
import { targetPortOf } from '../play/workloads.ts';
import { findListenerMismatch, isOfGatewayApi, lacksGrant } from './gateway-api.ts';
import type { IndexedService } from './parts.ts';
import { classOf, type FoundRoutes, type RouteBackend } from './routes.ts';

type RouteMiss = Omit<WrongRoute, 'route' | 'to' | 'position'>;

/** Returns the wrong routes. One to a Service that the files lack may mean one of those that nothing is known to reach. */
export function findWrongRoutes(
  { backends, unknown, gatewayApi }: FoundRoutes,
  unreached: readonly IndexedService[],
  notes: string[],
): WrongRoute[] {
  const wrong = backends.flatMap((backend) => {
    const { host, to, title, manifest, isMistyped } = backend;
    const miss = isMistyped ? { host } : (findWrongPort(backend) ?? findRefusal(backend, gatewayApi));
    return miss === undefined ? [] : [{ route: title, to: to.name, ...miss, position: manifest.position }];
  });
  const unsure = unknown.flatMap(({ host, title, manifest }) => {
    const to = unreached.find(({ service }) => service.metadata.name === host) ?? unreached[0];
    return to === undefined ? [] : [{ route: title, to: to.name, host, isGuess: true, position: manifest.position }];
  });
  const hosts = [...new Set(unknown.map(({ host }) => host))];
  if (hosts.length > 0) notes.push(`Routes also lead to Services that are not in these files: ${joinNames(hosts)}.`);
  return [...wrong, ...unsure];
}

/** The classes of ingress controllers that look only at the numbers and names of a Service's own ports. */
const strictClasses = /\b(traefik|alb|gce|contour|kong)\b/;

function findWrongPort({ port, to, manifest: { object } }: RouteBackend): RouteMiss | undefined {
  if (object.kind === 'Route') return findWrongEndpointPort(object, to);
  const isAmong = (field: 'port' | 'name' | 'targetPort') =>
    to.ports.some((one) => String(one[field]) === String(port));
  if (port === undefined) return isOfGatewayApi(object) ? { lacks: 'port' } : undefined;
  if (isAmong('port')) return undefined;
  if (isAmong('name')) return isOfGatewayApi(object) ? { lacks: 'port' } : undefined;
  // AWS's controller takes such a backend from an annotation.
  if (port === 'use-annotation') return undefined;
  const isTargetPort = object.kind === 'Ingress' && isAmong('targetPort') && !strictClasses.test(classOf(object));
  // ingress-nginx accepts the port of the pods.
  return isTargetPort && classOf(object).includes('nginx') ? undefined : { port, isTargetPort };
}

/** A Route of OpenShift chooses among the ports of the endpoints: they have the Service's names, and the pods' numbers. */
function findWrongEndpointPort(
  route: KubernetesObject,
  { ports, parts, service }: IndexedService,
): RouteMiss | undefined {
  const port = fieldAt(route, ['spec', 'port', 'targetPort']) as WrongRoute['port'];
  const endpointPorts = ports
    .flatMap((one) => [one.name, ...parts.map(({ main }) => targetPortOf(service, one.port, main.pod))])
    .flatMap((one) => (one ? String(one) : []));
  return !port || endpointPorts.includes(String(port))
    ? undefined
    : { port, endpointPorts: [...new Set(endpointPorts)] };
}

function findRefusal(
  { to, manifest: { object }, isForMesh }: RouteBackend,
  all: readonly KubernetesObject[],
): RouteMiss | undefined {
  if (!isOfGatewayApi(object) || isForMesh) return undefined;
  const listener = findListenerMismatch(object, all);
  if (listener !== undefined) return { listener };
  return lacksGrant(object, to.service, all) ? { lacks: 'grant' } : undefined;
}
