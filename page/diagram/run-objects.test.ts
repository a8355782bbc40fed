/** Only crashes and the writes of users count as something that was done to a run from outside. */

import { expect, test } from 'vitest';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { ActorPlaces } from './actor-places.ts';
import { RunObjects } from './run-objects.ts';

const ended = (address: string, reason: string) => ({ what: 'actor.ended', address, reason });
const wrote = (from: string, type: string, more = {}) => ({
  what: 'message.delivered',
  receiver: 'c.master.apiserver.0',
  message: { type, from, body: { resource: 'pods', namespace: 'default', name: 'web', ...more } },
});
const container = 'c.node.a.pod.uid.container.main';

test.each<[string, object, string?]>([
  ['a container crashes', ended(container, 'crashed'), 'pods default/web'],
  ['a kubelet crashes', ended('c.node.a.kubelet', 'crashed'), 'nodes a'],
  ['a scheduler crashes', ended('c.master.scheduler.0', 'crashed'), 'component scheduler'],
  ['a container is stopped', ended(container, 'stopped')],
  ['a user deletes a pod', wrote('c.client.kubectl', 'object.delete'), 'pods default/web'],
  ['a user reads a pod', wrote('c.client.kubectl', 'object.get')],
  ["a user's controller reports", wrote('c.client.mine', 'object.patch', { subresource: 'status' })],
  ['a kubelet deletes a pod', wrote('c.node.a.kubelet', 'object.delete')],
])('%s', (_, record, topic) => {
  const places = new ActorPlaces({ hosts: [], machines: [], pods: [['uid', { namespace: 'default', name: 'web' }]] });
  const objects = new RunObjects(places, 1000);
  objects.handleRecord({ ...record, clockMs: 1500 } as TraceRecord);
  expect(objects.acts).toMatchObject(topic === undefined ? [] : [{ topic, atMs: 500 }]);
});
