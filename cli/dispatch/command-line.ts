/** Parses a command line before anything runs. */

import { parseArgs } from 'citty';
import { findExample } from '../../story/shipped-experiments.ts';
import { checkArguments, mapInputs, refuseExtra, UnknownOptionError, UsageError } from '../shared/arguments.ts';
import type { CliCommand, CommandLine } from '../shared/cli-command.ts';
import type { FoundCommand } from './command-tree.ts';
import { usageOf } from './help.ts';
import { explainOption } from './suggestions.ts';

/** Parses the words after the name of a command. @throws UsageError */
export async function parseCommandLine(
  root: FoundCommand,
  path: string,
  command: CliCommand,
  words: string[],
): Promise<CommandLine> {
  const rawArgs = mapInputs(command.args, words, findExample);
  try {
    const args = parseArgs(checkArguments(path, command.args, rawArgs), command.args);
    if (Object.values(command.args).every(({ type }) => type !== 'positional')) refuseExtra(args._, 0);
    return { rawArgs, args };
  } catch (error) {
    if (error instanceof UnknownOptionError) throw await explainOption(root, path, command.args, error);
    const [, missing] = /^Missing required positional argument: (.*)/.exec((error as Error).message) ?? [];
    if (missing === undefined) throw error;
    throw new UsageError(`troupe ${path} needs ${missing}`, `write ${usageOf({ path, command })}`);
  }
}
