/** Tests of the list of what was judged. */

import { expect, test } from 'vitest';
import { withoutRepeats } from './judgements.ts';

test('an exception that fails two claims is told once', () => {
  const seen = 'uncaught SyntaxError';
  const claims = ['no crash', 'no exception'].map((text) => ({ text, seen, atMs: 1 }));
  const judgements = claims.map(({ text }) => ({ expected: text, seen, holds: false, atMs: 1 }));
  const answers = claims.map((claim) => ({ claims: [claim], headline: '', trigger: [], mechanism: [], lasted: [] }));
  const once = [{ seen }, { seen: 'as above' }];
  expect(withoutRepeats({ answers: [], judgements })).toMatchObject({ judgements: once });
  expect(withoutRepeats({ answers, judgements })).toMatchObject({
    answers: once.map((claim) => ({ claims: [claim] })),
    judgements: [],
  });
});
