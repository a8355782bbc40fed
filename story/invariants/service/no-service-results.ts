/** Stands for `service-results.ts` in browsers, where no adapter can run, so that no client has made a call. */

import type * as Original from './service-results.ts';

export const findServiceResults: typeof Original.findServiceResults = () => ({
  longestGap: undefined,
  recoveryMs: 0,
  judge: () => [],
  hasLastingOutage: () => false,
  findRates: () => ({ stepMs: 1000, succeeded: [], written: [] }),
});
