/** Formats trials as a JUnit report for CI systems: a test suite for the story, a test case for each seed. */

import { assumptionsHeading } from '../../../story/assumptions/wording.ts';
import { type PreparedStory, replayCommand } from '../../../story/prepared-story.ts';
import { describeAcceptance, incompleteLines } from '../../../story/report/incomplete-lines.ts';
import { formatJunit, type JunitCase } from '../../../story/report/junit-xml.ts';
import type { Trial } from './run-trial.ts';
import { type SometimesCount, summarize } from './summary.ts';

/** A range can have billions of seeds. Beyond this number, one test case stands for all that were not run. */
const skippedMax = 10_000;

/** Returns the report. Times are virtual. The seeds that are `missing` count as skipped. */
export function junitOf(story: PreparedStory, trials: readonly Trial[], missing: Iterable<number> = []): string {
  const skipped = skippedCases(story, missing);
  const { sometimes, assumptions, warnings = [] } = summarize(trials);
  const cases = [
    ...trials.toSorted((a, b) => Number(a.seed) - Number(b.seed)).map((trial) => caseOf(story, trial)),
    ...skipped,
    ...sometimes.map((one) => sometimesCase(story, one, trials.length, skipped.length > 0)),
  ];
  const assumed = assumptions.map(({ name, text }) => `${name}: ${text}`);
  const notes = [
    ...warnings.map(({ text }) => `Warning: ${text}`),
    ...(assumed.length === 0 ? [] : [assumptionsHeading]),
  ];
  return formatJunit(story.story.name, cases, [...notes, ...assumed]);
}

function caseOf(script: PreparedStory, { seed, reasons, incomplete, virtualMs, fingerprint }: Trial): JunitCase {
  const passed = { classname: script.story.name, name: `seed ${seed}`, file: script.file, seconds: virtualMs / 1000 };
  if (incomplete !== undefined) {
    const message = `incomplete: ${incomplete.causes.map(({ name }) => name).join(', ')}`;
    const text = [...incompleteLines(incomplete), describeAcceptance(incomplete, script)].join('\n');
    return { ...passed, problem: { type: 'error', message, text } };
  }
  const [first] = reasons;
  if (first === undefined) return passed;
  const lines = [
    ...reasons.map(({ what }) => what),
    `fingerprint ${fingerprint}`,
    `repeat: ${replayCommand({ ...script, seed })}`,
  ];
  return { ...passed, problem: { type: 'failure', message: first.what, text: lines.join('\n') } };
}

function skippedCases({ story, file }: PreparedStory, seeds: Iterable<number>): JunitCase[] {
  const problem = { type: 'skipped', message: 'not run, since the lab was stopped' } as const;
  const cases: JunitCase[] = [];
  for (const seed of seeds) {
    const isLast = cases.length === skippedMax;
    cases.push({ classname: story.name, name: isLast ? `seeds from ${seed} on` : `seed ${seed}`, file, problem });
    if (isLast) break;
  }
  return cases;
}

/** A `sometimes` claim is one test case for all seeds together. A seed that was not run might have shown it. */
function sometimesCase(
  { story, file }: PreparedStory,
  { what, trials }: SometimesCount,
  played: number,
  isPartial: boolean,
): JunitCase {
  const passed = { classname: story.name, name: `sometimes: ${what}`, file };
  return trials > 0
    ? passed
    : { ...passed, problem: { type: isPartial ? 'skipped' : 'failure', message: `true with none of ${played} seeds` } };
}
