/**
 * Builds the program into `dist`, unless it has been built from the same sources. Running programs keep their build.
 * With `--print` it prints the folder of the build.
 */

import { join } from 'node:path';
import { newestBuild } from './cli/build/output-folder.mjs';

const root = import.meta.dirname;
/** The modules that users start or import. */
const entries = ['cli/main', 'cli/testing-api', 'cluster/addons/actors-api', 'bench/main'];

async function build(folder) {
  // Loaded only when there is something to build.
  const { buildInto } = await import('./cli/build/bundle.mjs').catch((error) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND' || !error.message.startsWith('Cannot find package')) throw error;
    // With --global, npm does not install the dependencies of a git URL before it builds the package.
    const fix =
      process.env.npm_config_global === 'true'
        ? 'run npm pack with the same git URL, then npm install --global with the .tgz file that it writes'
        : 'run npm ci first';
    process.stderr.write(`Troupe cannot be built: its dependencies are not installed\n    fix: ${fix}\n`);
    process.exit(1);
  });
  await buildInto(folder, entries);
}

const folder = await newestBuild({ root, output: join(root, 'dist'), entries, build });
if (process.argv.includes('--print')) process.stdout.write(`${folder}\n`);
