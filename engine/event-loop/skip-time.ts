/**
 * Skips time in a run, as if all its machines had been suspended together: their wall clocks move on, while their
 * monotonic clocks, timers, connections and messages in flight continue where they were.
 */

import { formatDuration } from '../../protocol/flags.ts';
import type { ActorInstance, AddressLink } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import type { Machine } from '../core/machines.ts';

const reportedFromMs = 10_000;

/** Skips a whole number of ms, between two events. This is a recorded input. */
export function skipTime(core: EngineCore, ms: number): void {
  core.recordInput({ do: 'skip', args: [ms] });
  // A run that cannot keep up skips a moment again and again, which is no event of its cluster.
  if (ms >= reportedFromMs) core.reportFault(`${describeSkippedTime(ms)} were skipped, not simulated`);
  const us = ms * 1000;
  core.postponeAll(us);
  for (const machine of core.machines.values()) machine.sleep(ms);
  const ownMachines = new Set<Machine>();
  for (const slot of core.slots.values()) {
    for (const link of slot.allLinks()) postponeLink(link, us);
    if (slot.instance === undefined) continue;
    postponeActor(slot.instance, us);
    if (slot.machine !== undefined) ownMachines.add(slot.machine);
  }
  for (const { name, clocks } of ownMachines)
    core.recorder?.clocksSet?.(name, { ...clocks, skippedMs: ms }, core.nowMs);
}

/** Describes skipped time to the second, such as `8h0m12s`. */
export function describeSkippedTime(ms: number): string {
  return formatDuration(Math.round(ms / 1000) * 1000);
}

/** Keeps a later message from overtaking those in flight. */
function postponeLink(link: AddressLink, us: number): void {
  link.lastArrivalUs += us;
  for (const stalled of link.stalled?.values() ?? []) {
    stalled.sinceUs += us;
    for (const message of stalled.waiting) message.arrivesUs += us;
  }
}

/** Keeps the requests, streams and connection of an actor from timing out, and its pause from ending early. */
function postponeActor(instance: ActorInstance, us: number): void {
  if (instance.pausedUntilUs > 0) instance.pausedUntilUs += us;
  for (const request of instance.pendingRequests?.values() ?? []) request.deadlineUs += us;
  for (const stream of instance.clientStreams?.values() ?? []) stream.lastReceivedUs += us;
  for (const streams of instance.serverStreams?.values() ?? []) {
    for (const stream of streams.values()) {
      stream.lastSentUs += us;
      stream.lastKeepAliveUs += us;
      stream.lastReceivedUs += us;
      stream.dueUs += us;
    }
  }
  const { connection } = instance;
  if (connection === undefined) return;
  connection.lastReadUs += us;
  connection.lastSignUs += us;
}
