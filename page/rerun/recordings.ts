/** The recordings of a run and of its changed runs, in the files of a folder. */

import { join } from 'node:path';
import { version } from '../../engine/process/version.ts';
import { checkChangeable, playAgain, playsSameRun } from '../../replay/rerun/other-troupe.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { calmRunOf } from '../../story/play/calm-run.ts';
import { ClusterInvariants } from '../../story/play/cluster-invariants.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { lacksCpuNotes } from '../../trace/cpu-notes.ts';
import { RunRecorder } from '../../trace/run-recorder.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { repeatableStoryOf } from '../recorded/trace-page.ts';
import type { RecordingTask } from '../snapshot/recording-requests.ts';
import type { JudgedStory } from './changed-verdict.ts';
import type { FullRecording, NewRecording, Recordings } from './recorded-runs.ts';

/** Keeps the recordings in files. */
export class FileRecordings implements Recordings {
  readonly lacksCpuNotes = lacksCpuNotes;
  readonly #task: RecordingTask;
  #first: FullRecording | undefined;
  #given: TraceReader | undefined;
  #story: PreparedStory | undefined;
  #count = 0;

  constructor(task: RecordingTask) {
    this.#task = task;
  }

  /** @throws TraceError, ReplayDivergedError */
  openTrace(): TraceRecords {
    if (this.#first !== undefined) return this.#first.trace;
    const reader = new TraceReader(this.#task.trace);
    const { source, level } = reader.header ?? {};
    // What several hosts have recorded cannot be played again, and another version's run may not be repeated.
    if (source === 'hosts' || (level === 'messages' && !playsSameRun(readRecordedRun(reader.path)))) return reader;
    reader.close();
    return this.openRun().trace;
  }

  openMessages(): TraceRecords {
    if (this.#given === undefined) {
      this.#given = new TraceReader(this.#task.trace);
      // Damaged blocks must be known before records get their positions.
      this.#given.verify();
    }
    return this.#given.header?.level === 'inputs' ? this.openRun().trace : this.#given;
  }

  /** Returns the recorded run. It is played again where its file does not have everything. */
  openRun(): FullRecording {
    if (this.#first !== undefined) return this.#first;
    const run = readRecordedRun(this.#task.trace);
    const { level, epochMs } = run.header;
    const path = level === 'full' ? run.path : join(this.#task.folder, 'recorded.troupe');
    if (path !== run.path) {
      const record = new RunRecorder({ path, level: 'full' }, run.header);
      try {
        playAgain(run, { recorder: record.recorder, onCheckpoint: record.recordCheckpoint.bind(record) });
      } finally {
        record.close();
      }
    }
    const trace = new TraceReader(path);
    // `troupe trace whatif` takes the end from the file itself, unless that has only inputs.
    const ended = level === 'messages' ? new TraceReader(run.path) : trace;
    this.#first = { run, trace, lastedMs: Math.min((ended.span?.toMs ?? epochMs) - epochMs, ended.wholeForMs) };
    if (ended !== trace) ended.close();
    return this.#first;
  }

  openStory(): JudgedStory | string {
    using reader = new TraceReader(this.#task.trace);
    if (reader.header?.story === undefined) return 'This run has no story, so nothing is expected of it.';
    this.#story ??= repeatableStoryOf(reader);
    if (this.#story === undefined) return 'The story of this trace cannot be played as it was recorded.';
    const invariantsOf = (story: PreparedStory) => new ClusterInvariants(story.story, { playCalm: calmRunOf(story) });
    return { story: this.#story, invariantsOf };
  }

  /** @throws TraceError where the run cannot be changed */
  begin(): NewRecording {
    if (this.#count === 0) checkChangeable(readRecordedRun(this.#task.trace));
    const path = join(this.#task.folder, `changed-${++this.#count}.troupe`);
    return {
      record: (header) => new RunRecorder({ path, level: 'full' }, { ...header, version: version() }),
      open: () => new TraceReader(path),
    };
  }
}
