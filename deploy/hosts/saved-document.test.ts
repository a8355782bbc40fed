/** Tests of the document that hosts write again from their copies, when NATS has lost it. */

import { describe, expect, test } from 'vitest';
import { resumeHost } from './claims.ts';
import type { ClusterDocument } from './cluster-document.ts';
import { addSavedDocument, restoreDocument } from './saved-document.ts';
import { emptyDocument, joinRequest, refusalOf, withJoinedHost } from './testing/example.ts';

const members = { 0: { data: 'd0', host: 'a', at: 1 } };
/** Host a joined, then this copy was made, then b joined. */
const early: ClusterDocument = { ...withJoinedHost(emptyDocument, 'a', joinRequest('etcd', 3)), changes: 10 };
const late: ClusterDocument = { ...withJoinedHost(early, 'b', joinRequest('etcd', 2)), members, changes: 12 };

test('a document that is written again counts on above all that was numbered before', () => {
  const restored = restoreDocument(early);
  expect(restored).toMatchObject({ hosts: early.hosts, restoredFrom: 10 });
  expect(restored.changes).toBeGreaterThan(1_000);
  // Nothing is added from copies that are as old, or older.
  expect(addSavedDocument(restored, early, 'here')).toBe(restored);
  expect(addSavedDocument({ ...restored, restoredFrom: 12 }, early, 'here').hosts).toEqual(restored.hosts);
});

test('a host that knows more than the one that was faster adds it, once', () => {
  const restored = restoreDocument(early);
  const both = addSavedDocument(restored, late, 'here');
  expect(both.hosts).toEqual(late.hosts);
  // The data to which members of etcd are bound decide whether these may start.
  expect(both.members).toEqual(members);
  expect(addSavedDocument(both, late, 'here')).toBe(both);
});

test('of two processes of a host, the later one counts', () => {
  const again = { ...late, hosts: { ...late.hosts, a: { ...late.hosts.a!, id: 'a-2', starts: 2 } } };
  const restored = restoreDocument(early);
  expect(addSavedDocument(restored, again, 'here').hosts.a).toEqual(again.hosts.a);
  const third = { ...restored, hosts: { a: { ...early.hosts.a!, id: 'a-3', starts: 3 } } };
  expect(addSavedDocument(third, again, 'here').hosts.a?.id).toBe('a-3');
});

test('a host keeps nothing that others have got since', () => {
  const since = withJoinedHost(restoreDocument(early), 'c', joinRequest('etcd=1', 1));
  const { hosts } = addSavedDocument(since, late, 'here');
  expect([hosts.c?.roles, hosts.b?.roles]).toEqual([{ etcd: [1] }, { etcd: [] }]);
  expect([hosts.c?.nodes.length, hosts.b?.nodes]).toEqual([1, []]);
});

describe('a takeover after the copy from which the document was restored', () => {
  const takenOver = { ...withJoinedHost(late, 'c', joinRequest('', 0, { takeOver: ['b'] })), changes: 13 };

  test('stays in force', () => {
    expect(addSavedDocument(restoreDocument(late), takenOver, 'here').hosts).toEqual(takenOver.hosts);
    expect(addSavedDocument(late, takenOver, 'here').hosts).toEqual(takenOver.hosts);
  });

  test('stays in force if the host comes back under its old name, with as many starts', () => {
    const back = withJoinedHost(takenOver, 'b', joinRequest('', 0, { takeOver: ['c'] }));
    const saved = { ...back, hosts: { ...back.hosts, b: { ...back.hosts.b!, id: 'b-2' } }, changes: 14 };
    expect(addSavedDocument(restoreDocument(late), saved, 'here').hosts).toEqual(saved.hosts);
  });

  test('is undone if the replaced process has got its claim back since', () => {
    const resumed = resumeHost(restoreDocument(late), 'b', 'b-id');
    const { hosts } = addSavedDocument(resumed, takenOver, 'here');
    expect([hosts.b, hosts.c?.nodes]).toEqual([resumed.hosts.b, []]);
  });

  test('does not remove a host of an earlier release, which may have joined since', () => {
    const { claimedAtChange: _, ...b } = late.hosts.b!;
    const { hosts } = addSavedDocument(restoreDocument({ ...late, hosts: { b } }), takenOver, 'here');
    expect([hosts.b, hosts.c?.nodes]).toEqual([b, []]);
  });
});

test('what NATS has from an old copy of its own is completed too', () => {
  const completed = addSavedDocument(early, late, 'here');
  expect(completed.hosts).toEqual(late.hosts);
  expect(completed.changes).toBeGreaterThan(1_000);
});

test('data of another cluster with the same name are never mixed with this one', async () => {
  const other = { ...early, foundedAt: early.foundedAt + 1 };
  expect(await refusalOf(() => addSavedDocument(other, late, '/data'))).toMatchObject({
    code: 'differs',
    message: expect.stringMatching(/^\/data has data of a cluster c that was created by host a at 2026-/),
    fix: expect.stringContaining('troupe cluster hosts --cluster c --remove'),
  });
});
