/** Gives a run whose claims have held its verdict: it passes only if it has checked all that a pass stands for. */

import type { Story } from '../format/story.ts';
import type { RunOutcome } from '../outcome.ts';
import { findIncompleteCauses, incompleteOf, incompleteWarnings } from '../verdict.ts';

/** The warnings and the caveats of live runs that fail a strict story, unless it has their names in `assume`. */
export const strictNames: readonly string[] = [
  ...incompleteWarnings,
  'component-down',
  'excused-items',
  'no-effect',
  'lag',
  'delay',
  'stall',
  'host',
];

/** Returns the outcome as users get it. This is the last step of every run of a story. */
export function withFinalVerdict(outcome: RunOutcome, story: Story | undefined): RunOutcome {
  return story === undefined ? outcome : withIncompleteVerdict(withStrictVerdict(outcome, story), story);
}

function withIncompleteVerdict(outcome: RunOutcome, { assume }: Story): RunOutcome {
  const incomplete = outcome.passed ? incompleteOf(findIncompleteCauses(outcome), assume) : undefined;
  if (incomplete === undefined) return outcome;
  // Such a claim has neither held nor failed.
  const isTested = (expected: string) => !incomplete.causes.some(({ claim }) => claim === expected);
  const verdicts = outcome.verdicts.filter(({ expected }) => isTested(expected));
  const sometimes = outcome.sometimes.filter(({ expected }) => isTested(expected));
  return { ...outcome, passed: false, incomplete, verdicts, sometimes };
}

function withStrictVerdict(outcome: RunOutcome, story: Story): RunOutcome {
  if (story.strict !== true || !outcome.passed) return outcome;
  const { warnings = [], live, faults, verdicts, virtualMs } = outcome;
  const found = [...warnings, ...(live?.caveats ?? [])].map(({ name }) => name);
  if (faults.some(({ touched }) => touched === 0)) found.push('no-effect');
  const open = strictNames.filter((name) => found.includes(name) && !story.assume?.includes(name));
  if (open.length === 0) return outcome;
  const verdict = {
    expected: 'no warning limits the verdict',
    weight: 1,
    holds: false,
    seen: `not in "assume": ${open.join(', ')}`,
    atMs: virtualMs,
  };
  return { ...outcome, passed: false, verdicts: [...verdicts, verdict] };
}
