/** The built program with its packages for an architecture, and the probe of the quick tier beside it. */

import { cpSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { buildSync } from 'esbuild';
import { builtProgram } from '../built.ts';
import { type ArchitectureName, cachedFolder, outputOf } from './debian.ts';

const root = join(import.meta.dirname, '..', '..');
export const probeFolder = join(root, 'test', 'linux', 'fixed-machine');

function packagesFor(architecture: ArchitectureName): string {
  const files = ['package.json', 'package-lock.json'];
  return cachedFolder(`packages-${architecture}`, readFileSync(join(root, 'package-lock.json'), 'utf8'), (folder) => {
    for (const file of files) cpSync(join(root, file), join(folder, file));
    outputOf(folder, 'npm', 'ci', '--omit=dev', '--ignore-scripts', '--no-audit', `--cpu=${architecture}`);
  });
}

/** Fills a new folder, in which `dist/cli/main.js` is the command and `probe/main.js` prints what the probe sees. */
export function installTroupe(folder: string, architecture: ArchitectureName): void {
  outputOf(root, 'cp', '--archive', '--link', packagesFor(architecture), folder);
  for (const path of [relative(root, builtProgram()), join('dist', 'cli')])
    cpSync(join(root, path), join(folder, path), { recursive: true });
  cpSync(join(probeFolder, architecture), join(folder, 'probe', architecture), { recursive: true });
  // An emulated machine would need minutes to load the sources.
  buildSync({
    entryPoints: [join(probeFolder, 'probe-output.ts')],
    outfile: join(folder, 'probe', 'main.js'),
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
  });
}
