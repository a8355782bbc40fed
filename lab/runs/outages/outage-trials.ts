/** Plays an outage as published and with its fix, and judges both: the first must fail, the second pass. */

import { loadStory } from '../../../story/load-story.ts';
import { replayCommand } from '../../../story/prepared-story.ts';
import { describeImpact } from '../../../story/report/impact-sentence.ts';
import { describeCause } from '../../../story/report/incomplete-lines.ts';
import { choiceOf, fixedVariant } from '../../../story/variant-choice.ts';
import { type PoolOptions, playCombinations } from '../trial/pool.ts';
import type { Trial } from '../trial/run-trial.ts';

/** What an outage has done with some seeds. */
export interface OutageResult {
  /** What it cost with the first seed. */
  readonly impact: string;
  /** The runs that did not go as they should. */
  readonly surprises: readonly Surprise[];
}

/** A run that did not go as it should. */
export interface Surprise {
  readonly what: string;
  readonly replay: string;
}

/** Plays an outage with all seeds, and its fix if it has one. Returns undefined where the signal has stopped that. */
export async function playOutage(
  file: string,
  seeds: readonly number[],
  { jobs, signal }: Omit<PoolOptions, 'onTrial'>,
): Promise<OutageResult | undefined> {
  const scripts = [loadStory([file])];
  if (scripts[0]?.story.variants?.[fixedVariant]) scripts.push(loadStory([file], { set: [choiceOf(fixedVariant)] }));
  const trials: Trial[][] = [[], []];
  await playCombinations(
    scripts.map((script) => ({ script, isWatched: true })),
    seeds,
    { parallel: jobs, signal, isKnown: () => false, onTrial: (story, trial) => trials[story]?.push(trial) },
  );
  if (signal.aborted) return undefined;
  const [published, fixed] = trials.map((some) => some.find(({ seed }) => seed === seeds[0])?.impact);
  const surprises = scripts.flatMap((script, i) =>
    seeds.flatMap((seed) => {
      const trial = trials[i]?.find((one) => one.seed === seed);
      const what = trial && (i === 0 ? surpriseAsPublished(trial) : surpriseWithFix(trial));
      return what === undefined ? [] : { what, replay: replayCommand({ ...script, seed }) };
    }),
  );
  return { impact: published === undefined ? '' : describeImpact(published, fixed), surprises };
}

/** Says why a run is not the published outage; undefined where it is. Only the claims of the story may fail. */
export function surpriseAsPublished({ passed, incomplete, claims, violations, reasons }: Trial): string | undefined {
  if (passed) return 'without the fix, it passes';
  if (incomplete !== undefined) return 'without the fix, nothing fails';
  const isBroken = claims.length === 0 || violations.length > 0;
  return isBroken ? `without the fix, it fails for another reason: ${listReasons(reasons)}` : undefined;
}

/** Says why the fix has not helped; undefined where it has. */
export function surpriseWithFix({ passed, incomplete, reasons }: Trial): string | undefined {
  if (incomplete !== undefined)
    return `with the fix, it is incomplete: ${incomplete.causes.map(describeCause).join('; ')}`;
  return passed ? undefined : `with the fix, it fails: ${listReasons(reasons)}`;
}

function listReasons(reasons: Trial['reasons']): string {
  return reasons.map(({ what }) => what).join('; ');
}
