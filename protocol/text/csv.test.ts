import { expect, test } from 'vitest';
import { formatCsv } from './csv.ts';

test('no cell begins a formula, and numbers stay numbers', () => {
  const cells = ['=pods', '-1 node', '+1', '@sum', '\t=1', '-2.5', -3, 0.1 + 0.2, undefined, Number.POSITIVE_INFINITY];
  expect(formatCsv([cells])).toBe("'=pods,'-1 node,+1,'@sum,'\t=1,-2.5,-3,0.3,,Inf\n");
});

test('quotes, commas and line breaks stay in their cell, and control characters are shown', () => {
  expect(formatCsv([['a "b"', 'c,d', 'e\r\nf', '\x1b[31m\u202eg']])).toBe('"a ""b""","c,d","e\nf",^[[31m\\u202eg\n');
});
