/** The report of a check for GitHub Actions: annotations, and the Markdown of a job's summary. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { showControls } from '../../protocol/text/control-characters.ts';
import { describeFix, formatLine } from '../edit/fix-text.ts';
import { type ComparedFinding, type ComparedReport, conclusionOf, failingFindings } from '../report/base.ts';
import { largestFirst, leadingFindings } from '../report/certainty.ts';
import { describeEachChange } from './change-sentences.ts';
import {
  describeApplication,
  describeConclusion,
  detailsOf,
  findingText,
  headlineOf,
  obstacleText,
  remarksOf,
  remarksOn,
  scenarioRules,
} from './sentences.ts';

/** Returns a workflow command for each finding that fails the check, and for each obstacle. */
export function annotationsOf(report: ComparedReport, pathInRepository: (file: string) => string): string[] {
  const error = (title: string, text: string, position?: FilePosition) => {
    const place = position && { file: pathInRepository(position.file), line: String(position.line ?? 1) };
    const properties = Object.entries({ ...place, title }).map(
      ([name, value]) => `${name}=${escapeCommand(value, /[%\r\n:,]/g)}`,
    );
    return `::error ${properties.join(',')}::${escapeCommand(text, /[%\r\n]/g)}`;
  };
  const conclusion = describeConclusion(report);
  const annotations = [
    ...report.obstacles.map((one) => error(conclusion, obstacleText(one), one.position)),
    ...largestFirst(failingFindings(report)).map((one) =>
      error(`${one.workload}: ${scenarioRules[one.scenario].title}`, findingText(one), one.position),
    ),
  ];
  return annotations.length === 0 && conclusionOf(report) !== 'passed'
    ? [error('troupe check', conclusion)]
    : annotations;
}

function escapeCommand(text: string, characters: RegExp): string {
  return showControls(text).replace(characters, encodeURIComponent);
}

/** GitHub drops a summary of more than 1 MiB. */
const inFullMax = 20;
const listedMax = 200;

/** Returns the summary of the job. */
export function summaryOf(report: ComparedReport): string {
  const { findings, questions, obstacles, base } = report;
  const leading = base?.verdict === 'not-judged' ? [] : leadingFindings(report);
  const isOpen = (one: ComparedFinding) => one.accepted === undefined && !leading.includes(one);
  const accepted = [...findings, ...questions].filter((one) => one.accepted !== undefined);
  const lineOf = (one: ComparedFinding) => `${headlineOf(one)} (${formatLine(one.position)})`;
  const blocks = [
    '## troupe check',
    `**${escapeMarkdown(describeConclusion(report))}**`,
    escapeMarkdown(describeApplication(report)),
    ...obstacles.flatMap((one) => obstacleText(one).split('\n').map(escapeMarkdown)),
    ...leading.slice(0, inFullMax).flatMap(findingBlocks),
    ...listBlocks('Also found', leading.slice(inFullMax).map(lineOf)),
    ...listBlocks(base?.verdict === 'not-judged' ? 'Not compared' : 'Unchanged', findings.filter(isOpen).map(lineOf)),
    ...listBlocks('Gone', base?.gone.map(headlineOf) ?? []),
    ...listBlocks('Questions', questions.filter(isOpen).map(lineOf)),
    ...listBlocks(
      'Accepted',
      accepted.map((one) => `${lineOf(one)} Reason: ${one.accepted}`),
    ),
    ...listBlocks('Objects that differ', describeEachChange(report)),
    ...listBlocks('Not tried', report.notTried),
    ...listBlocks('Assumed', remarksOn(report)),
  ];
  return `${blocks.join('\n\n')}\n`;
}

function findingBlocks(finding: ComparedFinding): string[] {
  const label = finding.sinceBase === undefined ? '' : finding.sinceBase === 'new' ? 'New: ' : 'Worse: ';
  return [
    `### ${label}${escapeMarkdown(headlineOf(finding))}`,
    ...detailsOf(finding).map(escapeMarkdown),
    ...describeFix(finding).flatMap(({ caption, yaml, isDiff }) => [
      escapeMarkdown(caption),
      ...(yaml === '' ? [] : [fenced(yaml, isDiff ? 'diff' : 'yaml')]),
    ]),
    ...remarksOf(finding).map(escapeMarkdown),
    escapeMarkdown(`${finding.key}, ${formatLine(finding.position)}`),
  ];
}

function listBlocks(title: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  const items = [
    ...lines.slice(0, listedMax),
    ...(lines.length > listedMax ? [`and ${lines.length - listedMax} more`] : []),
  ];
  return [
    `<details><summary>${title} (${lines.length})</summary>`,
    items.map((line) => `- ${escapeMarkdown(line)}`).join('\n'),
    '</details>',
  ];
}

function fenced(yaml: string, language: string): string {
  const fence = '`'.repeat(Math.max(2, ...(yaml.match(/`+/g) ?? []).map((run) => run.length)) + 1);
  return `${fence}${language}\n${showControls(yaml)}\n${fence}`;
}

/** Returns a text as one line in which nothing is markup. */
function escapeMarkdown(text: string): string {
  return showControls(text)
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/[\\`*_[\]<>&|~#$!@]|^[-+=]|:(?=\S)|(?<=www|^\d{1,9})[.)]/g, '\\$&');
}
