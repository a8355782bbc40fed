/** Tests the help, the rules for options over all commands, and the suggestions for mistyped words. */

import { describe, expect, test } from 'vitest';
import { rootCommand } from '../commands.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';
import { parseCommandLine } from './command-line.ts';
import { allCommands, findCommand } from './command-tree.ts';
import { helpOf, plainOptionsMax, sectionsOf } from './help.ts';

const output = captureOutput();
const all = await allCommands(rootCommand);
const commands = all.flatMap(({ path, command }) => ('args' in command ? [{ path, command }] : []));
const options = commands.flatMap(({ path, command }) =>
  Object.entries(command.args).flatMap(([name, option]) =>
    option.type === 'positional' ? [] : [{ path, name, option }],
  ),
);

async function printed(line: string): Promise<string> {
  output.out = '';
  expect(await runTroupe(line.split(' ').filter((word) => word !== '')), output.err).toBe(0);
  return output.out;
}

describe('the help', () => {
  test('lists thirteen commands on one screen, in the README’s order', async () => {
    const lines = (await printed('--help')).trimEnd().split('\n');
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines.filter(({ length }) => length > 100)).toEqual([]);
    expect(lines.flatMap((line) => /^(?:[A-Z]+(?= [A-Z])| {2}[a-z]+)/.exec(line)?.[0].trim() ?? []).join(' ')).toBe(
      'LAUNCH run up down status cluster REPLAY trace import BREAK fault lab test CHECK check SET init generate',
    );
  });

  test.each([
    ['--help', ['', 'help', '-h']],
    ['trace --help', ['trace', 'help trace', 'trace help']],
    ['trace walk --help', ['help trace walk', 'trace help walk', 'trace walk run.troupe -h']],
    ['generate systemd up --help', ['help generate systemd up', 'generate systemd up -h']],
  ])('of troupe %s is also printed for %j', async (line, others) => {
    const help = await printed(line);
    for (const other of others) expect(await printed(other), other).toBe(help);
  });

  test('has the options of a command under headings if there are many', () => {
    const unsorted = all.filter((found) =>
      sectionsOf(found).some(([heading, rows]) => heading === 'options' && rows.length > plainOptionsMax),
    );
    // The options of a fault come first, without a heading.
    expect(unsorted.map(({ path }) => path).filter((path) => !path.startsWith('fault '))).toEqual([]);
    const up = all.filter(({ path }) => path === 'up').flatMap(sectionsOf);
    expect(up.map(([heading]) => heading.replace(' options', '')).join(' ')).toBe(
      'common cluster drill storage access page output NATS',
    );
  });

  test('of troupe run begins with the common options, ends with those for NATS, and repeats none', () => {
    const sections = all.filter(({ path }) => path === 'run').flatMap(sectionsOf);
    const typed = sections.flatMap(([, rows]) => rows.map(([form]) => form));
    expect(typed.slice(0, 5)).toEqual(['STORY', '--seed N', '--set PATH=VALUE', '--variant NAME', '--page']);
    expect(typed.at(-1)).toMatch(/^--nats/);
    expect(typed).toEqual([...new Set(typed)]);
  });

  test('has only examples that parse', async () => {
    const examples = all.flatMap((found) => [...helpOf(found).matchAll(/^ {2}troupe (\S+(?: \S+)*)/gm)]);
    expect(examples.length).toBeGreaterThan(200);
    for (const [, line = ''] of examples.filter(([line]) => !/ (\[|COMMAND)/.test(line))) {
      const words = line.match(/'[^']*'|"[^"]*"|\S+/g) ?? [];
      const { path, command, rest } = await findCommand(rootCommand, words);
      if ('table' in command) throw new Error(`troupe ${line} is not a command`);
      expect(`${line} `.startsWith(`${path} `), line).toBe(true);
      await parseCommandLine(rootCommand, path, command, rest);
    }
  });
});

