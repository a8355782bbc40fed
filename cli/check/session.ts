/** One check, from the files to the exit code. */

import { TargetsCheck, type TargetsInput } from '../../check/check-targets.ts';
import type { FixPlan } from '../../check/edit/fix-plan.ts';
import { type ComparedReport, failingFindings } from '../../check/report/base.ts';
import { leadingFindings } from '../../check/report/certainty.ts';
import { planAllFixes } from '../../check/target-fixes.ts';
import { renderedFolderOf } from '../../check/targets/target.ts';
import { TargetChoice } from '../../check/targets/target-choice.ts';
import { isSpecialFile } from '../../cluster/files/disk.ts';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { explainStoryFile } from '../../replay/why/explain-run.ts';
import { stderrStatus } from '../lab/status-line.ts';
import { explainError } from '../live/expected-errors.ts';
import { printNote, printWarning } from '../shared/terminal.ts';
import { checkDump, readCluster } from './cluster-session.ts';
import { exitCodeOfCheck, notJudgedExitCode } from './exit-code.ts';
import { interruptible } from './interruptible.ts';
import { type CheckCommandOptions, filesOfCheck, standardInput } from './options.ts';
import type { ServedReport } from './page.ts';
import { CheckProgressBar } from './progress.ts';
import { readChanges } from './read-base.ts';
import { cachedReport } from './report-cache.ts';
import { checkoutOf } from './repository.ts';
import { workFolder, writeStories } from './work-folder.ts';
import { writeEdits } from './write-fixes.ts';
import { type CheckEffects, printResult, reportBadInput, writeReports } from './write-outputs.ts';

type Runner = Pick<TargetsInput, 'play' | 'signal'>;

/** Runs a check and reports it. Returns the exit code. */
export async function runCheck(options: CheckCommandOptions, runner: Runner, page?: ServedReport): Promise<number> {
  const progress = new CheckProgressBar(stderrStatus);
  try {
    progress.begin(options.context === undefined ? 'files' : 'cluster');
    const dump = await readCluster(options);
    // The GitHub Action has the same arguments for a push, which has no base.
    if (options.isStrict && (options.base ?? dump) === undefined) printWarning('--strict has no effect without --base');
    if (dump === undefined) return await checkAndReport(options, runner, progress, page);
    const { report: found, plan } = await checkDump(dump, options, runner);
    const report = options.isStrict ? { ...found, isStrict: true as const } : found;
    const isWritten = publish(report, { wroteApplication: false, isRendered: true, plan }, options, page);
    return exitCodeOfCheck(report, { isInterrupted: runner.signal?.aborted === true, isWritten });
  } catch (thrown) {
    progress.end();
    return refuseInput(thrown, options);
  }
}

/** Reports an error of the input, and throws any other. Returns the exit code. */
export function refuseInput(thrown: unknown, options: CheckCommandOptions): number {
  const error = explainError(thrown);
  if (!(error instanceof InputError)) throw error;
  printNote(error.message);
  if (error.code === 'bad-usage') return 2;
  reportBadInput(error, options);
  return notJudgedExitCode;
}

/** Renders and reads all that a check is about. With large charts that takes minutes. */
function readTargets(options: CheckCommandOptions, runner: Runner, progress: CheckProgressBar): TargetsCheck {
  const { paths, base, seed, cluster } = options;
  const checkout = checkoutOf(paths[0] ?? '.', base);
  const onReading = (done: number, total: number) => progress.update({ stage: 'reading targets', done, total });
  const choice = new TargetChoice(paths, { ...options, checkout, files: filesOfCheck(options), onReading });
  return new TargetsCheck(choice, {
    ...runner,
    seed,
    cluster: Object.keys(cluster).length > 0 ? cluster : undefined,
    changes: base === undefined ? undefined : readChanges(base, choice, { ...options, checkout }),
    isStrict: options.isStrict,
    fixesAll: options.writesFixes || options.showsAll,
    isPiped: [...paths, ...options.values].some((path) => path === standardInput || isSpecialFile(path)),
    cached: cachedReport,
    onProgress: (one) => progress.update(one),
    onFindings: (early) => progress.preview(leadingFindings(early)),
  });
}

