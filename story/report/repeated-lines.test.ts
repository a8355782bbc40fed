/** Which lines of a timeline are folded. */

import { expect, test } from 'vitest';
import { RepeatedLines } from './repeated-lines.ts';

function folded(...texts: string[]): string[] {
  const printed: string[] = [];
  const lines = new RepeatedLines(({ text }) => printed.push(text));
  for (const [i, text] of texts.entries())
    lines.add({ atMs: i * 1000, who: 'kubelet', weight: text === 'ready' ? 'good' : 'bad', text, count: 1 });
  lines.flush();
  return printed;
}

test('tries that differ only in a generated name are counted', () => {
  const refused = (name: string) => `pods "web-${name}" is forbidden`;
  expect(folded(...['4n8k4', 'tm5kx', 'sv229'].map(refused))).toEqual([
    refused('4n8k4'),
    '(2 more warnings as above, until 0:02.0)',
  ]);
});

test('a warning that comes back after a recovery is printed again', () => {
  const texts = ['a failed', 'b failed', 'ready', 'a failed', 'b failed'];
  expect(folded(...texts)).toEqual(texts);
});
