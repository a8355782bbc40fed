/** Makes the reference of commands from their table. `npm run update` writes it. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { rootCommand } from '../commands.ts';
import { allCommands, type FoundCommand } from './command-tree.ts';
import { type HelpRow, type HelpSection, helpOf, sectionsOf, usageOf } from './help.ts';

const [root, ...all] = (await allCommands(rootCommand)) as [FoundCommand, ...FoundCommand[]];

const commandAt = (path: string) => all.find((found) => found.path === path)!;
const rowsByCommand = new Map(all.map((found) => [found, sectionsOf(found).flatMap(([, rows]) => rows)]));
const rowsOf = (found: FoundCommand) => rowsByCommand.get(found)!;
const nameOf = ([typed]: HelpRow) => typed.replace(/^-\w, /, '').split(' ')[0]!;
const hasRow = (rows: readonly HelpRow[], row: HelpRow) =>
  rows.some(([typed, does]) => typed === row[0] && does === row[1]);

/** Options that several commands take: a heading, a command that has them, and their names. */
const sharedOptions = (
  [
    ['stories', 'run', /^--(set|variant|no-invariants)$/],
    ['comparisons', 'lab compare', /^--(measure|precision|csv|plots)$/],
    ['cluster selection', 'down', /^--(cluster|kubeconfig|port|data-dir)$/],
    ['NATS', 'run', /^--nats/],
    ['the page', 'run', /^--page/],
    ['recording', 'run', /^--(record|level)$/],
    ['the flight recorder', 'up', /^--flight-recorder/],
    ['inspection', 'run', /^--inspect/],
    ['logging', 'run', /^--log/],
    ['filtering a trace', 'trace cat', /^--(subject|type|object|namespace|start|until|cause|why)$/],
    ['listing a trace', 'trace cat', /^--(all|tree|columns?|body|json|follow)$/],
    ['message selection', 'fault lose', /^--(from|to|message|resource|share|skip|count)$/],
  ] as const
).map(
  ([heading, path, names]): HelpSection => [heading, rowsOf(commandAt(path)).filter((row) => names.test(nameOf(row)))],
);

/** Arguments and options that are explained once, with their group of commands. */
const groupRows = new Map(
  Object.entries({
    trace: /^(TRACE|--addon)$/,
    fault: /^(A|B|WHOM|CLIENT|ZONE|--one-way|--container|--for|--forever)$/,
    'generate systemd': /^--(root|overwrite)$/,
  }).map(([path, names]) => {
    const rows = commandsIn(path)
      .flatMap(rowsOf)
      .filter((row) => names.test(nameOf(row)));
    return [path, rows.filter((row) => row === rows.find(([typed]) => typed === row[0]))];
  }),
);

/** The commands whose description says that they have the same options as another one. */
const wrappedCommands: Record<string, string> = {
  'generate systemd up': 'up',
  'generate systemd host': 'cluster join',
};

/** The commands that have options of an earlier one. Those with the same meaning are explained only there. */
const similarCommands: Record<string, string> = {
  'cluster join': 'up',
  'cluster actors': 'cluster hosts',
  'trace record': 'cluster hosts',
  'lab explore': 'lab run',
  'lab worker': 'cluster join',
};

const usualFaultOptions =
  'Unless noted, each fault takes `--for` and `--forever`. Those with `A` and `B` also take `--one-way`, and those with `WHOM` or `CLIENT` take `--container`.';

/** Returns the options that `usualFaultOptions` promises for a command, whose section names only the exceptions. */
function usualOptionsOf(found: FoundCommand): string[] {
  if (!/^fault (?!list$|heal$)/.test(found.path)) return [];
  const names = rowsOf(found).map(nameOf);
  return [
    ...(names.includes('A') ? ['--one-way'] : []),
    ...(names.includes('WHOM') || names.includes('CLIENT') ? ['--container'] : []),
    '--for',
    '--forever',
  ];
}

function groupOf({ path }: FoundCommand): string {
  return path.replace(/ ?\S+$/, '');
}

function commandsIn(path: string): FoundCommand[] {
  return all.filter((found) => groupOf(found) === path);
}

