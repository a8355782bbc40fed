/** Kubeconfigs that no cluster can be read from are refused with the field. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { InputError } from '../../protocol/text/input-error.ts';
import { currentContextOf } from './kubeconfig-contexts.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-kubeconfig-'));
afterAll(() => rmSync(folder, { recursive: true }));
const file = join(folder, 'config');

test.each([
  ['a context that is a text', 'contexts: [a]', 'contexts[0] must be an object'],
  ['a name that is a map', 'contexts: [{name: {a: 1}}]', 'contexts[0].name must be a text'],
  ['clusters that are a map', 'clusters: {a: 1}', 'clusters must be a list'],
  ['a text for the whole file', 'hello', 'it must be an object'],
  ['an empty entry', 'contexts:\n-\n', 'has no current context'],
])('%s', (_, text, message) => {
  writeFileSync(file, text);
  expect(() => currentContextOf(file)).toThrow(InputError);
  expect(() => currentContextOf(file)).toThrow(message);
});
