/** The moments of a failed run that a viewer wants to see first. Times are ms since the start. */

import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import type { RunOutcome } from '../../../story/outcome.ts';
import type { RunTrack } from '../../snapshot/run-track.ts';
import { judgementsOf } from './judgements.ts';

/** So much of the calm before the trigger is played. */
const leadMs = 3000;

/** When a run has first failed. */
export interface FirstFailure {
  /** The time in its answer; without an answer, that of the first trouble that its checks ask about. */
  readonly atMs: number;
  /** When the page shows it. That is later for a request, whose answer has the time at which it was sent. */
  readonly shownMs: number;
}

export function failureOf(outcome: RunOutcome, track: Pick<RunTrack, 'parts' | 'partMs' | 'lines'>): FirstFailure {
  const { parts, partMs } = track;
  const judgedMs = judgementsOf(outcome)[0]?.atMs ?? outcome.virtualMs;
  const answeredMs = endOfTenth(earliestAnswer(outcome)?.fromMs ?? Number.POSITIVE_INFINITY);
  const lost = outcome.verdicts.find(({ holds, lost }) => !holds && lost !== undefined)?.lost;
  const fromMs = Number.isFinite(answeredMs) ? answeredMs : lost?.fromMs;
  const isOfRequests = lost !== undefined && fromMs !== undefined && fromMs >= lost.fromMs;
  const first = isOfRequests ? parts.findIndex(([, failed], i) => failed > 0 && (i + 1) * partMs > fromMs) : -1;
  const seenMs = first < 0 ? firstTroubleMs(outcome, track.lines) : first * partMs;
  const atMs = Math.min(judgedMs, Number.isFinite(answeredMs) ? answeredMs : seenMs);
  // A second of requests is told when it is over.
  return { atMs, shownMs: first < 0 ? atMs : Math.min(judgedMs, (first + 1) * partMs) };
}

/** Times are shown in tenths of a second. By the end of one, the page has learned what happened in it. */
function endOfTenth(atMs: number): number {
  return Math.floor(atMs / 100) * 100 + 99.999;
}

/** Returns the answer whose symptom began first. Answers are in the order of their size. */
function earliestAnswer({ causes = [] }: Pick<RunOutcome, 'causes'>): CauseChain | undefined {
  return causes.toSorted((a, b) => (a.fromMs ?? Number.MAX_VALUE) - (b.fromMs ?? Number.MAX_VALUE))[0];
}

/** Returns the time of the first bad news about an object that a failed expectation names; Infinity for none. */
function firstTroubleMs({ verdicts }: RunOutcome, lines: RunTrack['lines']): number {
  const names = verdicts.flatMap(({ asks = [] }) => asks.flatMap((ask) => (ask.about === 'objects' && ask.name) || []));
  const isNamed = (text: string) => text.split(/[\s,:/]+/).some((word) => names.includes(word));
  return lines.find(({ weight, text }) => weight === 'bad' && isNamed(text))?.atMs ?? Number.POSITIVE_INFINITY;
}

/** Returns the moment from which a viewer sees the first failure come about: before the earliest of its triggers. */
export function beforeTriggerMs(outcome: Pick<RunOutcome, 'causes'>, failureMs: number): number {
  return Math.max(0, Math.min(failureMs, ...triggersMsOf(outcome)) - leadMs);
}

/** Returns when the faults and changes began that the first failure is put down to. */
export function triggersMsOf(outcome: Pick<RunOutcome, 'causes'>): number[] {
  return earliestAnswer(outcome)?.trigger.flatMap(({ event }) => event?.atMs ?? []) ?? [];
}
