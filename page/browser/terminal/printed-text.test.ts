/** Tests of what the terminal keeps and draws of the output of commands. */

import { expect, test } from 'vitest';
import { lastLines, plainText, styledParts, withPrinted } from './printed-text.ts';

test('draws the colours of kubectl, and leaves out what only a real terminal can do', () => {
  expect(styledParts('\x1b[0;32mControl plane\x1b[0m runs at \x1b[1m\x1b[0;33mhttps://a\x1b[0m\x1b[K\n')).toEqual([
    { text: 'Control plane', style: 'green' },
    { text: ' runs at ', style: '' },
    { text: 'https://a', style: 'yellow' },
    { text: '\n', style: '' },
  ]);
  expect(styledParts('\x1b[1;91mbad\x1b[22m\x1b[39m')).toEqual([{ text: 'bad', style: 'bold red' }]);
});

test('a line can be written anew, and the screen cleared', () => {
  expect(withPrinted('a\n', 'pulling 1%\rpulling 2%')).toBe('a\npulling 2%');
  expect(withPrinted('a\r', '\nb\r\n')).toBe('a\nb\n');
  expect(withPrinted('a\nb\n', '\x1b[H\x1b[2Jc')).toBe('\x1b[2Jc');
});

test('keeps the newest lines', () => {
  expect(lastLines('a\nb\nc\n', 2)).toBe('b\nc\n');
  expect(lastLines('a\nb\nc', 2)).toBe('b\nc');
  expect(lastLines('a\nb', 2)).toBe('a\nb');
});

test('a log is shown without its colour codes', () => {
  expect(plainText('\x1b[32minfo\x1b[39m ready')).toBe('info ready');
});
