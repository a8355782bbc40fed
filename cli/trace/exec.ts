/** `troupe trace exec`: reruns a recorded run up to a moment, and runs a command in one of its containers. */

import { fstatSync } from 'node:fs';
import { componentsOf } from '../../cluster/components.ts';
import type { SessionEnd } from '../../protocol/rest/connect/exec-options.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { RecordedMoment } from '../../replay/exec/recorded-moment.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, option, positional } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { printNote } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { formatSeconds, missingLinesUntil } from './damage.ts';
import { chooseContainer } from './exec/chosen-container.ts';
import { runOnTerminal, runToEnd } from './exec/command-session.ts';
import { LogNames } from './logs/log-names.ts';
import { parseMoment } from './selection.ts';
import { parseDurationOption } from './units.ts';

const defaultTimeout = '1m';
/** The exit code of `timeout`. */
const timedOutCode = 124;
/** If the cluster has run on for this long, the command may have seen a later state than its user thinks. */
const noticeableMs = 100;
const example = 'troupe trace exec run.troupe --at 30s db-0 -- ls /data';

/** The command. */
export const command = defineCommand({
  description:
    "Reruns a recorded run up to a moment, checks that it is the same, and runs a command in a container. Meanwhile the programs run on, but the story's traffic and its later steps and faults do not. The trace is not changed. Exit code: that of the command; 124 it did not end in time, 1 it could not be run, 2 bad usage.",
  examples: `EXAMPLES

  troupe trace exec run.troupe --at 30s db-0 -- psql -U postgres -c 'select * from orders'
  troupe trace exec run.troupe --at 30s deploy/api -- cat /secrets/token
  troupe trace exec run.troupe --at 30s db-0 -i -- psql -U postgres < report.sql
  troupe trace exec run.troupe --at 2m redis-0 -c sentinel -i -- sh      a shell on your terminal
`,
  args: {
    trace: traceArg,
    pod: positional('A pod, or a workload that has one pod at that moment: db-0, deploy/api'),
    command: positional('The command and its arguments, after --', { isList: true }),
    at: option('TIME', 'The moment: 90s into the trace, or 2026-01-01T00:01:30Z'),
    container: option('NAME', "The container (default: the pod's first)", { alias: 'c' }),
    stdin: flag('Passes standard input to the command, with a terminal if it is one', { alias: 'i' }),
    timeout: option('TIME', `The virtual time that a command without a terminal may take (default: ${defaultTimeout})`),
    ...addonArgs,
  },
  async run({ args, rawArgs }) {
    const { trace: path, at } = args;
    const dashes = rawArgs.indexOf('--');
    const words = dashes < 0 ? [] : rawArgs.slice(dashes + 1);
    const own = args._.slice(0, args._.length - words.length);
    if (words.length === 0 || own.length < 2)
      throw new UsageError('the pod comes before --, and the command after it', `write ${example}`);
    refuseExtra(own, 2);
    if (at === undefined) throw new UsageError('--at is missing', `write ${example}`);
    const timeoutMs = parseDurationOption('timeout', args.timeout ?? defaultTimeout);
    const recorded = readRecordedRun(path);
    const atMs = momentIn(path, at);
    const run = { ...recorded, header: supplyAddons(recorded.header, rawArgs.slice(0, dashes)) };
    componentsOf(run.header.cluster.addons);
    if (!args.stdin && isInputRedirected()) printNote('the command gets no standard input: add -i to pass it');

    const actors = new ActorNames();
    const names = new LogNames(actors);
    using moment = new RecordedMoment(run, atMs, (record) => {
      actors.addFrom(record);
      names.handleRecord(record);
    });
    const { engine } = moment;
    const container = chooseContainer(moment, names, { path, at, name: args.pod, container: args.container });
    const name = names.nameOf(container.address);
    const request = { engine, container, command: words };
    const isTerminal = args.stdin === true && process.stdin.isTTY;
    if (isTerminal) printNote(`${name} at ${formatSeconds(atMs)}. Time stands still at a prompt; Ctrl-] leaves.`);
    const end = await (isTerminal ? runOnTerminal(request) : runToEnd(request, args.stdin === true, timeoutMs));
    const endMs = engine.now() - engine.epochMs;
    if (endMs - atMs >= noticeableMs)
      printNote(`the programs have run on from ${formatSeconds(atMs)} to ${formatSeconds(endMs)} meanwhile`);
    return isTerminal && end === undefined ? 1 : exitCodeOf(end, name);
  },
});

/** Returns a time in ms since the beginning, if the trace has all records up to it. @throws UsageError, InputError */
function momentIn(path: string, text: string): number {
  using reader = new TraceReader(path);
  const { beginMs } = reader;
  const atMs = parseMoment('at', text, beginMs) - beginMs;
  const endMs = (reader.span?.toMs ?? beginMs) - beginMs;
  const [missing] = missingLinesUntil(reader, atMs);
  if (missing !== undefined) {
    const fix = `choose a time before ${formatSeconds(reader.wholeForMs)}`;
    throw new InputError([{ file: path, what: `does not show the run up to ${text}: ${missing}`, fix }]);
  }
  if (atMs >= 0 && atMs <= endMs + 0.001) return atMs;
  throw new UsageError(
    `--at ${text} is outside the run`,
    `choose a time from 0s to ${formatSeconds(Math.floor(endMs))}`,
  );
}

function isInputRedirected(): boolean {
  const input = fstatSync(0);
  return input.isFIFO() || input.isFile();
}

function exitCodeOf(end: SessionEnd | undefined, container: string): number {
  if (end === undefined) {
    printNote(`the command has not ended in time, or a fault has paused ${container}: raise --timeout to wait longer`);
    return timedOutCode;
  }
  if (end.error !== undefined) printNote(end.error);
  else if (end.exitCode === undefined) printNote(`${container} has ended before the command: choose an earlier time`);
  return end.exitCode ?? 1;
}
