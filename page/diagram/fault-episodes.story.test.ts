/** The episode of a fault begins with that fault, whether or not it drops messages, and has the requests that it fails. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { playImported } from '../../replay/incident/trace-import.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { withFaults } from '../browser/diagram/fault-notes.ts';
import type { ShownDiagram } from '../snapshot/diagram-requests.ts';
import { diagramsOfTrace } from './trace-diagrams.ts';

const web = { pod: { matching: 'app=web' } };
const faults = [
  ['pause', { pause: web }, /gives up on GET/],
  ['cut', { cut: web }, /lost: a fault drops it/],
  ['hang', { hang: web }, /makes the program hang.*gives up on GET/s],
  ['lose', { lose: { node: 'node-1', share: '90%' } }, /lost: a fault drops it/],
  ['slow', { slow: { node: 'node-1', by: '5ms' } }, /renews Lease kube-node-lease\/node-1/],
  ['skew', { skew: { node: 'node-1', ahead: '2s' } }, /renews Lease kube-node-lease\/node-1/],
  ['registry', { registry: 'unavailable' }, /^makes the registry unavailable$/],
] as const;
const secondOf = (name: string) => 20 + 20 * faults.findIndex(([one]) => one === name);

const folder = mkdtempSync(join(tmpdir(), 'troupe-fault-episodes-'));
const path = join(folder, 'run.troupe');
const story = smallStory({
  cluster: { nodes: 1 },
  manifests: workload('web'),
  traffic: [{ name: 'visitors', to: 'http://web/', rate: '2/s' }],
  story: faults.map(([name, fault]) => ({ at: `${secondOf(name)}s`, ...fault, for: '4s' })),
  end: '150s',
});
playImported(story, { path, level: 'messages' });
const reader = new TraceReader(path);
const diagrams = diagramsOfTrace(reader);
afterAll(() => {
  reader.close();
  rmSync(folder, { recursive: true });
});

test.each(faults)('%s', (name, _, told) => {
  const fromMs = secondOf(name) * 1000;
  const diagram: ShownDiagram = Object(
    diagrams.answer({ do: 'diagram', subject: `episode/${fromMs} a fault` }),
  ).diagram;
  expect(diagram.rows.map(({ text }) => text).join('\n')).toMatch(told);
  const rows = withFaults(diagram, [{ id: 0, text: name, fromMs, toMs: fromMs + 4000 }]);
  expect(rows[0]).toMatchObject({ is: 'fault', atMs: fromMs });
  expect(rows.at(-1)?.atMs).toBeLessThan(fromMs + 20_000);
});
