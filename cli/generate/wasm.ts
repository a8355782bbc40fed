/** `troupe generate wasm`: builds a Go program into a file that runs on machines without Go. */

import { readFileSync } from 'node:fs';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { binaryOf, readGoModule } from '../../runtimes/go/modules.ts';
import { refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, outputFile, positional } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Builds a Go program for the simulation, and prints its hash. An image or --addon can name the file on a machine without Go or the source (docs/reference/go.md). Exit code: 0 done, 1 it cannot be built or written, 2 bad usage.',
  examples: `EXAMPLES

  troupe generate wasm ./cmd/manager manager.wasm
`,
  args: {
    package: positional('The folder of the main package'),
    file: outputFile(positional('The file to write'), outputKinds.wasm),
  },
  run({ args }) {
    const { file } = args;
    refuseExtra(args._, 2);
    if (!file.endsWith('.wasm')) throw new UsageError(`${file} must end with .wasm`, `write ${file}.wasm`);
    const module = readGoModule(args.package);
    const content = readFileSync(binaryOf(module));
    writeOutput(file, outputKinds.wasm, content);
    printLine(`${file}  ${module.hash}, ${(content.length / 1e6).toFixed(0)} MB`);
    return 0;
  },
});
