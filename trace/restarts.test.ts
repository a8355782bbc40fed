/** Tests of the list of processes that crashed or were restarted. */

import { expect, test } from 'vitest';
import type { ActorEnded, ActorSpawned } from '../protocol/trace/records.ts';
import { RestartCounter } from './restarts.ts';

const place = { atMs: 0, clockMs: 0, host: '', parent: '' };

function spawned(address: string, incarnation: number, input: unknown = {}, kind = 'kubelet'): ActorSpawned {
  const instance = { kind, incarnation, machine: 'node-1', isDetached: false, input, clocks: undefined };
  return { ...place, what: 'actor.spawned', address, ...instance };
}

function ended(address: string, reason: ActorEnded['reason'], error?: string): ActorEnded {
  return { ...place, what: 'actor.ended', address, kind: 'kubelet', reason, error };
}

function restartsOf(...records: (ActorSpawned | ActorEnded)[]) {
  const restarts = new RestartCounter();
  for (const record of records) restarts.handleRecord(record);
  return restarts.all;
}

const kubelet = 'c.node.node-1.kubelet';

test('a crashed process is listed with its error and the number of its restarts', () => {
  const lives = [
    spawned(kubelet, 1),
    ended(kubelet, 'crashed', 'no such field'),
    spawned(kubelet, 2),
    ended(kubelet, 'crashed'),
  ];
  expect(restartsOf(...lives)).toEqual([
    { address: kubelet, kind: 'kubelet', restarts: 1, crashes: 2, error: 'no such field' },
  ]);
});

test('a process that never crashed, one that was stopped, and an attached child are not listed', () => {
  const worker = `${kubelet}.worker.1`;
  expect(
    restartsOf(spawned(kubelet, 1), ended(kubelet, 'stopped'), spawned(worker, 1), ended(worker, 'crashed')),
  ).toEqual([]);
});

test('a container is listed with its pod', () => {
  const address = 'c.node.node-1.pod.8a.container.web';
  const input = { namespace: 'default', pod: 'web-1' };
  expect(restartsOf(spawned(address, 1, input, 'container'), spawned(address, 2, input, 'container'))).toMatchObject([
    { address, pod: 'default/web-1', restarts: 1 },
  ]);
});
