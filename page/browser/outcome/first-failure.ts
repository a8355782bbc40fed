/** The moments of a failed run that a viewer wants to see first. Times are ms since the start. */

import type { RunOutcome } from '../../../story/outcome.ts';
import type { RunTrack } from '../../snapshot/run-track.ts';

/** Requests fail for this long before the shares on the page show it clearly. */
const settleMs = 5000;
/** So much of the calm before the trigger is played. */
const leadMs = 3000;

/** Returns when the first fault or change came that the first answer names. */
function triggerMsOf({ causes = [] }: RunOutcome): number | undefined {
  const { trigger = [], enabledBy = [] } = causes[0] ?? {};
  const times = [...trigger, ...enabledBy].flatMap(({ event }) => event?.atMs ?? []);
  return times.length > 0 ? Math.min(...times) : undefined;
}

/** Returns a moment at which the cluster shows what has failed the story. `judgedMs` is that of its first failed check. */
export function firstFailureMs(
  outcome: RunOutcome,
  track: Pick<RunTrack, 'parts' | 'partMs'>,
  judgedMs: number,
): number {
  const { parts, partMs } = track;
  const lost = outcome.verdicts.find(({ holds, lost }) => !holds && lost !== undefined)?.lost;
  if (lost === undefined) return judgedMs;
  const fromMs = Math.max(lost.fromMs, outcome.causes?.[0]?.trigger[0]?.event?.atMs ?? 0);
  const first = parts.findIndex(([, failed], i) => failed > 0 && (i + 1) * partMs > fromMs);
  if (first < 0) return judgedMs;
  const last = parts.findLastIndex(([, failed], i) => failed > 0 && (i - first) * partMs < settleMs);
  // A second of requests is told when it is over.
  return Math.min(judgedMs, (last + 1) * partMs + 100);
}

/** Returns the moment from which a viewer sees the failure come about. */
export function beforeTriggerMs(outcome: RunOutcome, failureMs: number): number {
  return Math.max(0, (triggerMsOf(outcome) ?? failureMs - settleMs) - leadMs);
}
