/**
 * Goal: every command opens what earlier releases stored for it. Whatever else it is given, it refuses with a fix, and
 * the commands that it recommends work on that file.
 *
 * Method: each command that reads a file runs on each stored file. Results may differ between versions, so verdicts are
 * not compared.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { rootCommand } from '../../cli/commands.ts';
import { completedCommands } from '../../cli/generate/completion/completed-commands.ts';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { formats } from '../../replay/export/export.ts';
import { builtProgram, runBuiltTroupe } from '../built.ts';
import { sample } from '../sample.ts';
import { type StoredKind, storedFiles } from './stored-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-released-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const output = captureOutput();
const scratch = (name: string) => join(folder, 'scratch', name);
const smallStory = join(import.meta.dirname, 'stories', 'small.yaml');

beforeEach(() => {
  rmSync(scratch(''), { recursive: true, force: true });
  mkdirSync(scratch(''));
});

/** One way to give a file to a command. */
interface FileUse {
  readonly args: (file: string) => string[];
  /** The kind of stored file that it is meant for, if any. */
  readonly reads?: StoredKind;
  /** What it prints for such a file, unless it refuses it for one of these reasons. */
  readonly prints?: RegExp;
  readonly refuses?: RegExp;
  /** It needs the built page, or starts workers: only a build does that, or does it quickly. */
  readonly needsBuild?: boolean;
  /** The files to try, where the others are read by the same code as for `troupe run`. */
  readonly only?: RegExp;
}

const noMessages = /has no messages, only outside inputs/;
const noSingleRun = /was recorded by several hosts/;
const walkSteps = ['until 9s', 'next', 'back', 'list', 'actors'];

