/** What the volume binder does with a claim that it cannot bind: it asks the provisioner, or says why not. */

import { expect, test } from 'vitest';
import { localPathProvisioner, volumeAnnotations } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../../../protocol/objects.ts';
import { testController } from '../testing/stage.ts';
import { volumeBinderReconciler } from './binder.ts';

const claim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'default', uid: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, storageClassName: 'ssd' },
  status: { phase: 'Pending' },
};

function withClass(provisioner: string) {
  const ssd: StorageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'ssd' },
    provisioner,
    volumeBindingMode: 'Immediate',
  };
  return testController(volumeBinderReconciler, [ssd, claim]);
}

test.each([
  ['example.com/disks', 'example.com/disks'],
  ['kubernetes.io/aws-ebs', 'ebs.csi.aws.com'],
  ['kubernetes.io/gce-pd', 'pd.csi.storage.gke.io'],
])('a claim of a class with the provisioner %s waits for %s', (provisioner, external) => {
  const controller = withClass(provisioner);
  const { annotations } = controller.takeOnlyRequest().body.object.metadata;
  expect(annotations).toEqual({
    [volumeAnnotations.provisioner]: external,
    [volumeAnnotations.betaProvisioner]: external,
  });
  expect(controller.events()[0]).toContain(`by the external provisioner '${external}' or manually`);
});

test('a class without a provisioner makes no volumes', () => {
  const controller = withClass('kubernetes.io/no-provisioner');
  expect(controller.takeRequests()).toEqual([]);
  expect(controller.events()).toEqual([
    'ProvisioningFailed: no volume plugin matched name: kubernetes.io/no-provisioner',
  ]);
});

test('a claim cannot take a volume by name that is reserved for another claim', () => {
  const volume: PersistentVolume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'disk' },
    spec: { claimRef: { namespace: 'default', name: 'other' } },
    status: { phase: 'Available' },
  };
  const naming = { ...claim, spec: { ...claim.spec, volumeName: 'disk' } };
  const controller = testController(volumeBinderReconciler, [volume, naming]);
  expect(controller.takeRequests()).toEqual([]);
  expect(controller.events()).toEqual(['FailedBinding: volume "disk" already bound to a different claim.']);
});

test.each([
  ['another StorageClass', {}, {}],
  [
    'no VolumeAttributesClass, if it is a local one',
    { [volumeAnnotations.provisionedBy]: localPathProvisioner },
    { volumeAttributesClassName: 'gold' },
  ],
])('a claim gets the volume that is reserved for it, also with %s', (_, annotations, wanted) => {
  const volume: PersistentVolume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'disk', annotations },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      claimRef: { namespace: 'default', name: 'data' },
    },
    status: { phase: 'Available' },
  };
  const controller = testController(volumeBinderReconciler, [
    volume,
    { ...claim, spec: { ...claim.spec, ...wanted } } as PersistentVolumeClaim,
  ]);
  expect(controller.takeOnlyRequest().body.object).toMatchObject({ spec: { claimRef: { uid: 'data' } } });
});
