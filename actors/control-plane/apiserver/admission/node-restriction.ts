/** The admission plugin NodeRestriction: kubelets of your own may change their Node and their pods, and no others. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { referredKind } from '../../../../protocol/kubernetes/authorization/pod-references.ts';
import { nodeOfUser } from '../../../../protocol/kubernetes/authorization/users.ts';
import {
  type CertificateSigningRequest,
  certificateRequestResource,
  subjectOfRequest,
} from '../../../../protocol/kubernetes/kinds/certificates/certificate-signing-request.ts';
import { isMirror } from '../../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Node, Pod, Status } from '../../../../protocol/objects.ts';
import type { InFlightRequest } from '../request/in-flight-request.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';

/**
 * Returns why a node may not write an object, or undefined if it may, and for other users. `object` is undefined for a
 * deletion, `old` for a creation.
 */
export function nodeRestriction(
  state: Pick<ApiServerState, 'caches'>,
  request: InFlightRequest,
  object: KubernetesObject | undefined,
  old: KubernetesObject | undefined,
): Status | undefined {
  const node = request.asker && nodeOfUser(request.asker.user);
  if (node === undefined) return undefined;
  const name = (old ?? object)?.metadata.name ?? '';
  const reason = restrictionOf(state, node, request, object, old, name);
  return reason === undefined ? undefined : failure.forbidden(request.resource, name, reason);
}

/** Returns why a node may not get a token, or undefined if it may, and for other users. `pod` is undefined if unbound. */
export function tokenRestriction(request: InFlightRequest, pod: Pod | undefined): Status | undefined {
  const node = request.asker && nodeOfUser(request.asker.user);
  if (node === undefined || (pod !== undefined && pod.spec.nodeName === node)) return undefined;
  const reason = pod === undefined ? 'not bound to a pod' : 'bound to a pod scheduled on a different node';
  return failure.forbidden('serviceaccounts', request.name, `node requested token ${reason}`);
}

function restrictionOf(
  state: Pick<ApiServerState, 'caches'>,
  node: string,
  { resource, subresource }: InFlightRequest,
  object: KubernetesObject | undefined,
  old: KubernetesObject | undefined,
  name: string,
): string | undefined {
  switch (resource) {
    case 'pods':
      if (old === undefined) return createPod(state, node, object as Pod);
      return changePod(node, subresource, object as Pod | undefined, old as Pod);
    case 'nodes':
      return writeNode(node, name, object as Node | undefined, old as Node | undefined);
    case 'persistentvolumeclaims':
      return subresource === 'status' ? undefined : 'may only update PVC status';
    case 'leases.coordination.k8s.io':
      return name === node ? undefined : 'can only access node lease with the same name as the requesting node';
    case 'csinodes.storage.k8s.io':
      return name === node ? undefined : 'can only access CSINode with the same name as the requesting node';
    case certificateRequestResource:
      return old === undefined ? requestCertificate(node, object as CertificateSigningRequest) : undefined;
    default:
      return undefined;
  }
}

function createPod(state: Pick<ApiServerState, 'caches'>, node: string, pod: Pod): string | undefined {
  const only = `node "${node}" can only create`;
  if (!isMirror(pod)) return `pod does not have "kubernetes.io/config.mirror" annotation, ${only} mirror pods`;
  if (pod.spec.nodeName !== node) return `${only} pods with spec.nodeName set to itself`;
  const [owner, ...others] = pod.metadata.ownerReferences ?? [];
  if (others.length > 0) return `${only} pods with a single owner reference set to itself`;
  if (owner?.kind !== 'Node' || owner.name !== node) return `${only} pods with an owner reference set to itself`;
  if (owner.controller !== true) return `${only} pods with a controller owner reference set to itself`;
  if (owner.blockOwnerDeletion) return `node "${node}" must not set blockOwnerDeletion on an owner reference`;
  const uid = findEntry(cacheOf(state, 'nodes'), '', node)?.object.metadata.uid;
  if (owner.uid !== uid) return `node ${node} UID mismatch: expected ${owner.uid} got ${uid}`;
  const kind = referredKind(pod);
  return kind === undefined ? undefined : `node "${node}" can not create pods that reference ${kind}`;
}

function changePod(node: string, subresource: string, pod: Pod | undefined, old: Pod): string | undefined {
  const isOwn = old.spec.nodeName === node;
  if (subresource === 'eviction')
    return isOwn ? undefined : `node ${node} can only evict pods with spec.nodeName set to itself`;
  if (pod === undefined)
    return isOwn ? undefined : `node "${node}" can only delete pods with spec.nodeName set to itself`;
  if (!isOwn) return `node "${node}" can only update pod status for pods with spec.nodeName set to itself`;
  if (deepEqual(pod.metadata.labels ?? {}, old.metadata.labels ?? {})) return undefined;
  return `node "${node}" cannot update labels through pod status`;
}

function writeNode(node: string, name: string, object: Node | undefined, old: Node | undefined): string | undefined {
  const notAllowed = `node "${node}" is not allowed to`;
  if (name !== node) return `${notAllowed} modify node "${name}"`;
  if (object === undefined) return undefined;
  const labels = forbiddenLabels(object, old).join(', ');
  if (old === undefined) return labels === '' ? undefined : `${notAllowed} set the following labels: ${labels}`;
  if (!deepEqual(object.spec?.taints ?? [], old.spec?.taints ?? [])) return `${notAllowed} modify taints`;
  if (!deepEqual(object.metadata.ownerReferences ?? [], old.metadata.ownerReferences ?? []))
    return `${notAllowed} modify ownerReferences`;
  return labels === '' ? undefined : `is not allowed to modify labels: ${labels}`;
}

/** The labels of Kubernetes's own domains that a kubelet may set. */
const kubeletLabels = [
  'kubernetes.io/hostname',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
  'beta.kubernetes.io/instance-type',
  'node.kubernetes.io/instance-type',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
];
const kubeletDomain = /^(.*\.)?(kubelet|node)\.kubernetes\.io$/;
const restrictedDomain = /^(.*\.)?node-restriction\.kubernetes\.io$/;
const kubernetesDomain = /^(.*\.)?(kubernetes|k8s)\.io$/;

/** Returns the changed labels that could draw pods to the node, in order. */
function forbiddenLabels({ metadata: { labels = {} } }: Node, old: Node | undefined): string[] {
  const before = old?.metadata.labels ?? {};
  const changed = Object.keys({ ...before, ...labels }).filter((key) => labels[key] !== before[key]);
  const isForbidden = (key: string) => {
    const domain = key.slice(0, Math.max(0, key.indexOf('/')));
    if (restrictedDomain.test(domain)) return true;
    return kubernetesDomain.test(domain) && !kubeletDomain.test(domain) && !kubeletLabels.includes(key);
  };
  return changed.filter(isForbidden).sort();
}

/** The number of the X.509 attribute with the common name. */
const commonName = 3;
const kubeletSigners = ['kubernetes.io/kubelet-serving', 'kubernetes.io/kube-apiserver-client-kubelet'];

function requestCertificate(node: string, { spec }: Partial<CertificateSigningRequest>): string | undefined {
  if (spec === undefined || !kubeletSigners.includes(spec.signerName)) return undefined;
  const isOwn = subjectOfRequest(spec.request)?.get(commonName)?.includes(`system:node:${node}`) === true;
  return isOwn ? undefined : `can only create a node CSR with CN=system:node:${node}`;
}
