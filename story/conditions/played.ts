/**
 * The condition `played`: how many recorded changes are left or refused, and whether as many pods ran as recorded.
 */

import { formatPercent, plural } from '../../protocol/text/counts.ts';
import type { PlaybackCondition } from '../format/condition-fields.ts';
import { type ConditionResult, combineResults } from '../invariants/condition-result.ts';
import { matchingShare } from '../play/pod-counts.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { count, duration, type FieldSchemas, objectSchema, percentageComparison } from '../schema/schema-builders.ts';
import { allActions } from '../story-actions.ts';
import { describeComparison, parseComparison, parseMs, satisfies } from '../value-formats.ts';
import { isSingular } from './counts.ts';
import { type ConditionDefinition, timePassing } from './definition.ts';

/** How far apart in time two equal pod counts may be, by default. */
const defaultLag = '10s';

export const played: ConditionDefinition<PlaybackCondition> = {
  schema: objectSchema('The progress of changes that steps replay from files.', {
    left: count('Changes still to come.'),
    refused: count('Changes that the API server rejected.'),
    pods: percentageComparison('The share of time in which as many pods ran as in the recording.'),
    lag: duration('How much earlier or later they may run; 10s by default.'),
  } satisfies FieldSchemas<PlaybackCondition>),

  check(validator, path, { left, refused, pods }) {
    if (allActions(validator.story).every(([, { play }]) => play === undefined))
      validator.refuse(path, 'the story replays no changes', 'add a step with "play: ..."', 'key');
    if (left === undefined && refused === undefined && pods === undefined)
      validator.refuse(path, 'has no condition', 'add left, refused or pods');
  },

  describe({ left, refused, pods }) {
    const parts = [
      left !== undefined &&
        `${describeComparison(left)} recorded ${isSingular(left) ? 'change is' : 'changes are'} left`,
      refused !== undefined &&
        `${describeComparison(refused)} ${isSingular(refused) ? 'change was' : 'changes were'} refused`,
      pods !== undefined && `as many pods run as were recorded ${pods} of the time`,
    ];
    return parts.filter((part) => part !== false).join(', ');
  },

  evaluate(context, { left, refused, pods, lag = defaultLag }) {
    const { changes } = context;
    const parts: ConditionResult[] = [];
    if (left !== undefined) {
      const seen = `${plural(changes.left, 'change is', 'changes are')} left`;
      parts.push({ holds: satisfies(parseComparison(left), changes.left), seen });
    }
    if (refused !== undefined) {
      const [first] = changes.refused;
      const count = plural(changes.refused.length, 'change was', 'changes were');
      const seen = `${count} refused${first === undefined ? '' : ` (${first})`}`;
      parts.push({ holds: satisfies(parseComparison(refused), changes.refused.length), seen });
    }
    if (pods !== undefined) parts.push(evaluatePodCounts(context, pods, parseMs(lag)));
    return combineResults(parts);
  },

  whyUnchecked: ({ changes }) => (changes.startMs === undefined ? 'nothing was replayed' : undefined),

  dependencies: () => timePassing(1000),
};

function evaluatePodCounts(
  { changes, running, engine }: ConditionContext,
  expectedShare: string,
  lagMs: number,
): ConditionResult {
  const { startMs, recorded } = changes;
  if (startMs === undefined || recorded.length === 0) return { holds: false, seen: 'nothing was replayed yet' };
  const share = matchingShare(running.counts, recorded, { fromMs: startMs, toMs: engine.now(), lagMs });
  return {
    holds: satisfies(parseComparison(expectedShare), share),
    seen: `as many pods ran as recorded ${formatPercent(share)} of the time`,
  };
}
