/** Says what was probably meant by an unknown command or option. */

import { closestFault } from '../../faults/commands/suggest-fault.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { type UnknownOptionError, UsageError } from '../shared/arguments.ts';
import type { Arguments } from '../shared/cli-command.ts';
import { allCommands, type FoundCommand } from './command-tree.ts';

/** The most commands that a fix names. */
const namedMax = 3;

/** Returns the error for a word that is no command of a group. */
export async function unknownCommand(root: FoundCommand, group: string, word: string): Promise<UsageError> {
  const paths = (await allCommands(root)).map(({ path }) => path).filter((path) => path !== '');
  // Of commands with the same name, the one in this group comes first, and then the one with the fewest words.
  const rank = (path: string) => (groupOf(path) === group ? 0 : path.split(' ').length);
  const named = paths.sort((a, b) => rank(a) - rank(b)).map((path) => [nameOf(path), path] as const);
  const known = [...named, ...paths.map((path) => [path.replaceAll(' ', '-'), path] as const)];
  const close = (group === 'fault' ? closestFault : closestWord)(
    word,
    known.map(([name]) => name),
  );
  const meant = known.find(([name]) => name === close)?.[1];
  return new UsageError(
    `there is no command "${`${group} ${word}`.trim()}"`,
    meant === undefined ? `see ${`troupe ${group}`.trim()} --help` : `did you mean "troupe ${meant}"?`,
  );
}

/** Adds to the error for an unknown option which one is spelled alike, and which commands have it. */
export async function explainOption(
  root: FoundCommand,
  path: string,
  args: Arguments,
  error: UnknownOptionError,
): Promise<UsageError> {
  const name = error.typed.replace(/^-+/, '').replace(/=.*/s, '');
  const names = optionNames(args);
  const close = closestWord(name, names) ?? names.find((one) => name.length > 2 && one.startsWith(name));
  const owners = names.includes(name) ? [] : await ownersOf(root, name, path);
  const fixes = [
    ...(owners.length === 0 ? [] : [`--${name} is an option of ${owners.join(', ')}`]),
    close === undefined ? error.fix : `did you mean "--${close}"?`,
  ];
  return new UsageError(`troupe ${path} has no option "${error.typed}"`, fixes.join('; '));
}

/** Returns the relatives of a command that have an option: those of the same name, or else those of its group. */
async function ownersOf(root: FoundCommand, option: string, path: string): Promise<string[]> {
  const owners = (await allCommands(root)).flatMap((one) =>
    'args' in one.command && optionNames(one.command.args).includes(option) ? [one.path] : [],
  );
  const relatives = [nameOf, groupOf].map((partOf) => owners.filter((owner) => partOf(owner) === partOf(path)));
  const named = [...relatives, owners].find(({ length }) => length > 0) ?? [];
  return [...named.slice(0, namedMax).map((owner) => `troupe ${owner}`), ...(named.length > namedMax ? ['…'] : [])];
}

function optionNames(args: Arguments): string[] {
  return Object.keys(args).filter((name) => args[name]?.type !== 'positional');
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf(' ') + 1);
}

function groupOf(path: string): string {
  return path.split(' ').slice(0, -1).join(' ');
}
