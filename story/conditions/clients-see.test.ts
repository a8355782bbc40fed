import { expect, test } from 'vitest';
import { parseStory } from '../parse-story.ts';
import { playStory } from '../play/play-story.ts';

const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
const read = (text: string) => parseStory(text, { file: 'a.yaml', folder: '' });

const story = `
name: a minority
cluster: { nodes: 2, controlPlane: { etcd: 3, kube-apiserver: 3 } }
manifests:
  apiVersion: apps/v1
  kind: Deployment
  metadata: { name: shop }
  spec:
    replicas: 2
    selector: { matchLabels: { app: shop } }
    template: { metadata: { labels: { app: shop } }, spec: { containers: [{ name: shop, image: nginx }] } }
story:
  - when: { ready: all }
  - after: 5s
    cut: { component: kube-apiserver, replica: 1, from: { component: etcd, replica: all } }
  - crash: { component: kube-scheduler }
  - scale: { deployment/shop: 4 }
  - after: 10s
expect:
`;

test('conditions mean what etcd has committed, and clients of an API server that is cut off see the past', () => {
  // Regression: `ready: all` held while 2 of 4 replicas ran, since an API server that was cut off judged it.
  const expectations = `
  - clientsSee: { server: 1, ready: all, pods: { matching: app=shop, count: 2 } }
  - clientsSee: { ready: all }
  - ready: all
  - pods: { namespace: default, matching: app=shop }
  - pods: { namespace: other, matching: app=shop }
`;
  expect(playStory(read(story + expectations), silentReporter).verdicts).toMatchObject([
    { holds: true },
    { holds: false, expected: 'all clients see that everything applied is ready' },
    { holds: false, seen: expect.stringContaining('of 4 replicas') },
    { holds: true },
    { holds: false },
  ]);
});

test('a condition about clients names an API server that exists, and says what they see', () => {
  expect(() => read(`${story}  - clientsSee: { server: 3, ready: all }\n`)).toThrow(
    'clientsSee.server: there is no API server 3\n    fix: the last of 3 is 2',
  );
  expect(() => read(`${story}  - clientsSee: { server: 1 }\n`)).toThrow('has no condition');
});
