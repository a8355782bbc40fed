/** Prints the result of a check, and writes the reports that were asked for. */

import type { FixPlan } from '../../check/edit/fix-plan.ts';
import { listChanges } from '../../check/edit/fix-text.ts';
import { annotationsOf, summaryOf } from '../../check/output/github.ts';
import { checkJunitOf } from '../../check/output/junit.ts';
import { printParagraph, printYaml } from '../../check/output/paragraphs.ts';
import { resultsForJson } from '../../check/output/result-table.ts';
import { sarifOf } from '../../check/output/sarif.ts';
import { describeConclusion, describeRemains } from '../../check/output/sentences.ts';
import { printCheckReport } from '../../check/output/terminal.ts';
import { type ComparedFinding, type ComparedReport, conclusionOf, failingFindings } from '../../check/report/base.ts';
import { leadingFindings } from '../../check/report/certainty.ts';
import { emptyReport } from '../../check/report/joined-reports.ts';
import { appendOutput, writeOutput } from '../../cluster/files/output-file.ts';
import { type OutputKind, outputKinds } from '../../engine/disk/output-kinds.ts';
import { version } from '../../engine/process/version.ts';
import { plural } from '../../protocol/text/counts.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { InputError } from '../../protocol/text/input-error.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { printJson, printNote, terminalOutput } from '../shared/terminal.ts';
import { type CheckCommandOptions, filesOfCheck } from './options.ts';
import { reportPageOf } from './page.ts';
import { repositoryPaths } from './repository.ts';

/** What a check has done besides judging. */
export interface CheckEffects {
  /** The file of each story, by the key of its finding. */
  readonly stories: ReadonlyMap<string, string>;
  readonly wroteApplication: boolean;
  /** Whether a finding is in a chart or an overlay. */
  readonly isRendered: boolean;
  /** What `--fix` has written. */
  readonly plan: FixPlan | undefined;
}

/** Prints the report for people, or as JSON. */
export function printResult(report: ComparedReport, effects: CheckEffects, options: CheckCommandOptions): void {
  if (options.asJson) printJson(JSON.stringify(jsonOf(report, effects)));
  // Beside JSON, there is only what was done to files.
  const output = terminalOutput(options.asJson ? process.stderr : process.stdout);
  const hasOmitted = !options.asJson && printCheckReport(output, withShortPaths(report), options);
  if (effects.plan !== undefined) printFixes(output, effects.plan, report);
  const hints = options.asJson ? [] : hintsOf(report, effects, hasOmitted, options.pagePort !== undefined);
  const { applicationFile } = options;
  if (effects.wroteApplication) hints.push(`Correct the assumptions in ${applicationFile}, and commit it.`);
  if (hints.length > 0 && !options.asJson) output.print('');
  for (const hint of hints) output.print(hint);
}

/** Returns data whose paths are relative to the current folder, or for an example to the package. */
function withShortPaths<Data>(data: Data): Data {
  const folders = [`${packageFolder}/examples/`, `${process.cwd()}/`];
  const [examples, here] = folders.map((folder) => new RegExp(`(?<![^\\s(])${RegExp.escape(folder)}`, 'g')) as [
    RegExp,
    RegExp,
  ];
  const shorten = (key: string, value: unknown) =>
    key === 'story'
      ? undefined
      : typeof value !== 'string' || ['text', 'value'].includes(key)
        ? value
        : value.replace(examples, 'examples/').replace(here, '');
  return JSON.parse(JSON.stringify(data, shorten));
}

function hintsOf(
  report: ComparedReport,
  { stories, isRendered, plan }: CheckEffects,
  hasOmitted: boolean,
  hasPage: boolean,
): string[] {
  const failing = failingFindings(report);
  const fixable = failing.filter(({ fix }) => fix !== undefined).length;
  const keys = [...leadingFindings(report), ...(report.base === undefined ? report.questions : [])].map(
    ({ key }) => key,
  );
  const story = stories.get('obstacle/1') ?? (plan === undefined ? stories.get(keys[0] ?? '') : undefined);
  const fixes = report.rehearsal ? 'the fixes' : plural(fixable, 'fix', 'fixes');
  return [
    ...(story === undefined || hasPage ? [] : [`Watch the first: troupe run ${shellQuote(story)} --page`]),
    ...(fixable > 0 && plan === undefined
      ? [`To ${isRendered ? `print ${fixes} as patches` : `write ${fixes}`}, add --fix.`]
      : []),
    ...(hasOmitted && plan === undefined ? ['For all details, add --all.'] : []),
  ];
}

