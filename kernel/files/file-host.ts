/** What the calls for files need from their container. */

import type { FileChange } from '../../protocol/files/changes.ts';
import type { NamedLock } from '../../protocol/files/locks.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import type { OmissionHost } from '../calls/errors.ts';
import type { TimeHost } from '../calls/waits.ts';
import type { FileSystem } from './file-system.ts';

/** A lock that a thread wants. With `isTest`, it only asks whether another container is in the way. */
export interface LockRequest {
  readonly lock: NamedLock;
  readonly thread: number;
  readonly isTest?: boolean;
}

export interface FileHost extends OmissionHost, TimeHost {
  readonly config: ContainerConfig;
  /** Tells the volumes of its pod from those of other pods on the node. */
  readonly podKey: string;
  /** Returns how long the process has run, in ms. */
  ageMs(): number;
  random(): number;
  /** Returns the container's files for this step. A write may throw a `LimitError`. */
  fileSystem(): FileSystem;
  /** Sends the changes of a step to the volumes. `endSync` is called for the threads when the syncs among them have ended. */
  sendChanges(changes: readonly FileChange[], syncing: readonly number[]): void;
  /** Fetches what others have written to the volumes, unless that was done a moment ago. */
  refreshVolumes(): void;
  /** Fetches it in any case, and then calls `endSync` for a thread. */
  fetchVolumes(thread: number): void;
  /** Counts a call that has changed a file. If it returns true, a fault has killed the container. */
  countFileCall(call: string, path: string): boolean;
  /** Tells the node which locks the container has. `handleLockReply` gets the answer to a request. */
  setLocks(held: readonly NamedLock[], request?: LockRequest): void;
}
