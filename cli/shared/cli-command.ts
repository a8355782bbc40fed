/** What a command of `troupe` consists of. The compiler asks for every part; the help and the completion are made of them. */

import type { ArgDef, CommandContext } from 'citty';
import type { OutputFile } from '../../cluster/files/output-file.ts';
import type { OutputKind } from '../../engine/disk/output-kinds.ts';
import type { FileError } from '../../protocol/text/file-error.ts';

/** An option, or a positional argument. */
export type Argument = ArgDef & {
  /** The section of the help that lists it. */
  readonly heading?: string;
  /** Whether a positional argument can be given several times. */
  readonly isList?: boolean;
  /** Whether it is a path that is only read. `examples/…` then means the package's, unless the current folder has it. */
  readonly isInput?: boolean;
  /** Set if it names what the command writes. Returns the files that can be checked before the command begins. */
  readonly writes?: FilesOfOutput;
  /** Whether what it writes is a folder. */
  readonly isFolder?: boolean;
};

type FilesOfOutput = (value: string, args: CommandLine['args']) => readonly OutputFile[];

/** The options and positional arguments of a command, by name. */
export type Arguments = Readonly<Record<string, Argument>>;

/** A command of `troupe`. */
export interface CliCommand {
  /** What it does, with its exit codes. */
  readonly description: string;
  /** The end of its help text. */
  readonly examples: string;
  readonly args: Arguments;
  /** The options that most people need, if it has many. Its help begins with them, in this order. */
  readonly commonOptions?: readonly string[];
  /** Reports an output that cannot be written, if the command has its own way. Returns the exit code. */
  readonly refuseOutput?: (error: FileError, line: CommandLine) => number;
  /** Runs it. Returns the exit code. */
  readonly run: (line: CommandLine) => number | Promise<number>;
}

/** A command whose next word is the name of one of its parts. */
export interface CommandGroup extends Pick<CliCommand, 'description' | 'examples'> {
  readonly parts: Readonly<Record<string, CliCommand>>;
}

/** The parsed command line of a command, and its words as they were typed. */
export type CommandLine<Args extends Arguments = Arguments> = Pick<CommandContext<Args>, 'args' | 'rawArgs'>;

/** Defines a command. */
export function defineCommand<const Args extends Arguments>(
  command: Omit<CliCommand, 'args' | 'commonOptions' | 'refuseOutput' | 'run'> & {
    readonly args: Args;
    readonly commonOptions?: readonly (keyof NoInfer<Args>)[];
    readonly refuseOutput?: (error: FileError, line: CommandLine<Args>) => number;
    readonly run: (line: CommandLine<Args>) => number | Promise<number>;
  },
): CliCommand {
  return command as unknown as CliCommand;
}

/** The letter that stands for an option. */
type OtherNames = { readonly alias?: string };

/** Defines an option with a value. */
export function option(valueHint: string, description: string, names: OtherNames = {}) {
  return { type: 'string', valueHint, description, ...names } as const;
}

/** Returns an argument as a path that the command only reads. */
export function input<const Defined extends Argument>(argument: Defined): Defined {
  return { ...argument, isInput: true };
}

/** Returns an argument as a file that the command writes. A function gives the files where other options have a say. */
export function outputFile<const Defined extends Argument>(
  argument: Defined,
  kind: OutputKind | FilesOfOutput,
): Defined {
  return { ...argument, writes: typeof kind === 'function' ? kind : (path: string) => [{ path, kind }] };
}

/** Returns an argument as a folder that the command writes to, with the files whose names are known beforehand. */
export function outputFolder<const Defined extends Argument>(
  argument: Defined,
  files: FilesOfOutput = () => [],
): Defined {
  return { ...argument, writes: files, isFolder: true };
}

/** Defines an option without a value. */
export function flag(description: string, names: OtherNames = {}) {
  return { type: 'boolean', description, ...names } as const;
}

/** Defines a positional argument that must be given. */
export function positional(description: string, more: { readonly isList?: true; readonly valueHint?: string } = {}) {
  return { type: 'positional', description, required: true, ...more } as const;
}

/** Puts options under a heading of the help. */
export function under<const Args extends Arguments>(heading: string, options: Args): Args {
  return Object.fromEntries(Object.entries(options).map(([name, one]) => [name, { ...one, heading }])) as Args;
}

/** The option `--json` of commands that print a list. */
export const jsonLines = flag('Prints JSON, one object per line');
