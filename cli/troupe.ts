/** The command `troupe`: it finds the subcommand, runs it, and prints help and expected errors. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ManifestError } from '../cluster/manifests/problem.ts';
import { currentCode, describeCode } from '../engine/process/code-version.ts';
import { version } from '../engine/process/version.ts';
import { FileError } from '../protocol/text/file-error.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { shellQuote } from '../protocol/text/shell-quote.ts';
import { packageFolder, pathFromHere } from '../story/shipped-experiments.ts';
import { rootCommand } from './commands.ts';
import { parseCommandLine } from './dispatch/command-line.ts';
import { findCommand } from './dispatch/command-tree.ts';
import { helpOf } from './dispatch/help.ts';
import { unknownCommand } from './dispatch/suggestions.ts';
import { UsageError } from './shared/arguments.ts';
import type { CliCommand, CommandLine } from './shared/cli-command.ts';
import { describeError, exitCodeOf } from './shared/describe-error.ts';
import { LargerHeapNeeded, startAgain } from './shared/larger-heap.ts';
import { printNote, terminalOutput } from './shared/terminal.ts';

/** Runs a command line, without the words `node` and `troupe`. Returns the exit code. */
export async function runTroupe(args: readonly string[]): Promise<number> {
  try {
    return await dispatch(args);
  } catch (error) {
    if (error instanceof LargerHeapNeeded) return startAgain(error);
    if (error instanceof UsageError) {
      printNote(withPackagePaths(error.message));
    } else if (error instanceof FileError) {
      const { path, what, fix } = error;
      printNote(new InputError([{ file: path, what, fix }]).message);
    } else
      printNote(error instanceof InputError || error instanceof ManifestError ? error.message : describeError(error));
    return exitCodeOf(error);
  }
}

async function dispatch(words: readonly string[]): Promise<number> {
  if (words[0] === '--version' || words[0] === '-v') return printHelp(describeCode(currentCode(version())));
  const { path, command, rest } = await findCommand(rootCommand, words);
  const isHelp = (word: string) => word === '--help' || word === '-h';
  // What follows `--` is the command of another program.
  const ownWords = rest.includes('--') ? rest.slice(0, rest.indexOf('--')) : rest;
  if ('table' in command) {
    const [word = '--help', ...below] = rest;
    if (word === 'help') return dispatch([...(path === '' ? [] : path.split(' ')), ...below, '--help']);
    if (!isHelp(word)) throw await unknownCommand(rootCommand, path, word);
  } else if (!ownWords.some(isHelp))
    return runCommand(command, await parseCommandLine(rootCommand, path, command, rest));
  return printHelp(helpOf({ path, command }));
}

async function runCommand(command: CliCommand, line: CommandLine): Promise<number> {
  if (Object.values(command.args).some(({ writes }) => writes !== undefined)) {
    // Imported only here, so that commands which write nothing start without it.
    const { checkOutputs } = await import('./shared/output-files.ts');
    try {
      checkOutputs(command.args, line);
    } catch (error) {
      if (!(error instanceof FileError) || command.refuseOutput === undefined) throw error;
      return command.refuseOutput(error, line);
    }
  }
  return command.run(line);
}

/** Prints a text of our own, with its headings in bold. */
function printHelp(text: string): number {
  const { bold } = terminalOutput().colours;
  process.stdout.write(`${withPackagePaths(text).replace(/^[A-Z][A-Z ]+$/gm, (heading) => bold(heading))}\n`);
  return 0;
}

/** Returns a help text whose examples and pages are named from the current folder. */
function withPackagePaths(text: string): string {
  return text.replace(/(?<![\w./-])(?:docs|experiments)\/[\w./-]*\w/g, packagePath);
}

function packagePath(name: string): string {
  const path = join(packageFolder, name);
  if (existsSync(name) || !existsSync(path)) return name;
  return shellQuote(pathFromHere(path));
}
