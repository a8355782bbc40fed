/** `troupe trace`: summarizes, lists and searches a trace. */

import { existsSync } from 'node:fs';
import { InputError } from '../deploy/input-error.ts';
import { shellQuote } from '../deploy/text/shell-quote.ts';
import { TraceError } from '../deploy/trace/trace-error.ts';
import { TraceReader } from '../deploy/trace/trace-reader.ts';
import { UsageError } from './shared/arguments.ts';
import { type CommandGroup, defineCommand } from './shared/cli-command.ts';
import { listingArgs, listTrace } from './trace/listing.ts';
import { parseSearch, searchArgs } from './trace/search.ts';
import { selectionArgs } from './trace/selection.ts';
import { printTraceSummary } from './trace/summary.ts';

const file = {
  type: 'positional',
  description: 'The file written by --record or troupe record',
  required: false,
} as const;

const lineHelp = `LINES

  A message has one line: when it came, how long it took, its type, its id, who got it, and what it is about. Two things
  in one process take no time. What was lost says why; what has not come by the end stands there as sent.
`;

const info = defineCommand({
  description:
    'Summarizes a trace: its run, duration, messages by type, faults, restarts and inputs from outside. Exit code: 0 done, 1 parts are missing, or it is no trace, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace info run.troupe
  troupe trace info run.troupe --json | jq .faults
`,
  args: { file, json: { type: 'boolean', description: 'Prints JSON' } },
  run: ({ args }) =>
    explainTraceErrors(() => {
      const reader = new TraceReader(fileArgument('info', args._, 0));
      try {
        return printTraceSummary(reader, args.json === true);
      } finally {
        reader.close();
      }
    }),
});

const cat = defineCommand({
  description: 'Lists the messages of a trace. Exit code: 0 done, 1 parts are missing, or it is no trace, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace cat run.troupe --subject node.node-1.>           what all on a node did, said and heard
  troupe trace cat run.troupe --object pod/web -n default       all that is about a pod, from wish to end
  troupe trace cat run.troupe --type 'object.*' --from 2m --to 2m30s
  troupe trace cat run.troupe --cause c.client.admin#12 --tree  all that came of a message
  troupe trace cat run.troupe --why c.node.node-1.kubelet#80    what a message came of
  troupe trace cat run.troupe --columns                         who speaks to whom, as arrows
  troupe trace cat run.troupe --column etcd --column 'one=node.node-1.>'
  troupe trace cat live.troupe --follow                         while troupe up --record live.troupe runs

${lineHelp}`,
  args: { file, ...selectionArgs, ...listingArgs },
  run: ({ args, rawArgs }) =>
    explainTraceErrors(() => listTrace(fileArgument('cat', args._, 0), { args, rawArgs: rawArgs })),
});

const grep = defineCommand({
  description:
    'Searches the messages of a trace with their bodies. Exit code: 0 found, 1 nothing found, or parts are missing, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace grep OOMKilled run.troupe -C 2                   with two lines around each
  troupe trace grep -i 'evict(ed|ion)' run.troupe --from 5m
  troupe trace grep 'image.*nginx' run.troupe --type object.create --body
  troupe trace grep -c NotReady run.troupe

${lineHelp}`,
  args: {
    pattern: { type: 'positional', description: 'A regular expression, as in JavaScript', required: false },
    file,
    ...searchArgs,
    ...selectionArgs,
    ...listingArgs,
  },
  run: ({ args, rawArgs }) =>
    explainTraceErrors(() => {
      const [pattern, path] = args._;
      if (pattern === undefined) throw new UsageError('troupe trace grep needs a pattern', `write ${usages.grep}`);
      if (path !== undefined && !existsSync(path) && existsSync(pattern))
        throw new UsageError(
          `there is no file ${path}`,
          `the pattern comes first: troupe trace grep ${shellQuote(path)} ${shellQuote(pattern)}`,
        );
      return listTrace(fileArgument('grep', args._, 1), { args, rawArgs: rawArgs, search: parseSearch(pattern, args) });
    }),
});

/** The command. */
export const command: CommandGroup = {
  description: 'Summarizes (info), lists (cat) and searches (grep) a trace.',
  examples: `EXAMPLES

  troupe run experiments/guestbook.yaml --record run.troupe     records a run
  troupe trace info run.troupe                                  what is in it: how long, which messages, faults, restarts
  troupe trace cat run.troupe                                   a line for each message
  troupe trace grep NotReady run.troupe                         those that say so, however deep
`,
  parts: { info, cat, grep },
};

const usages = {
  info: 'troupe trace info FILE',
  cat: 'troupe trace cat FILE',
  grep: 'troupe trace grep PATTERN FILE',
} as const;

/** Returns the file among the positional arguments. @throws UsageError if it is missing, or there are more */
function fileArgument(part: keyof typeof usages, positionals: readonly string[], position: number): string {
  const path = positionals[position];
  if (path === undefined) throw new UsageError(`troupe trace ${part} needs a file`, `write ${usages[part]}`);
  const extra = positionals[position + 1];
  if (extra !== undefined) throw new UsageError(`troupe trace ${part} takes no "${extra}"`, `write ${usages[part]}`);
  return path;
}

/** Runs a function, and converts errors of a trace to messages with a fix. @throws InputError */
async function explainTraceErrors(act: () => number | Promise<number>): Promise<number> {
  try {
    return await act();
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    const { path, what, fix } = error;
    throw new InputError([{ file: path, what, fix }]);
  }
}
