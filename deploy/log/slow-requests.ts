/**
 * Logs the requests that the API servers of a live cluster take long for, as kube-apiserver's own trace log does. It looks
 * at the servers at intervals, so that requests do not pay for it.
 */

import type { Engine } from '../../engine/engine.ts';
import { nameActor } from './actor-names.ts';
import type { Log } from './log.ts';

/** Interval between two looks, in ms of real time. */
const lookEveryMs = 500;
/** From this time on a request takes long, in ms of the run's time. */
const slowMs = 1_000;
/** How many requests a line names. */
const namedMax = 3;

/** A request that was seen under way. */
interface SeenRequest {
  readonly about: string;
  readonly firstMs: number;
  lastMs: number;
  /** The stage that it waits at, for people. */
  stage: string;
}

/** Watches the requests of some API servers from now on. Returns a function that ends it. */
export function logSlowRequests(engine: Engine, servers: readonly string[], log: Log): () => void {
  const seen = new Map(servers.map((address) => [address, new Map<object, SeenRequest>()]));
  const look = () => {
    for (const [address, requests] of seen) {
      const ended = updateRequests(engine, address, requests);
      const slow = ended.filter(({ firstMs, lastMs }) => lastMs - firstMs >= slowMs);
      if (slow.length > 0) report(address, slow, log);
    }
  };
  const timer = setInterval(look, lookEveryMs).unref();
  return () => clearInterval(timer);
}

function report(address: string, slow: readonly SeenRequest[], log: Log): void {
  const longest = slow.map((request) => ({ ...request, ms: request.lastMs - request.firstMs }));
  longest.sort((a, b) => b.ms - a.ms);
  const named = longest
    .slice(0, namedMax)
    .map(({ about, ms, stage }) => `${about} (${(ms / 1000).toFixed(1)} s, last ${stage})`);
  const more = slow.length > namedMax ? ` and ${slow.length - namedMax} more` : '';
  const { name, ...actor } = nameActor(address);
  log.write('warn', `${name}: slow for ${named.join(', ')}${more}`, {
    ...actor,
    actor: address,
    requests: slow.length,
    longestMs: Math.round(longest[0]?.ms ?? 0),
  });
}

/** Looks at the requests of a server. Returns those that have ended. */
function updateRequests(engine: Engine, address: string, requests: Map<object, SeenRequest>): SeenRequest[] {
  const { activities = [] } = engine.summarizeActor(address) ?? {};
  const nowMs = engine.now();
  for (const { source, about, stage } of activities) {
    const request = requests.get(source);
    if (request === undefined) requests.set(source, { about, firstMs: nowMs, lastMs: nowMs, stage });
    else Object.assign(request, { lastMs: nowMs, stage });
  }
  const present = new Set(activities.map(({ source }) => source));
  const ended = [...requests].filter(([source]) => !present.has(source));
  for (const [source] of ended) requests.delete(source);
  return ended.map(([, request]) => request);
}
