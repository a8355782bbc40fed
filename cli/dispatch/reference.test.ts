/** Makes the reference of commands from their table. `npm run update` writes it. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { allCommands, type FoundCommand, movedCommands } from './command-tree.ts';
import { type HelpRow, type HelpSection, helpOf, sectionsOf, usageOf } from './help.ts';

const [root, ...all] = (await allCommands()) as [FoundCommand, ...FoundCommand[]];

/** Options that at least this many commands have under the same heading are listed once, at the end. */
const sharedByMin = 10;
const keys = all.flatMap(sectionsOf).map((section) => JSON.stringify(section));
const shared = new Set(
  keys.filter((key) => / options"/.test(key) && keys.filter((other) => other === key).length >= sharedByMin),
);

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

const textBlock = (text: string) => `\`\`\`text\n${text}\n\`\`\``;
const linkTo = ([heading]: HelpSection) => `[${heading}](#shared-${heading.toLowerCase().replaceAll(' ', '-')})`;

function describeCommand(found: FoundCommand): string[] {
  const { path, command } = found;
  const isShared = (section: HelpSection) => shared.has(JSON.stringify(section));
  const sections = sectionsOf(found);
  const links = sections.filter(isShared).map(linkTo);
  const examples = command.examples.replace(/^([A-Z]+)\n\n/gm, '$1\n').trimEnd();
  return [
    `${path.includes(' ') ? '###' : '##'} troupe ${path}`,
    `\`${usageOf(found)}\`: ${markdown(command.description)}${links.length > 0 ? ` It also takes the ${links.join(' and the ')}.` : ''}`,
    ...sections.filter((section) => !isShared(section)).map(([heading, rows]) => table(heading, rows)),
    ...(examples === '' ? [] : [textBlock(examples)]),
  ];
}

function formerNames(): HelpRow[] {
  const options = all.flatMap(({ path, command }) =>
    Object.entries('args' in command ? command.args : {}).flatMap(([name, { formerly }]): HelpRow[] =>
      formerly === undefined ? [] : [[`troupe ${path} --${formerly}`, `--${name}`]],
    ),
  );
  return [
    ...[...movedCommands].map(([former, path]): HelpRow => [`troupe ${former}`, `\`troupe ${path}\``]),
    ['troupe up --cluster FILE', '--config'],
    ...options,
  ];
}

test('the reference of commands is up to date', async () => {
  const page = [
    '# Commands',
    'This page is generated from the commands by `npm run update`. `troupe help COMMAND` prints the same.',
    textBlock(helpOf(root)),
    ...all.flatMap(describeCommand),
    ...[...shared].flatMap((key) => {
      const [heading, rows] = JSON.parse(key) as HelpSection;
      return [`## Shared ${heading}`, table(heading, rows)];
    }),
    '## Former names',
    'These spellings of earlier releases still work, with the same output and exit code.',
    table('former', formerNames(), 'now'),
  ];
  await expect(`${page.join('\n\n')}\n`).toMatchFileSnapshot(
    join(import.meta.dirname, '../../docs/reference/commands.md'),
  );
});
