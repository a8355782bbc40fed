/** `npm run check:portability` passes a run only if its story has passed with the fingerprint of the first place. */

import { expect, test } from 'vitest';
import { judgeEnding, parseEnding } from './outcomes.ts';

const ended = (verdict: string, fingerprint: string) =>
  `{}\n${JSON.stringify({ type: 'end', verdict, fingerprint })}\n`;

test.each([
  [ended('passed', 'a'), 'passed'],
  [ended('passed', 'b'), 'differs'],
  [ended('failed', 'b'), 'differs'],
  [ended('incomplete', 'a'), 'failed'],
  ['{"type":"start"}\n', 'crashed'],
  ['', 'crashed'],
])('a run that prints %j has the result "%s"', (output, judgement) => {
  expect(judgeEnding(parseEnding(output), parseEnding(ended('passed', 'a')))).toBe(judgement);
});
