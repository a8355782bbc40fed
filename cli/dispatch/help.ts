/** Writes the help of `troupe`, of its groups and of its commands. */

import { wrap } from '../../protocol/text/text-output.ts';
import type { Argument, CliCommand } from '../shared/cli-command.ts';
import type { CommandTable, FoundCommand } from './command-tree.ts';

const width = 100;
/** A command with more options than this has them under headings. */
export const plainOptionsMax = 10;

/** What is typed, and what it does. */
export type HelpRow = readonly [typed: string, does: string];

/** A heading with its rows. */
export type HelpSection = readonly [heading: string, rows: readonly HelpRow[]];

/** Returns the help of a command or group. */
export function helpOf(found: FoundCommand): string {
  const { path, command } = found;
  if ('table' in command && command.byJob !== undefined) return overview(command.byJob);
  const paragraphs = command.description.split(/ (?=Exit code)/).map((text) => wrap(text, width).join('\n'));
  const [description, ...exitCodes] = paragraphs;
  const sections = formatSections(sectionsOf(found));
  const examples = command.examples.replace(/^([A-Z]+)\n\n/gm, '$1\n').trimEnd();
  const more = 'table' in command ? `For the options of a command: troupe ${path} COMMAND --help` : '';
  const parts = [description, `USAGE\n  ${usageOf(found)}`, ...sections, examples, ...exitCodes, more];
  return parts.filter((part) => part !== '').join('\n\n');
}

function overview(byJob: Readonly<Record<string, CommandTable>>): string {
  const sections = Object.entries(byJob).map(([job, table]): HelpSection => [job, commandRows(table)]);
  return [
    'Troupe is a Kubernetes cluster played by statechart actors. Launch it, replay it, break it.',
    ...formatSections(sections),
    'Usage: troupe COMMAND [options], troupe help COMMAND, troupe --version\nTry:   troupe up --page, troupe run guestbook',
  ].join('\n\n');
}

/** Returns how a command is typed, such as `troupe trace walk TRACE [COMMAND...] [options]`. */
export function usageOf({ path, command }: FoundCommand): string {
  if ('table' in command) return `troupe ${path} COMMAND [options]`;
  const all = Object.entries(command.args);
  const positionals = all.filter(([, { type }]) => type === 'positional');
  const words = positionals.map(([name, { required, isList }]) => {
    const word = `${name.toUpperCase()}${isList ? '...' : ''}`;
    return required === false ? `[${word}]` : word;
  });
  return ['troupe', path, ...words, ...(all.length > positionals.length ? ['[options]'] : [])].join(' ');
}

/** Returns the commands of a group, or the arguments and options of a command. */
export function sectionsOf({ command }: FoundCommand): HelpSection[] {
  return 'table' in command ? [['commands', commandRows(command.table)]] : argumentSections(command);
}

function commandRows(table: CommandTable): HelpRow[] {
  return Object.entries(table).map(([name, listed]) => [
    name,
    'parts' in listed ? `${listed.summary}: ${Object.keys(listed.parts).join(', ')}` : listed.summary,
  ]);
}

function argumentSections({ args, commonOptions = [] }: CliCommand): HelpSection[] {
  const hasHeadings = Object.values(args).filter(({ type }) => type !== 'positional').length > plainOptionsMax;
  const headingOf = (name: string, { type, heading }: Argument) => {
    if (type === 'positional') return 'arguments';
    if (commonOptions.includes(name)) return 'common options';
    return hasHeadings && heading !== undefined ? `${heading} options` : 'options';
  };
  const sections = new Map<string, HelpRow[]>();
  for (const name of new Set([...commonOptions, ...Object.keys(args)])) {
    const argument = args[name];
    if (argument === undefined) continue;
    const heading = headingOf(name, argument);
    sections.set(heading, [...(sections.get(heading) ?? []), [typedForm(name, argument), argument.description ?? '']]);
  }
  return [...sections].sort(([one], [other]) => rankOf(one) - rankOf(other));
}

/** Arguments come first, and the many options for connecting to NATS last. The other sections keep their order. */
function rankOf(heading: string): number {
  if (heading === 'arguments') return -1;
  return heading === 'NATS options' ? 1 : 0;
}

function typedForm(name: string, argument: Argument): string {
  if (argument.type === 'positional') return name.toUpperCase();
  const letter = 'alias' in argument ? `-${argument.alias}, ` : '';
  return `${letter}--${name}${argument.type === 'string' ? ` ${argument.valueHint ?? 'VALUE'}` : ''}`;
}

/** Formats sections so that their second columns line up. */
function formatSections(sections: readonly HelpSection[]): string[] {
  const indent = Math.max(0, ...sections.flatMap(([, rows]) => rows.map(([typed]) => typed.length))) + 4;
  const formatRow = ([typed, does]: HelpRow) =>
    `  ${typed}`.padEnd(indent) + wrap(does, width - indent).join(`\n${' '.repeat(indent)}`);
  return sections.map(([heading, rows]) => [heading.toUpperCase(), ...rows.map(formatRow)].join('\n'));
}
