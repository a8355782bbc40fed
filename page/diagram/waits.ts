/** Says what was awaited between two rows, by following the causes of the later one back across that time. */

import { phraseOfWait, type WaitFacts } from '../../protocol/words/actor-words.ts';
import { sentenceOfEvent } from './event-words.ts';
import type { RunEvent } from './run-event.ts';
import type { SubjectEvents } from './subject-events.ts';

/** The text continues the name of the actor. */
export interface AwaitedEvent {
  readonly actor: string;
  readonly text: string;
}

/** A time between two rows that gets a row of its own, in ms. */
export const longWaitMs = 900;
/** The causes that are followed. */
const stepsMax = 500;

/** Returns what has taken most of the time from `sinceMs` to an event; undefined if its causes do not show that. */
export function awaitedBefore(
  next: RunEvent,
  sinceMs: number,
  found: SubjectEvents,
  factsOf: (actor: string) => WaitFacts,
): AwaitedEvent | undefined {
  // The rounds of a probe or a retry add up.
  const totals = new Map<string, number>();
  const halfMs = (next.atMs - sinceMs) / 2;
  let event: RunEvent | undefined = next;
  for (let step = 0; event !== undefined && event.atMs > sinceMs && step < stepsMax; step++) {
    if (event.message !== undefined && event.atMs - Math.max(event.sentMs, sinceMs) > halfMs)
      return { actor: event.from, text: 'has sent a message that has not arrived yet' };
    const cause = found.anyCauseOf(event);
    const awaited = describeWait(event, cause, { ...factsOf(event.to), next: next.name });
    if (awaited !== undefined) {
      const key = `${awaited.actor} ${awaited.text}`;
      const totalMs = (totals.get(key) ?? 0) + event.atMs - Math.max(cause?.atMs ?? event.idleSinceMs ?? 0, sinceMs);
      if (totalMs > halfMs) return withBeginning(awaited, cause, sinceMs);
      totals.set(key, totalMs);
    }
    event = cause;
  }
  return undefined;
}

/** Other rows can stand within a wait. The time after the last of them must not pass for its length. */
function withBeginning(awaited: AwaitedEvent, cause: RunEvent | undefined, sinceMs: number): AwaitedEvent {
  const hasBegunEarlier = cause !== undefined && cause.atMs < sinceMs - longWaitMs;
  return hasBegunEarlier ? { ...awaited, text: `still ${awaited.text}` } : awaited;
}

function describeWait(event: RunEvent, cause: RunEvent | undefined, facts: WaitFacts): AwaitedEvent | undefined {
  if (event.is === 'timer') return { actor: event.to, text: phraseOfWait(event.to, event.name, facts) };
  if (cause === undefined) return undefined;
  if (event.is === 'reply') {
    const awaited =
      cause.name === 'image.obtain'
        ? `the pull of ${cause.topic}`
        : `the reply to "${sentenceOfEvent(cause, facts.own)}"`;
    return { actor: event.to, text: `waits for ${awaited}` };
  }
  return cause.name === 'process.start' ? { actor: event.from, text: 'starts up' } : undefined;
}
