/** The addresses at which routes and Services are reached from outside the cluster. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { backendsOf, isForMesh } from '../../lab/story/application/learn/routes.ts';
import type { JsonObject } from '../../protocol/json-object.ts';
import { objectsOf, textOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { roleOf } from './kind-roles.ts';
import type { RenderedObject } from './object-diff.ts';
import { type ObjectReference, writtenNamespaceOf } from './object-index.ts';

/** One way in. */
export interface ServedAddress {
  readonly owner: RenderedObject;
  /** `*` for any. What has no host name gets the name of its object: `service/web`. */
  readonly host: string;
  /** Without a trailing slash or wildcard, so the root is empty. For a Service, its port: `:443`. */
  readonly path: string;
  readonly services: readonly ObjectReference[];
}

/** The hosts and paths of one rule, and the part of the spec that has its backends. */
interface RouteRule {
  readonly hosts: readonly string[];
  readonly paths: readonly unknown[];
  readonly part: unknown;
}

const itemsAt = (value: unknown, path: string) => objectsOf(valueAt(value, path));

/** Returns the addresses of an object; none unless it is a route, or a Service that is reached from outside. */
export function addressesOf(owner: RenderedObject): ServedAddress[] {
  const { object } = owner;
  const role = roleOf(object);
  if (role === 'service') return addressesOfService(owner);
  if (role !== 'route' || isForMesh(object)) return [];
  return rulesOf(object).flatMap(({ hosts, paths, part }) => {
    const services = servicesIn(owner, part);
    return (hosts.length > 0 ? hosts : ['*']).flatMap((host) =>
      (paths.length > 0 ? paths : ['']).map((path) => ({
        owner,
        host: host.toLowerCase(),
        path: prefixOf(textOf(path)),
        services,
      })),
    );
  });
}

/** Returns the Services that a route names, also one for the calls within a mesh. */
export function servicesIn(owner: RenderedObject, part: unknown = valueAt(owner.object, 'spec')): ObjectReference[] {
  return backendsOf({ ...owner.object, spec: part } as KubernetesObject).map(({ host, namespace }) => {
    const [name = '', inHost] = host.split('.');
    return { kind: 'Service', name, namespace: namespace ?? inHost ?? writtenNamespaceOf(owner) };
  });
}

function addressesOfService(owner: RenderedObject): ServedAddress[] {
  const { object } = owner;
  const { name } = object.metadata;
  if (!/^(LoadBalancer|NodePort)$/.test(textOf(valueAt(object, 'spec.type')))) return [];
  const isBalanced = valueAt(object, 'spec.type') === 'LoadBalancer';
  const services = [{ kind: 'Service', name, namespace: writtenNamespaceOf(owner) }];
  return itemsAt(object, 'spec.ports').flatMap(({ port, nodePort }) => [
    ...(isBalanced ? [{ owner, host: `service/${name}`, path: `:${port}`, services }] : []),
    // Nobody outside relies on a node port that the cluster has drawn.
    ...(nodePort === undefined ? [] : [{ owner, host: 'nodes', path: `:${nodePort}`, services }]),
  ]);
}

function rulesOf(object: KubernetesObject): RouteRule[] {
  const spec = valueAt(object, 'spec');
  const ownName = `${object.kind.toLowerCase()}/${object.metadata.name}`;
  const hostAt = (path: string) => [textOf(valueAt(spec, path)) || ownName];
  switch (object.kind) {
    case 'Ingress':
      return rulesOfIngress(spec);
    case 'VirtualService':
      return ['http', 'tcp', 'tls']
        .flatMap((protocol) => itemsAt(spec, protocol))
        .map((part) => ({
          hosts: textsOf(valueAt(spec, 'hosts')),
          paths: itemsAt(part, 'match').map((match) => Object.values(match.uri ?? {})[0]),
          part,
        }));
    case 'Route':
      return [{ hosts: hostAt('host'), paths: [valueAt(spec, 'path')], part: spec }];
    case 'HTTPProxy':
      return [
        ...itemsAt(spec, 'routes'),
        ...itemsAt(spec, 'includes'),
        ...objectsOf([valueAt(spec, 'tcpproxy') ?? []].flat()),
      ].map((part) => ({
        hosts: hostAt('virtualhost.fqdn'),
        paths: itemsAt(part, 'conditions').flatMap(({ prefix, exact }) => prefix ?? exact ?? []),
        part,
      }));
    case 'TargetGroupBinding':
      return [{ hosts: [ownName], paths: [], part: spec }];
    case 'IngressRoute':
    case 'IngressRouteTCP':
    case 'IngressRouteUDP':
      return itemsAt(spec, 'routes').map(ruleOfTraefik);
    default:
      return itemsAt(spec, 'rules').map((part) => ({
        hosts: textsOf(valueAt(spec, 'hostnames')),
        paths: itemsAt(part, 'matches').map((match) => valueAt(match, 'path.value')),
        part,
      }));
  }
}

function rulesOfIngress(spec: unknown): RouteRule[] {
  const fallback = valueAt(spec, 'defaultBackend') ?? valueAt(spec, 'backend');
  const rules = itemsAt(spec, 'rules').flatMap((rule): RouteRule[] => {
    const hosts = textsOf([rule.host]).filter(Boolean);
    const paths = itemsAt(rule, 'http.paths');
    if (paths.length === 0) return [{ hosts, paths: [], part: fallback ?? {} }];
    return paths.map((part) => ({ hosts, paths: [part.path], part }));
  });
  return fallback === undefined ? rules : [...rules, { hosts: [], paths: [], part: fallback }];
}

/** Reads matchers such as Host(`a.example.com`) && PathPrefix(`/api`). */
function ruleOfTraefik(part: JsonObject): RouteRule {
  const calls = [...textOf(part.match).matchAll(/(?<![!\w])(Host|Path)\w{0,10}\(([^()]{0,2000})\)/g)];
  const argumentsOf = (matcher: string) =>
    calls.flatMap(([, name, list = '']) => (name === matcher ? list.split(/[`"]/).filter((_, i) => i % 2 === 1) : []));
  return { hosts: argumentsOf('Host'), paths: argumentsOf('Path'), part };
}

/** Returns the fixed beginning of a path, so that `/api`, `/api/*` and `/api(/|$)(.*)` are the same. */
function prefixOf(path: string): string {
  const [fixed = ''] = path.replace(/^\^/, '').split(/\/\?|\.[*+]|[*($[]/, 1);
  return fixed.endsWith('/') ? fixed.slice(0, -1) : fixed;
}

/** Returns an address for a sentence: `shop.example.com/api`, `port 443 of the Service web`. */
export function describeAddress({ owner, host, path }: ServedAddress): string {
  const { kind, metadata } = owner.object;
  if (kind === 'Service')
    return host === 'nodes'
      ? `node port ${path.slice(1)}`
      : `port ${path.slice(1)} of the load balancer ${metadata.name}`;
  if (host === '*' || host.includes('/')) return `the path ${path || '/'} of the ${kind} ${metadata.name}`;
  return host + path;
}
