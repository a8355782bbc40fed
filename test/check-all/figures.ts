/** What each part of `npm run check:all` measured last, and the places in the docs that quote it. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { comparedRows, formatFigures, tableLines } from '../../bench/table.ts';
import { secondsFile } from '../gate/long-tests.ts';

export const root = join(import.meta.dirname, '..', '..');
const file = join(import.meta.dirname, 'figures.json');

/** The last run of a part that came to its end. */
export interface PartResult {
  readonly isPassed: boolean;
  /** The commit, with `+` if the sources had changes; or the release, for figures that its docs had. */
  readonly commit: string;
  /** Absent for the figures of a release. */
  readonly date?: string;
  readonly machine?: string;
  readonly figures: Readonly<Record<string, number>>;
  /** The commit of a later run that ended without figures. */
  readonly crashedAt?: string;
}

type Results = Readonly<Record<string, PartResult>>;

export function readResults(): Results {
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** Keeps the result of a part, and rewrites the pages that quote it. */
export function keepResult(name: string, result: PartResult): void {
  const results = { ...readResults(), [name]: result };
  writeFileSync(file, `${JSON.stringify(results, undefined, 2)}\n`);
  for (const page of quotingPages) writeFileSync(join(root, page), renewQuote(page, results));
}

const asOf = ({ commit, date }: PartResult) => (date === undefined ? commit : `${date}, \`${commit}\``);

/** Describes how a part ended last, and when. */
export function describeLastRun(name: string, results = readResults()): string {
  const result = results[name];
  if (result === undefined) return 'not run';
  if (result.crashedAt !== undefined) return `crashed ${result.crashedAt}`;
  return `${result.isPassed ? 'passed' : 'failed'}  ${[result.commit, result.date].filter(Boolean).join('  ')}`;
}

function table(rows: readonly (readonly string[])[]): string {
  const [head = [], ...body] = rows;
  const widths = head.map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  const lines = [head, widths.map((width) => '-'.repeat(width)), ...body];
  return lines.map((row) => `| ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(' | ')} |`).join('\n');
}

function performanceTable(results: Results): string {
  const lines = tableLines.flatMap(([what, row, text]) => {
    const result = results[`bench:${row}`];
    return result === undefined ? [] : [{ what, row, text, result }];
  });
  const rows = lines.map(({ what, row, text, result }) => [what, formatFigures(text, result.figures), `\`${row}\``]);
  const paragraphs = [
    table([['what', 'measured', 'benchmark'], ...rows]),
    describeOrigin(lines.map(({ result }) => result)),
    ...comparisonWithRelease(results['bench:release']),
  ];
  return paragraphs.join('\n\n');
}

/** Says where and when some results were measured. */
function describeOrigin(results: readonly PartResult[]): string {
  const origins = new Set(results.map((result) => `${result.machine} (${asOf(result)})`));
  return `Measured on ${[...origins].join(', and on ')}.`;
}

/** Returns the paragraphs on the cost relative to the previous release. */
function comparisonWithRelease(result: PartResult | undefined): string[] {
  if (result === undefined) return [];
  const ratioOf = (key: string) => result.figures[key]?.toFixed(2).concat(' ×') ?? '';
  const rows = Object.entries(comparedRows)
    .filter(([row]) => row in result.figures)
    .map(([row, what]) => [what, ratioOf(row), ratioOf(`${row}-memory`)]);
  return [
    '## Cost relative to the previous release',
    'A figure below 1 means that this release needs less. A case that seems over 10% more costly is measured again, and the table has the mean of all its runs.',
    table([['what', 'CPU time', 'peak memory'], ...rows]),
    describeOrigin([result]),
  ];
}

function specTable(results: Results): string {
  const groups = {
    conformance: 'conformance specs',
    'other-specs': 'others of sig-node, sig-cli, sig-auth and sig-apps (`--others`)',
  };
  const rows = Object.entries(groups).flatMap(([name, title]) => {
    const result = results[name];
    if (result === undefined) return [];
    const { passed = 0, failed = 0, skipped = 0 } = result.figures;
    return [[`the ${passed + failed + skipped} ${title}`, ...[passed, failed, skipped].map(String), asOf(result)]];
  });
  return table([['specs', 'pass', 'fail', 'skip themselves', 'as of'], ...rows]);
}

/** Returns a writer of a sentence with the figures of a part, such as `{passed}`. It says nothing before the first run. */
function sentence(name: string, text: string): (results: Results) => string {
  return ({ [name]: result }) =>
    result ? `${text.replace(/\{(\w+)\}/g, (_, figure) => String(result.figures[figure]))} (${asOf(result)}).` : '';
}

/** What stands between `<!-- figures -->` and `<!-- end of figures -->` in each page. */
const quotes: Readonly<Record<string, (results: Results) => string>> = {
  'README.md': (results) =>
    formatFigures(
      '1,000 nodes are Ready in {readySeconds} s, and a quiet day of 100 nodes with `fastForward` takes {daySeconds} s of CPU time. [Performance](docs/reference/performance.md) has the machine and the methods.',
      { ...results['bench:fast-forward']?.figures, ...results['bench:start']?.figures },
    ),
  'docs/reference/performance.md': performanceTable,
  'docs/reference/kubernetes-api.md': specTable,
  'docs/reference/live-stories.md': sentence(
    'hosts',
    '{same} stories have the same verdict and {differ} differ; {unfit} do not fit on three hosts, and {notRun} are not run',
  ),
  'docs/reference/check.md': sentence(
    'pull-requests',
    'The check fails {caught} of the {weakening} that weaken it, and passes {passed} of the {harmless} harmless ones',
  ),
  'docs/examples/outages.md': sentence(
    'outages',
    'With {seeds} seeds, {right} outages fail only without their fix, and {wrong} do not',
  ),
};

export const quotingPages = Object.keys(quotes);
/** The files that `check:all` writes, besides these pages. */
export const measuredFiles = ['test/check-all/figures.json', secondsFile];
export const figuresBlock = /<!-- figures -->[\s\S]*?<!-- end of figures -->/;

/** Returns the block of figures of a page, with its marks. */
export function quoteOf(page: string, results = readResults()): string {
  return ['<!-- figures -->', quotes[page]?.(results), '<!-- end of figures -->'].filter(Boolean).join('\n\n');
}

/** Returns a page with the figures of these results. */
export function renewQuote(page: string, results = readResults()): string {
  const text = readFileSync(join(root, page), 'utf8');
  if (!figuresBlock.test(text)) throw new Error(`${page} has lost the marks around its figures`);
  return text.replace(figuresBlock, () => quoteOf(page, results));
}
