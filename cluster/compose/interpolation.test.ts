/** Variables are filled in as the Compose specification says, in its files and in files such as `.env`. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose interpolates them.

import { expect, test } from 'vitest';
import { temporaryTree } from '../testing/temporary-tree.ts';
import { readEnvFile, readVariables } from './env-files.ts';
import { interpolate, withDefaults } from './interpolation.ts';

const get = (name: string) => ({ SET: 'v', EMPTY: '' })[name];
const fill = (text: string) => interpolate(text, { get, missing: (name, _, demand = '') => `<${name}${demand}>` });

test.each([
  ['', ['v', '', '<UNSET>']],
  [':-d', ['v', 'd', 'd']],
  ['-d', ['v', '', 'd']],
  [':+r', ['r', '', '']],
  ['+r', ['r', 'r', '']],
  [':?!', ['v', '<EMPTY!>', '<UNSET!>']],
  ['?!', ['v', '', '<UNSET!>']],
])('${NAME%s} for a variable that is set, empty and unset', (rest, values) => {
  expect(['SET', 'EMPTY', 'UNSET'].map((name) => fill(`\${${name}${rest}}`))).toEqual(values);
});

test.each([
  ['a$SET/$UNSET', 'av/<UNSET>'],
  ['$$SET $${SET}', '$SET ${SET}'],
  ['$1 $ }', '$1 $ }'],
  ['a${UNSET:-b${EMPTY:-$SET}c}d', 'abvcd'],
  ['${SET:-${UNSET:?!}$UNSET}', 'v'],
])('%s is %s', (text, filled) => {
  expect(fill(text)).toBe(filled);
});

test('without any variables, the defaults are left', () => {
  expect(withDefaults('${A:-${B:-x}} ${C} $D')).toBe('x ${C} $D');
});

const read = (text: string) => readEnvFile(temporaryTree({ '.env': text })('.env'), get);

test.each<[string, object]>([
  ['# a\n\n  export A = 1 \r\nB: 2', { A: '1', B: '2' }],
  ['A=1 # a\nB=1#b\nC="1 # c" # d', { A: '1', B: '1#b', C: '1 # c' }],
  ['A=\nSET\nUNSET', { A: '', SET: 'v' }],
  [`A=$SET\nB="\${A}2"\nC='$SET'\nD=$UNSET`, { A: 'v', B: 'v2', C: '$SET', D: '' }],
  ['SET=own\nA=$SET', { SET: 'own', A: 'v' }],
  [String.raw`A="a\tb\n\r\"\\\$SET"`, { A: 'a\tb\n\r"\\$SET' }],
  [String.raw`A='Let\'s\tgo'`, { A: String.raw`Let's\tgo` }],
  [String.raw`A=a\tb`, { A: String.raw`a\tb` }],
  [`A='a\nB=b'\nC=c`, { A: 'a\nB=b', C: 'c' }],
])('the file %j', (text, variables) => {
  expect(read(text)).toEqual(variables);
});

test.each([
  ['A=1\n\nmy secret', 'has no variable'],
  [`A="1\n2"\nB='secret`, 'has an unclosed quote'],
])('%j is refused at its third line, which is not quoted', (text, what) => {
  expect(() => read(text)).toThrow(
    expect.objectContaining({ line: 3, what, message: expect.not.stringContaining('secret') }),
  );
});

test('as Node.js reads files, nothing is filled in and the last one counts most', () => {
  const at = temporaryTree({ a: 'A=1\nB=$A', b: 'A=2' });
  expect(readVariables([at('a'), at('b')])).toEqual({ A: '2', B: '$A' });
  expect(() => readVariables([at('c')])).toThrow(
    expect.objectContaining({ mistakes: [expect.objectContaining({ file: at('c') })] }),
  );
});
