/** A finding has its own faults, and all else from its story as a search has kept it. */

import { expect, test } from 'vitest';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { parseStory } from '../parse-story.ts';
import { workload } from '../testing/small-stories.ts';

const manifests = [...workload('web', { replicas: 2 }), ...workload('db')];
const base = { name: 'shop', cluster: { nodes: 2 }, manifests, story: [{ at: '1s', say: 'of the story' }] };
const pause = { at: '20s', pause: { node: 'node-1' }, for: '1500ms' };
const traffic = [{ name: 'buyers', to: 'http://web/', rate: '1/s' }];

function open(own: object = {}, origin: object = {}, ofStory: object = {}, options = {}) {
  const finding = JSON.stringify({
    name: 'found',
    foundIn: { story: '../shop.yaml', ...origin },
    story: [pause],
    ...own,
  });
  const at = temporaryTree({
    'shop.yaml': JSON.stringify({ ...base, ...ofStory }),
    'web.yaml': JSON.stringify(manifests[0]),
    'found/a.yaml': finding,
  });
  return { ...parseStory(finding, { file: at('found/a.yaml'), folder: at('found') }, options), at };
}

test('after its faults it waits for the workloads, and then for the clients', () => {
  const { story, schedule, seed, readPaths, at, manifests } = open(
    { seed: 7, about: 'a bug' },
    { readyAt: '9s', idle: [1] },
  );
  expect(story).toEqual({
    name: 'found',
    about: 'a bug',
    seed: 7,
    cluster: { nodes: 2 },
    manifests: base.manifests,
    assume: ['no-subject'],
    story: [pause, { at: '27s', when: { ready: ['deployments/web', 'deployments/db'] } }, { after: '8s' }],
  });
  expect([seed, schedule]).toEqual([7, { length: 1, found: { readyMs: 9000, idle: [1] } }]);
  expect(readPaths).toContain(at('shop.yaml'));
  expect(manifests.first).toHaveLength(4);
});

test.each<[object, object, object]>([
  [{ whole: true }, { end: '2m' }, { end: '2m' }],
  [{ whole: true }, { end: '10s' }, { end: '35s' }],
  [{ whole: true }, { end: '1h' }, { end: '5m' }],
  [{ until: '40s' }, {}, { story: [{}, { at: '45s' }, {}] }],
  [{ unawaited: ['deployments/db'] }, {}, { story: [{}, { when: { ready: ['deployments/web'] } }, {}] }],
  [{ options: ['cluster.nodes=3'] }, {}, { cluster: { nodes: 3 } }],
  [{ options: ['cluster.nodes=3'], set: { 'cluster.nodes': 4 } }, {}, { cluster: { nodes: 4 } }],
  [{}, { assume: ['date'] }, { assume: ['date', 'no-subject'], seed: 1 }],
  [{}, { always: [{ cel: 'true' }] }, { always: [{ cel: 'true' }] }],
  [{}, { explore: { aim: 'kubernetes' } }, { end: '3m', expect: [{ ready: 'all', within: '10m' }] }],
  [{ story: undefined, manifests: ['../web.yaml'] }, {}, { cluster: { nodes: 5 } }],
])('found in %j of a story with %j', (origin, ofStory, story) => {
  expect(open({}, origin, ofStory).story).toMatchObject(story);
});

test('the command line changes the finding or its story, whichever has the field', () => {
  const options = { seed: 9, set: ['name=other', 'cluster.nodes=6'] };
  const { story } = open({ seed: 7 }, { set: { 'cluster.nodes': 4 } }, {}, options);
  expect(story).toMatchObject({ name: 'other', seed: 9, cluster: { nodes: 6 } });
});

const ready = { ready: 'all' };
const noFailure = { traffic: { failed: 0 } };
const afterFaults = { ...noFailure, over: '10s', within: '1m', say: expect.stringMatching(/^after the faults, /) };

test.each<[object, object[] | undefined]>([
  [ready, [{ ...ready, within: '1m' }]],
  [{ ...ready, within: '30s' }, [{ ...ready, within: '1m30s' }]],
  [{ ...ready, say: 'ignored' }, undefined],
  [{ stable: '10s' }, undefined],
  [{ nodes: { status: 'Ready' } }, undefined],
  [{ pods: { count: 3 } }, [{ pods: { count: 3 }, within: '1m' }]],
  [{ pods: { node: 'node-1' } }, undefined],
  [noFailure, [afterFaults]],
  [{ traffic: { failed: '> 0' } }, undefined],
  [{ traffic: { success: '< 100%' } }, undefined],
  [{ traffic: { failed: 0, during: 'before' } }, undefined],
])('what is left of the expectation %j after faults', (expectation, kept) => {
  expect(open({}, { ignored: ['ignored'] }, { traffic, expect: [expectation] }).story.expect).toEqual(kept);
});

test.each([{ until: '30s' }, { from: '1m' }])(
  'nothing is expected of traffic with %j, which is not sent at the end',
  (times) => {
    expect(open({}, {}, { traffic: [{ ...traffic[0], ...times }], expect: [noFailure] }).story.expect).toBeUndefined();
  },
);

test.each<[object, object[]]>([
  [{ failed: 0, p99: '< 1s' }, [noFailure]],
  [{ success: '>= 100%' }, [{ traffic: { success: '>= 100%' } }]],
  [{ success: '>= 99%' }, []],
  [{ failed: '<= 1' }, []],
])('a change of pace is no fault, so of %j there remains %j', (condition, kept) => {
  const story = [{ at: '20s', pace: { interval: '5s', requests: 2 } }];
  expect(open({ story }, {}, { traffic, expect: [{ traffic: condition }] }).story.expect?.slice(0, -1)).toEqual(kept);
});

test.each([
  [3, 1, '1m'],
  [4, undefined, '1m'],
  [4, 1, '6m'],
])('after %i kills that wait for %s file calls, the recovery may take %s', (length, afterFileCalls, within) => {
  const story = Array.from({ length }, () => ({ at: '20s', crash: { pod: 'web-0', afterFileCalls } }));
  expect(open({ story }, {}, { expect: [ready] }).story.expect).toEqual([{ ...ready, within }]);
});

test.each<[object, object, string]>([
  [{ cluster: { nodes: 1 } }, {}, 'a finding takes this from its story'],
  [{ story: [{ when: ready, say: 'a' }] }, {}, 'the steps of a finding are faults with times'],
  [{ story: [{ at: '1s', crash: { node: 'node-3' } }] }, {}, 'node-3'],
  [{}, { story: undefined }, 'names no story'],
  [{}, { story: 'gone.yaml' }, 'there is no file'],
  [{}, { story: 'a.yaml' }, 'is a finding too'],
])('a finding with %j, found in %j, is refused: %s', (own, origin, what) => {
  expect(() => open(own, origin)).toThrow(what);
});
