/** The options `--record` and `--level` of commands that play a run. */

import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { type TraceLevel, traceLevels } from '../../protocol/trace/records.ts';
import type { RecordingOptions } from '../../trace/run-recorder.ts';
import { badValue, UsageError } from './arguments.ts';
import { option, outputFile, positional, under } from './cli-command.ts';

/** The options. */
export const recordingArgs = under('output', {
  record: outputFile(option('FILE', 'Records the run as a trace; see troupe trace'), outputKinds.trace),
  level: option('LEVEL', 'What to record: inputs (enough for a rerun), messages (default) or full (states too)'),
});

/** The argument of commands that read a trace. */
export const traceArg = positional('A file written by --record or troupe trace record');

/** Returns where to record the run and at which level; undefined without `--record`. @throws UsageError */
export function parseRecordingOptions(args: {
  readonly record?: string | undefined;
  readonly level?: string | undefined;
}): RecordingOptions | undefined {
  const { record, level } = args;
  if (record !== undefined) return { path: record, level: level === undefined ? 'messages' : parseTraceLevel(level) };
  if (level === undefined) return undefined;
  throw new UsageError('--level needs --record', 'add --record FILE');
}

/** Parses a trace level. @throws UsageError */
export function parseTraceLevel(text: string, among: readonly TraceLevel[] = traceLevels): TraceLevel {
  const match = among.find((level) => level === text);
  if (match !== undefined) return match;
  throw badValue('level', 'a trace level', text, `the levels are ${among.join(', ')}`);
}
