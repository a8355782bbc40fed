import { expect, test } from 'vitest';
import { formatLength } from './text-output.ts';

test('a length below a second is in milliseconds, since its tenths say nothing', () => {
  expect([27.68, 999.9, 0.5].map(formatLength)).toEqual(['27.7ms', '1000ms', '0.5ms']);
  expect([0, 1_000, 125_300].map(formatLength)).toEqual(['0:00.0', '0:01.0', '2:05.3']);
});
