/** Claims and measures are evaluated during a run without changing it. */

import { expect, test } from 'vitest';
import type { RunOutcome } from '../../outcome.ts';
import { parseStory } from '../../parse-story.ts';
import { playStory } from '../play-story.ts';

/** Runs a story. Returns its outcome and the story's own lines of the timeline. */
function run(text: string): { outcome: RunOutcome; lines: string[] } {
  const lines: string[] = [];
  const outcome = playStory(parseStory(text, { file: 'a.yaml', folder: '' }), {
    begin: () => {},
    line: ({ who, text }) => who === 'story' && lines.push(text),
    table: () => {},
    end: () => {},
  });
  return { outcome, lines };
}

const pod = (name: string) =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name}, labels: { app: db } }, spec: { containers: [{ name: main, image: db }] } }`;

/** A second database is created and deleted. Then a node is cut off for a while. */
const story = `
name: a
cluster: { nodes: 2 }
story:
  - apply: ${pod('one')}
  - when: { ready: all }
  - at: 20s
    apply: ${pod('two')}
  - when: { ready: all }
  - delete: pod/two
  - at: 60s
    cut: { node: node-1 }
    for: 50s
`;

const claims = `
always:
  - cel: pods.filter(p, p.status.phase == 'Running').size() <= 1
    say: never two databases
  - pods: { status: Running }
    say: always a database
  - nodes: { status: Ready, count: 2 }
    during: [before, after]
    say: nodes are given up only because of the fault
  - messages: { type: object.create, from: { component: kube-scheduler }, count: "< 2" }
    say: one pod is placed
  - ready: rc/none
    say: somebody has made a controller
measure:
  - most: pods.size()
    say: pods at a time
  - least: nodes.size()
    during: after
    say: nodes in the end
  - last: now - pods[0].metadata.creationTimestamp
    say: age of the database
  - time: pods.filter(p, p.status.phase == 'Running').size() == 2
    say: two at once
sometimes:
  - nodes: { status: NotReady }
    during: fault
    say: a node is given up
  - cel: pods.size() > 2
    say: there are three
eventually:
  - nodes: { status: Ready, count: 2 }
    say: both nodes are back
  - pods: { count: 5 }
    within: 5s
    say: there are five
`;

test('each claim is evaluated in its own phases, and a violation has its time and observation', () => {
  const { outcome, lines } = run(story + claims);
  const { verdicts, sometimes, measures, passed } = outcome;
  expect(passed).toBe(false);
  expect(verdicts.map(({ expected, holds, seen }) => [expected, holds, seen])).toEqual([
    ['never two databases', false, '2 <= 1 is false (one, two)'],
    ['always a database', true, expect.stringMatching(/^true at all \d+ checks$/)],
    ['nodes are given up only because of the fault', true, expect.stringMatching(/^true at all \d+ checks$/)],
    ['one pod is placed', false, '2 such messages'],
    ['somebody has made a controller', false, 'it never became true: rc/none does not exist'],
    ['both nodes are back', true, '2 such nodes (node-1, -2)'],
    ['there are five', false, '1 such pod (one)'],
  ]);
  expect(verdicts[0]?.atMs).toBeGreaterThan(20_000);
  expect(verdicts[0]?.atMs).toBeLessThan(25_000);
  expect(lines).toContain('no longer true: never two databases: 2 <= 1 is false (one, two)');
  expect(sometimes).toEqual([
    { expected: 'a node is given up', seen: '1 such node (node-1)', atMs: expect.any(Number) },
    { expected: 'there are three', seen: '1 > 2 is false (one)' },
  ]);
  expect(sometimes[0]?.atMs).toBeGreaterThan(90_000);
  const [most, least, last, time] = measures;
  expect(most).toEqual({ name: 'pods at a time', value: 2, unit: 'number', worst: 'most' });
  expect(least).toEqual({ name: 'nodes in the end', value: 2, unit: 'number', worst: 'least' });
  expect(last).toMatchObject({ unit: 'duration', value: expect.closeTo(outcome.virtualMs, -5) });
  // The second pod has 30 s to end, and needs less.
  expect(time?.value).toBeGreaterThan(0);
  expect(time?.value).toBeLessThan(31_000);
});

test('a run is the same whatever its story claims', () => {
  const bare = run(story);
  const claimed = run(story + claims.slice(0, claims.indexOf('eventually:')));
  expect(claimed.outcome.fingerprint).toBe(bare.outcome.fingerprint);
});

const small = `
name: a
cluster: { nodes: 1 }
story:
  - { at: 5s, apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: flag } } }
  - { at: 10s, delete: configmap/flag }
`;
const hasFlag = "configmaps.exists(c, c.metadata.name == 'flag')";

test('a claim is timed by the first moment at which it held, and the first at which it broke', () => {
  const { outcome, lines } =
    run(`${small}  - { at: 15s, apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: other } } }
always: [{ cel: "${hasFlag}" }, { cel: "nodes.size() == 1" }]
sometimes: [{ cel: "${hasFlag}" }]
eventually: [{ cel: "!${hasFlag}", within: 1s }]
`);
  const near = (ms: number) => expect.closeTo(ms, -3);
  expect(outcome.sometimes).toMatchObject([{ atMs: near(5000) }]);
  expect(outcome.verdicts).toMatchObject([
    { holds: false, atMs: near(10_000) },
    { holds: true, atMs: near(70_000) },
    { holds: true, atMs: near(10_000) },
  ]);
  expect(lines.filter((line) => line.startsWith('no longer true'))).toHaveLength(1);
});

const timeout = '  - { when: { pods: { count: 1 } }, within: 1s }';

test.each([
  ['all of whose claims hold', 'always: [{ cel: "nodes.size() == 1" }]', true, [true]],
  ['that stops early', timeout, false, []],
  [
    'that stops early reports only violations',
    `${timeout}\nalways: [{ cel: "${hasFlag}" }, { cel: "pods.size() == 1" }, { cel: "nodes.size() == 1" }]`,
    false,
    [false],
  ],
])('a story %s', (_, rest, passed, verdicts) => {
  const { outcome } = run(small + rest);
  expect(outcome.passed).toBe(passed);
  expect(outcome.verdicts.map(({ holds }) => holds)).toEqual(verdicts);
});
