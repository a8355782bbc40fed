/** How Istio's proxies choose a pod: by the DestinationRule of its Service, and by the requests that each pod has. */

import type { SocketAddress } from '../../../../protocol/messages/network.ts';
import { endpointsOf } from '../backends.ts';
import { objectsOf } from '../ingress-state.ts';
import type { PassedRequest, ProxyProcess } from '../proxy-process.ts';
import type { TryFailure } from '../route-policy.ts';
import type { RouteBackend } from '../routes.ts';
import { countOutcome, type UpstreamHost } from './outliers.ts';
import { bestOf, type DestinationRule, fitOf, fullHost, hasLabels, istioResources, itemsOf } from './resources.ts';

const newHost = (): UpstreamHost => ({ active: 0, errors: 0, gatewayErrors: 0, ejectedUntilMs: 0, ejections: 0 });
const keyOf = ({ namespace, service, port, subset = '' }: RouteBackend) => `${namespace}/${service}:${port} ${subset}`;

/** Returns the subset and the policy of a backend. A rule in the proxy's namespace counts first, then the Service's. */
function ruleOf({ state, namespace }: ProxyProcess, backend: RouteBackend) {
  const name = fullHost(backend.service, backend.namespace);
  const [rule] = bestOf<DestinationRule>(state, istioResources.rules, ({ metadata, spec }) => {
    const fit = fitOf(fullHost(spec?.host, metadata.namespace), name);
    const place = ['istio-system', backend.namespace, namespace].lastIndexOf(metadata.namespace ?? '');
    return fit > 0 && place >= 0 ? place * 1000 + fit : 0;
  });
  const subset = backend.subset ? itemsOf(rule?.spec?.subsets).find((one) => one.name === backend.subset) : undefined;
  return { subset, policy: { ...rule?.spec?.trafficPolicy, ...subset?.trafficPolicy } };
}

/** Returns the pod for a try. A retry avoids the pods that were tried, while there are others. */
export function pickHost(
  process: ProxyProcess,
  backend: RouteBackend,
  tried: readonly string[] = [],
): SocketAddress | undefined {
  const ingress = process.state;
  const { subset, policy } = ruleOf(process, backend);
  const isInSubset = (pod: string) =>
    subset !== undefined && hasLabels(objectsOf(ingress, 'pods').get(pod), subset.labels);
  const all = endpointsOf(ingress, backend, backend.subset ? isInSubset : undefined);
  const key = keyOf(backend);
  ingress.hosts ??= new Map();
  const hosts = ingress.hosts.getOrInsertComputed(key, () => new Map());
  const hostOf = ({ ip }: SocketAddress) => hosts.getOrInsertComputed(ip, newHost);
  const healthy = all.filter((one) => hostOf(one).ejectedUntilMs <= process.monotonic());
  if (hosts.size > all.length) for (const ip of hosts.keys()) if (!all.some((one) => one.ip === ip)) hosts.delete(ip);
  // With too few healthy pods Envoy panics, and uses all.
  const { outlierDetection } = policy;
  const isPanic = 100 * healthy.length < (outlierDetection?.minHealthPercent ?? 0) * all.length;
  const usable = outlierDetection && !isPanic ? healthy : all;
  const untried = usable.filter(({ ip }) => !tried.includes(ip));
  const candidates = untried.length > 0 ? untried : usable;
  if (candidates.length === 0) return undefined;
  const at = (index: number) => candidates[Math.floor(index) % candidates.length] as SocketAddress;
  const turn = ingress.turns.get(key) ?? 0;
  ingress.turns.set(key, turn + 1);
  const { simple } = policy.loadBalancer ?? {};
  let picked = at(simple === 'ROUND_ROBIN' ? turn : process.random() * candidates.length);
  if (simple !== 'ROUND_ROBIN' && simple !== 'RANDOM') {
    // Istio's default is LEAST_REQUEST (defaultLBAlgorithm), for which Envoy takes the less busy of two random pods.
    const other = at(process.random() * candidates.length);
    if (hostOf(other).active < hostOf(picked).active) picked = other;
  }
  hostOf(picked).active += 1;
  return picked;
}

/** Counts the end of a try. */
export function releaseHost(
  process: ProxyProcess,
  { backend, endpoint }: PassedRequest,
  outcome: TryFailure | number,
): void {
  const hosts = process.state.hosts?.get(keyOf(backend));
  const host = hosts?.get(endpoint.ip);
  if (hosts === undefined || host === undefined) return;
  host.active = Math.max(0, host.active - 1);
  const { outlierDetection } = ruleOf(process, backend).policy;
  if (outlierDetection) countOutcome(outlierDetection, hosts, host, outcome, process.monotonic());
}
