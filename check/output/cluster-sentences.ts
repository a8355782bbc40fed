/** The sentences that all outputs of a cluster's check share. */

import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { CheckFinding, CheckReport, ClusterRehearsal } from '../report/check-report.ts';

/** Formats a time that is only roughly known: `about 40 s`, `about 35 minutes`. */
export function formatAbout(seconds: number): string {
  if (seconds < 100) return `about ${seconds < 20 ? Math.ceil(seconds) : 5 * Math.round(seconds / 5)} s`;
  return seconds < 9000 ? `about ${Math.round(seconds / 60)} minutes` : `about ${Math.round(seconds / 3600)} hours`;
}

/** `Upgrading the 12 nodes of general stops at 2 of them.` */
export function describeRotation(
  { findings, obstacles }: CheckReport,
  { pools, blockedNodes, seconds, hasQuestions }: ClusterRehearsal,
): string {
  const nodes = pools.flatMap((pool) => pool.nodes);
  const owners = pools.every(({ name }) => name !== '')
    ? ` of ${pools.length > 2 ? `${pools.length} pools` : listWords(pools.map(({ name }) => name))}`
    : '';
  const subject = `${pools[0]?.strategy === 'drain' ? 'Draining' : 'Upgrading'} ${nodes.length === 1 ? nodes[0] : `the ${nodes.length} nodes${owners}`}`;
  const erased = findings.filter(({ scenario }) => scenario === 'data').length;
  const loss = erased > 0 ? `loses the data of ${plural(erased, 'workload', 'workloads')}, and ` : '';
  if (blockedNodes.length > 0)
    return `${subject} ${loss}${nodes.length === 1 ? 'does not finish' : `stops at ${Math.min(blockedNodes.length, nodes.length)} of ${loss ? 'the nodes' : 'them'}`}.`;
  const hit = findings.filter(({ scenario }) => scenario === 'drain');
  const takes = `takes ${formatAbout(seconds)}`;
  if (loss) return `${subject} ${loss}${hit.length > 0 ? describeDisrupted(hit) : takes}.`;
  if (hit.length > 0) return `${subject} ${takes}${hasQuestions ? ' at best' : ''}, and ${describeDisrupted(hit)}.`;
  if (hasQuestions) return `${subject} ${takes} at best. Whether it is safe depends on the questions below.`;
  return `${subject} ${takes}, and ${obstacles.length > 0 ? 'disrupts nothing that could be judged' : 'every Service keeps a ready pod'}.`;
}

function describeDisrupted(findings: readonly CheckFinding[]): string {
  const count = findings.filter(isOfUser).length;
  return `disrupts ${count > 0 ? plural(count, 'workload', 'workloads') : "only the cluster's own add-ons"}`;
}

/** Returns whether a finding is for the user to act on, and not for the provider. */
export function isOfUser({ problem }: CheckFinding): boolean {
  return problem?.isOfProvider === undefined;
}

/** Says that the strategy of some nodes is a guess. Empty if none is. */
export function describeUnknownProvider({ pools }: ClusterRehearsal): string {
  const guessed = pools.filter(({ isGuessed }) => isGuessed);
  if (guessed.length === 0) return '';
  const whose =
    guessed.length === pools.length
      ? ''
      : ` of ${listWords(
          guessed.flatMap(({ name, nodes }) => name || nodes),
          2,
        )}`;
  return `The provider${whose} is unknown, so nodes were drained in place. If yours are replaced, add --strategy replace.`;
}

/** `Losing one zone disrupts 3 workloads.` Empty where that was not simulated. */
export function describeLosses(
  { findings, questions }: CheckReport,
  { lost }: ClusterRehearsal,
  scenario: 'node' | 'zone',
): string {
  if (!lost.some((one) => one.scenario === scenario)) return '';
  const own = findings.filter((one) => one.scenario === scenario);
  const count = own.filter(isOfUser).length;
  const asked = questions.filter((one) => one.scenario === scenario).length;
  if (count > 0) return `${plural(count, 'workload depends', 'workloads depend')} on a single ${scenario}.`;
  if (asked > 0) return `${plural(asked, 'workload', 'workloads')} may depend on a single ${scenario}.`;
  if (own.length > 0) return `Only the cluster's own add-ons depend on a single ${scenario}.`;
  return `Every Service survives the loss of any one ${scenario}.`;
}

/** `With the 3 fixes below it takes about 35 minutes, and every Service keeps a ready pod.` */
export function describeWithFixes({ withFixes, pools }: ClusterRehearsal): string {
  if (withFixes === undefined) return '';
  const { count, seconds, blockedNodes, left, hasQuestions } = withFixes;
  const subject = `With ${count === 1 ? 'this fix' : `these ${count} fixes`}, the ${pools[0]?.strategy === 'drain' ? 'drain' : 'upgrade'}`;
  if (blockedNodes.length > 0) return `${subject} still stops at ${plural(blockedNodes.length, 'node', 'nodes')}:`;
  const takes = `${subject} takes ${formatAbout(seconds)}${hasQuestions ? ' at best' : ''}`;
  if (left.length > 0) return `${takes}, and still disrupts ${listWords(left, 1)}:`;
  return `${takes}, and ${hasQuestions ? 'only the questions remain' : 'every Service keeps a ready pod'}:`;
}

/** Says what was simulated, and how well it matches the dump. */
export function describeCopy({ cluster }: CheckReport, { pods, version, match }: ClusterRehearsal): string {
  const size = `${plural(pods, 'pod', 'pods')} on ${plural(cluster.nodes, 'node', 'nodes')}${cluster.zones > 1 ? ` in ${cluster.zones} zones` : ''}`;
  return `Simulated ${size}${version ? ` (${version})` : ''}; ${match.samePods} of ${match.readyPods} ready pods began ready on their own nodes.`;
}

/** Returns the whole answer in a few sentences. */
export function describeRehearsal(report: CheckReport, rehearsal: ClusterRehearsal): string {
  const losses = (['node', 'zone'] as const).map((scenario) => describeLosses(report, rehearsal, scenario));
  return [describeRotation(report, rehearsal), describeUnknownProvider(rehearsal), ...losses].filter(Boolean).join(' ');
}
