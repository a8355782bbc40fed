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
import { Prover } from '../../replay/why/proof.ts';
import { describeProof, provedGroupOf, withProof } from '../../replay/why/proof-words.ts';
import type { ReconstructedProof } from '../../replay/why/reconstructed-proof.ts';
import { explainSlowRequests } from '../../replay/why/slow-requests.ts';
import { lacksCpuNotes } from '../../trace/cpu-notes.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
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
import { describeReconstruction, proveOnStory } from './why-reconstruction.ts';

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
        const proveGroups = (groups: readonly FailureGroup[]): Proofs => {
          if (run !== undefined) return prove(run, failed, groups, 'all');
          if (args.prove) return proveOnStory(path, failed, groups, rawArgs);
          const open = isTurnedOff(args, 'prove') ? [] : groups.filter(({ cause }) => cause === undefined);
          return findCauses(given, reader, failed, open);
        };
        const first = printIncidents(failed, proveGroups, args);
        // The numbers of another run are not those of the recorded requests.
        const isRecorded = played?.note === undefined || given.header?.level === 'inputs';
        if (first !== undefined && isRecorded)
          printLine(`Follow one: troupe trace why ${shellQuote(path)} --request ${first}`);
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

/** Prints the incidents and all else that went wrong. Returns the number of a failed request that people can follow. */
function printIncidents(
  failed: FailedRequests,
  proveGroups: (groups: readonly FailureGroup[]) => Proofs,
  options: PrintOptions,
): number | undefined {
  const { all, json } = options;
  const groups = failed.groups();
  const incidents = failed.incidents();
  const shown = all || json ? incidents : incidents.slice(0, answersMax);
  const largest = shown.map((incident) => provedGroupOf(incident, groups, failed.facts));
  const proofs = proveGroups(json ? groups : largest);
  const proved = incidents.map((incident, i) => {
    const tested = proofs.get(largest[i] as FailureGroup);
    return { ...withProof(failed.facts, incident, tested?.proof), ...reconstructionOf(tested) };
  });
  const answers = explainRest(failed.facts, proved);
  if (json) {
    const withProofs = groups.map((group) => {
      const tested = proofs.get(group);
      return { ...group, proof: tested?.proof, ...reconstructionOf(tested) };
    });
    printJson(JSON.stringify({ failed: failed.count, groups: withProofs, incidents: proved, answers }));
    return undefined;
  }
  printAnswers([...proved, ...answers], undefined, options);
  if (failed.count === 0) printLine('No request has failed in this trace.');
  return shown[0]?.requests[0];
}

const reconstructionOf = (tested: TestedGroup | undefined) =>
  tested?.reconstruction && { reconstruction: tested.reconstruction };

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

/** What reruns have shown about a group. */
type TestedGroup = Partial<ReconstructedProof>;
type Proofs = ReadonlyMap<FailureGroup, TestedGroup>;

interface PrintOptions {
  readonly json?: boolean | undefined;
  readonly all?: boolean | undefined;
}

/** Returns the run of a trace; undefined if several hosts had a part in it. */
function singleRunOf({ path, header }: TraceReader): RecordedRun | undefined {
  const run = header === undefined || header.source === 'hosts' ? undefined : readRecordedRun(path);
  return run === undefined || isOneOfHosts(run) ? undefined : run;
}

/** Returns the run that `--prove` repeats; undefined if it needs a reconstruction. */
function provableRunOf(given: TraceReader): RecordedRun | undefined {
  const run = singleRunOf(given);
  if (run !== undefined) componentsOf(run.header.cluster.addons);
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
    return new Map(groups.map((group) => [group, { proof: prover.prove(group, wanted) }]));
  } catch (error) {
    throw error instanceof ReplayDivergedError ? explainRerunError(error, run) : error;
  }
}

function printAnswers(
  answers: readonly (WhyAnswer & TestedGroup)[],
  none: string | undefined,
  { json, all }: PrintOptions,
): void {
  if (json) {
    printJson(JSON.stringify({ answers }));
    return;
  }
  const shown = all ? answers : answers.slice(0, answersMax);
  const { width } = terminalOutput();
  for (const answer of shown) {
    const { proof = [], reconstruction } = answer;
    const proofLines = [...describeProof(proof), ...(reconstruction ? [describeReconstruction(reconstruction)] : [])];
    for (const line of [...answerLines(answer, width, proofLines), '']) printLine(line);
  }
  if (answers.length > shown.length)
    printLine(`--all prints ${plural(answers.length - shown.length, 'more answer', 'more answers')}.`);
  if (answers.length === 0 && none !== undefined) printLine(none);
}
