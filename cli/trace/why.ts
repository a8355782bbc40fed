/** `troupe trace why`: explains what went wrong in a run, with one object, or with one request. */

import { componentsOf } from '../../cluster/components.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { listNames } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { mermaidLines } from '../../replay/export/sequence-diagram.ts';
import { describeVersions } from '../../replay/rerun/other-troupe.ts';
import { type RecordedRun, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { differencesFromDump } from '../../replay/why/explain/dumped-pods.ts';
import { ReplayedNotes } from '../../replay/why/facts/replayed-notes.ts';
import { type FailedRequests, readFailedRequests } from '../../replay/why/failed-requests.ts';
import { explainSlowRequests } from '../../replay/why/slow-requests.ts';
import type { Symptom } from '../../replay/why/symptoms/symptom.ts';
import { symptomsOfAnswers } from '../../replay/why/symptoms/trace-symptoms.ts';
import { lacksCpuNotes } from '../../trace/cpu-notes.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { badValue, conflictOf, isTurnedOff, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, option, positional } from '../shared/cli-command.ts';
import { prepareHeapForReruns } from '../shared/larger-heap.ts';
import { traceArg } from '../shared/recording.ts';
import { printJson, printLine, printNote } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLines } from './damage.ts';
import { type PlayedTrace, playIfDifferent, playOtherRun, playSameRun } from './played-trace.ts';
import { answerSymptoms, answersMax, type WhyOptions } from './why-answers.ts';
import { requestLines } from './why-lines.ts';
import { type ObjectOptions, stableNameOf, symptomsOfObjects } from './why-objects.ts';
import { describeCopy, reconstruct } from './why-reconstruction.ts';
import { cheapRunOf, singleRunOf } from './why-reruns.ts';
import { printWholeRun } from './why-run.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Explains what went wrong: failed and slow requests, refused writes, failed claims and stuck objects. For programs it quotes their calls, logs and exceptions. It repeats the run without each possible cause, shows what differs, and tries the usual remedies. Exit code: 0 done, 1 the trace is incomplete or has no packets, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace why run.troupe
  troupe trace why run.troupe --prove
  troupe trace why run.troupe pod/web-0 --at 90s       why is it Pending, or why did it restart?
  troupe trace why run.troupe deployment/web           why does its rollout hang?
  troupe trace why run.troupe hpa/web                  why does it not scale?
  troupe trace why run.troupe --slow                   where did the time of requests go?
  troupe trace why run.troupe --request 12             the way of one request, hop by hop
  troupe trace why run.troupe --request 12 --mermaid   the same as a diagram
