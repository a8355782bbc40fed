/** A Go process: what the kernel knows of it, and its memory. */

import type { FileMapping } from '../../../kernel/files/file-state.ts';
import type { PagedFile } from '../../../protocol/files/file-content.ts';
import type { KernelProcess, UnchangedState } from '../../process/process-state.ts';
import type { ProcessMemory } from '../wasm/process-memory.ts';

/** A mapping, which is a copy above the heap. Its pointer has a mark in the upper half if it is written. */
export interface CopiedMapping extends FileMapping {
  readonly address: number;
  /** How much of its length has addresses. */
  readonly windowBytes: number;
  readonly isWritten: boolean;
  /** What the memory has. */
  shown: PagedFile;
}

export interface GoState extends UnchangedState {
  memory: ProcessMemory;
  /** By address. */
  mappings: readonly CopiedMapping[];
  heapBytes: number;
  /** The monotonic time that the program has read last, in ns. */
  clockNs: number;
}

export type GoProcess = KernelProcess<GoState>;
