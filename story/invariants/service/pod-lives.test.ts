/** A member gets only the time that Kubernetes and TCP have really needed. */

import { expect, test } from 'vitest';
import type { SpawnedActor } from '../../../engine/core/recorder.ts';
import type { KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { StoredObjects } from '../cluster/stored-objects.ts';
import { LatePackets } from './late-packets.ts';
import { lengthOf } from './periods.ts';
import { PodLives } from './pod-lives.ts';

/** Starts a pod at 1 s. */
function startPod(publishNotReadyAddresses: boolean, container: object = {}, startupMs?: number) {
  const objects = new StoredObjects();
  const spec = { selector: { app: 'db' }, clusterIP: 'None', publishNotReadyAddresses };
  const service = { metadata: { name: 'db' }, spec } as unknown as KubernetesObject;
  objects.applyWrite({ resource: 'services', key: 'db', revision: 1, now: service, before: undefined });
  const lives = new PodLives(objects, [{ image: 'db', workload: { ...(startupMs && { startupMs }) } }]);
  const write = (status: string, nowMs: number) => {
    const pod = {
      metadata: { name: 'db-0', uid: 'u', labels: { app: 'db' } },
      spec: { containers: [{ name: 'main', image: 'db:1', ...container }] },
      status: { podIP: '10.0.0.2', conditions: [{ type: 'Ready', status }] },
    };
    lives.handlePod(pod as unknown as Pod, false, nowMs);
  };
  write('False', 0);
  for (const kind of ['pause', 'container'])
    lives.handleSpawned({ address: 'c.node.n.pod.u.container.main', kind } as SpawnedActor, 1000);
  const member = () => lives.findSystem(['db-0.db'], '').members[0];
  const delays = () =>
    member()?.delays.flatMap((one) => (lengthOf(one) > 0 ? [[one.fromMs / 1000, one.untilMs / 1000]] : []));
  return { lives, member, delays, becomeReady: (nowMs: number) => write('True', nowMs) };
}

test.each<[string, string, string[], number, number[][]]>([
  ['is right', 'db-0.db', ['10.0.0.2'], 9000, []],
  ['has the old address', 'db-0.db', ['10.0.0.1'], 9000, [[1, 9]]],
  ['of its headless Service lacks it', 'db', ['10.0.0.3'], 9000, [[1, 9]]],
  ['is about another pod', 'db-1.db', [], 9000, []],
  ['is wrong for longer than any cache keeps it', 'db-0.db', [], 60_000, []],
])('an answer of the DNS that %s', (_, name, addresses, nowMs, expected) => {
  const { lives, delays } = startPod(true);
  lives.handleLookup(name, addresses, nowMs);
  expect(delays()).toEqual(expected);
});

test('a pod that is unready for long gets only the delay and one period of its probe, and only if clients need it ready', () => {
  const probed = { readinessProbe: { initialDelaySeconds: 15, periodSeconds: 5 } };
  const [gated, published] = [false, true].map((isPublished) => {
    const pod = startPod(isPublished, probed);
    pod.lives.handleLookup('db-0.db', isPublished ? ['10.0.0.2'] : [], 30_000);
    pod.becomeReady(90_000);
    return pod;
  });
  expect(gated?.delays()).toEqual([
    [1, 16],
    [85, 90],
  ]);
  expect([published?.delays(), published?.member()?.starts]).toEqual([[], [{ fromMs: 1000, untilMs: 90_000 }]]);
});

test('the start time of an image counts if the story sets it', () => {
  expect(startPod(true, {}, 30_000).delays()).toEqual([[1, 31]]);
});

test('after a cut, TCP gets the time until its lost packets have arrived, and no longer than the cut', () => {
  const packets = new LatePackets();
  const cut = { fromMs: 10_000, untilMs: 40_000 };
  const delays = [packets.delayAfter(cut, undefined), packets.delayAfter(cut, 50_000)];
  for (const untilMs of [61_200, 200_000]) {
    packets.add({ fromMs: 10_000, untilMs });
    delays.push(packets.delayAfter(cut, undefined));
  }
  expect(delays).toEqual([0, 31_000, 21_200, 31_000]);
});

test.each([
  ['db', 'a'],
  ['db-0.db:5432', 'a'],
  ['db.b', 'b'],
  ['tcp://db-0.db.b.svc.cluster.local:5432', 'b'],
])('for clients in the namespace a, the server %s is the pod in %s alone', (server, expected) => {
  const objects = new StoredObjects();
  const lives = new PodLives(objects);
  const addPod = (name: string, namespace: string, uid: string, app: string) =>
    lives.handlePod({ metadata: { name, namespace, uid, labels: { app } }, spec: {} } as unknown as Pod, false, 0);
  for (const namespace of ['a', 'b']) {
    const service = {
      metadata: { name: 'db', namespace },
      spec: { selector: { app: 'db' } },
    } as unknown as KubernetesObject;
    objects.applyWrite({ resource: 'services', key: namespace, revision: 1, now: service, before: undefined });
    addPod('db-0', namespace, namespace, 'db');
  }
  addPod('clients', 'a', 'u', 'clients');
  const { members } = lives.findSystem([server], 'c.node.n.pod.u.container.main');
  expect(members.map(({ podUid }) => podUid)).toEqual([expected]);
});
