/** What the binder of volumes and the local provisioner act on. */

import type { Omission } from '../../../../protocol/assumptions.ts';
import { localPathProvisioner, volumeAnnotations } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import {
  allOf,
  type ClusterInventory,
  classes,
  type DeclareScope,
  only,
  titleOf,
} from '../../../../protocol/model-scope.ts';
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../../../protocol/objects.ts';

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
    omissions: [
      ...cluster.objectsOf<PersistentVolume>('persistentvolumes').flatMap(findLocalPath),
      ...findRepeatedVolumes(cluster),
    ],
  };
};

/** In older kubelets, `AddPodToVolume` keeps one name for each volume of a pod, and the pod waits forever for the other. */
function findRepeatedVolumes(cluster: ClusterInventory): Omission[] {
  const volumes = cluster.objectsOf<PersistentVolume>('persistentvolumes');
  const handles = new Map(
    volumes.map(({ metadata, spec }) => [metadata.name, spec?.csi && spec.csi.driver + spec.csi.volumeHandle]),
  );
  const claims = cluster.objectsOf<PersistentVolumeClaim>('persistentvolumeclaims');
  const handleOf = new Map(
    claims.map(({ metadata, spec }) => [`${metadata.namespace}/${metadata.name}`, handles.get(spec?.volumeName ?? '')]),
  );
  return cluster.containers.flatMap(({ owner, pod, container }): Omission[] => {
    const used = (pod.spec.volumes ?? [])
      .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
      .map((name) => handleOf.get(`${pod.metadata.namespace}/${name}`) ?? name);
    if (container !== pod.spec.containers[0] || new Set(used).size === used.length) return [];
    const text = `${owner} lists one volume twice and is assumed to start; older kubelets leave it in ContainerCreating`;
    return [{ name: 'fields', subject: 'volumes', owner, text }];
  });
}

/** The kubelet does not create the path of a local volume. */
function findLocalPath(volume: PersistentVolume): Omission[] {
  const path = volume.spec?.local?.path;
  if (path === undefined) return [];
  const owner = titleOf(volume);
  return [
    { name: 'fields', subject: 'local', owner, text: `the path ${path} of ${owner} is assumed to exist on its node` },
  ];
}
