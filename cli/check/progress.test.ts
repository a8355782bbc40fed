/** A check shows at once that it has begun. */

import pc from 'picocolors';
import { expect, test } from 'vitest';
import { CheckProgressBar } from './progress.ts';

test('a log gets the first line at once, and the next only after a while', () => {
  const written: string[] = [];
  const write = (text: string) => void written.push(text);
  const progress = new CheckProgressBar({ write, isTerminal: false, colours: pc.createColors(false) });
  progress.begin('files');
  progress.update({ stage: 'simulating faults', done: 1, total: 9 });
  expect(written).toEqual(['Reading the files.\n']);
});
