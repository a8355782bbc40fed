/** The lines that the verdict of a drill has besides: what was done, and what would have happened without it. */

import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import type { DrillResult, OutageImpact, RunOutcome } from '../outcome.ts';
import { countedMax, describeImpact } from './impact-sentence.ts';

/** The most changes that are listed. */
const listedMax = 30;

/** Returns whether a drill was ended before its story, and nothing had failed by then. */
export function isEndedUndecided({ drill, verdicts }: RunOutcome): boolean {
  return drill?.isEndedEarly === true && verdicts.every(({ holds }) => holds);
}

/** Prints what clients have changed, and the fix that the story knows. */
export function printChanges({ print, width, colours }: TextOutput, { changes, fix }: DrillResult): void {
  print(colours.bold(changes.length === 0 ? 'You changed nothing.' : 'What you did:'));
  for (const { atMs, what } of changes.slice(0, listedMax)) print(`${formatElapsed(atMs).padStart(8)}  ${what}`);
  if (changes.length > listedMax) print(`and ${changes.length - listedMax} more changes, which are in the timeline`);
  if (fix !== undefined) for (const line of wrap(`The story's fix (--variant fixed): ${fix}`, width)) print(line);
  print('');
}

/** Prints the losses beside those of the same story without any action, and where the trace is. */
export function printLosses({ print, width, colours }: TextOutput, outcome: RunOutcome, drill: DrillResult): void {
  const { impact, virtualMs } = outcome;
  const { withoutAction, isEndedEarly, trace } = drill;
  const lines = [
    ...(impact ? [`Impact in this run: ${describeLoss(impact)}.`] : []),
    ...(withoutAction ? [`If nobody had acted (a run in virtual time): ${describeLoss(withoutAction)}.`] : []),
    ...(isEndedEarly ? [`The drill was ended at ${formatElapsed(virtualMs)}, before the end of the story.`] : []),
  ];
  print('');
  for (const line of lines.flatMap((one) => wrap(one, width))) print(colours.bold(line));
  if (trace !== undefined) print(`Repeat this exact run: troupe trace rerun ${shellQuote(trace)}`);
}

/** Shares and rounded times are hard to compare, so the number of failed requests follows. */
function describeLoss(impact: OutageImpact): string {
  const failed = 'flows' in impact ? impact.flows.reduce((sum, flow) => sum + flow.failed, 0) : 0;
  const text = describeImpact(impact);
  return failed <= countedMax ? text : `${text} (${failed.toLocaleString('en-US')} requests)`;
}
