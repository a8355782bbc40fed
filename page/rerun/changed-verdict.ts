/** The verdict of a what-if. A rerun of inputs checks nothing, so the story itself is played with the change. */

import { RunFailure } from '../../engine/core/actor-failure.ts';
import { findCauses, inputsOfRun, type RecordedCause } from '../../replay/whatif/recorded-causes.ts';
import { changedStory } from '../../replay/why/reruns/changed-story.ts';
import type { CauseCandidate } from '../../replay/why/reruns/reruns.ts';
import { StepLog } from '../../replay/why/reruns/step-log.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { ClusterInvariants } from '../../story/play/cluster-invariants.ts';
import { newRun } from '../../story/play/play-story.ts';
import { elapsed, type RunContext } from '../../story/play/run-context.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { StoryError } from '../../story/play/story-error.ts';
import { storyRandom } from '../../story/play/story-random.ts';
import { withFinalVerdict } from '../../story/play/warning-verdicts.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import type { ChangedVerdict } from '../snapshot/page-messages.ts';
import type { MadeChange, RunInputs } from './change-run.ts';

/** A step has done what it does at once within this time, in ms. */
const stepMs = 1000;
/** A step with one of these does more than one thing. */
const repeating = ['every', 'steps', 'random', 'play', 'swizzle'];

/** A story, and what checks it besides its own expectations. */
export interface JudgedStory {
  readonly story: PreparedStory;
  /** Absent in a tab, whose original run is not checked for invariants either. */
  readonly invariantsOf?: (story: PreparedStory) => ClusterInvariants;
}

/** Plays the story of a run with a change. */
export function judgeChange(story: JudgedStory, run: RunInputs, made: MadeChange): ChangedVerdict {
  try {
    return made.omitted === undefined ? judgeAddition(story, made) : judgeOmission(story, run, made);
  } catch (error) {
    if (!(error instanceof RunFailure || error instanceof StoryError)) throw error;
    return { unknown: `The story cannot be played with this change: ${error.message.split('\n')[0]}` };
  }
}

function judgeAddition(story: JudgedStory, { change, atMs }: MadeChange): ChangedVerdict {
  // The fault is none of the story's, so no step heals it.
  const make = (context: RunContext) => change.make({ ...context, faults: [], faultPhases: {} });
  const outcome = play(story, atMs, make);
  if (outcome.virtualMs <= atMs) return { unknown: 'The story has ended before this change.' };
  return { outcome, keepsTimes: false };
}

function judgeOmission(
  { story, ...checks }: JudgedStory,
  run: RunInputs,
  { change, omitted = [] }: MadeChange,
): ChangedVerdict {
  const { log, stepOfInput } = followSteps(story);
  const inputs = inputsOfRun(run);
  /** The step of each input that its step has made at once. */
  const stepsOf = new Map(
    inputs.map((input, i) => {
      const step = stepOfInput[i] ?? 0;
      return [input, input.atUs / 1000 - (log.begunMs.get(step) ?? Number.NaN) < stepMs ? step : 0];
    }),
  );
  const stepAt = (number: number) => story.story.story?.[number - 1] ?? {};
  const stepOf = (cause: RecordedCause) => stepsOf.get(cause.inputs[0]!) ?? 0;
  const steps = new Set(omitted.map(stepOf));
  const left = new Set(omitted.flatMap((cause) => cause.inputs));
  const doesMore = findCauses(inputs).some((cause) => steps.has(stepOf(cause)) && !left.has(cause.inputs[0]!));
  if (doesMore || steps.has(0) || [...steps].some((step) => repeating.some((field) => field in stepAt(step))))
    return { unknown: 'This is no whole step of the story, so the story cannot be played without it.' };
  // Without its fault, a restart would be a fault itself.
  for (const [input, step] of stepsOf)
    if ('restart' in stepAt(step) && change.adaptInput?.(input) !== input) steps.add(step);
  // As in the shown run, later steps keep their times: what they have waited for may never come now.
  const keepsTimes = log.stoppedAt === undefined;
  const changed = keepsTimes ? withSameTimes(story, log, [...steps]) : withoutActions(story, steps);
  const outcome = play({ ...checks, story: changed }, 0, (context) => {
    log.guide(context, storyRandom(story.seed));
    context.skipsStep = (name) => 'heal' in stepAt(Number.parseInt(name, 10));
  });
  return { outcome, keepsTimes: keepsTimes && (story.story.story ?? []).some(({ when }) => when !== undefined) };
}

/** Plays a story as it is written. Returns the course of its steps, and the step that had begun last at each input. */
function followSteps(story: PreparedStory): { log: StepLog; stepOfInput: number[] } {
  const log = new StepLog();
  const stepOfInput: number[] = [];
  let step = 0;
  const observer = { begin: () => ({ input: () => void stepOfInput.push(step) }) };
  const run = newRun(story, silentReporter, observer, undefined, { hasAssumptions: false });
  log.watch(run.context);
  const { onStep } = run.context;
  run.context.onStep = (name) => {
    step = Number.parseInt(name, 10);
    onStep?.(name);
  };
  run.playToEnd();
  return { log, stepOfInput };
}

function withSameTimes(story: PreparedStory, log: StepLog, omitted: readonly number[]): PreparedStory {
  // Of a step that has begun, only the number is read.
  const without = omitted.map((step) => ({ step }) as CauseCandidate);
  return changedStory(story, log, omitted, { without });
}

/** Keeps only the waits of some steps. */
function withoutActions(prepared: PreparedStory, omitted: ReadonlySet<number>): PreparedStory {
  const isWait = ([field]: [string, unknown]) => ['at', 'after', 'when', 'within'].includes(field);
  const story = (prepared.story.story ?? []).map((step, i) =>
    omitted.has(i + 1) ? Object.fromEntries(Object.entries(step).filter(isWait)) : step,
  );
  return { ...prepared, story: { ...prepared.story, story } };
}

/** Plays a story and acts at a time in ms since the start. @throws RunFailure, StoryError */
function play({ story, invariantsOf }: JudgedStory, atMs: number, act: (context: RunContext) => void): RunOutcome {
  const invariants = invariantsOf?.(story);
  const run = newRun(story, silentReporter, invariants);
  const { context } = run;
  const course = run.playing();
  let leftMs = atMs;
  try {
    for (let next = course.next(); ; next = course.next()) {
      if (next.done === true) {
        invariants?.end(context.engine, false, context.faults);
        return structuredClone(invariants?.addResults(next.value) ?? withFinalVerdict(next.value, story.story));
      }
      run.runForMs(Math.max(0, Math.min(next.value, leftMs)));
      if (leftMs !== Number.POSITIVE_INFINITY) leftMs = atMs - elapsed(context);
      if (leftMs > 0.0005) continue;
      leftMs = Number.POSITIVE_INFINITY;
      act(context);
    }
  } finally {
    context.engine.release();
  }
}
