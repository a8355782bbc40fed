/** The user behind a request. The components of the cluster have the names of Kubernetes's own ones. */

import { authenticated, systemMasters } from '../../../../../protocol/kubernetes/authorization/users.ts';
import type { UserInfo } from '../../../../../protocol/messages/api.ts';
import { nodeOf, unescapeToken } from '../../../../../protocol/subjects.ts';
import type { InFlightRequest } from '../../request/in-flight-request.ts';

/** The ServiceAccounts of controllers whose names differ from those of kube-controller-manager's flags. */
const accounts: Readonly<Record<string, string>> = {
  'daemonset-controller': 'daemon-set-controller',
  'endpoints-controller': 'endpoint-controller',
  'endpointslice-mirroring-controller': 'endpointslicemirroring-controller',
  'garbage-collector-controller': 'generic-garbage-collector',
  'horizontal-pod-autoscaler-controller': 'horizontal-pod-autoscaler',
  'node-ipam-controller': 'node-controller',
  'node-lifecycle-controller': 'node-controller',
  'persistentvolume-attach-detach-controller': 'attachdetach-controller',
  'persistentvolume-binder-controller': 'persistent-volume-binder',
  'persistentvolume-protection-controller': 'pv-protection-controller',
  'persistentvolumeclaim-protection-controller': 'pvc-protection-controller',
  'pod-garbage-collector-controller': 'pod-garbage-collector',
  'replicationcontroller-controller': 'replication-controller',
  'resourceclaim-controller': 'resource-claim-controller',
  'root-ca-certificate-publisher-controller': 'root-ca-cert-publisher',
  'service-lb-controller': 'service-controller',
  'serviceaccount-controller': 'service-account-controller',
  'stale-disruption-controller': 'disruption-controller',
  'taint-eviction-controller': 'node-controller',
};

/** The components that act as their node, and those that are users of their own, by the tokens in their addresses. */
const ofNode: readonly string[] = ['kubelet', 'pod', 'kube-proxy', 'runtime', 'network', 'gpu-driver'];
const systemUsers: readonly string[] = ['scheduler', 'controller-manager', 'metrics-server', 'cluster-autoscaler'];

/** Returns the user who sent a request. */
export function requestingUser({ asker, question }: Pick<InFlightRequest, 'asker' | 'question'>): UserInfo {
  return asker?.user ?? componentUser(question.from);
}

/**
 * Returns the user of the component at an address. A client outside the cluster is its administrator, and a user's
 * add-on in the cluster is a ServiceAccount of kube-system.
 */
export function componentUser(address: string): UserInfo {
  const [, role, name = '', agent = '', controller] = address.split('.');
  const node = nodeOf(address);
  if (node !== undefined && !ofNode.includes(agent)) return systemAccount(agent);
  if (node !== undefined) return { name: `system:node:${node}`, groups: ['system:nodes', authenticated] };
  if (role !== 'master') return { name: 'kubernetes-admin', groups: [systemMasters, authenticated] };
  if (name === 'apiserver') return { name: 'system:apiserver', groups: [systemMasters, authenticated] };
  if (name === 'dns') return systemAccount('coredns');
  if (
    name === 'controller-manager' &&
    controller !== undefined &&
    controller !== 'informer' &&
    controller !== 'leader-election'
  ) {
    const kind = unescapeToken(controller);
    return systemAccount(accounts[kind] ?? kind);
  }
  return systemUsers.includes(name) ? { name: `system:kube-${name}`, groups: [authenticated] } : systemAccount(name);
}

/** Returns the user of a ServiceAccount of kube-system. */
export function systemAccount(name: string): UserInfo {
  const groups = ['system:serviceaccounts', 'system:serviceaccounts:kube-system', authenticated];
  return { name: `system:serviceaccount:kube-system:${name}`, groups };
}
