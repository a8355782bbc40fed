/** Reruns of a story. Its steps find their targets anew, and its expectations are checked again. */

import type { Engine } from '../../../engine/engine.ts';
import { clientImagesOf } from '../../../story/invariants/clients/client-runs.ts';
import type { RunOutcome } from '../../../story/outcome.ts';
import { calmRunOf } from '../../../story/play/calm-run.ts';
import { type Checkpoint, checkpointSaver } from '../../../story/play/checkpoint.ts';
import { ClusterInvariants } from '../../../story/play/cluster-invariants.ts';
import { newRun, type StoryRun } from '../../../story/play/play-story.ts';
import { elapsed } from '../../../story/play/run-context.ts';
import { combineObservers, type RunObserver } from '../../../story/play/run-observer.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import { storyRandom } from '../../../story/play/story-random.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { canStartLate } from '../../../story/shared-beginning.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { changedStory, hasRetries } from './changed-story.ts';
import { RerunReader, unlessActorFails } from './rerun-reader.ts';
import { type CauseCandidate, type PlayedRerun, type RerunPlan, type Reruns, snapshotsMax } from './reruns.ts';
import { StepLog } from './step-log.ts';

/** A run, and what reads it. */
interface ReadRun {
  readonly run: StoryRun;
  readonly reader: RerunReader;
  /** Only where the verdict depends on them. */
  readonly invariants: ClusterInvariants | undefined;
}

/** How long before a fault or change its snapshot is taken, in ms. A step reads before it writes. */
const snapshotLeadMs = 200;
/** How much longer than the recorded run a rerun may wait for its verdict, in ms. */
const overtimeMs = 60_000;
const options = { hasAssumptions: false };

export class StoryReruns implements Reruns {
  readonly recorded: PlayedRerun & { readonly outcome: RunOutcome };
  readonly candidates: readonly CauseCandidate[];
  readonly script: PreparedStory;
  readonly #steps = new StepLog();
  readonly #repairs: readonly number[];
  readonly #first: ReadRun;
  /** Whether reruns check the invariants, since one is violated. */
  readonly #isWatched: boolean;
  readonly #snapshots: { readonly checkpoint: Checkpoint; readonly beginReading: () => void }[] = [];

