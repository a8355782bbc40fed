/** The cluster of a story that is played in parts, and what is done to it from outside. */

import { isTrafficCommand, LiveTraffic } from '../../deploy/live/live-traffic.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { FaultSpec } from '../../faults/commands/fault-command.ts';
import { HostFaults, makeFaultId } from '../../faults/commands/host-faults.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { StoryRun } from '../../story/play/play-story.ts';
import type { RunContext } from '../../story/play/run-context.ts';
import { ScheduledTasks } from '../../story/play/scheduled-tasks.ts';
import { setUpRun } from '../../story/play/set-up-run.ts';
import { storyRandom } from '../../story/play/story-random.ts';
import { withFinalVerdict } from '../../story/play/warning-verdicts.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import type { TimelineLine } from '../../story/timeline/timeline-grouping.ts';
import type { RecordingPart } from './memory-recordings.ts';

/** Receives what the story tells. */
export interface StoryListener {
  /** A sentence of the story itself. */
  readonly line: (line: TimelineLine) => void;
  /** The steps are over. The cluster lives on. */
  readonly over: (outcome: RunOutcome) => void;
}

/** A cluster whose time the caller lets pass. */
export class PlayedCluster {
  /** What happens at a time of the run, besides the story. */
  readonly tasks = new ScheduledTasks();
  readonly context: RunContext;
  readonly faults: HostFaults;
  readonly traffic: LiveTraffic;
  readonly #run: StoryRun;
  readonly #header: RecordingPart['header'];
  /** All inputs of the run, and checkpoints. */
  readonly #entries: RecordingPart['entries'][number][] = [];
  readonly #flush: () => void;
  readonly #listener: StoryListener;
  #course: Generator<number, RunOutcome>;

  constructor(story: PreparedStory, listener: StoryListener) {
    const reporter = {
      begin() {},
      line: (line: TimelineLine) => {
        if (line.who === 'story') listener.line(line);
      },
      table() {},
      end() {},
    };
    const observer = {
      begin: () => ({
        // What it has may change later.
        input: (input: RecordedInput) => void this.#entries.push(structuredClone(input)),
      }),
    };
    const { stage, flush } = setUpRun(story, reporter, { observer });
    const { engine, cluster } = stage;
    this.context = stage;
    const { seed, epochMs } = engine;
    const setUp = { boots: 0, isSupervised: false, disks: new Map() };
    const kind = { level: 'inputs', source: 'run', version: '', code: '' } as const;
    this.#header = { ...kind, ...setUp, seed, epochMs, cluster: clusterSpecOf(story.story) };
    this.#listener = listener;
    this.#flush = flush;
    this.#run = new StoryRun(story, stage, reporter, { flush, witness: undefined });
    this.faults = new HostFaults({
      engine,
      host: localHost,
      inventory: () => localInventory(cluster.spec, cluster.nodes),
      callAt: (atMs, call) => this.#callAt(atMs, call),
      random: storyRandom(`${story.seed} by hand`),
    });
    this.traffic = new LiveTraffic(cluster);
    this.#course = this.#run.playing();
  }

  /** ms since the start. */
  get atMs(): number {
    return this.context.engine.now() - this.context.startMs;
  }

  /** Returns the recording of the run up to now. */
  recordUntilNow(): RecordingPart {
    this.#entries.push(this.context.engine.checkpoint());
    return { header: this.#header, entries: this.#entries };
  }

  /** Resolves when some ms of the run have passed. */
  passed(ms: number): Promise<void> {
    return new Promise((resolve) => this.tasks.add(this.context.engine.now() + ms, resolve));
  }

  /** Tells what the story still holds back. */
  flush(): void {
    this.#flush();
  }

  /** Lets at most some ms pass, or less: until something else is due, or until `isOver`. @throws RunFailure */
  advance(ms: number, isOver?: () => boolean): void {
    const { engine } = this.context;
    const storyMs = this.#letStoryAct();
    this.#run.runForMs(Math.max(0, Math.min(ms, storyMs, this.tasks.nextMs - engine.now())), isOver);
    this.tasks.runDue(engine.now());
  }

  /** Carries out a request that changes the cluster, and returns it as it can be repeated. @throws Error if refused */
  change(request: unknown): { readonly answer: unknown; readonly repeatable: unknown } {
    if (isTrafficCommand(request)) return { answer: this.traffic.answer(request), repeatable: request };
    const { do: verb, command } = request as { do?: string; command?: { id?: string; fault?: FaultSpec } };
    // A later request may end the fault by its ID.
    const id = command?.id ?? (command?.fault && makeFaultId(command.fault));
    const repeatable = verb === 'fault' && id !== undefined ? { do: verb, command: { ...command, id } } : request;
    return { answer: this.faults.answer(repeatable), repeatable };
  }

  /** Lets the story act, and returns the ms until it wants to act again. */
  #letStoryAct(): number {
    const next = this.#course.next();
    if (next.done !== true) return next.value;
    this.#course = this.#run.continuing();
    this.#listener.over(withFinalVerdict(next.value, this.context.story));
    return this.#letStoryAct();
  }

  #callAt(atMs: number, call: () => void): () => void {
    let isCalledOff = false;
    this.tasks.add(atMs, () => {
      if (!isCalledOff) call();
    });
    return () => {
      isCalledOff = true;
    };
  }
}
