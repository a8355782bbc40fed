/** `troupe check`: finds the weakest point of an application, and a fix that was tried. */

import { TrialPool } from '../lab/runs/trial/pool.ts';
import { notJudgedExitCode } from './check/exit-code.ts';
import { checkArgs, parseCheckOptions } from './check/options.ts';
import { ServedReport } from './check/page.ts';
import { refuseInput, runCheck } from './check/session.ts';
import { interruptedExitCode, untilSignal } from './live/until-signal.ts';
import { defineCommand } from './shared/cli-command.ts';
import { describeError } from './shared/describe-error.ts';
import { printNote } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Simulates rollouts, drains and the loss of pods, nodes and zones on your manifests. Reports what fails for how long, and fixes that it has tried. With --base, it finds lost availability, deletions and refused updates. It does not know what your program does with a setting. Exit code: 0 nothing found, 1 findings, 2 bad usage, 3 could not judge or bad input.',
  examples: `EXAMPLES

  troupe check .                              finds what the repository deploys, and its weakest point
  troupe check --context prod                 rehearses the upgrade of a running cluster's nodes
  helmfile template | troupe check -          manifests that another tool has rendered
  troupe check manifests/ --fix               writes the fixes into the files
  troupe check manifests/ --page              shows the report in the browser
  troupe check manifests/ compose.yaml        learns more calls from a Compose file
  troupe check chart/ --values prod.yaml      a Helm chart
  troupe check manifests/ --base origin/main  fails only for what is new or clearly worse
`,
  commonOptions: ['base', 'fix', 'target', 'context', 'all', 'json'],
  args: checkArgs,
  // No file is written then, since the others may not have been checked yet.
  refuseOutput: (error, line) =>
    refuseInput(error, { ...parseCheckOptions(line), report: undefined, junit: undefined, sarif: undefined }),
  run(line) {
    const options = parseCheckOptions(line);
    return untilSignal(async (signal) => {
      // The workers start while the manifests are read.
      const pool = new TrialPool({ parallel: options.jobs, signal });
      let page: ServedReport | undefined;
      try {
        if (options.pagePort !== undefined) page = await ServedReport.open(options.paths, options.pagePort);
        const exitCode = await runCheck(options, { play: (job, seed) => pool.play(job, seed), signal }, page);
        pool.end();
        await page?.serveUntil(signal);
        return exitCode;
      } catch (error) {
        printNote(signal.aborted ? 'The check was interrupted.' : describeError(error));
        // A bug of Troupe must not look like a finding.
        return signal.aborted ? interruptedExitCode : notJudgedExitCode;
      } finally {
        pool.end();
        await page?.close();
      }
    });
  },
});