`,
  args: {
    trace: traceArg,
    object: { ...positional('An object of any kind, as [NAMESPACE/]KIND/NAME'), required: false },
    at: option('TIME', 'Explains the object, or all objects, at this time; by default at the end'),
    slow: flag('Says where the time of successful requests went, compared with before'),
    request: option('N', 'Follows the failed request with this number'),
    mermaid: flag('Prints that request as a sequence diagram'),
    prove: flag('Lifts the budget of reruns: tries all nearby settings, and tells the targets of a step apart'),
    'no-prove': flag('Only reads the trace, and never repeats the run'),
    all: flag(`Prints all answers, not only the first ${answersMax}`),
    json: flag('Prints one JSON object, with all answers'),
    ...addonArgs,
  },
  run({ args, rawArgs }) {
    refuseExtra(args._, 2);
    const path = args.trace;
    const isOfObjects = args.object !== undefined || args.at !== undefined;
    const [mode, other] = (['slow', 'request'] as const).filter((name) => args[name]);
    if (mode && other) throw conflictOf(other, mode);
    if (args.request && args.prove) throw conflictOf('prove', 'request');
    if (mode && isOfObjects) throw new UsageError(`--${mode} is about requests`, 'leave out the object and --at');
    if (args.mermaid && args.json) throw conflictOf('mermaid', 'json');
    if (args.mermaid && args.request === undefined)
      throw new UsageError('--mermaid draws one request', 'add --request N');
    prepareHeapForReruns();
    const given = new TraceReader(path);
    let played: PlayedTrace | undefined;
    try {
      if (given.header !== undefined) supplyAddons(given.header, rawArgs);
      let run = args.prove && !given.header?.leavesOutPackets ? provableRunOf(given) : undefined;
      played = run === undefined ? playOtherRun(given) : playIfDifferent(run);
      if (run !== undefined && played !== undefined) {
        run = { ...readRecordedRun(played.reader.path), path };
        printNote('The requests and proofs below are from that run, not from the recording.');
      }
      if (given.header?.level === 'inputs') played ??= playSameRun(path);
      const reader = played?.reader ?? given;
      const failed = isOfObjects ? readFailedRequests(reader, reader.beginMs) : readFailures(reader);
      failed.facts.hasCpuNotes = reader.header !== undefined && !lacksCpuNotes(reader.header);
      const isRerunUnasked = !args.prove && !isTurnedOff(args, 'prove') && args.request === undefined;
      if (isRerunUnasked) run = cheapRunOf(given, failed);
      for (const line of differencesFromDump(failed.facts)) printNote(line);
      if (args.request !== undefined) printRequest(reader, failed, args.request, args);
      else if (isOfObjects || args.slow) {
        if (args.prove && run === undefined) printReconstructed(failed, args, rawArgs);
        else printAsked(failed, run, askedSymptoms(failed, args), args);
      } else {
        const needsCopy = args.prove && run === undefined;
        const first = printWholeRun(failed, run, needsCopy ? () => reconstruct(path, rawArgs) : undefined, args);
        // The numbers of another run are not those of the recorded requests.
        const isRecorded = played?.note === undefined || given.header?.level === 'inputs';
        if (first !== undefined && isRecorded) {
          printLine(`Follow one: troupe trace why ${shellQuote(path)} --request ${first.request}`);
          printLine(`See it in a browser: troupe trace view ${shellQuote(path)} incident/${first.number}`);
        }
      }
      const missing = missingLines(path, given);
      for (const line of missing) printNote(line);
      return missing.length > 0 ? 1 : 0;
    } finally {
      given.close();
      played?.remove();
    }
  },
});

interface QuestionArgs extends ObjectOptions, WhyOptions {
  readonly trace: string;
  readonly slow?: boolean | undefined;
}

/** Asks the same question about the reconstruction of a trace, since only that can be repeated. */
function printReconstructed(failed: FailedRequests, args: QuestionArgs, rawArgs: readonly string[]): void {
  const [recorded, none] = askedSymptoms(failed, args);
  const copy = recorded.length > 0 ? reconstruct(args.trace, rawArgs) : undefined;
  const object = args.object && stableNameOf(failed.facts, args.object);
  const [symptoms] = copy ? askedSymptoms(copy.failed, { ...args, object }, copy.leadMs) : [[]];
  if (copy !== undefined) printNote(describeCopy(copy, symptoms.length > 0));
  if (copy !== undefined && symptoms.length > 0) printAsked(copy.failed, copy.run, [symptoms, none], args);
  else printAsked(failed, undefined, [recorded, none], args);
}

/** Returns the symptoms that the command line asks about, and what to say if there are none. */
function askedSymptoms(failed: FailedRequests, args: QuestionArgs, leadMs = 0): [Symptom[], string] {
  if (!args.slow) return symptomsOfObjects(failed, args, leadMs);
  const { facts } = failed;
  const answers = explainSlowRequests(facts, { leastMs: 0 });
  return [symptomsOfAnswers(facts, answers, facts.endMs), 'No HTTP request has succeeded in this trace.'];
}

function printAsked(
  failed: FailedRequests,
  run: RecordedRun | undefined,
  [symptoms, none]: [Symptom[], string],
  options: WhyOptions,
): void {
  const answers = answerSymptoms({ failed, symptoms, run }, options);
  if (options.json) printJson(JSON.stringify({ answers }));
  else if (answers.length === 0) printLine(none);
}

/** Reads the failed requests. @throws InputError for a trace without packets */
function readFailures(reader: TraceReader): FailedRequests {
  const { path, header, beginMs } = reader;
  if (header?.leavesOutPackets) {
    const fix = `ask about an object, or turn it into a story with troupe import ${shellQuote(path)}, and record a run of that`;
    throw new InputError([{ file: path, what: 'is from flight recorders, which keep no packets', fix }]);
  }
  const failed = readFailedRequests(reader, beginMs);
  if (
    failed.count > 0 ||
    header === undefined ||
    !/^0\.[0-3]\./.test(header.version) ||
    header.code === currentCode(version()).fingerprint
  )
    return failed;
  const replayed = new ReplayedNotes(reader, header);
  const found = readFailedRequests(replayed, beginMs, outlineOf(reader));
  const names = [...replayed.differing].map(ActorNames.of(reader).withNames);
  if (names.length > 0)
    printNote(
      `${path} was ${describeVersions(header)}. Requests may be missing for the clients that it replays differently: ${listNames(names)}`,
    );
  return found;
}

function printRequest(
  reader: TraceReader,
  failed: FailedRequests,
  text: string,
  { json, mermaid }: { readonly json?: boolean | undefined; readonly mermaid?: boolean | undefined },
): void {
  const request = /^\d+$/.test(text) ? failed.request(Number(text)) : undefined;
  if (request === undefined) {
    const fix = failed.count === 0 ? 'no request has failed in this trace' : `write a number from 1 to ${failed.count}`;
    throw badValue('request', 'the number of a failed request', text, fix);
  }
  if (json) printJson(JSON.stringify(request));
  else if (mermaid) printLine(mermaidLines(request.diagram).join('').trimEnd());
  else for (const line of requestLines(request, ActorNames.of(reader).withNames)) printLine(line);
}

/** Returns the run that `--prove` repeats; undefined if it needs a reconstruction. */
function provableRunOf(given: TraceReader): RecordedRun | undefined {
  const run = singleRunOf(given);
  if (run !== undefined) componentsOf(run.header.cluster.addons);
  return run;
}
