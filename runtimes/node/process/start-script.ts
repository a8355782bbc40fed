/** The script with which each process starts: `inside/` as one file, since Node's loader is the program's alone. */

import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type * as Esbuild from 'esbuild';
import { hashOfContent, nodeCache } from '../../modules/program-cache.ts';

let made: string | undefined;

/** Bundles the script from a checkout's source. */
export function bundleStartScript(entry: string): string {
  const { buildSync }: typeof Esbuild = createRequire(import.meta.url)('esbuild');
  const { outputFiles } = buildSync({
    entryPoints: [entry],
    bundle: true,
    write: false,
    platform: 'node',
    external: ['internal/*'],
    // A program may replace these globals.
    banner: { js: 'const { process, Buffer } = globalThis;' },
  });
  return outputFiles[0]?.text ?? '';
}

/** Returns the path of the script. A build has it ready. */
export function startScript(): string {
  if (import.meta.url.endsWith('.js')) return fileURLToPath(new URL('../inside.cjs', import.meta.url));
  if (made === undefined) {
    const text = bundleStartScript(fileURLToPath(new URL('../inside/main.ts', import.meta.url)));
    nodeCache.write(`${hashOfContent(text)}.cjs`, text);
    made = nodeCache.path(`${hashOfContent(text)}.cjs`);
  }
  return made;
}
