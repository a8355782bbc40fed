/** The upgrade of a cluster: the control plane first, then the nodes, as with kubeadm or by new machines. */

import { type NodeGroup, newMachineLike, nodesOf } from '../../../cluster/cluster-spec.ts';
import { markChanges } from '../../../cluster/control-plane-marks.ts';
import type { Waits } from '../../../cluster/kubectl/pass-time.ts';
import { startWithVersion, versionAt } from '../../../cluster/upgrades.ts';
import { controlPlaneComponents } from '../../../faults/fault-target.ts';
import { nodeStatus } from '../../../protocol/kubernetes/kinds/core/node.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import { controlPlaneAddress, nodeAddress } from '../../../protocol/subjects.ts';
import { drainNodes } from '../../actions/drain.ts';
import { retrying } from '../../actions/kubectl.ts';
import { controlPlaneOrder, type NodeAgent, nodeAgents, type UpgradableReplica } from '../../format/action-fields.ts';
import { joiningNodes } from '../../story-cluster.ts';
import { type ActionContext, addToTimeline } from '../run-context.ts';
import { StoryError } from '../story-error.ts';

/** How long a static pod of the control plane does not run, and then until the next one is replaced, in ms. */
const controlPlaneMs = 10_000;
/** The same for the agents of a node, in ms. */
const agentMs = 5_000;
/** How long a new machine may take until its node is Ready, in ms. */
const joiningTimeoutMs = 600_000;

/** How nodes are upgraded. */
export interface NodeUpgrade {
  /** How many nodes at once. */
  readonly batch: number;
  readonly isDrained: boolean;
  /** Whether new machines take the place of the old ones. */
  readonly isReplaced: boolean;
}

/** Replaces all components of the control plane machine by machine, and then what kubeadm upgrades with them. */
export function* upgradeControlPlane(context: ActionContext, to: string): Waits<void> {
  const { controlPlane } = context.cluster.spec;
  const machines = Math.max(...controlPlaneOrder.map((name) => controlPlane[controlPlaneComponents[name]]));
  for (let i = 0; i < machines; i++) {
    for (const component of controlPlaneOrder) yield* upgradeReplicas(context, component, to, [i]);
    // The first machine is upgraded with `kubeadm upgrade apply`, the others with `kubeadm upgrade node`.
    if (i === 0) yield* changeMarks(context, to);
  }
  const nodes = context.cluster.nodes.map(({ name }) => name);
  for (const node of nodes) yield* upgradeAgents(context, [node], ['kube-proxy'], to);
}

/** Replaces replicas of a component, one after the other. Those that have the version stay. */
export function* upgradeReplicas(
  { cluster, engine }: ActionContext,
  component: UpgradableReplica,
  to: string,
  replicas: readonly number[],
): Waits<void> {
  const { name, controlPlane } = cluster.spec;
  const part = controlPlaneComponents[component];
  if (cluster.replacementOf(component) !== undefined) return;
  for (const i of replicas) {
    const address = controlPlaneAddress(name, part, i);
    if (i >= controlPlane[part] || versionAt(engine, address) === to) continue;
    engine.stop(address);
    yield controlPlaneMs;
    startWithVersion(cluster, address, to);
    yield controlPlaneMs;
  }
}

/** Replaces the agents of some nodes at once. Those that have the version stay. */
export function* upgradeAgents(
  { cluster, engine }: ActionContext,
  nodes: readonly string[],
  agents: readonly NodeAgent[],
  to: string,
): Waits<void> {
  const builtIn = agents.filter((agent) => cluster.replacementOf(agent) === undefined);
  const addresses = nodes
    .flatMap((node) => builtIn.map((agent) => nodeAddress(cluster.spec.name, node, agent)))
    // A hollow node has no kube-proxy.
    .filter((address) => (versionAt(engine, address) ?? to) !== to);
  if (addresses.length === 0) return;
  for (const address of addresses) engine.stop(address);
  yield agentMs;
  for (const address of addresses) startWithVersion(cluster, address, to);
  yield agentMs;
}