/** The commands that read files. `data-folders.live.test.ts` starts clusters on the data folders. */
const fileUses: Readonly<Record<string, readonly FileUse[]>> = {
  'trace info': [{ reads: 'trace', args: (file) => [file], prints: /^Troupe +0\.\d\.0\+/m }],
  'trace cat': [{ reads: 'trace', args: (file) => [file, '--all'], prints: /^ +\d+\.\d{6}s /m }],
  'trace grep': [{ reads: 'trace', args: (file) => ['-c', '.', file], prints: /^[1-9]\d*$/m }],
  'trace logs': [
    { reads: 'trace', args: (file) => [file], prints: /^( +\d+\.\d{6}s |$)/, refuses: /has only the inputs/ },
  ],
  'trace exec': [
    {
      reads: 'trace',
      args: (file) => [file, '--at', '9s', 'web', '--', 'true'],
      // These have a pod of that name.
      only: /(messages|full|inputs|hosts)\.troupe/,
      refuses: /produces a different run|was recorded by several hosts/,
    },
  ],
  'trace rerun': [{ reads: 'trace', args: (file) => [file], prints: /^(SAME |ANOTHER RUN$)/m, refuses: noSingleRun }],
  'trace replay': [
    { reads: 'trace', args: (file) => [file, '--continue'], prints: /^(SAME$|DIFFERENT )/m, refuses: noMessages },
  ],
  'trace diff': [{ reads: 'trace', args: (file) => [file, file], prints: /^SAME /m, refuses: noMessages }],
  'trace walk': [{ reads: 'trace', args: (file) => [file, ...walkSteps], prints: /^ADDRESS +KIND/m }],
  'trace why': [
    {
      reads: 'trace',
      args: (file) => [file],
      prints: /^(No request has failed|Follow one: )/m,
      refuses: /keep no packets/,
    },
  ],
  'trace whatif': [
    {
      reads: 'trace',
      args: (file) => [file, '--at', '9s', '--for', '1s', '--fault', 'crash: { component: kube-scheduler }'],
      prints: /^DIFFERENT /m,
    },
  ],
  'trace record': [
    {
      reads: 'flight recorder',
      args: (file) => ['--last', '5m', '--folder', file, '-o', scratch('taken.troupe')],
      prints: /taken\.troupe: (262|284|1094|1098|1115|1126|1093) messages of 1 host/,
    },
  ],
  'trace export': ['html', ...Object.keys(formats)].map((format) => ({
    reads: 'trace',
    args: (file) => [file, '--format', format, ...(format === 'mermaid' ? ['--type', 'sandbox.run'] : [])],
    // Inputs without faults make no span, and no inspection event.
    prints: { otlp: /^(\{"resourceSpans"|$)/, xstate: /^(\{"type":"@xstate\.actor"|$)/ }[format] ?? /\S/,
    needsBuild: format === 'html',
  })),
  run: [{ reads: 'story', args: (file) => [file, '--quiet'], prints: /^(PASSED|FAILED)/m }],
  'lab run': [
    {
      reads: 'story',
      args: (file) => [file, '--seeds', '1..1', '--jobs', '1'],
      only: /shrunk/,
      prints: /^(PASSED|FAILED)/m,
      needsBuild: true,
    },
    {
      reads: 'lab results',
      args: (file) => [smallStory, '--output', file],
      refuses: /has results (of another story|from another version)/,
    },
  ],
  'lab compare': [{ reads: 'lab results', args: (file) => [file, file], prints: /seeds/ }],
  'lab shrink': [
    {
      reads: 'story',
      args: (file) => [file, '--budget', '1', '--jobs', '1'],
      only: /shrunk/,
      prints: /^name: /m,
      refuses: /passes/,
      needsBuild: true,
    },
  ],
  'lab explore': [
    {
      reads: 'exploration',
      needsBuild: true,
      args: (file) => [smallStory, '--output', file, '--runs', '1', '--jobs', '1', '--no-shrink'],
      prints: /^(PASSED|FAILED)/m,
    },
  ],
  import: [
    { reads: 'trace', args: (file) => [file, '-o', scratch('imported.yaml')], prints: /^The story (agrees|DIFFERS) /m },
  ],
  'lab outages': [{ args: (file) => [file, '--no-page'] }],
  'generate nats-users': [{ args: (file) => [file, scratch('users')] }],
  'test controller': [{ args: (file) => ['true', '--workload', file, '--list'] }],
};

/** The commands that have live tests beside this one, and those that read nothing that an earlier version has stored. */
const otherCommands =
  /^(check|up|down|status|init|trace view|(cluster|fault) .*|lab worker|test envtest|generate (chart|systemd .*|image|files|site|wasm|completion))$/;

test('every command is listed here', async () => {
  const paths = (await completedCommands(rootCommand)).flatMap(({ path, hasParts }) => (hasParts ? [] : [path]));
  expect(paths.filter((path) => !otherCommands.test(path)).sort()).toEqual(Object.keys(fileUses).sort());
});

test('a run that differs within the step of an actor is not taken for a run that has stopped', async () => {
  const file = join(import.meta.dirname, 'traces', 'saved-states.troupe');
  const { printed } = await troupe(['trace', 'exec', file, '--at', '9s', 'web', '--', 'true']);
  expect(printed).toContain('which produces a different run');
});

/** Runs a command, which must not crash. Returns its exit code, its standard output, and all that it has printed. */
async function troupe(
  words: readonly string[],
  needsBuild = false,
): Promise<{ code: number; out: string; printed: string }> {
  Object.assign(output, { out: '', err: '' });
  const code = await (needsBuild ? runBuilt(words) : runTroupe(words));
  const { out, err } = output;
  expect(err, words.join(' ')).not.toMatch(/^ +at .*:\d+:\d+\)?$/m);
  return { code, out, printed: `${out.slice(-2_000)}${err}` };
}

async function runBuilt(words: readonly string[]): Promise<number> {
  // The workers of a lab write to the stderr of their process, which only a parent process can capture.
  if (words[0] !== 'lab') return runBuiltTroupe(words);
  const main = join(builtProgram(), 'cli', 'main.js');
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...words], {
    encoding: 'utf8',
    maxBuffer: 1e8,
  });
  Object.assign(output, { out: stdout, err: stderr });
  return status ?? -1;
}

