/** What the API server and its admission plugins act on. */

import type { Omission } from '../../../protocol/assumptions.ts';
import { forwardLabel } from '../../../protocol/container-program.ts';
import { matchesLabels, selectorFromLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import {
  allOf,
  type ClusterInventory,
  type DeclareScope,
  only,
  titleOf,
  wholeKinds,
} from '../../../protocol/model-scope.ts';
import type { KubernetesObject, Service } from '../../../protocol/objects.ts';

const webhookResources = ['mutating', 'validating'].map(
  (type) => `${type}webhookconfigurations.admissionregistration.k8s.io`,
);
const definitions = 'customresourcedefinitions.apiextensions.k8s.io';
const apiServices = 'apiservices.apiregistration.k8s.io';

const rbac = { fields: true, annotations: ['rbac.authorization.kubernetes.io/autoupdate'] } as const;
const flowControl = { fields: true, annotations: ['apf.kubernetes.io/autoupdate-spec'] } as const;

/** The scope of the API server. */
export const apiServerScope: DeclareScope = (cluster) => ({
  kinds: {
    ...wholeKinds('limitranges', 'podtemplates', 'priorityclasses.scheduling.k8s.io', 'resourcequotas'),
    ...wholeKinds('certificatesigningrequests.certificates.k8s.io', ...webhookResources),
    ...wholeKinds(
      ...['mutating', 'validating'].flatMap((type) =>
        ['policies', 'policybindings'].map((part) => `${type}admission${part}.admissionregistration.k8s.io`),
      ),
    ),
    [definitions]: { fields: true, annotations: ['api-approved.kubernetes.io'] },
    [apiServices]: { fields: true, labels: ['kube-aggregator.kubernetes.io/automanaged'] },
    'clusterrolebindings.rbac.authorization.k8s.io': rbac,
    'clusterroles.rbac.authorization.k8s.io': rbac,
    'rolebindings.rbac.authorization.k8s.io': rbac,
    'roles.rbac.authorization.k8s.io': rbac,
    'flowschemas.flowcontrol.apiserver.k8s.io': flowControl,
    'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io': flowControl,
    'ingressclasses.networking.k8s.io': { annotations: ['ingressclass.kubernetes.io/is-default-class'] },
    'storageclasses.storage.k8s.io': { annotations: ['storageclass.*kubernetes.io/is-default-class'] },
    'runtimeclasses.node.k8s.io': { fields: { ...allOf('overhead scheduling'), handler: only('runc') } },
    namespaces: { fields: true, labels: ['pod-security.kubernetes.io/*', 'resource.kubernetes.io/admin-access'] },
    serviceaccounts: { fields: allOf('automountServiceAccountToken secrets') },
    secrets: { fields: true, annotations: ['kubernetes.io/service-account.*'] },
    configmaps: { fields: allOf('data immutable') },
    pods: {
      fields: {
        spec: {
          ...allOf('automountServiceAccountToken serviceAccount serviceAccountName'),
          ...allOf('overhead priority priorityClassName runtimeClassName'),
        },
      },
      annotations: ['kubernetes.io/limit-ranger'],
      labels: [forwardLabel],
    },
  },
  omissions: findSimulatedServers(cluster),
});

/** An object by which the API server calls another server. */
interface Caller extends KubernetesObject {
  readonly webhooks?: readonly { readonly clientConfig: ServiceClient }[];
  readonly spec?: ServiceClient & { readonly conversion?: { readonly webhook?: { clientConfig?: ServiceClient } } };
}

interface ServiceClient {
  readonly service?: { readonly namespace?: string; readonly name?: string };
}

/** Finds the webhooks and aggregated APIs whose pods run a simulated program. */
function findSimulatedServers(cluster: ClusterInventory): Omission[] {
  const simulated = simulatedServices(cluster);
  const effects: [string, string][] = [
    ...webhookResources.map((resource): [string, string] => [resource, 'allows everything and changes nothing']),
    [definitions, 'converts no field'],
    [apiServices, 'serves no API, and counts as available whenever it has a ready pod'],
  ];
  return effects.flatMap(([resource, effect]) =>
    cluster.objectsOf<Caller>(resource).flatMap((caller): Omission[] => {
      const { webhooks = [], spec } = caller;
      const clients = [
        ...webhooks.map(({ clientConfig }) => clientConfig),
        spec,
        spec?.conversion?.webhook?.clientConfig,
      ];
      if (!clients.some((client) => simulated.has(`${client?.service?.namespace}/${client?.service?.name}`))) return [];
      const subject = titleOf(caller);
      // The cluster's own metrics-server answers for this group.
      const behaviour =
        caller.metadata.name === 'v1beta1.metrics.k8s.io' ? 'serves metrics whenever it has a ready pod' : effect;
      return [{ name: 'webhooks', subject, text: `the server behind ${subject} is simulated: it ${behaviour}` }];
    }),
  );
}

/** Returns the Services, as `namespace/name`, that have a selector and lead to neither a real process nor a program in TypeScript. */
function simulatedServices(cluster: ClusterInventory): Set<string> {
  const real = cluster.containers
    .filter(({ program }) => (program.forward ?? program.program ?? program.executables) !== undefined)
    .map(({ pod }) => pod.metadata);
  const services = cluster.objectsOf<Service>('services').filter(({ metadata, spec }) => {
    if (spec.selector === undefined) return false;
    const selector = selectorFromLabels(spec.selector);
    return !real.some(({ namespace, labels }) => namespace === metadata.namespace && matchesLabels(selector, labels));
  });
  return new Set(services.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
}
