/** The kernel as the calls for processes, signals, time and memory see it during one step. */

import { fail } from '../calls/errors.ts';
import type { ReadinessWait, Waitable } from '../calls/waits.ts';
import { type CallTable, LinuxKernel } from '../linux/linux-kernel.ts';
import type { Process, ProcessTable, Thread } from './process-table.ts';
import type { Processor } from './processor.ts';
import type { ProgramWatcher } from './program-watcher.ts';

export type ProcessCalls = CallTable<ProcessKernel>;

/** The scheduler extends it. */
export abstract class ProcessKernel extends LinuxKernel {
  abstract readonly table: ProcessTable;
  abstract readonly processor: Processor;
  abstract readonly watcher: ProgramWatcher;
  /** The processors that the node has. */
  abstract readonly cores: number;
  declare process: Process;
  /** The thread that makes the present call. Only `select` sets it. */
  current!: Thread;
  /** Set by a call after which the thread's registers have no result, and by one that lets other threads go first. */
  hasNoResult = false;
  yields = false;

  /** Makes a thread the one whose memory and process the calls work on. */
  select(thread: Thread): void {
    this.current = thread;
    this.process = thread.process;
    this.thread = thread.id;
  }

  /** Returns the process that has an id, which is the caller's for 0. @throws CallFailure */
  processAt(pid: number): Process {
    const { processes, threads } = this.table;
    if ((pid | 0) === 0) return this.process;
    return processes.get(pid | 0) ?? threads.get(pid | 0)?.process ?? fail('No such process');
  }

  can(capability: string): boolean {
    return this.process.credentials.effective.includes(capability);
  }

  /** Reads and writes a set of signals. */
  maskAt(at: number): bigint {
    return this.memory.read(at, 8).readBigUInt64LE();
  }
  setMask(at: number, mask: bigint): void {
    this.setBytes(at, new Uint8Array(BigUint64Array.of(mask).buffer));
  }
}

/** Returns a wait that only a signal ends, or a change of something. */
export function waitFor(...files: Waitable[]): ReadinessWait {
  return { for: 'readiness', files, untilMs: Number.POSITIVE_INFINITY };
}
