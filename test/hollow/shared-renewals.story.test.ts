/**
 * Goal: hollow nodes leave out their renewals, and the node controller reacts to every fault as if it had got them.
 *
 * Method: the same seed is played with `send-all-renewals` as the judge. Each fault hits each node in turn, and so both a
 * node that renews for others and one that does not.
 */

import { expect, test } from 'vitest';
import { workload } from '../../story/testing/small-stories.ts';
import { type ObservedRun, observeRun } from './observed-run.ts';

const allRenewals = { kubelet: { 'send-all-renewals': true } };
const api = { component: 'kube-apiserver' };

function play(story: readonly object[], cluster: object = {}, count = 4): ObservedRun {
  return observeRun({ cluster: { nodes: [{ count, hollow: true }], ...cluster }, story, end: '5m' });
}

/** Returns when each node became Unknown, and its last state. */
function silencesOf({ courses }: ObservedRun) {
  return [...courses].map(([node, course]) => ({
    node,
    times: course.filter(({ state }) => state === 'Unknown').map(({ at }) => at),
    last: course.at(-1)?.state,
  }));
}

/** Compares a story with and without all renewals. Returns the nodes that became Unknown. */
function compare(story: readonly object[], cluster: object = {}): string[] {
  const shared = play(story, cluster);
  expect(shared.outcome.stop).toBeUndefined();
  // A renewal that moves by a second can fall behind one check of the controller.
  const near = (at: number) => expect.toSatisfy((other: number) => Math.abs(other - at) < 5.5, `about ${at} s`);
  const judged = silencesOf(play(story, { ...cluster, settings: allRenewals }));
  expect(silencesOf(shared)).toEqual(judged.map((one) => ({ ...one, times: one.times.map(near) })));
  return judged.flatMap(({ node, times }) => (times.length > 0 ? node : []));
}

const nodes = ['node-1', 'node-2', 'node-3', 'node-4'];

test.each([
  ['a power cut', (node: string) => ({ crash: { node } })],
  ['a pause', (node: string) => ({ pause: { node } })],
  ['a cut', (node: string) => ({ cut: { between: [{ node }, api] } })],
  ['lost replies', (node: string) => ({ cut: { from: api, to: { node } } })],
  ['lost renewals', (node: string) => ({ lose: { from: { node }, to: api, resource: 'leases' } })],
])('%s silences only its node, at the same time', (_, faultOn) => {
  for (const node of nodes) expect(compare([{ at: '65s', ...faultOn(node), for: '75s' }])).toEqual([node]);
});

test('all nodes fall silent if the API refuses their renewals', () => {
  const refuse = { from: { node: { pick: 'all' } }, to: api, resource: 'leases', error: 503 };
  expect(compare([{ at: '65s', refuse, for: '75s' }]).toSorted()).toEqual(nodes);
});

test.each([
  ['the API server', api],
  ['etcd', { component: 'etcd' }],
  ['the node controller', { component: 'kube-controller-manager' }],
])('a node that dies while %s is down is the only one that is missed', (_, crash) => {
  const story = [
    { at: '65s', crash, for: '8s' },
    { at: '70s', crash: { node: 'node-3' } },
  ];
  expect(compare(story)).toEqual(['node-3']);
});

test.each([0, 1, 2])('no other nodes are missed when API server %i of three falls silent', (replica) => {
  const controlPlane = { 'kube-apiserver': 3, etcd: 3, 'kube-controller-manager': 3, 'kube-scheduler': 3 };
  const story = [{ at: '65s', crash: { ...api, replica, silent: true } }];
  const missed = (settings: object) =>
    silencesOf(play(story, { controlPlane, settings }, 12)).filter(({ times }) => times.length > 0);
  expect(missed({})).toEqual(missed(allRenewals));
});

test('healthy nodes send few renewals, also while others have faults, and the run says so', () => {
  const story = [
    { at: '1m', crash: { node: 'node-1' } },
    { at: '1m', slow: { between: [{ node: 'node-2' }, api], by: '100ms' } },
  ];
  const sendersOf = ({ renewals }: ObservedRun) => new Set(renewals.flatMap(({ node, at }) => (at > 120 ? node : [])));
  const namesOf = ({ outcome }: ObservedRun) =>
    outcome.assumptions.flatMap(({ items }) => items.map(({ name }) => name));
  const shared = play(story, {}, 60);
  expect([...sendersOf(shared)].toSorted()).toEqual(expect.arrayContaining(['node-2']));
  expect(sendersOf(shared).size).toBe(2);
  expect(namesOf(shared)).toEqual(['hollow-nodes:renewals']);
  const withoutController = { 'kube-controller-manager': { controllers: ['*', '-node-lifecycle-controller'] } };
  for (const settings of [allRenewals, withoutController]) {
    const all = play(story, { settings }, 60);
    expect(sendersOf(all).size).toBe(59);
    expect(namesOf(all)).toEqual([]);
  }
});

test('with fastForward, a node that fails after hours is missed after its grace period', () => {
  const cluster = { nodes: [{ count: 4, hollow: true }], fastForward: true };
  const run = observeRun({ cluster, story: [{ at: '100m', crash: { node: 'node-2' } }], end: '103m' });
  const inTime = expect.toSatisfy((at: number) => at > 6040 && at < 6056);
  expect(silencesOf(run).filter(({ times }) => times.length > 0)).toMatchObject([{ node: 'node-2', times: [inTime] }]);
  expect(run.renewals.length).toBeLessThan(400);
});

test('the cloud repairs no healthy node of a hollow group, and the autoscaler adds more', () => {
  const nodeGroups = [{ name: 'big', min: 3, max: 9, hollow: true, repair: '1m', boot: '5s' }];
  const pods = workload('web', { replicas: 5, container: { resources: { requests: { cpu: '3' } } } });
  const story = [{ at: '30s', apply: pods }];
  const { courses, outcome } = observeRun({
    cluster: { nodes: 0, nodeGroups },
    story,
    end: '8m',
    expect: [{ ready: 'all' }],
  });
  expect(outcome.passed).toBe(true);
  expect([...courses.values()].map((course) => course.length)).toEqual(Array(10).fill(1));
});

test('if all renewals are sent, they come in small batches, and as often as those of a kubelet', () => {
  const { renewals } = observeRun({
    cluster: { nodes: [{ count: 300, hollow: true }], settings: allRenewals },
    end: '70s',
  });
  const batches = new Map<string, number>();
  const lastAt = new Map<string, number>();
  for (const { node, at } of renewals) {
    expect(at - (lastAt.get(node) ?? at - 10.2)).toSatisfy((seconds: number) => seconds >= 10 && seconds <= 10.4);
    lastAt.set(node, at);
    batches.set(at.toFixed(3), (batches.get(at.toFixed(3)) ?? 0) + 1);
  }
  expect(lastAt.size).toBe(300);
  expect(renewals.length / batches.size).toBeGreaterThan(4);
  expect(Math.max(...batches.values())).toBeLessThan(25);
});
