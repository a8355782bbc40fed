/**
 * The informers for NetworkPolicies. Every node watches the policies, and nothing else until there is one.
 *
 * Then a node also watches its own pods, and the namespaces if a policy selects them by labels. It never watches the
 * pods of other nodes: packets say which pod they come from.
 */

import { mirrorKey } from '../../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { InformerChanged, InformerInput, ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { NetworkPolicy, Pod } from '../../../../protocol/objects.ts';
import { childAddress } from '../../../../protocol/subjects.ts';
import { applyChange, byNamespace } from '../../../client-go/store.ts';
import type { NetworkSelf } from '../state.ts';
import { rulesOfPolicy } from './policy-rules.ts';
import type { PolicyState } from './policy-state.ts';

const policiesResource = 'networkpolicies.networking.k8s.io';
const policyIndexers = { namespace: byNamespace };

type Watched = Omit<InformerInput, 'apiserver'>;

/** Starts to watch the policies of the cluster. */
export function watchPolicies(self: NetworkSelf): void {
  spawnInformer(self, { resource: policiesResource });
}

/** Records changed policies, and changes of the pods and namespaces that they concern. */
export function handlePolicyChanges(self: NetworkSelf, { from, body }: InformerChanged): void {
  const { policy } = self.state;
  if (body.resource === policiesResource) {
    for (const change of body.changes) recordPolicy(policy, change);
    updateInformers(self);
  } else if (policy.informers.has(from)) {
    const record = body.resource === 'pods' ? recordLocalPod : recordNamespace;
    for (const change of body.changes) record(policy, change);
  }
}

function recordPolicy(policy: PolicyState, change: ObjectDelta): void {
  const object = change.object as NetworkPolicy;
  applyChange(policy.policies, change, policyIndexers);
  const isSelecting = change.type !== 'DELETED' && rulesOfPolicy(object).selectsNamespaces;
  if (isSelecting) policy.namespaceSelecting.add(objectKey(object));
  else policy.namespaceSelecting.delete(objectKey(object));
  const { namespace } = object.metadata;
  for (const [uid, pod] of policy.localPods) if (pod.metadata.namespace === namespace) policy.applied.delete(uid);
}

function recordNamespace({ namespaces }: PolicyState, { type, object }: ObjectDelta): void {
  const { name, labels = {} } = object.metadata;
  if (type === 'DELETED') namespaces.delete(name);
  else namespaces.set(name, labels);
}

function recordLocalPod({ localPods, applied }: PolicyState, { type, object, old }: ObjectDelta): void {
  const { uid = '', annotations, labels } = object.metadata;
  const key = annotations?.[mirrorKey] ?? uid;
  if (type === 'DELETED') localPods.delete(key);
  else localPods.set(key, object as Pod);
  if (type !== 'MODIFIED' || old?.metadata.labels !== labels) applied.delete(key);
}

/** Starts the informers that the policies need, and stops the others. */
function updateInformers(self: NetworkSelf): void {
  const { policy, input } = self.state;
  const hasPolicies = policy.policies.objects.size > 0;
  const pods = { resource: 'pods', fieldSelector: `spec.nodeName=${input.node}` };
  if (!watchWhile(self, hasPolicies, pods)) {
    policy.localPods.clear();
    policy.applied.clear();
  }
  if (!watchWhile(self, policy.namespaceSelecting.size > 0, { resource: 'namespaces' })) policy.namespaces.clear();
}

/** Starts or stops an informer, and returns whether it runs now. */
function watchWhile(self: NetworkSelf, isNeeded: boolean, watched: Watched): boolean {
  const { informers } = self.state.policy;
  const address = informerAddress(self, watched.resource);
  if (isNeeded === informers.has(address)) return isNeeded;
  if (isNeeded) {
    informers.add(address);
    spawnInformer(self, watched);
  } else {
    informers.delete(address);
    self.stop(address);
  }
  return isNeeded;
}

function informerAddress(self: NetworkSelf, resource: string): string {
  return childAddress(self.address, 'informer', resource);
}

function spawnInformer(self: NetworkSelf, watched: Watched): void {
  const input: InformerInput = { apiserver: self.state.input.apiserver, ...watched };
  self.spawn(informerAddress(self, watched.resource), 'informer', input);
}
