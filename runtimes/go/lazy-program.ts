/** Takes the place of `program.ts` for the other modules of a build, so that only runs with Go load it. */

import { createRequire } from 'node:module';
import type * as program from './program.ts';

/** A story is read without waiting, so this cannot be `import()`. */
export const goProgram: typeof program.goProgram = (...args) =>
  (createRequire(import.meta.url)('./program.js') as typeof program).goProgram(...args);
