/** Takes the place of `program.ts` for the other modules of a build, so that only runs with Node.js programs load it. */

import { createRequire } from 'node:module';
import type * as program from './program.ts';

/** A story is read without waiting, so this cannot be `import()`. */
const load = (): typeof program => createRequire(import.meta.url)('./program.js');

export const nodeProgram: typeof program.nodeProgram = (...args) => load().nodeProgram(...args);
export const buildImage: typeof program.buildImage = (...args) => load().buildImage(...args);
export const isCode: typeof program.isCode = (...args) => load().isCode(...args);
