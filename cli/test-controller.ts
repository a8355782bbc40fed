/** `troupe test controller`: looks for the bugs of a controller that a crash or a stale cache brings out. */

import { writeBelow } from '../deploy/live/data-error.ts';
import { makeFolder } from '../engine/disk/durable-files.ts';
import { RunPool } from '../lab/controller/processes/run-pool.ts';
import { buildController } from '../lab/controller/virtual/go-controller.ts';
import { loadWorkload } from '../lab/controller/workload.ts';
import { interruptedExitCode, untilSignal } from './live/until-signal.ts';
import { defineCommand } from './shared/cli-command.ts';
import { checkProgram } from './test-controller/check-program.ts';
import { parseTestOptions, testControllerArgs } from './test-controller/options.ts';
import { ControllerTestSession } from './test-controller/session.ts';

/** How much longer a run may take to reach the expected objects than to come to rest. */
const patienceFactor = 5;

/** The command. */
export const command = defineCommand({
  description:
    'Tests a controller with crashes between its writes, stale caches, hidden changes, errors and lost leases, each on a fresh cluster. Exit code: 0 nothing found, 1 something found, no plan passed, or bad input, 2 bad usage, 130 ended by Ctrl-C.',
  examples: `EXAMPLES

  troupe test controller ./manager --crds config/crd --workload resize.yaml
  troupe test controller --virtual ./cmd --manifests config/default --workload resize.yaml
  troupe test controller ./manager --workload resize.yaml --pattern crash -- --leader-elect
  troupe test controller ./manager --workload resize.yaml --plan 'crash:delete statefulsets/web'
  troupe test controller --workload resize.yaml --attach 'docker restart --time 0 manager'

For an example, see docs/reference/controller-tests.md.
`,
  args: testControllerArgs,
  async run({ args, rawArgs }) {
    const options = parseTestOptions(args, rawArgs);
    const { isVirtual, speed, settleMs, ignored } = options;
    let { command } = options;
    if ('program' in command && !isVirtual) checkProgram(command);
    let workload = loadWorkload(options.workload, options.crds, options.expected, options.manifests);
    const { record } = options;
    if (record !== undefined) writeBelow(record, () => makeFolder(record, 0o777));
    if ('program' in command && isVirtual) ({ controller: command, workload } = buildController(command, workload));
    const test = { workload, command, speed, settleMs, patienceMs: settleMs * patienceFactor, ignored };
    const pool = new RunPool(options.isolation);
    let code = interruptedExitCode;
    await untilSignal(async (signal) => {
      signal.addEventListener('abort', () => pool.end());
      try {
        code = await new ControllerTestSession(options, test, pool, signal).run();
      } catch (error) {
        if (!signal.aborted) throw error;
      } finally {
        pool.end();
      }
    });
    return code;
  },
});
