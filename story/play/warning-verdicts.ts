/** Fails a story that has passed, if the run has not checked all that its pass would stand for. */

import type { Story } from '../format/story.ts';
import type { RunOutcome } from '../outcome.ts';
import { withSubjectsRequired } from './warnings/no-subject.ts';

/** The warnings and the caveats of live runs that fail a strict story, unless it has their names in `assume`. */
export const strictNames: readonly string[] = [
  'no-subject',
  'unchecked',
  'clients-unchecked',
  'never-served',
  'component-down',
  'no-effect',
  'lag',
  'delay',
  'stall',
  'host',
];

/** Returns the outcome with failed expectations for the warnings that its story neither accepts nor may pass with. */
export function withWarningsJudged(outcome: RunOutcome, story: Story | undefined): RunOutcome {
  return story === undefined ? outcome : withStrictVerdict(withSubjectsRequired(outcome, story), story);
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
