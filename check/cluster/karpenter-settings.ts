/** What a NodePool and its nodes say about Karpenter's replacement of drifted nodes. */

import { scaledValue } from '../../actors/control-plane/controller-manager/pods/scaled-value.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { Node } from '../../protocol/objects.ts';
import type { ManifestName } from '../../story/application/application.ts';
import { doNotDisrupt } from '../../story/play/actions/tolerant-drain.ts';
import { formatMs, parseMs } from '../../story/value-formats.ts';
import { type ClusterDump, nameOfObject } from '../dump/cluster-dump.ts';

/** A setting that keeps nodes from being replaced at all. */
export interface NodeHold {
  readonly object: ManifestName;
  readonly nodes: readonly string[];
  readonly cause: string;
  readonly advice: string;
}

interface NodeBudget {
  readonly nodes?: string | number;
  readonly reasons?: readonly string[];
  readonly schedule?: string;
}

const defaultShare = '10%';

/** Returns how many nodes go at a time, when their pods are deleted by force, and what holds nodes back. */
export function karpenterSettingsOf(dump: ClusterDump, name: string, nodes: readonly Node[]) {
  // As `GetAllowedDisruptionsByReason`, at a time when no budget with a schedule is active.
  const lasting = driftBudgetsOf(dump, name).filter(({ schedule }) => schedule === undefined);
  const allowed = Math.min(nodes.length, ...lasting.map((budget) => allowedBy(budget, nodes.length)));
  const deadline = valueAt(dump.find('NodePool', '', name), 'spec.template.spec.terminationGracePeriod');
  const annotated = nodes.filter(({ metadata }) => metadata.annotations?.[doNotDisrupt] === 'true');
  return {
    surge: allowed || allowedBy({}, nodes.length),
    holds: [...(allowed === 0 ? [holdOfPool(name, nodes)] : []), ...annotated.map(holdOfNode)],
    ...(typeof deadline === 'string' && { deadline: formatMs(parseMs(deadline)) }),
  };
}

/** Returns the budgets of a NodePool that apply to an upgrade. */
export function driftBudgetsOf(dump: ClusterDump, name: string): NodeBudget[] {
  const written = valueAt(dump.find('NodePool', '', name), 'spec.disruption.budgets');
  const budgets: NodeBudget[] = Array.isArray(written) ? written : [{}];
  return budgets.filter(({ reasons }) => !Array.isArray(reasons) || reasons.includes('Drifted'));
}

/** Karpenter allows nothing under a budget that it cannot read. */
function allowedBy({ nodes = defaultShare }: NodeBudget, total: number): number {
  return scaledValue(String(nodes).endsWith('%') ? String(nodes) : Number(nodes), total, Math.ceil) || 0;
}

function holdOfPool(name: string, nodes: readonly Node[]): NodeHold {
  return {
    object: { kind: 'NodePool', namespace: '', name },
    nodes: nodes.map(({ metadata }) => metadata.name),
    cause: 'its budget allows 0 drifted nodes',
    advice: 'Raise its budget for the reason Drifted.',
  };
}

function holdOfNode(node: Node): NodeHold {
  return {
    object: nameOfObject(node),
    nodes: [node.metadata.name],
    cause: `it has ${doNotDisrupt}`,
    advice: 'Remove the annotation when the node may go.',
  };
}
