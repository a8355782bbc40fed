/** YAML that cannot become data in a short time is refused. */

import { describe, expect, test } from 'vitest';
import { parseDocuments, parseOnlyDocument, parseSmallYaml } from './yaml-parser.ts';

describe('a text that is nested too deeply is refused', () => {
  // Regression: the second and the third ended the process, since V8 had no stack left for a regular expression.
  test.each([
    ['brackets', 'a: '.padEnd(3000, '[')],
    ['dashes', '- '.repeat(3000)],
    ['question marks', '? '.repeat(5000)],
    ['braces', '{a: '.repeat(900)],
  ])('by %s', (_, text) => {
    const message = 'nested deeper than 500 levels';
    expect([...parseDocuments(text)].flatMap(({ errors }) => errors)).toMatchObject([{ message }]);
    expect(parseOnlyDocument(`b: 1\n---\n${text}`).errors).toMatchObject([{ message }]);
    expect(() => parseSmallYaml(text)).toThrow(message);
  });

  test('400 levels can be read', () => {
    const text = `${'['.repeat(400)}1${']'.repeat(400)}`;
    expect(parseSmallYaml(text)).toEqual(JSON.parse(text));
  });
});

test.each([
  // Regression: these took minutes.
  ['in braces', `${'{'.repeat(300)}a${': 1}'.repeat(300)}`],
  ['after question marks', `${'? '.repeat(400)}a`],
  ['as in a template', 'a: 1\nb: [{{ .Values.name }}]'],
])('a key that is a map or a list is refused: %s', (_, text) => {
  expect(() => parseSmallYaml(text)).toThrow(/^a map or a list is used as a key at line \d+, column \d+$/);
});

test('more anchors and aliases than can be resolved in a short time are refused', () => {
  const pairs = (count: number) =>
    Array.from({ length: count }, (_, i) => `a${i}: &a${i} ${i}\nb${i}: *a${i}\n`).join('');
  expect(parseSmallYaml(pairs(200))).toMatchObject({ a199: 199, b199: 199 });
  // Regression: 20,000 pairs took 23 seconds.
  expect(() => parseSmallYaml(pairs(2501))).toThrow('more than 5000 anchors and aliases');
});

test.each([
  // Regression: this became an object that contains itself.
  ['itself', 'a: &a [*a]', 'an anchor contains itself'],
  // Regression: this was accepted, and no text could be made of it any more.
  ['much text', `a: &a ${'x'.repeat(1e6)}\nb: [${'*a,'.repeat(50)}]`, 'the aliases expand to too much text'],
])('an alias that stands for %s is refused', (_, text, message) => {
  expect(() => parseSmallYaml(text)).toThrow(message);
});

test('a map may have many keys, each once', () => {
  const keys = Array.from({ length: 5_000 }, (_, i) => `a${i}: 1\n`).join('');
  expect(Object.keys(parseSmallYaml(keys) as object)).toHaveLength(5_000);
  expect(() => parseSmallYaml(`${keys}a0: 2`)).toThrow('map keys must be unique at line 5001, column 1');
});
