/** A Go program as a program of containers. */

import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';

/** Returns the program in a WebAssembly binary that Troupe has built. `read` is called when a container first runs it. */
export function goProgram(name: string, read: () => Uint8Array): BuiltInProgram {
  return { name, isLoaded: true, runsIn: ({ workload }) => workload.program === name, onStart: () => void read() };
}
