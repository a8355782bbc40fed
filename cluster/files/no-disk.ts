/** Stands for the disk in browsers, which have none. */

import type * as Original from './disk.ts';
import { filesInMemory } from './files.ts';

export const disk = filesInMemory({}) satisfies typeof Original.disk;
