/** Tests `troupe generate chart`, and makes the diagrams of the docs. `npm run update` writes them. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createMachine } from 'xstate';
import { actorDefinitions } from '../../cluster/components.ts';
import { stateDiagramOf } from '../../engine/statechart/export/state-diagram.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const output = captureOutput();

async function chart(...args: string[]) {
  Object.assign(output, { out: '', err: '' });
  return { code: await runTroupe(['generate', 'chart', ...args]), ...output };
}

test('lists the kinds, and prints a chart for XState or for Mermaid', async () => {
  expect((await chart()).out.trim().split('\n')).toEqual(actorDefinitions.map(({ kind }) => kind).sort());
  expect(await chart('pause')).toMatchObject({
    code: 0,
    out: expect.stringContaining('export const machine = setup({'),
  });
  expect((await chart('pause', '--format', 'mermaid')).out).toMatch(/^stateDiagram-v2\n.*starting --> holding/s);
});

test('lists and prints tables of stages', async () => {
  expect((await chart('--stages')).out.split('\n')).toEqual(expect.arrayContaining(['create', 'job-controller']));
  expect((await chart('job-controller', '--stages')).out).toMatch(/state "begin" as (\w+)\n.*\n {2}\1 --> /s);
});

test.each([
  [['kublet'], 'there is no kind of actor "kublet"\n    fix: did you mean "kubelet"?'],
  [['scheduler'], 'did you mean "kube-scheduler"?'],
  [['zzz'], 'for an actor of your own, add --addon FILE'],
  [['pod', '--format', 'svg'], 'the formats are xstate, mermaid'],
  [['create', '--stages', '--format', 'xstate'], 'use --format mermaid'],
])('refuses %j with a fix', async (args, message) => {
  expect(await chart(...args)).toEqual({ code: 2, out: '', err: expect.stringContaining(message) });
});

test('prints the chart of an add-on', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'lamp.ts');
  writeFileSync(
    file,
    `import { defineActor, defineAddon } from 'troupe/actors';
     import { setup } from 'xstate';
     const machine = setup({}).createMachine({ initial: 'dark', states: { dark: { after: { 500: 'lit' } }, lit: {} } });
     const actor = defineActor({ kind: 'lamp', machine, implementations: {}, initialState: () => ({}) });
     export default defineAddon({ name: 'lamp', actor });`,
  );
  expect((await chart('lamp', '--addon', file, '--format', 'mermaid')).out).toContain('dark --> lit: after 500');
  expect(await chart('lamp', '--addon', `${file}x`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('no such'),
  });
});

/** Returns the diagram of a kind, or of one of its regions: `pod.life`. */
function diagramOf(name: string): string {
  const [kind, region] = name.split('.');
  const definition = actorDefinitions.find((one) => one.kind === kind)!;
  if (region === undefined) return stateDiagramOf(definition);
  const { config, implementations } = definition.machine;
  const states = { [region]: config.states?.[region] };
  const part = createMachine({ id: kind, initial: region, states } as never, implementations as never);
  return stateDiagramOf({ ...definition, kind: name, machine: part });
}

test('the docs show the current charts of the pod and its containers', async () => {
  const path = join(import.meta.dirname, '../../docs/reference/statecharts.md');
  const shown: string[] = [];
  const page = readFileSync(path, 'utf8').replace(
    /stateDiagram-v2\n +%% The statechart of ([\w.]+),[^`]*/g,
    (_, name) => {
      shown.push(name);
      return diagramOf(name);
    },
  );
  expect(shown).toEqual(['pause', 'container', 'pod.life']);
  await expect(page).toMatchFileSnapshot(path);
});
