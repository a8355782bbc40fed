/** The sentences that all outputs of a check share. */

import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { describeFix, formatLine } from '../edit/fix-text.ts';
import {
  type ComparedFinding,
  type ComparedReport,
  conclusionOf,
  failingFindings,
  isPartial,
  needsReview,
} from '../report/base.ts';
import { isCertain, type RankedFinding } from '../report/certainty.ts';
import type { DeployOutcome, ListedTarget, Obstacle, ScenarioName, ScenarioResult } from '../report/check-report.ts';
import { isDeath, noticedMs } from '../report/dead-nodes.ts';
import { describeAcceptance, describeChanges, describeUnsimulated, isRemovalKey } from './change-sentences.ts';
import { describeCopy, describeRehearsal } from './cluster-sentences.ts';

/** Each scenario as a rule: what a finding of it means, and what is played. */
export const scenarioRules: Readonly<Record<ScenarioName, { readonly title: string; readonly description: string }>> = {
  rollout: {
    title: 'Requests fail during a rollout',
    description: 'The pods of the workload are replaced, as in each deployment.',
  },
  drain: {
    title: 'A node drain fails requests or gets stuck',
    description: 'The nodes are drained in turn, as in a cluster upgrade.',
  },
  pod: { title: 'Requests fail when a pod is lost', description: 'A pod of the workload is deleted.' },
  node: { title: 'Requests fail when a node dies', description: 'A node with a pod of the workload dies.' },
  zone: { title: 'Requests fail when a zone is lost', description: 'All nodes of a zone die.' },
  slow: { title: 'Requests fail when a dependency is slow', description: 'The workload answers slowly.' },
  load: { title: 'Requests fail under more load', description: 'The rate of requests grows.' },
  start: {
    title: 'A workload may not work once it is deployed',
    description: 'Selectors, ports, addresses, keys and policies are compared with what they refer to.',
  },
  data: {
    title: 'Data is lost with a pod',
    description: 'A database or queue needs a persistent volume for its data.',
  },
  budget: {
    title: 'A disruption budget selects no pods, or those of another',
    description: 'The selector of each budget is compared with the labels of the pods.',
  },
  install: {
    title: 'A first installation fails or hangs',
    description: 'Hooks and sync waves are applied in their order to an empty cluster.',
  },
  update: {
    title: 'Deploying this change fails, or does harm',
    description: 'The change is applied to the running base, as its deployer does, and then rolled back.',
  },
  scaling: {
    title: 'An autoscaler is overruled or stops',
    description: 'The workload is deployed while it is scaled up, and run beside autoscalers that count its pods.',
  },
};

/** `Judged 3 of 4 targets and 9 of 9 workloads, with 9 calls between them. Clients enter at ui.` */
export function describeCoverage(report: ComparedReport): string {
  if (report.rehearsal) return describeCopy(report, report.rehearsal);
  const {
    application: { workloads, calls, entries },
    coverage,
  } = report;
  const { judged, of } = coverage?.workloads ?? { judged: workloads.length, of: workloads.length };
  const some = `${judged < of ? `${judged} of ` : ''}${plural(of, 'workload', 'workloads')}`;
  if (coverage !== undefined && coverage.targets.of > 1) {
    const { targets } = coverage;
    const read = targets.judged < targets.of ? ' that could be read' : '';
    return `Judged ${targets.judged} of ${targets.of} targets${of > 0 ? `, and ${some}${read}` : ''}.`;
  }
  if (workloads.length === 0) return '';
  const known = calls.filter(({ isAssumed }) => !isAssumed).length;
  const between =
    workloads.length < 2 ? '' : ` and ${known === 0 ? 'no calls' : plural(known, 'call', 'calls')} between them`;
  const names = [...new Set(entries.map(({ service }) => service))];
  return `Judged ${some}${between}.${names.length === 0 ? '' : ` Clients enter at ${listWords(names, 3)}.`}`;
}

