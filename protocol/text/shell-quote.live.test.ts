import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellQuote } from './shell-quote.ts';

test('a shell reads a quoted word as it was', () => {
  const words = ['plain/path.yaml', 'my stories/a.yaml', "it's", '$HOME `id` "x" \\', '~/a', 'a\nb', ''];
  const printed = execFileSync('sh', ['-c', `printf '%s\\0' ${words.map(shellQuote).join(' ')}`], { encoding: 'utf8' });
  expect(printed.split('\0').slice(0, -1)).toEqual(words);
  expect(shellQuote('plain/path.yaml')).toBe('plain/path.yaml');
});
