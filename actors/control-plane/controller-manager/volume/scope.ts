/** What the binder of volumes and the local provisioner act on. */

import type { Omission } from '../../../../protocol/assumptions.ts';
import { localPathProvisioner, volumeAnnotations } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { allOf, classes, type DeclareScope, only, titleOf } from '../../../../protocol/model-scope.ts';
import type { PersistentVolume, StorageClass } from '../../../../protocol/objects.ts';

const annotations = [...Object.values(volumeAnnotations), 'local.path.provisioner/selected-node'];
const volumeMode = only('Filesystem');

/** The scope of volumes. */
export const volumeScope: DeclareScope = (cluster) => {
  const storageClasses = cluster.objectsOf<StorageClass>('storageclasses.storage.k8s.io');
  const classNames = [
    ...storageClasses.map(({ metadata }) => metadata.name),
    ...cluster.objectsOf<PersistentVolume>('persistentvolumes').flatMap(({ spec }) => spec?.storageClassName ?? []),
  ];
  const claim = {
    ...allOf('accessModes resources selector volumeName'),
    storageClassName: classes(...new Set(classNames)),
  };
  const volume = {
    ...allOf('accessModes capacity claimRef nodeAffinity persistentVolumeReclaimPolicy storageClassName'),
    // Nobody knows which paths a node has.
    hostPath: { path: true, type: only('DirectoryOrCreate', 'FileOrCreate') },
    local: true,
  } as const;
  return {
    kinds: {
      persistentvolumeclaims: { fields: { spec: { ...claim, volumeMode } }, annotations },
      persistentvolumes: { fields: { spec: { ...volume, volumeMode } }, annotations },
      'storageclasses.storage.k8s.io': {
        fields: {
          ...allOf('allowVolumeExpansion allowedTopologies reclaimPolicy volumeBindingMode'),
          provisioner: classes(localPathProvisioner, 'kubernetes.io/no-provisioner'),
        },
      },
    },
    omissions: cluster.objectsOf<PersistentVolume>('persistentvolumes').flatMap(findLocalPath),
  };
};

/** The kubelet does not create the path of a local volume. */
function findLocalPath(volume: PersistentVolume): Omission[] {
  const path = volume.spec?.local?.path;
  if (path === undefined) return [];
  const owner = titleOf(volume);
  return [
    { name: 'fields', subject: 'local', owner, text: `the path ${path} of ${owner} is assumed to exist on its node` },
  ];
}
