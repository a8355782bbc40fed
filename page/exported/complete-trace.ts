/**
 * A trace with everything that the page shows. A trace of a lower level than `full` is played again, and so is a story:
 * its own sentences are in no trace.
 */

import { RunFailure } from '../../engine/core/actor-failure.ts';
import { combineRecorders } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { version } from '../../engine/process/version.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { explainRerunError, isOwnTrace, playsSameRun } from '../../replay/rerun/other-troupe.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';
import { StoryReading } from '../../replay/why/explain-run.ts';
import type { RunFacts } from '../../replay/why/facts/run-facts.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { ActorArchive } from '../recorded/actor-archive.ts';
import { withAnswers } from '../recorded/story-answers.ts';
import { repeatableStoryOf } from '../recorded/trace-page.ts';
import type { ClusterChange, TrackLine } from '../snapshot/cluster-change.ts';
import { trackLineOf } from '../watch/track-lines.ts';
import { RecordedUses } from './recorded-uses.ts';

/** A trace, and what else is known of its run. */
export interface CompleteTrace {
  readonly reader: TraceReader;
  /** The name of the story, its sentences, and its outcome. Absent without a story. */
  readonly story?: {
    readonly name: string;
    readonly lines: readonly TrackLine[];
    readonly outcome: RunOutcome | undefined;
  };
  /** The facts of the whole run, if they were read while it was recorded for this. */
  readonly facts?: RunFacts | undefined;
  /** What was used on the nodes; absent where the run was not played again. */
  readonly uses?: readonly ClusterChange[];
  /** Removes what was recorded for this. The given reader stays open. */
  close(): void;
}

/** Completes a trace up to a time, in ms since the Unix epoch. A story is played to its end, which has its verdict. */
export function completeTrace(reader: TraceReader, toMs: number): CompleteTrace {
  const { header } = reader;
  // Where the records are not read, this finds the damage that is reported at the end.
  if (header?.level !== 'full') reader.verify();
  const story = repeatableStoryOf(reader);
  if (story !== undefined) return playStory(reader, story);
  const played = header === undefined || header.level === 'full' ? undefined : playAgain(reader, header, toMs);
  if (played === undefined) return { reader, close: () => {} };
  const { archive, uses } = played;
  return { reader: archive.reader ?? reader, uses: uses.changes, close: () => archive.remove() };
}

function playStory(reader: TraceReader, story: PreparedStory): CompleteTrace {
  const lines: TrackLine[] = [];
  const cluster = clusterSpecOf(story.story);
  let archive: ActorArchive | undefined;
  // Only the changes are kept: their collector would keep the whole engine in memory during the reruns.
  let changes: readonly ClusterChange[] | undefined;
  const observer = {
    begin: (engine: Engine) => {
      const uses = new RecordedUses(engine.epochMs, cluster);
      changes = uses.changes;
      uses.read(engine);
      if (reader.header?.level === 'full') return uses.recorder;
      archive = new ActorArchive(engine, cluster, version());
      return combineRecorders([archive.recorder, uses.recorder]) ?? {};
    },
    end: () => archive?.complete(),
  };
  const reporter = {
    begin: () => {},
    line: (line: Parameters<typeof trackLineOf>[0]) => void lines.push(trackLineOf(line)),
    table: () => {},
    end: () => {},
  };
  const reading = new StoryReading(story);
  const observers = [observer, reading.observer];
  const { outcome } = runOnce(story, reporter, { observers });
  const facts = outcome && reading.finish();
  return {
    reader: archive?.reader ?? reader,
    story: { name: story.story.name, lines, outcome: outcome && withAnswers(story, outcome, facts) },
    facts: archive && facts,
    ...(changes !== undefined && { uses: changes }),
    close: () => archive?.remove(),
  };
}

/** Plays a recorded run again. Returns undefined where only its records can be read. @throws TraceError without any */
function playAgain(
  reader: TraceReader,
  header: TraceHeader,
  toMs: number,
): { archive: ActorArchive; uses: RecordedUses } | undefined {
  const { source, cluster, version, epochMs } = header;
  if (source === 'hosts' || cluster === undefined) return undefined;
  const run = readRecordedRun(reader.path);
  if (header.level !== 'inputs' && !playsSameRun(run)) return undefined;
  const archive = new ActorArchive(header, cluster, version);
  const uses = new RecordedUses(epochMs, cluster);
  let rerun: Rerun | undefined;
  try {
    const recorder = combineRecorders([archive.recorder, uses.recorder]) ?? archive.recorder;
    rerun = new Rerun(run, { recorder });
    uses.read(rerun.engine);
    if (Number.isFinite(toMs)) rerun.playTo(toMs - epochMs);
    else rerun.play();
  } catch (error) {
    // The recorded run has ended with the same failure.
    if (!(error instanceof RunFailure)) {
      archive.remove();
      const isOther = error instanceof ReplayDivergedError || !isOwnTrace(header);
      if (isOther && header.level !== 'inputs') return undefined;
      throw explainRerunError(error, { path: reader.path, header });
    }
  } finally {
    rerun?.engine.release();
  }
  archive.complete();
  return { archive, uses };
}
