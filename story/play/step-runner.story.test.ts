/** Steps that run in parallel, repeatedly, at random times, or for one target after the other. */

import { expect, test } from 'vitest';
import type { InputError } from '../../protocol/text/input-error.ts';
import { parseStory } from '../parse-story.ts';
import { playStory } from './play-story.ts';
import { silentReporter } from './run-reporter.ts';

/** Runs a story with five nodes. Returns when actions began or ended, and the reason of an early stop. */
function run(steps: string, { seed = 1, top = '' } = {}): { told: string[]; stop: string | undefined } {
  const told: string[] = [];
  const text = `name: a\ncluster: { nodes: 5 }\n${top}story:\n${steps}`;
  const { stop } = playStory(parseStory(text, { file: 'a.yaml', folder: '' }, { seed }), {
    begin: () => {},
    line: ({ atMs, who, text }) => who === 'story' && told.push(`${(atMs / 1000).toFixed(1)} ${text}`),
    table: () => {},
    end: () => {},
  });
  return { told, stop: stop?.what };
}

test('a group of steps runs beside the story, in its own order, with its own times and repetitions', () => {
  const { told, stop } = run(`
  - at: 10s
    steps:
      - hold: { node: node-1 }
        for: 1s
      - at: 3s
        hold: { node: node-2 }
        for: 1s
    every: 10s
    times: 2
  - after: 2s
    hold: { node: node-3 }
    for: 1s
`);
  const held = (node: number, at: number) => `${at.toFixed(1)} hold all messages of node node-${node}`;
  expect(told.filter((line) => line.includes('hold'))).toEqual([
    held(1, 10),
    held(3, 12),
    held(2, 13),
    held(1, 20),
    held(2, 23),
  ]);
  expect(stop).toBeUndefined();
});

const guardedWeb = `
manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: c, image: nginx }] }
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: { name: web }
    spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
`;

test('a drain in a group lasts until the pods are gone, and the story goes on meanwhile and knows the names given there', () => {
  const { told, stop } = run(
    `
  - when: { ready: all }
  - at: 1m
    steps:
      - drain: { most: app=web, as: full }
      - say: the node is empty
  - after: 30s
    when: { pods: { node: full, matching: app=web, ready: true, count: 1 } }
    scale: { deployment/web: 2 }
  - when: { pods: { node: full, matching: app=web, count: 0 } }
    say: nobody is there
`,
    { top: guardedWeb },
  );
  expect(stop).toBeUndefined();
  const timeOf = (text: string) => Number.parseFloat(told.find((line) => line.includes(text)) ?? 'never');
  expect(timeOf('kubectl scale')).toBe(90);
  expect(timeOf('is drained')).toBeGreaterThan(90);
  expect(timeOf('the node is empty')).toBeGreaterThanOrEqual(timeOf('is drained'));
});

test('a name that a group has not given yet stops the story with a message', () => {
  const { stop } = run(`
  - steps:
      - at: 1m
        cordon: { pick: first, as: chosen }
  - at: 10s
    uncordon: chosen
`);
  expect(stop).toBe('there is no node "chosen" yet');
});

test('a group that waits in vain stops the story, and the message has the number of its step', () => {
  const { stop } = run(`
  - steps:
      - at: 5s
      - when: { nodes: { status: NotReady } }
        within: 10s
end: 30s
`);
  expect(stop).toMatch(/^step 1\.2 waited 10s for this and timed out: /);
});

test('a swizzle affects its targets one by one, and heals them one by one in another order', () => {
  const story = `
  - at: 10s
    hold: { node: { pick: 4 } }
    for: 20s
    swizzle: 10s
`;
  const orders = [1, 2].map((seed) => {
    const { told } = run(story, { seed });
    const [begun, ended] = ['hold', 'heal'].map((verb) => told.filter((line) => line.includes(verb)));
    const timesOf = (lines: string[] = []) => lines.map((line) => Number.parseFloat(line));
    expect(new Set(timesOf(begun)).size).toBe(4);
    expect(timesOf(begun).every((at) => at >= 10 && at <= 20)).toBe(true);
    expect(timesOf(ended).every((at) => at >= 30 && at <= 40)).toBe(true);
    const nodesOf = (lines: string[] = []) => lines.map((line) => line.slice(-1)).join('');
    return [nodesOf(begun), nodesOf(ended)];
  });
  expect(orders.some(([begun, ended]) => begun !== ended)).toBe(true);
});

