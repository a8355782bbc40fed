/** Tells by its selectors whether a peer of a NetworkPolicy is an ingress controller. */

import type { LabelSelector } from '../../protocol/objects.ts';
import { wordsOf } from '../../story/application/learn/vocabulary.ts';

/** The selectors of a peer. */
export interface PolicyPeer {
  readonly namespaceSelector?: LabelSelector;
  readonly podSelector?: LabelSelector;
}

const setOf = (names: string) => new Set(names.split(' '));

/** The names that the usual installations give to the pods of their controllers, and to their namespaces. */
const controllerNames = setOf(
  'ingress-nginx nginx-ingress nginx-ingress-controller rke2-ingress-nginx nginx-gateway nginx-gateway-fabric traefik ' +
    'ingressgateway istio-ingressgateway istio-ingress istio-gateway contour projectcontour kong haproxy-ingress ' +
    'kubernetes-ingress emissary emissary-ingress ambassador ingress-controller',
);

/** Further namespaces of controllers. A pod with such a name may be anything. */
const controllerNamespaces = setOf(
  'ingress ingress-system gateway gateway-system nginx haproxy haproxy-controller kube-system istio-system ' +
    'traefik-system kong-system envoy-gateway-system openshift-ingress app-routing-system',
);

/** The labels that only controllers and their namespaces have. */
const controllerLabels = setOf(
  'policy-group.network.openshift.io/ingress gateway.networking.k8s.io/gateway-name istio.io/gateway-name ' +
    'gateway.envoyproxy.io/owning-gateway-name',
);

const controllerWords = setOf('ingress gateway router traefik nginx istio envoy contour kong haproxy emissary');

/** Returns the labels that a selector asks for. One that only has to exist has an empty value. */
function wantedLabels({ matchLabels = {}, matchExpressions = [] }: LabelSelector = {}) {
  const wanted = matchExpressions.filter(({ operator }) => operator === 'In' || operator === 'Exists');
  return [
    ...Object.entries(matchLabels).map(([key, value]) => ({ key, value })),
    ...wanted.flatMap(({ key, values = [''] }) => values.map((value) => ({ key, value }))),
  ];
}

function selectsAll({ matchLabels = {}, matchExpressions = [] }: LabelSelector = {}): boolean {
  return Object.keys(matchLabels).length + matchExpressions.length === 0;
}

/** Returns whether a peer is every pod of the cluster, or has exactly the name of a well-known controller. */
export function admitsController({ namespaceSelector, podSelector }: PolicyPeer): boolean {
  if (namespaceSelector !== undefined && selectsAll(namespaceSelector) && selectsAll(podSelector)) return true;
  const ofNamespace = wantedLabels(namespaceSelector);
  return (
    ofNamespace.some(({ value }) => controllerNamespaces.has(value)) ||
    [...ofNamespace, ...wantedLabels(podSelector)].some(
      ({ key, value }) => controllerLabels.has(key) || controllerNames.has(value),
    )
  );
}

/** Returns whether a word in the labels of a peer's pods suggests a controller. That is only enough for a question. */
export function resemblesController({ podSelector }: PolicyPeer): boolean {
  return wantedLabels(podSelector).some(({ value }) => wordsOf(value).some((word) => controllerWords.has(word)));
}
