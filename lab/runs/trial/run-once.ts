/** Runs a story once with all observers, for `troupe run` and for each seed of the lab. */

import type { Recorder } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import { clientInvariants, livenessProperties } from '../../../story/invariants/cluster/built-in.ts';
import type { Violation } from '../../../story/invariants/cluster/violation.ts';
import type { OutcomeOptions, RunOutcome } from '../../../story/outcome.ts';
import { calmRunOf } from '../../../story/play/calm-run.ts';
import {
  type Checkpoint,
  type CheckpointRequest,
  checkpointSaver,
  readinessSaver,
} from '../../../story/play/checkpoint.ts';
import { ClusterInvariants, withoutInvariants } from '../../../story/play/cluster-invariants.ts';
import type { FaultInjection } from '../../../story/play/fault-record.ts';
import { newRun, type StoryRun } from '../../../story/play/play-story.ts';
import { combineObservers, type RunObserver } from '../../../story/play/run-observer.ts';
import type { RunReporter } from '../../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { hasActions } from '../../../story/story-actions.ts';
import type { SteeredRun } from './nemesis.ts';

/** The result of a run. */
export interface RunResult {
  /** Undefined where the failure of an actor, or another bug in Troupe, stopped the run. */
  readonly outcome: RunOutcome | undefined;
  /** The error that stopped it. */
  readonly error: unknown;
  /** Hash of everything sent and received until the end, even after an error; empty where the run never started. */
  readonly fingerprint: string;
}

/** The observers of a run. */
export interface ObserverOptions extends OutcomeOptions {
  /** Further observers. They end before the invariants do, since the wait of those is not part of the story. */
  readonly observers?: readonly RunObserver[];
  /** Whether the invariants are checked; true by default. */
  readonly isWatched?: boolean;
  /**
   * The group of the only failure reason that matters, or empty for any. The run stops at the first violation, and
   * liveness is checked at the end only where this reason is about it.
   */
  readonly soughtFailure?: string | undefined;
  /** Where the run starts, instead of at the start. Only the invariants have seen what came before. */
  readonly checkpoint?: Checkpoint | undefined;
  /** A checkpoint to save on the way. */
  readonly saving?: CheckpointRequest | undefined;
  /** Gets a checkpoint of the moment at which everything has become ready, if the run passes that before its steps. */
  readonly onReady?: CheckpointRequest['onSaved'] | undefined;
  /** As in `RunContext`. */
  readonly skipsStep?: ((name: string) => boolean) | undefined;
  /** Plays the beginning of the run, with steps of its own. No checkpoint is saved then. */
  readonly steer?: ((steered: SteeredRun) => void) | undefined;
  /** Actors for the cluster in place of the real ones. */
  readonly definitions?: readonly ActorDefinition[];
}

/** Runs a story and checks it. Errors are returned, never thrown. */
export function runOnce(
  story: PreparedStory,
  reporter: RunReporter,
  {
    observers = [],
    isWatched = true,
    soughtFailure,
    checkpoint,
    saving,
    onReady,
    skipsStep,
    steer,
    definitions,
    ...options
  }: ObserverOptions = {},
): RunResult {
  const fingerprintObserver = new FingerprintObserver();
  const invariants = isWatched
    ? (checkpoint?.observed.invariants ?? new ClusterInvariants(story.story, { playCalm: calmRunOf(story) }))
    : undefined;
  const checker =
    invariants && soughtFailure !== undefined ? new FirstViolationObserver(invariants, soughtFailure) : invariants;
  try {
    const fingerprints = story.skipsFingerprint ? [] : [fingerprintObserver];
    const observer = combineObservers([...observers, ...fingerprints, ...(checker ? [checker] : [])]);
    const run =
      checkpoint?.continueWith(story, observer, options) ?? newRun(story, reporter, observer, definitions, options);
    if (checkpoint !== undefined) run.context.assumptions.computations?.stop();
    if (skipsStep !== undefined) run.context.skipsStep = skipsStep;
    else delete run.context.skipsStep;
    if (steer !== undefined && checkpoint === undefined) run.begin();
    steer?.(steeredRunOf(run, story, observer, options));
    const observed = { run, script: story, invariants };
    const saver = saving && !steer ? checkpointSaver(observed, saving) : undefined;
    const readiness = onReady && !steer ? readinessSaver(observed, onReady) : undefined;
    const beforePass = (ms: number) => {
      readiness?.beforePass();
      saver?.(ms);
    };
    const played = run.playToEnd(beforePass, readiness?.beforeSteps);
    const outcome =
      invariants?.addResults(played, !steer && !hasActions(story.story)) ?? withoutInvariants(played, story.story);
    return { outcome, error: undefined, fingerprint: outcome.fingerprint };
  } catch (error) {
    return { outcome: undefined, error, fingerprint: fingerprintObserver.fingerprint };
  }
}

function steeredRunOf(run: StoryRun, script: PreparedStory, witness: RunObserver, options: OutcomeOptions): SteeredRun {
  return {
    run,
    setFirstSteps(steps) {
      const story = { ...script.story, story: [...steps, ...(script.story.story ?? [])] };
      run.continueWith({ ...script, story }, { flush: () => {}, witness, options });
    },
    hasFailed: () => run.claims.hasViolation || witness.hasViolation?.() === true,
  };
}

/** Thrown to stop a run at the first violation, when only one failure reason matters. */
export class InvariantViolated extends Error {
  override readonly name = 'Broken';
  readonly violation: Violation;

  constructor(violation: Violation) {
    super(`${violation.invariant}: ${violation.what}`);
    this.violation = violation;
  }
}

/** Checks invariants only until the first violation. */
class FirstViolationObserver implements RunObserver {
  readonly #invariants: ClusterInvariants;
  readonly #sought: string;

  constructor(invariants: ClusterInvariants, soughtFailure: string) {
    this.#invariants = invariants;
    this.#sought = soughtFailure;
  }

  begin(engine: Engine): Recorder {
    return this.#invariants.begin(engine);
  }

  afterEvent(engine: Engine): void {
    this.#invariants.afterEvent(engine);
    const [first] = this.#invariants.violations;
    if (first !== undefined) throw new InvariantViolated(first);
  }

  end(engine: Engine, hasFailed: boolean, faults: readonly FaultInjection[]): void {
    const awaited = [...livenessProperties, ...clientInvariants];
    if (awaited.some(({ name }) => name.startsWith(this.#sought))) this.#invariants.end(engine, hasFailed, faults);
  }
}

/** Keeps the fingerprint of a run that has no outcome. */
class FingerprintObserver implements RunObserver {
  fingerprint = '';

  begin(): object {
    return {};
  }

  end(engine: Engine): void {
    this.fingerprint = engine.fingerprint();
  }
}
