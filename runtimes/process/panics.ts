/** Reports the panics of a process, with the evidence by which a run decides whether a fault of the disk explains them. */

import { diskErrorsIn, speaksOfDamage } from '../../kernel/files/error-words.ts';
import type { PanicFile, ProgramPanic } from '../../protocol/evidence.ts';
import { isErrorOfAwaitedServer } from './network/start-up.ts';
import { ageOf, type KernelProcess } from './process-state.ts';

/** A panic or an uncaught exception, as the runtime of its language sees it. */
export interface RaisedError extends Pick<ProgramPanic, 'text' | 'stack' | 'isAssertion'> {
  /** All that it says, with its causes. A mistake in the code, such as a TypeError or a nil pointer, says nothing. */
  readonly words: string;
}

/** An error that comes so soon after a file was read is taken for the program's answer to its content. */
const parsingMs = 100;

/** Reports a panic, unless the process only gives up on a server that it awaits at its start. */
export function logPanic(process: KernelProcess, { words, ...raised }: RaisedError): void {
  const { files, startUp } = process.state;
  const ageMs = ageOf(process);
  if (!raised.isAssertion && isErrorOfAwaitedServer(startUp, words, ageMs)) return;
  const isDiskError = diskErrorsIn(words).some((error) => files.diskErrors.has(error));
  const suspects = suspectedFiles(process, words);
  process.actor.report({
    type: 'program.panicked',
    ...raised,
    ...(isDiskError && { isDiskError }),
    ...(suspects.length > 0 && { files: suspects }),
    pod: process.input.pod,
    ageMs,
  });
}

/** Returns the files of volumes that the process has read, and whose damage an error could be about. */
function suspectedFiles(process: KernelProcess, words: string): PanicFile[] {
  const { files, mappings } = process.state;
  const ageMs = ageOf(process);
  const isAboutDamage = speaksOfDamage(words);
  // A process reads a mapped file without a call, and follows the offsets in it wherever they lead.
  const mapped = mappings.flatMap(({ inode }) => (inode === undefined ? [] : { path: inode.path, readAtMs: ageMs }));
  const read = [...files.reads].flatMap(([path, { firstMs, lastMs }]) => {
    // The code of a program that has got over a file before is at fault itself.
    const isAtOnce = ageMs - (words === '' ? firstMs : lastMs) <= parsingMs + 2 * (process.interleaveMs ?? 0);
    return isAtOnce || isAboutDamage || words.includes(path) ? { path, readAtMs: lastMs } : [];
  });
  return [...mapped, ...read];
}
