/** The two ways to copy between the memory of a traced process and Troupe's. Both stop where the program could not go on. */

import { readSync, writeSync } from 'node:fs';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { sharedBytes } from '../processors/stub-layout.ts';
import { setWord } from '../processors/words.ts';
import { FixedMemory, numberOf, ownCall } from './own-calls.ts';

/** A real system call: its name, and its arguments. A text is passed by its address. */
export type RealCall = readonly [name: string, ...args: (number | string | Buffer)[]];

interface CopiedProcess {
  readonly pid: number;
  call(calls: readonly RealCall[]): number[];
}

/** Each copies to or from the start of `transfer`, and returns how many bytes it has copied, or less than 0. */
export type Copies = Readonly<Record<'read' | 'write', (process: CopiedProcess, at: number, size: number) => number>>;

export const transfer = new FixedMemory(2 ** 20);
/** A local `iovec` and a remote one. */
const vectors = new FixedMemory(32);
setWord(vectors.ints, 0, transfer.address);

function copyWith(name: string): Copies['read'] {
  const number = numberOf(name);
  return ({ pid }, at, size) => {
    setWord(vectors.ints, 1, size);
    setWord(vectors.ints, 2, at);
    setWord(vectors.ints, 3, size);
    return ownCall(number, pid, vectors.address, 1, vectors.address + 16, 1);
  };
}

export const directCopies: Copies = { read: copyWith('process_vm_readv'), write: copyWith('process_vm_writev') };

/** The descriptors of a traced process: the file of the shared memory, and one that is open while it is mapped. */
export const stubDescriptors = { shared: 0, mapped: 1 } as const;

/** Docker before 23 refuses those two calls. The stub then copies by itself, through the shared file, which takes a stop. */
export function copiesByStub(sharedFile: number): Copies {
  // Linux copies a file by its pages, so these must begin where those of the memory do.
  const offsetOf = (at: number) => sharedBytes + (Math.abs(at) % pageBytes);
  const ask = (process: CopiedProcess, name: string, at: number, size: number) =>
    process.call([[name, stubDescriptors.shared, at, size, offsetOf(at)]])[0] as number;
  return {
    read(process, at, size) {
      const count = ask(process, 'pwrite64', at, size);
      return count > 0 ? readSync(sharedFile, transfer.bytes, 0, count, offsetOf(at)) : count;
    },
    write(process, at, size) {
      writeSync(sharedFile, transfer.bytes, 0, size, offsetOf(at));
      return ask(process, 'pread64', at, size);
    },
  };
}
