/** Which silent hosts keep a backup from being whole. */

import { expect, test } from 'vitest';
import type { PersistentVolume } from '../../protocol/objects.ts';
import type { HostEntry } from '../hosts/cluster-document.ts';
import { emptyDocument, joinRequest, withJoinedHost } from '../hosts/testing/example.ts';
import { describeMissingVolumes, findMissingVolumes } from './missing-volumes.ts';

const requests = { cloud: joinRequest('controller-manager'), nodes: joinRequest('', 2), etcd: joinRequest('etcd') };
const joined = Object.entries(requests).reduce(
  (to, [name, request]) => withJoinedHost(to, name, request),
  emptyDocument,
);

const claimed = (name: string, spec: object) =>
  ({ metadata: { name }, spec: { ...spec, claimRef: { namespace: 'shop', name } } }) as PersistentVolume;
const onNode = (node: string) => {
  const own = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] };
  return { hostPath: { path: '/x' }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [own] }] } } };
};
const volumes = [
  claimed('db', onNode('node-2')),
  claimed('elsewhere', onNode('node-20')),
  claimed('media', { nfs: { server: 'files', path: '/' } }),
];
const both = 'host cloud (the claim shop/media) and host nodes (the claim shop/db)';

test.each<[string, Partial<Record<keyof HostEntry, unknown>>, PersistentVolume[], string]>([
  ['have no files', {}, [], ''],
  ['have files outside of claims', { hasVolumes: true }, [], 'host cloud, host nodes and host etcd'],
  ['may have written to a claim since they were heard', {}, volumes, both],
  ['have left without a file', { leftAt: 1 }, volumes, ''],
  ['hold the files of a restore', { leftAt: 1, heldVolumes: ['x'] }, [], 'host cloud, host nodes and host etcd'],
  ['run 0.8, and do not say', { hasVolumes: undefined }, [], 'host cloud and host nodes'],
])('hosts that %s', (_, news, claims, expected) => {
  const hosts = Object.entries(joined.hosts).map(([name, entry]) => [name, { ...entry, ...news }]);
  const document = { ...joined, hosts: Object.fromEntries(hosts) };
  expect(describeMissingVolumes(findMissingVolumes(document, Object.keys(requests), claims))).toBe(expected);
  expect(findMissingVolumes(document, [], claims)).toEqual([]);
});
