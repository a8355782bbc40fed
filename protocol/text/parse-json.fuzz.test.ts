/** JSON that is nested too deeply is refused like a text that is no JSON. */

import { expect, test } from 'vitest';
import { parseJson } from './parse-json.ts';

const nested = (levels: number) => `${'['.repeat(levels)}"\\"${'['.repeat(2000)}\\\\"${']'.repeat(levels)}`;

test('up to 1,000 levels are read, and brackets in texts do not count', () => {
  expect(parseJson(nested(1000))).toEqual(JSON.parse(nested(1000)));
  // Regression: the import of such a log ended with a full stack.
  expect(() => parseJson(nested(1001))).toThrow(SyntaxError);
});