/** Runs a command on a file that is meant for it. Returns what it has printed, and whether it has refused the file. */
async function open(command: string, { args, prints = /^$/, refuses, needsBuild }: FileUse, file: string) {
  const words = [...command.split(' '), ...args(file)];
  const { code, out, printed } = await troupe(words, needsBuild);
  const isRefused = code !== 0 && refuses?.test(printed) === true;
  if (!isRefused) {
    expect(output.err, words.join(' ')).not.toContain('fix:');
    expect(prints.test(out), `${words.join(' ')}\n${printed}`).toBe(true);
  }
  return { printed, isRefused };
}

/** The hints that were followed until now. */
const followed = new Set<string>();

/** Runs the commands that a text recommends for a trace. Returns the trace that one of them has written, if any. */
async function followHints(text: string, file: string, name: string): Promise<string | undefined> {
  const more = scratch('more.troupe');
  const hints = text.replaceAll(file, 'FILE').matchAll(/troupe ([a-z]+(?: [a-z]+)?) FILE((?: --[a-z]+ [\w.]+)*)/g);
  for (const [hint, command = '', options = ''] of hints) {
    if (followed.has(`${name} ${hint}`) && options === '') continue;
    followed.add(`${name} ${hint}`);
    const rest = options
      .split(' ')
      .slice(1)
      .map((word) => (word === 'more.troupe' ? more : word));
    // By default an import writes into the current folder.
    const own = command === 'import' ? ['-o', scratch('hinted.yaml')] : command.endsWith('walk') ? walkSteps : [];
    await troupe([...command.split(' '), file, ...rest, ...own]);
    expect(output.err, hint).not.toContain('fix:');
  }
  return existsSync(more) ? more : undefined;
}

const uses = Object.entries(fileUses).flatMap(([command, all]) => all.map((use) => ({ command, use })));

const cases = uses.flatMap(({ command, use }) =>
  storedFiles
    .filter(({ kind, name }) => kind === use.reads && use.only?.test(name) !== false)
    .map((stored) => {
      const line = [command, ...use.args(stored.name)].join(' ').replace(smallStory, 'small.yaml');
      return [line, command, use, stored] as const;
    }),
);
/** A sample opens every stored file, with the first command that reads it, and tries some of the other commands. */
const firstCases = storedFiles.flatMap((file) => cases.filter(([, , , stored]) => stored === file).slice(0, 1));
const otherCases = cases.filter((one) => !firstCases.includes(one));

test.each([...firstCases, ...sample(otherCases)])('troupe %s', async (_, command, use, stored) => {
  const file = stored.copyTo(scratch(''));
  const { printed, isRefused } = await open(command, use, file);
  const more = await followHints(isRefused ? printed : output.err, file, stored.name);
  if (isRefused && more !== undefined) expect((await open(command, use, more)).isRefused).toBe(false);
});

const refusing = sample(Object.keys(fileUses));

test.each(refusing)('troupe %s refuses the files of other commands with a fix', async (command) => {
  const all = fileUses[command] ?? [];
  for (const stored of storedFiles) {
    // Most commands have some use for YAML, and for a folder of it.
    const isYaml = ['story', 'exploration', 'checked folder'].includes(stored.kind);
    if (isYaml || all.some(({ reads }) => reads === stored.kind)) continue;
    rmSync(scratch(''), { recursive: true });
    const file = stored.copyTo(scratch(''));
    const words = [...command.split(' '), ...(command === 'lab explore' ? [file] : (all[0] as FileUse).args(file))];
    const { code, printed } = await troupe(words);
    expect({ words, code, printed }).toEqual({
      words,
      code: expect.toBeOneOf([1, 2]),
      printed: expect.stringMatching(/\S/),
    });
    await followHints(printed, file, stored.name);
  }
});
