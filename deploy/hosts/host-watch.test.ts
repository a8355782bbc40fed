/** Tests of the watch over other hosts: each of them joins, falls silent, answers again and leaves once. */

import { expect, test } from 'vitest';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { VirtualTime } from '../../engine/testing/virtual-time.ts';
import type { Log } from '../log/log.ts';
import type { ClusterDocument, HostEntry } from './cluster-document.ts';
import { HostWatch, hostsWatchedBy } from './host-watch.ts';

const entry = { id: 'b1', starts: 1, roles: { etcd: [1] }, nodes: [] } as unknown as HostEntry;
const documentWith = (hosts: Record<string, HostEntry>) => ({ frame: { name: 'c' }, hosts }) as ClusterDocument;

test('a host joins, falls silent, answers again, starts again, and leaves', async () => {
  const clock = new VirtualTime();
  const lines: string[] = [];
  const log: Log = { isOn: () => true, write: (_level, line) => void lines.push(line), bind: () => {} };
  let isAlive = true;
  const request = () => (isAlive ? Promise.resolve() : Promise.reject(new Error('no responders')));
  const client = { isConnected: true, clock, nats: { request } } as unknown as NatsClient;
  const watch = new HostWatch(client, { host: 'a', document: documentWith({}), readLease: async () => undefined }, log);
  watch.start();
  watch.handleDocument(documentWith({ b: entry }));
  await clock.pass(60_000);
  isAlive = false;
  await clock.pass(60_000);
  Object.assign(client, { isConnected: false });
  await clock.pass(60_000);
  Object.assign(client, { isConnected: true });
  isAlive = true;
  await clock.pass(60_000);
  watch.handleDocument(documentWith({ b: { ...entry, id: 'b2', starts: 2 } }));
  watch.handleDocument(documentWith({ b: { ...entry, id: 'b2', starts: 2, leftAt: 1 } }));
  isAlive = false;
  await clock.pass(60_000);
  watch.stop();
  expect(lines).toEqual([
    'host b has joined with etcd 1',
    'host b has stopped responding: its process has exited or is suspended, or it is cut off',
    'host b is responding again',
    'host b has restarted (start 2) with etcd 1',
    'host b has left cleanly',
  ]);
});

test('names the link to the server of a host that renews its lease and does not answer', async () => {
  const clock = new VirtualTime();
  const lines: string[] = [];
  const log: Log = { isOn: () => true, write: (_level, line) => void lines.push(line), bind: () => {} };
  const nats = { request: () => Promise.reject(new Error('timeout')), getServer: () => 'n1', info: { cluster: 'x' } };
  const client = { isConnected: true, clock, nats } as unknown as NatsClient;
  // The lease of the dead host has not expired yet.
  const readLease = async (host: string) => ({
    value: JSON.stringify({ server: `of-${host}` }),
    revision: host === 'dead' ? 1 : clock.now(),
    writtenAt: 0,
  });
  const watch = new HostWatch(client, { host: 'a', document: documentWith({ b: entry, dead: entry }), readLease }, log);
  watch.start();
  await clock.pass(45_000);
  expect(watch.unreachableServers).toEqual(['of-b']);
  expect(lines.slice(2)).toEqual([
    'host b still renews its lease: check the link between the NATS servers n1 and of-b',
  ]);
});

test('the control plane watches every host that has not left, and a host with only nodes watches the control plane', () => {
  const worker = { ...entry, roles: { etcd: [] } };
  const document = documentWith({ a: entry, b: entry, w1: worker, w2: worker, gone: { ...entry, leftAt: 1 } });
  expect(hostsWatchedBy(document, 'a')).toEqual(['b', 'w1', 'w2']);
  expect(hostsWatchedBy(document, 'w1')).toEqual(['a', 'b']);
});
