/** `troupe trace grep`: searches the messages of a trace. */

import { existsSync } from 'node:fs';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, positional } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { listingArgs, listTrace } from './listing.ts';
import { parseSearch, searchArgs } from './search.ts';
import { selectionArgs } from './selection.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Searches the messages of a trace, including their bodies, and lists the matches as troupe trace cat does. Exit code: 0 found, 1 nothing found, or the trace is incomplete, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace grep OOMKilled run.troupe -C 2
  troupe trace grep -i 'evict(ed|ion)' run.troupe --start 5m
  troupe trace grep 'image.*nginx' run.troupe --type object.create --body
`,
  args: {
    pattern: positional('A JavaScript regular expression'),
    trace: traceArg,
    ...searchArgs,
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
    return listTrace(trace, { args, rawArgs, search: parseSearch(pattern, args) });
  },
});
