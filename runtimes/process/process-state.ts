/**
 * What the kernel knows of a process. A caller is what waits in a system call while the rest of the process goes on, such
 * as a thread. The runtime numbers them from 1.
 */

import type { BuiltInProcess } from '../../actors/programs/built-in-program.ts';
import type { Socket, Timer } from '../../actors/programs/program.ts';
import { type ApiClientState, initialApiClient } from '../api/api-client.ts';
import { type FileState, initialFiles } from './files/file-state.ts';
import type { Frame } from './network/frames.ts';
import { initialStartUp, type StartUp } from './network/start-up.ts';

/** The sockets between a UDP port and one peer: the one that the peer has opened, and the program's own. */
export interface UdpPeer {
  incoming?: Socket | undefined;
  outgoing?: Socket | undefined;
  /** When the last datagram came on `incoming`, on the monotonic clock. */
  heardMs: number;
}

export interface KernelState {
  /** The container's monotonic time at which the program's is 0, in ms. */
  readonly startedMs: number;
  /** When its next timer is due on its own monotonic clock, in ns, or 0. */
  wakeNs: number;
  timer: Timer | undefined;
  /** The lengths of the timers that it has set, rounded to seconds. */
  timersMs: readonly number[];
  files: FileState;
  /** Whether its locks have changed since it has told its node. */
  hasOtherLocks: boolean;
  /** The callers that have waited in a system call and can go on, and what their calls return. */
  readonly woken: number[];
  readonly results: Map<number, number>;
  /** The frames that wait for its next run. */
  inbox: Frame[];
  readonly sockets: Map<number, Socket>;
  /** The numbers of the connections that it has accepted, by the IDs of their sockets. */
  readonly accepted: Map<string, number>;
  acceptedCount: number;
  /** By the port and the peer's address. */
  udpPeers?: Map<string, UdpPeer>;
  readonly api: ApiClientState;
  readonly startUp: StartUp;
  isHung: boolean;
  hasSignal: boolean;
  hasEnded: boolean;
}

/** What a socket, a look-up, a sync or a timer is for. */
export type KernelNote =
  | {
      readonly stream?: number;
      /** The callers that wait for volumes, and whether the disk has failed them. */
      readonly synced?: readonly number[];
      readonly hasFailed?: boolean;
      /** A caller that waits for a lock, or is held. */
      readonly retrying?: number;
    }
  | undefined;

export type KernelProcess<State extends KernelState = KernelState> = BuiltInProcess<State, KernelNote>;

/** Returns how long a process has run, in ms. */
export function ageOf(process: KernelProcess): number {
  return process.monotonic() - process.state.startedMs;
}

/** Lets a caller go on in the next step. If its call has no result, it is made again. */
export function wake(state: KernelState, caller: number, result?: number): void {
  if (result !== undefined) state.results.set(caller, result);
  state.woken.push(caller);
}

export function initialState(process: KernelProcess): KernelState {
  return {
    startedMs: process.monotonic(),
    wakeNs: 0,
    timer: undefined,
    timersMs: [],
    files: initialFiles(process.input.config.workingDir),
    hasOtherLocks: false,
    woken: [],
    results: new Map(),
    inbox: [],
    sockets: new Map(),
    accepted: new Map(),
    acceptedCount: 0,
    api: initialApiClient(),
    startUp: initialStartUp(),
    isHung: false,
    hasSignal: false,
    hasEnded: false,
  };
}
