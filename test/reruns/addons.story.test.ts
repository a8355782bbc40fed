/** The commands for traces find the add-ons of a run, and run no code that is not the reader's own. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { writeBellAddon } from '../../story/testing/bell-addon.ts';
import { builtProgram } from '../built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-trace-addons-'));
const [project, elsewhere, mark] = ['project', 'elsewhere', 'loaded'].map((name) => join(folder, name)) as [
  string,
  string,
  string,
];
const trace = join(project, 'run.troupe');
afterAll(() => rmSync(folder, { recursive: true }));

/** Each command needs a process of its own, since a process keeps the modules that it has loaded. */
function troupe(cwd: string, ...args: string[]): { status: number | null; printed: string } {
  const main = join(builtProgram(), 'cli', 'main.js');
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...args], { cwd, encoding: 'utf8' });
  return { status, printed: stdout + stderr };
}

beforeAll(() => {
  mkdirSync(elsewhere);
  writeBellAddon(join(project, 'src', 'bell.ts'));
  const check = `require('node:fs').writeFileSync(${JSON.stringify(mark)}, ''); exports.holds = () => true;`;
  writeFileSync(join(project, 'check.cjs'), check);
  const story = "{ name: a, cluster: { nodes: 1, addons: src/bell.ts }, end: 8s, expect: [{ is: 'check.cjs#holds' }] }";
  writeFileSync(join(project, 'a.yaml'), story);
  expect(troupe(project, 'run', join(project, 'a.yaml'), '--record', trace).status).toBe(0);
  rmSync(mark);
});

test('a module outside the working folder is loaded only with --addon', () => {
  const refused = troupe(elsewhere, 'trace', 'rerun', trace);
  const [, path = ''] = /if you trust its code, add --addon (\S+)/.exec(refused.printed) ?? [];
  expect(refused.status).toBe(1);
  const page = troupe(elsewhere, 'trace', 'export', trace, '-o', 'run.html', '--addon', path);
  expect(page).toEqual({ status: 0, printed: expect.not.stringContaining('cannot be inspected') });
  expect(existsSync(mark), "the story's function has run").toBe(false);
});

test('without its module, a walk shows the cluster and says what it cannot show', () => {
  const { printed } = troupe(elsewhere, 'trace', 'walk', trace, 'until 7s', 'get nodes', 'actors', 'actor bell');
  expect(printed).toMatch(/node-1 +Ready/);
  expect(printed).toMatch(/the state of c\.master\.bell\.0 is unknown here: bell\.ts \(\w{12}\) is not loaded/);
});

test('a copy of the project finds its own module, until a file that it imports changes', () => {
  const copy = join(folder, 'copy');
  cpSync(project, copy, { recursive: true });
  const whatIf = ['trace', 'whatif', 'run.troupe', '--at', '1s', '--set', 'bell.alarm=2s'];
  expect(troupe(copy, ...whatIf)).toEqual({ status: 0, printed: expect.stringContaining('DIFFERENT') });
  writeBellAddon(join(copy, 'src', 'bell.ts'), { state: 'buzzing' });
  const changed = troupe(copy, ...whatIf, '--addon', 'src/bell.ts');
  expect(changed).toEqual({
    status: 1,
    printed: expect.stringContaining('only replay and rerun can try a changed one'),
  });
});
