/** A run in the tab: a story's cluster, its time, what the page is told of it, and what the viewer does to it. */

import { isTimeRequest } from '../../deploy/live/time-control.ts';
import { faultButtons } from '../../faults/commands/fault-buttons.ts';
import { isApplyRequest } from '../../gateway/live/answer-apply.ts';
import { type PreparedStory, replayCommand } from '../../story/prepared-story.ts';
import type { CommandRunner, KubectlContext } from '../kubectl/kubectl-context.ts';
import { ChangedRuns } from '../session/changed-runs.ts';
import { appliedTo, ClusterWatch } from '../session/cluster-watch.ts';
import type { RecordingListener } from '../session/recording-player.ts';
import { type OpenPage, RunSession } from '../session/run-session.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import { type ActorReport, isAppliedRequest, type RunDescription } from '../snapshot/page-messages.ts';
import { trackLineOf } from '../watch/track-lines.ts';
import { PlayedCluster } from './played-cluster.ts';
import type { RealTime } from './real-time.ts';
import { type RecordingWorker, RunRecording } from './run-recording.ts';
import { StoryTime } from './story-time.ts';
import type {
  CommandInput,
  CompleteRequest,
  FromTabWorker,
  PlayRequest,
  ToTabWorker,
  ViewerInput,
} from './tab-messages.ts';
import { TerminalCommands } from './terminal-commands.ts';
import { TimeControl } from './time-control.ts';
import { TroupeCommands, troupeWords } from './troupe-commands.ts';
import { ViewerInputs } from './viewer-inputs.ts';

/** What a run needs of its worker. */
export interface RunSurroundings {
  readonly time: RealTime;
  readonly tell: (message: FromTabWorker) => void;
  readonly makeRunner: (context: KubectlContext) => CommandRunner;
  /** Starts another worker, for the recording of a run. */
  readonly startRecorder: (listener: RecordingListener) => RecordingWorker;
}

/** ms of real time that a run plays before the worker reads its messages. */
const sliceMs = 20;
/** How often the page gets news, in ms of real time. */
const newsEveryMs = 100;
/** ms of real time between two turns of a run that is not behind. */
const restMs = 10;
/** The requests that change nothing. */
const readingRequests: readonly unknown[] = ['faults', 'find', 'traffic-results'];

/** A run from `play` to `close`. */
export class PlayedRun {
  readonly #surroundings: RunSurroundings;
  readonly #cluster: PlayedCluster;
  readonly #time: StoryTime;
  readonly #control: TimeControl;
  readonly #watch: ClusterWatch;
  readonly #session: RunSession;
  readonly #page: OpenPage;
  readonly #inputs: ViewerInputs;
  readonly #commands: TerminalCommands;
  readonly #troupe: TroupeCommands;
  readonly #recording: RunRecording;
  #changes: ClusterChange[] = [];
  #isClosed = false;
  /** Whether the page knows the present moment. */
  #isTold = false;
  #wake = () => {};