/** Upgrades nodes, some at a time: drains them, replaces their agents or machines, and lets pods come again. */
export function* upgradeNodes(
  context: ActionContext,
  nodes: readonly string[],
  to: string,
  how: NodeUpgrade,
): Waits<void> {
  for (let i = 0; i < nodes.length; i += how.batch) {
    const batch = nodes.slice(i, i + how.batch);
    if (how.isReplaced) {
      yield* replaceMachines(context, batch, to, how.isDrained);
      continue;
    }
    if (how.isDrained) yield* drainNodes(context, batch);
    yield* upgradeAgents(context, batch, nodeAgents, to);
    for (const node of how.isDrained ? batch : []) yield* retrying(context, () => context.kubectl.uncordon(node));
    const agents = context.cluster.replacementOf('kube-proxy') ? 'kubelet is' : 'kubelet and kube-proxy are';
    addToTimeline(context, 'act', `${batch.join(', ')}: ${agents} ${to} now`);
  }
}

/** Adds a machine for each node, and removes the old ones when the new ones are Ready. */
function* replaceMachines(
  context: ActionContext,
  nodes: readonly string[],
  to: string,
  isDrained: boolean,
): Waits<void> {
  const added = yield* addMachinesLike(context, nodes, to);
  if (isDrained) yield* drainNodes(context, nodes);
  yield* removeMachines(context, nodes);
  addToTimeline(context, 'act', `${added.join(', ')} with ${to} in place of ${nodes.join(', ')}`);
}

/** Adds a machine for each node, and waits until they are Ready. Returns their names. */
export function* addMachinesLike(context: ActionContext, nodes: readonly string[], to?: string): Waits<string[]> {
  const { cluster, groups, engine, view } = context;
  const added = nodes.map((name) => {
    const group = groupOf(context, name);
    const [node] = joiningNodes(groups, group) as [NodeConfig];
    groups.push(group);
    cluster.addNode(node, to);
    return node.name;
  });
  context.meter.tellNodes();
  const isReady = (name: string) =>
    view.nodes.some((node) => node.metadata.name === name && nodeStatus(node) === 'Ready');
  const untilMs = engine.now() + joiningTimeoutMs;
  while (!added.every(isReady)) {
    if (engine.now() > untilMs) throw new StoryError(`${added.join(', ')} did not become Ready within 10m`);
    yield 1_000;
  }
  return added;
}

/** Removes machines, and deletes their nodes. */
export function* removeMachines(context: ActionContext, nodes: readonly string[]): Waits<void> {
  for (const node of nodes) {
    context.cluster.removeNode(node);
    yield* retrying(context, () => context.kubectl.delete(`node/${node}`));
  }
  context.meter.tellNodes();
}

/** Returns a group with one machine like that of a node. */
function groupOf({ groups, cluster }: ActionContext, name: string): NodeGroup {
  const index = nodesOf(groups).findIndex((node) => node.name === name);
  const group = groups.flatMap((one) => Array<NodeGroup>(one.count).fill(one))[index];
  if (group === undefined)
    throw new StoryError(`${name} belongs to the cloud, which replaces its own machines: remove "replace"`);
  const zone = cluster.nodesByName.get(name)?.zone;
  const { names, ...machine } = newMachineLike(group, name);
  return { ...machine, count: 1, ...(zone !== undefined && { zones: [zone] }) };
}

/** Changes the label and the taint of the nodes of the control plane. */
function* changeMarks(context: ActionContext, to: string): Waits<void> {
  for (const node of context.view.nodes) {
    const { name } = node.metadata;
    const { labels, taints } = markChanges(node, to);
    const keys = Object.keys(labels);
    if (keys.length > 0) {
      yield* retrying(context, () => context.kubectl.label(`node/${name}`, labels));
      addToTimeline(context, 'act', `kubeadm: kubectl label node/${name} ${keys.map((key) => `${key}-`).join(' ')}`);
    }
    if (taints.length === 0) continue;
    yield* retrying(context, () => context.kubectl.taint(name, taints));
    addToTimeline(context, 'act', `kubeadm: kubectl taint node ${name} ${taints.join(' ')}`);
  }
}
