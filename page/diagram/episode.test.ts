/** An episode begins with its fault or its act, has the objects that it hits, and ends at the next act on them. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { playImported } from '../../replay/incident/trace-import.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import type { ShownDiagram } from '../snapshot/diagram-requests.ts';
import { FaultActs } from './fault-acts.ts';
import { diagramsOfTrace } from './trace-diagrams.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-episodes-'));
const path = join(folder, 'run.troupe');
const story = smallStory({
  cluster: { nodes: 1 },
  manifests: [...workload('web', { kind: 'Pod' }), ...workload('other', { kind: 'Pod' })],
  traffic: [{ name: 'visitors', to: 'http://web/', rate: '1/s' }],
  story: [
    { at: '10s', cut: { pod: 'web' }, for: '4s' },
    { at: '20s', skew: { node: 'node-1', ahead: '2s' }, for: '1s' },
    { at: '28s', delete: { pod: 'other' } },
  ],
  end: '30s',
});
playImported(story, { path, level: 'messages' });
const reader = new TraceReader(path);
afterAll(() => {
  reader.close();
  rmSync(folder, { recursive: true });
});

test('each fault has its period and its target, and the command that ends one begins none', () => {
  const acts = new FaultActs(reader.beginMs);
  for (const record of reader.records()) acts.handleRecord(record);
  const cuts = acts.all.filter(({ atMs }) => atMs === 10_000);
  expect(new Set(cuts.map(({ toMs }) => toMs))).toEqual(new Set([14_000]));
  expect(cuts.flatMap(({ actors }) => actors)).toContainEqual(expect.stringContaining('.pod.'));
  expect(acts.all.slice(cuts.length)).toEqual([{ atMs: 20_000, toMs: 21_000, machines: ['node-1'], actors: [] }]);
});

test.each([
  ['10000 a fault', 10_000, 20_000, /lost: a fault drops it/, /other/],
  ['28000 deletes other', 28_000, 30_001, /deletes pod other.*removes pod other from the API/s, /visitors|GET/],
  ['29000 something happens', 28_000, 30_001, /deletes pod other.*removes pod other from the API/s, /visitors|GET/],
])('the episode at %s lasts from %i ms to %i', (subject, fromMs, untilMs, told, untold) => {
  const { rows }: ShownDiagram = Object(
    diagramsOfTrace(reader).answer({ do: 'diagram', subject: `episode/${subject}` }),
  ).diagram;
  const text = rows.map((row) => row.text).join('\n');
  expect(rows.filter(({ atMs }) => atMs < fromMs || atMs >= untilMs)).toEqual([]);
  expect(text).toMatch(told);
  expect(text).not.toMatch(untold);
});
