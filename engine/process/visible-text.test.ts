/** Texts from files and objects cannot control the terminal; our own colours still do. */

import pc from 'picocolors';
import { expect, test } from 'vitest';
import { escapeJsonControls, showControls } from '../../protocol/text/control-characters.ts';
import { textOnly, visibleText } from './visible-text.ts';

test('control characters are shown, but for tabs and line breaks', () => {
  expect(showControls('\x1b[2Jclears\x07 \x7f \x9b2J\r')).toBe('^[[2Jclears^G ^? \\x9b2J^M');
  expect(showControls('a\tb\r\nc\nd')).toBe('a\tb\nc\nd');
});

test('characters that turn a text around are shown, and other scripts stay', () => {
  // Regression: this looked like the name of a picture.
  expect(showControls('\u202egnp.exe \u2066a\u2069 \u200fb')).toBe('\\u202egnp.exe \\u2066a\\u2069 \\u200fb');
  expect(showControls('שלום 你好 é')).toBe('שלום 你好 é');
});

test('only colours of our own reach the terminal, even around a text that has some', () => {
  const printed: string[] = [];
  const { print, colours } = textOnly({
    print: (text) => printed.push(text),
    width: 80,
    colours: pc.createColors(true),
  });
  print(`${colours.bold(colours.red('FAILED \x1b[32m'))} \x1b[2J`);
  expect(printed).toEqual(['\x1b[1m\x1b[31mFAILED ^[[32m\x1b[39m\x1b[22m ^[[2J']);
});

test('JSON without control characters has the same value', () => {
  const value = { text: '\x1b[2J \x7f \x9b2J \u202e' };
  const json = escapeJsonControls(JSON.stringify(value));
  expect(json).toBe('{"text":"\\u001b[2J \\u007f \\u009b2J \\u202e"}');
  expect(JSON.parse(json)).toEqual(value);
});

test.each([
  ['a\n::warning::b', 'a\n: :warning::b'],
  ['  ::add-mask x=1::b', '  : :add-mask x=1::b'],
  ['a ##[error]b ##vso[task.setvariable]', 'a ## [error]b ## vso[task.setvariable]'],
  ['::1 localhost', '::1 localhost'],
])('%j is no command for a CI runner', (text, shown) => {
  expect(visibleText(text)).toBe(shown);
  const json = escapeJsonControls(JSON.stringify(text));
  expect([JSON.parse(json), /##(vso)?\[/.test(json)]).toEqual([text, false]);
});
