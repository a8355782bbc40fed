/**
 * Goal: no option that names an output can cost a user a file. The options come from the commands' own definitions, and
 * the earlier outputs from real runs.
 */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { rootCommand } from '../cli/commands.ts';
import { parseCommandLine } from '../cli/dispatch/command-line.ts';
import { allCommands } from '../cli/dispatch/command-tree.ts';
import type { Argument, CliCommand } from '../cli/shared/cli-command.ts';
import { checkOutputs, takesPath } from '../cli/shared/output-files.ts';
import { runTroupe } from '../cli/troupe.ts';
import { checkOutput } from '../cluster/files/output-file.ts';
import { type OutputKind, outputKinds } from '../engine/disk/output-kinds.ts';
import { kubeconfigKind } from '../gateway/live/kubeconfig.ts';
import { formats } from '../replay/export/export.ts';
import { builtProgram } from './built.ts';

const scratch = mkdtempSync(join(tmpdir(), 'troupe-outputs-'));
afterAll(() => rmSync(scratch, { recursive: true }));
const at = (name: string) => join(scratch, name);
const env = { ...process.env, XDG_STATE_HOME: at('state'), XDG_CACHE_HOME: at('cache') };
const main = () => join(builtProgram(), 'cli', 'main.js');
const troupe = (line: string) =>
  spawnSync(process.execPath, [main(), ...line.split(' ')], { cwd: scratch, env, encoding: 'utf8' });

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
`;
const story = 'name: short\ncluster: { nodes: 1 }\nmanifests: [app.yaml]\nend: 10s\n';

/** The arguments that take a path and write nothing there. `--app` and data folders are read before they are changed. */
const onlyRead = new Set(
  `addon adapter app apply audit-policy change config crds data-dir folder images include kubeconfig manifests nats-ca
  nats-cert nats-creds nats-key nats-nkey node restore server token-file values workload`.split(/\s+/),
);

const commands = (await allCommands(rootCommand)).flatMap(({ path, command }) =>
  'args' in command ? [{ path, command }] : [],
);
const definitions = commands.flatMap(({ path, command }) =>
  Object.entries(command.args).map(([name, argument]) => ({ path, command, name, argument })),
);
const outputs = definitions.filter(({ argument }) => argument.writes !== undefined);

test('every argument that takes a path is an output, or is known to be only read', () => {
  const saysWrite = ({ description = '' }: Argument) =>
    /\b(to write|Writes (?!a story)|Appends|Records the run)\b/.test(description);
  const unmarked = definitions.filter(
    ({ path, name, argument }) =>
      // A service writes its files later, as the command that it runs.
      !path.startsWith('generate systemd') &&
      takesPath(argument) &&
      argument.writes === undefined &&
      (saysWrite(argument) || (argument.type !== 'positional' && !onlyRead.has(name))),
  );
  expect(unmarked.map(({ path, name }) => `${path} ${name}`)).toEqual([]);
  expect(outputs.length).toBeGreaterThan(40);
});

/** Command lines, each with the files that it writes. */
const runs: readonly (readonly [line: string, files: Readonly<Record<string, OutputKind>>])[] = [
  [
    'run story.yaml --record run.troupe --level full --log run.json',
    { 'run.troupe': outputKinds.trace, 'run.json': outputKinds.log },
  ],
  ...['html', ...Object.keys(formats)].map(
    (format) =>
      [
        `trace export run.troupe --format ${format} --until 0.2s -o export.${format}`,
        { [`export.${format}`]: outputKinds.export },
      ] as const,
  ),
  [
    'lab run story.yaml --seeds 1..1 --jobs 1 -o lab.jsonl --junit lab.xml --report lab.json --report lab.html --csv lab.csv --plots plots',
    {
      'lab.jsonl': outputKinds.labResults,
      'lab.xml': outputKinds.junit,
      'lab.json': outputKinds.labReport,
      'lab.html': outputKinds.page,
      'lab.csv': outputKinds.seedTable,
      'plots/distribution.svg': outputKinds.plot,
      'plots/distribution.png': outputKinds.besidePlot,
      'plots/study.bib': outputKinds.citation,
    },
  ],
  ['lab shrink failing.yaml --jobs 1 --budget 3 -o shrunk.yaml', { 'shrunk.yaml': outputKinds.shrunkStory }],
  ['check app.yaml --jobs 1 --sarif check.sarif', { 'check.sarif': outputKinds.sarif }],
  [
    'import app.yaml -o imported.yaml',
    { 'imported.yaml': outputKinds.importedStory, 'imported.changes.jsonl': outputKinds.importedChanges },
  ],
  ['test envtest assets', { 'assets/kubectl': outputKinds.envtestProgram, 'assets/etcd': outputKinds.envtestProgram }],
];
const liveFiles = { 'up.config': kubeconfigKind, 'audit.json': outputKinds.auditLog, 'c.backup': outputKinds.backup };

/** Starts a cluster, takes a backup, and stops it. */
async function runCluster(): Promise<void> {
  const line =
    'up --nodes 0 --port 0 --data-dir data --kubeconfig up.config --audit-log audit.json --json --end-with-stdin';
  const up = spawn(process.execPath, [main(), ...line.split(' ')], {
    cwd: scratch,
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(up, 'exit');
  await Promise.race([once(up.stdout, 'data'), ended]);
  spawnSync('kubectl', ['--kubeconfig', at('up.config'), '--cache-dir', at('cache'), 'get', 'nodes']);
  const { stderr, status } = troupe('cluster backup c.backup --data-dir data');
  up.stdin.end();
  expect([status, await ended], stderr).toEqual([0, [0, null]]);
}

const samples = new Map<OutputKind, string>();

beforeAll(async () => {
  writeFileSync(at('app.yaml'), manifest);
  writeFileSync(at('story.yaml'), story);
  writeFileSync(at('failing.yaml'), `${story}expect: [{ pods: { count: 5 } }]\n`);
  writeFileSync(at('empty.wasm'), '\0asm\x01\0\0\0');
  for (const [line] of runs) troupe(line);
  await runCluster();
  const written = [...runs.map(([, files]) => files), liveFiles, { 'empty.wasm': outputKinds.wasm }];
  for (const [name, kind] of written.flatMap((files) => Object.entries(files))) samples.set(kind, at(name));
}, 300_000);

describe('a command that runs again', () => {
  const expectReplaced = async (files: Readonly<Record<string, OutputKind>>, run: () => unknown) => {
    for (const name of Object.keys(files)) chmodSync(at(name), statSync(at(name)).mode | 0o044);
    await run();
    for (const [name, kind] of Object.entries(files)) {
      expect(statSync(at(name)).size, name).toBeGreaterThan(0);
      checkOutput(at(name), kind);
      if (kind.mode !== undefined) expect(statSync(at(name)).mode & 0o777, name).toBe(kind.mode);
    }
  };

  test.each(runs)('replaces its own files: %s', (line, files) =>
    expectReplaced(files, () => {
      const { status, stderr } = troupe(line);
      expect(stderr).not.toContain('fix:');
      expect(status).toBe(0);
    }),
  );

  test('replaces its own files: up, and cluster backup', () => expectReplaced(liveFiles, runCluster));

  test('keeps an export with Secrets private', () => {
    expect(troupe('trace export run.troupe --show-secrets -o export.jsonl').status).toBe(0);
    expect(statSync(at('export.jsonl')).mode & 0o777).toBe(0o600);
  });
});

test("test envtest does not replace a machine's kubectl", () => {
  mkdirSync(at('bin'));
  writeFileSync(at('bin/kubectl'), '\x7fELF');
  expect(troupe('test envtest bin')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('exists, and is not'),
  });
  expect([readFileSync(at('bin/kubectl'), 'latin1'), existsSync(at('bin/etcd'))]).toEqual(['\x7fELF', false]);
});

test('two outputs cannot share a file, apart from a device', () => {
  expect(troupe('run story.yaml --record both --log ./both').stderr).toContain('--record and --log both name ./both');
  expect(troupe('run story.yaml --record /dev/null --log /dev/null').status).toBe(0);
});

/** Returns a command line with an output, and with `input` wherever one is needed. */
function wordsOf({ args }: CliCommand, name: string, value: string, input: string): string[] {
  const entries = Object.entries(args);
  const positionals = entries.filter(([, { type }]) => type === 'positional');
  const [reading] =
    entries.find(([, one]) => one.type !== 'positional' && one.writes === undefined && takesPath(one)) ?? [];
  return [
    ...positionals.map(([one]) => (one === name ? value : input)),
    ...(args[name]?.type === 'positional' ? [] : [`--${name}`, value]),
    ...(reading === undefined ? [] : [`--${reading}`, input]),
  ];
}

describe.each(outputs)('troupe $path, $name', ({ path, command, name, argument }) => {
  const ending = path === 'import' ? '.yaml' : path === 'generate wasm' ? '.wasm' : argument.isFolder ? '' : '.html';

  /** Returns an output in a new folder, the files that it stands for, and an input beside it. */
  async function setUp() {
    const folder = mkdtempSync(at('case-'));
    const value = join(folder, `output${ending}`);
    const input = join(folder, `input${ending}`);
    writeFileSync(input, '');
    const line = await parseCommandLine(rootCommand, path, command, wordsOf(command, name, value, input));
    const files = argument.writes?.(value, line.args) ?? [];
    for (const file of files) mkdirSync(dirname(file.path), { recursive: true });
    return { folder, value, input, line, files };
  }

  async function refusalOf(value: string, input: string): Promise<string> {
    const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const exitCode = await runTroupe([...path.split(' '), ...wordsOf(command, name, value, input)]);
    const text = printed.mock.calls.map(([one]) => one).join('');
    printed.mockRestore();
    // For a check, 1 would mean findings.
    expect(path === 'check' ? [2, 3] : [1, 2]).toContain(exitCode);
    return text;
  }

  const sampleOf = (kind: OutputKind) => samples.get(kind) ?? expect.unreachable(`no run has written ${kind.name}`);

  test('refuses an input under any name, also if it is empty or of its own kind', async () => {
    const { folder, input, files } = await setUp();
    const [link = '', hard = ''] = ['link', 'hard'].map((one) => join(folder, one + ending));
    symlinkSync(input, link);
    linkSync(input, hard);
    for (const sample of [undefined, ...(argument.isFolder ? [] : files.slice(0, 1))]) {
      if (sample !== undefined) copyFileSync(sampleOf(sample.kind), input);
      const before = readFileSync(input);
      for (const value of [input, input.replace('/input', '/./input'), link, hard])
        expect(await refusalOf(value, input)).toMatch(
          argument.isFolder ? 'is not a folder' : 'read and written at once',
        );
      expect(readFileSync(input).equals(before)).toBe(true);
    }
  });

  test('refuses a foreign file', async () => {
    const { value, input, files } = await setUp();
    for (const file of files.length > 0 ? files.map((one) => one.path) : [value]) {
      // A folder that has a certificate is only read.
      if (file.endsWith('tls.crt')) continue;
      writeFileSync(file, manifest);
      expect(await refusalOf(value, input)).toMatch(/ is not an? | is not the | is not empty/);
      expect(readFileSync(file, 'utf8')).toBe(manifest);
      rmSync(file);
    }
  });

  test('accepts an empty file, and an earlier output', async () => {
    const { line, files } = await setUp();
    for (const file of files) writeFileSync(file.path, '');
    expect(() => checkOutputs(command.args, line)).not.toThrow();
    for (const file of files) if (file.kind !== outputKinds.newFile) copyFileSync(sampleOf(file.kind), file.path);
    expect(() => checkOutputs(command.args, line)).not.toThrow();
  });
});
