/** `troupe diff`: compares two traces by cause, and prints where the runs diverge and what differs after that. */

import { TraceError } from '../deploy/trace/trace-error.ts';
import { printComparison } from './diff/print-comparison.ts';
import { UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { printNote } from './shared/terminal.ts';
import { parseDurationOption } from './trace/units.ts';

const exitCodes = { SAME: 0, DIFFERENT: 1, INCOMPLETE: 2 } as const;

/** The command. */
export const command = defineCommand({
  description:
    'Compares two traces by cause: where the runs diverge, and what differs. Exit code, as of diff: 0 same, 1 different, 2 error, or the same only up to where records are missing.',
  examples: `EXAMPLES

  troupe run experiments/guestbook.yaml --record a.troupe
  troupe run experiments/guestbook.yaml --record b.troupe --seed 2
  troupe diff a.troupe b.troupe                 where they part, and what each did otherwise
  troupe diff a.troupe b.troupe --to 2m         only the first two minutes
  troupe diff a.troupe b.troupe --json          everything, as one object
`,
  args: {
    a: { type: 'positional', description: 'A trace of level messages or full', required: false },
    b: { type: 'positional', description: 'The other trace', required: false },
    to: {
      type: 'string',
      description: 'Only up to this time since the beginning, such as 90s or 2m',
      valueHint: 'TIME',
    },
    json: { type: 'boolean', description: 'Prints the whole comparison as one JSON object' },
  },
  run({ args }) {
    const [a, b, extra] = args._;
    if (a === undefined || b === undefined || extra !== undefined) {
      throw new UsageError('troupe diff compares two traces', 'write troupe diff A B');
    }
    const toMs = args.to === undefined ? undefined : parseDurationOption('to', args.to);
    try {
      return exitCodes[printComparison([a, b], { names: ['a', 'b'], toMs, isJson: args.json === true })];
    } catch (error) {
      // Not exit code 1: a script that asks whether two runs differ would take it for "yes".
      if (!(error instanceof TraceError)) throw error;
      printNote(`${error.path}: ${error.what}\n    fix: ${error.fix}`);
      return 2;
    }
  },
});
