/** The rerun of a recorded run in virtual time. */

import type { Cluster } from '../../cluster/cluster.ts';
import { AddressPlacement } from '../../cluster/cluster-part.ts';
import { componentsOf } from '../../cluster/components.ts';
import { setUpCluster } from '../../cluster/set-up.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { replayTransport } from '../../engine/core/transport.ts';
import { Engine } from '../../engine/engine.ts';
import type { InputReplay, RunCheckpoint } from '../../engine/input-replay.ts';
import { keptOf, SavedState } from '../../engine/saved-state.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { RecordedRun } from './recorded-run.ts';

/** The options of a rerun. */
export interface RerunOptions {
  /** Records the rerun with its set-up. */
  readonly recorder?: Recorder;
  /** Called with each checkpoint that matches, at its position in the run. */
  readonly onCheckpoint?: (mark: RunCheckpoint) => void;
  /** The actor definitions; those of this Troupe and of the run's add-ons by default. */
  readonly definitions?: readonly ActorDefinition[];
  /** Another run with the same beginning. `play` saves the moment at which it branches off. */
  readonly branch?: Branch | undefined;
}

/** A run that is the same as a rerun until a time, in ms since the beginning. It records that part, too. */
export interface Branch extends Pick<RerunOptions, 'recorder' | 'onCheckpoint'> {
  readonly atMs: number;
  /** The inputs and checkpoints of the whole branch. */
  readonly entries: RecordedRun['entries'];
  /** `goBack` takes the rerun back to that time, from where it continues as the branch. */
  onSaved(goBack: () => Rerun): void;
}

/** Returns whether a run can go back to a moment. Add-ons may keep state of their own, and a host's transport does. */
export function canBranch({ header, entries }: Pick<RecordedRun, 'header' | 'entries'>, atMs: number): boolean {
  return !header.cluster.addons?.length && header.part === undefined && atMs * 1000 < (entries.at(-1)?.atUs ?? 0);
}

/** A rerun in progress, event by event. */
export class Rerun {
  readonly engine: Engine;
  readonly cluster: Cluster;
  readonly #replay: InputReplay;
  readonly #saveState: () => SavedState;
  readonly #stopRecording: (() => void) | undefined;
  readonly #saveBranch: (() => void) | undefined;

  /** Sets up the cluster as it was recorded. */
  constructor({ header, entries }: Pick<RecordedRun, 'header' | 'entries'>, options: RerunOptions = {}) {
    const { seed, epochMs, cluster, boots, disks, part, numbersFrom = 0, isSupervised } = header;
    const { recorder, onCheckpoint, branch, definitions = componentsOf(cluster.addons).definitions } = options;
    this.engine = new Engine({
      seed,
      definitions,
      epochMs,
      boots,
      onFailure: isSupervised ? 'crash' : 'stop',
      disks: (address) => disks.get(address),
      ...(part !== undefined && { transport: replayTransport(new AddressPlacement(cluster.name, part)) }),
      numbersFrom,
    });
    const { engine } = this;
    const [stopOwn, stopBranch] = [recorder, branch?.recorder].map((one) => one && engine.record(one));
    this.#stopRecording = stopOwn;
    this.cluster = setUpCluster(engine, header);
    this.#replay = engine.replay(entries);
    this.#replay.onCheckpoint = (mark) => {
      onCheckpoint?.(mark);
      branch?.onCheckpoint?.(mark);
    };
    this.#saveState = () => new SavedState([engine, this.cluster, this.#replay, disks, keptOf(engine)], definitions);
    if (branch === undefined) return;
    this.#saveBranch = () => {
      this.playTo(branch.atMs);
      stopBranch?.();
      this.#replay.onCheckpoint = onCheckpoint;
      const goBack = this.save();
      branch.onSaved(() => {
        goBack(branch.entries);
        stopOwn?.();
        if (branch.recorder !== undefined) engine.record(branch.recorder);
        this.#replay.onCheckpoint = branch.onCheckpoint;
        return this;
      });
    };
  }

  /** Takes a snapshot. Returns a function that goes back to it, with the entries of a run that is the same until then. */
  save(): (entries: RecordedRun['entries']) => void {
    const saved = this.#saveState();
    return (entries) => {
      saved.restore();
      this.#replay.continueWith(entries.slice(this.inputs + this.checkpoints));
    };
  }

  /** Returns how many inputs were applied. */
  get inputs(): number {
    return this.#replay.inputCount;
  }

  get checkpoints(): number {
    return this.#replay.checkpointCount;
  }

  get fingerprint(): string {
    return this.engine.fingerprint();
  }

  /** Returns the virtual time since the beginning, in ms. */
  get elapsedMs(): number {
    return this.engine.now() - this.engine.epochMs;
  }

  /**
   * Plays one event or one input. Returns false at the end.
   *
   * @throws ReplayDivergedError where the run differs from the record
   */
  advance(): boolean {
    return this.#replay.advance();
  }

  /** Plays everything before a time, in ms since the beginning. @throws ReplayDivergedError where the run differs */
  playTo(ms: number): this {
    this.#replay.playTo(Math.round(ms * 1000));
    return this;
  }

  /** Drops the remaining inputs and the recorder. From here on the engine is its caller's to drive. */
  detach(): void {
    this.#replay.continueWith([]);
    this.#stopRecording?.();
  }

  /** Continues as a modified run up to a time: recorded inputs are applied at their times, whatever has changed. */
  playModified(untilMs: number): this {
    this.#replay.playModified(Math.round(untilMs * 1000));
    return this;
  }

  /** Plays what was recorded since the run was played. @throws ReplayDivergedError where the run differs */
  playOn(entries: RecordedRun['entries']): this {
    this.#replay.continueWith(entries).play();
    return this;
  }

  /** Plays the rest of the run. @throws ReplayDivergedError where the run differs from the record */
  play(): this {
    this.#saveBranch?.();
    this.#replay.play();
    return this;
  }
}
