/** The image of a Node.js program, as the Linux runtime needs it. */

import type { LinuxImage } from '../../linux/images/linux-image.ts';
import { openStoredImage } from '../../linux/images/sources.ts';
import { findStoredImage, type StoredImage } from '../../linux/images/stored-image.ts';
import { describeMissing, type LeftOutFiles } from './left-out.ts';
import { imageFolder } from './places.ts';

export interface StoredProgram extends StoredImage {
  readonly leftOut: LeftOutFiles;
}

/** Returns an image if the cache has it. */
export function findImage(digest: string, script: string): LinuxImage | undefined {
  const stored = findStoredImage(digest) as StoredProgram | undefined;
  if (stored?.leftOut === undefined) return undefined;
  return {
    ...openStoredImage(stored, script),
    userFolder: imageFolder,
    describeMissing: (path, env) => describeMissing(stored.leftOut, path, env),
  };
}
