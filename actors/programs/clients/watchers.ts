/**
 * The clients that watch the registers. Each server has one that follows all changes, and resumes after a break. One
 * more replays old events, since a crash or a compaction may have changed those.
 */

import { reportClientEvent } from '../../../protocol/client-events.ts';
import type { CallOutcome } from '../../../protocol/client-history.ts';
import { type ClientsProcess, nextEvent, slowdownOf, type Watches, type WatchingClient } from './state.ts';

/** The share of its answers after which a follower ends its watch, and its longest pause until it resumes. */
const breakShare = 0.02;
const breakMsMax = 5000;
/** The mean pauses before a follower fetches more events, after an error, and between two replays. */
const fetchMs = 150;
const retryMs = 400;
const replayMs = 700;
/** The share of replays that begin at the oldest revision, right at the edge of what was compacted. */
const oldestShare = 0.6;

/** Logs the result of a watcher's call, and sets the time of its next one. */
export function endWatchCall(process: ClientsProcess, watcher: WatchingClient, outcome: CallOutcome): void {
  const watches = process.state.watches as Watches;
  const { events = [], oldest } = outcome;
  reportClientEvent(process.actor, { is: 'completed', ...nextEvent(process, watcher), ...outcome });
  watcher.from = oldest ?? Math.max(watcher.from, ...events.map(({ revision }) => revision + 1));
  watches.oldest = oldest ?? watches.oldest;
  watches.next = Math.max(watches.next, watcher.from);
  const pause = watcher.home === undefined ? pauseReplay : pauseFollower;
  if (oldest !== undefined) watcher.watch++;
  const pauseMs = oldest === undefined ? pause(process, watcher, outcome) : 10;
  process.setTimer(pauseMs * (0.5 + process.random()) * slowdownOf(process.state), watcher.number);
}

/**
 * At its own server, a follower never ends a watch that is silent, since that would hide one that is stuck. It visits another
 * server for only one call, so that its own is always watched.
 */
function pauseFollower(process: ClientsProcess, watcher: WatchingClient, { events = [], error }: CallOutcome): number {
  const home = watcher.home as number;
  if (watcher.server !== home) {
    watcher.watch++;
    watcher.server = home;
    return fetchMs;
  }
  if (error === undefined && (events.length === 0 || process.random() >= breakShare)) return fetchMs;
  watcher.watch++;
  watcher.server = process.random() < 0.5 ? home : anyServer(process);
  return error === undefined ? breakMsMax * process.random() * process.random() : retryMs;
}

/** After a replay without events, maintenance waits for one of the oldest: a compaction would hide what an outage has done to them. */
function pauseReplay(process: ClientsProcess, watcher: WatchingClient, { events = [] }: CallOutcome): number {
  const { state } = process;
  const watches = state.watches as Watches;
  const { oldest, next, isOutage: wasOutage } = watches;
  const nowMs = process.monotonic();
  watches.isOutage = events.length === 0;
  if (watches.isOutage) state.maintenanceDueMs = nowMs + state.settings.timeoutMs + 2 * retryMs;
  else if (wasOutage) state.maintenanceDueMs = nowMs;
  const isOfOldest = watches.isOutage || process.random() < oldestShare;
  watcher.watch++;
  watcher.server = anyServer(process);
  watcher.from = isOfOldest ? oldest : oldest + Math.floor(process.random() * (next - oldest));
  return watches.isOutage ? fetchMs : replayMs;
}

function anyServer(process: ClientsProcess): number {
  return Math.floor(process.random() * process.state.settings.servers.length);
}
