/** The changes that the code of a file gets when it is mapped, so that it sees the fixed processor. */

import { readFileSync, statSync } from 'node:fs';
import { currentFingerprint } from '../../../engine/process/code-version.ts';
import { protections } from '../../../kernel/memory/address-space.ts';
import { type ElfFile, parseElf, segmentTypes } from '../../../kernel/processes/elf-files.ts';
import { hashOfContent, linuxCache } from '../../modules/program-cache.ts';
import type { Architecture } from '../processors/architecture.ts';

/** The eight bytes that a place in a file gets. */
export interface Patch {
  readonly offset: number;
  readonly word: Buffer;
}

const sectionHeaderBytes = 64;
/** SHF_EXECINSTR */
const hasInstructions = 4;

const known = new Map<string, readonly Patch[]>();

/** Returns the patches of a file that does not change. The cache keeps them, since the search takes a second for `node`. */
export function patchesOfImageFile(path: string, architecture: Architecture): readonly Patch[] {
  return known.getOrInsertComputed(path, () => {
    const { size, ino, ctimeMs } = statSync(path);
    const record = `${hashOfContent(`${currentFingerprint('actors')} ${path} ${size} ${ino} ${ctimeMs}`)}.patches`;
    const recorded = linuxCache.read<[offset: number, word: string][]>(record);
    if (recorded !== undefined) return recorded.map(([offset, word]) => ({ offset, word: Buffer.from(word, 'hex') }));
    const patches = findPatches(path, architecture);
    linuxCache.write(record, JSON.stringify(patches.map(({ offset, word }) => [offset, word.toString('hex')])));
    return patches;
  });
}

export function findPatches(path: string, architecture: Architecture): readonly Patch[] {
  const file = readFileSync(path);
  const elf = parseElf((at, size) => file.subarray(at, at + size));
  if (elf?.machine !== architecture.elfMachine) return [];
  const changed = codeOf(file, elf).flatMap((part) => architecture.replaceInstructions({ file, elf, ...part }));
  return patchesOf(file, changed);
}

/** Returns the words in which code has been changed at these places. */
export function patchesOf(file: Buffer, changed: readonly number[]): Patch[] {
  const offsets = new Set(changed.map((at) => at - (at % 8)).sort((a, b) => a - b));
  return [...offsets].map((offset) => ({ offset, word: Buffer.concat([file.subarray(offset, offset + 8)], 8) }));
}

/** Returns the parts of a file that have code. An executable segment may have constants too, so sections are better. */
function codeOf(file: Buffer, { segments }: ElfFile): { start: number; end: number }[] {
  const number = (at: number) => Number(file.readBigUInt64LE(at));
  const partAt = (start: number, size: number) => ({ start, end: Math.min(start + size, file.length) });
  const sections = Array.from({ length: file.readUInt16LE(60) }, (_, i) => number(40) + i * sectionHeaderBytes)
    .filter((at) => at + sectionHeaderBytes <= file.length && number(at + 8) & hasInstructions)
    .map((at) => partAt(number(at + 24), number(at + 32)));
  if (sections.length > 0) return sections;
  return segments
    .filter(({ type, protection }) => type === segmentTypes.load && protection & protections.execute)
    .map(({ offset, storedBytes }) => partAt(offset, storedBytes));
}