/** The same, followed by what is missing from it. */
export function describeApplication(report: ComparedReport): string {
  const gaps = [...Map.groupBy(report.unread ?? [], ({ wasRead }) => (wasRead ? 'simulate' : 'read'))].map(
    ([verb, some]) => `${verb} ${listWords(namesOf(some), 6)}`,
  );
  const found = [describeCoverage(report), describeChanges(report)].filter(Boolean).join(' ');
  if (gaps.length === 0) return found;
  return found === ''
    ? `Could not ${gaps.join(', or ')}.`
    : `${found} Could not ${gaps.join(', or ')}, so this is not all.`;
}

const namesOf = (some: readonly { name: string }[]) => [...new Set(some.map(({ name }) => name))];

/** `Checked overlays/prod (a Kustomize folder), since it is named for production.` */
export function describeChoice(targets: readonly ListedTarget[] = [], namesMax = targets.length): string[] {
  const checked = targets.filter(({ isChecked }) => isChecked);
  if (checked.length === 1) return checked.map(({ name, kind, reason }) => `Checked ${name} (${kind}), ${reason}.`);
  return [...Map.groupBy(checked, ({ reason }) => reason)].map(
    ([reason, some]) =>
      `Checked ${listWords(namesOf(some), namesMax)}, ${some.length > 1 ? reason?.replace('since it ', 'since each ') : reason}.`,
  );
}

/** Returns the sentences that a report lists besides its findings, for the outputs that have one list for them. */
export function remarksOn(report: ComparedReport): string[] {
  const { targets, unread = [], warnings = [], assumptions } = report;
  const unjudged = unread.map(({ what }) => `Not judged: ${what}.`);
  return [...describeChoice(targets), ...unjudged, ...warnings, ...assumptions];
}

/** Returns the result, followed by the changes that it does not cover. */
export function describeConclusion(report: ComparedReport): string {
  return `${describeResult(report)} ${describeUnsimulated(report)}`.trimEnd();
}

const hasUnsimulated = ({ changes = [] }: ComparedReport) =>
  changes.some(({ outcome, notSimulated }) => outcome === 'not-judged' || notSimulated?.length);

/** Returns the result in a sentence or two. */
export function describeResult(report: ComparedReport): string {
  const isHeldBack = needsReview(report) && conclusionOf(report) === 'not-judged';
  if (report.rehearsal)
    return (
      (isHeldBack ? 'With --strict, the questions need answers. ' : '') + describeRehearsal(report, report.rehearsal)
    );
  const skipped = namesOf(report.targets?.filter(({ isSkipped }) => isSkipped) ?? []);
  const label =
    report.base === undefined ? 'Also production, and not checked' : 'Changed, but not production and not checked';
  return (
    (isHeldBack ? 'With --strict, this change needs a review. ' : '') +
    describeVerdict(report) +
    describeUpdates(report) +
    (skipped.length === 0 ? '' : ` ${label}: ${listWords(skipped, report.base ? skipped.length : 3)}.`)
  );
}

/** Of several updates, only the worst is told. */
function describeUpdates(report: ComparedReport): string {
  const { updates = [] } = report;
  const harmOf = ({ end, lostSeconds = 0 }: DeployOutcome) => (end === 'completes' ? 0 : 1e6) + lostSeconds;
  const [worst] = updates.toSorted((a, b) => harmOf(b) - harmOf(a));
  // The runs count requests, and know nothing of the data or the addresses that go.
  const takesAway = failingFindings(report).some(({ key }) => isRemovalKey(key));
  if (worst === undefined || (takesAway && worst.end === 'completes')) return '';
  const describe = ({ end, lostSeconds }: DeployOutcome) => {
    const cost = lostSeconds
      ? ` and loses up to ${formatLoss([{ kind: lostSeconds, harsh: lostSeconds }])} of traffic`
      : ' and loses no request';
    return (end === 'refused' ? 'is refused' : end) + (lostSeconds === undefined ? '' : cost);
  };
  const { deployer, target, rollback } = worst;
  const update = hasUnsimulated(report) ? 'simulated update' : 'update';
  return ` With ${deployer}, the ${update}${target ? ` of ${target}` : ''} ${describe(worst)}${rollback ? `; a rollback ${describe(rollback)}` : ''}.`;
}

