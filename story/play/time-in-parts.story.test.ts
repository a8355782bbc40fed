/** Stories whose time the caller lets pass. */

import { expect, test } from 'vitest';
import type { RunOutcome } from '../outcome.ts';
import { parseStory } from '../parse-story.ts';
import { StoryRun } from './play-story.ts';
import { silentReporter } from './run-reporter.ts';
import { setUpRun } from './set-up-run.ts';
import { storyRandom } from './story-random.ts';

const story = parseStory(
  `
name: a
cluster: { nodes: 2 }
traffic: [{ name: visitors, to: "http://web:80", rate: 5/s }]
manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 2
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: web, image: nginx, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { selector: { app: web }, ports: [{ port: 80 }] }
story:
  - when: { ready: all }
    within: 1m
  - after: 1s
    hold: { node: node-1 }
    for: 300ms
    every: about 1s
    times: 2
  - at: { message: lease.renewed, nth: 1 }
    crash: { component: kube-scheduler }
    for: 2s
expect: [{ ready: all, within: 1m }]
`,
  { file: 'a.yaml', folder: '' },
);

function begin(): StoryRun {
  const { stage, flush } = setUpRun(story, silentReporter);
  return new StoryRun(story, stage, silentReporter, { flush, witness: undefined });
}

/** Plays a story in parts of random lengths. */
function playInParts(run: StoryRun): RunOutcome {
  const random = storyRandom('parts');
  const course = run.playing();
  for (let next = course.next(); ; next = course.next()) {
    if (next.done === true) return next.value;
    run.runForMs(Math.min(next.value, random() * 150));
  }
}

test('a run is the same in whatever parts its time passes', () => {
  expect(playInParts(begin())).toEqual(begin().play());
});
