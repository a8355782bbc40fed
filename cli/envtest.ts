/** `troupe test envtest`: makes the folder from which the tests of Go operators start their API server. */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkOutput, writeOutput } from '../cluster/files/output-file.ts';
import { outputKinds } from '../engine/disk/output-kinds.ts';
import { standIns } from './envtest/stand-ins.ts';
import { refuseExtra, UsageError } from './shared/arguments.ts';
import { defineCommand, outputFolder } from './shared/cli-command.ts';
import { printLine } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Makes a folder with kube-apiserver, etcd and kubectl for tests that use envtest, and prints its path. Exit code: 0 done, 1 the folder cannot be written, 2 bad usage.',
  examples: `EXAMPLES

  export KUBEBUILDER_ASSETS=$(troupe test envtest)
  go test ./...                                      as always, with an API server of Troupe
  TROUPE_ENVTEST=controllers go test ./...           with the scheduler, the controllers and garbage collection
  TROUPE_ENVTEST=nodes=3 go test ./...               with three nodes, too: pods run
`,
  args: {
    folder: outputFolder({
      type: 'positional',
      description: 'The folder; by default one of your cache',
      required: false,
    }),
  },
  run({ args }) {
    const { folder = defaultFolder(process.env) } = args;
    refuseExtra(args._, 1);
    const target = resolve(folder);
    const files = standIns(builtScripts(), target).map(({ path, content }) => ({ path: join(target, path), content }));
    for (const { path } of files) checkOutput(path, outputKinds.envtestProgram);
    // Other tests may start these programs right now: they get the old file or the new one.
    for (const { path, content } of files) writeOutput(path, outputKinds.envtestProgram, content);
    printLine(target);
    return 0;
  },
});

function defaultFolder({ XDG_CACHE_HOME, HOME = '/tmp' }: NodeJS.ProcessEnv): string {
  return join(XDG_CACHE_HOME || join(HOME, '.cache'), 'troupe', 'envtest');
}

/** Returns the folder of the scripts, which only a build has. */
function builtScripts(): string {
  const folder = join(dirname(fileURLToPath(import.meta.url)), 'envtest');
  if (existsSync(join(folder, 'etcd.cjs'))) return folder;
  throw new UsageError('these are the sources of Troupe', 'run npm run build, and then dist/cli/main.js test envtest');
}
