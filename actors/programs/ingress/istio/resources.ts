/** Istio's resources as its proxies read them, and the hosts that they name. Their schemas may allow anything. */

import type { KubernetesObject, Labels } from '../../../../protocol/objects.ts';
import { type IngressState, objectsOf } from '../ingress-state.ts';
import type { OutlierDetection } from './outliers.ts';

export const istioResources = {
  gateways: 'gateways.networking.istio.io',
  routes: 'virtualservices.networking.istio.io',
  rules: 'destinationrules.networking.istio.io',
} as const;

type WithSpec<Spec> = KubernetesObject & { readonly spec?: Partial<Spec> };

export type IstioGateway = WithSpec<{
  selector: Labels;
  servers: { port?: { number?: number; protocol?: string }; hosts?: string[] }[];
}>;

export interface TextMatch {
  readonly exact?: string;
  readonly prefix?: string;
}

export interface HttpMatch {
  readonly name?: string;
  readonly uri?: TextMatch;
  readonly method?: TextMatch;
  readonly headers?: Readonly<Record<string, TextMatch>>;
  readonly port?: number;
}

export interface HttpRule {
  readonly match?: HttpMatch[];
  readonly route?: { destination?: { host?: string; subset?: string; port?: { number?: number } }; weight?: number }[];
  readonly rewrite?: { uri?: string };
  readonly timeout?: string;
  readonly retries?: {
    attempts?: number;
    perTryTimeout?: string;
    retryOn?: string;
    backoff?: string;
    retryIgnorePreviousHosts?: boolean;
  };
}

export type VirtualService = WithSpec<{ hosts: string[]; gateways: string[]; http: HttpRule[] }>;

export interface TrafficPolicy {
  readonly outlierDetection?: OutlierDetection;
  readonly loadBalancer?: { simple?: string };
}

export type DestinationRule = WithSpec<{
  host: string;
  trafficPolicy: TrafficPolicy;
  subsets: { name?: string; labels?: Labels; trafficPolicy?: TrafficPolicy }[];
}>;

/** Returns the items of a field that should be a list. */
export function itemsOf<Item>(list: readonly Item[] | undefined): readonly Item[] {
  return Array.isArray(list) ? list.filter(Boolean) : [];
}

/** Returns whether an object has all these labels. */
export function hasLabels(object: KubernetesObject | undefined, labels: Labels | undefined): boolean {
  return (
    object !== undefined &&
    Object.entries(labels ?? {}).every(([key, value]) => object.metadata.labels?.[key] === value)
  );
}

/** Returns the full name of a host. Only one without a dot is completed (pilot/pkg/model: ResolveShortnameToFQDN). */
export function fullHost(host: string | undefined, namespace = 'default'): string {
  const name = String(host).toLowerCase();
  return name === '*' || name.includes('.') ? name : `${name}.${namespace}.svc.cluster.local`;
}

/** Returns how well a host, which may begin with `*`, fits a name: 0 for not at all, and most for the name itself. */
export function fitOf(host: string, name: string): number {
  if (host === name) return name.length + 2;
  return host.startsWith('*') && name.endsWith(host.slice(1)) ? host.length : 0;
}

/** Returns the objects of a resource with the highest rank above 0, the oldest first. */
export function bestOf<T extends KubernetesObject>(
  ingress: IngressState,
  resource: string,
  rankOf: (object: T) => number,
): T[] {
  let best: T[] = [];
  let highest = 1;
  for (const object of objectsOf(ingress, resource).values() as Iterable<T>) {
    const rank = rankOf(object);
    if (rank > highest) {
      best = [];
      highest = rank;
    }
    if (rank === highest) best.push(object);
  }
  const ageOf = ({ metadata }: T) => `${metadata.creationTimestamp} ${metadata.name} ${metadata.namespace}`;
  return best.sort((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1));
}
