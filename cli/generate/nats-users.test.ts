/** Tests `troupe generate nats-users`: whom a NATS server lets in, and what is kept when it runs again. */

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-nats-users-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();
const file = join(folder, 'users.yaml');
const users = join(folder, 'users');
const read = (name: string) => readFileSync(join(users, name), 'utf8');

test('a key is for its owner alone, and outlives all changes of the users', async () => {
  writeFileSync(file, 'hosts: { a: { control: true } }');
  expect(await runTroupe(['generate', 'nats-users', file, users]), output.err).toBe(0);
  expect(output.out).toContain(`the key of a: --nats-nkey ${join(users, 'a.nk')}`);
  expect(statSync(join(users, 'a.nk')).mode & 0o777).toBe(0o600);
  const key = read('a.nk');
  const config = read('users.conf');

  writeFileSync(file, 'hosts: { a: { control: true }, b/c: { nodes: b-1..b-3 } }');
  expect(await runTroupe(['generate', 'nats-users', file, users])).toBe(1);
  expect(output.err).toMatch(
    /users\.conf: already exists with different content\n {4}fix: replace it with --overwrite/,
  );
  expect([read('a.nk'), read('users.conf')]).toEqual([key, config]);

  expect(await runTroupe(['generate', 'nats-users', file, users, '--overwrite'])).toBe(0);
  expect(read('a.nk')).toBe(key);
  expect(read('b%2Fc.nk')).toMatch(/^SU/);
  expect(read('users.conf')).toContain('"c.node.b-3.>"');
  expect(await runTroupe(['generate', 'nats-users', file, users]), 'nothing new').toBe(0);
});

test.each([
  ['hosts: { a: { node: a-1 } }', ': hosts.a.node: is not a known field\n    fix: write control, nodes\n'],
  ['hosts: [a', /: is not valid YAML: .* at line 1, column \d+\n {4}fix: /],
  ['', ': hosts: names nobody\n    fix: write hosts: { control-1: { control: true } }\n'],
])('a file with %j is refused, with the field and the fix', async (text, message) => {
  writeFileSync(file, text);
  expect(await runTroupe(['generate', 'nats-users', file, join(folder, 'none')])).toBe(1);
  expect(output.err).toEqual(message instanceof RegExp ? expect.stringMatching(message) : `${file}${message}`);
  expect(() => statSync(join(folder, 'none'))).toThrow('ENOENT');
});
