/** What the ingress controllers of a cluster act on, and where they are simpler than the real ones. */

import type { Omission } from '../../../protocol/assumptions.ts';
import { programAnnotation, unchangedProgramOf } from '../../../protocol/container-program.ts';
import { istioRoleOf } from '../../../protocol/istio.ts';
import {
  allOf,
  type ClusterInventory,
  classes,
  type DeclareScope,
  type InventoryContainer,
  type KindScope,
  only,
  titleOf,
} from '../../../protocol/model-scope.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { flagsOf } from '../pod-access.ts';
import {
  type Gateway,
  type GatewayClass,
  type GatewayRoute,
  gatewayResources,
  type HttpRouteField,
  referencedResources,
  routeResources,
} from './gateway-api.ts';
import { classAnnotation, type Ingress, type IngressClass, isServed, rewriteAnnotation } from './ingress-routes.ts';
import { configMaps, resources } from './ingress-state.ts';
import { serviceSettings } from './ingress-status.ts';
import { hasProxyMark, type KnownController, knownControllers } from './known-controllers.ts';
import { nginxAnnotations, nginxConfigKeys } from './nginx-settings.ts';
import { configMapOf, readFlag, withFlags } from './proxy-flags.ts';

/** A container that routes requests. */
interface Proxy extends InventoryContainer {
  readonly product: string;
  readonly known: KnownController;
}

const backend = allOf('service');
const ingressSpec = {
  ingressClassName: true,
  defaultBackend: backend,
  rules: { host: true, http: { paths: { ...allOf('path pathType'), backend } } },
} as const;

/** The scope of ingress controllers and mesh proxies. */
export const ingressScope: DeclareScope = (cluster) => {
  const proxies = cluster.containers.flatMap(proxyOf);
  const controllers = [...new Set(proxies.map(({ known }) => known))].filter(({ isMesh }) => !isMesh);
  const hasNginx = controllers.includes(knownControllers.nginx);
  return {
    kinds: {
      [resources.classes]: { fields: { spec: allOf('controller') } },
      [resources.ingresses]: {
        fields: { spec: ingressSpec },
        annotations: [classAnnotation, rewriteAnnotation, ...(hasNginx ? nginxAnnotations : [])],
      },
      ...gatewayKinds(cluster, controllers),
    },
    omissions: [
      ...findUnserved(cluster, controllers),
      ...proxies.map((proxy) => describeProxy(cluster, proxy)),
      ...findAnyService(cluster),
    ],
  };
};

function proxyOf(candidate: InventoryContainer): Proxy[] {
  const { program, container, pod } = candidate;
  const product = istioRoleOf(container) === 'router' ? 'istio' : (program.ingressController ?? program.meshProxy);
  if (product === undefined || (istioRoleOf(container) ?? 'router') !== 'router') return [];
  const known = knownControllers[product];
  const { command = [], args = [], env = [] } = container;
  const isProxy =
    pod.metadata.annotations?.[programAnnotation] !== undefined ||
    hasProxyMark(known, [...command, ...args, ...env.map(({ name }) => name)]);
  return isProxy ? [{ ...candidate, product, known }] : [];
}

function gatewayKinds(cluster: ClusterInventory, controllers: readonly KnownController[]): Record<string, KindScope> {
  const names = controllers.flatMap(({ gatewayController }) => gatewayController ?? []);
  if (names.length === 0) return {};
  const served = cluster
    .objectsOf<GatewayClass>(gatewayResources.classes)
    .filter(({ spec }) => names.includes(spec?.controllerName ?? ''));
  const gatewayClassName = classes(...served.map(({ metadata }) => metadata.name));
  const listeners = {
    ...allOf('name hostname port'),
    protocol: only('HTTP', 'HTTPS'),
    tls: { certificateRefs: true, mode: only('Terminate') },
    allowedRoutes: true,
  } as const;
  // What a product ignores stays an assumption, so that the run says why the field has no effect.
  const serving = controllers.filter((known) =>
    served.some(({ spec }) => spec?.controllerName === known.gatewayController),
  );
  const acts = (field: HttpRouteField) =>
    serving.length > 0 && serving.every(({ httpRouteFields }) => httpRouteFields?.includes(field));
  const timeouts = (['request', 'backendRequest'] as const).filter(acts);
  const rules = {
    name: true,
    ...(timeouts.length > 0 && { timeouts: allOf(timeouts.join(' ')) }),
    ...(acts('retry') && { retry: allOf('attempts backoff codes') }),
    matches: {
      method: true,
      path: { value: true, type: only('Exact', 'PathPrefix') },
      headers: { ...allOf('name value'), type: only('Exact') },
    },
    filters: { ...allOf('requestRedirect urlRewrite'), type: only('RequestRedirect', 'URLRewrite') },
    backendRefs: { ...allOf('group name namespace port weight'), kind: only('Service') },
  } as const;
  const grpcRules = {
    name: true,
    matches: { method: { ...allOf('method service'), type: only('Exact') }, headers: rules.matches.headers },
    backendRefs: rules.backendRefs,
  } as const;
  const parentRefs = { ...allOf('group name namespace port sectionName'), kind: only('Gateway') };
  return {
    [gatewayResources.classes]: { fields: { spec: { description: true, controllerName: classes(...names) } } },
    [gatewayResources.gateways]: { fields: { spec: { gatewayClassName, listeners } } },
    [gatewayResources.routes]: { fields: { spec: { hostnames: true, parentRefs, rules } } },
    [routeResources.GRPCRoute]: { fields: { spec: { hostnames: true, parentRefs, rules: grpcRules } } },
    [referencedResources.grants]: { fields: true },
  };
}

