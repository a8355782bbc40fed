/** The open files that a story is played and checked with. */

import type { OpenFile } from './open-files.ts';

/** Returns the texts of a story's files by their names: those that it came with, and other manifests that it names. */
export function partsOf(storyText: string, files: readonly Pick<OpenFile, 'name' | 'text' | 'role'>[]) {
  const parts = files.filter(({ name, role }) => role === 'part' || (role === 'manifest' && storyText.includes(name)));
  return Object.fromEntries(parts.map(({ name, text }) => [name, text]));
}
