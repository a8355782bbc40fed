/** Which request has made which version of an object. */

import { expect, test } from 'vitest';
import type { RecordedMessage } from '../../../protocol/trace/records.ts';
import { isRenewal, ObjectWrites } from './object-writes.ts';
import { wordsOfWrite } from './write-words.ts';

const message = (type: string, body: object) => ({ type, body }) as RecordedMessage;
const pod = (version: number, status = {}) => ({ metadata: { uid: 'u', resourceVersion: String(version) }, status });
const patch = message('object.patch', { resource: 'pods', namespace: 'default', name: 'web' });
const reply = (object: object) => message('request.succeeded', { object });

/** Reports a version at ten times its number as the position. */
function commit(writes: ObjectWrites, version: number, status = {}) {
  const kv = { key: '/registry/pods/default/web', version, modRevision: version, value: pod(version, status) };
  return writes.handleSent(message('key.changed', { events: [{ type: 'put', kv }] }), version * 10)!;
}

function threeVersions(): ObjectWrites {
  const writes = new ObjectWrites([]);
  for (const version of [1, 2, 3]) commit(writes, version);
  return writes;
}

test.each([
  ['the version that it returns', 15, reply(pod(2)), 2],
  ['nothing, if that version is older than the request', 25, reply(pod(2)), undefined],
  ['nothing, if it is refused', 25, message('request.refused', {}), undefined],
  ['the only version since, if it returns none', 25, reply({ kind: 'Status' }), 3],
  ['nothing known, if there are several', 15, reply({ kind: 'Status' }), undefined],
])('a request has written %s', (_, position, answer, version) => {
  expect(threeVersions().madeBy(patch, position, answer)?.version).toBe(version);
});

test('of two requests that return one version, the first has written it', () => {
  const writes = threeVersions();
  expect([25, 26].map((position) => writes.madeBy(patch, position, reply(pod(3)))?.version)).toEqual([3, undefined]);
});

test.each([
  [2, { phase: 'Running' }, 'marks pod web as Running', false],
  [2, { password: 'hunter2' }, 'changes status.password of pod web', false],
  [2, { seen: '2026-01-01T00:00:10Z' }, 'renews pod web', true],
  [3, { phase: 'Running' }, 'changes pod web', false],
])('version %i after the first, with %j, reads "%s"', (version, change, summary, renews) => {
  const writes = new ObjectWrites([]);
  const status = { phase: 'Pending', seen: '2026-01-01T00:00:00Z' };
  commit(writes, 1, status);
  const write = commit(writes, version, { ...status, ...change });
  expect([wordsOfWrite(write).text, isRenewal(write)]).toEqual([summary, renews]);
});
