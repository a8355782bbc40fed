/** Tests of following an actor for the page. */

import { expect, test } from 'vitest';
import { FollowedActivities } from '../../engine/activity-log.ts';
import type { Engine } from '../../engine/engine.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { parseStory } from '../../story/parse-story.ts';
import { ActorTap } from './actor-tap.ts';

const text = `
name: one pod
cluster: { nodes: 1 }
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: web }
    spec: { restartPolicy: Never, containers: [{ name: web, image: nginx }] }
end: 30s
`;

// Regression: reading the container that had ended threw an error.
test('a container that has ended stays on the page as it was seen last', () => {
  const reports: unknown[] = [];
  const end = (engine: Engine) => {
    const [container = ''] = engine.actors('*.node.*.pod.*.container.web');
    const tap = new ActorTap(engine, container, new FollowedActivities(engine, container));
    reports.push(tap.take());
    engine.crash(container);
    engine.runFor(2000);
    reports.push(tap.take());
  };
  const silent = { begin() {}, line() {}, table() {}, end() {} };
  runOnce(parseStory(text, { file: 'test.yaml', folder: '' }), silent, {
    isWatched: false,
    observers: [{ begin: () => ({}), end }],
  });
  expect(reports).toMatchObject([{ containers: [{ name: 'web' }] }, undefined]);
});
