/** A fix quotes nothing that may be confidential. */

import { expect, test } from 'vitest';
import { shortHunks } from '../../protocol/text/line-diff.ts';
import { mayRevealSecret, quoteHunks, quotePatch } from './quoted-secrets.ts';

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

const withTwo = (text: string) => text.replace(edited, 'replicas: 2');

test('the lines around an edit are masked', () => {
  const text = `login: hush\n${edited}\nkind: Deployment\n`;
  const lines = quoteHunks(text, withTwo(text))?.flatMap((hunk) => hunk.lines.map(({ sign, text }) => sign + text));
  expect(lines).toEqual([' login: …', '-replicas: 1', '+replicas: 2', ' kind: Deployment']);
});

test('an edit of a line that needs a mask is not quoted', () => {
  const text = `spec: { login: hush, ${edited} }\n`;
  expect([quoteHunks(text, withTwo(text)), quotePatch(text, withTwo(text), 'a', 'b')]).toEqual([undefined, undefined]);
});

test.each([
  [`a: 1\n${edited}\nb: 1\n`, '@@ -1,3 +1,3 @@\n a: 1\n-replicas: 1\n+replicas: 2\n b: 1\n'],
  [`login: hush\na: 1\n${edited}\nb: 1\nc: 1\n`, '@@ -2,3 +2,3 @@\n a: 1\n-replicas: 1\n+replicas: 2\n b: 1\n'],
  [`a: 1\n${edited}\nlogin: hush\n`, '@@ -2 +2 @@\n-replicas: 1\n+replicas: 2\n'],
])('the patch of %j has only the context that needs no mask', (text, hunk) => {
  expect(quotePatch(text, withTwo(text), 'a', 'b')).toBe(`--- a\n+++ b\n${hunk}`);
});
