/** Prints the answer of a cluster's check: what stops the upgrade, what a dead node or zone takes down, and the fixes. */

import { padColumns } from '../../protocol/text/columns.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import type { CheckFinding, CheckReport, ClusterRehearsal } from '../report/check-report.ts';
import {
  describeLosses,
  describeRotation,
  describeUnknownProvider,
  describeWithFixes,
  isOfUser,
} from './cluster-sentences.ts';
import { printLabelled, printParagraph } from './paragraphs.ts';

/** How many lines each part has at most. */
const shown = { drain: 7, node: 2, zone: 2, fixes: 4, advice: 2, names: 4 } as const;

const titleOf = ({ object }: CheckFinding) => `${object.namespace || object.kind.toLowerCase()}/${object.name}`;
const partOf = ({ scenario }: CheckFinding) => (scenario === 'data' ? 'drain' : scenario);

/** Prints the answer. A workload has a row only in the first part in which it fails. */
export function printClusterAnswer(output: TextOutput, report: CheckReport, rehearsal: ClusterRehearsal): void {
  const { bold, red, green, yellow } = output.colours;
  const unaccepted = report.findings.filter(({ accepted }) => accepted === undefined);
  const open = unaccepted.filter(isOfUser);
  const ofProvider = unaccepted.filter((one) => !isOfUser(one));
  const guess = describeUnknownProvider(rehearsal);
  if (guess !== '') printParagraph(output, guess, 0, yellow);
  const seen = new Set<string>();
  for (const part of ['drain', 'node', 'zone'] as const) {
    const own = open.filter((one) => partOf(one) === part);
    const heading = part === 'drain' ? describeRotation(report, rehearsal) : describeLosses(report, rehearsal, part);
    const isOpen =
      report.obstacles.length > 0 || [...ofProvider, ...report.questions].some((one) => partOf(one) === part);
    const paint = own.length > 0 ? red : isOpen ? yellow : green;
    const fresh = own.filter(({ workload }) => !seen.has(workload));
    const repeats = own.length - fresh.length;
    const above =
      repeats === 0 ? '.' : fresh.length > 0 ? `: ${repeats} from above, and` : `: ${listWords(own.map(titleOf), 1)}.`;
    if (heading !== '') printParagraph(output, heading.slice(0, -1) + above, 0, (text) => bold(paint(text)));
    printRows(output, fresh, shown[part]);
    for (const { workload } of own) seen.add(workload);
  }
  if (ofProvider.length > 0)
    printParagraph(output, `Affected add-ons of the cluster: ${listWords([...new Set(ofProvider.map(titleOf))], 2)}.`);
  const fixed = unaccepted.filter(({ problem }) => problem?.remedy !== undefined);
  printRemedies(output, describeWithFixes(rehearsal), fixed, shown.fixes);
  const unfixed = open.filter(
    ({ workload, scenario }) => scenario === 'data' || !fixed.some((one) => one.workload === workload),
  );
  const firsts = [...Map.groupBy(unfixed, ({ workload }) => workload).values()].flatMap((some) => some.slice(0, 1));
  printRemedies(output, 'Without a tried fix:', firsts, shown.advice);
  output.print('');
}

/** Findings with one cause share a row. Each kind of problem gets a row before any gets its second. */
function printRows(output: TextOutput, findings: readonly CheckFinding[], max: number): void {
  const groups = [...Map.groupBy(findings, sharedCauseOf).values()];
  const firsts = [...Map.groupBy(groups, ([first]) => codeOf(first)).values()].flatMap((some) => some.slice(0, 1));
  const chosen = [...new Set([...firsts, ...groups])].slice(0, groups.length === max + 1 ? undefined : max);
  const listed = groups.filter((group) => chosen.includes(group));
  const lines = listed.length === 0 ? [] : padColumns(listed.map(rowOf));
  for (const [i, [, ...others]] of listed.entries()) {
    output.print(`  ${lines[i]}`);
    if (others.length > 0) printParagraph(output, `Likewise ${listWords(others.map(titleOf), shown.names)}.`, 4);
  }
  const left = [...Map.groupBy(groups.filter((group) => !chosen.includes(group)).flat(), codeOf)];
  if (left.length > 0) output.print(`  And more: ${left.map(([code, some]) => `${some.length} ${code}`).join(', ')}.`);
}

/** One budget is one cause, and so is the same thing on the same nodes. Lost data always has a row of its own. */
function sharedCauseOf({ key, problem }: CheckFinding): string {
  if (problem === undefined || problem.code === 'data') return key;
  return `${problem.code} ${problem.budget ?? `${problem.cause} ${problem.places}`}`;
}

function rowOf(group: readonly CheckFinding[]): string[] {
  // The domain of a node's name says nothing, unless the name is an address.
  const places = group
    .flatMap(({ problem }) => problem?.places ?? [])
    .map((place) => (/^[\d.]+$/.test(place) ? place : (place.split('.')[0] ?? '')));
  const first = group[0] as CheckFinding;
  return [codeOf(first), titleOf(first), first.problem?.cause ?? '', nameFirst(places)];
}

function codeOf(finding: CheckFinding | undefined): string {
  return finding?.problem?.code.replace('-', ' ') ?? '';
}

/** `shop/cart +2` */
function nameFirst(names: readonly string[]): string {
  const [first = '', ...others] = new Set(names);
  return others.length === 0 ? first : `${first} +${others.length}`;
}

function printRemedies(output: TextOutput, heading: string, findings: readonly CheckFinding[], max: number): void {
  const groups = [...Map.groupBy(findings, ({ problem, advice = '' }) => problem?.remedy ?? advice)];
  if (groups.length === 0) return;
  output.print('');
  printParagraph(output, heading, 0, output.colours.bold);
  const left = groups.length > max + 1 ? groups.splice(max) : [];
  printLabelled(
    output,
    groups.map(([text, some]) => [nameFirst(some.map(titleOf)), text]),
  );
  if (left.length > 0) output.print(`  And ${new Set(left.flatMap(([, some]) => some.map(titleOf))).size} more.`);
}
