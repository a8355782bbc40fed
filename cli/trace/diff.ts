/** `troupe trace diff`: compares two traces by cause, and prints where the runs diverge and what differs after that. */

import { TraceError } from '../../trace/format/trace-error.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, flag, option, positional } from '../shared/cli-command.ts';
import { printNote } from '../shared/terminal.ts';
import { printComparison } from './diff/print-comparison.ts';
import { secretsArgs } from './secrets.ts';
import { parseDurationOption } from './units.ts';

const exitCodes = { SAME: 0, DIFFERENT: 1, INCOMPLETE: 2 } as const;

/** The command. */
export const command = defineCommand({
  description:
    'Compares two traces by cause: where the runs diverge, and what differs. Exit code, as for diff: 0 same, 1 different, 2 error, or the same only up to where records are missing.',
  examples: `EXAMPLES

  troupe run guestbook --record a.troupe
  troupe run guestbook --record b.troupe --seed 2
  troupe trace diff a.troupe b.troupe --until 2m  compares the first two minutes
`,
  args: {
    a: positional('A trace of level messages or full'),
    b: positional('The other trace'),
    until: option('TIME', 'Only up to this time into the trace, such as 90s or 2m'),
    ...secretsArgs,
    json: flag('Prints the whole comparison as one JSON object'),
  },
  run({ args }) {
    const { a, b } = args;
    refuseExtra(args._, 2);
    const toMs = args.until === undefined ? undefined : parseDurationOption('until', args.until);
    try {
      return exitCodes[printComparison([a, b], { names: ['a', 'b'], toMs, isJson: args.json === true, secrets: args })];
    } catch (error) {
      // Not exit code 1: a script that asks whether two runs differ would take it for "yes".
      if (!(error instanceof TraceError)) throw error;
      printNote(`${error.path}: ${error.what}\n    fix: ${error.fix}`);
      return 2;
    }
  },
});
