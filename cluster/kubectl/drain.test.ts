import { expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { filterPods } from './drain.ts';

type Fields = Record<string, unknown>;

const owned = (kind: string) => ({
  ownerReferences: [{ apiVersion: 'v1', kind, name: 'x', uid: 'u', controller: true }],
});
const withData = { volumes: [{ name: 'cache', emptyDir: {} }] };

function pod(name: string, meta: Fields = {}, spec: Fields = {}, phase = 'Running'): Pod {
  return {
    metadata: { name, namespace: 'default', ...meta },
    spec: { containers: [], ...spec },
    status: { phase },
  } as never;
}

const pods = [
  pod('served', owned('ReplicationController')),
  pod('daemon', owned('DaemonSet')),
  pod('mirror', { annotations: { 'kubernetes.io/config.mirror': 'x' } }),
  pod('cached', owned('ReplicationController'), withData),
  pod('bare'),
  pod('done', {}, withData, 'Succeeded'),
  pod('daemon-done', owned('DaemonSet'), {}, 'Failed'),
];

test('pods with a controller and pods that have ended are evicted, and mirror pods stay', () => {
  const { evicted, refusals } = filterPods(pods, {});
  expect(evicted.map(({ metadata }) => metadata.name)).toEqual(['served', 'done', 'daemon-done']);
  expect(refusals).toEqual([
    'cannot delete DaemonSet-managed Pods (use --ignore-daemonsets to ignore): default/daemon',
    'cannot delete Pods with local storage (use --delete-emptydir-data to override): default/cached',
    'cannot delete cannot delete Pods that declare no controller (use --force to override): default/bare',
  ]);
});

test('with all options no pod prevents the drain, and pods of DaemonSets stay', () => {
  const { evicted, refusals } = filterPods(pods, { ignoreDaemonsets: true, deleteEmptydirData: true, force: true });
  expect(evicted.map(({ metadata }) => metadata.name)).toEqual(['served', 'cached', 'bare', 'done', 'daemon-done']);
  expect(refusals).toEqual([]);
});
