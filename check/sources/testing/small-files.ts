/** Reads the files of an application from memory, for tests. */

import { filesInMemory } from '../../../cluster/files/files.ts';
import { type ApplicationOptions, readApplication } from '../read-application.ts';

/** Reads all of these files, as a folder. */
export function read(files: Readonly<Record<string, string>>, options: ApplicationOptions = {}) {
  return readApplication(['.'], { files: filesInMemory(files), ...options });
}
