/** The build treats the paths of Windows like those of Linux and macOS. */

import { posix, win32 } from 'node:path';
import { expect, test } from 'vitest';
import { isPackageImport, linkToOutputFolder, relocateImportMeta } from './module-paths.mjs';

test.each([
  ['xstate', true, win32],
  ['@noble/hashes/sha2.js', true, posix],
  ['node:fs', true, win32],
  ['../engine.ts', false, win32],
  ['/src/troupe/cli/main.ts', false, posix],
  ['C:\\src\\troupe\\cli\\main.ts', false, win32],
  ['C:/src/troupe/cli/main.ts', false, win32],
  ['\\\\server\\troupe\\cli\\main.ts', false, win32],
])('%s stays outside the bundle: %s', (id, isPackage, paths) => {
  expect(isPackageImport(id, paths)).toBe(isPackage);
});

// Pasted into a string literal, the backslashes of this path became a carriage return and a tab.
test.each([
  ['lab\\runs\\trial\\pool.ts', 'shared/pool.js', '..', win32],
  ['lab/runs/trial/pool.ts', 'lab/runs/trial/worker.js', '../../..', posix],
  ['lab/runs/trial/pool.ts', 'main.js', '.', posix],
])('%s finds its own place from the bundle %s', (file, bundleName, up, paths) => {
  const built = (code: string) => linkToOutputFolder(relocateImportMeta(code, file, paths), bundleName);
  expect(built('import.meta.url')).toBe(`new URL("${up}/lab/runs/trial/pool.js", import.meta.url).href`);
  expect(built('import.meta.dirname')).toContain(`fileURLToPath(new URL("${up}/lab/runs/trial", import.meta.url))`);
});
