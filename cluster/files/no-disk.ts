/** Stands for the disk in browsers, which have none. */

import { type Files, filesInMemory } from './files.ts';

export const disk: Files = filesInMemory({});
