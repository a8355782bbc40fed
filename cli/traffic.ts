/** `troupe traffic`: sends requests to a Service of a live cluster, as its users would, and prints the results. */

import { setTimeout as pause } from 'node:timers/promises';
import { InputError } from '../deploy/input-error.ts';
import { requestControl } from '../deploy/live/control.ts';
import {
  ratePerSecondMax,
  type TrafficCommand,
  type TrafficResults,
  type TrafficStarted,
} from '../deploy/live/live-traffic.ts';
import { parseRate } from '../lab/story/value-formats.ts';
import { parseDuration } from '../protocol/flags.ts';
import { findRun, noRunMessage, runArgs } from './live/find-runs.ts';
import { untilSignal } from './live/until-signal.ts';
import { UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { printJson, printLine } from './shared/terminal.ts';

const ratePattern = /^(?:\d+(?:\.\d*)?|\.\d+)\/[smh]$/;
/** How often results are printed, in ms of real time. */
const reportEveryMs = 5_000;
/** How long the last results are waited for after Ctrl-C, in ms. */
const lastAnswerMs = 2_000;

/** The command. */
export const command = defineCommand({
  description:
    'Sends requests to a Service of a live cluster. Exit code: 0 ended, 1 no cluster runs, or it refuses, 2 bad usage.',
  examples: `EXAMPLES

  troupe traffic http://shop/ --rate 20/s                        until Ctrl-C, by the Service's name and its cluster IP
  troupe traffic http://shop.prod:8080/cart --rate 5/s --for 1m  for a minute
  troupe traffic http://node-1:30080/ --rate 1/s --json          by a node port; a line of JSON for each report
`,
  args: {
    url: { type: 'positional', description: 'Where to: a Service by its name, or a node with a node port' },
    rate: { type: 'string', description: 'How many requests; by default 10/s', valueHint: 'N/s' },
    timeout: { type: 'string', description: 'How long a request may take; by default 1s', valueHint: 'TIME' },
    for: { type: 'string', description: 'How long to send, in real time; by default until Ctrl-C', valueHint: 'TIME' },
    json: { type: 'boolean', description: 'Prints JSON, one object per line' },
    ...runArgs,
  },
  async run({ args }) {
    const { url } = args;
    if (url === undefined) throw new UsageError('troupe traffic needs a URL', 'write one such as http://shop/');
    const rate = args.rate ?? '10/s';
    if (!ratePattern.test(rate)) throw new UsageError(`--rate ${rate} is no rate`, 'write one such as 20/s or 300/m');
    if (parseRate(rate) > ratePerSecondMax) {
      const what = 'is more than a live cluster can keep up with';
      throw new InputError([{ file: `--rate ${rate}`, what, fix: `write at most ${ratePerSecondMax}/s` }]);
    }
    const timeoutMs = parseTime('timeout', args.timeout);
    const forMs = parseTime('for', args.for) ?? Number.POSITIVE_INFINITY;
    const run = findRun(args, 'troupe traffic');
    if (run === undefined) {
      printLine(noRunMessage(args));
      return 1;
    }
    const ask = <Answer>(command: TrafficCommand) => sendCommand<Answer>(run.control, url, command);
    const start = { do: 'traffic', to: url, ratePerSecond: parseRate(rate) } as const;
    const { name } = await ask<TrafficStarted>({ ...start, ...(timeoutMs !== undefined && { timeoutMs }) });
    const endMs = performance.now() + forMs;
    return untilSignal(async (signal) => {
      const tooLate = new Promise<void>((resolve) => {
        signal.addEventListener('abort', () => setTimeout(resolve, lastAnswerMs).unref(), { once: true });
      });
      while (!signal.aborted && performance.now() < endMs) {
        await pause(Math.min(reportEveryMs, endMs - performance.now()), undefined, { signal }).catch(() => {});
        const results = await Promise.race([ask<TrafficResults>({ do: 'traffic-results', name }), tooLate]);
        if (results === undefined) break;
        if (args.json === true) printJson(JSON.stringify(results));
        else printLine(describeResults(results));
      }
      await ask({ do: 'traffic-stop', name });
    });
  },
});

/** Parses a time in ms. @throws UsageError */
function parseTime(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined || ms <= 0)
    throw new UsageError(`--${option} ${text} is no time`, 'write one such as 500ms or 1m');
  return ms;
}

/** Waits as long as the cluster runs: a busy one answers late. @throws InputError where it refuses, or has ended */
async function sendCommand<Answer>(control: string, url: string, command: TrafficCommand): Promise<Answer> {
  const answer = await requestControl(control, command, command.do === 'traffic-stop' ? undefined : 0);
  const { error } = (answer ?? { error: 'the cluster has ended, or does not answer' }) as { error?: string };
  if (error === undefined) return answer as Answer;
  throw new InputError([{ file: `troupe traffic ${url}`, what: error, fix: 'troupe status shows which clusters run' }]);
}

function describeResults({ answered, failed, failures, p50Ms, p99Ms }: TrafficResults): string {
  const all = answered + failed;
  if (all === 0) return 'no request is over yet';
  const share = `${(Math.floor((answered / all) * 1000) / 10).toFixed(1)}% of ${all} answered`;
  const latency = answered === 0 ? '' : `  p50 ${p50Ms.toFixed(1)} ms  p99 ${p99Ms.toFixed(1)} ms`;
  const reasons = Object.entries(failures).map(([kind, count]) => `${count} ${kind}`);
  return `${share}${latency}${reasons.length === 0 ? '' : `  failed: ${reasons.join(', ')}`}`;
}
