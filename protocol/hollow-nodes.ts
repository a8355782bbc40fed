/** What the rest of a cluster knows of hollow nodes: their label, their kind of actor, and the renewals that they share. */

import { isReady } from './kubernetes/conditions.ts';
import type { KubernetesObject, Node } from './objects.ts';

/** A machine with this label, set to `true`, starts as a hollow node. */
export const hollowLabel = 'troupe/hollow';

/** The kind of the actor, which has the address of the node's kubelet. */
export const hollowNodeKind = 'hollow-node';

/** The annotation of a node's Lease with the other nodes that its renewal stands for, separated by commas. */
export const alsoRenewsAnnotation = 'troupe/also-renews';

interface Labelled {
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** Returns whether a machine, a group of them or the metadata of a Node is hollow. */
export function isHollow(node: Labelled | undefined): boolean {
  return node?.labels?.[hollowLabel] === 'true';
}

const hollowMark = { labels: { [hollowLabel]: 'true' } };

/** Returns the fields by which a short description of a machine says that it is hollow; undefined for a full one. */
export function hollowMarkOf(node: Labelled): typeof hollowMark | undefined {
  return isHollow(node) ? hollowMark : undefined;
}

/** Returns whether a node is Ready and has addresses for pods. Only a hollow one is Ready before it has them. */
export function isNodeUp(node: Node): boolean {
  return isReady(node) && (!isHollow(node.metadata) || node.spec?.podCIDR !== undefined);
}

/** Returns whether actors of a kind register a node and run its pods. */
export function isKubeletKind(kind: string): boolean {
  return kind === 'kubelet' || kind === hollowNodeKind;
}

/** Returns the nodes that a write of a node's Lease shows to be alive, that node first. */
export function renewedNodes({ metadata: { name, annotations } }: KubernetesObject): string[] {
  return [name, ...(annotations?.[alsoRenewsAnnotation]?.split(',') ?? [])];
}

/** Says why something cannot be done on a hollow node. */
export function describeHollow(node: string): string {
  return `${node} is a hollow node, which has no containers`;
}

/** What to do about a pod that needs its containers. */
export const fullNodeFix = `keep the pod on full nodes, with a node affinity for "${hollowLabel}" DoesNotExist`;
