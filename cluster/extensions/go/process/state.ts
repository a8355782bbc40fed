/** What the kernel knows of a Go process. */

import type { BuiltInProcess } from '../../../../actors/programs/built-in-program.ts';
import type { Socket, Timer } from '../../../../actors/programs/program.ts';
import { type ApiClientState, initialApiClient } from '../api/api-client.ts';
import type { ProcessMemory } from '../wasm/process-memory.ts';
import type { Frame } from './frames.ts';

/** A file descriptor. */
export interface OpenFile {
  path: string;
  readonly mayWrite: boolean;
  readonly appends: boolean;
  /** Whether its position is known to be the end, so that a write need not copy the file. */
  isAtEnd: boolean;
  position: number;
  /** The text of a file that is only read: as with a renamed file on Linux, a later update does not show in it. */
  readonly text?: string | undefined;
}

/** The sockets between a UDP port and one peer: the one that the peer has opened, and the program's own. */
export interface UdpPeer {
  incoming?: Socket | undefined;
  outgoing?: Socket | undefined;
  /** When the last datagram came on `incoming`, on the monotonic clock. */
  heardMs: number;
}

export interface GoState {
  memory: ProcessMemory;
  heapBytes: number;
  /** The container's monotonic time at which the program's is 0, in ms. */
  readonly startedMs: number;
  /** The monotonic time that the program has read last, and that of its next timer or 0, in ns. */
  clockNs: number;
  wakeNs: number;
  timer: Timer | undefined;
  files: Map<number, OpenFile>;
  /** The frames that wait for its next run. */
  inbox: Frame[];
  readonly sockets: Map<number, Socket>;
  /** The numbers of the connections that it has accepted, by the IDs of their sockets. */
  readonly accepted: Map<string, number>;
  acceptedCount: number;
  /** By the port and the peer's address. */
  udpPeers?: Map<string, UdpPeer>;
  readonly api: ApiClientState;
  /** What it has sent in a step with an `fsync`, while the disk works. It runs again only after that. */
  unsent?: readonly Frame[] | undefined;
  isHung: boolean;
  hasSignal: boolean;
  hasEnded: boolean;
}

/** The stream that a socket or a look-up belongs to. */
export type GoNote = { readonly stream: number } | undefined;

/** The note of an `fsync`. */
export const syncNote: GoNote = { stream: 0 };

export type GoProcess = BuiltInProcess<GoState, GoNote>;

export function initialState(memory: ProcessMemory, startedMs: number): GoState {
  return {
    memory,
    heapBytes: 0,
    startedMs,
    clockNs: 0,
    wakeNs: 0,
    timer: undefined,
    files: new Map(),
    inbox: [],
    sockets: new Map(),
    accepted: new Map(),
    acceptedCount: 0,
    api: initialApiClient(),
    isHung: false,
    hasSignal: false,
    hasEnded: false,
  };
}
