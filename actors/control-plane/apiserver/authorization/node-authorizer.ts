/**
 * The Node authorizer: kubelets of your own may read their Node and their pods, and what these pods refer to. What they
 * write is restricted further by `admission/node-restriction.ts`.
 */

import { ownField } from '../../../../protocol/copy-object.ts';
import {
  type Attributes,
  isResourceRequest,
  type ResourceAttributes,
} from '../../../../protocol/kubernetes/authorization/attributes.ts';
import { refersTo } from '../../../../protocol/kubernetes/authorization/pod-references.ts';
import { clusterRoles } from '../../../../protocol/kubernetes/authorization/policy/cluster-roles.ts';
import { ruleAllows } from '../../../../protocol/kubernetes/authorization/rule-match.ts';
import { nodeOfUser } from '../../../../protocol/kubernetes/authorization/users.ts';
import type { Authorization } from '../../../../protocol/messages/api.ts';
import type { PersistentVolume, Pod } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';

type CacheState = Pick<ApiServerState, 'caches'>;

/** A node, and its request. */
interface NodeRequest extends ResourceAttributes {
  readonly state: CacheState;
  readonly node: string;
}

/** Returns why a node may not do something; undefined if it may. */
type NodeRule = (request: NodeRequest) => string | undefined;

const allowed = undefined;

/** Decides on the request of a node. Returns undefined for any other user. */
export function authorizeNode(state: CacheState, attributes: Attributes): Authorization | undefined {
  const { user } = attributes;
  const node = nodeOfUser(user);
  if (node === undefined) return undefined;
  const reason = node === '' ? `unknown node for user "${user.name}"` : nodeRefusal(state, node, attributes);
  return reason === allowed ? { decision: 'allow', reason: '' } : { decision: 'forbid', reason };
}

function nodeRefusal(state: CacheState, node: string, attributes: Attributes): string | undefined {
  if (isResourceRequest(attributes)) {
    const { group, resource } = attributes;
    const rule = ownField(rules, group === '' ? resource : `${resource}.${group}`);
    if (rule !== undefined) return rule({ ...attributes, state, node });
  }
  return generalRules.some((rule) => ruleAllows(rule, attributes)) ? allowed : '';
}

/** The rules for everything that all nodes may do alike. */
const generalRules = clusterRoles.find(({ metadata }) => metadata.name === 'system:node')?.rules ?? [];

const rules: Readonly<Record<string, NodeRule>> = {
  secrets: readNamed,
  configmaps: readNamed,
  persistentvolumeclaims: (request) => (request.subresource === 'status' ? writeStatus(request) : getRelated(request)),
  persistentvolumes: getRelated,
  'resourceclaims.resource.k8s.io': getRelated,
  'volumeattachments.storage.k8s.io': getRelated,
  serviceaccounts: createToken,
  'leases.coordination.k8s.io': (request) =>
    request.namespace === 'kube-node-lease'
      ? writeOwn(request, 'a node lease', 'node lease')
      : 'can only access leases in the "kube-node-lease" system namespace',
  'csinodes.storage.k8s.io': (request) => writeOwn(request, 'a CSINode', 'CSINode'),
  nodes: accessNode,
  pods: accessPod,
};

function readNamed(request: NodeRequest): string | undefined {
  const { verb, subresource, namespace } = request;
  if (!['get', 'list', 'watch'].includes(verb)) return 'can only read resources of this type';
  if (subresource !== '') return 'cannot read subresource';
  return namespace === '' ? 'can only read namespaced object of this type' : checkRelation(request);
}

function getRelated(request: NodeRequest): string | undefined {
  if (request.verb !== 'get') return 'can only get individual resources of this type';
  return request.subresource === '' ? checkRelation(request) : 'cannot get subresource';
}

function writeStatus(request: NodeRequest): string | undefined {
  const { verb } = request;
  return verb === 'update' || verb === 'patch' ? checkRelation(request) : 'can only get/update/patch this type';
}

function createToken(request: NodeRequest): string | undefined {
  const { verb, name, subresource } = request;
  if (verb !== 'create' || name === '') return 'can only create tokens for individual service accounts';
  return subresource === 'token' ? checkRelation(request) : 'can only create token subresource of serviceaccount';
}

function writeOwn({ verb, name, node }: NodeRequest, one: string, kind: string): string | undefined {
  const isKnown = ['get', 'create', 'update', 'patch', 'delete'].includes(verb);
  if (!isKnown) return `can only get, create, update, patch, or delete ${one}`;
  if (verb === 'create' || name === node) return allowed;
  return `can only access ${kind} with the same name as the requesting node`;
}

function accessNode({ verb, subresource, name, node }: NodeRequest): string | undefined {
  if (subresource === 'status' && (verb === 'update' || verb === 'patch')) return allowed;
  if (subresource !== '') return '';
  if (['create', 'update', 'patch'].includes(verb)) return allowed;
  if (!['get', 'list', 'watch'].includes(verb)) return '';
  if (name === node) return allowed;
  return `node '${node}' cannot read ${name === '' ? 'all nodes' : `'${name}'`}, only its own Node object`;
}

function accessPod(request: NodeRequest): string | undefined {
  const { verb, subresource, name, node, selectedNode } = request;
  if (subresource === 'status') return verb === 'update' || verb === 'patch' ? allowed : '';
  if (subresource === 'eviction') return verb === 'create' ? allowed : '';
  if (subresource !== '') return '';
  if (verb === 'create' || verb === 'delete') return allowed;
  if (verb === 'get') return checkRelation(request);
  if (verb !== 'list' && verb !== 'watch') return '';
  if (selectedNode === node) return allowed;
  return name === '' ? 'can only list/watch pods with spec.nodeName field selector' : checkRelation(request);
}

function checkRelation(request: NodeRequest): string | undefined {
  if (request.name === '') return 'No Object name found';
  return isRelated(request) ? allowed : `no relationship found between node '${request.node}' and this object`;
}

function isRelated({ state, node, resource, namespace, name }: NodeRequest): boolean {
  const pods = [...(cacheOf(state, 'pods').byNode.get(node)?.values() ?? [])].map(({ object }) => object as Pod);
  if (resource === 'volumeattachments') {
    const attachment = findEntry(cacheOf(state, 'volumeattachments.storage.k8s.io'), '', name)?.object;
    return (attachment as { spec?: { nodeName?: string } } | undefined)?.spec?.nodeName === node;
  }
  if (resource === 'persistentvolumes') {
    const volume = findEntry(cacheOf(state, 'persistentvolumes'), '', name)?.object as PersistentVolume | undefined;
    const claim = volume?.spec?.claimRef;
    return claim !== undefined && isUsed(pods, 'persistentvolumeclaims', claim.namespace ?? '', claim.name ?? '');
  }
  if (resource === 'pods')
    return pods.some(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  return isUsed(pods, resource, namespace, name);
}

/** Mirrors of static pods give a node no access to anything. */
function isUsed(pods: readonly Pod[], resource: string, namespace: string, name: string): boolean {
  return pods.some(
    (pod) =>
      pod.metadata.namespace === namespace &&
      pod.metadata.annotations?.['kubernetes.io/config.mirror'] === undefined &&
      refersTo(pod, resource, name),
  );
}
