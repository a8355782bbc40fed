/** `troupe trace info`: summarizes a trace. */

import { TraceReader } from '../../deploy/trace/trace-reader.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, flag } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { printTraceSummary } from './summary.ts';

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
    const reader = new TraceReader(args.trace);
    try {
      return printTraceSummary(reader, args.json === true);
    } finally {
      reader.close();
    }
  },
});
