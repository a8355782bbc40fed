import { expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../engine/actor-test-kit.ts';
import { leaseKey } from '../../../protocol/fast-forward.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { Lease } from '../../../protocol/objects.ts';
import { leaderElection } from './actor.ts';

const input = {
  apiserver: 'c.master.apiserver',
  namespace: 'kube-system',
  name: 'kube-scheduler',
  identity: 'me',
  leaseDurationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryPeriodMs: 2_000,
};
const notFound = { status: failure.notFound('leases.coordination.k8s.io', 'kube-scheduler') };
const conflict = {
  status: failure.conflict('leases.coordination.k8s.io', 'kube-scheduler', 'the object has been modified'),
};

/** Makes a Lease as the API server returns it. */
function lease(holderIdentity: string, renewTime: string, version: number): Lease {
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: 'kube-scheduler', namespace: 'kube-system', resourceVersion: String(version) },
    spec: { holderIdentity, renewTime, acquireTime: renewTime, leaseDurationSeconds: 15, leaseTransitions: 3 },
  };
}
const okReply = (object: Lease) => ({ code: 200, object });
/** Accepts the write of the candidate. */
function acceptWrite(s: ActorTestKit, type: 'object.create' | 'object.replace', version: number): Lease {
  const write = s.take(type).find(({ body }) => body.resource === 'leases.coordination.k8s.io');
  const object = write?.body.object as Lease;
  const stored = { ...object, metadata: { ...object.metadata, resourceVersion: String(version) } };
  s.answer(write, 'request.succeeded', okReply(stored));
  return stored;
}
/** Makes a candidate that leads. */
function makeLeader(): ActorTestKit {
  const s = testActor(leaderElection, { input });
  s.answer(s.takeOne('object.get'), 'request.refused', notFound);
  acceptWrite(s, 'object.create', 1);
  return s;
}

test('creates a missing Lease, leads, and informs its parent', () => {
  const s = testActor(leaderElection, { input });
  s.answer(s.takeOne('object.get'), 'request.refused', notFound);
  const created = acceptWrite(s, 'object.create', 1);
  expect(created.spec).toMatchObject({ holderIdentity: 'me', leaseDurationSeconds: 15, leaseTransitions: 0 });
  expect(s.matches('leading')).toBe(true);
  expect(s.take('object.create')).toMatchObject([
    { body: { resource: 'events', object: { reason: 'LeaderElection', message: 'me became leader', type: 'Normal' } } },
  ]);
});

test('renews every 2 s as the leader, without reading first', () => {
  const s = makeLeader();
  s.take();
  s.advance(1999);
  expect(s.sent).toHaveLength(0);
  s.advance(1);
  const renewed = acceptWrite(s, 'object.replace', 2);
  expect(renewed.spec?.leaseTransitions).toBe(0);
  expect(renewed.metadata.resourceVersion).toBe('2');
  expect(s.matches('leading.resting')).toBe(true);
});

test('waits while the Lease changes, whatever its renewTime is, and takes it 15 s after the last change', () => {
  const s = testActor(leaderElection, { input });
  const old = lease('other', '2001-01-01T00:00:00.000000Z', 5);
  let requestCount = 0;
  const start = s.now;
  while (s.now - start < 14_900) {
    for (const request of s.take('object.get')) {
      requestCount += 1;
      s.answer(request, 'request.succeeded', okReply(old));
    }
    s.advance(100);
  }
  expect(s.take('object.replace')).toHaveLength(0);
  // The period is 2 to 4.4 s.
  expect(requestCount).toBeGreaterThanOrEqual(4);
  expect(requestCount).toBeLessThanOrEqual(8);
  while (s.now - start < 20_000) {
    for (const request of s.take('object.get')) s.answer(request, 'request.succeeded', okReply(old));
    s.advance(100);
  }
  const written = acceptWrite(s, 'object.replace', 6);
  expect(written.spec).toMatchObject({ holderIdentity: 'me', leaseTransitions: 4 });
  expect(s.matches('leading')).toBe(true);
});

