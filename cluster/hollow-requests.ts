/** Requests in a cluster with hollow nodes: they enter by full nodes, and one that reaches a hollow node has no result. */

import type { Engine } from '../engine/engine.ts';
import type { Omission } from '../protocol/assumptions.ts';
import { describeHollow, fullNodeFix, isHollow } from '../protocol/hollow-nodes.ts';
import type { TrafficNode } from '../protocol/messages/traffic.ts';
import type { NodeConfig } from '../protocol/node-config.ts';
import { nodeOf } from '../protocol/subjects.ts';

/** A node by which requests may enter, unless it is hollow. */
export type EntryCandidate = TrafficNode & Partial<Pick<NodeConfig, 'labels'>>;

/** Returns the nodes by which requests enter. Without a full one it is a hollow one, so that the run can say why they fail. */
export function entryNodesOf(nodes: readonly EntryCandidate[]): TrafficNode[] {
  const full = nodes.filter((node) => !isHollow(node));
  return (full.length > 0 ? full : nodes.slice(0, 1)).map(({ name, address }) => ({ name, address }));
}

/** Returns why requests cannot be sent, if one of these names or addresses is that of a hollow node. */
export function explainHollowEntry(
  nodes: readonly EntryCandidate[],
  ...hosts: readonly (string | undefined)[]
): string | undefined {
  const node = nodes.find((one) => isHollow(one) && (hosts.includes(one.name) || hosts.includes(one.address)));
  return node && `${describeHollow(node.name)} or pod network: send the requests to a full node`;
}

/** Returns what was not simulated if a message was dropped at this address; undefined unless it is a hollow node's network. */
export function findHollowRequest(engine: Pick<Engine, 'inputOf'>, receiver: string): Omission | undefined {
  if (!receiver.endsWith('.network')) return undefined;
  const kubelet = engine.inputOf(receiver.replace(/network$/, 'kubelet')) as { node?: NodeConfig } | undefined;
  if (!isHollow(kubelet?.node)) return undefined;
  const text = `a request was sent to the hollow node ${nodeOf(receiver)}, which has no containers to answer it: ${fullNodeFix}`;
  return { name: 'hollow-nodes', subject: 'requests', text };
}