function describeVerdict(report: ComparedReport): string {
  const { verdict, findings, questions, results, cluster, base } = report;
  const name =
    base && (base.commit.startsWith(base.ref) ? base.commit.slice(0, 7) : `${base.ref} (${base.commit.slice(0, 7)})`);
  if (isPartial(report) && conclusionOf(report) === 'not-judged') {
    const unread = listWords(namesOf(report.unread?.filter(({ accepted }) => accepted === undefined) ?? []), 3);
    if (report.application.workloads.length === 0) return `Could not judge ${base ? 'the change of ' : ''}${unread}.`;
    return `Could not judge the whole application without ${unread}. The rest has no ${base ? 'new ' : ''}findings.`;
  }
  if (base !== undefined && report.targets?.every(({ isChecked }) => !isChecked)) {
    const failing = failingFindings(report).length;
    if (failing > 0) return `Worse than ${name}: ${failing} new.`;
    const accepted = namesOf(report.unread ?? []);
    if (accepted.length > 0)
      return `Nothing was simulated. Changed, and accepted without a check: ${listWords(accepted, 6)}.`;
    if (report.changes?.length) return `No workload of production differs from ${name}, so nothing was simulated.`;
    return `No target of production differs from ${name}, so nothing was simulated.`;
  }
  if (verdict === 'not-judged' && !isPartial(report)) {
    const worked = base?.verdict === 'found' || base?.verdict === 'nothing-found';
    return worked ? `This change breaks the application, which worked at ${name}.` : 'Could not judge the application.';
  }
  const open = findings.filter(({ accepted }) => accepted === undefined);
  const played =
    results.length === 0
      ? 'the manifests'
      : `${plural(results.length, 'scenario', 'scenarios')} on ${plural(cluster.nodes, 'node', 'nodes')} in ${plural(cluster.zones, 'zone', 'zones')}`;
  const unanswered = questions.filter(({ accepted }) => accepted === undefined);
  const asked = unanswered.length;
  const choices = unanswered.filter(isCertain).length;
  const but = asked === 0 ? '' : `, but ${plural(asked, 'question is', 'questions are')} open`;
  const chosen = `${plural(choices, 'loss', 'losses')} that may be your choice`;
  const own =
    open.length > 0
      ? `${plural(open.length, 'finding', 'findings')} in ${played}${choices > 0 ? `, and ${chosen}` : ''}.`
      : choices > 0
        ? `Found only ${chosen}, in ${played}.`
        : `Nothing ${findings.length > 0 ? 'else ' : ''}found in ${played}${but}.`;
  if (base === undefined) return own;
  if (base.verdict === 'missing') return `${own} The manifests do not exist at ${name}, so all of them are new.`;
  if (base.verdict === 'not-judged')
    return `${own} Could not compare with ${name}: ${base.obstacle?.replace(/\.?$/, '.')}`;
  const failing = failingFindings(report);
  const count = (state: string) => failing.filter(({ sinceBase }) => sinceBase === state).length;
  const counts = {
    new: count('new'),
    worse: count('worse'),
    unchanged: open.filter((one) => !failing.includes(one)).length,
    gone: base.gone.length,
  };
  const listed = Object.entries(counts).flatMap(([word, n]) => (n > 0 ? [`${n} ${word}`] : []));
  if (failing.length > 0) return `Worse than ${name}: ${listed.join(', ')}.`;
  const nothing = hasUnsimulated(report) ? 'Nothing that was simulated' : 'Nothing';
  return `${nothing} is new or clearly worse than at ${name}, in ${played}${listed.length > 0 ? `: ${listed.join(', ')}` : ''}.`;
}

/** Formats what some scenarios cost, from the least to the most: `5 to 29 s`. */
export function formatLoss(losses: readonly ScenarioResult['loss'][], isShort = false): string {
  const seconds = losses.flatMap(({ kind, harsh }) => [kind, harsh]);
  const [least, most] = [Math.min(...seconds), Math.max(...seconds)].map((one) =>
    one < 10 ? Number(one.toFixed(1)) : Math.round(one),
  );
  const [to, unit] = isShort ? ['-', 's'] : [' to ', ' s'];
  return least === most ? `${most}${unit}` : `${least}${to}${most}${unit}`;
}

