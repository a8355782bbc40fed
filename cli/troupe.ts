/** The command `troupe`: it finds the subcommand, runs it, and prints help and expected errors. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { parseArgs, renderUsage } from 'citty';
import { currentCode, describeCode } from '../deploy/code-version.ts';
import { closestFault } from '../deploy/faults/suggest-fault.ts';
import { FileError } from '../deploy/file-error.ts';
import { InputError } from '../deploy/input-error.ts';
import { shellQuote } from '../deploy/text/shell-quote.ts';
import { version } from '../deploy/version.ts';
import { packageFolder, pathFromHere } from '../lab/story/shipped-experiments.ts';
import { commands, usagesOf } from './commands.ts';
import { checkArguments, UsageError } from './shared/arguments.ts';
import type { CliCommand, CommandGroup } from './shared/cli-command.ts';
import { describeError, exitCodeOf } from './shared/describe-error.ts';
import { LargerHeapNeeded, startAgain } from './shared/larger-heap.ts';
import { hasColours, printNote } from './shared/terminal.ts';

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
    } else printNote(error instanceof InputError ? error.message : describeError(error));
    return exitCodeOf(error);
  }
}

async function dispatch([name = '--help', ...rest]: readonly string[]): Promise<number> {
  if (name === '--version' || name === '-v') return printHelp(describeCode(currentCode(version())));
  if (name === '--help' || name === '-h' || name === 'help') return printHelp(overview());
  const listed = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (listed === undefined) throw unknownCommand(name);
  const { command } = await listed.load();
  if (!('parts' in command)) return runCommand(name, command, rest);
  const [partName = '--help', ...partRest] = rest;
  if (partName === '--help' || partName === '-h') return printHelp(await helpOf(name, command));
  const part = Object.hasOwn(command.parts, partName) ? command.parts[partName] : undefined;
  if (part !== undefined) return runCommand(`${name} ${partName}`, part, partRest);
  const names = Object.keys(command.parts).map((one) => `${name} ${one}`);
  throw unknownCommand(`${name} ${partName}`, names);
}

/** Runs one command, or prints its help. */
async function runCommand(name: string, command: CliCommand, words: string[]): Promise<number> {
  if (words.includes('--help') || words.includes('-h')) return printHelp(await helpOf(name, command));
  const { args } = command;
  const parsed = parseArgs(checkArguments(name, args, words), args);
  return command.run({ rawArgs: [...words], args: parsed });
}

/** Returns the help for a command. */
async function helpOf(path: string, command: CliCommand | CommandGroup): Promise<string> {
  const [name = '', ...above] = path.split(' ').reverse();
  const { description, examples } = command;
  const parts = Object.entries('parts' in command ? command.parts : {}).map(([part, one]) => [
    part,
    { meta: { name: part, description: one.description } },
  ]);
  const definition = {
    meta: { name, description },
    ...('parts' in command ? { subCommands: Object.fromEntries(parts) } : { args: command.args }),
  };
  const usage = await renderUsage(definition, { meta: { name: ['troupe', ...above].join(' ') } });
  return `${usage}\n${examples}`;
}

function unknownCommand(name: string, names: readonly string[] = Object.keys(commands)): UsageError {
  const close = closestFault(name, names);
  const fix = close === undefined ? `the commands are ${names.join(', ')}` : `did you mean "troupe ${close}"?`;
  return new UsageError(`there is no command "${name}"`, fix);
}

/** Returns the help for all commands, made from their own lines. */
function overview(): string {
  const lines = [
    ...usagesOf(commands),
    ['COMMAND --help', 'explains a command'],
    ['--version', 'prints the version'],
  ] as const;
  const width = Math.max(...lines.map(([typed]) => typed.length)) + 2;
  return `Troupe plays Kubernetes clusters with statechart actors: live for kubectl, or in virtual time.

${lines.map(([typed, does]) => `  troupe ${typed.padEnd(width)}${does}`).join('\n')}

Try: troupe run experiments/guestbook.yaml`;
}

/** Prints a text of our own, which citty has coloured whatever it is printed to. */
function printHelp(text: string): number {
  const shown = withPackagePaths(text);
  process.stdout.write(`${hasColours(process.stdout) ? shown : stripVTControlCharacters(shown)}\n`);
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
