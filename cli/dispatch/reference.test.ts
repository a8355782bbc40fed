/** Makes the reference of commands from their table. `npm run update` writes it. */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { rootCommand } from '../commands.ts';
import { allCommands, type FoundCommand, movedCommands } from './command-tree.ts';
import { type HelpRow, type HelpSection, helpOf, sectionsOf, usageOf } from './help.ts';

const [root, ...all] = (await allCommands(rootCommand)) as [FoundCommand, ...FoundCommand[]];

/** Returns the first command that has the same options under the same heading. They are listed only there. */
function firstWith(section: HelpSection): FoundCommand | undefined {
  const [heading, rows] = section;
  if (!heading.endsWith(' options') || rows.length < 3) return undefined;
  return all.find((found) => sectionsOf(found).some((other) => isDeepStrictEqual(other, section)));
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

const textBlock = (text: string) => `\`\`\`text\n${text}\n\`\`\``;

function describeCommand(found: FoundCommand): string[] {
  const { path, command } = found;
  const sections = sectionsOf(found).map((section) => ({ section, owner: (firstWith(section) ?? found).path }));
  const own = sections.filter(({ owner }) => owner === path);
  const links = sections
    .filter(({ owner }) => owner !== path)
    .map(({ section, owner }) => `the ${section[0]} of [troupe ${owner}](#troupe-${owner.replaceAll(' ', '-')})`);
  const examples = command.examples.replace(/^([A-Z]+)\n\n/gm, '$1\n').trimEnd();
  return [
    `${path.includes(' ') ? '###' : '##'} troupe ${path}`,
    `\`${usageOf(found)}\`: ${markdown(command.description)}${links.length > 0 ? ` It also takes ${new Intl.ListFormat('en').format(links)}.` : ''}`,
    ...own.map(({ section }) => table(...section)),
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
    ...[...movedCommands(rootCommand)].map(([former, path]): HelpRow => [`troupe ${former}`, `\`troupe ${path}\``]),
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
    '## Former names',
    'These spellings of earlier releases still work, with the same output and exit code.',
    table('former', formerNames(), 'now'),
  ];
  await expect(`${page.join('\n\n')}\n`).toMatchFileSnapshot(
    join(import.meta.dirname, '../../docs/reference/commands.md'),
  );
});
