/** One check, from the files to the exit code. */

import { writeFileSync } from 'node:fs';
import { type CheckInput, checkApplication } from '../../check/check-application.ts';
import { type FixPlan, planFixes } from '../../check/edit/fix-plan.ts';
import { RenderedSources, renderedFolderOf } from '../../check/edit/rendered-sources.ts';
import { checkPullRequest } from '../../check/pull-request.ts';
import { type ComparedReport, conclusionOf, failingFindings } from '../../check/report/base.ts';
import { clusterLike } from '../../check/setup/nodes.ts';
import { readApplication } from '../../lab/sources/read-application.ts';
import { throwMistakes } from '../../lab/story/prepared-story.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { stderrStatus } from '../lab/status-line.ts';
import { explainError } from '../live/expected-errors.ts';
import { checkOutputFile } from '../shared/output-files.ts';
import { printNote, printWarning } from '../shared/terminal.ts';
import { type CheckCommandOptions, filesOfCheck } from './options.ts';
import type { ServedReport } from './page.ts';
import { CheckProgressBar } from './progress.ts';
import { readBase } from './read-base.ts';
import { workFolder, writeStories } from './work-folder.ts';
import { writeEdits } from './write-fixes.ts';
import { printResult, reportBadInput, writeReports } from './write-outputs.ts';

/** The exit code where nothing could be judged, also for bad input: a CI can tell it from a finding. */
export const notJudgedExitCode = 3;
const exitCodes = { passed: 0, failed: 1, 'not-judged': notJudgedExitCode } as const;

/** Runs a check and reports it. Returns the exit code. */
export async function runCheck(
  options: CheckCommandOptions,
  play: CheckInput['play'],
  page?: ServedReport,
): Promise<number> {
  try {
    for (const file of [options.junit, options.sarif, options.report]) checkOutputFile(file);
    return await checkAndReport(options, play, page);
  } catch (thrown) {
    const error = explainError(thrown);
    if (!(error instanceof InputError)) throw error;
    printNote(error.message);
    if (error.code === 'bad-usage') return 2;
    reportBadInput(error, options);
    return notJudgedExitCode;
  }
}

async function checkAndReport(
  options: CheckCommandOptions,
  play: CheckInput['play'],
  page?: ServedReport,
): Promise<number> {
  const { paths, applicationFile, entry, values, isOffline, base, seed } = options;
  const files = { ...filesOfCheck(options), rendered: new Map<string, string>() };
  const sources = new RenderedSources(files);
  const head = readApplication(paths, { files, applicationFile, entry, values, isOffline });
  throwMistakes(head.mistakes);
  const cluster = Object.keys(options.cluster).length > 0 ? options.cluster : clusterLike(head.nodes ?? []);
  const progress = new CheckProgressBar(stderrStatus);
  const input: CheckInput = {
    ...head,
    seed,
    cluster,
    triesFixes: true,
    play,
    onProgress: (one) => progress.update(one),
  };
  const checking =
    base === undefined ? checkApplication(input) : checkPullRequest(input, readBase(base, options, progress));
  const found: ComparedReport = await checking.finally(() => progress.end());
  const report = sources.relocate(found);
  // A pull request is only read.
  const wroteApplication =
    head.isFileChanged &&
    base === undefined &&
    tryToWrite(applicationFile, () => writeFileSync(applicationFile, head.fileText));
  let stories = new Map<string, string>();
  tryToWrite(workFolder, () => {
    stories = writeStories(storiesOf(report));
  });
  const failing = failingFindings(found);
  let fixes: FixPlan | FileError | undefined;
  try {
    if (options.writesFixes) fixes = planFixes(failing, { ...head, files, sources });
    if (fixes !== undefined && 'edits' in fixes) writeEdits(fixes.edits);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    fixes = error;
  }
  const isRendered = failing.some(({ position }) => renderedFolderOf(position) !== undefined);
  const plan = fixes instanceof FileError ? undefined : fixes;
  printResult(report, { stories, wroteApplication, isRendered, plan }, options);
  const problems = [...(fixes instanceof FileError ? [fixes] : []), ...writeReports(report, options, stories)];
  page?.show(report, stories);
  for (const { path, what, fix } of problems) printNote(new InputError([{ file: path, what, fix }]).message);
  if (problems.length > 0) return notJudgedExitCode;
  const isAllFixed = report.verdict !== 'not-judged' && failing.length > 0 && plan?.fixed.length === failing.length;
  return isAllFixed ? 0 : exitCodes[conclusionOf(report)];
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
    printWarning(`${path} was not written: ${message}`);
    return false;
  }
}
