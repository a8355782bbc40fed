/** The container's side of writes to volumes: how it sends them, and its record of unconfirmed writes and pending syncs. */

import type { FileContent } from '../../protocol/files/file-content.ts';
import type { VolumeWrite } from '../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';

/** The accounts of the files that programs have written. */
export interface WriteAccounts<Waiter = unknown> {
  /** The stored bytes of each file, and their sum. */
  readonly sizes: Map<string, number>;
  bytes: number;
  /** The names that were written in each directory, and on the way to those. Some may be gone. */
  names?: Map<string, Set<string>>;
  /** The files that were written whole, and are still to be counted and sent. */
  readonly changed: Set<string>;
  /** The files that the next batch changes, and the number of the last batch to each volume. */
  batched?: Set<string>;
  lastBatches?: Map<string, number>;
  /** The last write of each file to its volume, and when the next may follow. */
  readonly sent: Map<string, { readonly number: number; readonly againAtMs: number }>;
  sendCount: number;
  /** For a user's program: the writes that no volume has confirmed yet, the oldest first, and who waits for them. */
  unconfirmed?: Set<number>;
  syncs?: AwaitedSync<Waiter>[];
  /** The volumes on the node's disk that have whole files of a user's program which no sync has followed. */
  unsynced?: Set<string>;
  /** The volumes of the cloud to which it has written. */
  lossless?: Set<string>;
  /** Up to which write the fetched contents of the volumes have all of them, and when they may be fetched again. */
  listedCount?: number;
  listsAtMs: number;
}

/** Somebody who waits until the writes up to a number are confirmed. */
export interface AwaitedSync<Waiter = unknown> {
  readonly sendCount: number;
  purpose: Waiter;
  /** For a batch: what takes the place of `purpose` if the disk fails. */
  readonly onFailure?: Waiter;
}

export function initialAccounts<Waiter>(): WriteAccounts<Waiter> {
  return { sizes: new Map(), bytes: 0, changed: new Set(), sent: new Map(), sendCount: 0, listsAtMs: 0 };
}

export interface VolumeHost<Waiter = unknown> {
  readonly config: ContainerConfig;
  readonly containerId: string;
  /** Whether a user's program runs. Only that can wait for its writes, and lose them in a power cut. */
  readonly hasProgram: boolean;
  readonly accounts: WriteAccounts<Waiter>;
  /** The files that were written or removed. Those of volumes stay until the fetched contents show them. */
  readonly written: Map<string, FileContent | undefined>;
  monotonic(): number;
  /** Returns a file or its attributes as the container sees them. */
  read(key: string): FileContent | undefined;
  /** Sends a write to the keeper of its volume. With a number, its confirmation is awaited. */
  send(write: VolumeWrite['body'], number?: number): void;
  /** Counts a file against the disk or the memory that has it. */
  countFile(path: string, bytes: number): void;
  /** Names a volume in which a power cut loses nothing. */
  reportLossless(volume: string): void;
}