/** Returns a text of the help as Markdown, with links to the pages that it names. */
function markdown(text: string): string {
  return text
    .replace(/[|*<]/g, '\\$&')
    .replace(/(?<![\w`-])--[a-z][a-z-]*/g, '`$&`')
    .replace(/docs\/([\w/-]+\.md)/g, '[$1](../$1)');
}

function table(heading: string, rows: readonly HelpRow[], second = 'meaning'): string {
  const lines = rows.map(([typed, does]) => `| \`${typed.replaceAll('|', '\\|')}\` | ${markdown(does)} |`);
  return [`| ${heading} | ${second} |`, '| --- | --- |', ...lines].join('\n');
}

const code = (text: string) => `\`${text}\``;
const textBlock = (text: string) => `\`\`\`text\n${text}\n\`\`\``;

const linkTo = (text: string, heading = text) => `[${text}](#${heading.toLowerCase().replaceAll(' ', '-')})`;
const listOf = (items: readonly string[]) => new Intl.ListFormat('en').format(items);
/** Returns the end of a command's help, such as its formats, without the examples. */
const notesOf = ({ command }: FoundCommand) =>
  command.examples
    .replace(/^([A-Z]+)\n\n/gm, '$1\n')
    .split(/^(?=[A-Z]+$)/m)
    .filter((section) => !section.startsWith('EXAMPLES'))
    .join('')
    .trim();

/** Returns the sets of which a command has every option, most of them with the same meaning. */
function sharedBy(found: FoundCommand): HelpSection[] {
  const own = rowsOf(found);
  return sharedOptions.filter(
    ([, rows]) =>
      rows.every(([typed]) => own.some(([other]) => other === typed)) &&
      rows.filter((row) => hasRow(own, row)).length > rows.length / 2,
  );
}

/** Returns the sets that every command of a group takes. */
function sharedByAllIn(path: string): HelpSection[] {
  const commands = commandsIn(path);
  return sharedOptions.filter((set) =>
    commands.every((found) => !(found.path in wrappedCommands) && sharedBy(found).includes(set)),
  );
}

const linkToSets = (sets: readonly HelpSection[]) =>
  `the options for ${listOf(sets.map(([heading]) => linkTo(heading)))}`;

/** Returns the tables of what only this command explains, and links to its other options. */
function describeOptions(found: FoundCommand): string[] {
  const group = groupOf(found);
  const wrapped = wrappedCommands[found.path];
  const sets = wrapped === undefined ? sharedBy(found) : [];
  const inherited = rowsOf(found).filter((row) => hasRow(groupRows.get(group) ?? [], row));
  const elsewhere = [
    ...inherited,
    ...(wrapped === undefined ? sets.flatMap(([, rows]) => rows) : rowsOf(commandAt(wrapped))),
  ];
  const similar = similarCommands[found.path];
  const borrowed = rowsOf(found).filter(
    (row) => similar !== undefined && !hasRow(elsewhere, row) && hasRow(rowsOf(commandAt(similar)), row),
  );
  const tables = sectionsOf(found).flatMap(([heading, rows]) => {
    const own = rows.filter((row) => !hasRow([...elsewhere, ...borrowed], row));
    return own.length > 0 ? [table(heading, own)] : [];
  });
  const groupSets = sharedByAllIn(group);
  const ownSets = sets.filter((set) => !groupSets.includes(set));
  const usual = usualOptionsOf(found);
  const lacking = usual.filter((name) => !rowsOf(found).map(nameOf).includes(name));
  const links = [
    ...inherited
      .map(nameOf)
      .filter((name) => name.startsWith('--') && !usual.includes(name))
      .map((name) => linkTo(`\`${name}\``, `troupe ${group}`)),
    ...(ownSets.length > 0 ? [linkToSets(ownSets)] : []),
  ];
  const also = tables.length > 0 || wrapped !== undefined || usual.length > 0 ? 'also ' : '';
  const sentences = [
    borrowed.length > 0 && `It shares ${listOf(borrowed.map(nameOf).map(code))} with ${linkTo(`troupe ${similar}`)}.`,
    links.length > 0 && `It ${also}takes ${listOf(links)}.`,
    lacking.length > 0 && `It has no ${lacking.map(code).join(' or ')}.`,
  ].filter(Boolean);
  return sentences.length > 0 ? [...tables, sentences.join(' ')] : tables;
}

/** Returns the commands of a group, and what they share. Their summaries would repeat the descriptions below. */
function describeGroup(found: FoundCommand): string[] {
  const { path } = found;
  const commands = rowsOf(found);
  const sets = sharedByAllIn(path);
  const rows = groupRows.get(path);
  return [
    `Its commands are ${listOf(commands.map(([name]) => linkTo(code(name), `troupe ${path} ${name}`)))}.`,
    ...(sets.length > 0 ? [`All of them take ${linkToSets(sets)}.`] : []),
    ...(path === 'fault' ? [usualFaultOptions] : []),
    ...(rows === undefined ? [] : [table('shared by its commands', rows)]),
  ];
}

function describeCommand(found: FoundCommand): string[] {
  const { path, command } = found;
  const notes = notesOf(found);
  const hasOwnNotes = notes !== '' && all.find((other) => notesOf(other) === notes) === found;
  // The top of the page gives this exit code.
  const description = markdown(command.description.replace(/, 2 bad usage(?=\.|, 130)/, ''));
  const wrapped = `troupe ${wrappedCommands[path]}`;
  return [
    `${path.includes(' ') ? '###' : '##'} troupe ${path}`,
    `\`${usageOf(found)}\`: ${path in wrappedCommands ? description.replace(wrapped, linkTo(wrapped)) : description}`,
    ...('table' in command ? describeGroup(found) : describeOptions(found)),
    ...(hasOwnNotes ? [textBlock(notes)] : []),
  ];
}

test('the reference of commands is up to date', async () => {
  const page = [
    '# Commands',
    'This page is generated from the commands by `npm run update`. `troupe help COMMAND` prints all options of one command in one place, with examples. Every command exits with 2 on bad usage. Arguments that the commands of a group share, such as `TRACE` and `WHOM`, are explained with the group.',
    textBlock(helpOf(root)),
    ...all.flatMap(describeCommand),
    '## Shared options',
    ...sharedOptions.flatMap(([heading, rows]) => [
      `### ${heading[0]!.toUpperCase()}${heading.slice(1)}`,
      table('options', rows),
    ]),
  ];
  await expect(`${page.join('\n\n')}\n`).toMatchFileSnapshot(
    join(import.meta.dirname, '../../docs/reference/commands.md'),
  );
});
