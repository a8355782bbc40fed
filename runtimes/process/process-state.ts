/** The state of an unchanged program in its container: what the kernel knows of it, its timer, and what waits for it. */

import type { BuiltInProcess } from '../../actors/programs/built-in-program.ts';
import type { Timer } from '../../actors/programs/program.ts';
import { initialKernel, type KernelState } from '../../kernel/kernel-state.ts';
import { type ApiClientState, initialApiClient } from '../api/api-client.ts';
import type { Frame } from './network/frames.ts';
import { initialStartUp, type StartUp, type StreamEvent } from './network/start-up.ts';

export interface UnchangedState extends KernelState {
  /** The container's monotonic time at which the program's is 0, in ms. */
  readonly startedMs: number;
  /** When its next timer is due on its own monotonic clock, in ns, or 0. */
  wakeNs: number;
  timer: Timer | undefined;
  /** The lengths of the timers that it has set, rounded to seconds. */
  timersMs: readonly number[];
  /** The frames that wait for its next run, and what has happened to its connections since its last one. */
  inbox: Frame[];
  readonly heard: StreamEvent[];
  readonly api: ApiClientState;
  readonly startUp: StartUp;
  /** Whether a timer is set after which it fetches the volumes in which it watches files. */
  pollsVolumes?: boolean;
  isHung: boolean;
  hasSignal: boolean;
  hasEnded: boolean;
}

/** What a look-up, a sync or a timer is for. */
export type KernelNote =
  | {
      readonly stream?: number;
      /** The threads that wait for volumes, and whether the disk has failed them. */
      readonly synced?: readonly number[];
      readonly hasFailed?: boolean;
      /** A thread whose wait is over. */
      readonly thread?: number;
      readonly isPoll?: boolean;
      /** A probe or a hook that has taken too long. */
      readonly command?: number;
    }
  | undefined;

export type KernelProcess<State extends UnchangedState = UnchangedState> = BuiltInProcess<State, KernelNote>;

/** Returns how long a process has run, in ms. */
export function ageOf(process: KernelProcess): number {
  return process.monotonic() - process.state.startedMs;
}

export function initialState(process: KernelProcess): UnchangedState {
  return {
    ...initialKernel(process.input.config.workingDir),
    startedMs: process.monotonic(),
    wakeNs: 0,
    timer: undefined,
    timersMs: [],
    inbox: [],
    heard: [],
    api: initialApiClient(),
    startUp: initialStartUp(),
    isHung: false,
    hasSignal: false,
    hasEnded: false,
  };
}
