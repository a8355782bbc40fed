/** A search says which lines have run, and where it cannot know that. */

import { expect, test } from 'vitest';
import type { LineSummary } from '../../lab/runs/coverage/line-coverage.ts';
import { describeLines } from './exploration-reach.ts';

const ran = 'Lines of Node.js that ran: 2 of 3 (66%), in lcov.info';
const lost = 'More may have run: the counters of 1 thread of Node.js could not be read.';

test.each<[Partial<LineSummary>, string[]]>([
  [{}, [ran]],
  [{ lostThreads: 1 }, [ran]],
  [{ all: 0, lostThreads: 1 }, [lost]],
  [{ neverRun: [...'abcde'] }, [ran, 'Never run: a, b, c, d, e']],
  [{ neverRun: [...'abcdef'], lostThreads: 1 }, [ran, 'Never run: a, b, c, d, e, and 1 more', lost]],
  [{ all: 0, unknown: ['a'] }, ['No coverage, since a loader has changed them or their sources are missing: a']],
])('%j', (change, lines) => {
  expect(
    describeLines({ file: 'lcov.info', all: 3, run: 2, neverRun: [], unknown: [], lostThreads: 0, ...change }),
  ).toEqual(lines);
});
