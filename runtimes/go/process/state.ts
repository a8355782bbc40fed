/** A Go process: what the kernel knows of it, and its memory. */

import type { KernelProcess, KernelState } from '../../process/process-state.ts';
import type { ProcessMemory } from '../wasm/process-memory.ts';

export interface GoState extends KernelState {
  memory: ProcessMemory;
  heapBytes: number;
  /** The monotonic time that the program has read last, in ns. */
  clockNs: number;
}

export type GoProcess = KernelProcess<GoState>;
