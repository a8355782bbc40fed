/** The volumes of CSI drivers: which driver a volume belongs to, and the names under which others know it. */

import type * as storage from '../../../api-types/storage-v1.ts';
import { ownField } from '../../../copy-object.ts';
import type { KubernetesObject, PersistentVolume, StorageClass, StoredObject } from '../../../objects.ts';
import { localPathProvisioner } from '../core/volume-binding.ts';

export type CSIDriver = StoredObject<storage.CSIDriver>;
export type CSINode = StoredObject<storage.CSINode>;
export type VolumeAttachment = StoredObject<storage.VolumeAttachment>;

/** The group-resources of CSI. */
export const csiResources = {
  drivers: 'csidrivers.storage.k8s.io',
  nodes: 'csinodes.storage.k8s.io',
  attachments: 'volumeattachments.storage.k8s.io',
} as const;

/** The driver of a volume, and the name that the driver has given to the volume. */
export interface CsiSource {
  readonly driver: string;
  readonly handle: string;
}

/**
 * Returns the driver of a volume; undefined for a volume of no driver. The cloud disks that were once part of Kubernetes
 * belong to the drivers that have replaced them (`csi-translation-lib`).
 */
export function csiSourceOf({ spec = {} }: Pick<PersistentVolume, 'spec'>): CsiSource | undefined {
  const { csi, awsElasticBlockStore, gcePersistentDisk, azureDisk, cinder } = spec;
  if (csi !== undefined) return { driver: csi.driver, handle: csi.volumeHandle };
  if (awsElasticBlockStore !== undefined)
    return { driver: 'ebs.csi.aws.com', handle: awsElasticBlockStore.volumeID.replace(/^.*\//, '') };
  if (gcePersistentDisk !== undefined) {
    const handle = `projects/UNSPECIFIED/zones/UNSPECIFIED/disks/${gcePersistentDisk.pdName}`;
    return { driver: 'pd.csi.storage.gke.io', handle };
  }
  if (azureDisk !== undefined) return { driver: 'disk.csi.azure.com', handle: azureDisk.diskURI };
  return cinder === undefined ? undefined : { driver: 'cinder.csi.openstack.org', handle: cinder.volumeID };
}

/** Returns the name of a volume in the status of nodes. */
export function nodeVolumeName({ driver, handle }: CsiSource): string {
  return `kubernetes.io/csi/${driver}^${handle}`;
}

/** The servers of files and disks that need no driver, by the field of a volume that names them. */
const servers = ['nfs', 'cephfs', 'azureFile', 'glusterfs', 'iscsi', 'rbd', 'fc', 'flexVolume', 'quobyte'] as const;

/** Returns a name for the files of a volume that all nodes can reach; undefined if they lie on one node. */
export function sharedFilesOf(spec: PersistentVolume['spec'] = {}): string | undefined {
  const source = csiSourceOf({ spec });
  if (source !== undefined) return nodeVolumeName(source);
  const server = servers.find((one) => spec[one] !== undefined);
  return server === undefined ? undefined : `${server} ${JSON.stringify(spec[server])}`;
}

/** Returns whether a volume may be attached to several nodes at once (`IsMultiAttachAllowed`). */
export function isForManyNodes({ spec }: PersistentVolume): boolean {
  const modes = spec?.accessModes ?? [];
  return modes.length === 0 || modes.includes('ReadWriteMany') || modes.includes('ReadOnlyMany');
}

/** Returns whether the volumes of a driver are attached before they are mounted. Without a CSIDriver they are. */
export function needsAttachment(driver: CSIDriver | undefined): boolean {
  return driver?.spec.attachRequired !== false;
}

/** The CSI drivers that replace the volume plugins that were part of Kubernetes (`csi-translation-lib`). */
const migratedDrivers: Readonly<Record<string, string>> = {
  'kubernetes.io/aws-ebs': 'ebs.csi.aws.com',
  'kubernetes.io/azure-disk': 'disk.csi.azure.com',
  'kubernetes.io/azure-file': 'file.csi.azure.com',
  'kubernetes.io/cinder': 'cinder.csi.openstack.org',
  'kubernetes.io/gce-pd': 'pd.csi.storage.gke.io',
  'kubernetes.io/portworx-volume': 'pxd.portworx.com',
  'kubernetes.io/vsphere-volume': 'csi.vsphere.vmware.com',
};

/** Returns the driver that makes volumes for a provisioner, which is nearly always of the same name. */
export function driverOfProvisioner(provisioner: string): string {
  return ownField(migratedDrivers, provisioner) ?? provisioner;
}

/** The provisioners that are no drivers. */
const withoutDriver: readonly string[] = [localPathProvisioner, 'kubernetes.io/no-provisioner'];

/** Returns whether a StorageClass or a volume belongs to a CSI driver. */
export function usesDriver(object: KubernetesObject): boolean {
  if (object.kind === 'PersistentVolume') return csiSourceOf(object as PersistentVolume) !== undefined;
  return object.kind === 'StorageClass' && !withoutDriver.includes((object as StorageClass).provisioner);
}
