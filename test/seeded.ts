/** Gives all property tests one seed, so that a run of the tests is repeatable. A failure prints its own seed and path. */

import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.TROUPE_TEST_SEED ?? 1) });
