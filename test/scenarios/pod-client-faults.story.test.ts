/** Goal: a fault of one client reaches a pod that calls the API over HTTP, on whichever API server its requests arrive. */

import { expect, test } from 'vitest';
import { World } from '../../cli/testing/world/world.ts';

const script = 'sleep 30; for i in 1 2 3 4 5 6 7 8; do kubectl create configmap $HOSTNAME-$i; sleep 1; done; sleep 999';
const podOf = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { containers: [{ name, image: 'bitnami/kubectl', command: ['sh', '-c', script] }] },
});

test('three API servers count the writes of one pod together', () => {
  const world = new World({ name: 'a test', seed: 1, cluster: { nodes: 1, controlPlane: { 'kube-apiserver': 3 } } });
  const binding = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'edit' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  };
  world.apply([binding, podOf('a'), podOf('b')]);
  world.runFor('15s');
  world.do({ failWrite: { pod: 'a', write: 'create configmaps/* #4', error: 500 } });
  world.runFor('40s');
  const names = world.get('configmaps', { namespace: 'default' }).map(({ metadata }) => metadata.name);
  const all = ['a', 'b'].flatMap((pod) => [1, 2, 3, 4, 5, 6, 7, 8].map((i) => `${pod}-${i}`));
  expect(all.filter((name) => !names.includes(name))).toEqual(['a-4']);
});
