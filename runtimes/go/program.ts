/** A Go program as a program of containers. */

import { type BuiltInProgram, defineBuiltIn } from '../../actors/programs/built-in-program.ts';
import { kernelProgram } from '../process/kernel-program.ts';
import { GoRuntime } from './process/runtime.ts';
import { InstancePool } from './wasm/process-memory.ts';

export interface GoProgramOptions {
  /**
   * Whether starts share the initialization of the packages, which takes most of their time. `init` then sees about the
   * start of the day. That time and its random numbers depend on the container's ID, not on the seed.
   */
  readonly reusesInit?: boolean;
}

/** Returns the program in a WebAssembly binary that Troupe has built. `read` is called when a container first runs it. */
export function goProgram(name: string, read: () => Uint8Array, options: GoProgramOptions = {}): BuiltInProgram {
  const runtime = new GoRuntime(new InstancePool(read), options.reusesInit === true);
  return defineBuiltIn({
    ...kernelProgram(name, runtime),
    afterExit: ({ state }) => state.memory.release(),
    memoryBytes: ({ state }) => state.heapBytes,
  });
}
