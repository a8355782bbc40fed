/** The document of a cluster after a restore. */

import { expect, test } from 'vitest';
import { changesOf, describeNodes, describeRoles } from '../hosts/cluster-document.ts';
import { addSavedDocument } from '../hosts/saved-document.ts';
import { emptyDocument, joinRequest, withJoinedHost } from '../hosts/testing/example.ts';
import { documentAfterRestore } from './restored-document.ts';
import { processOutline } from './testing/example-backup.ts';

const withNodes = { ...joinRequest('control-plane'), nodes: [{ count: 2 }] };
const requests = { a: withNodes, b: joinRequest('control-plane'), c: joinRequest('control-plane') };
const old = Object.entries(requests).reduce((to, [name, request]) => withJoinedHost(to, name, request), emptyDocument);
const outline = { ...processOutline, shape: { document: old, host: 'b' } };
const restored = documentAfterRestore({ outline }, { 1: 'new' }, old.foundedAt);

test('only the restoring host keeps its roles, and another gets its nodes back with any free replicas', () => {
  expect(Object.keys(restored.hosts)).toEqual(['a', 'b']);
  expect(restored.hosts.b?.roles).toEqual(old.hosts.b?.roles);
  expect(restored.members).toEqual({ 1: expect.objectContaining({ data: 'new', host: 'b' }) });
  const withC = withJoinedHost(restored, 'c', joinRequest('etcd'));
  const { roles, nodes } = withJoinedHost(withC, 'a', joinRequest('etcd')).hosts.a as (typeof old.hosts)[string];
  expect([describeRoles(roles), describeNodes(nodes)]).toEqual(['etcd 2', 'node-1..node-2 (2)']);
});

test('the folder of an old host is refused, and no number of a start comes again', () => {
  expect(() => addSavedDocument(restored, old, 'the folder')).toThrow('NATS has another one');
  expect(changesOf(restored)).toBeGreaterThan(changesOf(old));
});
