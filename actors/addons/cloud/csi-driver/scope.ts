/** What the cloud's CSI drivers act on. */

import { diskAnnotation, settingsOf } from '../../../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { type CSIDriver, driverOfProvisioner } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { allOf, classes, type DeclareScope, only } from '../../../../protocol/model-scope.ts';
import type { StorageClass } from '../../../../protocol/objects.ts';

/** The scope of the CSI drivers that a cluster has installed. */
export const csiScope: DeclareScope = (cluster) => {
  const drivers = cluster
    .objectsOf<CSIDriver>('csidrivers.storage.k8s.io')
    .filter((driver) => settingsOf(driver) !== undefined)
    .map(({ metadata }) => metadata.name);
  const provisioners = cluster
    .objectsOf<StorageClass>('storageclasses.storage.k8s.io')
    .map(({ provisioner }) => provisioner)
    .filter((provisioner) => drivers.includes(driverOfProvisioner(provisioner)));
  const volume = {
    ...allOf('awsElasticBlockStore cinder gcePersistentDisk'),
    azureDisk: allOf('diskURI'),
    csi: { ...allOf('fsType volumeHandle'), driver: classes(...drivers) },
  };
  const driver = {
    attachRequired: true,
    fsGroupPolicy: only('ReadWriteOnceWithFSType'),
    volumeLifecycleModes: only('Persistent', 'Ephemeral'),
  } as const;
  return {
    kinds: {
      persistentvolumes: { fields: { spec: volume } },
      'storageclasses.storage.k8s.io': { fields: { provisioner: classes(...provisioners) } },
      'csidrivers.storage.k8s.io': { fields: { spec: driver }, annotations: [diskAnnotation] },
    },
  };
};
