/** Says what has happened differently, or could not be seen, since the cluster of a story is live. */

import { listNames } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { LiveRun, RunOutcome } from '../../outcome.ts';
import type { HostFeed, HostLoss } from './host-feed.ts';
import { describeStalls } from './host-lags.ts';
import type { LiveSite } from './live-site.ts';

type Caveat = LiveRun['caveats'][number];

/** From this lag on, in the cluster's time, a run says that its verdict may be wrong. */
const lagMaxMs = 1_000;
/** The same limit for the mean delay of a message. */
const delayMaxMs = 50;

/** Returns the caveats of a story that has ended. `otherFaults` are those that others have begun meanwhile. */
export function caveatsOf(
  feed: HostFeed,
  site: LiveSite,
  outcome: RunOutcome,
  otherFaults: ReadonlySet<string>,
): Caveat[] {
  const startMs = site.engine.epochMs;
  const caveats: Caveat[] = [...site.caveats].map((text) => ({ name: 'fault', text }));
  const add = (name: string, text: string) => caveats.push({ name, text });
  const hasSeveralHosts = feed.hostCount > 1;
  const slower = feed.speed > 1 ? 'lower the speed with troupe cluster speed' : 'use less busy machines';
  const delayMs = feed.roundTripsMs / feed.exchanges / 2;
  if (otherFaults.size > 0)
    add('other-faults', `others injected faults during the story: ${[...otherFaults].join(', ')}`);
  for (const loss of feed.losses) add('host', describeLoss(loss, startMs));
  if (feed.lagMs >= lagMaxMs) {
    const who = hasSeveralHosts ? 'a host or the runner was' : 'the runner was';
    const seconds = (feed.lagMs / 1000).toFixed(1);
    add('lag', `the verdict may be wrong: ${who} up to ${seconds} s behind the cluster's clock; ${slower}`);
  }
  if (hasSeveralHosts && delayMs >= delayMaxMs) {
    const what = `a message between hosts took about ${Math.round(delayMs)} ms of the cluster's time`;
    add('delay', `the verdict may be wrong: ${what}; ${slower}`);
  }
  const lags = feed.lags.map((lag) => ({ ...lag, atMs: lag.atMs - startMs }));
  for (const text of describeStalls(lags, site.causes.flowsSince(startMs), outcome.verdicts)) add('stall', text);
  if (
    hasSeveralHosts &&
    outcome.traffic.some(({ measured: { failures } }) => failures.timeout || failures['http-error'])
  )
    add('causes', 'the causes of timeouts and server errors are not traced across hosts');
  return caveats;
}

function describeLoss({ host, fromMs, toMs, nodes }: HostLoss, startMs: number): string {
  const period = `from ${formatElapsed(fromMs - startMs)} to ${toMs === undefined ? 'the end' : formatElapsed(toMs - startMs)}`;
  const own = nodes.length > 0 ? `, with ${listNames(nodes)},` : '';
  const effect = "nothing there was seen or acted on, and the story's faults there ended";
  return `host ${host}${own} was lost ${period}, which the story does not describe: ${effect}`;
}
