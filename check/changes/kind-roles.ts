/** What each kind of object is for. That decides what a change of it can do. */

import type { KubernetesObject } from '../../protocol/objects.ts';
import { groupOf, isGenerator } from '../update/generated-objects.ts';

/** The kinds of each role, as `KIND` for those of Kubernetes, `KIND.GROUP`, or `*.GROUP` for all others of a group. */
const kindsByRole = {
  workload: [
    'Deployment',
    'StatefulSet',
    'DaemonSet',
    'ReplicaSet',
    'ReplicationController',
    'Pod',
    'Rollout.argoproj.io',
  ],
  task: ['Job', 'CronJob'],
  service: ['Service'],
  route: [
    'Ingress',
    'HTTPRoute.gateway.networking.k8s.io',
    'GRPCRoute.gateway.networking.k8s.io',
    'TCPRoute.gateway.networking.k8s.io',
    'TLSRoute.gateway.networking.k8s.io',
    'UDPRoute.gateway.networking.k8s.io',
    'VirtualService.networking.istio.io',
    'Route.route.openshift.io',
    'IngressRoute.traefik.io',
    'IngressRouteTCP.traefik.io',
    'IngressRouteUDP.traefik.io',
    'IngressRoute.traefik.containo.us',
    'IngressRouteTCP.traefik.containo.us',
    'IngressRouteUDP.traefik.containo.us',
    'HTTPProxy.projectcontour.io',
    'TargetGroupBinding.elbv2.k8s.aws',
  ],
  /** Simulated together with the workloads that they are about. */
  rule: [
    'PodDisruptionBudget',
    'NetworkPolicy',
    'ResourceQuota',
    'LimitRange',
    'HorizontalPodAutoscaler',
    'ScaledObject.keda.sh',
  ],
  settings: ['ConfigMap', 'Secret'],
  account: ['ServiceAccount'],
  permission: ['Role', 'ClusterRole', 'RoleBinding', 'ClusterRoleBinding'],
  claim: ['PersistentVolumeClaim'],
  volume: ['PersistentVolume'],
  namespace: ['Namespace'],
  definition: ['CustomResourceDefinition'],
  /** Makes Flux or Argo CD deploy further objects. */
  pointer: [
    'Kustomization.kustomize.toolkit.fluxcd.io',
    'HelmRelease.helm.toolkit.fluxcd.io',
    'Application.argoproj.io',
    'ApplicationSet.argoproj.io',
  ],
  /** Says where a pointer finds them. */
  source: ['*.source.toolkit.fluxcd.io'],
  /** Carries neither traffic nor data: monitoring, logging, notifications and the automation of commits. */
  observer: [
    '*.monitoring.coreos.com',
    '*.monitoring.googleapis.com',
    '*.azmonitoring.coreos.com',
    '*.grafana.integreatly.org',
    '*.integreatly.org',
    '*.monitoring.grafana.com',
    '*.logging.banzaicloud.io',
    '*.sloth.slok.dev',
    '*.pyrra.dev',
    '*.notification.toolkit.fluxcd.io',
    '*.image.toolkit.fluxcd.io',
    'VMRule.operator.victoriametrics.com',
    'VMProbe.operator.victoriametrics.com',
    'VMPodScrape.operator.victoriametrics.com',
    'VMNodeScrape.operator.victoriametrics.com',
    'VMServiceScrape.operator.victoriametrics.com',
    'VMStaticScrape.operator.victoriametrics.com',
    'VMScrapeConfig.operator.victoriametrics.com',
    'VMAlertmanagerConfig.operator.victoriametrics.com',
    'DatadogMonitor.datadoghq.com',
    'DatadogDashboard.datadoghq.com',
    'DatadogSLO.datadoghq.com',
    'Telemetry.telemetry.istio.io',
  ],
  /** Not simulated, and able to turn away requests or pods as soon as it exists. */
  restriction: [
    'ValidatingWebhookConfiguration',
    'MutatingWebhookConfiguration',
    'ValidatingAdmissionPolicyBinding',
    'MutatingAdmissionPolicyBinding',
    'APIService',
    '*.security.istio.io',
    'DestinationRule.networking.istio.io',
    'EnvoyFilter.networking.istio.io',
    'Sidecar.networking.istio.io',
    '*.policy.linkerd.io',
    '*.policy.networking.k8s.io',
    '*.constraints.gatekeeper.sh',
    '*.kyverno.io',
    '*.policies.kyverno.io',
    'SecurityPolicy.gateway.envoyproxy.io',
    'CiliumNetworkPolicy.cilium.io',
    'CiliumClusterwideNetworkPolicy.cilium.io',
    'NetworkPolicy.projectcalico.org',
    'GlobalNetworkPolicy.projectcalico.org',
    'NetworkPolicy.crd.projectcalico.org',
    'GlobalNetworkPolicy.crd.projectcalico.org',
  ],
} as const;

/** A `generator` makes a controller create Secrets or ConfigMaps. */
export type KindRole = keyof typeof kindsByRole | 'generator' | 'unknown';

const rolesByKind = new Map(
  Object.entries(kindsByRole).flatMap(([role, kinds]) => kinds.map((kind) => [kind as string, role as KindRole])),
);

/** These servers keep their data on claims, unlike the other kinds of their group. */
const monitoringServers = /^(Prometheus|Alertmanager|ThanosRuler|Grafana)$/;

const builtInGroups =
  /^(|apps|batch|policy|autoscaling|extensions|(networking|storage|scheduling|node|discovery|coordination|apiextensions|apiregistration|admissionregistration|rbac\.authorization)\.k8s\.io)$/;

/** Returns whether Kubernetes itself has the kind of an object. */
export function isBuiltIn(object: KubernetesObject): boolean {
  return builtInGroups.test(groupOf(object));
}

/** Returns the role of an object's kind. */
export function roleOf(object: KubernetesObject): KindRole {
  if (isBuiltIn(object)) return rolesByKind.get(object.kind) ?? 'unknown';
  if (isGenerator(object)) return 'generator';
  if (monitoringServers.test(object.kind)) return 'unknown';
  const group = groupOf(object);
  return rolesByKind.get(`${object.kind}.${group}`) ?? rolesByKind.get(`*.${group}`) ?? 'unknown';
}
