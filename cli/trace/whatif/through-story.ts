/** `troupe trace whatif` for the trace of several hosts, or of one of them: it imports the trace, and changes its story. */

import { rmSync } from 'node:fs';
import { version } from '../../../engine/process/version.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { compareCourses } from '../../../replay/incident/agreement.ts';
import type { IncidentFault } from '../../../replay/incident/fault-steps.ts';
import { courseOfPlay, playAndCompare, playImported } from '../../../replay/incident/trace-import.ts';
import { readRecordedRun } from '../../../replay/rerun/recorded-run.ts';
import { runWithChange } from '../../../replay/whatif/what-if.ts';
import { formatMs } from '../../../story/value-formats.ts';
import { type RecordingOptions, RunRecorder } from '../../../trace/run-recorder.ts';
import { UsageError } from '../../shared/arguments.ts';
import { printLine, printNote } from '../../shared/terminal.ts';
import { formatSeconds } from '../damage.ts';
import { printComparison } from '../diff/print-comparison.ts';
import {
  comparisonTable,
  describeCaveats,
  describeFault,
  describeTrouble,
  importTraceFile,
  isInAgreement,
} from '../import.ts';
import { temporaryTracePath } from '../played-trace.ts';
import { parseDurationOption } from '../units.ts';
import { chooseByName, parseChangeAt, parseChangeTime, type WhatIfOptions } from './parse-change.ts';

interface StoryWhatIfOptions extends WhatIfOptions {
  readonly trace: string;
  readonly for?: string | undefined;
  readonly record?: string | undefined;
  readonly json?: boolean | undefined;
}

/** How far `--at` may be from a fault, in ms. Nobody knows the exact time at which a host died. */
const nearMs = 1_000;

/** Answers the question, and records the changed run. @throws UsageError, InputError, TraceError */
export function whatIfOfStory(
  options: StoryWhatIfOptions,
  rawArgs: readonly string[],
  changedRun: RecordingOptions,
): void {
  const { trace } = options;
  if (options['drop-message'] !== undefined) {
    const fix = "lose messages of its type: --at TIME --fault 'lose: { from: NODE, message: TYPE, count: 1 }'";
    throw new UsageError(`--drop-message needs a single run, and ${trace} is from a cluster of several hosts`, fix);
  }
  const wantedMs = parseChangeTime(options);
  const imported = importTraceFile(trace, 'what-if.yaml', rawArgs);
  const { story, incident } = imported;
  const { leadMs } = story;
  if (wantedMs >= incident.endMs) {
    const fix = `choose a time before ${(incident.endMs / 1000).toFixed(1)}s`;
    throw new InputError([{ file: trace, what: `has ended by ${formatElapsed(wantedMs)}`, fix }]);
  }
  const omitted = options['without-fault'] === true ? faultsAt(story.faults, wantedMs, options) : undefined;
  const atMs = Math.max(0, omitted?.[0]?.fromMs ?? wantedMs);
  const untilMs =
    options.for === undefined
      ? incident.endMs
      : Math.min(incident.endMs, atMs + parseDurationOption('for', options.for));
  const path = temporaryTracePath();
  try {
    const { played, comparisons } = playAndCompare(imported, { path, level: 'messages' });
    const { title, troubles } =
      omitted === undefined
        ? changeRun(options, path, { atMs: leadMs + atMs, untilMs: leadMs + untilMs }, changedRun)
        : {
            title: `without ${omitted.map(({ what }) => what).join('; ')}`,
            troubles: describeTrouble(playImported(story.without(omitted), changedRun)),
          };
    const agrees = isInAgreement(imported, comparisons, played);
    const warnings = [
      ...describeCaveats(imported),
      ...(agrees
        ? []
        : ['warning: the story differs from the recording, so the answer may not hold for the real cluster']),
      ...comparisonTable(
        ['RECORDED', 'STORY'],
        comparisons.filter((one) => !one.agrees),
        ['', ''],
      ),
      ...describeTrouble(played),
      ...troubles.map((text) => `what if: ${text}`),
    ];
    printNote(
      `${trace} is from a cluster of several hosts, so this plays its story: troupe import ${shellQuote(trace)}`,
    );
    if (agrees) printNote('the story agrees with the recording');
    for (const line of warnings) printNote(line);
    if (changedRun.path === options.record) printNote(`in ${changedRun.path}, all times are ${formatMs(leadMs)} later`);

    const isJson = options.json === true;
    const effects = compareCourses(
      courseOfPlay(path, imported, untilMs),
      courseOfPlay(changedRun.path, imported, untilMs),
      untilMs,
    );
    if (!isJson) {
      printLine(`at ${formatElapsed(atMs)}  ${title}`);
      for (const line of comparisonTable(['STORY', 'WHAT IF'], effects, ['', ''])) printLine(line);
      printLine('');
    }
    const more = { story: { agrees, warnings, recording: comparisons, effects } };
    printComparison([path, changedRun.path], {
      names: ['story', 'what if'],
      toMs: untilMs,
      leadMs,
      isJson,
      more,
      secrets: options,
    });
  } finally {
    rmSync(path, { force: true });
  }
}

/** Returns the faults that began closest to a time. @throws InputError where none is near */
function faultsAt(faults: readonly IncidentFault[], atMs: number, { at, only }: WhatIfOptions): IncidentFault[] {
  const distanceOf = ({ fromMs }: IncidentFault) => Math.abs(Math.max(0, fromMs) - atMs);
  const least = Math.min(...faults.map(distanceOf));
  const within = (ms: number) => faults.filter((fault) => distanceOf(fault) < ms);
  if (least <= nearMs)
    return only === undefined ? within(least + 1) : chooseByName(within(nearMs + 1), ({ what }) => what, only);
  const nearest = faults.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, 5);
  const fix =
    nearest[0] === undefined
      ? 'the story of this trace has no faults; add one with --fault'
      : [
          `write --at ${formatSeconds(Math.max(0, nearest[0].fromMs))}, or the time of another:`,
          ...faults.filter((one) => nearest.includes(one)).map(describeFault),
        ].join('\n      ');
  throw new InputError([{ file: `--at ${at}`, what: 'no fault begins at that time', fix }]);
}

/** Repeats the recorded run of the story with an action or a setting. */
function changeRun(
  options: WhatIfOptions,
  path: string,
  span: { atMs: number; untilMs: number },
  recording: RecordingOptions,
) {
  const run = readRecordedRun(path);
  const change = parseChangeAt(options, run, span.atMs);
  const { descriptions, failure } = runWithChange(
    run,
    change,
    span,
    (header) => new RunRecorder(recording, { ...header, version: version() }),
  );
  return {
    title: descriptions.length === 0 ? change.option : descriptions.join('; '),
    troubles: failure === undefined ? [] : [`it ends early: ${failure.message.split('\n')[0]}`],
  };
}
