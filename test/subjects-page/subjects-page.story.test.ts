/** Holds `docs/reference/subjects.md` to what happens in runs. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { REPLY, REQUEST, STREAM_MESSAGE, STREAM_OPEN } from '../../engine/core/envelope.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import type { WireMessage } from '../../protocol/message.ts';
import { loadStory } from '../../story/load-story.ts';
import { startTestCluster } from '../test-cluster.ts';
import { root } from '../tidy/sources.ts';
import { messageTypes, pageKindOf } from './message-types.ts';
import { examplePatch, writePage } from './page.ts';
import { childSubjects, coversActor, processSubjects } from './subject-table.ts';

const page = writePage();
const subjects = [...processSubjects, ...childSubjects];
const byType = new Map(messageTypes.map((one) => [one.type, one]));
const stories = ['guestbook', 'gpus', 'cloud-disk', 'ingress'];

test.for(stories)('the page has every address, message and reply of %s', (name) => {
  const lacking = new Set<string>();
  const asked = new Map<string, string>();
  const answered = new Set<string>();
  const recorder: Recorder = {
    spawned: ({ address, kind }) => {
      if (!subjects.some((row) => coversActor(row, address, pageKindOf(kind)))) lacking.add(`${kind} at ${address}`);
    },
    sent: (message) => {
      const { type, role, from, to, request, stream } = message as WireMessage;
      if (!page.includes(`\`${type}\``)) lacking.add(type);
      // A forwarded request keeps the address of its first sender.
      if (role === REQUEST || role === STREAM_OPEN) asked.set(`${from} ${request} ${stream}`, type);
      if (role !== REPLY && role !== STREAM_MESSAGE) return;
      const question = asked.get(`${to} ${request} ${stream}`) ?? '';
      answered.add(question);
      const named = byType.get(question)?.[role === REPLY ? 'replies' : 'stream'];
      if (!named?.includes(type)) lacking.add(`${type} in answer to ${question}`);
    },
  };
  const story = loadStory([join(root, 'experiments', `${name}.yaml`)]);
  expect(runTrial(story, { observers: [{ begin: () => recorder }] }).passed).toBe(true);
  expect([...answered]).toEqual(expect.arrayContaining(['object.create', 'object.watch', 'sandbox.run']));
  expect([...lacking]).toEqual([]);
});

test('the example request labels the node', () => {
  expect(startTestCluster({ nodes: 1 }).call('object.patch', examplePatch)).toMatchObject({
    type: 'request.succeeded',
    body: { object: { kind: 'Node', metadata: { labels: { disk: 'ssd' } } } },
  });
});
