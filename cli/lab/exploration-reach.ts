/** Prints what a search has reached in each of the user's workloads, and what it could not test. */

import { textOnly } from '../../engine/process/visible-text.ts';
import type { LineSummary } from '../../lab/runs/coverage/line-coverage.ts';
import { reaches } from '../../lab/runs/explore/faults/aim.ts';
import { faultKinds } from '../../lab/runs/explore/faults/fault-kinds.ts';
import { hintedFaultsOf } from '../../lab/runs/explore/faults/hinted-faults.ts';
import type { WorkloadReach } from '../../lab/runs/explore/sources/search-reach.ts';
import type { WorkloadSchedules } from '../../lab/runs/explore/sources/workload-schedules.ts';
import { padColumns } from '../../protocol/text/columns.ts';
import { plural } from '../../protocol/text/counts.ts';
import { type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import { searchedFaults } from '../../story/format/story.ts';
import { printWarnings } from '../../story/report/warning-lines.ts';
import { formatMs } from '../../story/value-formats.ts';

/**
 * Prints a row for each workload. Its messages and writes are those of the first run, which has no faults. Its distinct
 * steps are the kinds of messages, writes and states, and the pairs of them, in all runs.
 */
export function printReach({ print, colours, width }: TextOutput, search: WorkloadSchedules): void {
  const { corpus } = search.aimed;
  const { workloads } = search.reach;
  if (workloads.size === 0) return;
  const rows = [...workloads.values()]
    .sort((a, b) => (a.workload < b.workload ? -1 : 1))
    .map((one) => {
      const { workload, counts, faults } = one;
      const numbers = [counts.answer, counts.call + counts.api, counts.write, faults, corpus.reachOf(workload)];
      return [shortName(workload), ...numbers.map(String), noteOf(one)];
    });
  const [head = '', ...lines] = padColumns([
    ['WORKLOAD', 'ANSWERS', 'CALLS', 'WRITES', 'FAULTS', 'DISTINCT STEPS', 'NOT TESTED'],
    ...rows,
  ]);
  print('');
  print(colours.dim(head));
  for (const line of lines) print(line.trimEnd());
  const untried = search.hasTargets ? describeUntried(search) : [];
  if (untried.length > 0) for (const line of ['', 'Never tried:']) print(line);
  for (const text of untried)
    for (const [i, line] of wrap(text, Math.max(30, width - 4)).entries()) print(`${i === 0 ? '  ' : '    '}${line}`);
}

/** Prints which lines of the Node.js programs have run. */
export function printLines(output: TextOutput, summary: LineSummary | undefined): void {
  const { print, width } = textOnly(output);
  if (summary !== undefined) print('');
  for (const text of describeLines(summary))
    for (const [i, line] of wrap(text, Math.max(30, width - 2)).entries()) print(`${i === 0 ? '' : '  '}${line}`);
}

export function describeLines(summary: LineSummary | undefined): string[] {
  if (summary === undefined) return [];
  const { file, all, run, neverRun, unknown, lostThreads } = summary;
  const firstOf = (names: readonly string[]) =>
    names.slice(0, 5).join(', ') + (names.length > 5 ? `, and ${names.length - 5} more` : '');
  const lost = `More may have run: the counters of ${plural(lostThreads, 'thread', 'threads')} of Node.js could not be read.`;
  return [
    all > 0 && `Lines of Node.js that ran: ${run} of ${all} (${Math.floor((100 * run) / all)}%), in ${file}`,
    neverRun.length > 0 && `Never run: ${firstOf(neverRun)}`,
    (neverRun.length > 0 || all === 0) && lostThreads > 0 && lost,
    unknown.length > 0 &&
      `No coverage, since a loader has changed them or their sources are missing: ${firstOf(unknown)}`,
  ].filter((line) => line !== false);
}

export function printIgnoredClaims(output: TextOutput, texts: readonly string[]): void {
  if (texts.length === 0) return;
  output.print('');
  printWarnings(
    output,
    texts.map((text) => ({ text })),
  );
}

/** Returns a line for each group of faults that no run has had. */
export function describeUntried(search: WorkloadSchedules): string[] {
  const { classics, routines, reach, sweep, system, nemeses } = search;
  const { aim } = system;
  const planned = [...routines.runs, ...classics.runs].filter(({ state }) => state !== 'tried');
  const hasPrograms = nemeses.groups.length > 0;
  const groups = new Map<string, Map<string, string[]>>();
  const add = (title: string, fault: string) =>
    groups.getOrInsertComputed(title, () => new Map()).getOrInsert(fault, []);
  for (const { faults, candidate } of planned)
    for (const { workload, fault, of = [] } of faults)
      add(`${shortName(workload)}, ${candidate ? noRuns : 'since the story does not allow it'}`, fault).push(
        ...[of].flat(),
      );
  const { all, untried } = sweep.count(({ group, fault }) => group !== 'connections' && fault.startsWith('kill'));
  if (untried > 0 && reach.kinds.has('kill-between-calls'))
    add(noRuns, `a kill at ${untried} of ${all} places between two file calls`);
  const counts = sweep.count(({ group }) => group === 'connections');
  if (counts.untried > 0) add(noRuns, `${counts.untried} of ${counts.all} faults of clients' connections`);
  for (const kind of searchedFaults) {
    if (reach.kinds.has(kind) || planned.some(({ faults }) => faults.some((one) => one.kind === kind))) continue;
    const { words } = faultKinds[kind];
    if (!system.fits(kind)) {
      if (kind === 'power-cut' || kind === 'clock') add('since the search does not draw them for add-ons', words);
      continue;
    }
    if (!aim.kinds.has(kind)) add('since --faults does not name it', `${words} (${kind})`);
    else add(noRuns, words);
  }
  if (aim.drift === undefined && aim.kinds.has('clock') && hasPrograms)
    add('since the story sets no explore.drift', 'clocks that drift');
  const [timerMs] = system.allTimersMs.filter((ms) => ms >= reach.longestMs).sort((a, b) => a - b);
  if (timerMs !== undefined) add(noRuns, `a fault that outlasts a program's timer of ${formatMs(timerMs)}`);
  if (hasPrograms && nemeses.plans.played === 0)
    add(nemeses.plans.isForbidden ? 'since the story does not allow it' : noRuns, 'many faults in one run');
  for (const name of hintedFaultsOf(system.story.cluster ?? {}, (kind) => system.fits(kind)))
    if (!reach.actions.has(name)) add('since the search does not draw them by itself', name);
  const describe = ([fault, of]: [string, string[]]) => (of.length === 0 ? fault : `${fault} (${of.join(', ')})`);
  return [...groups].map(([title, faults]) => `${title}: ${[...faults].map(describe).join('; ')}`);
}

const noRuns = 'for lack of runs';

export function shortName(workload: string): string {
  return workload.replace(/^default\//, '');
}

function noteOf({ reach, counts, canLosePower }: WorkloadReach): string {
  if (reach === reaches.spared) return 'spared';
  if (reach === reaches.peer) return 'only its links had faults';
  if (reach === reaches.disturbed) return 'never crashed';
  return counts.write > 0 && !canLosePower ? 'no power cut: its node has a pod that must not crash' : '';
}
