/** The first story of a project sends requests only where they were answered, and claims that none fails. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { notesOnRequests, type ProjectPlan, projectStory } from './project-story.ts';

const plan = { name: 'shop', nodes: 3, images: [], lines: 'compose: compose.yaml', visited: [], readyMs: 0 };
const storyOf = (more: Partial<ProjectPlan>) => parse(projectStory({ ...plan, ...more }));
const visited = [
  { name: 'web-api', url: 'http://web-api:1', status: 500 },
  { name: 'web-api', url: 'http://web-api:2', status: 499 },
  { name: 'web-api', url: 'http://web-api:3', status: 200 },
];

test('without a port, it claims that everything is ready and keeps running', () => {
  expect(storyOf({})).toEqual({
    name: 'shop keeps its rule',
    date: expect.anything(),
    assume: ['date'],
    cluster: { nodes: 3 },
    compose: 'compose.yaml',
    clients: { node: './rule.mjs' },
    end: '30s',
    expect: [{ ready: 'all' }, { stable: '20s', say: 'everything keeps running' }],
  });
});

test('each service gets requests at its first port without a 5xx', () => {
  expect(storyOf({ visited })).toMatchObject({
    traffic: [{ name: 'webApi', to: 'http://web-api:2/', allow4xx: true, client: { idleConnections: 0 } }],
    always: [{ cel: 'traffic.webApi.requests == 0 || traffic.webApi.failed == 0', during: 'before' }],
    expect: [{}, {}, { traffic: { of: 'webApi', success: '>= 100%' } }],
  });
});

test.each([
  [5000, '35s'],
  [5001, '40s'],
])('a project that is ready after %i ms is watched until %s', (readyMs, end) => {
  expect(storyOf({ readyMs }).end).toBe(end);
});

test('names and images are quoted where YAML needs that', () => {
  const images = [{ image: 'a:1', workload: { node: 'my app, 2/a.js' } }];
  expect(storyOf({ name: 'a: #b', images })).toMatchObject({ name: 'a: #b keeps its rule', cluster: { images } });
});

test('the user hears which requests are not sent', () => {
  expect(notesOnRequests(visited)).toEqual([
    'GET http://web-api:1/ is answered with 500, so the story does not send it',
  ]);
  expect(notesOnRequests([])).toEqual([expect.stringContaining('no service answers HTTP')]);
});