test('starts the 15 s again after an observed renewal', () => {
  const s = testActor(leaderElection, { input });
  const start = s.now;
  const answerRequests = () => {
    const object = s.now - start < 12_000 ? lease('other', 'a', 5) : lease('other', 'b', 6);
    for (const request of s.take('object.get')) s.answer(request, 'request.succeeded', okReply(object));
  };
  while (s.now - start < 26_900) {
    answerRequests();
    s.advance(100);
  }
  expect(s.take('object.replace')).toHaveLength(0);
  expect(s.matches('standby')).toBe(true);
});

test('takes a released Lease at once', () => {
  const s = testActor(leaderElection, { input });
  s.answer(s.takeOne('object.get'), 'request.succeeded', okReply(lease('', '2001-01-01T00:00:00.000000Z', 5)));
  acceptWrite(s, 'object.replace', 6);
  expect(s.matches('leading')).toBe(true);
});

test('stays a candidate if another one gets the Lease first', () => {
  const s = testActor(leaderElection, { input });
  s.answer(s.takeOne('object.get'), 'request.succeeded', okReply(lease('', 'a', 5)));
  s.answer(s.takeOne('object.replace'), 'request.refused', conflict);
  expect(s.state).toMatchObject({ standby: { attempt: 'waiting' } });
});

test('stops leading if it cannot renew for 10 s, before others may take over', () => {
  const s = makeLeader();
  s.advance(2000);
  s.advance(9_999);
  expect(s.matches('leading')).toBe(true);
  s.advance(1);
  expect(s.matches('standby')).toBe(true);
  expect(s.take('object.create').at(-1)?.body.object.message).toBe('me stopped leading');
});

test('gives the Lease back when it stops leading, if its component does so', () => {
  const s = testActor(leaderElection, { input: { ...input, releasesOnCancel: true } });
  s.answer(s.takeOne('object.get'), 'request.refused', notFound);
  const held = acceptWrite(s, 'object.create', 1);
  s.advance(12_000);
  s.take();
  expect(s.matches('leading.releasing')).toBe(true);
  s.advance(1000);
  s.answer(s.takeOne('object.get'), 'request.succeeded', okReply(held));
  expect(s.matches('leading')).toBe(true);
  const released = acceptWrite(s, 'object.replace', 2);
  expect(released.spec).toMatchObject({ holderIdentity: '', leaseDurationSeconds: 1, leaseTransitions: 0 });
  expect(s.matches('standby')).toBe(true);
});

test('stops leading without giving the Lease back if the API server does not answer', () => {
  const s = testActor(leaderElection, { input: { ...input, releasesOnCancel: true } });
  s.answer(s.takeOne('object.get'), 'request.refused', notFound);
  acceptWrite(s, 'object.create', 1);
  s.advance(16_999);
  expect(s.matches('leading')).toBe(true);
  s.advance(1);
  expect(s.matches('standby')).toBe(true);
});

test('reads the Lease after a conflict, and does not overwrite another holder', () => {
  const s = makeLeader();
  s.advance(2000);
  s.answer(s.takeOne('object.replace'), 'request.refused', conflict);
  s.answer(s.takeOne('object.get'), 'request.succeeded', okReply(lease('other', 'b', 9)));
  expect(s.matches('leading.renewing.pausing')).toBe(true);
  expect(s.take('object.replace')).toHaveLength(0);
});

test.each([
  ['after', 100, '2001-01-01T00:00:00.000000Z', true],
  ['before', 1900, '2001-01-01T00:00:02.000000Z', false],
])('after fast-forwarding, a standby goes by a left-out renewal %s its last read', (_, agoMs, stored, isNews) => {
  const s = testActor(leaderElection, { input });
  s.answer(s.takeOne('object.get'), 'request.succeeded', okReply(lease('other', '2001-01-01T00:00:00.000000Z', 5)));
  s.advance(1000);
  const heartbeats = { [leaseKey('kube-scheduler', 'kube-system')]: agoMs };
  s.send('fast-forward.switched', { isOn: false, skippedMs: 0, heartbeats });
  s.advance(3500);
  s.answer(s.takeOne('object.get'), 'request.succeeded', okReply(lease('other', stored, 6)));
  s.advance(12_000);
  expect(s.matches('standby.lease.fresh')).toBe(isNews);
});
