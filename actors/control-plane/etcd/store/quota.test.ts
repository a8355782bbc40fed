/** The sizes of values do not depend on what was measured before. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { measureTxn, valueBytes } from './quota.ts';

test('values that share their lists have the sizes of copies that share nothing', async () => {
  const small = [{ name: 'a' }];
  const list = fc.constantFrom<unknown>([], small, [{ name: 'longer', containers: small }], 'no list');
  const values = fc.array(fc.dictionary(fc.constantFrom('containers', 'volumes', 'others'), list));
  // Under another key of the same length no list is remembered.
  const unshared = (value: unknown) =>
    JSON.parse(JSON.stringify(value).replaceAll('containers', 'CONTAINERS').replaceAll('volumes', 'VOLUMES'));
  await fc.assert(
    fc.property(values, (specs) => {
      const sizes = specs.map((spec) => valueBytes(unshared(spec)));
      const success = specs.map((value) => ({ op: 'put', key: 'a', value }) as const);
      expect(measureTxn({ compare: [], success, failure: [] }).valueBytes).toEqual(sizes);
    }),
    { seed: 1, numRuns: 500 },
  );
});
