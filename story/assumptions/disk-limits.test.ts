/** Tests that a run names disks above the limit of a node. */

import { expect, test } from 'vitest';
import { playSmall, workload } from '../testing/small-stories.ts';

test.each([
  [1, true],
  [2, false],
])('two disks on a node with room for %i are an assumption: %s', (volumesPerNode, isNamed) => {
  const apiVersion = 'storage.k8s.io/v1';
  const provisioner = 'ebs.csi.aws.com';
  const annotations = { 'troupe/disks': JSON.stringify({ volumesPerNode }) };
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'disk',
    resources: { requests: { storage: '1Gi' } },
  };
  const volumes = ['a', 'b'].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const { assumptions } = playSmall({
    cluster: { nodes: 1 },
    manifests: [
      { apiVersion, kind: 'CSIDriver', metadata: { name: provisioner, annotations }, spec: { attachRequired: true } },
      { apiVersion, kind: 'StorageClass', metadata: { name: 'disk' }, provisioner },
      ...volumes.map(({ name }) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec })),
      ...workload('web', { container: { volumeMounts }, pod: { nodeName: 'node-1', volumes } }),
    ],
    story: [{ when: { ready: 'all' } }],
  });
  expect(JSON.stringify(assumptions).includes('disk-limits')).toBe(isNamed);
});
