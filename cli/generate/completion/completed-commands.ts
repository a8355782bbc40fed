/** Reads from the definitions of all commands what can be typed after each. */

import { experimentNames, outageNames } from '../../../story/shipped-experiments.ts';
import { allCommands, type FoundCommand, firstSentence } from '../../dispatch/command-tree.ts';
import type { Argument } from '../../shared/cli-command.ts';

/** An option as a shell completes it. */
export interface CompletedOption {
  /** `--output`. */
  readonly name: string;
  /** `-o`. */
  readonly letters: readonly string[];
  readonly description: string;
  /** The name of its value; undefined for an option without one. */
  readonly value: string | undefined;
  /** Whether its value is a path. */
  readonly takesFiles: boolean;
}

/** What can be typed after the words of a command. */
export interface CompletedCommand {
  /** The words after `troupe`: `lab run`; empty for `troupe` itself. */
  readonly path: string;
  readonly description: string;
  readonly options: readonly CompletedOption[];
  /** Whether these words go on with the name of a subcommand. */
  readonly hasParts: boolean;
  /** Arguments that are known words. */
  readonly words: readonly string[];
  readonly takesFiles: boolean;
}

/** Returns all commands and their parts, each after the one that it belongs to. */
export async function completedCommands(root: FoundCommand): Promise<CompletedCommand[]> {
  return (await allCommands(root)).map(completedCommand);
}

/** Returns the commands that come directly after a path, with their last words. */
export function nextCommands(commands: readonly CompletedCommand[], path: string): [string, CompletedCommand][] {
  const start = path === '' ? '' : `${path} `;
  return commands.flatMap((command): [string, CompletedCommand][] => {
    const word = command.path.startsWith(start) ? command.path.slice(start.length) : '';
    return word === '' || word.includes(' ') ? [] : [[word, command]];
  });
}

/** Returns lines for bash and zsh that set `command` to the words typed so far, and `depth` to the index after them. */
export function findCommandLines(commands: readonly CompletedCommand[], word: string, cursor: string): string {
  const groups = commands.filter(({ hasParts }) => hasParts).map(({ path }) => `'${path}'`);
  return `  while ((depth < ${cursor})); do
    case $command in
      ${groups.join(' | ')}) command=\${command:+$command }${word} depth=$((depth + 1)) ;;
      *) break ;;
    esac
  done`;
}

/** The names that an argument can have, by what it is called. */
const shippedNames: Readonly<Record<string, () => string[]>> = { story: experimentNames, outage: outageNames };

function completedCommand({ path, command }: FoundCommand): CompletedCommand {
  const hasParts = 'table' in command;
  const args = Object.entries(hasParts ? {} : command.args);
  const positionals = args.filter(([, { type }]) => type === 'positional');
  const words = positionals.flatMap(
    ([name, { valueHint = '' }]) => shippedNames[name]?.() ?? valueHint.split('|').filter((word) => word !== ''),
  );
  return {
    path,
    description: firstSentence(command.description),
    options: [
      ...args.filter((arg) => !positionals.includes(arg)).map(completedOption),
      { name: '--help', letters: ['-h'], description: 'Prints the help', value: undefined, takesFiles: false },
    ],
    hasParts,
    words,
    takesFiles: positionals.some(([, { valueHint }]) => valueHint === undefined),
  };
}

function completedOption([name, definition]: [string, Argument]): CompletedOption {
  const { type, description = '', valueHint = 'VALUE' } = definition;
  const letters = 'alias' in definition ? [definition.alias ?? []].flat() : [];
  const value = type === 'string' ? valueHint : undefined;
  const takesFiles = value !== undefined && /^(FILE|DIR|FOLDER|PATH$)/.test(value);
  return { name: `--${name}`, letters: letters.map((letter) => `-${letter}`), description, value, takesFiles };
}
