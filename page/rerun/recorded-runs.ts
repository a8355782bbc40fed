/** A recorded run, and the runs that the viewer makes of it by changing one thing. */

import { ReplayDivergedError, type RunCheckpoint } from '../../engine/input-replay.ts';
import { type FailedRequests, readFailedRequests } from '../../replay/why/failed-requests.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { RecordedSetUp, RunRecording } from '../../trace/run-recorder.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';
import type { RunDiagrams } from '../diagram/run-diagrams.ts';
import { diagramsOfTrace } from '../diagram/trace-diagrams.ts';
import { RecordedActors } from '../recorded/recorded-actor.ts';
import { watchRecords } from '../recorded/watch-trace.ts';
import type { ClusterChange, TrackLine } from '../snapshot/cluster-change.ts';
import type { DiagramAnswer, DiagramRequest } from '../snapshot/diagram-requests.ts';
import type { ActorReport } from '../snapshot/page-messages.ts';
import type { ChangeRequest, FailuresRequest, FindRequest, RecordingAnswer } from '../snapshot/recording-requests.ts';
import { selectedAddress } from '../snapshot/selected-address.ts';
import { watchOptionsOfTrace } from '../watch/node-patience.ts';
import { RunSentences } from '../watch/run-sentences.ts';
import { RunWatcher } from '../watch/run-watcher.ts';
import { changeRun, omissibleCauses, type RunInputs } from './change-run.ts';
import { type JudgedStory, judgeChange } from './changed-verdict.ts';
import { findMoment } from './find-moment.ts';
import { movedSentences } from './moved-sentences.ts';
import { answerFailures } from './shown-failures.ts';

/** A run whose trace has everything, with what the page is told of it. */
interface WatchedRun {
  readonly trace: TraceRecords;
  readonly actors: RecordedActors;
  readonly watcher: RunWatcher;
  readonly lines: readonly TrackLine[];
}

/** The recorded run, with a trace of it that has everything. */
export interface FullRecording {
  readonly run: RunInputs;
  readonly trace: TraceRecords;
  /** Where a changed run ends, in ms since the beginning. */
  readonly lastedMs: number;
}

/** The recording of a run that is about to be played. */
export interface NewRecording {
  readonly record: (header: RecordedSetUp) => RunRecording;
  /** Opens it when it is complete. */
  readonly open: () => TraceRecords;
}

/** Where recordings are kept: in files, or in memory. */
export interface Recordings {
  /** Returns what can be searched of the first run. */
  openTrace(): TraceRecords;
  /** Returns its messages, without playing it again if the recording has them. */
  openMessages(): TraceRecords;
  /** Returns the first run, to play it again. */
  openRun(): FullRecording;
  /** Returns the story that has made the first run, or a sentence on why there is none. */
  openStory(): JudgedStory | string;
  begin(): NewRecording;
  /** Only files can be from an earlier release. */
  lacksCpuNotes?(header: TraceHeader): boolean;
}

/** The runs, by number: 0 is the recorded one. */
export class RecordedRuns {
  readonly #recordings: Recordings;
  #first: (WatchedRun & { readonly lastedMs: number }) | undefined;
  readonly #changed: WatchedRun[] = [];
  #failed: { readonly key: string; readonly all: FailedRequests } | undefined;
  #diagrams: { readonly run: number; readonly all: RunDiagrams } | undefined;

  constructor(recordings: Recordings) {
    this.#recordings = recordings;
  }

  /** Finds a moment in a run. @throws TraceError, ReplayDivergedError */
  find(run: number, request: FindRequest): RecordingAnswer {
    const trace = run === 0 ? this.#recordings.openTrace() : this.#changed[run - 1]!.trace;
    return { found: findMoment(trace, request, trace.header?.epochMs ?? 0) };
  }

