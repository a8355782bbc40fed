/** `troupe down`: stops a cluster that `troupe up` runs, and waits until its process has ended. */

import { setTimeout as pause } from 'node:timers/promises';
import { InputError } from '../deploy/input-error.ts';
import { isRunning } from '../deploy/live/run-file.ts';
import { findRun, noRunMessage, runArgs } from './live/find-runs.ts';
import { parseWholeNumber } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { printLine } from './shared/terminal.ts';

const pollIntervalMs = 50;

/** The command. */
export const command = defineCommand({
  description:
    'Stops a live cluster and waits until it has stopped. Exit code: 0 no cluster runs any more, 1 it does not stop.',
  examples: `EXAMPLES

  troupe down                            ends the cluster that runs
  troupe down --port 6443                of several the one with this port
  troupe down --data-dir ~/my-cluster    the one with these data
`,
  args: {
    ...runArgs,
    timeout: { type: 'string', description: 'How many seconds to wait; by default 30', valueHint: 'SECONDS' },
  },
  async run({ args }) {
    const seconds = parseWholeNumber('timeout', args.timeout, 0) ?? 30;
    const run = findRun(args, 'troupe down');
    if (run === undefined) {
      printLine(noRunMessage(args));
      return 0;
    }
    process.kill(run.pid, 'SIGTERM');
    for (let waited = 0; isRunning(run); waited += pollIntervalMs) {
      if (waited > seconds * 1000) {
        const fix = `end it at once: kill -9 ${run.pid} (what was acknowledged stays)`;
        throw new InputError([{ file: `process ${run.pid}`, what: `has not ended after ${seconds} s`, fix }]);
      }
      await pause(pollIntervalMs);
    }
    printLine(
      `ended${run.server === '' ? '' : ` ${run.server}`}${run.dataDir === undefined ? '' : `; its data are in ${run.dataDir}`}`,
    );
    return 0;
  },
});
