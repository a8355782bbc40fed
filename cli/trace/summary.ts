/** `troupe trace info`: summarizes a trace. */

import type { EngineInput, RecordedInput } from '../../engine/core/engine-input.ts';
import { fastForwardLogs } from '../../protocol/fast-forward.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import type { HostStarted, RecordsLost } from '../../protocol/trace/records.ts';
import { describeChanges } from '../../replay/rerun/describe-changes.ts';
import { recorderOf } from '../../replay/rerun/other-troupe.ts';
import { describeModule } from '../../runtimes/modules/addon-module.ts';
import { optionOf } from '../../story/variant-choice.ts';
import type { BlockDamage } from '../../trace/block-scan.ts';
import { leftOutSummary } from '../../trace/left-out.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { FaultSpan } from '../../trace/recorded-fault.ts';
import { lifecycleKinds, type RestartCount, RestartCounter } from '../../trace/restarts.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, flag } from '../shared/cli-command.ts';
import { formatColumns } from '../shared/columns.ts';
import { traceArg } from '../shared/recording.ts';
import { printJson, printLine } from '../shared/terminal.ts';
import { formatSeconds, missingLines } from './damage.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Summarizes a trace: its run, duration, messages by type, faults, restarts and outside inputs. Exit code: 0 done, 1 the trace is incomplete or unreadable, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace info run.troupe --json | jq .faults
`,
  args: { trace: traceArg, json: flag('Prints JSON') },
  run({ args }) {
    refuseExtra(args._, 1);
    using reader = new TraceReader(args.trace);
    return printTraceSummary(reader, args.json === true);
  },
});

/** The most rows of a table. */
const rowsMax = 20;

/** The part of the summary that is found only by reading records. */
interface TraceFindings {
  readonly faults: readonly FaultSpan[];
  /** Set where a fault may have ended with its process, which the trace does not show. */
  readonly lacksFaultEnds?: true;
  readonly restarts: readonly RestartCount[];
  /** The number of inputs of each kind, the most frequent first. */
  readonly inputs: ReadonlyMap<string, number>;
  /** When messages that only repeat were left out; absent without the setting `fastForward`. */
  readonly fastForwarded?: readonly LeftOutSpan[];
  readonly hosts: readonly HostStarted[];
  readonly gaps: readonly RecordsLost[];
  /** The blocks that cannot be read. */
  readonly damage: readonly BlockDamage[];
}

/** A time of fast-forwarding, and what ended it. */
interface LeftOutSpan {
  readonly fromMs: number;
  toMs?: number;
  why?: string;
}

/** Prints the summary of a trace. Returns the exit code: 1 if a part of the trace is missing. */
function printTraceSummary(reader: TraceReader, isJson: boolean): number {
  const found = readFindings(reader);
  const missing = missingLines(reader.path, reader);
  if (isJson) printJson(asJson(summaryJson(reader, found)));
  else for (const line of [...summaryLines(reader, found), ...missing]) printLine(line);
  return missing.length > 0 ? 1 : 0;
}

/** Reads the few records that are about the run as a whole; the index says which blocks have some of them. */
function readFindings(reader: TraceReader): TraceFindings {
  const { faults, awaitsActors } = outlineOf(reader);
  const restarts = new RestartCounter();
  const inputs = new Map<string, number>();
  const hosts: HostStarted[] = [];
  for (const record of reader.records({ kinds: ['input.entered', ...lifecycleKinds, 'host.begun'] })) {
    restarts.handleRecord(record);
    if (record.what === 'host.begun') hosts.push(record);
    else if (record.what === 'input.entered') {
      const name = inputName((record.input as RecordedInput).deed);
      inputs.set(name, (inputs.get(name) ?? 0) + 1);
    }
  }
  return {
    faults,
    ...(reader.header?.level === 'inputs' && awaitsActors && { lacksFaultEnds: true }),
    restarts: restarts.all,
    inputs: new Map([...inputs].sort(([, many], [, more]) => more - many)),
    ...(reader.header?.cluster?.fastForward && { fastForwarded: readLeftOutSpans(reader) }),
    hosts,
    gaps: reader.gaps,
    damage: reader.verify(),
  };
}

function readLeftOutSpans(reader: TraceReader): LeftOutSpan[] {
  const spans: LeftOutSpan[] = [];
  for (const record of reader.records({ kinds: ['line.logged'] })) {
    if (record.what !== 'line.logged') continue;
    const { message, atMs, fields } = record;
    if (message === fastForwardLogs.began) spans.push({ fromMs: atMs });
    else if (message === fastForwardLogs.ended) Object.assign(spans.at(-1) ?? {}, { toMs: atMs, why: fields?.why });
  }
  return spans;
}

/** Returns the name of an input: `crash`, `ask object.create`. */
function inputName(input: EngineInput): string {
  const verb = 'do' in input ? input.do : input.say;
  const hasType = !('do' in input) || input.do === 'inject';
  const type = hasType ? input.args[1] : undefined;
  return typeof type === 'string' ? `${verb} ${type}` : verb;
}

function summaryJson({ header, index, span, isComplete }: TraceReader, found: TraceFindings): object {
  const { cluster, disks, story, ...headerFields } = header ?? { cluster: undefined, disks: undefined };
  const { inputs, hosts, ...rest } = found;
  return {
    ...headerFields,
    cluster: cluster?.name,
    ...(cluster?.addons && {
      addons: cluster.addons.map(({ file, hash, names, linux }) => ({
        file,
        hash,
        names,
        ...(linux && { digest: linux.digest, layers: linux.layers }),
      })),
    }),
    ...(story !== undefined && { story: { file: story.file, set: story.set } }),
    isWhole: isComplete && found.gaps.length === 0 && found.damage.length === 0,
    ...span,
    records: Object.fromEntries(index.kinds),
    messages: Object.fromEntries(index.types),
    inputs: Object.fromEntries(inputs),
    actors: index.actors.size,
    blocks: index.blocks.length,
    hosts: hosts.map(({ host, about: { actors, ...about } }) => ({ host, ...about, actors: actors.length })),
    ...rest,
  };
}

/** Inputs whose recorded names say nothing to a reader. */
const shownInputs: Readonly<Record<string, string>> = { puppet: 'external actor', tellFault: 'fault report' };

function summaryLines(reader: TraceReader, found: TraceFindings): string[] {
  const { index, beginMs } = reader;
  const { faults, restarts, inputs, hosts, fastForwarded = [] } = found;
  const atSecond = (ms: number) => formatSeconds(ms - beginMs);
  const faultRow = ({ what, fromMs, toMs }: FaultSpan) => [
    atSecond(fromMs),
    toMs === undefined ? 'no end' : toMs === fromMs ? '' : atSecond(toMs),
    what,
  ];
  const leftOutRow = ({ fromMs, toMs, why = '' }: LeftOutSpan) => [
    atSecond(fromMs),
    toMs === undefined ? 'no end' : atSecond(toMs),
    why,
  ];
  const tables = [
    formatSection(['FAULT FROM', 'TO', 'WHAT'], faults.map(faultRow)),
    found.lacksFaultEnds
      ? ['A fault of a process also ends with that process, which a trace of inputs does not show.']
      : [],
    formatSection(['FAST-FORWARD FROM', 'TO', 'ENDED BECAUSE'], fastForwarded.map(leftOutRow)),
    formatSection(['RESTARTED', 'KIND', 'RESTARTS', 'CRASHES', 'POD'], restarts.map(restartRow)),
    formatSection(['HOST', 'VERSION', 'LEVEL', 'ACTORS', 'SEED'], hosts.map(hostRow)),
    formatSection(
      ['FROM OUTSIDE', 'COUNT'],
      [...inputs].map(([name, count]) => countRow([shownInputs[name] ?? name, count])),
    ),
    formatSection(['MESSAGES', 'COUNT'], [...index.types].map(countRow)),
    formatSection(['RECORDS', 'COUNT'], [...index.kinds].map(countRow)),
  ];
  return [...headLines(reader), ...tables.flat()];
}

function headLines({ path, header, index, span }: TraceReader): string[] {
  const rows: [string, string][] = [['file', path]];
  if (header !== undefined) {
    const { level, source, seed, cluster, story, part } = header;
    if (story !== undefined) rows.push(['story', [story.file, ...story.set.map((one) => optionOf(one))].join('  ')]);
    const changes = describeChanges(header);
    if (changes !== undefined) rows.push(['what if', changes]);
    rows.push(
      ['what', source === 'hosts' ? 'what several hosts recorded, merged' : `one run${part ? ' of one host' : ''}`],
      ['level', header.leavesOutPackets ? `${level}, ${leftOutSummary}` : level],
      ['Troupe', recorderOf(header)],
      ['seed', String(seed)],
    );
    if (cluster !== undefined) rows.push(['cluster', cluster.name]);
    if (cluster?.fastForward) rows.push(['left out', 'probes and heartbeats that only repeat (fastForward)']);
    for (const module of cluster?.addons ?? [])
      rows.push(['add-on', `${module.names.join(', ')} in ${describeModule(module)}`]);
  }
  if (span !== undefined) {
    rows.push(['from', new Date(span.fromMs).toISOString()], ['to', new Date(span.toMs).toISOString()]);
    rows.push(['lasts', `${((span.toMs - span.fromMs) / 1000).toFixed(3)} s`]);
  }
  const messages = [...index.types.values()].reduce((sum, count) => sum + count, 0);
  rows.push(['actors', String(index.actors.size)], ['messages', String(messages)]);
  return rows.map(([name, value]) => `${name.padEnd(10)}${value}`);
}

/** Formats a table after an empty line; returns nothing if it has no rows. */
function formatSection(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  if (rows.length === 0) return [];
  const more = rows.length > rowsMax ? [[`and ${rows.length - rowsMax} more`]] : [];
  return ['', ...formatColumns([head, ...rows.slice(0, rowsMax), ...more])];
}

function countRow([name, count]: readonly [string, number]): string[] {
  return [name, String(count)];
}

function restartRow({ address, kind, restarts, crashes, pod = '' }: RestartCount): string[] {
  return [address, kind, String(restarts), String(crashes), pod];
}

function hostRow({ host, about: { version, level, actors, seed } }: HostStarted): string[] {
  return [host, version, level, String(actors.length), String(seed)];
}