  /** Explains the failed requests of a run. @throws TraceError, ReplayDivergedError */
  failures(run: number, request: FailuresRequest): RecordingAnswer {
    return answerFailures(this.#failedIn(run), request);
  }

  /** Lists what a change can leave out. @throws TraceError, ReplayDivergedError */
  causes(): RecordingAnswer {
    return { causes: omissibleCauses(this.#recordings.openRun().run) };
  }

  /** Answers a question of the sequence diagram. @throws TraceError; Error where its subject cannot be shown */
  diagram(run: number, request: DiagramRequest): DiagramAnswer {
    const trace = run === 0 ? this.#recordings.openMessages() : this.#changed[run - 1]!.trace;
    if (this.#diagrams?.run !== run)
      this.#diagrams = { run, all: diagramsOfTrace(trace, (...which) => this.#failedIn(run).messagesOf(...which)) };
    return this.#diagrams.all.answer(request);
  }

  #failedIn(run: number): FailedRequests {
    const trace = run === 0 ? this.#recordings.openTrace() : this.#changed[run - 1]!.trace;
    if (trace.header?.leavesOutPackets)
      throw new Error('flight recorders keep no packets, so requests cannot be followed');
    // A run that goes on is longer than the last time.
    const key = `${run} ${trace.span?.toMs}`;
    if (this.#failed?.key !== key) this.#failed = { key, all: readFailedRequests(trace, trace.header?.epochMs ?? 0) };
    this.#failed.all.facts.hasCpuNotes = !(trace.header && this.#recordings.lacksCpuNotes?.(trace.header));
    return this.#failed.all;
  }

  /** Returns the last events of what is selected in a run. */
  describe(run: number, selected: string, atMs: number): ActorReport | undefined {
    const { trace, actors, watcher } = run === 0 ? this.#watchFirst() : this.#changed[run - 1]!;
    return actors.report(selectedAddress(selected, trace.header?.cluster?.name ?? 'c', watcher), atMs);
  }

  /**
   * Plays the recorded run again with a change. `tell` receives what the page shows of the new run.
   *
   * @throws InputError where the change is not valid; TraceError, ReplayDivergedError where the run cannot be played again
   */
  change(request: ChangeRequest, tell: (run: number, change: ClusterChange) => void): RecordingAnswer {
    const { run, lastedMs } = this.#recordings.openRun();
    const first = this.#watchFirst();
    const number = this.#changed.length + 1;
    const recording = this.#recordings.begin();
    const made = changeRun(run, request, Math.min(lastedMs, request.untilMs ?? lastedMs), recording.record);
    const { text, atMs } = made;
    const changed = watch(recording.open(), (change) => tell(number, change));
    this.#changed.push(changed);
    const before = first.lines.filter((line) => line.atMs <= (request.untilMs ?? lastedMs));
    const moved = movedSentences(before, changed.lines, atMs);
    const story = this.#recordings.openStory();
    const verdict = typeof story === 'string' ? { unknown: story } : judgeChange(story, run, made);
    const { fault, set, without, untilMs } = request;
    const wanted = { atMs: request.atMs, fault, set, without, untilMs };
    const fingerprint = fingerprintOf(changed.trace);
    return {
      changed: { wanted, verdict, atMs, text, option: made.change.option, fingerprint, moved },
      lines: changed.lines,
    };
  }

  #watchFirst(): WatchedRun {
    const { trace, lastedMs } = this.#recordings.openRun();
    // A run that goes on is longer than the last time.
    if (this.#first?.lastedMs !== lastedMs) this.#first = { ...watch(trace, () => {}), lastedMs };
    return this.#first;
  }
}

/** Reads a trace. `tell` receives what the page shows of it. */
function watch(trace: TraceRecords, tell: (change: ClusterChange) => void): WatchedRun {
  const { epochMs = 0 } = trace.header ?? {};
  const lines: TrackLine[] = [];
  const watcher = new RunWatcher({ epochMs, ...watchOptionsOfTrace(trace.header) }, (change) => {
    const { lines: said = [], ...rest } = change;
    lines.push(...said);
    tell(rest);
  });
  const sentences = new RunSentences(epochMs, (line) => watcher.addLine(line));
  watcher.onWrite = sentences.handleWrite;
  watchRecords(trace.records(), [watcher, sentences]);
  sentences.flush();
  watcher.flush(trace.span?.toMs ?? epochMs);
  return { trace, actors: new RecordedActors(trace, epochMs), watcher, lines };
}

/** Returns the fingerprint at the end of a run. */
function fingerprintOf(trace: TraceRecords): string {
  let fingerprint = '';
  for (const record of trace.records({ kinds: ['run.marked'] }))
    if (record.what === 'run.marked') ({ fingerprint } = record.mark as RunCheckpoint);
  return fingerprint;
}

/** Returns what went wrong, in words for the viewer. */
export function explainRefusal(error: unknown): string {
  if (error instanceof ReplayDivergedError)
    return 'this version of Troupe produces a different run: troupe trace rerun shows where';
  return (error as Error).message;
}
