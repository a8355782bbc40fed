/** Starts the workers of the site, whose programs are packed: they have two thirds of the size that servers would send. */

import { unpackProgram } from '../../site/packed-program.ts';

/** Loads a packed file of the site. */
export async function loadPackedText(file: string): Promise<string> {
  return unpackProgram(new Uint8Array(await (await fetch(file)).arrayBuffer()));
}

/**
 * Loads the parts of a program, and returns its address. That stays valid, since a worker starts others of its kind.
 *
 * @throws Error where a part is missing, or of another release
 */
export async function loadProgram(...files: readonly string[]): Promise<string> {
  const parts = await Promise.all(files.map(loadPackedText));
  // A part begins with the last line of the one before it.
  if (parts.slice(1).some((part, i) => !parts[i].endsWith(part.slice(0, part.indexOf('\n') + 1))))
    throw new Error(`${files.join(' and ')} belong to different releases`);
  return URL.createObjectURL(new Blob(parts, { type: 'text/javascript' }));
}

/** Starts a program that was loaded. */
export function startWorker(url: string): Worker {
  return new Worker(url, { type: 'module' });
}
