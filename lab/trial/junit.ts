/** Formats trials as a JUnit report for CI systems: a test suite for the story, a test case for each seed. */

import { showControls } from '../../deploy/text/visible-text.ts';
import { assumptionsHeading } from '../assumptions/wording.ts';
import { type PreparedStory, replayCommand } from '../story/prepared-story.ts';
import type { Trial } from './run-trial.ts';
import { type SometimesCount, summarize } from './summary.ts';

/** Returns the report. Times are virtual. */
export function junitOf(story: PreparedStory, trials: readonly Trial[]): string {
  const { failed, sometimes, assumptions } = summarize(trials);
  const unseen = sometimes.filter((one) => one.trials === 0).length;
  const seconds = trials.reduce((sum, { virtualMs }) => sum + virtualMs, 0) / 1000;
  const counts = `tests="${trials.length + sometimes.length}" failures="${failed + unseen}" errors="0" skipped="0" time="${seconds.toFixed(3)}"`;
  const cases = trials.toSorted((a, b) => Number(a.seed) - Number(b.seed)).map((trial) => caseOf(story, trial));
  const assumed = assumptions.map(({ name, text }) => `${name}: ${text}`);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `<testsuite name="${escapeXml(story.story.name)}" ${counts}>`,
    ...cases,
    ...sometimes.map((one) => sometimesCase(story, one, trials.length)),
    ...(assumed.length === 0
      ? []
      : [`<system-out>${escapeXml([assumptionsHeading, ...assumed].join('\n'))}</system-out>`]),
    '</testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function caseOf(script: PreparedStory, { seed, reasons, virtualMs, fingerprint }: Trial): string {
  const { story, file } = script;
  const names = `classname="${escapeXml(story.name)}" name="seed ${escapeXml(String(seed))}" file="${escapeXml(file)}"`;
  const head = `<testcase ${names} time="${(virtualMs / 1000).toFixed(3)}"`;
  const [first] = reasons;
  if (first === undefined) return `${head}/>`;
  const lines = [
    ...reasons.map(({ what }) => what),
    `fingerprint ${fingerprint}`,
    `repeat: ${replayCommand({ ...script, seed })}`,
  ];
  return `${head}><failure message="${escapeXml(first.what)}">${escapeXml(lines.join('\n'))}</failure></testcase>`;
}

/** A `sometimes` claim is one test case for all seeds together. */
function sometimesCase({ story, file }: PreparedStory, { what, trials }: SometimesCount, played: number): string {
  const head = `<testcase classname="${escapeXml(story.name)}" name="${escapeXml(`sometimes: ${what}`)}" file="${escapeXml(file)}" time="0"`;
  return trials > 0 ? `${head}/>` : `${head}><failure message="true with none of ${played} seeds"/></testcase>`;
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Escapes text for XML. Control characters, which XML does not allow, are shown. */
export function escapeXml(text: string): string {
  return showControls(text)
    .replace(/[\ufffe\uffff]/g, '\ufffd')
    .replace(/[&<>"]/g, (character) => entities[character] ?? character);
}
