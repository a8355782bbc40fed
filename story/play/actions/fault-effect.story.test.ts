/** The summary of injected faults: what they were, when they began and ended, and their impact. */

import pc from 'picocolors';
import { expect, test } from 'vitest';
import type { RunOutcome } from '../../outcome.ts';
import { parseStory } from '../../parse-story.ts';
import { consoleReporter } from '../../report/console-reporter.ts';
import { playStory } from '../play-story.ts';

/** Runs a story with three nodes. Returns its outcome and the story's own lines of the timeline. */
function run(steps: string, seed = 1): { outcome: RunOutcome; lines: string[] } {
  const lines: string[] = [];
  const text = `name: a\ncluster: { nodes: 3 }\nstory:\n${steps}`;
  const outcome = playStory(parseStory(text, { file: 'a.yaml', folder: '' }, { seed }), {
    begin: () => {},
    line: ({ who, text }) => who === 'story' && lines.push(text),
    table: () => {},
    end: () => {},
  });
  return { outcome, lines };
}

test('a fault with a duration ends by itself while the story continues, and the story waits for its end', () => {
  const { outcome, lines } = run(`
  - at: 20s
    hold: { node: node-1 }
    for: 30s
  - after: 10s
    crash: { component: kube-scheduler }
    for: 5s
`);
  expect(lines).toEqual([
    'hold all messages of node node-1',
    'crash kube-scheduler',
    'restart kube-scheduler',
    'heal node node-1',
  ]);
  expect(outcome.virtualMs).toBe(50_000);
  expect(outcome.faults).toEqual([
    { what: lines[0], atMs: 20_000, untilMs: 50_000, touched: expect.any(Number), unit: 'messages' },
    { what: lines[1], atMs: 30_000, untilMs: 35_000, touched: expect.any(Number), unit: 'actors' },
  ]);
  for (const { touched } of outcome.faults) expect(touched).toBeGreaterThan(0);
});

test('a fault on a machine without power has no effect and is reported so; one that is not healed lasts to the end', () => {
  const { outcome } = run(`
  - at: 20s
    crash: { node: node-2 }
  - skew: { node: node-2, behind: 1h }
  - disk: { node: node-2, fsync: 1s }
  - skew: { node: node-3, behind: 1h }
end: 1m
`);
  expect(outcome.faults.map(({ touched, untilMs }) => [touched > 0, untilMs])).toEqual([
    [true, undefined],
    [false, undefined],
    [false, undefined],
    [true, undefined],
  ]);
  const printed: string[] = [];
  const paper = { print: (text: string) => printed.push(text), width: 100, colours: pc.createColors(false) };
  consoleReporter(paper).end(outcome);
  expect(printed.filter((line) => /behind: node node-2/.test(line))).toEqual([
    '0:20.0   the rest   nothing     clock 1h behind: node node-2',
    '! 0:20.0  had no effect: clock 1h behind: node node-2',
  ]);
});

test('a process that should restart while its machine has no power starts with the machine', () => {
  const { outcome } = run(`
  - at: 20s
    crash: { component: kubelet, node: node-2 }
    for: 5s
  - after: 1s
    crash: { node: node-2 }
    for: 30s
end: 2m
expect:
  - nodes: { status: Ready, count: 3 }
`);
  expect(outcome.passed).toBe(true);
});

test('a fault in a program ends with its process, and counts the affected requests', () => {
  const { outcome } = run(`
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers:
          - name: main
            image: example/web
            ports: [{ containerPort: 80 }]
            livenessProbe: { httpGet: { port: 80, path: /healthz }, periodSeconds: 5 }
  - when: { ready: all }
  - after: 1s
    failProbes: { pod: web, match: /readyz }
  - failProbes: { pod: web, match: /healthz }
  - leak: { pod: web, rate: 1Mi/s }
  - after: 2m
`);
  const [other, failing, leaking] = outcome.faults;
  // Three failures restart the container.
  expect([other?.touched, failing?.touched]).toEqual([0, 3]);
  const lastedMs = (leaking?.untilMs ?? 0) - (leaking?.atMs ?? 0);
  expect(lastedMs).toBeGreaterThan(5_000);
  expect(lastedMs).toBeLessThan(60_000);
  expect(leaking?.touched).toBeCloseTo((lastedMs / 1000) * 2 ** 20, -2);
});

test('a number or a share of the nodes is chosen with the story’s seed', () => {
  const drawn = (pick: string, seed: number) =>
    run(`  - at: 10s\n    cut: { node: { pick: ${pick} } }\n`, seed).outcome.faults[0]?.what.match(/node-\d/g);
  const seeds = [1, 2, 3, 4, 5, 6];
  const twos = seeds.map((seed) => drawn('2', seed));
  expect(twos.every((nodes) => new Set(nodes).size === 2)).toBe(true);
  expect(new Set(twos.map(String)).size).toBeGreaterThan(1);
  expect(seeds.map((seed) => drawn('2', seed))).toEqual(twos);
  expect(drawn('34%', 1)).toHaveLength(2);
  expect(drawn('1%', 1)).toHaveLength(1);
  expect(drawn('9', 1)).toEqual(['node-1', 'node-2', 'node-3']);
});
