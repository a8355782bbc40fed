/** A fix quotes no line of a Secret. */

import { expect, test } from 'vitest';
import { shortHunks } from '../../protocol/text/line-diff.ts';
import { mayRevealSecret } from './quoted-secrets.ts';

const edited = 'replicas: 1';
const secret = ['kind: Secret', 'data: { key: hush }'];

test.each<[string, string[], boolean]>([
  ['a file without a Secret', ['kind: Deployment', edited], false],
  ['a List that has a Secret', ['kind: List', edited, 'other: 1', ...secret], true],
  ['a Secret in JSON', ['"kind": "Secret",', edited], true],
  ['a kind that only begins like it', ['kind: SecretStore', edited], false],
  ['the document after a Secret', [...secret, '---', edited], false],
  ['the document before a Secret', [edited, '---', ...secret], false],
  ['a later document with a Secret', ['a: 1', 'b: 1', '---', 'c: 1', '---', edited, ...secret], true],
  ['a Secret on the line of its separator', [edited, '--- { kind: Secret, data: { key: hush } }'], true],
  ['a line of 300 characters', ['a'.repeat(300), edited], false],
  ['a longer line, which may hold whole objects', ['a'.repeat(301), edited], true],
])('an edit in or beside %s', (_, lines, isWithheld) => {
  const text = lines.join('\n');
  const hunks = shortHunks(text, text.replace(edited, 'replicas: 2'));
  expect(hunks.map((hunk) => mayRevealSecret(text, hunk))).toEqual([isWithheld]);
});
