/** The version that a process reports. */

import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test('a running process keeps its version when the package is upgraded', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-version-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const install = (version: string) =>
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'troupe', version }));
  install('1.0.0');
  copyFileSync(join(import.meta.dirname, 'version.ts'), join(folder, 'version.ts'));
  const { version } = (await import(join(folder, 'version.ts'))) as typeof import('./version.ts');
  expect(version()).toBe('1.0.0');
  install('2.0.0');
  expect(version()).toBe('1.0.0');
});