  /** Plays the story as it was recorded, for its verdict and for snapshots. `facts` are those of its trace. */
  constructor(script: PreparedStory, facts: RunFacts, snapshotTimes = snapshotTimesOf(script, facts)) {
    this.script = script;
    let isRecorded = true;
    // A trace ends with the steps of its story, and so lacks the last calls of clients.
    const isKnown = !hasClients(script);
    const firstReader = new RerunReader(facts.beginMs, {
      snapshotCount: snapshotTimes.length,
      isKnown,
      header: facts.header,
    });
    this.#first = startRun(script, firstReader, true, () => {
      if (isRecorded) this.#steps.handleInput();
    });
    const { run, reader, invariants } = this.#first;
    this.#steps.watch(run.context);
    const onSaved = (checkpoint: Checkpoint) => this.#snapshots.push({ checkpoint, beginReading: reader.mark() });
    const savers = snapshotTimes.map((untilMs) => checkpointSaver({ run, script, invariants }, { untilMs, onSaved }));
    const outcome = outcomeOf(
      this.#first,
      run.play((ms) => {
        for (const save of savers) save(ms);
      }),
    );
    run.context.engine.release();
    isRecorded = false;
    const { stoppedAt } = this.#steps;
    const read = isKnown ? { facts, cost: facts.cost } : reader.finish();
    this.recorded = { ...read, outcome, failedSteps: stoppedAt ? [stoppedAt] : [], missed: [] };
    this.#isWatched = Boolean(outcome.invariants?.violations.length);
    const { candidates, repairs } = this.#steps.findCandidates(script.story, this.recorded.facts);
    this.candidates = candidates;
    this.#repairs = repairs;
  }

  canMake(change: RerunPlan['change']): boolean {
    return change !== 'no retries' || hasRetries(this.script);
  }

  play(plan: RerunPlan, untilMs: number): PlayedRerun | undefined {
    const events = plan.without.flatMap((one) => one.events);
    // Without its fault, a restart would be a fault itself.
    const repairs = this.#repairs.filter((step) => events.some((event) => this.#steps.isEndedBy(event, step)));
    const omitted = [...plan.without.flatMap(({ step }) => step ?? []), ...repairs];
    const script = changedStory(this.script, this.#steps, omitted, plan);
    const read = this.#resume(script, plan) ?? this.#start(script);
    return this.#playOn(read, script, untilMs);
  }

  /** Plays the story with other settings from its start. Returns undefined if an actor fails. */
  playEdited(edited: PreparedStory, times: 'as written' | 'as recorded'): PlayedRerun | undefined {
    const unchecked = { ...edited, skipsFingerprint: true };
    const script = changedStory(unchecked, this.#steps, [], { without: [] }, times === 'as recorded');
    const read = unlessActorFails(() => this.#start(script));
    return read && this.#playOn(read, script, Infinity, { endsAtStop: true });
  }

  #start(script: PreparedStory): ReadRun {
    return startRun(script, new RerunReader(this.recorded.facts.beginMs), this.#isWatched);
  }

  #playOn(read: ReadRun, script: PreparedStory, untilMs: number, { endsAtStop = false } = {}): PlayedRerun | undefined {
    const failedSteps = this.#steps.guide(read.run.context, storyRandom(script.seed));
    const rerun = unlessActorFails(() => {
      const { virtualMs } = this.recorded.outcome;
      const played = playUntil(read.run, Math.min(untilMs, virtualMs + overtimeMs));
      const outcome = played && outcomeOf(read, played);
      // A healthy story ends sooner, but both runs are compared over the same time.
      const { context } = read.run;
      if (!(endsAtStop && outcome?.stop))
        context.engine.runFor(Math.max(0, Math.min(untilMs, virtualMs) - elapsed(context)));
      const missed = this.candidates.filter(
        ({ step = 0 }) => step !== this.#steps.stoppedAt && failedSteps.includes(step),
      );
      return { ...read.reader.finish(), outcome, failedSteps, missed };
    });
    read.run.context.engine.release();
    return rerun;
  }

  /** Returns the run at the last snapshot before a plan changes anything. */
  #resume(script: PreparedStory, { without, change }: RerunPlan): ReadRun | undefined {
    const times = without.map(({ step, events }) => this.#steps.begunMs.get(step ?? 0) ?? events[0].atMs);
    const snapshot = this.#snapshots.findLast(({ checkpoint }) => checkpoint.untilMs <= Math.min(...times));
    if (snapshot === undefined || change !== undefined) return undefined;
    snapshot.beginReading();
    const invariants = this.#isWatched ? this.#first.invariants : undefined;
    snapshot.checkpoint.continueWith(script, invariants ?? unjudging(this.#first.invariants!), options);
    return { ...this.#first, invariants };
  }
}

export function hasClients({ story }: PreparedStory): boolean {
  return clientImagesOf(story).size > 0;
}

function snapshotTimesOf(script: PreparedStory, facts: RunFacts): number[] {
  if (!canStartLate(script) || hasClients(script)) return [];
  const events = [...facts.events.all, ...facts.events.flows.values()];
  const named = events.filter((event) => event.what !== '' && !facts.isSetUp(event));
  const times = [...new Set(named.map(({ momentMs }) => Math.floor(momentMs) - snapshotLeadMs))].sort((a, b) => a - b);
  const every = Math.ceil(times.length / snapshotsMax);
  return times.filter((_, i) => i % every === 0);
}

/** The invariants of a snapshot go on observing, but nobody waits for their verdict. */
function unjudging(invariants: ClusterInvariants): RunObserver {
  return { begin: () => ({}), afterEvent: (engine) => invariants.afterEvent(engine) };
}

function startRun(script: PreparedStory, reader: RerunReader, isWatched: boolean, input = () => {}): ReadRun {
  const invariants = isWatched ? new ClusterInvariants(script.story, { playCalm: calmRunOf(script) }) : undefined;
  const begin = (engine: Engine) => {
    engine.record({ input });
    return reader.recorder;
  };
  const observer = invariants ? combineObservers([{ begin }, invariants]) : { begin };
  return { run: newRun(script, silentReporter, observer, undefined, options), reader, invariants };
}

/** Waits for the verdict of the invariants. Returns a copy, since parts of an outcome belong to its run, which will go back. */
function outcomeOf({ run: { context }, invariants }: ReadRun, played: RunOutcome): RunOutcome {
  invariants?.end(context.engine, false, context.faults);
  return structuredClone(invariants?.addResults(played) ?? played);
}

/** Returns the outcome, if the story ends by a time. */
function playUntil(run: StoryRun, untilMs: number): RunOutcome | undefined {
  const course = run.playing();
  for (let next = course.next(); ; next = course.next()) {
    if (next.done === true) return next.value;
    if (elapsed(run.context) >= untilMs) return undefined;
    run.runForMs(next.value);
  }
}
