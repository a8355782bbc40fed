/** Episodes and the next request stay in one namespace, although another has objects with the same names. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { playImported } from '../../replay/incident/trace-import.ts';
import { smallStory } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import type { ShownDiagram } from '../snapshot/diagram-requests.ts';
import { diagramsOfTrace } from './trace-diagrams.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-namespaces-'));
const path = join(folder, 'run.troupe');
const labels = { app: 'web' };
const manifests = ['one', 'two'].flatMap((namespace) => [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', namespace },
    spec: { selector: labels, ports: [{ port: 80 }] },
  },
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace, labels },
    spec: { nodeName: namespace === 'one' ? 'node-1' : 'node-2', containers: [{ name: 'app', image: 'nginx' }] },
  },
]);
const traffic = ['one', 'two'].map((name) => ({ name, to: `http://web.${name}/`, rate: '2/s' }));
const story = [
  { at: '19s', delete: 'one/pod/web' },
  { at: '20s', delete: 'two/pod/web' },
];
playImported(smallStory({ cluster: { nodes: 2 }, manifests, traffic, story, end: '25s' }), { path, level: 'messages' });
const reader = new TraceReader(path);
const diagrams = diagramsOfTrace(reader);
afterAll(() => {
  reader.close();
  rmSync(folder, { recursive: true });
});

function nodesOf(subject: string): string[] {
  const { lanes }: ShownDiagram = Object(diagrams.answer({ do: 'diagram', subject })).diagram;
  return [...new Set(lanes.filter(({ pod }) => pod !== '').map(({ machine }) => machine))];
}

test.each([
  ['episode/19100 stopping web', 'node-1'],
  ['episode/20100 stopping web', 'node-2'],
  ['episode/15000 a request to http://web.one', 'node-1'],
  ['episode/15000 a request to http://web.two', 'node-2'],
])('%s', (subject, node) => {
  expect(nodesOf(subject)).toEqual([node]);
});
