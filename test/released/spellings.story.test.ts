/**
 * Goal: every command, option and letter that a release offered still works, and does what its present spelling does.
 *
 * Method: `spellings/` lists them, as the completion script of each release did; `=` marks an option with a value.
 * Each is parsed beside its present spelling, and some are run both ways.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { rootCommand } from '../../cli/commands.ts';
import { parseCommandLine } from '../../cli/dispatch/command-line.ts';
import { findCommand } from '../../cli/dispatch/command-tree.ts';
import { captureOutput } from '../../cli/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';

const output = captureOutput();
const stored = (name: string) => join(import.meta.dirname, name);
const folder = mkdtempSync(join(tmpdir(), 'troupe-spellings-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const released = readdirSync(stored('spellings'))
  .flatMap((name) =>
    readFileSync(stored(`spellings/${name}`), 'utf8')
      .trimEnd()
      .split('\n'),
  )
  .map((line) => {
    const [path = '', options = ''] = line.split(':');
    return [path, options.split(' ').slice(1)] as const;
  });

/** The groups that commands have moved into under the same name. */
const groups = {
  cluster: ['hosts', 'actors', 'pause', 'resume', 'step', 'speed', 'traffic', 'forward'],
  trace: ['record', 'walk', 'diff', 'rerun', 'replay', 'whatif', 'export'],
  lab: ['outages'],
  test: ['envtest'],
  generate: ['systemd', 'image', 'files', 'nats-users', 'site', 'completion'],
};
const renamedCommands: Readonly<Record<string, string>> = {
  host: 'cluster join',
  'test-controller': 'test controller',
};

const timeRange = { from: 'start', to: 'until' };
/** The present names of options, by their command and name in 0.2.0. */
const renamedOptions: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  host: { release: 'release-on-exit' },
  'systemd host': { release: 'release-on-exit' },
  'trace cat': timeRange,
  'trace grep': timeRange,
  export: { ...timeRange, as: 'format' },
  diff: { to: 'until' },
  rerun: { check: 'twice' },
  import: { from: 'format' },
  init: { mended: 'resolved' },
  'lab run': { out: 'output', until: 'precision', 'no-shrinking': 'no-shrink' },
  'lab compare': { until: 'precision' },
  'lab explore': { out: 'output' },
};

function presentPath(path: string): string {
  const [first = ''] = path.split(' ');
  const group = Object.entries(groups).find(([, names]) => names.includes(first))?.[0];
  return renamedCommands[path] ?? (group === undefined ? path : `${group} ${path}`);
}

/** Returns the command that a line reaches, and its parsed arguments. */
async function parse(line: string) {
  const { path, command, rest } = await findCommand(rootCommand, line.split(' '));
  if ('table' in command) throw new Error(`troupe ${line} reaches only the group "${path}"`);
  const { args } = await parseCommandLine(rootCommand, path, command, ['first', 'second', ...rest]);
  return { path, args: { ...args } };
}

test.each(released)('troupe %s, with each of its options', async (path, options) => {
  const present = presentPath(path);
  const all = options.map((option) => {
    const [, letter, name = '', hasValue] = /^(?:(-\w)\/)?--([\w-]+)(=)?$/.exec(option) ?? [];
    return { letter, name, hasValue, presentName: renamedOptions[path]?.[name] ?? name };
  });
  // Options with values go into one line, each with its name as the value.
  const withValue = all.filter(({ hasValue }) => hasValue);
  const lineOf = (start: string, format: (option: (typeof all)[0]) => string) =>
    [start, ...withValue.map(format)].join(' ');
  const expected = await parse(lineOf(present, ({ name, presentName }) => `--${presentName} ${name}`));
  expect(expected.path).toBe(present);
  expect(expected.args).toMatchObject(
    Object.fromEntries(withValue.map(({ name, presentName }) => [presentName, name])),
  );
  expect(await parse(lineOf(path, ({ name }) => `--${name}=${name}`))).toEqual(expected);
  expect(await parse(lineOf(path, ({ name }) => `--${name} ${name}`))).toEqual(expected);
  expect(await parse(lineOf(path, ({ name, letter = `--${name}` }) => `${letter} ${name}`))).toEqual(expected);
  for (const { name, letter, presentName } of all.filter(({ hasValue }) => !hasValue)) {
    const flagged = await parse(`${present} --${presentName}`);
    expect(flagged.args).toMatchObject({ [presentName.replace(/^no-/, '')]: !presentName.startsWith('no-') });
    for (const word of [`--${name}`, letter]) if (word) expect(await parse(`${path} ${word}`), word).toEqual(flagged);
  }
});

test('the value of an option, and the arguments of a controller, are not renamed', async () => {
  expect((await parse('export --type --to')).args).toMatchObject({ type: '--to' });
  expect((await parse('export -- --to')).args._).toEqual(['first', 'second', '--to']);
});

/** Runs a line in which words in capitals stand for files. */
async function troupe(line: string) {
  const files: Record<string, string> = {
    TRACE: stored('traces/0.2.0-messages.troupe'),
    LAB: stored('labs/0.2.0.jsonl'),
    FOLDER: folder,
  };
  Object.assign(output, { out: '', err: '' });
  const code = await runTroupe(line.split(' ').map((word) => files[word] ?? word));
  return { code, ...output };
}

test.each([
  ['trace cat TRACE --from 1s --to 2s', 'trace cat TRACE --start 1s --until 2s', 0, /^ +1\.\d+s /],
  ['export TRACE --as csv --from 1s --to 2s', 'trace export TRACE --format csv --start 1s --until 2s', 0, /,message\./],
  ['diff TRACE TRACE --to 1s', 'trace diff TRACE TRACE --until 1s', 0, /^SAME /m],
  ['walk TRACE --until 1s actors', 'trace walk TRACE --until 1s actors', 0, /^ADDRESS /m],
  ['lab compare LAB LAB --until 1%', 'lab compare LAB LAB --precision 1%', 0, /narrower than 1%/],
  ['pause --data-dir FOLDER', 'cluster pause --data-dir FOLDER', 1, /^no such cluster is running\n$/],
  ['completion bash', 'generate completion bash', 0, /^complete -F/m],
  ['host -h', 'help cluster join', 0, /^ {2}troupe cluster join \[SERVER\] \[options\]$/m],
])('troupe %s prints the same as troupe %s', async (former, present, code, printed) => {
  const result = await troupe(former);
  expect(result).toMatchObject({ code, out: expect.stringMatching(printed) });
  expect(await troupe(present)).toEqual(result);
});
