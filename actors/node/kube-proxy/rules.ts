/** The forwarding rules of a Service on a node. */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { memoizeByPair } from '../../../protocol/memoize.ts';
import type { ForwardingRule, LoadBalancing } from '../../../protocol/messages/forwarding-rules.ts';
import type { EndpointSlice, Service, ServicePort } from '../../../protocol/objects.ts';
import { backendsOf, clusterSockets, localSockets, type NodePlace, type PortBackends } from './backends.ts';
import type { KubeProxyConfig } from './flags.ts';

/** The node's settings that the rules depend on. */
export interface ProxyView extends NodePlace {
  readonly balancing: LoadBalancing;
}

/** The label of Services that another proxy handles. */
const otherProxyLabel = 'service.kubernetes.io/service-proxy-name';

/** The default seconds of ClientIP affinity (`DefaultClientIPServiceAffinitySeconds`). */
const defaultAffinitySeconds = 10_800;

/** Returns the balancing of a proxy mode. */
export function balancingOf(config: KubeProxyConfig): LoadBalancing {
  return config['proxy-mode'] === 'ipvs' ? config['ipvs-scheduler'] : 'random';
}

/** Returns a Service's rules, one for each port. Headless, ExternalName and other proxies' Services have none. */
export function rulesOf(service: Service, slices: readonly EndpointSlice[], view: ProxyView): ForwardingRule[] {
  const { clusterIP, type, ports } = service.spec;
  const isServed = clusterIP !== undefined && clusterIP !== '' && clusterIP !== 'None' && type !== 'ExternalName';
  if (!isServed || service.metadata.labels?.[otherProxyLabel] !== undefined) return [];
  return (ports ?? [])
    .filter((port) => port.protocol !== 'SCTP')
    .map((port) => {
      const backends = backendsOf(slices, port);
      const make = () => ruleOf(service, clusterIP, port, backends, view);
      if (backends.hasNodeHints || localTrafficOf(service.spec) !== undefined) return make();
      const sharers = backends.hasZoneHints ? `${view.balancing} ${view.zone}` : view.balancing;
      return sharedRules(service, backends)
        .getOrInsertComputed(port, () => new Map())
        .getOrInsertComputed(sharers, make);
    });
}

/** The rules that do not depend on the node. Nodes share them as long as they see the same Service and slices. */
const sharedRules = memoizeByPair(
  (_service: Service, _backends: PortBackends) => new Map<ServicePort, Map<string, ForwardingRule>>(),
);

function ruleOf(
  service: Service,
  clusterIP: string,
  port: ServicePort,
  backends: PortBackends,
  view: ProxyView,
): ForwardingRule {
  const { spec, status } = service;
  const ingress = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, ipMode }) =>
    ip === undefined || ipMode === 'Proxy' ? [] : [ip],
  );
  const localTraffic = localTrafficOf(spec);
  const endpoints = clusterSockets(backends, view);
  const { serving } = backends;
  return {
    key: `${objectKey(service)}:${port.name ?? ''}`,
    protocol: port.protocol === 'UDP' ? 'UDP' : 'TCP',
    clusterIP,
    port: port.port,
    nodePort: port.nodePort ?? 0,
    externalIPs: [...(spec.externalIPs ?? []), ...ingress],
    balancing: view.balancing,
    affinitySeconds: affinitySeconds(service),
    endpoints,
    ...(port.protocol === 'UDP' && serving.length > endpoints.length && { servingEndpoints: serving }),
    ...(spec.healthCheckNodePort && { healthCheckNodePort: spec.healthCheckNodePort }),
    ...(localTraffic && { localEndpoints: localSockets(backends, view.node), localTraffic }),
  };
}

/** Returns which traffic may only go to the node's own endpoints, or undefined for none. */
function localTrafficOf(spec: Service['spec']): ForwardingRule['localTraffic'] {
  const isInternal = spec.internalTrafficPolicy === 'Local';
  if (spec.externalTrafficPolicy === 'Local') return isInternal ? 'all' : 'external';
  return isInternal ? 'internal' : undefined;
}

function affinitySeconds({ spec }: Service): number {
  if (spec.sessionAffinity !== 'ClientIP') return 0;
  return spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? defaultAffinitySeconds;
}
