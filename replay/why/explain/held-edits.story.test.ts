/** If a controller has not carried out an edit, the answer says what it waits for. */

import { expect, test } from 'vitest';
import { answerLines } from '../../../protocol/reasons/answer-lines.ts';
import { images, smallStory } from '../../../story/testing/small-stories.ts';
import { readStory } from '../explain-run.ts';
import { explainObject } from '../object-answers.ts';

const templateOf = (image: string) => ({
  metadata: { labels: { app: 'db' } },
  spec: { containers: [{ name: 'db', image: `example.com/${image}:1`, readinessProbe: { tcpSocket: { port: 80 } } }] },
});

test.each<[string, object, string[], RegExp]>([
  [
    'StatefulSet',
    { replicas: 2 },
    ['bad', 'good'],
    /edit of 0:40.0 \(podManagementPolicy: OrderedReady\).* Delete db-1/,
  ],
  ['StatefulSet', { replicas: 2, updateStrategy: { type: 'OnDelete' } }, ['next'], /delete 2 old pods/],
  [
    'StatefulSet',
    { replicas: 2, updateStrategy: { rollingUpdate: { partition: 1 } } },
    ['next'],
    /1 pod below the partition/,
  ],
  ['DaemonSet', { updateStrategy: { type: 'OnDelete' } }, ['next'], /delete 2 old pods/],
  ['DaemonSet', {}, ['bad'], /waits for 1 pod to become available before it replaces 1 more/],
])('a %s with %j', (kind, fields, edits, reason) => {
  const spec = { selector: { matchLabels: { app: 'db' } }, template: templateOf('good'), ...fields };
  const story = smallStory({
    cluster: { nodes: 2, images: images({ good: { ports: [80] }, next: { ports: [80] }, bad: { exitAfterMs: 100 } }) },
    manifests: [{ apiVersion: 'apps/v1', kind, metadata: { name: 'db' }, spec }],
    story: edits.map((image, i) => ({
      at: `${30 + 10 * i}s`,
      patch: { [`${kind.toLowerCase()}/db`]: { spec: { template: templateOf(image) } } },
    })),
    end: '70s',
  });
  const { facts } = readStory(story)!;
  const [answer] = explainObject(facts, facts.objects.versions.find(kind, 'default', 'db')!, facts.endMs);
  expect(answerLines(answer!).join('\n')).toMatch(reason);
});