/** Finds the Ingresses that no controller serves. */
function findUnserved(cluster: ClusterInventory, controllers: readonly KnownController[]): Omission[] {
  const byName = new Map(cluster.objectsOf<IngressClass>(resources.classes).map((one) => [one.metadata.name, one]));
  return cluster
    .objectsOf<Ingress>(resources.ingresses)
    .filter((ingress) => !controllers.some((known) => isServed(ingress, byName, known)))
    .map((ingress): Omission => {
      const className = ingress.spec?.ingressClassName ?? ingress.metadata.annotations?.[classAnnotation];
      if (className === undefined) return { name: 'kinds', subject: titleOf(ingress) };
      return { name: 'classes', subject: `ingressClassName=${className}`, owner: titleOf(ingress) };
    });
}

/** Finds the GRPCRoutes that match a method of any service. */
function findAnyService(cluster: ClusterInventory): Omission[] {
  return cluster.objectsOf<GatewayRoute>(routeResources.GRPCRoute).flatMap((route): Omission[] => {
    const methods = (route.spec?.rules ?? []).flatMap(({ matches = [] }) => matches.map(({ method }) => method));
    if (!methods.some((one) => typeof one === 'object' && !one.service)) return [];
    const owner = titleOf(route);
    return [
      { name: 'fields', subject: 'method', owner, text: `a method without a service in ${owner} matches every call` },
    ];
  });
}

/** Returns whether the Gateways of a controller have two ports for HTTP, or two for HTTPS. */
function hasSeveralPorts(cluster: ClusterInventory, { gatewayController }: KnownController): boolean {
  const own = cluster
    .objectsOf<GatewayClass>(gatewayResources.classes)
    .flatMap(({ metadata, spec }) => (spec?.controllerName === gatewayController ? metadata.name : []));
  const listeners = cluster
    .objectsOf<Gateway>(gatewayResources.gateways)
    .flatMap(({ spec }) => (own.includes(spec?.gatewayClassName ?? '') && spec?.listeners) || []);
  const portsOf = (wanted: string) =>
    new Set(listeners.flatMap(({ protocol, port }) => (protocol === wanted ? port : [])));
  return portsOf('HTTP').size > 1 || portsOf('HTTPS').size > 1;
}

/** Names the settings of a proxy that have no effect, and what is not taken from the real product. */
function describeProxy(cluster: ClusterInventory, { product, known, container, pod }: Proxy): Omission {
  const flags = flagsOf([...(container.command ?? []), ...(container.args ?? [])]);
  const configMap = configMapOf(known, { POD_NAMESPACE: pod.metadata.namespace ?? 'default', ...flags });
  const read = [...serviceSettings, ...(configMap === undefined ? [] : ['configmap'])];
  const ignoredFlags = Object.entries(flags)
    .filter(([name, text]) => name.length > 1 && !read.includes(name) && readFlag(known, name, text) === undefined)
    .map(([name]) => `--${name}`);
  const ignoredKeys = cluster
    .objectsOf<KubernetesObject & { data?: object }>(configMaps)
    .filter(({ metadata }) => `${metadata.namespace ?? 'default'}/${metadata.name}` === configMap)
    .flatMap(({ data }) => Object.keys(data ?? {}))
    .filter((key) => !nginxConfigKeys.includes(key));
  const ignored = [
    ...(known.className === 'nginx'
      ? []
      : [known.istio ? 'the mesh configuration' : 'its configuration files, variables and custom resources']),
    ...listed(ignoredFlags, 'flags'),
    ...listed([...new Set(ignoredKeys)], 'keys').map((keys) => `${keys} of its ConfigMap`),
  ];
  const parts = [
    `it uses new routes at once${hasUserPrograms(cluster) ? '' : ', and keeps waiting for a pod after its client has gone'}`,
    ...(ignored.length === 0 ? [] : [`it ignores ${ignored.join(', and ')}`]),
    ...(withFlags(known, flags).entryPoints === undefined && hasSeveralPorts(cluster, known)
      ? ['listeners with the same protocol share their routes, whatever their ports']
      : []),
    ...(known.unsourced === undefined ? [] : [`${known.unsourced} are guessed`]),
  ];
  return { name: 'proxies', subject: product, text: `the proxy ${product} is simplified: ${parts.join('; ')}` };
}

/** Returns the first three names and the number of the others, or nothing if there are none. */
function listed(names: readonly string[], plural: string): string[] {
  if (names.length === 0) return [];
  return [
    names.length <= 4 ? names.join(', ') : `${names.slice(0, 3).join(', ')} and ${names.length - 3} more ${plural}`,
  ];
}

/** Only then does a proxy hear of a client that has gone. */
function hasUserPrograms({ containers }: ClusterInventory): boolean {
  return containers.some(({ program }) => unchangedProgramOf(program) !== undefined);
}
