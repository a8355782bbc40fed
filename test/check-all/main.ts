/** The command `npm run check:all`: plays all tiers whole and all slow checks, and keeps their figures for the docs. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeMachine } from '../../bench/shared/measure.ts';
import {
  describeLastRun,
  keepResult,
  measuredFiles,
  type PartResult,
  quotingPages,
  readResults,
  root,
} from './figures.ts';
import { type Part, parts, partsNamed } from './parts.ts';
import { judgeAll, judgeRun, type PartRun, resultToKeep } from './verdict.ts';

const usage = `npm run check:all -- [PART…]

Runs these parts, or all of them. "bench" names all rows of the benchmark, which need an idle machine. Each part that
ends writes its figures to test/check-all/figures.json, and into the docs. If TROUPE_RESULTS names a file, each part
also adds a line of JSON to it. The list has each part's step of a release, and its last run.

${Object.entries(parts).map(describePart).join('\n')}`;

function describePart([name, { step, minutes }]: [string, Part]): string {
  return `  ${name.padEnd(20)}${step.padEnd(11)}${String(minutes).padStart(3)} min   ${describeLastRun(name)}`;
}

/** Returns the commit, with `+` if more has changed than what this command writes. */
function describeCommit(): string {
  const git = (...words: string[]) => spawnSync('git', words, { cwd: root, encoding: 'utf8' }).stdout?.trim() ?? '';
  const written = [...quotingPages, ...measuredFiles];
  const changes = git('status', '--porcelain', '--', '.', ...written.map((file) => `:!${file}`));
  return `${git('rev-parse', '--short=8', 'HEAD') || 'unknown'}${changes === '' ? '' : '+'}`;
}

/** Runs the command of a part, with a new file for its figures. */
async function runPart({ command }: Part): Promise<PartRun> {
  const commit = describeCommit();
  const folder = mkdtempSync(join(tmpdir(), 'troupe-check-all-'));
  const file = join(folder, 'figures.jsonl');
  try {
    writeFileSync(file, '');
    // With CI, a test that is skipped fails its tier.
    const env = { ...process.env, TROUPE_FIGURES: file, TROUPE_SAMPLE: '', CI: 'true', NO_COLOR: '1' };
    const child = spawn('sh', ['-c', command], { cwd: root, env, stdio: ['ignore', 'inherit', 'inherit'] });
    const [exitCode] = await once(child, 'close');
    return {
      exitCode,
      handedOver: readFileSync(file, 'utf8'),
      commit,
      commitAtEnd: describeCommit(),
      date: new Date().toISOString().slice(0, 10),
      machine: describeMachine(),
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Plays a part, and records its result. */
async function play(name: string, part: Part): Promise<PartResult> {
  console.log(`\n${name}: ${part.command}\n`);
  const result = judgeRun(await runPart(part));
  if (result.crashedAt !== undefined) console.log(`\n${name} has not handed over valid figures`);
  const { TROUPE_RESULTS } = process.env;
  if (TROUPE_RESULTS) appendFileSync(TROUPE_RESULTS, `${JSON.stringify({ part: name, ...result })}\n`);
  const kept = resultToKeep(result, readResults()[name]);
  if (kept !== undefined) keepResult(name, kept);
  return result;
}

async function playAll(names: readonly string[]): Promise<number> {
  const results: PartResult[] = [];
  const lines: string[] = [];
  for (const name of names) {
    const startMs = performance.now();
    const result = await play(name, parts[name] as Part);
    const minutes = (performance.now() - startMs) / 60_000;
    results.push(result);
    lines.push(`${result.isPassed ? '✓' : '✗'} ${name.padEnd(20)}${minutes.toFixed(1).padStart(6)} min`);
  }
  const { passed, failed, exitCode } = judgeAll(results);
  console.log(`\n${lines.join('\n')}\n\n${passed} passed, ${failed} failed`);
  return exitCode;
}

const words = process.argv.slice(2);
const unknown = words.find((word) => partsNamed(word).length === 0);
if (words.includes('--help')) console.log(usage);
else if (unknown === undefined)
  process.exitCode = await playAll(words.length === 0 ? Object.keys(parts) : words.flatMap(partsNamed));
else {
  console.error(`there is no part "${unknown}"\n\n${usage}`);
  process.exitCode = 2;
}
