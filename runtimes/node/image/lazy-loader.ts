/** Takes the place of `loader.ts` for the other modules of a build. */

import { createRequire } from 'node:module';
import type * as loader from './loader.ts';

/** A story is read without waiting, so this cannot be `import()`. */
const load = (): typeof loader => createRequire(import.meta.url)('./loader.js');

export const buildImage: typeof loader.buildImage = (...args) => load().buildImage(...args);
export const findImage: typeof loader.findImage = (...args) => load().findImage(...args);
export const isCode: typeof loader.isCode = (...args) => load().isCode(...args);
