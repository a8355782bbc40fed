/** `troupe cluster traffic`: sends requests to a Service of a live cluster, as its users would, and prints the results. */

import { setTimeout as pause } from 'node:timers/promises';
import {
  ratePerSecondMax,
  type TrafficCommand,
  type TrafficResults,
  type TrafficStarted,
} from '../../deploy/live/live-traffic.ts';
import { trafficMethods } from '../../protocol/messages/traffic.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseRate } from '../../story/value-formats.ts';
import { findRun, noRunMessage } from '../live/find-runs.ts';
import { untilSignal } from '../live/until-signal.ts';
import { askRun, clusterArgs, isOverNats } from '../nats/reach-cluster.ts';
import { badValue } from '../shared/arguments.ts';
import { defineCommand, jsonLines, option, positional } from '../shared/cli-command.ts';
import { printJson, printLine } from '../shared/terminal.ts';
import { parsePositiveDuration } from '../trace/units.ts';
import type { AskTraffic } from './traffic-host.ts';

const ratePattern = /^(?:\d+(?:\.\d*)?|\.\d+)\/[smh]$/;
/** How often results are printed, in ms of real time. */
const reportEveryMs = 5_000;
/** How long the last results are waited for after Ctrl-C, in ms. */
const lastAnswerMs = 2_000;
/** How long the traffic goes on after this command was killed, in ms. */
const leaseMs = 30_000;

/** The command. */
export const command = defineCommand({
  description:
    'Sends requests to a Service of a live cluster, and prints how many succeed. Exit code: 0 done, 1 no cluster is running, or it refused, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster traffic http://shop/ --rate 20/s             until Ctrl-C
  troupe cluster traffic http://shop.prod:8080/cart --for 1m  for a minute
  troupe cluster traffic http://node-1:30080/ --json          through a node port
  troupe cluster traffic http://shop/ --nats URL --host b     from host b of several
`,
  args: {
    url: positional('A Service by its name, or a node with a node port'),
    rate: option('RATE', 'The request rate (default: 10/s)'),
    timeout: option('TIME', 'The timeout of each request (default: 1s)'),
    method: option('METHOD', 'The HTTP method (default: GET)'),
    latency: option('TIME', 'The round-trip time between the clients and the cluster (default: none)'),
    for: option('TIME', 'How long to send, in real time (default: until Ctrl-C)'),
    host: option('NAME', 'The host that sends, in a cluster on NATS (default: one with an API server)'),
    json: jsonLines,
    ...clusterArgs,
  },
  async run({ args }) {
    const { url } = args;
    const rate = args.rate ?? '10/s';
    if (!ratePattern.test(rate)) throw badValue('rate', 'a rate', rate, 'write, for example, 20/s or 300/m');
    if (parseRate(rate) > ratePerSecondMax) {
      const what = 'is more than a live cluster can keep up with';
      throw new InputError([{ file: `--rate ${rate}`, what, fix: `write at most ${ratePerSecondMax}/s` }]);
    }
    const timeoutMs = parsePositiveDuration('timeout', args.timeout);
    const latencyMs = parsePositiveDuration('latency', args.latency);
    const method = trafficMethods.find((one) => one === args.method?.toUpperCase());
    if (args.method !== undefined && method === undefined)
      throw badValue('method', 'an HTTP method', args.method, `use one of ${trafficMethods.join(', ')}`);
    const forMs = parsePositiveDuration('for', args.for) ?? Number.POSITIVE_INFINITY;
    const start = {
      do: 'traffic',
      to: url,
      ratePerSecond: parseRate(rate),
      leaseMs,
      ...(timeoutMs !== undefined && { timeoutMs }),
      ...(method !== undefined && { method }),
      ...(latencyMs !== undefined && { latencyMs }),
    } as const;
    const command = `troupe cluster traffic ${url}`;
    const send = (ask: AskTraffic, signal: AbortSignal) =>
      sendTraffic(ask, start, { forMs, isJson: args.json === true }, signal);
    if (isOverNats(args) || args.host !== undefined) {
      const { withTrafficHost } = await import('./traffic-host.ts');
      return withTrafficHost(args, command, send);
    }
    const run = findRun(args, 'troupe cluster traffic');
    if (run === undefined) {
      printLine(noRunMessage(args));
      return 1;
    }
    // A busy cluster answers late, so this waits as long as it runs.
    const ask: AskTraffic = (request) => askRun(run, command, request, request.do === 'traffic-stop' ? undefined : 0);
    return untilSignal((signal) => send(ask, signal));
  },
});

/** Sends until the time is over or the signal fires, and prints the results. @throws InputError */
async function sendTraffic(
  ask: AskTraffic,
  start: TrafficCommand,
  { forMs, isJson }: { readonly forMs: number; readonly isJson: boolean },
  signal: AbortSignal,
): Promise<void> {
  const tooLate = new Promise<void>((resolve) => {
    signal.addEventListener('abort', () => setTimeout(resolve, lastAnswerMs).unref(), { once: true });
  });
  const started = await Promise.race([ask<TrafficStarted>(start), tooLate]);
  if (started === undefined) return;
  const { name } = started;
  const endMs = performance.now() + forMs;
  while (!signal.aborted && performance.now() < endMs) {
    await pause(Math.min(reportEveryMs, endMs - performance.now()), undefined, { signal }).catch(() => {});
    const results = await Promise.race([ask<TrafficResults>({ do: 'traffic-results', name }), tooLate]);
    if (results === undefined) break;
    if (isJson) printJson(JSON.stringify(results));
    else printLine(describeResults(results));
  }
  await ask({ do: 'traffic-stop', name });
}

function describeResults({ answered, failed, failures, p50Ms, p99Ms, notSimulated }: TrafficResults): string {
  const all = answered + failed;
  if (all === 0) return 'no request has finished yet';
  const share = `${(Math.floor((answered / all) * 1000) / 10).toFixed(1)}% of ${all} answered`;
  const latency = answered === 0 ? '' : `  p50 ${p50Ms.toFixed(1)} ms  p99 ${p99Ms.toFixed(1)} ms`;
  const reasons = Object.entries(failures).map(([kind, count]) => `${count} ${kind}`);
  const caveat = notSimulated === undefined ? '' : ` (${notSimulated})`;
  return `${share}${latency}${reasons.length === 0 ? '' : `  failed: ${reasons.join(', ')}`}${caveat}`;
}
