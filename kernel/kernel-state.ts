/** All that the kernel knows of a container's program between its steps. It is plain data, so a run can be saved and restored. */

import type { Caller } from './caller.ts';
import { errnoOf } from './calls/errors.ts';
import { initialWaits, settle, type WaitState, wake } from './calls/waits.ts';
import { makeTable } from './descriptors.ts';
import { standardStreams } from './files/disk-files.ts';
import { type FileMapping, type FileState, initialFiles } from './files/file-state.ts';
import type { Pipe } from './pipes.ts';
import { initialNetwork, type NetworkState } from './sockets/sockets.ts';
import type { Terminals } from './terminals/terminals.ts';

export interface KernelState {
  /** The first process. Only a Linux program has others. */
  readonly process: Caller;
  readonly files: FileState;
  /** The named pipes that have been opened, by the numbers of their inodes. */
  readonly namedPipes: Map<number, Pipe>;
  readonly terminals: Terminals;
  readonly network: NetworkState;
  readonly waits: WaitState;
  /** The `Memory` of its runtime keeps them. */
  mappings: readonly FileMapping[];
}

/** Returns the state of a process that has only its three standard streams. */
export function initialKernel(directory = '/'): KernelState {
  const waits = initialWaits();
  const files = initialFiles(waits);
  const descriptors = makeTable(standardStreams(files));
  const process = { pid: 1, descriptors, directory, umask: 0o022, user: undefined };
  return {
    process,
    files,
    namedPipes: new Map(),
    terminals: new Map(),
    network: initialNetwork(),
    waits,
    mappings: [],
  };
}

/** Wakes the threads whose sync has ended. */
export function endSync({ files, waits }: KernelState, threads: readonly number[], hasFailed: boolean): void {
  const errno = errnoOf('Input/output error');
  if (hasFailed) files.diskErrors.add(errno);
  for (const thread of threads) {
    if (hasFailed) settle(waits, thread, -errno);
    wake(waits, thread);
  }
}
