/** `troupe generate completion`: prints a script that completes the commands and options of `troupe` in a shell. */

import { closestWord } from '../../protocol/spelling.ts';
import type { FoundCommand } from '../dispatch/command-tree.ts';
import { refuseExtra, UsageError } from '../shared/arguments.ts';
import { type CliCommand, defineCommand, positional } from '../shared/cli-command.ts';
import { bashCompletion } from './completion/bash.ts';
import { completedCommands } from './completion/completed-commands.ts';
import { fishCompletion } from './completion/fish.ts';
import { zshCompletion } from './completion/zsh.ts';

/** The scripts by shell. */
const scripts = { bash: bashCompletion, zsh: zshCompletion, fish: fishCompletion };
const shells = Object.keys(scripts);

/** Returns the command, which completes all commands below `root`. */
export function completionOf(root: FoundCommand): CliCommand {
  return defineCommand({
    description:
      'Prints a shell script that completes commands, options, files and the names of experiments. Exit code: 0 done, 2 bad usage.',
    examples: `EXAMPLES

  troupe generate completion bash > ~/.local/share/bash-completion/completions/troupe
  troupe generate completion zsh > ~/.zfunc/_troupe
  troupe generate completion fish > ~/.config/fish/completions/troupe.fish

bash needs the package bash-completion; zsh needs fpath+=(~/.zfunc) before compinit in ~/.zshrc.
Generate the file again after you upgrade Troupe, and start a new shell.
`,
    args: {
      shell: positional('bash, zsh or fish', { valueHint: shells.join('|') }),
    },
    async run({ args }) {
      const { shell } = args;
      refuseExtra(args._, 1);
      if (!Object.hasOwn(scripts, shell)) throw unknownShell(shell);
      process.stdout.write(scripts[shell as keyof typeof scripts](await completedCommands(root)));
      return 0;
    },
  });
}

function unknownShell(shell: string): UsageError {
  const close = closestWord(shell, shells);
  const fix = close === undefined ? `the shells are ${shells.join(', ')}` : `did you mean "${close}"?`;
  return new UsageError(`there is no completion for "${shell}"`, fix);
}