/** Returns what a finding costs, and for a question why it is one. */
export function headlineOf(finding: RankedFinding): string {
  return finding.question === undefined ? finding.headline : `${finding.headline} ${describeQuestion(finding)}`;
}

/** Returns a question, after the reason for asking it. */
export function describeQuestion({ question, isChoice }: RankedFinding): string {
  return `${isChoice ? 'This may be your choice.' : 'This rests on a guess.'} ${question}`;
}

/** Returns the sentences that explain a finding. */
export function detailsOf(finding: ComparedFinding): string[] {
  const { explanation, chain, isAssumed } = finding;
  const assumed = isAssumed ? ' (one of these calls is only assumed)' : '';
  return [explanation, chain.length > 1 ? `Calls: ${chain.join(' → ')}${assumed}` : '', describeGrowth(finding)].filter(
    (one) => one !== '',
  );
}

function describeGrowth({ scenario, sinceBase, baseLoss, loss }: ComparedFinding): string {
  if (baseLoss === undefined || sinceBase === 'unchanged' || loss.harsh === 0) return '';
  if (isDeath(scenario) && baseLoss.kind + baseLoss.harsh === 0)
    return `At the base, it recovered within ${noticedMs / 1000} s.`;
  return `Failed requests: ${formatLoss([baseLoss])} of traffic at the base, ${formatLoss([loss])} now.`;
}

/** Returns the sentences that follow the fix of a finding. */
export function remarksOf({ key, fix, advice, accepted, workload }: ComparedFinding): string[] {
  const inFlight = fix?.needsGracefulShutdown && describeInFlight([workload]);
  const acceptance = accepted === undefined ? isRemovalKey(key) && describeAcceptance(key) : `Accepted: ${accepted}`;
  return [fix?.result, inFlight, advice, acceptance].filter((one): one is string => Boolean(one));
}

const describeInFlight = (names: readonly string[]) =>
  `Requests in flight still fail unless ${listWords(names, 6)} ${names.length === 1 ? 'finishes' : 'finish'} them at SIGTERM.`;

/** Returns what is still lost with the fixes of some findings. */
export function describeRemains(findings: readonly ComparedFinding[]): string[] {
  const seconds = Math.round(Math.max(0, ...findings.map(({ fix }) => fix?.deadNodeLoss ?? 0)));
  const abrupt = [...new Set(findings.filter(({ fix }) => fix?.needsGracefulShutdown).map(({ workload }) => workload))];
  return [
    seconds > 0 && `A dead node still costs up to ${plural(seconds, 'second', 'seconds')}, until Kubernetes notices.`,
    abrupt.length > 0 && describeInFlight(abrupt),
  ].filter((sentence) => sentence !== false);
}

/** Returns all about a finding as plain text. */
export function findingText(finding: ComparedFinding): string {
  const fix = describeFix(finding).flatMap(({ caption, yaml }) => [
    caption,
    ...(yaml === '' ? [] : [yaml.replace(/^/gm, '    ')]),
  ]);
  return [headlineOf(finding), ...detailsOf(finding), ...fix, ...remarksOf(finding)].join('\n');
}

/** Returns all about an obstacle as plain text. */
export function obstacleText(obstacle: Obstacle): string {
  const { what, position } = obstacle;
  return `${position === undefined ? '' : `${formatLine(position)}: `}${what}\nFix: ${fixOf(obstacle)}`;
}

/** Returns what to do about an obstacle, with the line that accepts it. */
export function fixOf({ fix, key }: Obstacle): string {
  return key === undefined ? fix : `${fix}. ${describeAcceptance(key)}`;
}

/** Returns how serious a finding or question is, given those that fail the check. */
export function levelOf(finding: ComparedFinding, failing: readonly ComparedFinding[]): 'error' | 'warning' | 'note' {
  if (failing.includes(finding)) return 'error';
  return finding.question === undefined && finding.accepted === undefined ? 'warning' : 'note';
}
