/** Prints the progress of an exploration, and its results at the end. */

import type { Log } from '../../deploy/log/log.ts';
import { textOnly } from '../../engine/process/visible-text.ts';
import { countTransitions } from '../../lab/runs/coverage/component-coverage.ts';
import type { BaseStory } from '../../lab/runs/explore/base-story.ts';
import { caveatsAbout } from '../../lab/runs/explore/caveats.ts';
import type { DistinctFailure } from '../../lab/runs/explore/distinct-failures.ts';
import { describeFaults, linesAround } from '../../lab/runs/explore/evidence.ts';
import type { Explorer } from '../../lab/runs/explore/explorer.ts';
import type { StoredFinding } from '../../lab/runs/explore/findings.ts';
import { describeOldFinding, type OldFinding } from '../../lab/runs/explore/old-findings.ts';
import type { Search } from '../../lab/runs/explore/search.ts';
import type { SearchWarnings } from '../../lab/runs/explore/search-warnings.ts';
import type { ProgramHistory } from '../../lab/runs/trial/program-histories.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { ProgramPanic } from '../../protocol/evidence.ts';
import { describeLoss } from '../../protocol/files/power-cut.ts';
import { humanDuration } from '../../protocol/kubernetes/tables/age.ts';
import { mergeAssertions, type ProgramAssertion } from '../../protocol/program-assertions.ts';
import { answerLines } from '../../protocol/reasons/answer-lines.ts';
import { plural } from '../../protocol/text/counts.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import { explainStoryFile } from '../../replay/why/explain-run.ts';
import { type AssumptionSummary, commonAssumptions, linesOf } from '../../story/assumptions/assumption.ts';
import { unquotedCrashes } from '../../story/failed-claims.ts';
import { serviceKept } from '../../story/invariants/cluster/clients.ts';
import type { IncompleteRun } from '../../story/outcome.ts';
import { describePanic } from '../../story/play/warnings/panics.ts';
import { printAssertions } from '../../story/report/assertion-lines.ts';
import { printAssumptions } from '../../story/report/assumption-lines.ts';
import { printIncomplete, withoutCauses } from '../../story/report/incomplete-lines.ts';
import { printCallCounts, printCalls, printCrashLogs, printWarnings } from '../../story/report/warning-lines.ts';
import { StatusLine, type StatusOutput } from './status-line.ts';

/** The limits of an exploration: its time, and the number of runs. */
export interface ExplorationLimits {
  readonly forMs: number;
  readonly runs: number | undefined;
}

/** Counts the runs of an exploration, and shows its progress. */
export class ExplorationProgress {
  runs = 0;
  messages = 0;
  virtualMs = 0;
  /** What at least one run has assumed. */
  assumptions: readonly AssumptionSummary[] = [];
  readonly warnings: SearchWarnings;
  /** The evidence of the clients in each run. */
  readonly evidence: Pick<Trial, 'clients'>[] = [];
  /** The programs' own assertions, and whether any run has reached them. */
  assertions: readonly ProgramAssertion[] = [];
  readonly #line: StatusLine;
  readonly #colours: StatusOutput['colours'];
  readonly #explorer: Explorer;
  readonly #limits: ExplorationLimits;
  readonly #log: Log;
  readonly #beganAt = performance.now();

  /** The log gets each new reason to fail. */
  constructor(screen: StatusOutput, { explorer, warnings }: Search, limits: ExplorationLimits, log: Log) {
    this.warnings = warnings;
    this.#log = log;
    this.#line = new StatusLine(screen);
    this.#colours = screen.colours;
    this.#explorer = explorer;
    this.#limits = limits;
  }

  /** Counts a run that has ended. `found` is its failure if that is a new one, or a known one with a shorter story. */
  countTrial(trial: Trial, found: DistinctFailure | undefined): void {
    const { messages, virtualMs } = trial;
    this.assumptions = commonAssumptions([this, trial]);
    this.runs += 1;
    if (trial.clients !== undefined) this.evidence.push({ clients: trial.clients });
    this.assertions = mergeAssertions([...this.assertions, ...(trial.assertions ?? [])]);
    this.messages += messages;
    this.virtualMs += virtualMs;
    if (found?.times === 1) {
      this.#line.printAbove(`${this.#colours.red('✗')} run ${this.runs}: ${found.reason.what}`);
      this.#log.write('warn', `run ${this.runs} failed for a new reason: ${found.reason.what}`, { run: this.runs });
    }
    this.#line.update(this.#inWords());
  }

