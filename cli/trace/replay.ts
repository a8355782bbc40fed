/** `troupe trace replay`: gives actors the inputs that a trace recorded, each actor on its own, and compares what they do. */

import { componentsOf } from '../../cluster/components.ts';
import type { ActorOutput } from '../../engine/core/actor-output.ts';
import { matchesSubject } from '../../protocol/subjects.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { ActorReplayer, OutputDifference } from '../../replay/actor/actor-replayer.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { describeRerun, describeVersions } from '../../replay/rerun/other-troupe.ts';
import { headerOf } from '../../replay/rerun/recorded-run.ts';
import { closestAddress, hasWords, withAddonTokens } from '../../replay/walk/addresses.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { defineCommand, flag, option, positional } from '../shared/cli-command.ts';
import { formatColumns } from '../shared/columns.ts';
import { printLine } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLinesUntil } from './damage.ts';
import { printField } from './field-lines.ts';
import { formatRecordLine } from './record-line.ts';
import { type SecretsArgs, secretsArgs, TraceMask } from './secrets.ts';
import { parseSubject } from './selection.ts';
import { parseDurationOption } from './units.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Feeds each actor exactly its recorded inputs (messages, timers, random numbers, disks), and compares its outputs. This works for traces of several hosts, too. Exit code: 0 same, 1 different, incomplete, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace replay run.troupe                               every actor, each in isolation
  troupe trace replay run.troupe --actor 'node.*.kubelet'      all kubelets
  troupe trace replay run.troupe --actor scheduler --continue  all that a code change alters
  troupe trace replay run.troupe --addon my-scheduler.ts       tries your changed add-on