describe('over all commands', () => {
  /** Returns the keys for which options differ in a property, with its values. */
  function clashes(keyOf: (one: (typeof options)[0]) => unknown, propertyOf: (one: (typeof options)[0]) => string) {
    const values = new Map<unknown, Set<string>>();
    for (const one of options) values.set(keyOf(one), (values.get(keyOf(one)) ?? new Set()).add(propertyOf(one)));
    const clashing = [...values].filter(([key, { size }]) => key !== undefined && size > 1);
    return Object.fromEntries(clashing.map(([key, found]) => [key, [...found].sort()]));
  }
  const letterOf = ({ option }: (typeof options)[0]) => ('alias' in option ? option.alias : undefined);

  test('an option takes one kind of value', () => {
    const synonyms: Record<string, string> = { FILE: 'PATH', DIR: 'PATH', 'BYTES/s': 'RATE', PERCENT: 'SHARE' };
    const kindOf = ({ option: { type, valueHint = 'VALUE' } }: (typeof options)[0]) =>
      type === 'boolean' ? 'none' : (synonyms[valueHint] ?? valueHint);
    expect(clashes(({ name }) => name, kindOf)).toEqual({
      // As in diff, and as in kubectl.
      context: ['N', 'NAME'],
      // A goal of a walk is a time, or another point of the run.
      until: ['GOAL', 'TIME'],
      // A new cluster can make up the names of its zones; a host that joins must name them.
      zones: ['N', 'NAMES', 'N|NAMES'],
      // An image has a base, and so has a pull request.
      base: ['IMAGE', 'REF'],
      // The options of trace grep are those of grep, and those of a fault are its fields in stories.
      count: ['N', 'none'],
      skip: ['N', 'none'],
      resource: ['RESOURCE', 'TEXT'],
      fault: ['STEP', 'TEXT'],
      to: ['ADDRESS', 'TARGET'],
    });
  });

  test('a letter stands for one option', () => {
    expect(clashes(letterOf, ({ name }) => name)).toEqual({
      // As in grep, and as in kubectl exec.
      c: ['container', 'count'],
      i: ['ignore-case', 'stdin'],
    });
  });
});

test.each([
  ['rnu', 'there is no command "rnu"', 'did you mean "troupe run"?'],
  ['wlak', 'there is no command "wlak"', 'did you mean "troupe trace walk"?'],
  ['join', 'there is no command "join"', 'did you mean "troupe cluster join"?'],
  ['test-controler', 'there is no command "test-controler"', 'did you mean "troupe test controller"?'],
  ['lab rnu', 'there is no command "lab rnu"', 'did you mean "troupe lab run"?'],
  ['fault kill x', 'there is no command "fault kill"', 'did you mean "troupe fault crash"?'],
  ['cluster up', 'there is no command "cluster up"', 'did you mean "troupe up"?'],
  ['fault puase', 'there is no command "fault puase"', 'did you mean "troupe fault pause"?'],
  ['help trace nonsense', 'there is no command "trace nonsense"', 'see troupe trace --help'],
  ['run x --sede 3', 'troupe run has no option "--sede"', 'did you mean "--seed"?'],
  [
    'run x --seeds 1..5',
    'troupe run has no option "--seeds"',
    '--seeds is an option of troupe lab run; did you mean "--seed"?',
  ],
  [
    'trace rerun x --at 5s',
    'troupe trace rerun has no option "--at"',
    '--at is an option of troupe trace why, troupe trace exec, troupe trace whatif; see troupe trace rerun --help',
  ],
  ['lab run x --out a', 'troupe lab run has no option "--out"', 'did you mean "--output"?'],
  ['export x', 'there is no command "export"', 'did you mean "troupe trace export"?'],
  ['pause', 'there is no command "pause"', 'did you mean "troupe cluster pause"?'],
  ['up --cluster a.yaml', '--cluster must be a name, not "a.yaml"', 'name a file with --config'],
  ['up --nonsense', 'troupe up has no option "--nonsense"', 'see troupe up --help'],
  ['up --nodes five', '--nodes must be a whole number, not "five"', 'write, for example, --nodes 3'],
  ['run x --seed', '--seed needs a value', 'write --seed N'],
  ['run', 'troupe run needs STORY', 'write troupe run STORY... [options]'],
  ['cluster speed', 'troupe cluster speed needs SPEED', 'write troupe cluster speed SPEED [options]'],
  ['up story.yaml', 'unexpected argument "story.yaml"', 'omit it'],
  ['generate site a b', 'unexpected argument "b"', 'omit it'],
])('troupe %s is bad usage: %s', async (line, problem, fix) => {
  expect(await runTroupe(line.split(' '))).toBe(2);
  expect(output.err).toBe(`${problem}\n    fix: ${fix}\n`);
});
