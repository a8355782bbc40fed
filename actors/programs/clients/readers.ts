/**
 * Each of several servers has a reader: a client that stays with it, and reads for a while after an outage has begun.
 * The other clients then wait for their writes or leave, so none would ask a deposed leader, or a new one at once.
 */

import { noteServer } from './inspections.ts';
import type { Client, ClientsProcess, ClientsState, OpenCall } from './state.ts';

/** For how long the readers read after the last sign of an outage. */
const awakeMs = 8000;
/** The shortest mean pauses after a read that has failed, and after one that has succeeded. */
const retryMs = 100;
const rereadMs = 200;

export function isReader({ settings }: ClientsState, { number }: Client): boolean {
  return number > settings.count;
}

/** Wakes the readers if a kind of call fails at a server at which it has succeeded, and at the next acknowledged write. */
export function noteOutcome(process: ClientsProcess, { server, is, key }: OpenCall, hasFailed: boolean): void {
  const { readers } = process.state;
  const hasStopped = hasFailed && readers.served.delete(`${is} ${server}`);
  const isWritten = !hasFailed && is === 'write';
  if (!hasFailed) readers.served.add(`${is} ${server}`);
  if (hasStopped || !hasFailed) noteServer(process.state, server, hasStopped);
  if (isWritten) readers.key = key;
  if (!hasStopped && !(isWritten && readers.isOutage)) return;
  readers.isOutage = hasStopped;
  readers.wokenMs = process.monotonic();
  for (const number of readers.asleep.splice(0)) process.setTimer(1, number);
  if (isWritten) endPauses(process);
}

/** A deposed leader may answer for only a moment after the first write at the new one, as when its lease lasts too long. */
function endPauses(process: ClientsProcess): void {
  const { pauses } = process.state.readers;
  for (const [number, timer] of pauses) {
    if (timer.at <= process.monotonic() + 1) continue;
    process.clearTimer(timer);
    process.setTimer(1, number);
  }
  pauses.clear();
}

/** Sets the time of a reader's next read, or lets it sleep. */
export function pauseReader(process: ClientsProcess, { number, server }: Client): void {
  const { readers, settings } = process.state;
  const sinceMs = process.monotonic() - readers.wokenMs;
  const isServed = readers.served.has(`read ${settings.servers[server]}`);
  const pauseMs = isServed ? rereadMs + sinceMs / 2 : retryMs + sinceMs / 20;
  if (sinceMs > awakeMs) readers.asleep.push(number);
  else readers.pauses.set(number, process.setTimer(pauseMs * (0.5 + process.random()), number));
}
