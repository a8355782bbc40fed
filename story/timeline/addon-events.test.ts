/** The timeline has what a user's add-on logs and writes, and a program's last words come with a failure. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseStory } from '../parse-story.ts';
import { playStory } from '../play/play-story.ts';
import { silentReporter } from '../play/run-reporter.ts';
import { images, workload } from '../testing/small-stories.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-addon-events-'));
afterAll(() => rmSync(folder, { recursive: true }));

function play(module: string, text: string, fields: object) {
  writeFileSync(join(folder, module), text);
  const lines: string[] = [];
  const story = parseStory(JSON.stringify({ name: 'a test', end: '20s', ...fields }), { file: 'a.yaml', folder });
  const outcome = playStory(story, { ...silentReporter, line: ({ who, text }) => lines.push(`${who}: ${text}`) });
  return { outcome, lines };
}

test('an add-on', () => {
  const addon = `import { actions, api, defineActor, defineAddon, setup } from 'troupe/actors';
const states = { waiting: { after: { 10000: 'done' } }, done: { entry: 'cordon' } };
const cordon = (self) => {
  self.log('info', 'time to cordon');
  self.log('debug', 'a detail');
  for (const name of ['node-1', 'node-9'])
    api.patch(self, self.state.apiserver, { resource: 'nodes', name }, { spec: { unschedulable: true } }, { patchType: 'merge' });
};
const machine = setup({ actions: actions('cordon') }).createMachine({ initial: 'waiting', states });
const actor = defineActor({ kind: 'warden', machine, initialState: (input) => input, implementations: { actions: { cordon } } });
export default defineAddon({ name: 'warden', actor });`;
  const fields = {
    cluster: { nodes: 1, addons: ['warden.ts'] },
    expect: [{ log: { addon: 'warden', line: 'time to', count: 1 } }],
  };
  const { outcome, lines } = play('warden.ts', addon, fields);
  expect(lines.filter((line) => line.startsWith('warden')).sort()).toEqual([
    'warden: cannot cordon nodes/node-9: NotFound',
    'warden: cordon nodes/node-1',
    'warden: time to cordon',
  ]);
  expect(outcome.passed).toBe(true);
});

test('a program that exits by itself', () => {
  const program = `import { defineProgram } from 'troupe/actors';
export default defineProgram({ initialState: () => ({}), onStart(process) { process.log('read 31 after 38 was written'); process.exit(1); } });`;
  const cluster = { nodes: 1, images: images({ web: { program: 'checker.ts' } }) };
  const { outcome } = play('checker.ts', program, { cluster, manifests: workload('web'), expect: [{ ready: 'all' }] });
  expect(outcome.crashLogs).toMatchObject([
    { exitCode: 1, lines: expect.arrayContaining(['read 31 after 38 was written']) },
  ]);
});
