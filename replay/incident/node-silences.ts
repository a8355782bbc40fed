/** Finds the nodes that stopped reporting for a reason that is not in the trace, such as the death of a host that it lacks. */

import { conditionStatus } from '../../protocol/kubernetes/conditions.ts';
import type { Node } from '../../protocol/objects.ts';
import { parseMs } from '../../story/value-formats.ts';
import type { Incident } from './incident.ts';

/** Nodes that were silent together. Times are ms since the beginning of the trace. */
export interface NodeSilence {
  readonly nodes: string[];
  /** Whether they came back with another boot ID, or never did while a host was dead. */
  readonly hasCrashed: boolean;
  readonly fromMs: number;
  readonly toMs: number | undefined;
}

/** Nodes whose status changes within this time, in ms, have the same fate: a lease renewal and a monitor period. */
const togetherMs = 15_000;

/** Returns the silences that began while none of the known faults was in force. */
export function unexplainedSilences(
  { changes, header, hosts }: Incident,
  faults: readonly Pick<NodeSilence, 'fromMs' | 'toMs'>[],
): NodeSilence[] {
  const grace = header.cluster.settings['kube-controller-manager']?.['node-monitor-grace-period'];
  const graceMs = parseMs(typeof grace === 'string' ? grace : '50s');
  const isOfOneProcess = header.source === 'run' && header.part === undefined;
  const recorded = new Set([
    ...(header.part?.nodes ?? []).map(({ name }) => name),
    ...hosts.hosts.flatMap((host) => hosts.partOf(host).nodes),
  ]);
  const versions = changes.filter(({ object }) => object?.kind === 'Node');
  const silences: NodeSilence[] = [];
  for (const [i, { atMs, object, before }] of versions.entries()) {
    const node = object as Node;
    const { name } = node.metadata;
    if (conditionStatus(node, 'Ready') !== 'Unknown' || (before && conditionStatus(before, 'Ready') === 'Unknown'))
      continue;
    // On average, the wait for the monitor is shorter than the age of the last lease renewal.
    const fromMs = atMs - graceMs + 2_500;
    const isExplained = faults.some(
      (fault) =>
        fault.fromMs < Math.max(0, fromMs + togetherMs) &&
        Math.max(0, atMs - togetherMs) <= (fault.toMs ?? Number.POSITIVE_INFINITY),
    );
    if (isExplained || isOfOneProcess || (recorded.has(name) && fromMs >= 0)) continue;
    const back = versions
      .slice(i)
      .find(({ object }) => object?.metadata.name === name && conditionStatus(object, 'Ready') !== 'Unknown');
    const bootOf = (one: Node) => one.status?.nodeInfo?.bootID;
    const hasCrashed = back === undefined ? hosts.deadHosts.length > 0 : bootOf(back.object as Node) !== bootOf(node);
    const isNear = (a = Number.POSITIVE_INFINITY, b = Number.POSITIVE_INFINITY) =>
      a === b || Math.abs(a - b) <= togetherMs;
    const same = silences.find(
      (one) => one.hasCrashed === hasCrashed && isNear(one.fromMs, fromMs) && isNear(one.toMs, back?.atMs),
    );
    if (same === undefined) silences.push({ nodes: [name], hasCrashed, fromMs, toMs: back?.atMs });
    else same.nodes.push(name);
  }
  return silences;
}
