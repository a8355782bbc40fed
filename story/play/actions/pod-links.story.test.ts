/** Faults between pods affect their traffic: each packet once, and nothing else of the pods. */

import { expect, test } from 'vitest';
import { parseStory } from '../../parse-story.ts';
import { playStory } from '../play-story.ts';

const app = (name: string) => `
  - { apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: ${name} }
    spec:
      replicas: 2
      selector: { matchLabels: { app: ${name} } }
      template:
        metadata: { labels: { app: ${name} } }
        spec: { containers: [{ name: c, image: example/${name}, ports: [{ containerPort: 80 }] }] }`;

const ends = {
  front: '{ pod: { matching: app=front, pick: all } }',
  back: '{ pod: { matching: app=back, pick: all } }',
  other: '{ pod: { matching: app=other, pick: all } }',
};

/** Plays faults one after the other, each for 10 s with its own visitors. Returns what the faults affected. */
function play(faults: readonly (readonly [fault: string, expected: string])[]) {
  const atS = (i: number) => 30 + i * 20;
  const text = `
name: links between pods
cluster:
  nodes: 3
  images:
    - { image: example/front, workload: { dependencies: [{ target: "back:80" }] } }
manifests:${Object.keys(ends).map(app).join('')}
traffic:
${faults.map((_, i) => `  - { name: v${i}, to: "http://front/", rate: 20/s, from: ${atS(i) + 1}s, until: ${atS(i) + 8}s }`).join('\n')}
story:
${faults.map(([fault], i) => `  - { at: ${atS(i)}s, ${fault}, for: 10s }`).join('\n')}
end: ${atS(faults.length)}s
expect:
${faults.map(([, expected], i) => `  - traffic: { of: v${i}, ${expected} }`).join('\n')}
  - pods: { ready: true, restarts: 0, count: 6 }
`;
  const reporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
  const outcome = playStory(parseStory(text, { file: 'a.yaml', folder: '' }), reporter);
  expect(outcome.verdicts.filter(({ holds }) => !holds)).toEqual([]);
  return outcome.faults.map(({ touched }) => touched);
}

test('links between pods are cut in both directions or one, are slow, and lose packets', () => {
  const { front, back, other } = ends;
  const touched = play([
    [`cut: { from: ${front}, to: ${back} }`, 'success: "0%"'],
    // The answers are lost.
    [`cut: { from: ${back}, to: ${front} }`, 'success: "0%"'],
    [`cut: { pod: { matching: app=front, pick: all }, from: ${back} }`, 'success: "0%"'],
    [`cut: { between: [${front}, ${other}] }`, 'success: "100%"'],
    // A request and its answer are both late.
    [`slow: { between: [${front}, ${back}], by: 200ms }`, 'success: "100%", p50: ">= 400ms"'],
    [`slow: { from: ${front}, to: ${back}, by: 200ms }`, 'success: "100%", p50: "< 400ms"'],
    // TCP sends what is lost again, later.
    [`lose: { between: [${front}, ${back}], share: 30% }`, 'success: "> 70%", p99: ">= 200ms"'],
    [`throttle: { between: [${front}, ${back}], rate: 1k/s }`, 'success: "< 50%"'],
  ]);
  expect(touched[3]).toBe(0);
  expect(touched.filter((_, i) => i !== 3).every((count) => count > 0)).toBe(true);
});
