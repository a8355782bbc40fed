/** The effects of lasting faults on a cluster, and its recovery after they are healed. */

import { describe, expect, test } from 'vitest';
import { parseStory } from '../../parse-story.ts';
import { images, playSmall, workload } from '../../testing/small-stories.ts';
import { playStory } from '../play-story.ts';

/** Runs a story. Returns its results, the reason of an early stop, and its timeline. */
function run(text: string): { judged: [boolean, string][]; stop: string | undefined; lines: string[] } {
  const lines: string[] = [];
  const script = parseStory(text, { file: 'a.yaml', folder: '' });
  const { verdicts, stop } = playStory(script, {
    begin: () => {},
    line: ({ who, text }) => lines.push(`${who} ${text}`),
    table: () => {},
    end: () => {},
  });
  return { judged: verdicts.map(({ holds, seen }) => [holds, seen]), stop: stop?.what, lines };
}

const pod = (name: string, rest = '') => `
      apiVersion: v1
      kind: Pod
      metadata: { name: ${name} }
      spec: { containers: [{ name: main, image: "example/${name}", ports: [{ containerPort: 80 }]${rest} }] }`;

describe('a clock', () => {
  const skewed = (skew: string) =>
    run(`
name: a
cluster: { nodes: 2 }
story:
  - at: 30s
    skew: { node: node-1, ${skew} }
  - at: 2m
    heal: all
end: 4m
expect:
  - event: { reason: NodeNotReady, about: node/node-1, count: ">= 1" }
  - event: { reason: NodeNotReady, about: node/node-2, count: 0 }
  - nodes: { status: Ready, count: 2 }
    within: 5m
`);

  // The node controller recognizes a renewed lease by a later time than before.
  test('that is set back makes its node NotReady, since its lease does not seem to be renewed', () => {
    const { judged, lines } = skewed('behind: 10m');
    expect(judged.map(([holds]) => holds)).toEqual([true, true, true]);
    expect(lines).toContain('story clock 10m behind: node node-1');
    expect(lines).toContain('story heal node node-1');
  });

  test('that is set ahead does no harm until it is corrected, which sets it back', () => {
    const { judged, lines } = skewed('ahead: 1h');
    expect(judged.map(([holds]) => holds)).toEqual([true, true, true]);
    const notReady = lines.indexOf('node-controller node-1 NotReady');
    expect(notReady).toBeGreaterThan(lines.indexOf('story heal node node-1'));
  });

  test('that runs slow makes everything slow that depends on its machine’s time', () => {
    const { judged, lines } = skewed('drift: -900000ppm');
    expect(judged.map(([holds]) => holds)).toEqual([true, true, true]);
    expect(lines).toContain('story clock 900000ppm slow: node node-1');
  });
});

describe('a disk', () => {
  test('that syncs slowly under etcd makes every write slow until it is healed', () => {
    const { judged, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    disk: { component: etcd, fsync: 700ms }
  - apply:${pod('one')}
  - after: 2s
    when: { pods: { status: Pending, count: 1 } }
    within: 0s
  - when: { ready: all }
  - heal: { component: etcd }
  - apply:${pod('two')}
  - after: 2s
expect:
  - ready: all
`);
    expect(judged).toEqual([[true, '2 objects are ready']]);
    expect(lines).toContain('story disk syncs in 700ms: etcd');
  });

  test('that fails stops etcd; after healing and a restart, all acknowledged data is there', () => {
    const { judged, stop, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - apply:${pod('one')}
  - when: { ready: all }
  - disk: { component: etcd, failure: input/output error }
  - after: 30s
    heal: all
  - restart: { component: etcd }
expect:
  - ready: all
    within: 1m
`);
    expect([stop, judged]).toEqual([undefined, [[true, '1 object is ready']]]);
    expect(lines).toContain('story disk fails with "input/output error": etcd');
    expect(lines).toContain('kube-scheduler kube-scheduler-0 stopped leading');
  });
});

