/** `troupe trace whatif`: plays a recorded run with one change at a given time, and prints what differs. */

import { rmSync } from 'node:fs';
import { componentsOf } from '../../cluster/components.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { version } from '../../engine/process/version.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import {
  describeVersions,
  explainRerunError,
  isOneOfHosts,
  isOwnTrace,
  recorderOf,
} from '../../replay/rerun/other-troupe.ts';
import { type RecordedRun, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { type Branch, canBranch } from '../../replay/rerun/rerun.ts';
import type { RunChange } from '../../replay/whatif/change.ts';
import { type ChangedPeriod, type ChangedRun, describeMissed, RerunWithChange } from '../../replay/whatif/what-if.ts';
import { StoryError } from '../../story/play/story-error.ts';
import { type RecordedSetUp, type RecordingOptions, RunRecorder } from '../../trace/run-recorder.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { explainError } from '../live/expected-errors.ts';
import { refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, option } from '../shared/cli-command.ts';
import { parseRecordingOptions, recordingArgs, traceArg } from '../shared/recording.ts';
import { printLine, printNote } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLinesUntil } from './damage.ts';
import { beforeLossMs, printComparison } from './diff/print-comparison.ts';
import { type PlayedTrace, playIfDifferent, playSameRun, temporaryTracePath } from './played-trace.ts';
import { secretsArgs } from './secrets.ts';
import { parseDurationOption } from './units.ts';
import { parseWhatIfChange } from './whatif/parse-change.ts';
import { whatIfOfStory } from './whatif/through-story.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Repeats a recorded run up to a given time, makes one change, continues, and shows the difference. Recorded outside inputs arrive at the same times as before. A trace from several hosts is first imported as a story, as by troupe import. For a trace of another version, both sides are run with this one. Exit code: 0 done, 1 the run cannot continue, the trace is incomplete, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace whatif run.troupe --at 60s --fault 'cut: { node: node-2 }' --for 2m
  troupe trace whatif run.troupe --at 60s --set kube-controller-manager.node-monitor-period=20s
  troupe trace whatif run.troupe --at 2m --without-fault
  troupe trace whatif run.troupe --drop-message 'c.master.scheduler.0#1' --record other.troupe
