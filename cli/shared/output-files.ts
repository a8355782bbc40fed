/** Checks, before a command begins its work, that it can write its results and that they replace nothing of the user's. */

import { existsSync, statSync } from 'node:fs';
import { checkOutput, identityOf } from '../../cluster/files/output-file.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { givenValues, UsageError } from './arguments.ts';
import type { Argument, Arguments, CommandLine } from './cli-command.ts';

/** Returns whether the value of an argument can be a path. */
export function takesPath({ type, valueHint = '' }: Argument): boolean {
  return type === 'positional' || ['FILE', 'DIR', 'PATH'].includes(valueHint);
}

/**
 * Checks the outputs of a command line. Every other path on it counts as an input.
 *
 * @throws UsageError for a file that is named twice, FileError for one that cannot or must not be written
 */
export function checkOutputs(definitions: Arguments, { args, rawArgs }: CommandLine): void {
  const paths = givenValues(definitions, rawArgs).filter(({ argument, value }) => takesPath(argument) && value !== '-');
  const uses = new Map<string | undefined, string>();
  for (const { argument, value } of paths) if (argument.writes === undefined) uses.set(identityOf(value), value);
  const outputs = new Map<string | undefined, string>();
  for (const { name, argument, value } of paths) {
    if (argument.writes === undefined) continue;
    const label = argument.type === 'positional' ? 'the output' : `--${name}`;
    if (value === '' || value.startsWith('--'))
      throw new UsageError(`${label} needs a name, not "${value}"`, `write one${afterOption(label)}`);
    if (argument.isFolder && existsSync(value) && !statSync(value).isDirectory())
      throw new FileError(value, 'is not a folder', 'name another');
    for (const { path, kind } of argument.writes(value, args)) {
      const identity = identityOf(path);
      if (identity !== undefined && uses.has(identity)) throw readAndWritten(path, label, uses.get(identity));
      const other = identity === undefined ? undefined : outputs.get(identity);
      if (other !== undefined && other !== label)
        throw new UsageError(`${other} and ${label} both name ${path}`, 'give each its own file');
      outputs.set(identity, label);
      checkOutput(path, kind);
    }
  }
}

/** Refuses an output that is among files which a command has found to read. @throws UsageError */
export function checkIsNotRead(path: string, inputs: readonly string[]): void {
  const identity = identityOf(path);
  const input = identity === undefined ? undefined : inputs.find((one) => identityOf(one) === identity);
  if (input !== undefined) throw readAndWritten(path, 'the output', input);
}

function readAndWritten(path: string, label: string, input = path): UsageError {
  const which = input === path ? path : `${path}, which is ${input},`;
  return new UsageError(`${which} cannot be read and written at once`, `name another file${afterOption(label)}`);
}

function afterOption(label: string): string {
  return label.startsWith('--') ? ` after ${label}` : '';
}
