/** Imports a trace as a story, plays that story, and compares the two runs. */

import { version } from '../../engine/process/version.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { StoryRecorder } from '../../story/record.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import type { RecordingOptions } from '../../trace/run-recorder.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { headerOf } from '../rerun/recorded-run.ts';
import { type Comparison, compareCourses } from './agreement.ts';
import { courseOf, type RunCourse } from './course.ts';
import { type Incident, readIncident } from './incident.ts';
import { type IncidentStory, type StoryTarget, storyOfIncident } from './incident-story.ts';
import { recordedStoryOf } from './recorded-story.ts';

/** A trace, what happened in it, and its story. */
export interface ImportedTrace {
  readonly incident: Incident;
  readonly course: RunCourse;
  readonly story: IncidentStory;
}

/** A run of an imported story. */
export interface PlayedStory {
  readonly outcome: RunOutcome;
  /** The recorded changes that its API server refused, with the reasons. */
  readonly refusals: readonly string[];
}

/** Imports a trace with messages. @throws TraceError, InputError */
export function importTrace(reader: TraceReader, target: StoryTarget): ImportedTrace {
  const { cluster, level, ...header } = headerOf(reader);
  if (cluster === undefined || level === 'inputs') {
    const fix = `record at --level messages; troupe trace info ${shellQuote(target.trace)} lists the faults of this trace`;
    throw new TraceError(target.trace, 'has only outside inputs of several hosts, and none of their objects', fix);
  }
  const incident = readIncident(reader, { ...header, cluster, level });
  if (incident.changes.length === 0)
    throw new TraceError(
      target.trace,
      'has no API objects, so there is nothing to import',
      'record for longer, and all hosts',
    );
  const course = courseOf(incident, incident.endMs);
  const story = recordedStoryOf(incident, course, target) ?? storyOfIncident(incident, course, target);
  return { incident, course, story };
}

/** Plays a story as `troupe run` does, and records it if asked to. @throws RunFailure where an actor fails */
export function playImported(script: PreparedStory, recording?: RecordingOptions): PlayedStory {
  const refusals: string[] = [];
  const { outcome, error } = runOnce(
    script,
    { ...silentReporter, line: ({ who, weight, text }) => who === 'user' && weight === 'bad' && refusals.push(text) },
    { observers: recording === undefined ? [] : [new StoryRecorder(script, recording, version())] },
  );
  if (outcome === undefined) throw error;
  return { outcome, refusals };
}

/** Returns the course of a recorded run of an imported story, in the times of the original trace. */
export function courseOfPlay(path: string, { story }: ImportedTrace, endMs: number): RunCourse {
  const reader = new TraceReader(path);
  try {
    return courseOf(readIncident(reader, headerOf(reader) as RunHeader, reader.beginMs + story.leadMs), endMs);
  } finally {
    reader.close();
  }
}

/** Compares the original trace with a recorded run of its story. */
export function compareWithPlay(imported: ImportedTrace, path: string): Comparison[] {
  const { course, incident } = imported;
  return compareCourses(course, courseOfPlay(path, imported, incident.endMs), incident.endMs);
}
