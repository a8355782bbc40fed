/** Tests of what the page is told of a run. */

import { expect, test } from 'vitest';
import type { TrafficState } from '../../actors/outside/traffic/state.ts';
import type { Engine } from '../../engine/engine.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import type { Message } from '../../protocol/message.ts';
import { parseStory } from '../../story/parse-story.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import { RunWatcher } from './run-watcher.ts';

const text = `
name: a node dies
cluster: { nodes: 2 }
manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 2
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: web, image: nginx, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { selector: { app: web }, ports: [{ port: 80 }] }
traffic: [{ name: visitors, rate: 20/s, to: http://web/ }]
story:
  - at: 30s
    crash: { node: node-1 }
end: 40s
`;
const silentReporter = { begin() {}, line() {}, table() {}, end() {} };

interface Played {
  readonly fingerprint: string;
  readonly changes: readonly ClusterChange[];
  /** How many requests failed, as the one who sent them knows. */
  readonly failedRequests: number;
}

/** Runs a story. Returns its fingerprint and, when it is watched, the changes. */
function play(isWatched: boolean, played = text): Played {
  const changes: ClusterChange[] = [];
  let failedRequests = 0;
  let watcher: RunWatcher | undefined;
  const observer = {
    begin: (engine: Engine) => {
      const options = { epochMs: engine.epochMs, graceMs: 50_000, evictionMs: 300_000, checkEveryMs: 5000 };
      watcher = new RunWatcher(options, (change) => changes.push(change));
      watcher.readFrom(engine, 'c');
      return watcher;
    },
    end: (engine: Engine) => {
      watcher?.flush(engine.now());
      const visitors = engine.actors().find((address) => address.endsWith('.visitors'));
      if (visitors === undefined) return;
      const { measurements } = engine.selfOf(visitors).state as TrafficState;
      const seconds = measurements.seconds.filter(({ at }) => at >= engine.epochMs + 20_000);
      failedRequests = seconds.reduce((sum, { failed }) => sum + failed, 0);
    },
  };
  const story = parseStory(played, { file: 'test.yaml', folder: '' });
  const { fingerprint } = runOnce(story, silentReporter, { isWatched: false, observers: isWatched ? [observer] : [] });
  return { fingerprint, changes, failedRequests };
}

function snapshotAt(changes: readonly ClusterChange[], atMs: number): ClusterSnapshot {
  const snapshot = new ClusterSnapshot();
  for (const change of changes) if (change.atMs <= atMs) snapshot.apply(change);
  return snapshot;
}

test('the page is told what is so and what the API says, and changes nothing in the run', () => {
  const { fingerprint, changes, failedRequests } = play(true);
  expect(fingerprint).toBe(play(false).fingerprint);

  const well = snapshotAt(changes, 29_000);
  expect([...well.nodes.values()].map(({ status, power }) => [status, power])).toEqual([
    ['Ready', 'on'],
    ['Ready', 'on'],
  ]);
  expect(well.podCounts.ready).toBe(2);
  expect(well.replicas.get('c.master.etcd.0')?.role).toBe('leader');
  const before = (well.requests.get('default/web') ?? []).slice(-5);
  expect(before.every(({ answered, failed }) => answered > 0 && failed === 0)).toBe(true);

  const dark = snapshotAt(changes, 39_000);
  const node = dark.nodes.get('node-1');
  expect(node).toMatchObject({ status: 'Ready', power: 'no power' });
  expect(node?.silentToMs).toBeGreaterThan(60_000);
  const [pod] = dark.podsOn('node-1');
  expect(pod).toMatchObject({ health: 'ready', runs: false });
  const counts = changes.flatMap(({ requests = [] }) => requests).filter(({ atMs }) => atMs >= 30_000);
  const failed = counts.reduce((sum, count) => sum + count.failed, 0);
  // Regression: a request counted each time that TCP sent it again. Those of the last second still wait.
  expect(failedRequests).toBeGreaterThan(20);
  expect(Math.abs(failed - failedRequests)).toBeLessThanOrEqual(3);
  expect(counts.every(({ nodes }) => (nodes['node-2']?.[1] ?? 0) === 0)).toBe(true);
  expect([...dark.faults.values()].map(({ text }) => text)).toEqual(['power off node-1']);
});

test.each([21, 24, 28, 33])('the countdown of a node that dies at %i s ends when it becomes NotReady', (second) => {
  const { changes } = play(
    true,
    text.replace('at: 30s', `at: ${second}s`).replace('end: 40s', 'end: 100s').replace('20/s', '1/s'),
  );
  const { silentToMs = 0 } = snapshotAt(changes, second * 1000 + 500).nodes.get('node-1') ?? {};
  const statusAt = (atMs: number) => snapshotAt(changes, atMs).nodes.get('node-1')?.status;
  expect([statusAt(silentToMs - 300), statusAt(silentToMs + 300)]).toEqual(['Ready', 'NotReady']);
});

