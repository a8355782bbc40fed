/** Finds commands in the table by their words, and loads them. */

import { type CommandTable, commandsByJob } from '../commands.ts';
import type { CliCommand, CommandGroup } from '../shared/cli-command.ts';

/** A group whose commands are not loaded yet. */
export interface OpenGroup extends Pick<CommandGroup, 'description' | 'examples'> {
  readonly table: CommandTable;
}

/** A command or group, and its words after `troupe`: `lab run`; empty for `troupe` itself. */
export interface FoundCommand {
  readonly path: string;
  readonly command: CliCommand | OpenGroup;
}

const commands: CommandTable = Object.assign({}, ...Object.values(commandsByJob));
const root: FoundCommand = { path: '', command: { description: '', examples: '', table: commands } };

/** The present words of the commands that have moved into a group, by their former word. */
export const movedCommands: ReadonlyMap<string, string> = new Map(
  Object.entries(commands).flatMap(([group, listed]) =>
    Object.entries('parts' in listed ? listed.parts : {}).flatMap(([name, part]) =>
      'formerly' in part && part.formerly !== undefined ? [[part.formerly, `${group} ${name}`] as const] : [],
    ),
  ),
);

/** Follows the words as far as they name commands. Returns where they lead, and the other words. */
export async function findCommand(words: readonly string[]): Promise<FoundCommand & { readonly rest: string[] }> {
  const moved = movedCommands.get(words[0] ?? '');
  const rest = moved === undefined ? [...words] : [...moved.split(' '), ...words.slice(1)];
  let found = root;
  while ('table' in found.command && Object.hasOwn(found.command.table, rest[0] ?? ''))
    found = await openPart(found.path, found.command, rest.shift() as string);
  return { ...found, rest };
}

/** Loads all commands and groups, each after the group that it belongs to. */
export async function allCommands({ path, command } = root): Promise<FoundCommand[]> {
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
