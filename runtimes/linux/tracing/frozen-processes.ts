/** The processes of a container in a checkpoint: a fork of each that never runs, and the registers of their threads. */

import type { RealMemory, ThreadContext } from './real-memory.ts';

type Threads = ReadonlyMap<number, ThreadContext>;

/** Returns threads with copies of their registers and of their memory. */
export function copyThreads(threads: Threads): Threads {
  const copies = new Map<RealMemory | undefined, RealMemory>();
  for (const { memory } of threads.values())
    copies.getOrInsertComputed(memory, () => {
      memory.saveVectors();
      return Object.assign(memory.fork(memory.inheritedBytes), { stopCount: memory.stopCount });
    });
  for (const [memory, copy] of copies) copy.parent = copies.get(memory?.parent);
  const copyOf = (thread: ThreadContext) => ({
    ...thread,
    memory: copies.get(thread.memory) as RealMemory,
    registers: thread.registers.slice(),
  });
  return new Map(threads.entries().map(([id, thread]) => [id, copyOf(thread)]));
}

export function killThreads(threads: Threads): void {
  for (const { tracee } of new Set(threads.values().map(({ memory }) => memory))) tracee.kill();
}
