/** `troupe trace logs`: prints the logs of all containers in one order, with the calls and faults between them. */

import { escapeJsonControls } from '../../protocol/text/control-characters.ts';
import type { LogItem } from '../../replay/log/trace-log.ts';
import { leftOutSummary } from '../../trace/left-out.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { isTurnedOff } from '../shared/arguments.ts';
import { defineCommand, flag, jsonLines, positional } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { printNote } from '../shared/terminal.ts';
import { missingLines } from './damage.ts';
import { ListingOutput } from './listing-output.ts';
import { addressesOf, NamedLog, styledAs } from './logs/named-log.ts';
import { formatRecordTime } from './record-line.ts';
import { secretsArgs } from './secrets.ts';
import { parseMoment, selectionArgs } from './selection.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Prints the logs of all containers in one order, with their calls, connections and exits, and the faults and steps between them. A call over HTTP, PostgreSQL, Redis or NATS is one line with its answer. Exit code: 0 done, 1 the trace is incomplete or unreadable, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace logs run.troupe                            everything
  troupe trace logs run.troupe api db-0                   a workload and a pod, with their calls
  troupe trace logs run.troupe --start 20s --until 21s
  troupe trace logs run.troupe deploy/api --no-calls      only what it has logged
`,
  args: {
    trace: traceArg,
    name: {
      ...positional('Only this pod, workload, Service or traffic: api, deploy/api, db-0', { isList: true }),
      required: false,
    },
    start: selectionArgs.start,
    until: selectionArgs.until,
    'no-calls': flag('Leaves out calls and connections'),
    uncut: flag('Prints long values whole'),
    ...secretsArgs,
    json: jsonLines,
  },
  async run({ args }) {
    using reader = new TraceReader(args.trace);
    const { beginMs } = reader;
    const fromMs = args.start === undefined ? -Infinity : parseMoment('start', args.start, beginMs) - beginMs;
    const toMs = args.until === undefined ? Infinity : parseMoment('until', args.until, beginMs) - beginMs;
    const showsCalls = !isTurnedOff(args, 'calls');
    const log = new NamedLog(reader, { showsSecrets: args['show-secrets'] === true, isUncut: args.uncut === true });
    const chosen = new Set(args._.slice(1).flatMap((name) => log.names.select(name)));
    const isChosen = (address: string) => chosen.size === 0 || chosen.has(address);
    const items = log.items.filter(
      (item) =>
        item.atMs >= fromMs && item.atMs <= toMs && (showsCalls || !('flow' in item)) && isAbout(item, isChosen),
    );
    await printItems(log, items, args.json === true);
    const missing = missingLines(args.trace, reader);
    if (items.length === 0) printNote('nothing was logged in this part of the trace');
    for (const line of [...log.notes(isChosen), ...missing]) printNote(line);
    if (reader.header?.leavesOutPackets) printNote(`this trace is ${leftOutSummary}`);
    return missing.length > 0 ? 1 : 0;
  },
});

/** Faults and steps are about everybody. An attempt that has reached no container is about the address that it has dialled. */
function isAbout(item: LogItem, isChosen: (address: string) => boolean): boolean {
  const addresses = addressesOf(item);
  const isDialled = 'flow' in item && item.server === undefined && isChosen(item.ip);
  return addresses.length === 0 || addresses.some(isChosen) || isDialled;
}

async function printItems(log: NamedLog, items: readonly LogItem[], isJson: boolean): Promise<void> {
  const paper = new ListingOutput({ isUncut: true });
  for (const item of items) {
    if (isJson) paper.print([escapeJsonControls(log.jsonOf(item))]);
    else paper.print([['dim', `${formatRecordTime({ clockMs: item.atMs }, 0)}  `], styledAs(item, log.textOf(item))]);
    await paper.flushIfFull();
  }
  await paper.flush();
}
