/** The addresses at which routes and Services are reached from outside the cluster. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { JsonObject } from '../../protocol/json-object.ts';
import { objectsOf, textOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { backendsOf, isForMesh } from '../../story/application/learn/routes.ts';
import { roleOf } from './kind-roles.ts';
import type { RenderedObject } from './object-diff.ts';
import { type ObjectReference, writtenNamespaceOf } from './object-index.ts';

/** One way in. */
export interface ServedAddress {
  readonly owner: RenderedObject;
  /** `*` for any. What has no host name gets the name of its object: `service/web`. */
  readonly host: string;
  /** Without a trailing slash or wildcard, so the root is empty. For a Service, its port: `:443`, `:53-UDP`. */
  readonly path: string;
  /** Whether the paths below it are left out. */
  readonly isExact?: boolean;
  readonly services: readonly ObjectReference[];
}

/** The hosts and paths of one rule, and the part of the spec that has its backends. */
interface RouteRule {
  readonly hosts: readonly string[];
  readonly paths: readonly unknown[];
  /** Further paths, which must match exactly. */
  readonly exactPaths?: readonly unknown[];
  readonly part: unknown;
}

const itemsAt = (value: unknown, path: string) => objectsOf(valueAt(value, path));

/** Returns the addresses of an object; none unless it is a route, or a Service that is reached from outside. */
export function addressesOf(owner: RenderedObject): ServedAddress[] {
  const { object } = owner;
  const role = roleOf(object);
  if (role === 'service') return addressesOfService(owner);
  if (role !== 'route' || isForMesh(object)) return [];
  const rules = rulesOf(object).filter(({ part }) => !isSwitchedOff(part));
  return rules.flatMap(({ hosts, paths, exactPaths = [], part }) => {
    const services = servicesIn(owner, part);
    const prefixes = paths.length + exactPaths.length > 0 ? paths : [''];
    return (hosts.length > 0 ? hosts : ['*']).flatMap((host) =>
      [...prefixes, ...exactPaths].map((path) => ({
        owner,
        host: host.toLowerCase(),
        path: prefixOf(textOf(path)),
        isExact: !prefixes.includes(path),
        services,
      })),
    );
  });
}

/** The Gateway API and OpenShift send no request to a backend with the weight 0. */
function isSwitchedOff(rule: unknown): boolean {
  const backends = objectsOf(['backendRefs', 'to', 'alternateBackends'].flatMap((field) => valueAt(rule, field) ?? []));
  return backends.length > 0 && backends.every(({ weight }) => weight === 0);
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
  const pathOf = (port: unknown, protocol: unknown) =>
    protocol && protocol !== 'TCP' ? `:${port}-${protocol}` : `:${port}`;
  return itemsAt(object, 'spec.ports').flatMap(({ port, nodePort, protocol }) => [
    ...(isBalanced ? [{ owner, host: `service/${name}`, path: pathOf(port, protocol), services }] : []),
    // Nobody outside relies on a node port that the cluster has drawn.
    ...(nodePort === undefined ? [] : [{ owner, host: 'nodes', path: pathOf(nodePort, protocol), services }]),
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
          paths: itemsAt(part, 'match')
            .filter((match) => valueAt(match, 'uri.exact') === undefined)
            .map((match) => Object.values(match.uri ?? {})[0]),
          exactPaths: itemsAt(part, 'match').flatMap((match) => valueAt(match, 'uri.exact') ?? []),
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
        paths: itemsAt(part, 'conditions').flatMap(({ prefix }) => prefix ?? []),
        exactPaths: itemsAt(part, 'conditions').flatMap(({ exact }) => exact ?? []),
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
        paths: itemsAt(part, 'matches')
          .filter((match) => valueAt(match, 'path.type') !== 'Exact')
          .map((match) => valueAt(match, 'path.value')),
        exactPaths: itemsAt(part, 'matches')
          .filter((match) => valueAt(match, 'path.type') === 'Exact')
          .map((match) => valueAt(match, 'path.value')),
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
    return paths.map((part) =>
      part.pathType === 'Exact'
        ? { hosts, paths: [], exactPaths: [part.path], part }
        : { hosts, paths: [part.path], part },
    );
  });
  return fallback === undefined ? rules : [...rules, { hosts: [], paths: [], part: fallback }];
}

/** Reads matchers such as Host(`a.example.com`) && PathPrefix(`/api`). */
function ruleOfTraefik(part: JsonObject): RouteRule {
  const calls = [...textOf(part.match).matchAll(/(?<![!\w])((?:Host|Path)\w{0,10})\(([^()]{0,2000})\)/g)];
  const argumentsOf = (matcher: RegExp) =>
    calls.flatMap(([, name = '', list = '']) =>
      matcher.test(name) ? list.split(/[`"]/).filter((_, i) => i % 2 === 1) : [],
    );
  return { hosts: argumentsOf(/^Host/), paths: argumentsOf(/^Path./), exactPaths: argumentsOf(/^Path$/), part };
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
