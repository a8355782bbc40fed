/** `troupe down`: stops a cluster that `troupe up` runs, and waits until its process has ended. */

import { setTimeout as pause } from 'node:timers/promises';
import { isRunning } from '../engine/process/running.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { findRun, noRunMessage, runArgs } from './live/find-runs.ts';
import { defineCommand, option } from './shared/cli-command.ts';
import { printLine } from './shared/terminal.ts';
import { parseDurationOption } from './trace/units.ts';

const pollIntervalMs = 50;

/** The command. */
export const command = defineCommand({
  description:
    'Stops a live cluster and waits for it to exit. Exit code: 0 stopped or not running, 1 it did not stop, 2 bad usage.',
  examples: `EXAMPLES

  troupe down              stops the running cluster
  troupe down --port 6443  if several are running, the one on this port
`,
  args: {
    ...runArgs,
    timeout: option('TIME', 'How long to wait (default: 30s)'),
  },
  async run({ args }) {
    const timeoutMs = parseDurationOption('timeout', args.timeout ?? '30s');
    const run = findRun(args, 'troupe down');
    if (run === undefined) {
      printLine(noRunMessage(args));
      return 0;
    }
    process.kill(run.pid, 'SIGTERM');
    for (let waited = 0; isRunning(run); waited += pollIntervalMs) {
      if (waited > timeoutMs) {
        const fix = `force it: kill -9 ${run.pid} (acknowledged writes are kept)`;
        throw new InputError([
          { file: `process ${run.pid}`, what: `has not stopped after ${timeoutMs / 1000} s`, fix },
        ]);
      }
      await pause(pollIntervalMs);
    }
    printLine(
      `stopped${run.server === '' ? '' : ` ${run.server}`}${run.dataDir === undefined ? '' : `; its data is in ${run.dataDir}`}`,
    );
    return 0;
  },
});
