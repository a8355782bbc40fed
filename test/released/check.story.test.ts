/** Goal: `troupe check` still reads the `troupe-app.yaml` of each release, and its JSON has every field of that release. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { builtProgram } from '../built.ts';
import { shapesOf } from './json-shapes.ts';
import { checkedVersions, storedFiles } from './stored-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-released-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each(checkedVersions)('a check keeps the corrections in the file of %s, and prints its fields', (version) => {
  const stored = storedFiles.find(({ kind, name }) => kind === 'checked folder' && name.includes(version));
  const cwd = stored?.copyTo(join(folder, version)) ?? '';
  const file = join(cwd, 'troupe-app.yaml');
  const corrected = readFileSync(file, 'utf8')
    .replace('accept:', 'accept:\n  pod/orders-db: it is managed')
    .replace('target: shop/production', 'target: shop/staging');
  writeFileSync(file, corrected);
  const words = [join(builtProgram(), 'cli', 'main.js'), 'check', 'shop', '--json', '--jobs', '1'];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  expect(status, stderr).toBe(1);
  expect(readFileSync(file, 'utf8')).toBe(corrected);

  const report = JSON.parse(stdout);
  expect(report.findings).toContainEqual(expect.objectContaining({ key: 'pod/orders-db', accepted: 'it is managed' }));
  expect(report.findings[0].position.file).toMatch(version === '0.4.0' ? /^shop\/staging\// : /^shop\//);
  const released = JSON.parse(readFileSync(join(import.meta.dirname, `output/${version}-check.json`), 'utf8'));
  const today = new Set(shapesOf('', report));
  expect(shapesOf('', released).filter((shape) => !today.has(shape))).toEqual([]);
});
