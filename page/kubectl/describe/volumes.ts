/** Volumes of pods and sources of PersistentVolumes, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import type { JsonObject } from '../../../protocol/json-object.ts';
import { fieldsOf, isSet, objectsOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { goText, indentOf, keysOf, type TextMap } from './lines.ts';
import { claimLines } from './volume-claims.ts';

/** A line: its title, the field it shows, and its text if that is not set. */
type FieldLine = readonly [title: string, field: string, unset?: string];

/** What a kind of volume is, and its lines. */
type VolumeForm = readonly [about: string, ...lines: readonly FieldLine[]];

const readOnly: FieldLine = ['ReadOnly:', 'readOnly', 'false'];
const optional: FieldLine = ['Optional:', 'optional', 'false'];
const fsType: FieldLine = ['FSType:', 'fsType'];
const secretRef: FieldLine = ['SecretRef:', 'secretRef', 'nil'];
const volumeId: FieldLine = ['VolumeID:', 'volumeID'];
const volumeName: FieldLine = ['VolumeName:', 'volumeName'];
const driver: FieldLine = ['Driver:', 'driver'];
const endpointsName: FieldLine = ['EndpointsName:', 'endpoints'];
const glusterfs = "Glusterfs (a Glusterfs mount on the host that shares a pod's lifetime)";
const azureFile = 'AzureFile (an Azure File Service mount on the host and bind mount to the pod)';
const csi = 'CSI (a Container Storage Interface (CSI) volume source)';
const partition: FieldLine = ['Partition:', 'partition', '0'];

