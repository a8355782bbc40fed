/** The shared libraries that a program of this machine loads. */

import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readSync } from 'node:fs';
import { parseElf, segmentTypes } from '../../../kernel/processes/elf-files.ts';

export interface Library {
  /** The name by which it is sought. The loader has none, since a program names its path. */
  readonly name: string | undefined;
  readonly file: string;
}

/** Returns the libraries in the output of `ldd`. */
export function parseLibraries(listing: string): Library[] {
  const lines = listing.split('\n').map((line) => /^(?:(\S+) => )?(\/\S+) \(0x/.exec(line.trim()));
  return lines.flatMap((match) => (match === null ? [] : { name: match[1], file: match[2] as string }));
}

function findLoader(program: string): string | undefined {
  const descriptor = openSync(program, 'r');
  const read = (position: number, size: number) => {
    const bytes = Buffer.alloc(size);
    return bytes.subarray(0, readSync(descriptor, bytes, { position }));
  };
  try {
    const segment = parseElf(read)?.segments.find(({ type }) => type === segmentTypes.interpreter);
    return segment && read(segment.offset, segment.storedBytes).toString().split('\0')[0];
  } finally {
    closeSync(descriptor);
  }
}

/** Asks the program's own loader, as `ldd` does, which a small image lacks. A script or a static program has none. */
export function librariesOf(program: string): Library[] {
  const loader = findLoader(program);
  if (loader === undefined) return [];
  const named = parseLibraries(`${spawnSync(loader, ['--list', program]).stdout}`);
  return [...named.filter(({ name }) => name?.includes('/') === false), { name: undefined, file: loader }];
}