function printFixes(output: TextOutput, { edits, fixed, patches }: FixPlan, report: ComparedReport): void {
  output.print('');
  for (const { path, changes } of edits) {
    const names = [...new Set(changes.map(({ object }) => object.name))];
    output.print(output.colours.bold(`Changed ${path}:`));
    for (const name of names)
      printParagraph(output, `${name}: ${listChanges(changes.filter(({ object }) => object.name === name))}`, 2);
  }
  for (const patch of patches) {
    printYaml(output, patch, 0, 0);
    output.print('');
  }
  const failing = failingFindings(report);
  const left = failing.filter(({ fix }) => fix === undefined).map(({ key }) => key);
  if (fixed.length > 0) output.print(`Fixed ${fixed.length} of ${plural(failing.length, 'finding', 'findings')}.`);
  else if (patches.length === 0) output.print('There is no fix to write.');
  for (const sentence of describeRemains(failing)) printParagraph(output, sentence);
  if (left.length > 0 && !report.rehearsal)
    printParagraph(output, `No change of the manifests was found for ${listWords(left, 8)}.`);
  const asked = report.questions.filter(({ accepted }) => accepted === undefined).map(({ key }) => key);
  if (asked.length > 0) printParagraph(output, `Still open, as questions: ${listWords(asked, 8)}.`);
}

/** Stories are long, so the JSON names their files. */
function jsonOf(report: ComparedReport, effects?: CheckEffects): object {
  const failing = failingFindings(report);
  const fixed = new Set(effects?.plan?.fixed.map(({ key }) => key));
  const findingOf = (one: ComparedFinding) => ({
    ...one,
    mistakes: undefined,
    story: effects?.stories.get(one.key),
    isFailing: failing.includes(one),
    ...(effects?.plan && { isFixed: fixed.has(one.key) }),
  });
  const { findings, questions, obstacles, base } = report;
  return {
    format: 1,
    version: version(),
    conclusion: conclusionOf(report),
    summary: describeConclusion(report),
    first: leadingFindings(report)[0]?.key,
    ...report,
    leftOut: report.leftOut?.map(({ story, ...rest }) => rest),
    results: resultsForJson(report),
    findings: findings.map(findingOf),
    questions: questions.map(findingOf),
    obstacles: obstacles.map((one, i) => ({ ...one, story: effects?.stories.get(`obstacle/${i + 1}`) })),
    ...(base && {
      base: {
        ...base,
        gone: base.gone.map(({ key, scenario, workload, loss, headline }) => ({
          key,
          scenario,
          workload,
          loss,
          headline,
        })),
      },
    }),
  };
}

/** Writes the HTML, JUnit and SARIF reports, and those for GitHub. Returns the files that could not be written. */
export function writeReports(
  report: ComparedReport,
  options: CheckCommandOptions,
  stories?: CheckEffects['stories'],
): FileError[] {
  const { paths, junit, sarif, isOnGithub, asJson } = options;
  const [path = '.'] = paths;
  const problems: FileError[] = [];
  const attempt = (task: () => void) => {
    try {
      task();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      problems.push(error);
    }
  };
  const write = (file: string, kind: OutputKind, text: string) => {
    const refusal = filesOfCheck(options).refusalOf(file);
    if (refusal === undefined) attempt(() => writeOutput(file, kind, text));
    else problems.push(refusal);
  };
  if (options.report !== undefined) write(options.report, outputKinds.page, reportPageOf(report, paths, stories));
  if (junit !== undefined) write(junit, outputKinds.junit, checkJunitOf(report, path));
  if (sarif !== undefined) {
    const log = sarifOf(report, { version: version(), pathInRepository: repositoryPaths(path), path });
    write(sarif, outputKinds.sarif, `${JSON.stringify(log, null, 2)}\n`);
  }
  if (isOnGithub) {
    // All other output is printed so that it cannot be a workflow command.
    for (const line of annotationsOf(report, repositoryPaths(path)))
      (asJson ? process.stderr : process.stdout).write(`${line}\n`);
    const summary = process.env.GITHUB_STEP_SUMMARY;
    if (summary) attempt(() => appendOutput(summary, outputKinds.jobSummary, summaryOf(report)));
  }
  return problems;
}

/** Tells programs about input that cannot be used, in the same reports. People have got its message already. */
export function reportBadInput({ mistakes }: InputError, options: CheckCommandOptions): void {
  const report: ComparedReport = {
    ...emptyReport(options.seed),
    verdict: 'not-judged',
    obstacles: mistakes.map(({ file, line, field, what, fix = '' }) =>
      line === undefined || file.endsWith(')')
        ? { what: [file, field, what].filter(Boolean).join(': '), fix }
        : { what: [field, what].filter(Boolean).join(': '), fix, position: { file, line } },
    ),
  };
  if (options.asJson) printJson(JSON.stringify(jsonOf(report)));
  for (const { path, what, fix } of writeReports(report, options)) printNote(`${path}: ${what}\n    fix: ${fix}`);
}
