/** Finds commands in the table by their words, and loads them. */

import type { CliCommand, CommandGroup } from '../shared/cli-command.ts';
import { migrateServiceWords } from './service-words.ts';

/** A command in the table. Its file is loaded only when it is needed. */
interface ListedCommand {
  /** Its line in the help of its group. */
  readonly summary: string;
  readonly load: () => Promise<{ readonly command: CliCommand | CommandGroup }>;
}

/** A group in the table. */
interface ListedGroup {
  readonly summary: string;
  readonly description: string;
  readonly parts: CommandTable;
}

/** Commands and groups by name. */
export type CommandTable = Readonly<Record<string, ListedCommand | ListedGroup>>;

/** A group whose commands are not loaded yet. */
export interface OpenGroup extends Pick<CommandGroup, 'description' | 'examples'> {
  readonly table: CommandTable;
  /** For `troupe` itself: the same commands, under the headings of its help. */
  readonly byJob?: Readonly<Record<string, CommandTable>>;
}

/** A command or group, and its words after `troupe`: `lab run`; empty for `troupe` itself. */
export interface FoundCommand {
  readonly path: string;
  readonly command: CliCommand | OpenGroup;
}

/** Returns the group of all commands. */
export function rootOf(byJob: Readonly<Record<string, CommandTable>>): FoundCommand {
  return {
    path: '',
    command: { description: '', examples: '', table: Object.assign({}, ...Object.values(byJob)), byJob },
  };
}

/** Follows the words as far as they name commands. Returns where they lead, and the other words. */
export async function findCommand(
  root: FoundCommand,
  words: readonly string[],
): Promise<FoundCommand & { readonly rest: string[] }> {
  const rest = migrateServiceWords(words);
  let found = root;
  while ('table' in found.command && Object.hasOwn(found.command.table, rest[0] ?? ''))
    found = await openPart(found.path, found.command, rest.shift() as string);
  return { ...found, rest };
}

/** Loads all commands and groups, each after the group that it belongs to. */
export async function allCommands({ path, command }: FoundCommand): Promise<FoundCommand[]> {
  const all = [{ path, command }];
  if (!('table' in command)) return all;
  // One after the other: from a checkout, the TypeScript loader would hand out modules that have not run to their end.
  for (const name of Object.keys(command.table)) all.push(...(await allCommands(await openPart(path, command, name))));
  return all;
}

async function openPart(above: string, { table }: OpenGroup, name: string): Promise<FoundCommand> {
  const path = `${above} ${name}`.trim();
  const listed = table[name] as CommandTable[string];
  if ('parts' in listed)
    return { path, command: { description: listed.description, examples: '', table: listed.parts } };
  const { command } = await listed.load();
  return { path, command: 'parts' in command ? { ...command, table: tableOf(command) } : command };
}

/** Returns the table of a group that makes its commands itself, as `troupe fault` does from the kinds of faults. */
function tableOf({ parts }: CommandGroup): CommandTable {
  const listed = (command: CliCommand) => ({
    summary: firstSentence(command.description),
    load: async () => ({ command }),
  });
  return Object.fromEntries(Object.entries(parts).map(([name, command]) => [name, listed(command)]));
}

/** Returns the first sentence of a description, without its full stop. */
export function firstSentence(text: string): string {
  return text.replace(/\. .*$|\.$/s, '');
}