`,
  args: {
    trace: traceArg,
    at: option('TIME', 'When to make the change, such as 92.3s or 2m into the trace'),
    fault: option('STEP', "An action, written as a step of a story: 'crash: { node: node-2 }'"),
    set: option('PATH=VALUE', 'Sets a component flag, as COMPONENT.FLAG=VALUE, and restarts the component'),
    'without-fault': flag('Omits the faults, or else the change, that began at the time of --at'),
    only: option(
      'TEXT',
      'With --without-fault: omits only the faults and changes of that time with these words in their names',
    ),
    'drop-message': option('ID', 'Drops the message with this id from troupe trace cat; needs no --at'),
    for: option('TIME', 'How long the run continues (default: to the end of the trace)'),
    ...recordingArgs,
    json: flag('Prints the difference as one JSON object, as troupe trace diff does'),
    ...secretsArgs,
    ...addonArgs,
  },
  run({ args, rawArgs }) {
    const path = args.trace;
    refuseExtra(args._, 1);
    const recording = recordingFor(args);
    const changedRun = recording ?? { path: temporaryTracePath(), level: 'messages' };
    let played: PlayedTrace | undefined;
    let run: RecordedRun | undefined;
    try {
      run = isMerged(path) ? undefined : readRecordedRun(path);
      if (run === undefined || isOneOfHosts(run)) {
        run = undefined;
        whatIfOfStory(args, rawArgs, changedRun);
        return 0;
      }
      componentsOf(supplyAddons(run.header, rawArgs).cluster.addons);
      played = playIfDifferent(run);
      const isReproduced = played === undefined;
      const more = noteVersion(run, isReproduced);
      if (played !== undefined) run = { ...readRecordedRun(played.reader.path), path };
      const { header } = run;
      const withMessages = (branch?: Branch) => {
        if (header.level === 'inputs') played ??= playSameRun(path, branch);
        return played?.reader.path ?? path;
      };
      const { change, atMs, omitted } = parseWhatIfChange(args, run, withMessages);
      const wantedMs =
        atMs + (args.for === undefined ? Number.POSITIVE_INFINITY : parseDurationOption('for', args.for));
      const begin = (setUp: RecordedSetUp) => new RunRecorder(changedRun, { ...setUp, version: version() });
      // Both runs still have to be played, and their beginning only once.
      const isShared = header.level === 'inputs' && played === undefined && canBranch(run, atMs);
      const branch = isShared ? new RerunWithChange(run, change, atMs, begin) : undefined;
      const { missing, ...span } = comparedPeriod(withMessages(branch), run, atMs, wantedMs);
      const isJson = args.json === true;
      const result = (branch ?? new RerunWithChange(run, change, atMs, begin)).play(span.untilMs);
      printChange(
        omitted === undefined ? result : { ...result, descriptions: [`without ${omitted.join('; ')}`] },
        change,
        atMs,
        isJson,
      );
      const names = [isReproduced ? 'recorded' : 'unchanged', 'what if'] as const;
      printComparison([withMessages(), changedRun.path], {
        names,
        toMs: span.untilMs,
        isJson,
        missing,
        secrets: args,
        more: { ...more, ...(omitted && { omitted }) },
      });
      return missing.length > 0 ? 1 : 0;
    } catch (error) {
      throw explainWhatIfError(error, run);
    } finally {
      played?.remove();
      if (recording === undefined) rmSync(changedRun.path, { force: true });
    }
  },
});

/** Says that this version runs the trace of another. Returns the same as fields of the JSON output. */
function noteVersion({ path, header }: RecordedRun, isReproduced: boolean): object {
  if (isOwnTrace(header)) return {};
  if (isReproduced) printNote(`${path} was ${describeVersions(header)}, which reproduces its run.`);
  printNote('Both sides of the comparison are runs of this version.');
  return { otherVersion: { recordedBy: recorderOf(header), isReproduced } };
}

function isMerged(path: string): boolean {
  const reader = new TraceReader(path);
  reader.close();
  return reader.header?.source === 'hosts';
}

/** Returns where to keep the changed run; undefined without `--record`. @throws UsageError */
function recordingFor(args: Parameters<typeof parseRecordingOptions>[0]): RecordingOptions | undefined {
  const recording = parseRecordingOptions(args);
  if (recording?.level === 'inputs') {
    const fix = `omit it; then: troupe trace rerun ${shellQuote(recording.path)} --record smaller.troupe --level inputs`;
    throw new UsageError('--level inputs records no messages, which the comparison needs', fix);
  }
  return recording;
}

/** @throws InputError if the change had no effect */
function printChange(
  { descriptions, hasTouched, failure, missed }: ChangedRun,
  change: RunChange,
  atMs: number,
  isQuiet: boolean,
): void {
  if (!hasTouched) {
    const what = 'has no effect: messages within one process cannot be lost';
    throw new InputError([{ file: change.option, what }]);
  }
  if (failure !== undefined) printNote(`it ends early: ${failure.message.split('\n')[0]}`);
  if (missed.length > 0) printNote(`warning: the changed run lacks the pods for ${describeMissed(missed)}`);
  if (isQuiet) return;
  printLine(`at ${formatElapsed(atMs)}  ${descriptions.length === 0 ? change.option : descriptions.join('; ')}`);
}

/**
 * Returns the period to compare: up to the end of the recorded run, or shorter with `--for`. Where records are missing
 * before that, it ends there, and `missing` names them.
 *
 * @throws InputError
 */
function comparedPeriod(
  withMessages: string,
  { path }: RecordedRun,
  atMs: number,
  wantedMs: number,
): ChangedPeriod & { readonly missing: readonly string[] } {
  const given = new TraceReader(path);
  const played = new TraceReader(withMessages);
  try {
    const missing = missingLinesUntil(given, wantedMs);
    const lastedMs = Math.min((played.span?.toMs ?? played.beginMs) - played.beginMs, given.wholeForMs - beforeLossMs);
    if (atMs < lastedMs) return { atMs, untilMs: Math.min(lastedMs, wantedMs), missing };
    const what = `${missing.length > 0 ? 'is cut off or damaged before' : 'has ended by'} ${formatElapsed(atMs)}`;
    const fix = lastedMs > 0 ? `choose a time before ${(lastedMs / 1000).toFixed(1)}s` : 'record the run again';
    throw new InputError([{ file: path, what, fix }]);
  } finally {
    given.close();
    played.close();
  }
}

function explainWhatIfError(error: unknown, run: RecordedRun | undefined): unknown {
  if (error instanceof StoryError) return new InputError([{ file: '--fault', what: error.message }]);
  return explainError(
    run !== undefined && error instanceof ReplayDivergedError ? explainRerunError(error, run) : error,
  );
}
