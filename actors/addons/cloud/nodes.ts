/** The Nodes that the cloud watches: those that want a machine get one, and those whose machine has ended are deleted. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import {
  type DeclaredMachine,
  declaredMachine,
  declaresMachine,
} from '../../../protocol/kubernetes/declared-machine.ts';
import type { MachineRefused } from '../../../protocol/messages/cloud.ts';
import type { InformerChanged, InformerInput } from '../../../protocol/messages/informer.ts';
import type { Node } from '../../../protocol/objects.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { deleteObject } from '../../client-go/api-calls.ts';
import { recordEvent, referenceTo } from '../../client-go/event-recorder.ts';
import { applyChanges, byIndex, type Indexers, type Store } from '../../client-go/store.ts';
import { endMachine, forgetMachine, orderMachine } from './machines.ts';
import { watchHealth, watchHeartbeats } from './repairs.ts';
import type { CloudSelf } from './state.ts';
import { orderErrorOf } from './troubles.ts';

const nodeIndexers: Indexers<Node> = {
  address: ({ status }) =>
    (status?.addresses ?? []).flatMap(({ type, address }) => (type === 'Hostname' ? [] : address)),
};

/** Watches all Nodes from now on. */
export function watchNodes(self: CloudSelf): void {
  const input: InformerInput = { resource: 'nodes', apiserver: self.state.input.apiserver };
  self.spawn(childAddress(self.address, 'informer', 'nodes'), 'informer', input);
  watchHeartbeats(self);
}

/** Starts a machine for each Node that declares one, and ends it when its Node is gone. */
export function handleNodes(self: CloudSelf, { body }: InformerChanged): void {
  const { nodes, machines, refused } = self.state;
  let isOrdered = false;
  // First all, so that each new machine can avoid the addresses of all others.
  applyChanges(nodes, body.changes, nodeIndexers);
  for (const change of body.changes) {
    const node = change.object as Node;
    const { name, uid = '' } = node.metadata;
    const machine = machines.get(name);
    const isGone = change.type === 'DELETED';
    // Another Node of the same name may be there already.
    if (machine?.uid !== undefined && (isGone || machine.uid !== uid)) endMachine(self, name);
    if (isGone) refused.delete(uid);
    else if (watchHealth(self, node)) isOrdered = true;
    if (isGone || machines.has(name) || refused.has(uid) || !declaresMachine(node)) continue;
    const config = withFreeAddress(nodes, declaredMachine(node));
    const error = orderErrorOf(self, config.zone === undefined ? {} : { zone: config.zone });
    orderMachine(self, config, 0, { uid, ...(error !== undefined && { error }) });
    if (error !== undefined) reportFailure(self, node, error.message);
    isOrdered = true;
  }
  if (isOrdered) self.raise({ type: 'machine.ordered' });
}

/** Removes a declared address that another Node has, as where several are made from one template. */
function withFreeAddress(nodes: Store<Node>, { address, ...config }: DeclaredMachine): DeclaredMachine {
  if (address === undefined) return config;
  const owners = byIndex(nodes, 'address', address);
  return owners.size > Number(owners.has(config.name)) ? config : { ...config, address };
}

/** Reports on a Node why its machine does not start. */
export function handleRefusal(self: CloudSelf, { body }: MachineRefused): void {
  const { state } = self;
  const { name, message } = body;
  const uid = forgetMachine(self, name)?.uid;
  if (uid !== undefined) state.refused.add(uid);
  self.log('warn', `the machine ${name} does not start: ${message}`);
  const node = state.nodes.objects.get(name);
  if (node !== undefined) reportFailure(self, node, message);
}

function reportFailure(self: CloudSelf, node: Node, message: string): void {
  const { events, input } = self.state;
  const reason = 'FailedToStartMachine';
  recordEvent(self, events, input.apiserver, { regarding: referenceTo(node), type: 'Warning', reason, message });
}

/** Deletes the Nodes of ended machines once they are not Ready, as the controller `cloud-node-lifecycle` does. */
export function deleteLeftNodes(self: CloudSelf): void {
  const { left, nodes, input } = self.state;
  for (const name of left) {
    const node = nodes.objects.get(name);
    if (node === undefined) left.delete(name);
    else if (!isReady(node)) deleteObject(self, input.apiserver, { resource: 'nodes', name }, {}, { isUnheard: true });
  }
}
