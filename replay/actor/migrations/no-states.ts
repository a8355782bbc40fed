/** Stands for `states.ts` in browsers, which replay only what they have recorded themselves. */

import type * as Original from './states.ts';

export const migrateContainer = ((saved) => saved) satisfies typeof Original.migrateContainer;
export const migrateState = (() => {}) satisfies typeof Original.migrateState;
