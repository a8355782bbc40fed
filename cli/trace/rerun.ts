/** `troupe trace rerun`: plays a recorded run again, and checks that it is the same. */

import { componentsOf } from '../../cluster/components.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { version } from '../../engine/process/version.ts';
import { messageId } from '../../protocol/message.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { rerunAndCompare } from '../../replay/rerun/compared-rerun.ts';
import { describeChanges } from '../../replay/rerun/describe-changes.ts';
import { checkDeterminism, NondeterminismError, type RunEvent } from '../../replay/rerun/determinism-check.ts';
import { describeVersions, isOwnTrace, recorderOf } from '../../replay/rerun/other-troupe.ts';
import { type RecordedRun, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { Rerun } from '../../replay/rerun/rerun.ts';
import { type RecordDifference, RerunDivergedError } from '../../replay/rerun/rerun-comparison.ts';
import { recordOtherRun } from '../../replay/whatif/other-run.ts';
import { type CauseId, causeChainOf } from '../../trace/causality.ts';
import { messageOf } from '../../trace/record-filter.ts';
import { type RecordingOptions, RunRecorder } from '../../trace/run-recorder.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { conflictOf } from '../shared/arguments.ts';
import { defineCommand, flag } from '../shared/cli-command.ts';
import { parseRecordingOptions, recordingArgs, traceArg } from '../shared/recording.ts';
import { printLine } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLinesUntil } from './damage.ts';
import { printField } from './field-lines.ts';
import { formatRecordLine } from './record-line.ts';
import { secretsArgs, TraceMask } from './secrets.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Repeats a recorded run in virtual time, and compares its fingerprint and every message. Exit code: 0 same, 1 different, incomplete, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace rerun run.troupe                                    is the run still the same?
  troupe trace rerun run.troupe --twice                            is every actor deterministic?
  troupe trace rerun run.troupe --record more.troupe --level full  records it in more detail
