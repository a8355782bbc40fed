/** Gives each test a folder of its own, with an empty cache. */

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import type { ImageFiles } from '../../../../kernel/files/image-files.ts';

/** Returns a new folder. The user's cache is in it until the test ends. */
export function folderWithCache(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-images-')));
  vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  return folder;
}

/** Writes files below a folder, and returns that. */
export function writeFiles(folder: string, files: Readonly<Record<string, unknown>>): string {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content as string | Uint8Array);
  }
  return folder;
}

/** Returns the texts of all files below a directory, and the targets of its links, by their paths. */
export function contentsOf(files: ImageFiles, directory = '/'): Record<string, string> {
  const rows = files.namesAt(directory).flatMap((name) => {
    const path = join(directory, name);
    const { source, target } = files.entryAt(path) ?? {};
    if (source !== undefined) return [[path, readFileSync(source, 'utf8')]];
    return target === undefined ? Object.entries(contentsOf(files, path)) : [[path, `-> ${target}`]];
  });
  return Object.fromEntries(rows);
}
