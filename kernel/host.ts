/** What the kernel needs from its container. The kernel itself has no clock, no randomness and no I/O. */

import type { FileHost } from './files/file-host.ts';
import type { ProcessUser } from './files/users.ts';
import type { NetworkHost } from './sockets/network-host.ts';

export interface Host extends FileHost, NetworkHost {
  readonly hostname: string;
  readonly user: ProcessUser;
  /** The path of the program that runs, if the file system has no link to it in `/proc`. */
  readonly executable: string | undefined;
  /** The release of Linux that the node claims to run, and its memory. */
  readonly kernelRelease: string;
  readonly memoryBytes: number;
  /** Returns the time of the node's wall clock, in ms since the Unix epoch. */
  now(): number;
  usedMemoryBytes(): number;
}
