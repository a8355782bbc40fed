/** The steps of a process. In each it runs until all of it waits, and no virtual time passes. */

import { watchPauseMs } from '../../kernel/files/volume-watches.ts';
import type { DnsQuery } from '../../kernel/sockets/dns.ts';
import type { DnsResponse } from '../../protocol/messages/dns-records.ts';
import type { Frame } from './network/frames.ts';
import { noteReceived, takeWaitChanges } from './network/start-up.ts';
import { ageOf, type KernelProcess, type UnchangedState } from './process-state.ts';

/** The exit code of a process after SIGKILL. */
export const killedCode = 137;

/** What runs the programs of one language on the kernel. */
export interface Runtime<State extends UnchangedState> {
  /** A program that is idle sleeps for at least this long. */
  readonly sleepMsMin: number;
  /** Gives a process its state, and makes its first `step`. */
  start(process: KernelProcess<State>): void;
  /** Runs a process until it is idle. Sets `wakeNs` or `hasEnded` in its state. */
  run(process: KernelProcess<State>, frames: readonly Frame[]): void;
  /** Takes the answer to a query over TCP, if its host relays those. */
  relayDnsAnswer?(state: State, query: DnsQuery, response: DnsResponse | undefined): void;
}

/** Runs the program, and hands it frames, with those that have waited. */
export function step<State extends UnchangedState>(
  runtime: Runtime<State>,
  process: KernelProcess<State>,
  ...frames: readonly Frame[]
): void {
  const { state } = process;
  state.inbox.push(...frames);
  if (state.hasEnded || state.isHung) return;
  noteReceived(state.startUp, [...state.heard.splice(0), ...state.inbox], ageOf(process));
  runtime.run(process, state.inbox.splice(0));
  for (const change of takeWaitChanges(state.startUp))
    process.actor.report({ type: 'server.awaited', ...change, pod: process.input.pod });
  if (state.hasEnded) return;
  setTimer(process, runtime.sleepMsMin);
  if (!state.pollsVolumes && state.files.volumeWatches.size > 0) pollVolumes(process);
}

/** Fetches the volumes, and sets a timer to do that again, for as long as the program watches files in them. */
export function pollVolumes(process: KernelProcess): void {
  const { state } = process;
  state.pollsVolumes = state.files.volumeWatches.size > 0;
  if (!state.pollsVolumes) return;
  if (process.mayFetchVolumes()) process.fetchVolumes(undefined);
  process.setTimer(watchPauseMs, { isPoll: true });
}

/** Handles the timer. It is only ever moved to an earlier time, so the program's may not be due yet. */
export function handleTimer<State extends UnchangedState>(
  runtime: Runtime<State>,
  process: KernelProcess<State>,
): void {
  const { state } = process;
  state.timer = undefined;
  if (state.inbox.length > 0 || dueMs(state) <= process.monotonic() + 0.002) step(runtime, process);
  else setTimer(process, 0);
}

/** Returns when the program's next timer is due, on the container's clock. Rounding up keeps it from being early. */
function dueMs({ wakeNs, startedMs }: UnchangedState): number {
  return wakeNs === 0 ? Number.POSITIVE_INFINITY : startedMs + Math.ceil(wakeNs / 1000 + 3) / 1000;
}

/** Frames that answer the program at once wait for a timer too. So time passes even if it retries without a pause. */
function setTimer(process: KernelProcess, leastMs: number): void {
  const { state } = process;
  const at = Math.max(process.monotonic() + leastMs, state.inbox.length > 0 ? 0 : dueMs(state));
  if (at >= (state.timer?.at ?? Number.POSITIVE_INFINITY)) return;
  if (state.timer !== undefined) process.clearTimer(state.timer);
  state.timer = process.setTimerAt(at, undefined);
}
