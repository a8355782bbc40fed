/** Servers that differ only in when they go wrong, and what a story's promise makes of their outages. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { servedCallsOf } from '../../lab/runs/report/served-calls.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import type { ClientsProgram } from '../../protocol/client-history.ts';
import { clientHistory, clientsServed, serviceKept } from '../../story/invariants/cluster/clients.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import type { Mistake } from './timed-server.ts';

const others = [{ pod: 'db-0' }, { pod: 'db-1' }];
const partition = { at: '25s', cut: { between: [{ pod: 'db-2' }, others] }, for: '30s' };
const restart = [0, 1, 2].map((i) => ({ at: '56s', crash: { pod: `db-${i}` } }));
const never: Mistake = { does: 'drop', until: 0 };
const duringFault: Mistake = { does: 'refuse', from: 25, until: 55 };

const play = (...args: Parameters<typeof storyOf>) => runTrial(storyOf(...args));

function storyOf(mistake: Mistake, promise: ClientsProgram, story: readonly object[] = [partition], end = '60s') {
  const servers = [0, 1, 2].map((i) => `db-${i}.db:8080`);
  const imageOf = (name: string, exported: string, fields: object) => ({
    image: `example.com/${name}`,
    workload: { program: `${join(import.meta.dirname, 'timed-server.ts')}#${exported}`, ...fields },
  });
  const container = {
    readinessProbe: undefined,
    env: [{ name: 'MISTAKE', value: JSON.stringify(mistake) }],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const options = { container, pod: { volumes: [{ name: 'data', emptyDir: {} }] } };
  const service = { clusterIP: 'None', ports: [{ port: 8080 }] };
  const [set, headless] = workload('db', { ...options, kind: 'StatefulSet', replicas: 3, service });
  Object.assign((set as { spec: object }).spec, { serviceName: 'db', podManagementPolicy: 'Parallel' });
  const images = [
    imageOf('db', 'server', { ports: [8080] }),
    imageOf('store', 'store', { ports: [8080] }),
    imageOf('clients', 'clients', { clients: { servers, valueBytes: 0, intervalMs: 1000, ...promise } }),
  ];
  const manifests = [
    set,
    headless,
    ...workload('store', { ...options, service: { ports: service.ports } }),
    workload('clients', { ...options, kind: 'Pod', pod: { ...options.pod, restartPolicy: 'Never' } })[0],
  ];
  return smallStory({ cluster: { nodes: 2, images }, manifests, story, end });
}

test.each<[string, Mistake, { name: string } | undefined]>([
  ['never goes wrong', never, undefined],
  ['drops writes at the start', { does: 'drop', until: 12 }, clientHistory],
  ['drops writes during a fault', { does: 'drop', from: 30, until: 33 }, clientHistory],
  ['drops writes just after a restart', { does: 'drop', afterRestart: 2 }, clientHistory],
  ['drops writes for good after a restart', { does: 'drop', afterRestart: 1e6, at: 'db-1' }, clientHistory],
  ['drops writes in the last second', { does: 'drop', from: 79, until: 80 }, clientHistory],
  ['drops writes after the story', { does: 'drop', from: 80, at: 'db-2' }, clientHistory],
  ['refuses writes at the start', { does: 'refuse', until: 40 }, serviceKept],
  ['refuses writes during a fault', duringFault, serviceKept],
  ['refuses writes after a restart', { does: 'refuse', afterRestart: 25 }, serviceKept],
  ['refuses writes from the last second on', { does: 'refuse', from: 79 }, clientsServed],
])('a server that %s', (_, mistake, invariant) => {
  const { violations, warnings } = play(mistake, { tolerates: 'minority' }, [partition, ...restart], '80s');
  expect([violations[0]?.invariant, warnings]).toEqual([invariant?.name, undefined]);
});

const oneWay = { ...partition, cut: { from: { pod: 'db-2' }, to: others } };
const ofMajority = ['db-1', 'db-2'].map((pod) => ({ at: '25s', pause: { pod }, for: '30s' }));
const ofStore = { at: '25s', pause: { pod: { matching: 'app=store' } }, for: '30s' };

test.each<[string, ClientsProgram, object[], string]>([
  ['without a promise', {}, [partition], 'fails'],
  ['without failover', { tolerates: 'nothing' }, [partition], 'passes'],
  ['without failover or a fault', { tolerates: 'nothing' }, [], 'fails'],
  ['without a promise or a fault', {}, [], 'fails'],
  ['within the bound of the story', { tolerates: 'minority', recoveryMs: 35_000 }, [partition], 'passes'],
  ['in a one-way partition', { tolerates: 'minority' }, [oneWay], 'can stall a sound Raft'],
  ['in a one-way partition that it tolerates', { tolerates: 'partial-partitions' }, [oneWay], 'fails'],
  ['without a majority', { tolerates: 'minority' }, ofMajority, 'passes'],
  ['while something else has a fault', { tolerates: 'minority' }, [ofStore], 'That was not judged, since store-'],
])('an outage %s', (_, promise, steps, verdict) => {
  const { passed, warnings = [] } = play(duringFault, promise, steps);
  expect(passed ? (warnings[0]?.text ?? 'passes') : 'fails').toContain(verdict);
});

test('an outage is judged on several hosts too', () => {
  const story = storyOf(duringFault, { tolerates: 'minority' });
  const { invariants } = new VirtualSite(clusterSpecOf(story.story)).play(story);
  expect(invariants?.violations).toMatchObject([{ what: expect.stringContaining('db-0 and db-1 were healthy') }]);
});

const earlyRestart = { at: '6s', crash: { pod: 'db-1' } };

test('a server that has not served before its fault owes what it serves in a run without faults, also on several hosts', () => {
  const story = storyOf({ does: 'refuse', afterRestart: 1e6, at: 'db-1' }, {}, [earlyRestart], '20s');
  const stuck = [
    { invariant: clientsServed.name, what: expect.stringMatching(/^db-1.db:8080 served without faults, but no write/) },
  ];
  const { violations, virtualMs } = runTrial(story);
  expect(violations).toMatchObject(stuck);
  expect((violations[0]?.atMs ?? 0) - virtualMs).toBeLessThan(180_000);
  expect(new VirtualSite(clusterSpecOf(story.story)).play(story).invariants?.violations).toMatchObject(stuck);
});

test('a server that never takes a write is a warning', () => {
  const { passed, warnings } = play({ does: 'refuse', at: 'db-1' }, {}, [earlyRestart], '20s');
  expect([passed, warnings?.map(({ text }) => text)]).toEqual([
    true,
    [expect.stringMatching(/^db-1.db:8080 serves no write, unlike/)],
  ]);
});

test('a server whose files were damaged may stay down', () => {
  const damage = { at: '15s', decay: { pod: 'db-1', file: 'started' } };
  const { passed, warnings } = play(
    { does: 'refuse', afterRestart: 1e6, at: 'db-1' },
    {},
    [damage, { crash: { pod: 'db-1' } }],
    '20s',
  );
  expect([passed, warnings?.map(({ text }) => text)]).toEqual([
    true,
    [expect.stringContaining('Its files were damaged')],
  ]);
});

test('the recovery lasts until the clients can write again', () => {
  const { measures } = play(duringFault, {}, [{ ...partition, for: '10s' }]);
  expect(measures.recoveryMs).toBeCloseTo(20_000, -4);
});

test('members that exit because a peer is silent are to blame for the outage', () => {
  const { violations } = play({ ...duringFault, exits: true }, { tolerates: 'minority' });
  expect(violations.map(({ invariant }) => invariant)).toEqual([serviceKept.name]);
});

test('a system that is slow after a clean kill fails, until its story sets a wider bound', () => {
  const kill = { at: '25s', crash: { pod: 'db-0' } };
  const slow: Mistake = { does: 'refuse', afterRestart: 25, isShared: true };
  const [, recoveryMs] = /"recoveryMs: (\d+)"/.exec(play(slow, {}, [kill]).violations[0]?.what ?? '') ?? [];
  const { passed, warnings } = play(slow, { recoveryMs: Number(recoveryMs) }, [kill]);
  expect([recoveryMs, passed, warnings]).toEqual(['40000', true, undefined]);
});

const killAt = (at: string, pod: string) => ({ at, crash: { pod } });

test.each<[string, object[], string[]]>([
  ['comes just before the last write', [killAt('25s', 'db-0'), killAt('40s', 'db-1')], ['db-0', 'db-1']],
  ['is long over', [killAt('15s', 'db-1'), killAt('25s', 'db-0')], ['db-0']],
  [
    'keeps its pod down for a back-off',
    [killAt('15s', 'db-1'), killAt('20s', 'db-1'), killAt('25s', 'db-0')],
    ['db-1', 'db-0'],
  ],
])('an outage after a restart names the right kills if one %s', (_, steps, pods) => {
  const slow: Mistake = { does: 'refuse', afterRestart: 25, isShared: true, at: 'db-0' };
  const { violations } = play(slow, { recoveryMs: 8000 }, steps, '100s');
  const named = [...(violations[0]?.what ?? '').matchAll(/"crash container app of (db-\d)"/g)];
  expect(named.map(([, pod]) => pod)).toEqual(pods);
});

test('a finding has the longest gap with its fault and the healthy members, and the calls over time', () => {
  const {
    longestGap,
    written = [],
    faults,
  } = servedCallsOf(play(duringFault, { tolerates: 'minority', recoveryMs: 5000 })) ?? {};
  expect(longestGap).toMatchObject({ healthy: ['db-0', 'db-1'], members: 3, faults: [faults?.[0]?.what] });
  expect([longestGap?.fromMs, longestGap?.untilMs].map((ms = 0) => Math.round(ms / 5000) * 5)).toEqual([25, 55]);
  expect([written.slice(20, 25), written.slice(26, 55)].map((counts) => counts.some(Boolean))).toEqual([true, false]);
});
