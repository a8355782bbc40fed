/** `troupe trace why`: explains what went wrong in a run, with one object, or with one request. */

import { componentsOf } from '../../cluster/components.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { answerLines } from '../../protocol/reasons/answer-lines.ts';
import { plural } from '../../protocol/text/counts.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { listNames } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { mermaidLines } from '../../replay/export/sequence-diagram.ts';
import { describeVersions, explainRerunError, isOneOfHosts, playsSameRun } from '../../replay/rerun/other-troupe.ts';
import { type RecordedRun, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { WhyAnswer } from '../../replay/why/answers.ts';
import { explainRest, repeatedMessagesMax } from '../../replay/why/explain-run.ts';
import { ReplayedNotes } from '../../replay/why/facts/replayed-notes.ts';
import { type FailedRequests, type FailureGroup, readFailedRequests } from '../../replay/why/failed-requests.ts';
import { type Counterfactual, Prover } from '../../replay/why/proof.ts';
import { describeProof, provedGroupOf, withProof } from '../../replay/why/proof-words.ts';
import { explainSlowRequests } from '../../replay/why/slow-requests.ts';
import { lacksCpuNotes } from '../../trace/cpu-notes.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { badValue, conflictOf, isTurnedOff, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, option, positional } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { printJson, printLine, printNote, terminalOutput } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLines } from './damage.ts';
import { type PlayedTrace, playIfDifferent, playOtherRun, playSameRun } from './played-trace.ts';
import { requestLines } from './why-lines.ts';
import { answerObjects } from './why-objects.ts';

/** The answers that are printed without `--all`. */
const answersMax = 5;

/** The command. */
export const command = defineCommand({
  description:
    'Explains failed and slow requests, and what is stuck: the trigger, the mechanism, and what delayed the recovery. If the trace shows no trigger for failed requests, the run is repeated without each candidate. Exit code: 0 done, 1 the trace is incomplete or has no packets, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace why run.troupe
  troupe trace why run.troupe --prove
  troupe trace why run.troupe pod/web-0 --at 90s       why is it Pending, or why did it restart?
  troupe trace why run.troupe deployment/web           why does its rollout hang?
  troupe trace why run.troupe --slow                   where did the time of requests go?
  troupe trace why run.troupe --request 12             the way of one request, hop by hop
  troupe trace why run.troupe --request 12 --mermaid   the same as a diagram
`,
  args: {
    trace: traceArg,
    object: { ...positional('A pod, workload, Service or node, as [NAMESPACE/]KIND/NAME'), required: false },
    at: option('TIME', 'Explains the object, or all objects, at this time; by default at the end'),
    slow: flag('Says where the time of successful requests went, compared with before'),
    request: option('N', 'Follows the failed request with this number'),
    mermaid: flag('Prints that request as a sequence diagram'),
    prove: flag('Tests every cause by a rerun without it, and tells needed, sufficient and partial causes apart'),
    'no-prove': flag('Only reads the trace, and never repeats the run'),
    all: flag(`Prints all answers, not only the first ${answersMax}`),
    json: flag('Prints one JSON object, with all answers'),
    ...addonArgs,
  },
  run({ args, rawArgs }) {
    refuseExtra(args._, 2);
    const path = args.trace;
    const isOfObjects = args.object !== undefined || args.at !== undefined;
    const [mode, other] = (['slow', 'request', 'prove'] as const).filter((name) => args[name]);
    if (mode && other) throw conflictOf(other, mode);
    if (mode && isOfObjects) throw new UsageError(`--${mode} is about requests`, 'leave out the object and --at');
    if (args.mermaid && args.json) throw conflictOf('mermaid', 'json');
    if (args.mermaid && args.request === undefined)
      throw new UsageError('--mermaid draws one request', 'add --request N');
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
      if (args.request !== undefined) printRequest(reader, failed, args.request, args);
      else if (isOfObjects) printAnswers(...answerObjects(failed.facts, args.object, args.at), args);
      else if (args.slow)
        printAnswers(
          explainSlowRequests(failed.facts, { leastMs: 0 }),
          'No HTTP request has succeeded in this trace.',
          args,
        );
      else {
        const groups = failed.groups();
        const incidents = failed.incidents();
        const shown = args.all || args.json ? incidents : incidents.slice(0, answersMax);
        const largest = shown.map((incident) => provedGroupOf(incident, groups, failed.facts));
        const tested = args.json ? groups : largest;
        const open = isTurnedOff(args, 'prove') ? [] : tested.filter(({ cause }) => cause === undefined);
        const proofs = run ? prove(run, failed, tested, 'all') : findCauses(given, reader, failed, open);
        const proved = incidents.map((incident, i) =>
          withProof(failed.facts, incident, proofs.get(largest[i] as FailureGroup)),
        );
        const rest = explainRest(failed.facts, proved);
        if (args.json)
          printJson(
            JSON.stringify({
              failed: failed.count,
              groups: groups.map((group) => ({ ...group, proof: proofs.get(group) })),
              incidents: proved,
              answers: rest,
            }),
          );
        else {
          printAnswers([...proved, ...rest], undefined, args);
          if (failed.count === 0) printLine('No request has failed in this trace.');
          // The numbers of another run are not those of the recorded requests.
          const first =
            played?.note === undefined || given.header?.level === 'inputs' ? shown[0]?.requests[0] : undefined;
          if (first !== undefined) printLine(`Follow one: troupe trace why ${shellQuote(path)} --request ${first}`);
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
  const found = readFailedRequests(replayed, beginMs);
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

type Proofs = ReadonlyMap<FailureGroup, readonly Counterfactual[]>;

/** Returns the run of a trace; undefined if several hosts had a part in it. */
function singleRunOf({ path, header }: TraceReader): RecordedRun | undefined {
  const run = header === undefined || header.source === 'hosts' ? undefined : readRecordedRun(path);
  return run === undefined || isOneOfHosts(run) ? undefined : run;
}

/** Returns the run that `--prove` repeats. @throws InputError */
function provableRunOf(given: TraceReader): RecordedRun {
  const { path } = given;
  const run = singleRunOf(given);
  if (run === undefined) {
    const fix = `run its story without the cause: troupe trace whatif ${shellQuote(path)} --at TIME --without-fault`;
    throw new InputError([
      { file: path, what: 'is from a cluster of several hosts, whose run cannot be repeated', fix },
    ]);
  }
  componentsOf(run.header.cluster.addons);
  return run;
}

/** Looks for the causes that the trace does not show, if its run can be repeated and is not too long. */
function findCauses(
  given: TraceReader,
  reader: TraceReader,
  failed: FailedRequests,
  groups: readonly FailureGroup[],
): Proofs {
  const [first] = failed.events;
  const open = groups.filter(({ toMs }) => first !== undefined && first.atMs <= toMs);
  if (open.length === 0 || !given.isComplete) return new Map();
  if ((reader.index.kinds.get('message.sent') ?? 0) > repeatedMessagesMax) {
    printNote('This run is long, so it is not repeated to find the other causes; --prove does that.');
    return new Map();
  }
  const run = singleRunOf(given);
  return run !== undefined && playsSameRun(run) ? prove(run, failed, open, 'first') : new Map();
}

function prove(
  run: RecordedRun,
  failed: FailedRequests,
  groups: readonly FailureGroup[],
  wanted: 'first' | 'all',
): Proofs {
  const prover = new Prover(run, failed, groups);
  try {
    return new Map(groups.map((group) => [group, prover.prove(group, wanted)]));
  } catch (error) {
    throw error instanceof ReplayDivergedError ? explainRerunError(error, run) : error;
  }
}

function printAnswers(
  answers: readonly (WhyAnswer & { readonly proof?: readonly Counterfactual[] })[],
  none: string | undefined,
  { json, all }: { readonly json?: boolean | undefined; readonly all?: boolean | undefined },
): void {
  if (json) {
    printJson(JSON.stringify({ answers }));
    return;
  }
  const shown = all ? answers : answers.slice(0, answersMax);
  const { width } = terminalOutput();
  for (const answer of shown)
    for (const line of [...answerLines(answer, width, describeProof(answer.proof ?? [])), '']) printLine(line);
  if (answers.length > shown.length)
    printLine(`--all prints ${plural(answers.length - shown.length, 'more answer', 'more answers')}.`);
  if (answers.length === 0 && none !== undefined) printLine(none);
}
