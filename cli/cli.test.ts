/** Tests `troupe run`, and how `troupe` handles bad usage. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from './shared/testing/captured-output.ts';
import { runTroupe } from './troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-cli-'));
const story = join(folder, 'story.yaml');
writeFileSync(
  story,
  `name: small
cluster: {nodes: 1}
story:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: {name: web}
      spec: {containers: [{name: web, image: web}]}
expect:
  - {ready: pod/web, within: 30s}
assume: [unknown-images]
`,
);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const output = captureOutput();

describe('troupe run', () => {
  test('plays a story, prints the seed first and the result last, and exits with 0', async () => {
    expect(await runTroupe(['run', story, '--seed', '5'])).toBe(0);
    const lines = output.out.trimEnd().split('\n');
    expect(lines[0]).toBe(`small  ${story}  seed 5`);
    expect(lines.at(-1)).toBe('PASSED');
    expect(output.out).toMatch(/✓ \d:\d\d\.\d {2}pod\/web is ready: 1 object is ready/);
  });

  test('names its assumptions in JSON, and fails for them only with --strict', async () => {
    const args = ['run', story, '--json', '--set', 'assume=null'];
    const outcome = () => JSON.parse(output.out.trimEnd().split('\n').at(-1) ?? '');
    expect(await runTroupe(args)).toBe(0);
    expect(outcome()).toMatchObject({ passed: true, assumptions: [{ items: [{ name: 'unknown-images:web' }] }] });
    expect(await runTroupe([...args, '--strict'])).toBe(1);
    expect(outcome().replay).toMatch(/ --strict$/);
    expect(await runTroupe(['run', story, '--json', '--strict'])).toBe(0);
  });

  test('exits with 1 when an expectation fails, and prints the command that repeats the run', async () => {
    expect(await runTroupe(['run', story, '--set', 'expect[0].within=0s', '--quiet'])).toBe(1);
    expect(output.out).toContain('✗');
    expect(output.out.trimEnd().split('\n').at(-1)).toBe(
      `FAILED   repeat: troupe run ${story} --seed 1 --set 'expect[0].within=0s'`,
    );
  });

  test('separates the parts of its output by one empty line, and never starts with one', async () => {
    // Earlier versions printed two empty lines where nothing is expected, and one at the top of a quiet run.
    expect(await runTroupe(['run', story, '--quiet'])).toBe(0);
    expect(output.out).toMatch(/^✓ .*\n\nseed 1 .*\nPASSED\n$/);
    output.out = '';
    expect(await runTroupe(['run', story, '--set', 'expect=[]'])).toBe(0);
    expect(output.out).not.toContain('\n\n\n');
    expect(output.out).toMatch(/\n\nseed 1 .*\nPASSED\n$/);
  });

  test('prints how many invariants held, unless they are switched off', async () => {
    expect(await runTroupe(['run', story, '--quiet'])).toBe(0);
    expect(output.out).toMatch(/of virtual time {3}\d+ invariants held\nPASSED\n$/);
    output.out = '';
    expect(await runTroupe(['run', story, '--quiet', '--no-invariants'])).toBe(0);
    expect(output.out).toMatch(/of virtual time\nPASSED\n$/);
  });

  test('prints JSON with one object per line and the outcome last', async () => {
    expect(await runTroupe(['run', story, '--json'])).toBe(0);
    const records = output.out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(records[0]).toMatchObject({ type: 'begin', story: 'small', seed: 1 });
    expect(records.at(-1)).toMatchObject({
      type: 'end',
      passed: true,
      fingerprint: expect.stringMatching(/^[0-9a-f]{16}$/),
    });
    expect(records.filter(({ type }) => type === 'line').length).toBeGreaterThan(3);
  });

  test('exits with 1 and plays nothing when the story has a mistake', async () => {
    expect(await runTroupe(['run', story, '--set', 'cluster.nods=3'])).toBe(1);
    expect(output.out).toBe('');
    expect(output.err).toBe(
      '--set cluster.nods=3: cluster.nods: there is no such field\n    fix: did you mean "nodes"?\n',
    );
  });

  test('only checks the story with --check', async () => {
    expect(await runTroupe(['run', story, '--check'])).toBe(0);
    expect(output.out).toBe(`${story} is valid\n`);
  });

  test('prints warnings of the check, with --json as JSON', async () => {
    const unused = ['--set', 'cluster.images=[{image: wab}]'];
    const warning = { field: 'cluster.images[0].image', fix: 'did you mean "web"?' };
    expect(await runTroupe(['run', story, '--check', ...unused])).toBe(0);
    expect(output.err).toMatch(/^warning: .*no container uses "wab"\n {4}fix: did you mean "web"\?\n$/);
    output.err = '';
    output.out = '';
    expect(await runTroupe(['run', story, '--check', '--json', ...unused])).toBe(0);
    const lines = output.out.trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toEqual([
      expect.objectContaining({ type: 'warning', ...warning }),
      { type: 'check', file: story, passed: true },
    ]);
    expect(output.err).toBe('');
  });
});

test('troupe run exits with 1 when the path does not exist', async () => {
  expect(await runTroupe(['run', 'nowhere.yaml'])).toBe(1);
  expect(output.err).toBe(
    'nowhere.yaml: there is no such file or folder\n    fix: pass a story, or files and folders with manifests\n',
  );
});

test.each([
  [['up', '--speed', 'fast'], 2, '--speed must be a number from 1 to 1000 or max, not "fast"\n'],
  [
    ['up', '--set', 'kubelet.register-nodes=no'],
    1,
    '--set kubelet.register-nodes=no: kubelet has no flag --register-nodes\n    fix: did you mean "register-node"?\n',
  ],
  [['up', '--nodes', '-1'], 2, '--nodes must be a whole number, not "-1"'],
  [['up', '--apply', 'nowhere.yaml'], 1, 'nowhere.yaml'],
  [['trace', 'rerun', story], 1, `${story}: is not a trace, or its first bytes are damaged\n    fix: `],
])('troupe %j is refused with a clear message', async (args, code, message) => {
  expect(await runTroupe(args)).toBe(code);
  expect(output.err).toContain(message);
});

test('troupe prints its version and its help', async () => {
  expect(await runTroupe(['--version'])).toBe(0);
  expect(output.out).toMatch(/^\d+\.\d+\.\d+\+[0-9a-f]{12}\n$/);
  expect(await runTroupe(['--help'])).toBe(0);
  expect(await runTroupe(['run', '--help'])).toBe(0);
  expect(output.out).toContain('--set PATH=VALUE');
  expect(output.out).toContain('troupe run experiments/guestbook.yaml --seed 7');
});

test.each([
  [['test', 'controller', 'node', '--workload', 'nowhere.yaml', '--junit']],
  [['lab', 'run', 'nowhere.yaml', '--junit']],
  [['lab', 'run', 'nowhere.yaml', '--output']],
  [['lab', 'run', 'nowhere.yaml', '--csv']],
  [['lab', 'shrink', 'nowhere.yaml', '--output']],
  [['run', story, '--record']],
])('troupe %j FILE refuses a file in a missing folder before it runs anything', async (args) => {
  const file = join(folder, 'none', 'results');
  expect(await runTroupe([...args, file])).toBe(1);
  expect(output.err).toBe(
    `${file}: cannot be written: its folder ${join(folder, 'none')} does not exist\n    fix: create it, or name another file\n`,
  );
});

test('troupe test controller refuses a folder for traces that is a file', async () => {
  const workload = join(import.meta.dirname, '..', 'experiments', 'controller', 'resize.yaml');
  const crds = join(dirname(workload), 'boxes.yaml');
  const args = ['test', 'controller', 'node', '--workload', workload, '--crds', crds, '--record', story];
  expect(await runTroupe(args)).toBe(1);
  expect(output.err).toBe(`${story}: is not a folder\n    fix: name another\n`);
});

test.each([
  ['manger', 'no such file', 'did you mean "FOLDER/manager"?'],
  ['operator', 'no such file', 'build it, or correct the path'],
  ['story.yaml', 'is not executable', 'chmod +x FOLDER/story.yaml'],
  ['.', 'is a folder', 'give the path of the executable in it, or add --virtual for a Go package'],
])('troupe test controller refuses the program %s before it runs anything', async (name, what, fix) => {
  writeFileSync(join(folder, 'manager'), '', { mode: 0o755 });
  const program = `${folder}/${name}`;
  expect(await runTroupe(['test', 'controller', program, '--workload', 'nowhere.yaml'])).toBe(1);
  expect(output.err).toBe(`${program}: ${what}\n    fix: ${fix.replace('FOLDER', folder)}\n`);
});

test.each([
  [['--speed', '20'], 'virtual time always runs as fast as it can'],
  [['--host-network'], 'the controller has no real network'],
  [['--attach', 'true'], 'Troupe runs the controller itself'],
])('troupe test controller --virtual refuses %j', async (option, reason) => {
  expect(await runTroupe(['test', 'controller', '--virtual', '.', '--workload', 'nowhere.yaml', ...option])).toBe(2);
  expect(output.err).toContain(`${option[0]} cannot be used with --virtual: ${reason}`);
});
