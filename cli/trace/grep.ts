/** `troupe trace grep`: searches the messages and the log of a trace. */

import { existsSync } from 'node:fs';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { conflictOf, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, positional, under } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { listingArgs, listTrace } from './listing.ts';
import { parseSearch, searchArgs } from './search.ts';
import { selectionArgs } from './selection.ts';

/** The options that make sense only for records. With one of them, the lines of the log are not searched. */
const optionsOfRecords = [
  'type',
  'object',
  'cause',
  'why',
  'all',
  'tree',
  'columns',
  'column',
  'body',
  'follow',
] as const;

/** The command. */
export const command = defineCommand({
  description:
    'Searches the messages of a trace, including their bodies, and the log lines and calls that troupe trace logs prints. Lists the matches as those commands do. Exit code: 0 found, 1 nothing found, or the trace is incomplete, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace grep OOMKilled run.troupe -C 2
  troupe trace grep READONLY run.troupe --logs
  troupe trace grep -i 'evict(ed|ion)' run.troupe --start 5m
  troupe trace grep 'image.*nginx' run.troupe --type object.create --body
`,
  args: {
    pattern: positional('A JavaScript regular expression'),
    trace: traceArg,
    ...searchArgs,
    ...under('search', { logs: flag('Searches only the lines of troupe trace logs') }),
    ...selectionArgs,
    ...listingArgs,
  },
  run({ args, rawArgs }) {
    const { pattern, trace } = args;
    if (!existsSync(trace) && existsSync(pattern)) {
      const fix = `the pattern comes first: troupe trace grep ${shellQuote(trace)} ${shellQuote(pattern)}`;
      throw new UsageError(`there is no file ${trace}`, fix);
    }
    refuseExtra(args._, 2);
    const other = optionsOfRecords.find((name) => args[name] !== undefined && args[name] !== false);
    if (args.logs && other !== undefined) throw conflictOf('logs', other);
    const logs = args.logs ? 'only' : other === undefined && !args.json ? 'also' : undefined;
    return listTrace(trace, { args, rawArgs, search: parseSearch(pattern, args), ...(logs && { logs }) });
  },
});
