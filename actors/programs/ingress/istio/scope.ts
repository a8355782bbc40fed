/** What Istio's proxies act on. All other fields and kinds of Istio become assumptions of the run. */

import type { Omission } from '../../../../protocol/assumptions.ts';
import { istioRoleOf, readProxyConfig } from '../../../../protocol/istio.ts';
import { injectKey, proxyConfigKey, templatesKey } from '../../../../protocol/istio-injection.ts';
import { allOf, type DeclareScope, type InventoryContainer, only, titleOf } from '../../../../protocol/model-scope.ts';
import { istioResources, itemsOf, type VirtualService } from './resources.ts';
import { unknownConditions } from './virtual-services.ts';

const text = allOf('exact prefix');
const trafficPolicy = {
  loadBalancer: { simple: only('LEAST_REQUEST', 'ROUND_ROBIN', 'RANDOM') },
  outlierDetection: allOf(
    'consecutive5xxErrors consecutiveGatewayErrors interval baseEjectionTime maxEjectionPercent minHealthPercent',
  ),
};
const servers = {
  ...allOf('name hosts'),
  port: { ...allOf('name number'), protocol: only('HTTP', 'HTTPS', 'HTTP2', 'GRPC') },
};

const annotations = [
  ...[injectKey, templatesKey, proxyConfigKey, 'istio.io/rev'],
  ...['nativeSidecar', 'proxyCPU*', 'proxyMemory*', 'status'].map((name) => `sidecar.istio.io/${name}`),
];

const sidecars: Omission = {
  name: 'proxies',
  subject: 'istio-sidecar',
  text:
    "Istio's sidecars have the default mesh configuration of Istio 1.30, without mTLS; they and their injection do not " +
    'depend on istiod; probes bypass them; rules for headless Services and TCP ports have no effect; and unless ' +
    'the cluster has programs of yours, a sidecar keeps waiting for a pod after its client has gone',
};

/** The scope of Istio's gateways and sidecars. */
export const istioScope: DeclareScope = (cluster) => {
  const roles = cluster.containers.map(({ container }) => istioRoleOf(container));
  const labelled = { namespaces: { labels: ['istio-injection', 'istio.io/rev'] } };
  if (!roles.some(Boolean)) return { kinds: labelled };
  const rules = cluster
    .objectsOf<VirtualService>(istioResources.routes)
    .flatMap((service) => itemsOf(service.spec?.http).map((rule) => ({ rule, owner: titleOf(service) })));
  const headers = rules.flatMap(({ rule }) => itemsOf(rule.match).flatMap((match) => Object.keys(match.headers ?? {})));
  const http = {
    ...allOf('name timeout'),
    match: {
      ...allOf('name port'),
      uri: text,
      method: text,
      headers: Object.fromEntries(headers.map((name) => [name, text])),
    },
    route: { weight: true, destination: allOf('host subset port') },
    rewrite: allOf('uri'),
    retries: allOf('attempts perTryTimeout retryOn backoff retryIgnorePreviousHosts'),
  } as const;
  return {
    kinds: {
      ...labelled,
      pods: { labels: [injectKey, 'istio.io/rev'], annotations },
      [istioResources.gateways]: { fields: { spec: { selector: true, servers } } },
      [istioResources.routes]: { fields: { spec: { ...allOf('hosts gateways'), http } } },
      [istioResources.rules]: {
        fields: { spec: { host: true, trafficPolicy, subsets: { ...allOf('name labels'), trafficPolicy } } },
      },
    },
    omissions: [
      ...rules.flatMap(({ rule, owner }) =>
        unknownConditions(rule.retries?.retryOn).map(
          (name): Omission => ({ name: 'fields', subject: `retryOn=${name}`, owner }),
        ),
      ),
      ...cluster.containers.flatMap(findIgnoredSettings),
      ...(roles.includes('sidecar') ? [sidecars] : []),
    ],
  };
};

function findIgnoredSettings({ pod, owner }: InventoryContainer): Omission[] {
  const config = pod.metadata.annotations?.[proxyConfigKey];
  const template = pod.metadata.annotations?.[templatesKey] ?? 'sidecar';
  const ignored = Object.keys(readProxyConfig(config))
    .filter((key) => key !== 'holdApplicationUntilProxyStarts' && key !== 'terminationDrainDuration')
    .map((subject): Omission => ({ name: 'fields', subject, owner }));
  return /^(sidecar|gateway)$/.test(template)
    ? ignored
    : [...ignored, { name: 'sidecars', subject: templatesKey, owner }];
}
