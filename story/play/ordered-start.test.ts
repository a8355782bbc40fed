/** Objects that wait for others start in their order, and a story stops if one of them never comes up. */

import { expect, test } from 'vitest';
import { runWithTimeline } from '../testing/small-stories.ts';

function pod(name: string, after: string | undefined, script = 'sleep 1000', container = {}, restartPolicy = 'Always') {
  const annotations = after === undefined ? {} : { 'troupe/starts-after': after };
  const containers = [{ name: 'app', image: 'busybox', command: ['sh', '-c', script], ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, annotations }, spec: { containers, restartPolicy } };
}

const play = (manifests: object[], more = {}) =>
  runWithTimeline({ cluster: { nodes: 1 }, manifests, end: '1s', ...more });
const readyAfter = (initialDelaySeconds: number) => ({
  readinessProbe: { exec: { command: ['true'] }, initialDelaySeconds },
});

test('a pod is created when those that it names are ready, and the steps begin after the last', () => {
  const manifests = [
    pod('api', 'pod/db', undefined, readyAfter(3)),
    pod('db', undefined, undefined, readyAfter(3)),
    pod('clients', 'all'),
  ];
  const outcome = play(manifests, {
    always: [
      {
        cel: "!pods.exists(p, p.metadata.name == 'api') || pods.exists(p, p.metadata.name == 'db' && p.status.containerStatuses[0].ready)",
      },
      {
        cel: "!pods.exists(p, p.metadata.name == 'clients') || pods.exists(p, p.metadata.name == 'api' && p.status.containerStatuses[0].ready)",
      },
    ],
    expect: [{ pods: { ready: true, count: 3 } }],
  });
  expect([outcome.stop, outcome.passed]).toEqual([undefined, true]);
});

test.each<[object[], string]>([
  [
    [pod('job', '', 'echo one; echo; echo "    at a.js"; echo two; exit 3', readyAfter(9), 'Never')],
    'pod/job has exited with 3. Its log ends with:\n  | one\n  | two',
  ],
  [[pod('api', '', 'exit 2', readyAfter(9))], 'pod/api keeps exiting with 2'],
  [[pod('a', 'pod/b'), pod('b', 'pod/a')], 'pod/a and pod/b wait for each other'],
])('a start that fails: %#', (manifests, what) => {
  const { stop, passed } = play(manifests);
  expect([stop?.what, passed]).toEqual([expect.stringContaining(what), false]);
});
