/** The trace of a story on three hosts has each of its faults once, as a step that an import can play. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { recordOnSite } from '../../story/live/testing/recorded-site.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { parseStory } from '../../story/parse-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { FaultSpans } from '../../trace/fault-spans.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { importTrace } from './trace-import.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-story-faults-'));
afterAll(() => rmSync(folder, { recursive: true }));

const web = `
cluster: { nodes: 3 }
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: web }
    spec: { nodeName: node-2, containers: [{ name: web, image: nginx, ports: [{ containerPort: 80 }] }] }
`;

/** Plays steps on three hosts, and returns the story that their trace becomes. */
function importPlayed(steps: readonly string[], spans?: FaultSpans) {
  const text = `name: test${web}story: [{ when: { ready: all } }, ${steps.join(', ')}, { after: 5s }]`;
  const story = parseStory(text, { file: 'test.yaml', folder: '.' });
  const path = join(mkdtempSync(join(folder, 'run-')), 'run.troupe');
  expect(recordOnSite(new VirtualSite(clusterSpecOf(story.story)), story, path).stop).toBeUndefined();
  using reader = new TraceReader(path);
  for (const record of reader.records()) spans?.handleRecord(record);
  return importTrace(reader, { trace: path, name: 'run', file: 'run.yaml', folder, changes: 'run.jsonl' }).story;
}

const pod = 'pod: default/pod/web, container: web';

test.each([
  ['slow: { node: node-2, by: 2s }, for: 2s', `hang: { ${pod} }, for: 2s`, `leak: { ${pod}, rate: 1Mi/s }, for: 2s`],
  [
    'lose: { from: node-1, to: node-2, share: 5% }, for: 2s',
    'hold: { node: node-3 }, for: 2s',
    'cut: { node: node-2 }, for: 2s',
  ],
  [
    'reset: { node: node-2 }',
    'reset: { node: node-2 }',
    'registry: silent, for: 2s',
    'decay: { component: etcd, replica: 0 }',
  ],
  ['skew: { node: node-2, ahead: 1h }, for: 2s', 'fill: { node: node-3 }, for: 2s', 'pause: { node: node-2 }, for: 2s'],
  [
    'refuse: { node: node-2, error: 500 }, for: 2s',
    `failProbes: { ${pod}, match: health }, for: 2s`,
    'flushRoutes: { node: node-3 }, for: 2s',
  ],
  [
    'fill: { pod: default/pod/web }, for: 2s',
    "decay: { pod: default/pod/web, damage: truncate, file: '*.wal' }",
    `crash: { ${pod}, afterFileCalls: 2 }`,
  ],
  ['failPod: { pod: default/pod/web }, for: 2s'],
  ['shutdown: { node: node-2 }, for: 8s', 'crash: { node: node-3 }, for: 2s'],
  ['crash: { node: node-1 }', `after: 0s, hang: { ${pod} }, for: 2s`],
])('%s, and what follows it, become the same steps', (...steps) => {
  const { faults, omitsFaults, caveats } = importPlayed(
    steps.map((step) => (step.startsWith('after') ? `{ ${step} }` : `{ after: 10s, ${step} }`)),
  );
  const inSeconds = (text?: string) =>
    text && `${Math.round(Number.parseFloat(text) / (text.endsWith('ms') ? 1000 : 1))}s`;
  const expected = steps.flatMap((step) => {
    const { after, for: length, ...actions } = parse(`{ ${step} }`);
    return Object.entries(actions).map(([kind, action]) => ({ [kind]: action, for: length }));
  });
  expect(caveats.filter(({ kind }) => kind === 'left out')).toEqual([]);
  expect(faults.flatMap((fault) => fault.steps).map((step) => ({ ...step, for: inSeconds(step.for) }))).toEqual(
    expected,
  );
  expect(omitsFaults).toBe(false);
});

test('a fault that no step can repeat is known to be omitted', () => {
  expect(importPlayed(['{ at: { message: object.replace }, lose: message }']).omitsFaults).toBe(true);
});

test('the writes of failPod are not played as changes of a client, so a story without the fault has none', () => {
  const { lines = [] } = importPlayed(['{ after: 10s, failPod: { pod: web }, for: 2s }']);
  expect(JSON.stringify(lines)).not.toContain('pause:latest');
});

test('a hang on another host ends in the trace with its container', () => {
  const spans = new FaultSpans();
  importPlayed([`{ hang: { ${pod} } }`, `{ after: 3s, crash: { ${pod} } }`], spans);
  const { fromMs = 0, toMs = 0 } = spans.spans.find(({ what }) => what.startsWith('hang')) ?? {};
  expect(Math.round((toMs - fromMs) / 1000)).toBe(3);
});
