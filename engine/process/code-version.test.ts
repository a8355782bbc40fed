/** Tests of the code's fingerprint: the same for the same code, and another one for any change to what runs. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { codeFingerprint, currentCode } from './code-version.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-code-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

test('the fingerprint covers the code that runs and its packages, but no tests, types, gateway or commands', () => {
  for (const layer of ['protocol', 'kernel', 'actors', 'engine', 'runtimes', 'cluster', 'faults', 'trace', 'deploy'])
    write(`${layer}/a.ts`, layer);
  write('package.json', '{"version": "1", "dependencies": {"xstate": "5"}}');
  const first = codeFingerprint(folder);
  expect(first).toMatch(/^[0-9a-f]{12}$/);
  for (const path of ['actors/a.test.ts', 'actors/testing/b.ts', 'actors/a.d.ts', 'actors/a.js.map', 'cli/a.ts']) {
    write(path, 'new');
    expect(codeFingerprint(folder)).toBe(first);
  }
  write('package.json', '{"version": "2", "dependencies": {"xstate": "5"}}');
  expect(codeFingerprint(folder)).toBe(first);
  const seen = new Set([first]);
  for (const [path, text] of [
    ['engine/deep/b.js', ''],
    ['engine/deep/b.js', 'x'],
    ['actors/a.ts', 'actors!'],
    ['package.json', '{"dependencies": {"xstate": "6"}}'],
  ] as const) {
    write(path, text);
    expect(seen).not.toContain(codeFingerprint(folder));
    seen.add(codeFingerprint(folder));
  }
});

test('this process has a fingerprint', () => {
  expect(currentCode('1.2.3')).toMatchObject({
    version: '1.2.3',
    fingerprint: expect.stringMatching(/^[0-9a-f]{12}$/),
  });
  expect(currentCode('1.2.3')).toEqual(currentCode('1.2.3'));
});
