/** Tells the control plane's own requests in an audit log from those of users. */

import { reconcilers } from '../../../actors/control-plane/controller-manager/reconcilers.ts';

const components = /^system:(apiserver|kube-.+|node:.+|addon-manager|cloud-.+)$/;
const accountPrefix = 'system:serviceaccount:kube-system:';

/** The service accounts of kube-controller-manager. All others in kube-system are of programs that somebody installed. */
const controllerAccounts: ReadonlySet<string> = new Set([
  'attachdetach-controller',
  'certificate-controller',
  'clusterrole-aggregation-controller',
  'cronjob-controller',
  'daemon-set-controller',
  'deployment-controller',
  'device-taint-eviction-controller',
  'disruption-controller',
  'endpoint-controller',
  'endpointslice-controller',
  'endpointslicemirroring-controller',
  'ephemeral-volume-controller',
  'expand-controller',
  'generic-garbage-collector',
  'horizontal-pod-autoscaler',
  'job-controller',
  'kube-apiserver-serving-clustertrustbundle-publisher',
  'legacy-service-account-token-cleaner',
  'namespace-controller',
  'node-controller',
  'persistent-volume-binder',
  'pod-garbage-collector',
  'podcertificaterequestcleaner',
  'podgroup-protection-controller',
  'pv-protection-controller',
  'pvc-protection-controller',
  'replicaset-controller',
  'replication-controller',
  'resource-claim-controller',
  'resourcepoolstatusrequest-controller',
  'resourcequota-controller',
  'root-ca-cert-publisher',
  'route-controller',
  'selinux-warning-controller',
  'service-account-controller',
  'service-cidrs-controller',
  'service-controller',
  'statefulset-controller',
  'storage-version-garbage-collector',
  'storage-version-migrator-controller',
  'ttl-after-finished-controller',
  'ttl-controller',
  'validatingadmissionpolicy-status-controller',
  'volumeattributesclass-protection-controller',
]);
const autoscaler = 'horizontal-pod-autoscaler';

/**
 * Returns whether a user is outside the control plane that Troupe plays. Controllers that Troupe lacks are outside. To
 * nodes, the programs in kube-system belong to the control plane: they only describe what is there.
 */
export function isExternalUser(user: string, resource: string): boolean {
  if (!user.startsWith(accountPrefix)) return !components.test(user);
  const account = user.slice(accountPrefix.length);
  if (account === autoscaler) return !reconcilers.some(({ kind }) => kind.startsWith(autoscaler));
  return !controllerAccounts.has(account) && resource !== 'nodes';
}
