/** Imports a trace as a story, plays that story, and compares the two runs. */

import { version } from '../../engine/process/version.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { RunObserver } from '../../story/play/run-observer.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { StoryRecorder } from '../../story/record.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import type { RecordingOptions } from '../../trace/run-recorder.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { followStory } from '../follow-story.ts';
import { headerOf } from '../rerun/recorded-run.ts';
import { type Comparison, compareCourses } from './agreement.ts';
import { courseOf, type RunCourse } from './course.ts';
import { CourseReader } from './course-reader.ts';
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
export function playImported(
  script: PreparedStory,
  recording?: RecordingOptions,
  observers: readonly RunObserver[] = [],
): PlayedStory {
  const refusals: string[] = [];
  const recorders = recording === undefined ? [] : [new StoryRecorder(script, recording, version())];
  const { outcome, error } = runOnce(
    { ...script, skipsFingerprint: recording === undefined },
    { ...silentReporter, line: ({ who, weight, text }) => who === 'user' && weight === 'bad' && refusals.push(text) },
    { observers: [...recorders, ...observers] },
  );
  if (outcome === undefined) throw error;
  return { outcome, refusals };
}

/** Plays the story of a trace in the same way, and compares the two runs. */
export function playAndCompare(
  { incident: { endMs }, course, story }: ImportedTrace,
  recording?: RecordingOptions,
): { played: PlayedStory; comparisons: Comparison[] } {
  let reader!: CourseReader;
  const observer = followStory(story.script, (header) => {
    reader = new CourseReader(header, header.epochMs + story.leadMs);
    return reader;
  });
  const played = playImported(story.script, recording, [observer]);
  return { played, comparisons: compareCourses(course, courseOf(reader.finish(), endMs), endMs) };
}

/** Returns the course of a recorded run of an imported story, in the times of the original trace. */
export function courseOfPlay(path: string, { story }: ImportedTrace, endMs: number): RunCourse {
  const trace = new TraceReader(path);
  try {
    const reader = new CourseReader(headerOf(trace) as RunHeader, trace.beginMs + story.leadMs);
    for (const record of trace.records()) reader.handleRecord(record);
    return courseOf(reader.finish(), endMs);
  } finally {
    trace.close();
  }
}