/** All kinds of volumes, by the field that has their source. */
const volumeForms: Readonly<Record<string, VolumeForm>> = {
  hostPath: ['HostPath (bare host directory volume)', ['Path:', 'path'], ['HostPathType:', 'type', '<none>']],
  emptyDir: [
    "EmptyDir (a temporary directory that shares a pod's lifetime)",
    ['Medium:', 'medium'],
    ['SizeLimit:', 'sizeLimit', '<unset>'],
  ],
  gcePersistentDisk: [
    'GCEPersistentDisk (a Persistent Disk resource in Google Compute Engine)',
    ['PDName:', 'pdName'],
    fsType,
    partition,
    readOnly,
  ],
  awsElasticBlockStore: [
    'AWSElasticBlockStore (a Persistent Disk resource in AWS)',
    volumeId,
    fsType,
    partition,
    readOnly,
  ],
  gitRepo: [
    'GitRepo (a volume that is pulled from git when the pod is created)',
    ['Repository:', 'repository'],
    ['Revision:', 'revision'],
  ],
  secret: ['Secret (a volume populated by a Secret)', ['SecretName:', 'secretName'], optional],
  configMap: ['ConfigMap (a volume populated by a ConfigMap)', ['Name:', 'name'], optional],
  nfs: ['NFS (an NFS mount that lasts the lifetime of a pod)', ['Server:', 'server'], ['Path:', 'path'], readOnly],
  iscsi: [
    "ISCSI (an ISCSI Disk resource that is attached to a kubelet's host machine and then exposed to the pod)",
    ['TargetPortal:', 'targetPortal'],
    ['IQN:', 'iqn'],
    ['Lun:', 'lun', '0'],
    // Without a colon, as in kubectl.
    ['ISCSIInterface', 'iscsiInterface'],
    fsType,
    readOnly,
    ['Portals:', 'portals', '[]'],
    ['DiscoveryCHAPAuth:', 'chapAuthDiscovery', 'false'],
    ['SessionCHAPAuth:', 'chapAuthSession', 'false'],
    secretRef,
    ['InitiatorName:', 'initiatorName', '<none>'],
  ],
  glusterfs: [glusterfs, endpointsName, ['Path:', 'path'], readOnly],
  persistentVolumeClaim: [
    'PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)',
    ['ClaimName:', 'claimName'],
    readOnly,
  ],
  ephemeral: ['EphemeralVolume (an inline specification for a volume that gets created and deleted with the pod)'],
  rbd: [
    "RBD (a Rados Block Device mount on the host that shares a pod's lifetime)",
    ['CephMonitors:', 'monitors', '[]'],
    ['RBDImage:', 'image'],
    fsType,
    ['RBDPool:', 'pool'],
    ['RadosUser:', 'user'],
    ['Keyring:', 'keyring'],
    secretRef,
    readOnly,
  ],
  quobyte: [
    "Quobyte (a Quobyte mount on the host that shares a pod's lifetime)",
    ['Registry:', 'registry'],
    ['Volume:', 'volume'],
    readOnly,
  ],
  downwardAPI: ['DownwardAPI (a volume populated by information about the pod)'],
  azureDisk: [
    'AzureDisk (an Azure Data Disk mount on the host and bind mount to the pod)',
    ['DiskName:', 'diskName'],
    ['DiskURI:', 'diskURI'],
    ['Kind: ', 'kind'],
    fsType,
    ['CachingMode:', 'cachingMode'],
    readOnly,
  ],
  vsphereVolume: [
    'vSphereVolume (a Persistent Disk resource in vSphere)',
    ['VolumePath:', 'volumePath'],
    fsType,
    ['StoragePolicyName:', 'storagePolicyName'],
  ],
  cinder: ['Cinder (a Persistent Disk resource in OpenStack)', volumeId, fsType, readOnly, secretRef],
  photonPersistentDisk: [
    'PhotonPersistentDisk (a Persistent Disk resource in photon platform)',
    ['PdID:', 'pdID'],
    fsType,
  ],
  portworxVolume: ['PortworxVolume (a Portworx Volume resource)', volumeId],
  scaleIO: [
    'ScaleIO (a persistent volume backed by a block device in ScaleIO)',
    ['Gateway:', 'gateway'],
    ['System:', 'system'],
    ['Protection Domain:', 'protectionDomain'],
    ['Storage Pool:', 'storagePool'],
    ['Storage Mode:', 'storageMode'],
    volumeName,
    fsType,
    readOnly,
  ],
  cephfs: [
    "CephFS (a CephFS mount on the host that shares a pod's lifetime)",
    ['Monitors:', 'monitors', '[]'],
    ['Path:', 'path'],
    ['User:', 'user'],
    ['SecretFile:', 'secretFile'],
    secretRef,
    readOnly,
  ],
  storageos: [
    'StorageOS (a StorageOS Persistent Disk resource)',
    volumeName,
    ['VolumeNamespace:', 'volumeNamespace'],
    fsType,
    readOnly,
  ],
  fc: ['FC (a Fibre Channel disk)', ['TargetWWNs:', 'targetWWNs'], ['LUN:', 'lun', '<none>'], fsType, readOnly],
  azureFile: [azureFile, ['SecretName:', 'secretName'], ['ShareName:', 'shareName'], readOnly],
  flexVolume: [
    'FlexVolume (a generic volume resource that is provisioned/attached using an exec based plugin)',
    driver,
    fsType,
    secretRef,
    readOnly,
    ['Options:', 'options', 'map[]'],
  ],
  flocker: [
    'Flocker (a Flocker volume mounted by the Flocker agent)',
    ['DatasetName:', 'datasetName'],
    ['DatasetUUID:', 'datasetUUID'],
  ],
  projected: ['Projected (a volume that contains injected data from multiple sources)'],
  csi: [csi, driver, fsType, readOnly],
  image: ['Image (a container image or OCI artifact)', ['Reference:', 'reference'], ['PullPolicy:', 'pullPolicy']],
};

/** The sources that PersistentVolumes show in another way. */
const persistentForms: typeof volumeForms = {
  ...volumeForms,
  glusterfs: [
    glusterfs,
    endpointsName,
    ['EndpointsNamespace:', 'endpointsNamespace', '<unset>'],
    ['Path:', 'path'],
    readOnly,
  ],
  azureFile: [
    azureFile,
    ['SecretName:', 'secretName'],
    ['SecretNamespace:', 'secretNamespace'],
    ['ShareName:', 'shareName'],
    readOnly,
  ],
  csi: [csi, driver, fsType, ['VolumeHandle:', 'volumeHandle'], readOnly],
  local: ['LocalVolume (a persistent volume backed by local storage on a node)', ['Path:', 'path']],
};