`,
  args: {
    trace: positional('A trace of level messages or full'),
    actor: option('ACTOR', 'Only actors with these words in their address, or of this subject or pod/NAME'),
    continue: flag('Continues after a difference, and lists all differences'),
    until: option('TIME', 'Only up to this time into the trace, such as 90s or 2m'),
    ...secretsArgs,
    ...addonArgs,
  },
  run({ args, rawArgs }) {
    using reader = new TraceReader(args.trace);
    const header = supplyAddons(checkedHeader(reader), rawArgs, () => true);
    componentsOf(header.cluster?.addons);
    return replayActors(reader, header, args);
  },
});

interface ReplayArgs extends SecretsArgs {
  readonly actor?: string | undefined;
  readonly continue?: boolean | undefined;
  readonly until?: string | undefined;
}

/** Thrown to end a replay at its first difference. */
class DifferenceFound extends Error {
  override readonly name = 'DifferenceFound';
}

function replayActors(reader: TraceReader, header: TraceHeader, args: ReplayArgs): number {
  const beginMs = header.epochMs;
  const isWanted = actorSelector(header, ActorNames.of(reader), args.actor && withAddonTokens(header, args.actor));
  if (args.actor !== undefined && ![...reader.index.actors.keys()].some(isWanted))
    throw noActorError(reader, args.actor);
  const untilMs = args.until === undefined ? Number.POSITIVE_INFINITY : parseDurationOption('until', args.until);
  const missing = missingLinesUntil(reader, untilMs);
  const differences: OutputDifference[] = [];
  const traceReplay = new TraceReplay(header, isWanted, {
    onDifference: (difference) => {
      differences.push(difference);
      if (args.continue !== true) throw new DifferenceFound(difference.address);
    },
  });
  printLine(`troupe trace replay  ${reader.path}  ${describeVersions(header)}`);
  try {
    for (const record of reader.records({ toMs: beginMs + untilMs })) traceReplay.handleRecord(record);
    // A trace that was cut off may end in the middle of a step.
    if (reader.isComplete || missing.length === 0) traceReplay.finish();
  } catch (error) {
    if (!(error instanceof DifferenceFound)) throw error;
  }
  const players = [...traceReplay.replayers.values()];
  const mask = new TraceMask(args, [reader.path]);
  for (const difference of differences) for (const line of printDifference(difference, beginMs, mask)) printLine(line);
  for (const line of formatColumns([['KIND', 'ACTORS', 'INPUTS', 'SAME OUTPUTS'], ...replayRows(players)]))
    printLine(line);
  for (const line of missing) printLine(line);
  const { skippedInputs } = traceReplay;
  if (skippedInputs > 0)
    printLine(`${skippedInputs} inputs were not replayed: the state of their actors is unknown at that point`);
  const verdict = verdictOf(differences.length, players, missing.length === 0, args);
  printLine(verdict);
  return verdict === 'SAME' ? 0 : 1;
}

function verdictOf(differences: number, players: readonly ActorReplayer[], isWhole: boolean, args: ReplayArgs): string {
  if (differences > 0)
    return args.continue === true
      ? `DIFFERENT in ${differences} places`
      : 'DIFFERENT   --continue lists all differences';
  if (players.every(({ inputs }) => inputs === 0)) return 'INCOMPLETE   nothing could be replayed';
  return isWhole ? 'SAME' : 'INCOMPLETE   no difference in the available records';
}

/** Returns a filter for addresses: a subject with `*` or `>`, `pod/NAME`, or words of an address such as `node-1.kubelet`. */
function actorSelector(header: TraceHeader, names: ActorNames, actor = '>'): (address: string) => boolean {
  const words = names.withUids(actor);
  if (!/[*>/]/.test(actor)) return (address) => hasWords(address, words);
  const patterns = parseSubject(actor, { header, names });
  return (address) => patterns.some((pattern) => matchesSubject(pattern, address));
}

/** Returns a row for each kind of actor: the number of actors, of inputs, and of outputs that are as recorded. */
function replayRows(players: readonly ActorReplayer[]): string[][] {
  const sums = new Map<string, { actors: number; inputs: number; same: number }>();
  for (const { kind, inputs, equalOutputs } of players) {
    const sum = sums.get(kind) ?? { actors: 0, inputs: 0, same: 0 };
    sums.set(kind, { actors: sum.actors + 1, inputs: sum.inputs + inputs, same: sum.same + equalOutputs });
  }
  const sorted = [...sums].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([kind, { actors, inputs, same }]) => [kind, ...[actors, inputs, same].map(String)]);
}

function checkedHeader(reader: TraceReader): TraceHeader {
  const header = headerOf(reader);
  if (header.level !== 'inputs') return header;
  const { path } = reader;
  throw inputError(path, 'has no messages, only outside inputs', describeRerun(path, header, 'messages'));
}

function noActorError({ path, index }: TraceReader, actor: string): InputError {
  const close = closestAddress([...index.actors.keys()], actor);
  const list = `troupe trace walk ${shellQuote(path)} 'until 10s' actors lists the actors at that time`;
  return inputError(path, `has no actor at "${actor}"`, close === undefined ? list : `did you mean "${close}"?`);
}

function inputError(file: string, what: string, fix: string): InputError {
  return new InputError([{ file, what, fix }]);
}

/** Returns lines that describe one difference. Times count from `fromMs`. */
function printDifference(
  { address, during, recorded, replayed, why }: OutputDifference,
  fromMs: number,
  mask: TraceMask,
): string[] {
  const line = (record: TraceRecord) => formatRecordLine(mask.hide(record), fromMs, false).trimStart();
  const lines = [`${address} behaves differently:`, `  input     ${line(during)}`];
  if (why !== undefined) return [...lines, `  but       ${mask.hideLoose(why)}`];
  const now = replayed && toRecord(replayed, address, during);
  lines.push(`  recorded  ${recorded === undefined ? 'nothing more' : line(recorded)}`);
  lines.push(`  now       ${now === undefined ? 'nothing more' : line(now)}`);
  if (recorded === undefined || now === undefined) return lines;
  return [
    ...lines,
    ...printField(comparableFields(recorded), comparableFields(now), 'recorded', 'now', mask).map(
      (each) => `  ${each}`,
    ),
  ];
}

/** Converts an output of the replayed actor to a trace record. A message has no sequence number there. */
function toRecord(output: ActorOutput, address: string, { atMs, clockMs, host }: TraceRecord): TraceRecord {
  const moment = { atMs, clockMs, host };
  if (output.what !== 'message.sent') return { address, ...moment, ...output } as TraceRecord;
  const { role, type, to, body, request, stream } = output;
  const message = { type, body, from: address, to, seq: 0, causeFrom: '', causeSeq: 0, sentAt: atMs };
  return { what: 'message.sent', ...moment, message: { ...message, request, stream, place: 0, role } };
}

/** Returns the fields of a record that are compared. Times, the host and sequence numbers differ between runs. */
function comparableFields(record: TraceRecord): object {
  if (record.what === 'message.sent') {
    const { to, type, body } = record.message;
    return { type, to, body };
  }
  const { atMs, clockMs, host, ...fields } = record;
  return fields;
}
