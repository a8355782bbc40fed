/** What the page and `why` show of a host that falls silent, which leaves no record of its own end. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readFailedRequests } from '../../replay/why/failed-requests.ts';
import { recordOnSite } from '../../story/live/testing/recorded-site.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { parseStory } from '../../story/parse-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { workload } from '../../story/testing/small-stories.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { diagramsOfTrace } from '../diagram/trace-diagrams.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import type { ShownDiagram } from '../snapshot/diagram-requests.ts';
import { watchOptionsOfTrace } from '../watch/node-patience.ts';
import { RunWatcher } from '../watch/run-watcher.ts';
import { TraceFeed } from './watch-trace.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-lost-host-'));
const changes: ClusterChange[] = [];
let trace: TraceReader;

beforeAll(() => {
  const fields = {
    name: 'test',
    cluster: {
      nodes: 3,
      controlPlane: { etcd: 3, 'kube-apiserver': 3, 'kube-scheduler': 3, 'kube-controller-manager': 3 },
    },
    manifests: workload('web', { replicas: 3, container: { image: 'nginx' } }),
    traffic: [{ name: 'visitors', to: 'http://web/', rate: '5/s', from: '10s' }],
    end: '110s',
  };
  const story = parseStory(JSON.stringify(fields), { file: 'test.yaml', folder });
  const site = new VirtualSite(clusterSpecOf(story.story));
  const path = join(folder, 'run.troupe');
  site.at(20_000, () => site.kill('b'));
  recordOnSite(site, story, path);
  trace = new TraceReader(path);
  const watcher = new RunWatcher({ epochMs: trace.beginMs, ...watchOptionsOfTrace(undefined) }, (change) =>
    changes.push(change),
  );
  const feed = new TraceFeed(outlineOf(trace), trace.beginMs, watcher);
  for (const record of trace.records()) feed.handle(record);
});

afterAll(() => {
  trace.close();
  rmSync(folder, { recursive: true });
});

test('its replicas are silent, and the others have a leader of etcd', () => {
  const cluster = new ClusterSnapshot();
  for (const change of changes) cluster.apply(change);
  const havingRole = (wanted: string) =>
    [...cluster.replicas.values()].filter(({ role }) => role === wanted).map((one) => `${one.component} ${one.index}`);
  expect(havingRole('silent').sort()).toEqual(['apiserver 1', 'controller-manager 1', 'etcd 1', 'scheduler 1']);
  expect(havingRole('leader')).toHaveLength(1);
  expect(havingRole('starting')).toEqual([]);
});

test('the page counts the same failed requests as why, which says what kept the pod in the endpoints', () => {
  const failures = readFailedRequests(trace, trace.beginMs);
  const [incident] = failures.incidents();
  const counts = changes.flatMap(({ requests = [] }) => requests);
  expect(counts.reduce((sum, { failed }) => sum + failed, 0)).toBe(failures.count);
  expect(incident?.lasted[0]?.text).toMatch(/stayed in the endpoints until .*node-2 last renewed its lease/);
});

test('its episode shows what becomes of its node', () => {
  const [{ what = '', fromMs = 0 } = {}] = outlineOf(trace).faults;
  const subject = `episode/${Math.round(fromMs - trace.beginMs)} ${what}`;
  const { diagram } = diagramsOfTrace(trace).answer({ do: 'diagram', subject }) as { diagram: ShownDiagram };
  expect(diagram.rows.map(({ text }) => text)).toContainEqual(
    expect.stringMatching(/node-2.*(NotReady|not ready|Unknown)/),
  );
  expect(diagram.caveats).toEqual([]);
});
