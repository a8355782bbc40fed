import { expect, test } from 'vitest';
import { parseStory } from '../../../story/parse-story.ts';
import { componentCoverage } from '../coverage/component-coverage.ts';
import { addCoverage } from '../coverage/coverage.ts';
import { runTrial } from '../trial/run-trial.ts';
import { summarize } from '../trial/summary.ts';
import { buildReport } from './build-report.ts';
import { summarizeCoverage } from './coverage-summary.ts';
import type { Report } from './report.ts';

const script = parseStory(
  `
name: a <short> cut
about: Does nobody notice that node-2 is gone for a minute?
cluster: { nodes: 2 }
traffic:
  - { name: visitors, to: "http://web/", rate: 5/s, from: 10s }
story:
  - apply:
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: v1
        kind: Pod
        metadata: { name: web, labels: { app: web } }
        spec: { nodeName: node-2, containers: [{ name: main, image: example/web, ports: [{ containerPort: 80 }] }] }
  - when: { ready: all }
  - at: 20s
    cut: { node: node-2 }
    for: 1m
  - after: 80s
expect:
  - { ready: all, say: all is ready, weight: 2 }
  - { event: { reason: NodeNotReady, count: 0 }, say: the node was not given up }
`,
  { file: 'cut.yaml', folder: '' },
);
const trials = [1, 2].map((seed) => runTrial({ ...script, seed }));
const summary = summarize(trials);
const exercised = summarizeCoverage(componentCoverage(addCoverage(trials.map(({ coverage = {} }) => coverage))));
const firstResult = await buildReport(
  { preparedStory: script, seeds: 'seeds 1..2', missing: 0, summary, exercised },
  { trials, isWatched: true, shouldShrink: false, jobs: 1, signal: new AbortController().signal, onProgress: () => {} },
).next();
const report = firstResult.value as Report;
const { runs } = report;

test('the details of a run show its nodes, pods and requests, and have the fingerprint of its trial', () => {
  const [run] = runs;
  expect(run?.fingerprint).toBe(trials.find(({ seed }) => seed === run?.seed)?.fingerprint);
  expect(run?.faults).toMatchObject([{ what: 'cut off node node-2', atMs: 20_000, untilMs: 80_000 }]);
  const statesOf = (tracks = run?.nodes, name = 'node-2') =>
    tracks?.told.find((track) => track.name === name)?.spans.map(({ is }) => is);
  expect(statesOf()).toEqual(['NotReady', 'Ready', 'NotReady', 'Ready']);
  expect(statesOf(run?.pods, 'web')).toEqual(['ContainerCreating', 'Ready', 'Running, not ready', 'Ready']);
  const failedAt = run?.flows[0]?.parts.filter(({ failed }) => failed > 0).map(({ atMs }) => atMs) ?? [];
  expect(failedAt.length).toBeGreaterThan(50);
  expect(Math.min(...failedAt)).toBeGreaterThanOrEqual(19_000);
  // The Service has the pod as an endpoint again after the node's first heartbeat.
  expect(Math.max(...failedAt)).toBeLessThan(95_000);
});
