/** What the writer of YAML writes is read back as it was, by every version of YAML. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { writeYaml } from '../../protocol/kubernetes/write-yaml.ts';
import { anyCharacter } from '../../protocol/testing/any-character.ts';
import { parseYaml } from './yaml-text.ts';

test('it writes in the layout of kubectl', () => {
  const configMap = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'a', labels: {}, uid: '12', none: undefined },
    data: { on: 'yes', 'a.conf': 'one\n  two\n\nthree\n', note: 'a: b', port: '80:80' },
    list: [{ name: 'x', args: ['-a', '--b=c'] }, [], [1, true], 'x y'],
  };
  expect(writeYaml(configMap)).toBe(`apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  labels: {}
  uid: "12"
data:
  "on": "yes"
  a.conf: |
    one
      two

    three
  note: "a: b"
  port: "80:80"
list:
- name: x
  args:
  - "-a"
  - "--b=c"
- []
- - 1
  - true
- x y
`);
});

const odd = [
  '~',
  '',
  ' ',
  '\n',
  '\n\n',
  ' a',
  'a ',
  'a\n',
  'a\n\n',
  'a\n b\n',
  '\na',
  'a\r\nb',
  'a\n---\nb',
  '- a',
  '#',
  'a #b',
];
const texts = fc.oneof(
  fc.constantFrom(
    ...odd,
    'NO',
    'null',
    '1e3',
    '0x1f',
    '1:20',
    '.nan',
    '<<',
    '=',
    '2024-01-01',
    '\u2028',
    '\ufeff',
    '\x85',
  ),
  fc.string({ unit: anyCharacter, maxLength: 12 }),
  fc.string({
    unit: fc.constantFrom('a', 'Z', '1', ' ', '\n', '\t', ':', '#', '-', '/', '"', "'", '(', ','),
    maxLength: 12,
  }),
  fc.constant('long'.repeat(400)),
);
const value = fc.letrec((tie) => ({
  any: fc.oneof(
    { depthSize: 'small' },
    fc.oneof(texts, fc.integer(), fc.boolean(), fc.constant(null)),
    fc.array(tie('any'), { maxLength: 4 }),
    fc.dictionary(
      texts.filter((name) => name !== '__proto__'),
      tie('any'),
      { maxKeys: 4 },
    ),
  ),
})).any;

test('any JSON data is the same after it is written and read', async () => {
  await fc.assert(
    fc.property(value, async (data) => {
      const text = writeYaml(data);
      const plain = JSON.parse(JSON.stringify(data));
      expect(await parseYaml(text)).toEqual({ value: plain, duplicates: [], problem: undefined });
      expect(parse(text, { version: '1.2' })).toEqual(plain);
    }),
    { seed: 17, numRuns: 1_000 },
  );
});
