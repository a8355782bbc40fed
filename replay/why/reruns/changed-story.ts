/** Writes the story of a rerun. All that stays in it happens at the same time as in the recorded run. */

import type { Step, StoryAction } from '../../../story/format/step.ts';
import type { Story, TrafficPlan } from '../../../story/format/story.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { parseMs, parseRate } from '../../../story/value-formats.ts';
import type { RerunPlan } from './reruns.ts';

/** What the recorded run has done with the steps of its story, by their numbers. */
export interface StepCourse {
  /** When each began, in ms since the start. */
  readonly begunMs: ReadonlyMap<number, number>;
  /** The step at which the story has stopped, and when. */
  readonly stoppedAt: number | undefined;
  readonly stoppedMs: number | undefined;
}

/** The start of a flow that is left out. It stays in the story, since expectations may name it. */
const never = '100000h';
/** The setting of a client, also within the JSON or YAML of an annotation. */
const retriesSetting = /(\bretries\\?"?: ?)[1-9]\d*/g;

/** Returns the story without some steps, and with the other changes of a plan. With `keepsAllTimes`, no step waits for a condition. */
export function changedStory(
  script: PreparedStory,
  { begunMs, stoppedAt, stoppedMs = 0 }: StepCourse,
  omitted: readonly number[],
  { without, change }: RerunPlan,
  keepsAllTimes = false,
): PreparedStory {
  const firstMs = Math.min(...without.map(({ step, events }) => begunMs.get(step ?? 0) ?? events[0].atMs));
  const copies = new Map<StoryAction, StoryAction>();
  const steps = (script.story.story ?? []).flatMap((step, i): Step[] => {
    const atMs = begunMs.get(i + 1);
    if (atMs === undefined) return i + 1 === stoppedAt ? [step] : [];
    const at = `${atMs.toFixed(3)}ms`;
    if (omitted.includes(i + 1)) return [{ at }];
    if ((atMs <= firstMs && !keepsAllTimes) || typeof step.at === 'object') return [step];
    // What it has waited for may never come now.
    const { when, after, within, ...action } = step;
    const copy = { ...action, at };
    copies.set(step, copy);
    return [copy];
  });
  const traffic = script.story.traffic?.map((plan) => {
    const flow = without.find((one) => one.flow?.name === plan.name)?.flow;
    if (flow === undefined) return plan;
    return flow.isRise ? { ...plan, rate: lowestRateOf(plan) } : { ...plan, from: never };
  });
  const { end, expect, eventually, ...open } = script.story;
  // A step that the end has cut short must have the same deadline again.
  const unfinished = end !== undefined && parseMs(end) <= stoppedMs + 1 ? { ...open, end } : open;
  const story: Story = { ...(stoppedAt ? unfinished : script.story), story: steps, ...(traffic && { traffic }) };
  const changed = { ...withFilesFor(script, copies), story };
  if (change === 'other seed') return { ...changed, seed: `${script.seed} again` };
  return change === 'no retries' ? withoutRetries(changed) : changed;
}

/** Gives the copy of each step the files of its original. */
function withFilesFor(script: PreparedStory, copies: ReadonlyMap<StoryAction, StoryAction>): PreparedStory {
  const copyOf = (action: StoryAction) => copies.get(action) ?? action;
  const byCopy = <Value>(values: ReadonlyMap<StoryAction, Value>) =>
    new Map([...values].map(([action, value]) => [copyOf(action), value]));
  const { first, applied, placed, leftOut } = script.manifests;
  const manifests = {
    first,
    applied: byCopy(applied),
    placed: byCopy(placed),
    leftOut: leftOut.map((one) =>
      one.action && copies.has(one.action) ? { ...one, action: copyOf(one.action) } : one,
    ),
  };
  return { ...script, manifests, changes: byCopy(script.changes) };
}

function lowestRateOf({ rate }: TrafficPlan): string {
  const rates = typeof rate === 'string' ? [rate] : Object.values(rate);
  return rates.reduce((a, b) => ((parseRate(b) || Infinity) < (parseRate(a) || Infinity) ? b : a));
}

/** Returns whether a story gives any client retries. */
export function hasRetries({ story, manifests }: PreparedStory): boolean {
  const objects = manifests.first.map(({ object }) => object);
  return JSON.stringify([story.cluster?.images, story.traffic, objects]).search(retriesSetting) >= 0;
}

function withoutRetries(script: PreparedStory): PreparedStory {
  const edit = <Value>(value: Value): Value =>
    JSON.parse(JSON.stringify(value).replace(retriesSetting, (_, name) => `${name}0`));
  const { cluster, traffic } = script.story;
  const story = {
    ...script.story,
    ...(cluster?.images && { cluster: { ...cluster, images: edit(cluster.images) } }),
    ...(traffic && { traffic: edit(traffic) }),
  };
  const first = script.manifests.first.map((one) => ({ ...one, object: edit(one.object) }));
  return { ...script, story, manifests: { ...script.manifests, first } };
}