async function checkAndReport(
  options: CheckCommandOptions,
  runner: Runner,
  progress: CheckProgressBar,
  page?: ServedReport,
): Promise<number> {
  const { applicationFile, base } = options;
  let check: TargetsCheck;
  try {
    check = interruptible(() => readTargets(options, runner, progress));
  } finally {
    progress.end();
  }
  const report = await check.run().finally(() => progress.end());
  const { checked } = check;
  const isInterrupted = runner.signal?.aborted === true;
  for (const { head } of checked) head.gaps.templates.add(standardInput);
  const head = checked[0]?.head;
  // A pull request is only read.
  const wroteApplication =
    head?.isFileChanged === true &&
    base === undefined &&
    tryToWrite(applicationFile, () => writeOutput(applicationFile, outputKinds.edited, head.fileText));
  const failing = checked.flatMap(({ found }) => failingFindings(found));
  let fixes: FixPlan | FileError | undefined;
  try {
    if (options.writesFixes && !isInterrupted) fixes = planAllFixes(checked);
    if (fixes !== undefined && 'edits' in fixes) writeEdits(fixes.edits);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    fixes = error;
  }
  const isRendered = failing.some(({ position }) => renderedFolderOf(position) !== undefined);
  const plan = fixes instanceof FileError ? undefined : fixes;
  const isWritten = publish(
    report,
    { wroteApplication, isRendered, plan, hasCauses: options.showsAll && !isInterrupted },
    options,
    page,
    fixes instanceof FileError ? [fixes] : [],
  );
  const fixed = plan && { count: plan.fixed.length, of: failing.length };
  return exitCodeOfCheck(report, { isInterrupted, isWritten, fixed });
}

/** Prints a report, and writes its stories and files. Returns whether there was no problem with a file. */
function publish(
  report: ComparedReport,
  { hasCauses = false, ...effects }: Omit<CheckEffects, 'stories'> & { readonly hasCauses?: boolean },
  options: CheckCommandOptions,
  page?: ServedReport,
  earlier: readonly FileError[] = [],
): boolean {
  let stories = new Map<string, string>();
  tryToWrite(workFolder, () => {
    stories = writeStories(storiesOf(report));
  });
  printResult(hasCauses ? withCauses(report, stories) : report, { ...effects, stories }, options);
  const problems = [...earlier, ...writeReports(report, options, stories)];
  page?.show(report, stories);
  for (const { path, what, fix } of problems) printNote(new InputError([{ file: path, what, fix }]).message);
  return problems.length === 0;
}

/** How many findings get their cause in full. Each costs a run. */
const explainedMax = 3;

function withCauses(report: ComparedReport, stories: ReadonlyMap<string, string>): ComparedReport {
  const findings = report.findings.map((finding, i) => {
    const file = i < explainedMax ? stories.get(finding.key) : undefined;
    const [cause] = file === undefined ? [] : explainStoryFile(file);
    return cause === undefined ? finding : { ...finding, cause };
  });
  return { ...report, findings };
}

function storiesOf({ obstacles, findings, questions }: ComparedReport): Map<string, string> {
  const all = [...obstacles.map(({ story }, i) => ({ key: `obstacle/${i + 1}`, story })), ...findings, ...questions];
  return new Map(all.flatMap(({ key, story }) => (story === undefined ? [] : [[key, story]])));
}

/** A check also works in a read-only folder. Returns whether the file was written. */
function tryToWrite(path: string, write: () => void): boolean {
  try {
    write();
    return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined && !(error instanceof FileError)) throw error;
    printWarning(`${path} was not written: ${error instanceof FileError ? `it ${error.what}` : message}`);
    return false;
  }
}
