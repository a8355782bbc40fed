/** `troupe trace why`: lists the failed requests of a run by their causes, or follows one of them. */

import { componentsOf } from '../../cluster/components.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { listNames } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { FailedRequests, type FailureGroup } from '../../replay/requests/failed-requests.ts';
import { type Counterfactual, Prover } from '../../replay/requests/proof.ts';
import { ReplayedNotes } from '../../replay/requests/replayed-notes.ts';
import { checkChangeable, describeVersions, explainRerunError, isOneOfHosts } from '../../replay/rerun/other-troupe.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { badValue, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, option } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { printJson, printLine, printNote } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLines } from './damage.ts';
import { type PlayedTrace, playOtherRun, playSameRun } from './played-trace.ts';
import { groupLines, requestLines } from './why/failure-lines.ts';

/** The groups that are printed without `--all`. */
const groupsMax = 5;

/** The command. */
export const command = defineCommand({
  description:
    'Lists the failed requests of a run, grouped by cause: where they ended, why they went there, and the fault or change that led to it. Exit code: 0 done, 1 the trace is incomplete or has no packets, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace why run.troupe
  troupe trace why run.troupe --request 12     the way of one request, hop by hop
  troupe trace why run.troupe --prove
`,
  args: {
    trace: traceArg,
    request: option('N', 'Follows the failed request with this number'),
    prove: flag('Repeats the run without each cause, and finds those that the trace does not show'),
    all: flag(`Prints all groups, not only the ${groupsMax} largest`),
    json: flag('Prints one JSON object, with all groups'),
    ...addonArgs,
  },
  run({ args, rawArgs }) {
    refuseExtra(args._, 1);
    const path = args.trace;
    if (args.prove && args.request !== undefined)
      throw new UsageError('--prove is for groups of requests', 'omit --request');
    const given = new TraceReader(path);
    let played: PlayedTrace | undefined;
    try {
      if (given.header !== undefined) supplyAddons(given.header, rawArgs);
      played = given.header?.level === 'inputs' ? (playOtherRun(given) ?? playSameRun(path)) : undefined;
      if (played?.note !== undefined) printNote(played.note);
      const reader = played?.reader ?? given;
      const failed = readFailures(reader);
      if (args.request !== undefined) printRequest(reader, failed, args.request, args.json === true);
      else {
        const groups = failed.groups();
        const shown = args.all || args.json ? groups : groups.slice(0, groupsMax);
        const proofs = args.prove ? prove(given, failed, shown, rawArgs) : [];
        if (args.json)
          printJson(JSON.stringify({ failed: failed.count, groups: shown.map((group, i) => ({ ...group, proof: proofs[i] })) }));
        else printGroups(given, failed.count, shown, groups.length - shown.length, proofs);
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
    const fix = `turn it into a story with troupe import ${shellQuote(path)}, and record a run of that`;
    throw new InputError([{ file: path, what: 'is from flight recorders, which keep no packets', fix }]);
  }
  const failed = new FailedRequests(reader, beginMs);
  if (
    failed.count > 0 ||
    header === undefined ||
    !/^0\.[0-3]\./.test(header.version) ||
    header.code === currentCode(version()).fingerprint
  )
    return failed;
  const replayed = new ReplayedNotes(reader, header);
  const found = new FailedRequests(replayed, beginMs);
  const names = [...replayed.differing].map(ActorNames.of(reader).withNames);
  if (names.length > 0)
    printNote(
      `${path} was ${describeVersions(header)}. Requests may be missing for the clients that it replays differently: ${listNames(names)}`,
    );
  return found;
}

function printRequest(reader: TraceReader, failed: FailedRequests, text: string, isJson: boolean): void {
  const request = /^\d+$/.test(text) ? failed.request(Number(text)) : undefined;
  if (request === undefined) {
    const fix = failed.count === 0 ? 'no request has failed in this trace' : `write a number from 1 to ${failed.count}`;
    throw badValue('request', 'the number of a failed request', text, fix);
  }
  if (isJson) printJson(JSON.stringify(request));
  else for (const line of requestLines(request, ActorNames.of(reader).withNames)) printLine(line);
}

/** @throws InputError */
function prove(
  { path, header }: TraceReader,
  failed: FailedRequests,
  groups: readonly FailureGroup[],
  rawArgs: readonly string[],
): Counterfactual[][] {
  const run = header?.source === 'hosts' ? undefined : readRecordedRun(path);
  if (run === undefined || isOneOfHosts(run)) {
    const fix = `play its story without the cause: troupe trace whatif ${shellQuote(path)} --at TIME --without-fault`;
    throw new InputError([
      { file: path, what: 'is from a cluster of several hosts, whose run cannot be repeated', fix },
    ]);
  }
  componentsOf(supplyAddons(run.header, rawArgs).cluster.addons);
  checkChangeable(run);
  const prover = new Prover(run, failed);
  try {
    return groups.map((group) => prover.prove(group));
  } catch (error) {
    throw error instanceof ReplayDivergedError ? explainRerunError(error, run) : error;
  }
}

function printGroups(
  { path }: TraceReader,
  count: number,
  groups: readonly FailureGroup[],
  more: number,
  proofs: readonly Counterfactual[][],
): void {
  if (count === 0) {
    printLine('No request has failed in this trace.');
    return;
  }
  for (const [i, group] of groups.entries()) for (const line of [...groupLines(group, proofs[i]), '']) printLine(line);
  const rest = count - groups.reduce((sum, { requests }) => sum + requests.length, 0);
  if (more > 0)
    printLine(`${rest} more requests have failed in ${more} other ${more === 1 ? 'way' : 'ways'}; --all lists them.`);
  printLine(`Follow one: troupe trace why ${shellQuote(path)} --request ${groups[0]?.requests[0]}`);
  if (proofs.length === 0) printLine(`Test the causes: troupe trace why ${shellQuote(path)} --prove`);
}
