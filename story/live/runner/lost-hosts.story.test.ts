/** A story goes on without a host that it can do without, and its trace keeps what the others saw. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { outlineOf } from '../../../trace/outline/trace-outline.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { parseStory } from '../../parse-story.ts';
import { clusterSpecOf } from '../../story-cluster.ts';
import { realNow, storyLeaseMs } from '../story-protocol.ts';
import { recordOnSite } from '../testing/recorded-site.ts';
import { VirtualSite } from '../testing/virtual-site.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-lost-hosts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const storyOf = (text: string) => parseStory(`name: test\n${text}`, { file: 'test.yaml', folder: '.' });
const newSite = () => new VirtualSite(clusterSpecOf(storyOf('').story));

test('a host that dies is a caveat of the verdict, and a fault in the trace', () => {
  const site = newSite();
  const path = join(folder, 'dead.troupe');
  site.at(5_000, () => site.kill('b'));
  const story = storyOf('end: 70s\nexpect: [{ nodes: { status: Ready, count: 2 } }]');
  const { stop, passed, live, messages } = recordOnSite(site, story, path);
  expect({ stop, passed }).toEqual({ stop: undefined, passed: true });
  expect(messages).toBeGreaterThan(100);
  expect(live?.caveats.find(({ name }) => name === 'host')?.text).toMatch(
    /^host b, with node-2, was lost from 0:0[45]\.\d to the end/,
  );
  const reader = new TraceReader(path);
  const { faults } = outlineOf(reader);
  const gaps = [...reader.records({ kinds: ['records.lost'] })].map(({ host }) => host);
  const seconds = ((reader.span?.toMs ?? 0) - reader.beginMs) / 1000;
  reader.close();
  expect(faults.map(({ what }) => what)).toEqual(['host b died or lost its link']);
  expect(gaps).toEqual(['b']);
  expect(seconds).toBeCloseTo(70, 0);
});

test.each(['b', 'c'])('a story goes on without control host %s of three', (host) => {
  const replicas = '{ etcd: 3, kube-apiserver: 3, kube-scheduler: 3, kube-controller-manager: 3 }';
  const story = storyOf(
    `cluster: { controlPlane: ${replicas} }\nend: 2m\nexpect: [{ nodes: { status: Ready, count: 2 } }]`,
  );
  const site = new VirtualSite(clusterSpecOf(story.story));
  site.at(5_000, () => site.kill(host));
  const { stop, passed } = site.play(story);
  expect({ stop, passed }).toEqual({ stop: undefined, passed: true });
});

test('a story stops when the lost hosts leave etcd without a quorum', () => {
  const story = storyOf(
    'cluster: { controlPlane: { etcd: 3 } }\nend: 30s\nexpect: [{ nodes: { status: Ready, count: 3 } }]',
  );
  const site = new VirtualSite(clusterSpecOf(story.story));
  site.at(5_000, () => site.kill('b'));
  site.at(8_000, () => site.kill('c'));
  const { stop, passed } = site.play(story);
  expect(passed).toBe(false);
  expect(stop?.what).toMatch(/^host c does not answer, and etcd has no quorum with 1 of 3 members/);
});

test('a crash has had its effect, although its host dies before it can say so', () => {
  const site = newSite();
  site.at(5_000, () => site.kill('b'));
  const story = storyOf('story: [{ at: 2s, crash: { component: kubelet, node: node-2 }, for: 10s }]\nend: 20s');
  expect(site.play(story, { isWatched: false }).faults[0]?.touched).toBeGreaterThan(0);
});

test('a host that answers again takes part again', () => {
  const site = newSite();
  site.at(2_000, () => site.unreachable.add('b'));
  site.at(6_000, () => site.unreachable.clear());
  const story = storyOf(
    'story: [{ at: 10s, crash: { node: node-2 } }]\nend: 70s\nexpect: [{ nodes: { status: Ready, count: 2 } }]',
  );
  const { stop, passed, live } = site.play(story);
  expect({ stop, passed }).toEqual({ stop: undefined, passed: true });
  expect(site.lines).toEqual(expect.arrayContaining([expect.stringMatching(/host b is back/)]));
  expect(live?.caveats.find(({ name }) => name === 'host')?.text).toMatch(/was lost from 0:0[12]\.\d to 0:0[67]\.\d/);
});

test('a lost host ends the faults by itself, and refuses a second story until then', () => {
  const site = newSite();
  site.onLine = (text) => text.includes('crash') && site.unreachable.add('b');
  site.play(storyOf('story: [{ crash: { node: node-2 } }]\nend: 3s'));
  site.unreachable.clear();
  const kubelet = 'c.node.node-2.kubelet';
  expect(site.runs(kubelet)).toBe(false);
  expect(() => site.play(storyOf(''))).toThrow(/host b is running the story "test".*wait until it ends/s);
  site.agents.get('b')?.checkLease(realNow() + storyLeaseMs + 1);
  expect(site.runs(kubelet)).toBe(true);
});

test('a story stops without the host of its own actors, and the records of the others stay whole', () => {
  const site = newSite();
  const path = join(folder, 'stopped.troupe');
  site.at(3_000, () => site.kill('a'));
  const { stop, passed } = recordOnSite(site, storyOf('end: 1m'), path);
  expect(passed).toBe(false);
  expect(stop?.what).toBe("host a does not answer, and the story's users and traffic run there");
  const reader = new TraceReader(path);
  const gaps = [...reader.records({ kinds: ['records.lost'] })].map(({ host }) => host);
  reader.close();
  expect(gaps).toEqual(['a']);
});
