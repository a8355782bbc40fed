/** Stands for `older-container.ts` in browsers, which replay only what they have recorded themselves. */

import type * as Original from './older-container.ts';

export const withPrograms = ((saved) => saved) satisfies typeof Original.withPrograms;
