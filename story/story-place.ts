/** Where the paths in a story lead. */

import type { Files } from '../cluster/files/files.ts';

/** The folder that the paths in a story are relative to, and the files that it is in. */
export interface StoryPlace {
  readonly folder: string;
  readonly files: Files;
}
