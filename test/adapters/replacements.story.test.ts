/** A member that loses its volume is replaced through the adapter. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';

const lostPod = [{ at: '21s', delete: 'pod/db-1' }];
const lostVolume = [{ at: '20s', delete: 'pvc/data-db-1' }, ...lostPod];

function storyOf(adapter: string, story: readonly object[], replacesFrom = 0) {
  const servers = [0, 1, 2].map((i) => `db-${i}.db:8080`);
  const imageOf = (name: string, program: string, fields: object) => ({
    image: `example.com/${name}`,
    workload: { program: join(import.meta.dirname, program), ...fields },
  });
  const plain = { container: { readinessProbe: undefined } };
  const container = {
    ...plain.container,
    env: [{ name: 'REPLACES_FROM', value: String(replacesFrom) }],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const service = { clusterIP: 'None', ports: [{ port: 8080 }] };
  const [set, headless] = workload('db', { container, kind: 'StatefulSet', replicas: 3, service });
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  Object.assign((set as { spec: object }).spec, {
    serviceName: 'db',
    podManagementPolicy: 'Parallel',
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  });
  const clients = { servers, valueBytes: 0, intervalMs: 1000, tolerates: 'minority', recoveryMs: 10_000 };
  const images = [
    imageOf('db', 'member-server.ts#server', { ports: [8080] }),
    imageOf('store', 'timed-server.ts#store', { ports: [8080] }),
    imageOf('clients', `member-server.ts#${adapter}`, { clients }),
  ];
  const manifests = [
    set,
    headless,
    ...workload('store', { ...plain, service: { ports: service.ports } }),
    workload('clients', { ...plain, kind: 'Pod', pod: { restartPolicy: 'Never' } })[0],
  ];
  return smallStory({ cluster: { nodes: 2, images }, manifests, story, end: '130s' });
}

const reasonsOf = (...args: Parameters<typeof storyOf>) => runTrial(storyOf(...args)).reasons.map(({ what }) => what);

test('a member with a new volume serves again only if the adapter replaces it', () => {
  expect(reasonsOf('replacing', lostVolume)).toEqual([]);
  expect(reasonsOf('plain', lostVolume)).toEqual([expect.stringMatching(/db-1.* not at the end: .* not a member$/)]);
});

test('a member that keeps its volume is not replaced', () => {
  const { reasons, warnings } = runTrial(storyOf('misdirected', lostPod));
  expect([reasons, warnings]).toEqual([[], undefined]);
});

test('a replacement that never succeeds fails the run', () => {
  expect(reasonsOf('misdirected', lostVolume)).toEqual([expect.stringMatching(/replaceMember at db-[02].* fails/)]);
});

test('a member does not count towards the majority until it is replaced', () => {
  const pause = { at: '21s', pause: { pod: 'db-0' }, for: '90s' };
  expect(reasonsOf('replacing', [{ ...pause, at: '20s' }, ...lostVolume], 105)).toEqual([]);
});

test('a member is replaced on several hosts too', () => {
  const story = storyOf('replacing', lostVolume);
  expect(new VirtualSite(clusterSpecOf(story.story)).play(story).passed).toBe(true);
});
