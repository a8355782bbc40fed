/** Node repair: machines of a group whose nodes are not Ready for long, or report nothing, are drained and replaced. */

import { renewedNodes } from '../../../protocol/hollow-nodes.ts';
import { conditionStatus, isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { InformerChanged, InformerInput } from '../../../protocol/messages/informer.ts';
import type { Node } from '../../../protocol/objects.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { deadlineOf, makeDeadlineHeap, popExpired, setDeadline } from '../../client-go/deadline-heap.ts';
import { saveMachine } from './saved-machines.ts';
import type { CloudSelf } from './state.ts';

const leases = 'leases.coordination.k8s.io';

/** A node that still answers is drained for so long, as by Google's node repair. */
const drainMs = 3_600_000;
/** A node that has not reported for so long counts as not Ready, even if no controller can write that into its status. */
const silenceMs = 60_000;

/** Waits for the node of a machine, from now or after a delay. Returns whether its deadline is earlier than before. */
export function expectNode(self: CloudSelf, name: string, delayMs = 0): boolean {
  const { state } = self;
  const { group, isBroken } = state.machines.get(name) ?? {};
  const { repairMs } = state.groups.get(group ?? '')?.group ?? {};
  if (repairMs === undefined || isBroken) return false;
  state.repairs ??= makeDeadlineHeap();
  const before = deadlineOf(state.repairs, name) ?? Number.POSITIVE_INFINITY;
  const deadline = self.monotonic() + delayMs + repairMs;
  if (deadline < before || delayMs > 0) setDeadline(state.repairs, name, deadline);
  return deadline < before;
}

/** Notes whether a node is Ready. Returns whether the deadline of its machine is earlier than before. */
export function watchHealth(self: CloudSelf, node: Node): boolean {
  return expectNode(self, node.metadata.name, isReady(node) ? silenceMs : 0);
}

/** Watches the Leases of nodes, if machines are repaired. */
export function watchHeartbeats(self: CloudSelf): void {
  const { groups, input } = self.state;
  if (![...groups.values()].some(({ group }) => group.repairMs !== undefined)) return;
  const watch: InformerInput = { resource: leases, namespace: 'kube-node-lease', apiserver: input.apiserver };
  self.spawn(childAddress(self.address, 'informer', 'leases'), 'informer', watch);
}

/** Notes the nodes that have renewed their Leases. */
export function handleHeartbeats(self: CloudSelf, { body }: InformerChanged): void {
  for (const name of body.changes.flatMap(({ object }) => renewedNodes(object))) {
    const node = self.state.nodes.objects.get(name);
    if (node !== undefined && watchHealth(self, node)) self.raise({ type: 'machine.ordered' });
  }
}

/** Returns whether the kubelet of a node reports nothing, so that its pods never end. */
export function isUnreachable(node: Node | undefined): boolean {
  return node === undefined || conditionStatus(node, 'Ready') === 'Unknown';
}

/** Begins to replace the machines whose nodes were not Ready for too long. */
export function beginRepairs(self: CloudSelf): void {
  const { repairs, machines, nodes, noticed, interruptions } = self.state;
  const now = self.monotonic();
  if (repairs === undefined) return;
  for (let name = popExpired(repairs, now); name !== undefined; name = popExpired(repairs, now)) {
    const machine = machines.get(name);
    if (machine === undefined || noticed.has(name)) continue;
    machines.set(name, { ...machine, isBroken: true });
    // One that never became a node has nothing to drain.
    if (!nodes.objects.has(name)) noticed.set(name, now);
    setDeadline(interruptions, name, now);
    saveMachine(self, name);
  }
}

/** Returns how long before its end the node of a machine is told. */
export function noticeMsOf({ state }: CloudSelf, name: string): number {
  const { group, isBroken } = state.machines.get(name) ?? {};
  if (!isBroken) return state.groups.get(group ?? '')?.group.interruptions?.noticeMs ?? 0;
  // A broken node whose status still says Ready is a silent one, which cannot be drained.
  const node = state.nodes.objects.get(name);
  return node !== undefined && isReady(node) ? 0 : drainMs;
}
