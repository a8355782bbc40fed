/** Shortens a story: its steps come sooner and at round times, and it ends soon after them. */

import type { Story } from '../../../story/format/story.ts';
import { formatMs, parseMs } from '../../../story/value-formats.ts';
import { simplerSpans } from './shrinkable-numbers.ts';

/** Time between two steps, or before the end. It can be reduced, which moves everything after it. */
export interface IdleTime {
  /** The index of the idle time in the story. */
  readonly number: number;
  readonly simplerMs: readonly number[];
}

/** Returns the idle times before each step with a time, and before the end. */
export function idleTimesOf(story: Story): IdleTime[] {
  return lengthsOf(story).map((ms, number) => ({ number, simplerMs: simplerSpans(ms) }));
}

/** Sets the length of idle times, in ms, and moves everything after them. */
export function withIdleTimes(story: Story, set: readonly { number: number; ms: number }[]): Story {
  const lengths = lengthsOf(story);
  for (const { number, ms } of set) lengths[number] = ms;
  let now = 0;
  const times = lengths.map((ms) => {
    now += ms;
    return formatMs(now);
  });
  const steps = story.story?.map((step) =>
    typeof step.at === 'string' ? { ...step, at: times.shift() as string } : step,
  );
  const [end] = times;
  const shifted = { ...story, ...(steps !== undefined && { story: steps }) };
  return end === undefined ? shifted : { ...shifted, end: wholeSeconds(parseMs(end)) };
}

/** Removes the steps after a time, and ends the story then. */
export function cutAfter(story: Story, ms: number): Story {
  const later = (story.story ?? []).findIndex(({ at }) => typeof at === 'string' && parseMs(at) > ms);
  const steps = later < 0 ? story.story : story.story?.slice(0, later);
  const endMs = story.end === undefined ? ms : Math.min(ms, parseMs(story.end));
  return { ...story, ...(steps !== undefined && { story: steps }), end: wholeSeconds(endMs) };
}

/** Rounds up, so that the end never comes too early. */
function wholeSeconds(ms: number): string {
  return formatMs(Math.ceil(ms / 1000) * 1000);
}

/** Returns the times from each fixed time to the next, in ms. */
function lengthsOf({ story = [], end }: Story): number[] {
  const times = [...story.map(({ at }) => at), end].filter((at) => typeof at === 'string').map(parseMs);
  return times.map((ms, i) => ms - (times[i - 1] ?? 0));
}