const busyText = `
name: busy nodes
cluster:
  nodes: [{ count: 1, capacity: { cpu: 2, memory: 1Gi } }]
  images:
    - { image: registry.example/greedy, workload: { idleCpuMilli: 3000, memoryBytes: 268435456 } }
    - { image: registry.example/large, workload: { memoryBytes: 471859200 } }
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: limited }
    spec: { containers: [{ name: limited, image: registry.example/greedy, resources: { limits: { cpu: 500m } } }] }
story:
  - at: 40s
    apply:
      - apiVersion: v1
        kind: Pod
        metadata: { name: free }
        spec: { containers: [{ name: free, image: registry.example/greedy }] }
  - at: 80s
    apply:
      - apiVersion: v1
        kind: Pod
        metadata: { name: large }
        spec: { containers: [{ name: large, image: registry.example/large }] }
end: 120s
`;

test('the page is told what is used on a node, who is stopped by a limit, and what is short', () => {
  const { fingerprint, changes } = play(true, busyText);
  expect(fingerprint).toBe(play(false, busyText).fingerprint);
  const useAt = (atMs: number) => snapshotAt(changes, atMs).nodeUses.get('node-1');

  const limited = useAt(39_000);
  expect(limited?.resources).toMatchObject([
    { name: 'CPU', percent: 26, capacity: 2 },
    { name: 'Memory', percent: 25, capacity: 2 ** 30 },
    { name: 'Disk' },
  ]);
  expect(limited?.resources.some(({ isShort }) => isShort)).toBe(false);
  expect(limited?.throttled).toEqual([{ name: 'limited', percent: 100 }]);

  expect(useAt(79_000)?.resources[0]).toEqual({ name: 'CPU', percent: 100, requested: 25, capacity: 2, isShort: true });
  expect(snapshotAt(changes, 79_000).nodes.get('node-1')?.pressure).toBeUndefined();
  expect(snapshotAt(changes, 119_000).nodes.get('node-1')?.pressure).toBe('MemoryPressure');
});

test('a fault from before the page was opened is shown from its beginning to its end', () => {
  const snapshot = new ClusterSnapshot();
  const watcher = new RunWatcher({ epochMs: 0, graceMs: 0, evictionMs: 0 }, (change) => snapshot.apply(change));
  watcher.begin(60_000);
  watcher.addFault('f', 'cut off node-1', 30_000);
  watcher.flush(61_000);
  expect([...snapshot.faults.values()]).toEqual([{ id: 0, text: 'cut off node-1', fromMs: 30_000, healId: 'f' }]);
  const end = ['cut off node-1: ended', { id: 'f', is: 'end' }] as const;
  watcher.input({ atUs: 70e6, events: 0, deed: { do: 'tellFault', args: [...end] } });
  watcher.flush(71_000);
  expect(snapshot.faults.size).toBe(0);
});

test('messages are counted on each part of their way', () => {
  const changes: ClusterChange[] = [];
  const watcher = new RunWatcher({ epochMs: 0, graceMs: 0, evictionMs: 0 }, (change) => changes.push(change));
  watcher.begin(0);
  const via = ['c.node.n1.network', 'c.node.n2.network'];
  const message = { from: 'c.node.n1.client', to: 'c.node.n3.server', body: {}, sentAt: 1, options: { via } };
  watcher.delivered({ ...message, type: 'query' } as unknown as Message, message.to, 2);
  watcher.flush(1_000);
  expect(changes.flatMap(({ messages = [] }) => messages)).toEqual([
    ['node/n1', 'node/n2', 1],
    ['node/n2', 'node/n3', 1],
  ]);
});

test('a snapshot that begins anywhere is the same as one that has seen everything', () => {
  const { changes } = play(true);
  const whole = snapshotAt(changes, 35_000);
  const again = new ClusterSnapshot();
  again.apply(whole.toChange());
  expect(again.toChange()).toEqual(whole.toChange());
});

// Regression: a sentence about a crash named the pod by the address of its actor.
test('sentences have the names of pods, not their addresses', () => {
  const changes: ClusterChange[] = [];
  const watcher = new RunWatcher({ epochMs: 0, graceMs: 40_000, evictionMs: 300_000 }, (change) =>
    changes.push(change),
  );
  const value = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web-1', namespace: 'default', uid: '5ad6-fd' },
    spec: { nodeName: 'node-3', containers: [] },
  };
  watcher.handleStored(
    { key: '/registry/pods/default/web-1', value, createRevision: 1, modRevision: 1, version: 1, lease: 0 },
    1000,
  );
  for (const address of ['5ad6-fd', '5ad6-fd.container.web', 'unknown'])
    watcher.addLine({
      atMs: 1000,
      who: 'fault',
      weight: 'fault',
      text: `crash c.node.node-3.pod.${address}, silently`,
    });
  watcher.flush(2000);
  expect(changes.flatMap(({ lines = [] }) => lines.map((line) => line.text))).toEqual([
    'crash web-1, silently',
    'crash container web of web-1, silently',
    'crash c.node.node-3.pod.unknown, silently',
  ]);
});
