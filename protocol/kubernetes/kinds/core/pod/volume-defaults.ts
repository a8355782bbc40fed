/** The defaults of volumes, and of the images that they and containers name. */

import type * as core from '../../../../api-types/core-v1.ts';
import { fillAbsent, fillMissing, mapEach, mapField } from '../../fill-fields.ts';

/** The default mode of files, 0644: all users may read, only the owner may write. */
const fileMode = 0o644;

/** Fills in the defaults of a volume. A volume without a source is an emptyDir. */
export function defaultVolume(volume: core.Volume): core.Volume {
  if (Object.keys(volume).every((field) => field === 'name')) return { ...volume, emptyDir: {} };
  let filled = defaultSource(volume);
  filled = mapField(filled, 'secret', (source) => fillMissing(source, { defaultMode: fileMode }));
  filled = mapField(filled, 'configMap', (source) => fillMissing(source, { defaultMode: fileMode }));
  filled = mapField(filled, 'downwardAPI', (source) =>
    mapField(fillMissing(source, { defaultMode: fileMode }), 'items', (list) => mapEach(list, defaultDownwardFile)),
  );
  filled = mapField(filled, 'projected', (source) =>
    mapField(fillMissing(source, { defaultMode: fileMode }), 'sources', (list) => mapEach(list, defaultProjection)),
  );
  filled = mapField(filled, 'image', (source) =>
    fillMissing(source, { pullPolicy: defaultPullPolicy(source.reference ?? '') }),
  );
  return mapField(filled, 'ephemeral', (source) =>
    mapField(source, 'volumeClaimTemplate', (template) =>
      mapField(template, 'spec', (spec) => fillMissing(spec, { volumeMode: 'Filesystem' })),
    ),
  );
}

/** The storage that pods and PersistentVolumes share, as far as it has defaults. */
interface SharedSources {
  hostPath?: core.HostPathVolumeSource;
  rbd?: core.RBDVolumeSource | core.RBDPersistentVolumeSource;
  iscsi?: core.ISCSIVolumeSource | core.ISCSIPersistentVolumeSource;
  azureDisk?: core.AzureDiskVolumeSource;
  scaleIO?: core.ScaleIOVolumeSource | core.ScaleIOPersistentVolumeSource;
}

/** Fills in the defaults of a source outside the cluster. */
export function defaultSource<T extends SharedSources>(volume: T): T {
  let filled: SharedSources = volume;
  filled = mapField(filled, 'hostPath', (source) => fillAbsent(source, { type: '' }));
  filled = mapField(filled, 'rbd', (source) =>
    fillMissing(source, { pool: 'rbd', user: 'admin', keyring: '/etc/ceph/keyring' }),
  );
  filled = mapField(filled, 'iscsi', (source) => fillMissing(source, { iscsiInterface: 'default' }));
  filled = mapField(filled, 'azureDisk', (source) =>
    fillAbsent(source, { cachingMode: 'ReadWrite', fsType: 'ext4', readOnly: false, kind: 'Shared' }),
  );
  filled = mapField(filled, 'scaleIO', (source) =>
    fillMissing(source, { storageMode: 'ThinProvisioned', fsType: 'xfs' }),
  );
  return filled as T;
}

function defaultDownwardFile(file: core.DownwardAPIVolumeFile): core.DownwardAPIVolumeFile {
  return mapField(file, 'fieldRef', (field) => fillMissing(field, { apiVersion: 'v1' }));
}

function defaultProjection(projection: core.VolumeProjection): core.VolumeProjection {
  const filled = mapField(projection, 'serviceAccountToken', (token) =>
    fillMissing(token, { expirationSeconds: 3600 }),
  );
  return mapField(filled, 'downwardAPI', (source) =>
    mapField(source, 'items', (list) => mapEach(list, defaultDownwardFile)),
  );
}

const domainPart = '[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?';
const domain = `(?:${domainPart}(?:\\.${domainPart})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?`;
const folder = '[a-z0-9]+(?:(?:\\.|__?|-+)[a-z0-9]+)*';
const imageName = new RegExp(`^(?:${domain}/)?${folder}(?:/${folder})*(?::[\\w][\\w.-]{0,127})?(?:@.+)?$`);

/**
 * Returns `Always` for the tag `latest`, since that image may change, and else `IfNotPresent`, also for what is no name
 * of an image.
 */
export function defaultPullPolicy(image: string): string {
  return tagOf(image) === 'latest' && imageName.test(image) ? 'Always' : 'IfNotPresent';
}

/** Returns an image's tag, which is `latest` if the image has neither tag nor digest. */
function tagOf(image: string): string {
  const [name = '', digest] = image.split('@');
  const colon = name.lastIndexOf(':');
  // A colon before the last slash belongs to a registry's port.
  if (colon > name.lastIndexOf('/')) return name.slice(colon + 1);
  return digest === undefined ? 'latest' : '';
}