  constructor(story: PreparedStory, request: PlayRequest, surroundings: RunSurroundings) {
    const { time, tell, makeRunner } = surroundings;
    this.#surroundings = surroundings;
    this.#cluster = new PlayedCluster(story, {
      line: (line) => this.#watch.recorder.addLine(trackLineOf(line)),
      over: (outcome) => tell({ is: 'outcome', outcome }),
    });
    const { cluster, startMs } = this.#cluster.context;
    this.#watch = new ClusterWatch(cluster, [], (change) => this.#changes.push(change));
    this.#time = new StoryTime(request.speed ?? (story.story.outage === undefined ? 1 : 10), time.now());
    const { question } = story.story;
    if (question !== undefined)
      this.#watch.recorder.addLine({ atMs: 0, who: 'story', weight: 'chapter', text: question });
    this.#control = new TimeControl(this.#cluster, this.#time, time);
    this.#inputs = new ViewerInputs(request.inputs ?? []);
    this.#commands = new TerminalCommands(this.#cluster, makeRunner, tell);
    this.#commands.files = { ...request.story.files, [request.story.name]: request.story.text };
    const ask = (request: object) => {
      const answer = this.#answer(request);
      this.#goOn();
      return answer;
    };
    this.#troupe = new TroupeCommands(ask, tell, (ms) => this.#cluster.passed(ms));
    this.#recording = new RunRecording(this.#cluster, surroundings.startRecorder, () =>
      this.#inputs.done.length === 0 ? request : undefined,
    );
    this.#session = new RunSession({
      run: describeRun(story, startMs),
      faults: faultButtons,
      answer: (request) => this.#answer(request),
      describe: (selected, atMs) => this.#describe(selected, atMs),
      changedRuns: new ChangedRuns(this.#recording),
    });
    this.#page = { send: tell, isBehind: false };
    this.#session.open(this.#page);
    if (request.toMs === undefined) this.#control.skipStart();
    else this.#control.playTo(request.toMs);
  }

  /** Plays until `close`. @throws RunFailure where an actor fails, which is a bug in Troupe */
  async play(): Promise<void> {
    const { time } = this.#surroundings;
    let toldAt = Number.NEGATIVE_INFINITY;
    while (!this.#isClosed) {
      const isBehind = await this.#takeTurn();
      if (this.#isClosed) return;
      if (!this.#isTold && time.now() - toldAt >= newsEveryMs) {
        toldAt = time.now();
        this.#tellNews();
      }
      if (isBehind) await time.yield();
      else await this.#rest(this.#isTold ? undefined : restMs);
    }
  }

  handle(message: ToTabWorker): void {
    const { time } = this.#surroundings;
    switch (message.do) {
      case 'run': {
        const words = troupeWords(message.line);
        if (words !== undefined) void this.#troupe.run(message.id, words);
        else this.#inputs.ask(() => this.#run(message.line, message));
        break;
      }
      case 'type':
        this.#give(message.id, message.text === undefined ? { is: 'end' } : { text: message.text });
        break;
      case 'interrupt':
        this.#troupe.interrupt(message.id);
        this.#give(message.id, { is: 'interrupt' });
        break;
      case 'edited':
        this.#give(message.id, { edited: message.text ?? null });
        break;
      case 'files':
        this.#commands.files = message.files;
        break;
      case 'show':
        this.#time.setHidden(!message.isShown, time.now());
        break;
      case 'play':
        throw new Error('a run cannot start another one');
      default:
        this.#session.handle(this.#page, message);
    }
    this.#goOn();
  }

  close(): void {
    this.#isClosed = true;
    this.#commands.close();
    this.#troupe.close();
    this.#watch.stop();
    this.#recording.close();
    this.#wake();
  }

  /** Plays what is due, as far as one slice of real time allows. Returns whether more is due. */
  async #takeTurn(): Promise<boolean> {
    const { time } = this.#surroundings;
    const begunAt = time.now();
    while (!this.#isClosed) {
      if (this.#commands.canGoOn) {
        // A command does all that it can at this very moment of the run: so it does the same when the run is repeated.
        this.#commands.canGoOn = false;
        await time.yield();
      } else if (this.#inputs.isDue(this.#cluster.atMs)) this.#doInput();
      else {
        const now = time.now();
        const dueMs = this.#dueMs(now);
        if (dueMs <= 0) return false;
        if (now - begunAt >= sliceMs) return true;
        this.#advance(dueMs);
      }
    }
    return false;
  }

  /** Returns the ms of the run that may pass. Time stops at whole ms, so that what the viewer does has short times. */
  #dueMs(now: number): number {
    const { atMs } = this.#cluster;
    const { goal } = this.#time;
    if (goal !== undefined && (goal.isReached() || atMs >= goal.untilMs || now >= goal.giveUpAt)) {
      this.#time.endGoal(now, goal.isReached());
      this.#isTold = false;
      return this.#dueMs(now);
    }
    const dueMs = this.#time.dueMs(now);
    const untilMs = Math.min(Math.floor(atMs + dueMs), this.#inputs.nextMs, goal?.untilMs ?? Number.POSITIVE_INFINITY);
    return untilMs - atMs;
  }

  #advance(ms: number): void {
    const commands = this.#commands;
    const before = this.#cluster.atMs;
    const goal = this.#time.goal;
    const isWatched = commands.isRunning || goal !== undefined;
    this.#cluster.advance(ms, isWatched ? () => commands.canGoOn || goal?.isReached() === true : undefined);
    this.#time.pass(this.#cluster.atMs - before);
    this.#isTold = false;
  }

  /** Does what the viewer has asked for, at the end of the present moment: everything else in it has happened. */
  #doInput(): void {
    const { atMs } = this.#cluster;
    this.#cluster.advance(0, () => this.#commands.canGoOn);
    if (this.#commands.canGoOn) return;
    this.#inputs.doNext(atMs, (input) => this.#repeat(input));
    this.#isTold = false;
  }

  #repeat(input: ViewerInput): void {
    if ('request' in input) void this.#repeatRequest(input.request);
    else if ('line' in input) {
      this.#commands.files = { ...this.#commands.files, ...input.files };
      this.#run(input.line);
    } else {
      this.#commands.give(input.to, input.got);
      this.#note({ to: input.to, got: input.got });
    }
  }

  async #repeatRequest(request: unknown): Promise<void> {
    try {
      await this.#change(request);
    } catch {
      // It was refused the first time, too.
    }
  }

  #run(line: string, options: { id?: number; columns?: number } = {}): void {
    const files: Record<string, string> = {};
    this.#note({ line, files });
    const onRead = (path: string, text: string) => {
      files[path] = text;
      this.#tellInputs();
    };
    this.#commands.run(line, { ...options, onRead });
  }

  #give(id: number, got: CommandInput): void {
    this.#inputs.ask(() => {
      const number = this.#commands.numberOf(id);
      if (number === undefined) return;
      this.#commands.give(number, got);
      this.#note({ to: number, got });
    });
  }

  #change(request: unknown): unknown {
    if (isApplyRequest(request)) {
      this.#note({ request });
      return this.#commands.apply(request);
    }
    const { answer, repeatable } = this.#cluster.change(request);
    const isRefused = (answer as { did?: unknown }).did === 'refused';
    if (!isRefused) this.#note({ request: repeatable });
    return answer;
  }

  #note(deed: Parameters<ViewerInputs['note']>[1]): void {
    this.#inputs.note(this.#cluster.atMs, deed);
    this.#tellInputs();
  }

  #tellInputs(): void {
    this.#surroundings.tell({ is: 'inputs', inputs: this.#inputs.all });
  }

  /** The recording has all about the past, but takes a while to play. */
  async #describe(selected: string, atMs: number | undefined): Promise<ActorReport | undefined> {
    return atMs === undefined ? this.#watch.describe(selected, atMs) : this.#recording.describe(0, selected, atMs);
  }

  /** Answers a request of the page. @throws Error with what is wrong in it */
  async #answer(request: unknown): Promise<unknown> {
    const { do: verb } = (request ?? {}) as { do?: unknown };
    if (isTimeRequest(request)) {
      const answer = await this.#control.change(request);
      this.#tellNews();
      return answer;
    }
    if (isAppliedRequest(request)) return appliedTo(this.#cluster.context.cluster);
    if (verb === 'complete') return this.#commands.complete((request as CompleteRequest).line);
    if (readingRequests.includes(verb)) return this.#cluster.change(request).answer;
    return new Promise((resolve, reject) => {
      this.#inputs.ask(() => {
        try {
          resolve(this.#change(request));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  #tellNews(): void {
    const { engine, startMs } = this.#cluster.context;
    this.#cluster.flush();
    this.#watch.flush(this.#time.isStanding);
    this.#session.add(this.#changes.splice(0));
    this.#session.setClock({ atMs: engine.now() - startMs, ...this.#time.pace });
    this.#commands.noteStandstill(this.#time.isStanding);
    this.#isTold = true;
  }

  /** Waits for some ms, or until the page wants something. */
  async #rest(ms: number | undefined): Promise<void> {
    let cancel = () => {};
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (ms !== undefined || !this.#time.isStanding) cancel = this.#surroundings.time.wait(ms ?? restMs, resolve);
    });
    cancel();
  }

  /** Looks at once whether there is something to do. */
  #goOn(): void {
    this.#isTold = false;
    this.#wake();
  }
}

/** Describes the run, with the commands that make its recording outside the tab. */
function describeRun(story: PreparedStory, epochMs: number): RunDescription {
  const { seed } = story;
  const { name } = story.story;
  const command = replayCommand(story);
  const file = `${name.replace(/[^\w.-]+/g, '-')}.troupe`;
  const recording = { file, madeBy: `${command} --record ${file}` };
  return { name, seed, version: '', epochMs, source: 'live', command, recording };
}