`,
  args: {
    trace: traceArg,
    twice: flag('Runs it twice, and compares every random number, message and timer'),
    ...recordingArgs,
    ...secretsArgs,
    ...addonArgs,
  },
  run({ args, rawArgs }) {
    const path = args.trace;
    const recording = parseRecordingOptions(args);
    if (recording !== undefined && args.twice === true) throw conflictOf('twice', 'record');
    const recorded = readRecordedRun(path);
    const run = { ...recorded, header: supplyAddons(recorded.header, rawArgs, () => true) };
    componentsOf(run.header.cluster.addons);
    printIntroduction(run);
    try {
      return args.twice === true ? rerunTwice(run) : rerunOnce(run, recording);
    } catch (error) {
      const lines = describeDivergence(error, run, new TraceMask(args, [path]));
      if (lines === undefined) throw error;
      for (const line of lines) printLine(line);
      if (!args.twice && run.header.cluster.addons?.some(({ linux }) => linux)) printLine(otherProcessors);
      if (recording !== undefined && !isOwnTrace(run.header))
        printLine(`wrote ${recording.path}: ${recordOtherRun(run, recording)}`);
      printLine('ANOTHER RUN');
      return 1;
    }
  },
});

const otherProcessors =
  'on another processor, a Linux program can differ if it shows uninitialized memory or approximate arithmetic, or computes for long without a system call';

function printIntroduction({ path, header, isComplete }: RecordedRun): void {
  const { seed, epochMs, cluster, level } = header;
  const began = new Date(epochMs).toISOString();
  printLine(`troupe trace rerun  ${path}  level ${level}  seed ${seed}  ${cluster.nodes.length} nodes  began ${began}`);
  const changes = describeChanges(header);
  if (changes !== undefined) printLine(`what if  ${changes}`);
  if (!isOwnTrace(header)) printLine(`${describeVersions(header)}, which may run it differently`);
  if (isComplete) return;
  const reader = new TraceReader(path);
  for (const line of missingLinesUntil(reader)) printLine(line);
  reader.close();
}

function rerunOnce(run: RecordedRun, recording: RecordingOptions | undefined): number {
  const record = recording && new RunRecorder(recording, { ...run.header, version: version() });
  try {
    const watching = record && { recorder: record.recorder, onCheckpoint: record.recordCheckpoint.bind(record) };
    const { rerun, records, failure } = rerunAndCompare(run, watching);
    printExtent(rerun);
    if (records > 0) printLine(`${records.toLocaleString('en-US')} records match the file`);
    if (failure !== undefined) printLine(`it ends as the recorded run did: ${failure.message.split('\n')[0]}`);
    if (records > 0 || rerun.checkpoints > 0) return printVerdict(run, rerun);
    printLine('INCOMPLETE   the file has nothing to compare with');
    return 1;
  } finally {
    record?.close();
  }
}

function rerunTwice(run: RecordedRun): number {
  const { rerun, happenings } = checkDeterminism(run);
  printExtent(rerun);
  printLine(`both runs match: ${happenings.toLocaleString('en-US')} draws, messages, timers and writes`);
  return printVerdict(run, rerun);
}

/** Prints the verdict on a run in which nothing differed. Returns the exit code. */
function printVerdict({ isComplete }: RecordedRun, { fingerprint }: Rerun): number {
  printLine(
    isComplete ? `SAME   fingerprint ${fingerprint}` : 'INCOMPLETE   no difference up to where the trace breaks off',
  );
  return isComplete ? 0 : 1;
}

function printExtent({ inputs, checkpoints, elapsedMs }: Rerun): void {
  printLine(
    `${inputs} inputs in ${(elapsedMs / 1000).toFixed(1)} s of virtual time, compared at ${checkpoints} checkpoints`,
  );
}

/** Returns lines that describe how a rerun diverged; undefined for any other error. */
function describeDivergence(error: unknown, { path, header }: RecordedRun, mask: TraceMask): string[] | undefined {
  const { epochMs, level } = header;
  if (error instanceof RerunDivergedError) {
    return [
      ...printRecordDifference(error.difference, epochMs, mask),
      ...printCauses(path, error.difference, epochMs, mask),
    ];
  }
  if (error instanceof NondeterminismError) return printNondeterminism(error, epochMs, mask);
  // Another version may have recorded a set-up that this one cannot even start.
  if (!isOwnTrace(header) && error instanceof Error && !(error instanceof FileError) && !('syscall' in error))
    return [error.message, `Troupe ${recorderOf(header)} runs it as recorded`];
  if (!(error instanceof ReplayDivergedError)) return undefined;
  if (level !== 'inputs') return [error.message];
  return [error.message, 'to see the first message that differs, record with --level messages'];
}

/**
 * Returns lines with the causes of the first difference, from the outside input on.
 *
 * Up to there both runs are the same, so the causes are read from the trace at `path`.
 */
function printCauses(path: string, { recorded, rerun }: RecordDifference, fromMs: number, mask: TraceMask): string[] {
  const cause = causeOf(recorded) ?? causeOf(rerun);
  if (cause === undefined) return [];
  using reader = new TraceReader(path);
  const { records } = causeChainOf(reader, cause);
  if (records.length === 0) return [];
  return ['what led to it:', ...records.map((record) => `  ${formatRecord(mask.hide(record), fromMs)}`)];
}

function causeOf(record: TraceRecord | undefined): CauseId | undefined {
  const caused = record?.what === 'timer.fired' ? record : record && messageOf(record);
  if (caused === undefined || caused.causeFrom === '') return undefined;
  return { from: caused.causeFrom, seq: caused.causeSeq };
}

/** Describes the first record that differs. Times count from `fromMs`. */
function printRecordDifference(
  { place, recorded, rerun }: RecordDifference,
  fromMs: number,
  mask: TraceMask,
): string[] {
  const lines = [
    `the first difference is record ${place.toLocaleString('en-US')}:`,
    `  recorded  ${formatRecord(mask.hide(recorded), fromMs)}`,
    `  here      ${formatRecord(mask.hide(rerun), fromMs)}`,
  ];
  if (recorded === undefined || rerun === undefined) return lines;
  return [...lines, ...printField(recorded, rerun, 'recorded', 'here', mask)];
}

/** Describes how two runs with the same code, seed and inputs differ, and which actor caused it. */
function printNondeterminism(
  { first, second, during }: NondeterminismError,
  fromMs: number,
  mask: TraceMask,
): string[] {
  const lines = [
    `${(first ?? second)?.who ?? 'the run'} is not deterministic:`,
    `  the first run   ${formatRunEvent(first, fromMs)}`,
    `  the second run  ${formatRunEvent(second, fromMs)}`,
  ];
  if (first !== undefined && second !== undefined) lines.push(...printField(first, second, 'first', 'second', mask));
  if (during !== undefined) lines.push(`while handling   ${formatRunEvent(during, fromMs)}`);
  return [...lines, 'check it for use of a real clock, unseeded randomness, or an order that depends on the host'];
}

function formatRecord(record: TraceRecord | undefined, fromMs: number): string {
  return record === undefined ? 'nothing more' : formatRecordLine(record, fromMs, false).trimStart();
}

function formatRunEvent(event: RunEvent | undefined, fromMs: number): string {
  if (event === undefined) return 'nothing more';
  const { what, who, name, number, atMs, message } = event;
  const at = `${((atMs - fromMs) / 1000).toFixed(6)}s`;
  if (message !== undefined) return `${at}  ${what}  ${name}  ${messageId(message)} -> ${message.to}`;
  return `${at}  ${what}  ${[name, number].filter((part) => part !== '').join(' ')}  ${who}`;
}