describe('messages', () => {
  // Regression: only messages of the root actor were held, so the controllers of a controller-manager continued.
  test('of a component and all its children wait while they are held, and continue when it is healed', () => {
    const { judged, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    hold: { component: kube-controller-manager }
  - apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 1
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "example/web" }] }
  - after: 5s
    when: { pods: { count: 0 } }
    within: 0s
  - heal: { component: kube-controller-manager }
  - after: 2s
expect:
  - ready: all
`);
    expect(judged).toEqual([[true, '1 object is ready']]);
    expect(lines).toContain('story hold all messages of kube-controller-manager');
    expect(lines).toContain('story heal kube-controller-manager');
  });

  test('of a node are cut off if all are lost, and sent again if one in five is', () => {
    const losing = (share: string) =>
      run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    lose: { node: node-1, share: ${share} }
  - apply:${pod('one')}
  - after: 3m
expect:
  - nodes: { status: Ready }
  - pods: { status: Running }
`);
    expect(losing('100%').judged.map(([holds]) => holds)).toEqual([false, false]);
    const { judged, lines } = losing('20%');
    expect(judged.map(([holds]) => holds)).toEqual([true, true]);
    expect(lines).toContain('story lose 20% of the messages of node node-1');
    expect(losing('20%').lines).toEqual(lines);
  });
});

test('a program whose liveness probe fails is restarted and works again', () => {
  const { judged, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - apply:${pod('web', ', livenessProbe: { httpGet: { port: 80, path: /healthz }, periodSeconds: 5 }')}
  - when: { ready: all }
  - failProbes: { pod: web, match: /healthz }
  - after: 2m
expect:
  - pods: { restarts: 1, ready: true }
`);
  expect(judged).toEqual([[true, '1 such pod (web)']]);
  expect(lines).toContain('story probes of /healthz fail in container main of web');
});

test('a paused process does nothing, not even by its timers, and then continues; all processes of a machine pause together', () => {
  const { judged, lines } = run(`
name: a
cluster: { nodes: 2 }
story:
  - at: 10s
    pause: { component: kubelet, node: node-1 }
    for: 80s
  - pause: { node: node-2 }
    for: 20s
  - when: { nodes: { status: NotReady } }
    within: 75s
expect:
  - nodes: { status: Ready, count: 2 }
    within: 1m
`);
  expect(judged).toEqual([[true, '2 such nodes (node-1, -2)']]);
  expect(lines).toContain('story pause kubelet of node-1');
  expect(lines).toContain('node-controller node-1 NotReady');
  expect(lines).not.toContain('node-controller node-2 NotReady');
});

test('overlapping faults of one disk end separately, and the others stay in force', () => {
  const { judged, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    disk: { component: etcd, fsync: 700ms }
  - disk: { component: etcd, tearsWrites: true }
    for: 5s
  - after: 6s
    apply:${pod('one')}
  - after: 2s
    when: { pods: { status: Pending, count: 1 } }
    within: 0s
  - heal: all
  - disk: { component: etcd, full: true }
  - after: 10s
    heal: all
  - restart: { component: etcd }
expect:
  - ready: all
    within: 1m
`);
  expect(judged).toEqual([[true, '1 object is ready']]);
  expect(lines).toContain('story disk tears writes: etcd');
  expect(lines).toContain('story disk is full: etcd');
});

describe('a later, milder fault hides nothing', () => {
  const leak = (rate: string) => ({ leak: { pod: 'web', rate } });
  const killed = { pods: { restarts: '>= 1' } };
  test.each([
    ['of two leaks', {}, [leak('4Mi/s'), leak('3Mi/s')], killed],
    ['of a leak of the program itself', { memoryGrowthBytesPerSecond: 7e6 }, [{ ...leak('1Ki/s'), for: '1s' }], killed],
    [
      'of a full disk',
      {},
      [{ fill: 'node-1' }, { fill: { node: 'node-1', left: '60%' } }],
      { event: { reason: 'Evicted' } },
    ],
  ])('%s', (_, program, steps, expected) => {
    const { verdicts } = playSmall({
      cluster: { nodes: 1, images: images({ web: { memoryBytes: 1e6, ...program } }) },
      manifests: workload('web', { kind: 'Pod', container: { resources: { limits: { memory: '150Mi' } } } }),
      story: [{ when: { ready: 'all' } }, ...steps, { after: '30s' }],
      expect: [expected],
    });
    expect(verdicts).toMatchObject([{ holds: true }]);
  });
});