  /** Prints what lab workers and NATS do. */
  printNotice(text: string): void {
    this.#line.printAbove(this.#colours.dim(text));
  }

  /** Clears the status line. */
  end(): void {
    this.#line.end();
  }

  #inWords(): string {
    const { kept, coverage, findings } = this.#explorer;
    const { forMs, runs } = this.#limits;
    const spentMs = performance.now() - this.#beganAt;
    const leftMs = runs === undefined ? forMs - spentMs : (spentMs / this.runs) * (runs - this.runs);
    return [
      plural(this.runs, 'run', 'runs'),
      `${countTransitions(coverage)} transitions`,
      `${plural(kept, 'story', 'stories')} kept`,
      plural(findings.all.length, 'distinct failure', 'distinct failures'),
      `${humanDuration(Math.max(0, leftMs))} left`,
    ].join(', ');
  }
}

/** Prints what has become of the findings of earlier searches. */
export function printOldFindings(output: TextOutput, findings: readonly OldFinding[]): void {
  const { print, colours } = textOnly(output);
  if (findings.length > 0) print('');
  for (const finding of findings) {
    const { result } = finding;
    const mark =
      result === 'passes now' ? colours.green('✓') : result === 'still fails' ? colours.red('✗') : colours.yellow('?');
    print(`${mark} ${describeOldFinding(finding)}`);
  }
}

/** Prints a finding, its faults, what the programs have lost and logged, and the story file that shows it. */
export function printFinding(
  output: TextOutput,
  finding: StoredFinding,
  aim: BaseStory['aim'],
  alike: readonly StoredFinding[] = [],
): void {
  const { print, width, colours } = textOnly(output);
  const { reason, times, trial, file, loss, isCutShort, candidate } = finding;
  const head = `${times === 1 ? '1 run' : `${times} runs`}: `;
  const [first = '', ...rest] = wrap(head + reason.what, Math.max(30, width - 2));
  print('');
  print(colours.red(`✗ ${first}`));
  for (const line of rest) print(colours.red(`  ${line}`));
  const { histories = [], violations } = trial;
  const { calls } = violations.find(({ invariant }) => invariant === reason.group) ?? {};
  if (aim === 'workloads') {
    if (candidate.schedule.length === 0) print('  it needs no fault');
    for (const { atMs, text } of describeFaults(candidate.schedule, histories, trial.faults))
      print(`  ${formatElapsed(atMs)}  ${text}`);
  }
  printCalls(output, calls);
  printCaveats(output, finding);
  if (loss !== undefined) print(colours.dim(`  removed: ${loss}`));
  if (isCutShort) print(colours.yellow('  not fully shrunk: the same command resumes, or use troupe lab shrink'));
  print(`  repeat: troupe run ${shellQuote(file)}`);
  const seeds = `--seeds ${candidate.seed}..${candidate.seed}`;
  if (calls || reason.group === serviceKept.name)
    print(`  draw it: troupe lab run ${shellQuote(file)} ${seeds} --no-shrink --report report.html`);
  for (const other of alike) {
    const text = `probably the same bug, in ${plural(other.times, 'run', 'runs')}: ${other.reason.what}`;
    for (const line of wrap(text, Math.max(30, width - 2))) print(`  ${line}`);
    print(`    troupe run ${shellQuote(other.file)}`);
  }
  printEvidence(output, finding);
}

function printCaveats(output: TextOutput, { trial }: DistinctFailure): void {
  const { print, width, colours } = textOnly(output);
  for (const caveat of caveatsAbout(trial))
    for (const line of wrap(`this may be no bug, but a limit of Troupe: ${caveat}`, Math.max(30, width - 2)))
      print(colours.yellow(`  ${line}`));
}

/** A larger run is not played again for the report. With servers in Go, that would take minutes. */
const explainedMessagesMax = 100_000;