test('an action about every 10 s comes at random times with that mean, and the same ones in the same run', () => {
  const story = '  - { at: 10s, hold: { node: node-1 }, for: 1ms, every: about 10s, times: 30 }';
  const times = run(story)
    .told.filter((line) => line.includes('hold'))
    .map((line) => Number.parseFloat(line));
  const gaps = times.slice(1).map((at, i) => at - (times[i] ?? 0));
  const mean = gaps.reduce((sum, gap) => sum + gap) / gaps.length;
  expect(gaps).toHaveLength(29);
  expect(mean).toBeGreaterThan(5);
  expect(mean).toBeLessThan(20);
  expect(Math.min(...gaps)).toBeLessThan(4);
  expect(Math.max(...gaps)).toBeGreaterThan(16);
});

test('a mistake within a group is reported with its position', () => {
  const mistakes = (step: string) => {
    try {
      parseStory(`name: a\nstory: [{ ${step} }]`, { file: 'a.yaml', folder: '' });
      return [];
    } catch (error) {
      return (error as InputError).mistakes.map(({ field, what, fix }) => `${field}: ${what}; ${fix}`);
    }
  };
  const wrong = [
    'steps: [{ cut: { node: node-9 } }]',
    'steps: [{ cutt: { node: node-1 } }]',
    'steps: []',
    'steps: [{ at: 1m }, { at: 30s }], for: 1m',
    'hold: { node: node-1 }, swizzle: 10s',
    'swizzle: 10s, for: 1m, scale: { rc/web: 1 }',
    'cut: { node: node-1 }, every: abuot 1m, times: 3',
  ];
  expect(wrong.flatMap(mistakes)).toMatchInlineSnapshot(`
    [
      "story[0].steps[0].cut.node: there is no node "node-9"; did you mean "node-1"?",
      "story[0].steps[0].cutt: there is no such field; did you mean "cut"?",
      "story[0].steps: is empty; write steps that run one after the other while the story continues. Their times count from the start of the group",
      "story[0].steps[1].at: comes after a step at 60s; put the steps in chronological order",
      "story[0].for: "for" only applies to a lasting fault; the lasting faults are crash, shutdown, cut, forget, slow, hold, lose, corrupt, duplicate, reorder, throttle, refuse, flushRoutes, lag, skew, disk, fill, pause, breakGpu, hang, leak, failProbes, interleave, splitReads, shrinkBuffers, registry, soldOut, failCloud, slowCloud, outage, freeze, withhold, failWrite, inject, failPod",
      "story[0].swizzle: the first target would be healed before the last is affected; add "for", at least 10s",
      "story[0].swizzle: there are no targets to affect one by one; choose targets of a lasting fault: { node: { pick: 50% } }",
      "story[0].for: "for" only applies to a lasting fault; the lasting faults are crash, shutdown, cut, forget, slow, hold, lose, corrupt, duplicate, reorder, throttle, refuse, flushRoutes, lag, skew, disk, fill, pause, breakGpu, hang, leak, failProbes, interleave, splitReads, shrinkBuffers, registry, soldOut, failCloud, slowCloud, outage, freeze, withhold, failWrite, inject, failPod",
      "story[0].every: "abuot 1m" is not a duration such as 1m, or "about 1m"; expected: repeats the action at this interval while the story continues; with \`about\`, at random intervals with this mean",
    ]
  `);
});

test('steps name the machines of node groups, and delete a node by the name that they gave it', () => {
  const text = `name: a
cluster: { nodes: 0, nodeGroups: [{ name: spot, min: 2, max: 2 }] }
story:
  - when: { nodes: { status: Ready, count: 2 } }
    cordon: spot-1
  - crash: { node: { matching: kubernetes.io/hostname=spot-2, as: lost } }
  - delete: node/lost
  - cordon: spot-3`;
  const told: string[] = [];
  const reporter = { ...silentReporter, line: ({ text }: { text: string }) => told.push(text) };
  const { stop } = playStory(parseStory(text, { file: 'a.yaml', folder: '' }), reporter);
  expect(told).toEqual(expect.arrayContaining(['kubectl cordon spot-1', 'kubectl delete node/spot-2']));
  expect(stop?.what).toBe('there is no node "spot-3" yet');
  expect(() => parseStory(text.replace('spot-1', 'spto-1'), { file: 'a.yaml', folder: '' })).toThrow('"spot-1"?');
});
