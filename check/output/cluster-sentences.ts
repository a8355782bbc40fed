/** The sentences that all outputs of a cluster's check share. */

import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { CheckReport, ClusterRehearsal } from '../report/check-report.ts';

/** Formats a time that is only roughly known: `about 40 s`, `about 35 minutes`. */
export function formatAbout(seconds: number): string {
  if (seconds < 100) return `about ${seconds < 20 ? Math.ceil(seconds) : 5 * Math.round(seconds / 5)} s`;
  return seconds < 9000 ? `about ${Math.round(seconds / 60)} minutes` : `about ${Math.round(seconds / 3600)} hours`;
}

/** `Upgrading the 12 nodes of general stops at 2 of them.` */
export function describeRotation(
  { findings, obstacles }: CheckReport,
  { pools, blockedNodes, seconds }: ClusterRehearsal,
): string {
  const nodes = pools.flatMap((pool) => pool.nodes);
  const owners = pools.every(({ name }) => name !== '')
    ? ` of ${pools.length > 2 ? `${pools.length} pools` : listWords(pools.map(({ name }) => name))}`
    : '';
  const subject = `${pools[0]?.strategy === 'drain' ? 'Draining' : 'Upgrading'} ${nodes.length === 1 ? nodes[0] : `the ${nodes.length} nodes${owners}`}`;
  if (blockedNodes.length > 0)
    return `${subject} ${nodes.length === 1 ? 'does not finish' : `stops at ${Math.min(blockedNodes.length, nodes.length)} of them`}.`;
  const hit = new Set(
    findings.filter(({ scenario }) => scenario === 'drain' || scenario === 'data').map(({ workload }) => workload),
  );
  const harm =
    hit.size > 0
      ? `disrupts ${plural(hit.size, 'workload', 'workloads')}`
      : obstacles.length > 0
        ? 'disrupts nothing that could be judged'
        : 'every Service keeps a ready pod';
  return `${subject} takes ${formatAbout(seconds)}, and ${harm}.`;
}

/** `Losing one zone disrupts 3 workloads.` Empty where that was not simulated. */
export function describeLosses(
  { findings }: CheckReport,
  { lost }: ClusterRehearsal,
  scenario: 'node' | 'zone',
): string {
  if (!lost.some((one) => one.scenario === scenario)) return '';
  const count = findings.filter((one) => one.scenario === scenario).length;
  return count === 0
    ? `Every Service survives the loss of any one ${scenario}.`
    : `${plural(count, 'workload depends', 'workloads depend')} on a single ${scenario}.`;
}

/** `With the 3 fixes below it takes about 35 minutes, and every Service keeps a ready pod.` */
export function describeWithFixes({ withFixes, pools }: ClusterRehearsal): string {
  if (withFixes === undefined) return '';
  const { count, seconds, blockedNodes, left } = withFixes;
  const subject = `With ${count === 1 ? 'this fix' : `these ${count} fixes`}, the ${pools[0]?.strategy === 'drain' ? 'drain' : 'upgrade'}`;
  if (blockedNodes.length > 0) return `${subject} still stops at ${plural(blockedNodes.length, 'node', 'nodes')}:`;
  return `${subject} takes ${formatAbout(seconds)}, and ${left.length === 0 ? 'every Service keeps a ready pod' : `still disrupts ${listWords(left, 1)}`}:`;
}

/** Says what was simulated, and how well it matches the dump. */
export function describeTwin({ cluster }: CheckReport, { pods, version, match }: ClusterRehearsal): string {
  const size = `${plural(pods, 'pod', 'pods')} on ${plural(cluster.nodes, 'node', 'nodes')}${cluster.zones > 1 ? ` in ${cluster.zones} zones` : ''}`;
  return `Simulated ${size}${version ? ` (${version})` : ''}; ${match.samePods} of ${match.readyPods} ready pods began ready on their own nodes.`;
}

/** Returns the whole answer in a few sentences. */
export function describeRehearsal(report: CheckReport, rehearsal: ClusterRehearsal): string {
  const losses = (['node', 'zone'] as const).map((scenario) => describeLosses(report, rehearsal, scenario));
  return [describeRotation(report, rehearsal), ...losses].filter(Boolean).join(' ');
}