/** Prints the account of a finding, what its pods have lost, and what they have said beside that account. */
function printEvidence(output: TextOutput, { reason, trial, file, candidate }: StoredFinding): void {
  const { histories = [], violations } = trial;
  const causes = trial.messages > explainedMessagesMax ? [] : explainStoryFile(file, { isWatched: true });
  // The claim, its calls and the faults stand above, also where no chain in the trace leads back to these.
  const accounts = causes
    .map((answer) => answerLines({ ...answer, history: [] }, output.width, candidate.schedule.length === 0))
    .filter((lines) => lines.length > 0);
  const hasCalls = violations.some(({ invariant, calls }) => invariant === reason.group && calls !== undefined);
  const panic = histories.flatMap(({ panics = [] }) => panics).find((one) => reason.what.includes(describePanic(one)));
  const crashLogs = unquotedCrashes(trial.crashLogs, causes).filter(({ pod }) => pod !== panic?.pod);
  const hasLog = causes.some(({ log = [], exception = [] }) => log.length + exception.length > 0);
  const hasSpoken = (pod: string) => hasLog || pod === panic?.pod || crashLogs.some((one) => one.pod === pod);
  const servers = histories
    .filter(({ hasClients }) => !(hasClients && hasCalls))
    .filter(({ pod, lines, losses }) => losses.length > 0 || (lines.length > 0 && !hasSpoken(pod)))
    .sort((a, b) => Number(b.isUnready) - Number(a.isUnready) || b.losses.length - a.losses.length);
  if (panic !== undefined || crashLogs.length + servers.length + accounts.length > 0) output.print('');
  for (const line of accounts.flatMap((lines) => [...lines, ''])) output.print(line);
  if (panic !== undefined && !causes.some(({ exception }) => exception?.length)) printStack(output, panic);
  printCrashLogs(output, crashLogs);
  for (const history of servers.slice(0, podsMax))
    printHistory(output, hasLog ? { ...history, lines: [] } : history, candidate.schedule[0]?.atMs ?? 0);
}

function printStack(output: TextOutput, { pod, stack }: ProgramPanic): void {
  const { print } = textOnly(output);
  if (stack.length === 0) return;
  for (const line of [`The stack of the panic in pod/${pod}:`, ...stack.map((frame) => `  ${frame}`), '']) print(line);
}

/** How many pods a finding shows. */
const podsMax = 3;
/** How many files it shows of each pod. */
const filesMax = 3;

function printHistory(output: TextOutput, history: ProgramHistory, faultMs: number): void {
  const { print, colours } = textOnly(output);
  const { pod, losses, isUnready } = history;
  print(`pod/${pod}${isUnready ? ', which is not ready' : ''}:`);
  for (const loss of losses.slice(0, filesMax)) print(`  lost unsynced in ${describeLoss(loss)}`);
  if (losses.length > filesMax) print(`  and in ${plural(losses.length - filesMax, 'more file', 'more files')}`);
  for (const { atMs, text } of linesAround(history, faultMs))
    print(`  ${colours.dim(`${formatElapsed(atMs)} |`)} ${text}`);
  print('');
}

/** Prints what the runs have assumed, and how many runs, messages and transitions there were. */
export function printEffort(
  output: TextOutput,
  { runs, messages, virtualMs, assumptions, warnings, evidence, assertions }: ExplorationProgress,
  explorer: Explorer,
  incomplete?: IncompleteRun,
): void {
  const { print, colours } = output;
  const counted = (count: number) => count.toLocaleString('en-US');
  print('');
  printAssumptions(output, linesOf(withoutCauses(assumptions, incomplete)));
  for (const { text, times, file } of withoutCauses(warnings.all, incomplete)) {
    const share = times === runs ? '' : ` (in ${counted(times)} of ${counted(runs)} runs)`;
    printWarnings(output, [{ text: text + share }]);
    if (file !== undefined) print(`  repeat: troupe run ${shellQuote(file)}`);
  }
  printCallCounts(output, evidence);
  printAssertions(output, [{ assertions }]);
  if (explorer.invalidTrials > 0) {
    const what = `${counted(explorer.invalidTrials)} of ${counted(runs)} runs had no verdict`;
    print(colours.yellow(`${what}: a step could not be played, or a disk error lasted to the end`));
  }
  if (explorer.unrepeated > 0) {
    const what = `${plural(explorer.unrepeated, 'failure', 'failures')} from a checkpoint did not repeat from the start`;
    print(colours.yellow(`${what}: a program may keep data outside of its state`));
  }
  printIncomplete(output, incomplete);
  print(
    colours.dim(
      `${counted(runs)} runs, ${counted(messages)} messages in ${formatElapsed(virtualMs)} of virtual time; ` +
        `${counted(countTransitions(explorer.coverage))} transitions taken, ${counted(explorer.kept)} stories kept`,
    ),
  );
}