/** Describes the volumes of a pod, or of a template (`isTemplate`), whose lines are indented. */
export function volumeLines(volumes: readonly core.Volume[] = [], isTemplate = false): string {
  const title = `${isTemplate ? '  ' : ''}Volumes:`;
  if (volumes.length === 0) return `${title}\t<none>\n`;
  const texts = volumes.map(
    (volume) => `  ${isTemplate ? ' ' : ''}${volume.name}:\n${sourceLines(volume, volumeForms)}`,
  );
  return `${title}\n${texts.join('')}`;
}

/** Describes the source of a PersistentVolume. */
export function persistentSourceLines(spec: core.PersistentVolumeSpec): string {
  return sourceLines(spec, persistentForms);
}

function sourceLines(volume: object, forms: typeof volumeForms): string {
  const kind = Object.keys(forms).find((field) => isSet((volume as JsonObject)[field]));
  if (kind === undefined) return '  <unknown>\n';
  const source = fieldsOf((volume as JsonObject)[kind]);
  const [about, ...lines] = forms[kind]!;
  const texts = lines.map(([title, field, unset = '']) => `${title}\t${fieldText(source[field], unset)}`);
  const all = [`Type:\t${about}`, ...texts, ...(moreLines[kind]?.(source) ?? [])];
  return all.map((text) => `${indentOf(2)}${text}\n`).join('');
}

function fieldText(value: unknown, unset: string): string {
  if (!isSet(value)) return unset;
  // A reference to a Secret is the only object among the fields, beside the options of a FlexVolume.
  const { name, namespace } = fieldsOf(value);
  if (name === undefined || unset !== 'nil') return goText(value);
  return namespace === undefined
    ? `&LocalObjectReference{Name:${name},}`
    : `&SecretReference{Name:${name},Namespace:${namespace},}`;
}

/** The lines of sources that are more than plain fields. */
const moreLines: Readonly<Record<string, (source: JsonObject) => string[]>> = {
  projected: ({ sources }) => objectsOf(sources).flatMap(projectedLines),
  downwardAPI: ({ items }) => ['Items:', ...objectsOf(items).map(downwardLine)],
  csi: ({ volumeAttributes }) => [attributeText(fieldsOf(volumeAttributes) as TextMap)],
  ephemeral: ({ volumeClaimTemplate }) => templateLines(volumeClaimTemplate),
};

function projectedLines({ secret, downwardAPI, configMap, serviceAccountToken }: JsonObject): string[] {
  if (isSet(secret)) return namedLines('SecretName', 'SecretOptionalName', fieldsOf(secret));
  if (isSet(downwardAPI)) return ['DownwardAPI:\ttrue'];
  if (isSet(configMap)) return namedLines('ConfigMapName', 'ConfigMapOptional', fieldsOf(configMap));
  const { expirationSeconds } = fieldsOf(serviceAccountToken);
  return isSet(serviceAccountToken) ? [`TokenExpirationSeconds:\t${expirationSeconds}`] : [];
}

function namedLines(title: string, optionalTitle: string, { name, optional }: JsonObject): string[] {
  return [`${title}:\t${goText(name)}`, `${optionalTitle}:\t${isSet(optional) ? optional : '<nil>'}`];
}

/** Describes the claim of an ephemeral volume. Kubectl also indents the values of its labels and annotations. */
function templateLines(template: unknown): string[] {
  if (!isSet(template)) return [];
  const texts = claimLines(template as core.PersistentVolumeClaim)
    .trimEnd()
    .split('\n');
  return texts.map((text) => text.replace(/^(Labels:|Annotations:|)\t/, `$1\t${indentOf(2)}`));
}

function downwardLine({ fieldRef, resourceFieldRef, path }: JsonObject): string {
  const from = isSet(fieldRef) ? fieldsOf(fieldRef).fieldPath : fieldsOf(resourceFieldRef).resource;
  return `  ${from} -> ${path}`;
}

function attributeText(attributes: TextMap): string {
  const texts = keysOf(attributes).map((key) => `${key}=${attributes[key]}`);
  const cut = texts.map((text) => `${indentOf(2)}${text.length > 140 ? `${text.slice(0, 140)}...` : text}`);
  return `VolumeAttributes:\t${cut.join(`\n${indentOf(4)}\t`) || '<none>'}`;
}
