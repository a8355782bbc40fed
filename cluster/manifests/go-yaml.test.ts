/** YAML that the specification forbids or reads differently. The values are those of apimachinery v0.36's decoder. */

import { expect, test } from 'vitest';
import { readYaml } from './yaml-text.ts';

test.each([
  ['a quoted text that goes on further left', "a:\n  b: 'x\n  y: z'\n  c: 1", [{ a: { b: 'x y: z', c: 1 } }]],
  ['a quoted text that goes on after a tab', 'a: "x\n\ty"', [{ a: 'x y' }]],
  ['brackets whose lines are not indented', 'a:\n  b: [\n  1,\n2\n  ]\n  c: 3', [{ a: { b: [1, 2], c: 3 } }]],
  ['a block that begins below its key', 'a:\n  b:\n  |\n    x\n  c: 1', [{ a: { b: 'x\n', c: 1 } }]],
  ['a dash in brackets', 'a: [apply, -f, -]', [{ a: ['apply', '-f', '-'] }]],
  ['comments without a space', 'a: "x"#c\nb: [1]#c', [{ a: 'x', b: [1] }]],
  ['an escaped apostrophe', String.raw`a: "it\'s \\'\n"`, [{ a: "it's \\'\n" }]],
  ['a key that comes twice', 'a: 1\na: 2', [{ a: 2 }]],
  ['a merge after a key', 'a: &a { x: 1 }\nb: { x: 2, <<: *a }', [{ a: { x: 1 }, b: { x: 1 } }]],
  ['a merge before a key', 'a: &a { x: 1 }\nb: { <<: *a, x: 2 }', [{ a: { x: 1 }, b: { x: 2 } }]],
  ['several merges', 'b: { <<: [{ x: 1 }, { x: 2, z: 3 }] }', [{ b: { x: 1, z: 3 } }]],
  ['binary text', 'a: !!binary aGk=', [{ a: 'hi' }]],
  ['a comment right after the separator', 'a: 1\n---#c\nb: 2', [{ a: 1 }, { b: 2 }]],
  ['a byte order mark after the separator', 'a: 1\n---\n\ufeffb: 2', [{ a: 1 }, { b: 2 }]],
  ['an anchor with many aliases', `a: &a 1\nb: [${'*a,'.repeat(200)}]`, [{ a: 1, b: Array(200).fill(1) }]],
])('%s is read as kubectl reads it', (_, text, expected) => {
  const { values, problems } = readYaml(text, { file: 'a.yaml' });
  expect({ values: values.map(({ value }) => value), problems }).toEqual({ values: expected, problems: [] });
});

test('fields keep their positions, and of two equal keys the one that counts is named', () => {
  const [document] = readYaml("a: 'x\ny'\nb: 1\nb: 2", { file: 'a.yaml' }).values;
  expect(document?.locate('b')).toEqual({ file: 'a.yaml', line: 4, column: 1 });
});
