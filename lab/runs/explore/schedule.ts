/**
 * A schedule: actions with their times. Explorations generate, change and keep schedules, and convert them to stories.
 */

import type { Condition } from '../../../story/format/condition.ts';
import type { Step, StoryAction, TriggerPoint } from '../../../story/format/step.ts';
import type { Story } from '../../../story/format/story.ts';
import { formatMs, parseMs } from '../../../story/value-formats.ts';
import type { NemesisPlan } from '../trial/nemesis.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { WorkloadRef } from './world-names.ts';

/** An action with its time. */
export interface ScheduledAction {
  /** ms since the start. With a `point`, the time of the action before it. */
  readonly atMs: number;
  /** The trigger point of the action. Only stories that people have added to the corpus have one. */
  readonly point?: TriggerPoint;
  readonly act: StoryAction;
}

/** An action of a fault that has several. It begins `afterMs` after the first. */
export type DrawnAction = StoryAction & { readonly afterMs?: number };

/** Actions, ordered by time. */
export type Schedule = readonly ScheduledAction[];

/** A schedule to try, with its seed. */
export interface ScheduleCandidate {
  readonly schedule: Schedule;
  readonly seed: number;
  /** Its place among the classics, if it is one. */
  readonly classic?: number;
  /** Until when it is the same as other runs of its seed, in ms since the start. A checkpoint is saved there. */
  readonly sharedMs?: number;
  /** Whether a search in workloads goes on until the story's own end. Otherwise it ends soon after its faults. */
  readonly isWhole?: boolean;
  /** The nemesis that makes its schedule, which is empty until it has been played. */
  readonly nemesis?: NemesisPlan | undefined;
}

/** Returns a candidate with the actions that its run has really had. */
export function asPlayed(drawn: ScheduleCandidate, { nemesis, skippedSteps = [] }: Trial): ScheduleCandidate {
  const schedule: Schedule = (nemesis ?? drawn).schedule;
  return { ...drawn, schedule: schedule.filter((_, i) => !skippedSteps.includes(i)) };
}

/** The engine counts µs. */
export const instantMs = 0.001;
/** The last time at which actions begin, in ms since the start. */
export const lastMs = 120_000;
/** Time between the end of all actions and the expectations, in ms. */
const settleMs = 60_000;
/** How long a trigger point is waited for. After a mutation it may never come. */
const triggerTimeout = '1m';
/** Path of the manifests, relative to the stories in the folder. */
export const manifestsPath = '../manifests.yaml';

/**
 * The last step of each story. Users take back their changes, so that the base story's expectations apply. Its text marks
 * the end of the schedule in stored explorations, so it must not change.
 */
const cleanupStep: Step = { say: 'No fault is left. What users changed is taken back.', uncordon: { pick: 'all' } };

/**
 * Returns the steps of a schedule and the end of the story; `workloads` is undefined where the base story has no
 * objects.
 */
export function stepsOf(schedule: Schedule, workloads?: readonly WorkloadRef[]): Pick<Story, 'story' | 'end'> {
  // Never earlier: a run that continues from a checkpoint must find the same state, before changes are taken back.
  const overMs = Math.ceil(Math.max(lastMs, ...schedule.map(endOf)) / 1000) * 1000;
  const steps = schedule.map(({ atMs, point, act }): Step => {
    return point === undefined ? { at: formatMs(atMs), ...act } : { at: point, within: triggerTimeout, ...act };
  });
  const restoreSteps =
    workloads === undefined ? [] : [{ apply: manifestsPath }, ...scaleBackSteps(schedule, workloads)];
  return {
    story: [...steps, { at: formatMs(overMs), ...cleanupStep }, ...restoreSteps],
    end: formatMs(overMs + settleMs),
  };
}

/** How long the API takes to show what a fault has done. */
const noticeMs = 5000;
/** How long clients get to reach workloads that are back. Those of an adapter are then waited for, in their final calls. */
const afterRecoveryMs = { anyClients: 8000, adapter: 3000 };

/** Returns how long the runs of a search in workloads last at least if they are whole, in ms. */
export function horizonOf({ end = '1m' }: Story): number {
  return Math.min(Math.max(parseMs(end), 30_000), 300_000);
}

/** Returns the steps of a search in workloads. After the faults it waits until `recovered` holds. */
export function workloadStepsOf(
  { schedule, nemesis }: ScheduleCandidate,
  workloads: readonly WorkloadRef[],
  recovered: Condition,
  wholeMs: number | undefined,
  clients: keyof typeof afterRecoveryMs,
): Pick<Story, 'story' | 'end'> {
  const afterMs = afterRecoveryMs[clients];
  const earliestMs = nemesis?.untilMs ?? (schedule.length === 0 ? 10_000 : 0);
  const overMs = Math.ceil(Math.max(earliestMs, ...schedule.map(endOf)) / 1000) * 1000;
  const hasChanges = schedule.some(({ act }) => (act.scale ?? act.patch ?? act.drain ?? act.cordon) !== undefined);
  const { story = [] } = stepsOf(schedule, workloads);
  const steps = story.slice(0, hasChanges ? undefined : schedule.length);
  if (hasChanges) steps[schedule.length] = { at: formatMs(overMs), ...cleanupStep };
  const recovery = { at: formatMs(overMs + noticeMs), ...(Object.keys(recovered).length > 0 && { when: recovered }) };
  return {
    story: [...steps, recovery, { after: formatMs(afterMs) }],
    ...(wholeMs !== undefined && { end: formatMs(Math.max(wholeMs, overMs + noticeMs + afterMs)) }),
  };
}

/** Returns steps that scale workloads back, where applying their manifests again does not. */
function scaleBackSteps(schedule: Schedule, workloads: readonly WorkloadRef[]): Step[] {
  const scaled = new Set(schedule.flatMap(({ act }) => Object.keys(act.scale ?? {})));
  const unsized = workloads.filter(({ isSized, reference }) => !isSized && scaled.has(reference));
  const sizes = Object.fromEntries(unsized.map(({ reference, replicas = 0 }) => [reference, replicas]));
  return unsized.length === 0 ? [] : [{ scale: sizes }];
}

/** Returns the schedule of a story: the steps with an action and a time or trigger point. */
export function scheduleOf({ story = [] }: Story): Schedule {
  let atMs = 0;
  const last = story.findIndex(({ say }) => say === cleanupStep.say);
  return story.slice(0, last === -1 ? undefined : last).flatMap((step) => {
    const { at, after, when, within, say, random, every, times, waitFor, ...act } = step;
    atMs = typeof at === 'string' ? parseMs(at) : atMs + parseMs(after ?? '0');
    if (Object.keys(act).length === 0) return [];
    return { atMs, ...(typeof at === 'object' && { point: at }), act };
  });
}

/** Returns the actions of a fault that begins at a time. */
export function startAt(startMs: number, acts: readonly DrawnAction[]): ScheduledAction[] {
  // The engine counts µs.
  return acts.map(({ afterMs = 0, ...act }) => ({ atMs: Math.round((startMs + afterMs) * 1000) / 1000, act }));
}

/** Sorts actions by time. Those at the same time keep their order. */
export function inOrder(events: readonly ScheduledAction[]): Schedule {
  return events.toSorted((a, b) => a.atMs - b.atMs);
}

/** Returns when an action and its direct effect are over, in ms since the start. */
export function endOf({ atMs, act }: ScheduledAction): number {
  return atMs + parseMs(act.for ?? '0');
}
