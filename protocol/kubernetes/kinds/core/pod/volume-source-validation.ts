/** The validation of the storage that pods and PersistentVolumes share: disks and file systems outside the cluster. */

import type * as core from '../../../../api-types/core-v1.ts';
import { type FieldError, invalid, notSupported, required } from '../../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, type NameRule, rangeMessage } from '../../../names.ts';
import { nameErrors, validateDriverName } from '../../../validation/fields.ts';

// biome-ignore lint/suspicious/noExplicitAny: the table has a rule for each type of source.
type Source = any;

/** Validates one source. That of a PersistentVolume names the namespaces of its secrets. */
type SourceRule = (source: Source, path: string, isPersistent: boolean, volumeName: string) => FieldError[];

/** Makes a rule that only requires some fields. */
function needs(...fields: readonly string[]): SourceRule {
  return (source, path) =>
    fields
      .filter((field) => source[field] === undefined || source[field] === '' || source[field].length === 0)
      .map((field) => required(`${path}.${field}`));
}

function inRange(value: number | undefined, path: string, detail = rangeMessage(0, 255)): FieldError[] {
  return value === undefined || (value >= 0 && value <= 255) ? [] : [invalid(path, value, detail)];
}

/** Validates the reference to a secret, whose name is enough in a pod. */
function secretErrors(secret: Source, path: string, hasNamespace: boolean): FieldError[] {
  if (secret === undefined) return [];
  return needs('name', ...(hasNamespace ? ['namespace'] : []))(secret, path, hasNamespace, '');
}

/** Validates a reference to a secret, and the form of both names. */
function secretNameErrors(secret: Source, path: string): FieldError[] {
  if (secret === undefined) return [];
  const check = (rule: NameRule, name: string | undefined, field: string) =>
    name ? nameErrors(rule, name, `${path}.${field}`) : [required(`${path}.${field}`)];
  return [...check(dns1123Subdomain, secret.name, 'name'), ...check(dns1123Label, secret.namespace, 'namespace')];
}

const hostPathTypes = [
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
];

/** Validates the path of a folder on the node. */
export function validateHostPath(source: core.HostPathVolumeSource, path: string): FieldError[] {
  const errors = source.path ? withoutBacksteps(source.path, `${path}.path`) : [required(`${path}.path`)];
  if (hostPathTypes.includes(source.type ?? '')) return errors;
  return [...errors, notSupported(`${path}.type`, source.type, hostPathTypes)];
}

/** Validates a path that may not lead upwards. */
export function withoutBacksteps(file: string, path: string): FieldError[] {
  return file.split('/').includes('..') ? [invalid(path, file, "must not contain '..'")] : [];
}

/** Validates a folder of an NFS server. */
export function validateNfs(source: core.NFSVolumeSource, path: string): FieldError[] {
  const errors = needs('server', 'path')(source, path, false, '');
  if (!source.path?.startsWith('/')) {
    errors.push(invalid(`${path}.path`, source.path ?? '', 'must be an absolute path'));
  }
  return errors;
}

const iscsiNames: Readonly<Record<string, RegExp>> = {
  iqn: /^iqn\.\d{4}-\d{2}\.[A-Za-z0-9.-]+:[^,;*&$|\s]+$/,
  eui: /^eui.[A-Za-z0-9]{16}$/,
  naa: /^naa.[A-Za-z0-9]{32}$/,
};

function iscsiNameErrors(name: string, path: string, isPersistent: boolean): FieldError[] {
  const pattern = iscsiNames[name.slice(0, 3)];
  const detail = pattern === undefined && !isPersistent ? ' starting with iqn, eui, or naa' : '';
  return pattern?.test(name) === true ? [] : [invalid(path, name, `must be valid format${detail}`)];
}

const validateIscsi: SourceRule = (source, path, isPersistent, volumeName) => {
  const { targetPortal = '', iqn, initiatorName, lun, secretRef, chapAuthDiscovery, chapAuthSession } = source;
  const errors = needs('targetPortal', 'iqn')(source, path, isPersistent, volumeName);
  if (iqn) errors.push(...iscsiNameErrors(iqn, `${path}.iqn`, isPersistent));
  errors.push(...inRange(lun, `${path}.lun`));
  if ((chapAuthDiscovery || chapAuthSession) && secretRef === undefined) errors.push(required(`${path}.secretRef`));
  if (isPersistent) errors.push(...secretErrors(secretRef, `${path}.secretRef`, false));
  if (initiatorName === undefined) return errors;
  errors.push(...iscsiNameErrors(initiatorName, `${path}.initiatorname`, isPersistent));
  if (`${volumeName}:${targetPortal}`.length <= 64) return errors;
  const detail =
    'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
  const place = isPersistent ? `${path}.targetportal` : path.replace(/iscsi$/, 'name');
  return [...errors, invalid(place, isPersistent ? targetPortal : volumeName, detail)];
};

const validateFibreChannel: SourceRule = ({ targetWWNs = [], wwids = [], lun }, path) => {
  const errors: FieldError[] = [];
  if (targetWWNs.length + wwids.length === 0)
    errors.push(required(`${path}.targetWWNs`, 'must specify either targetWWNs or wwids, but not both'));
  if (targetWWNs.length === 0) return errors;
  if (wwids.length > 0) {
    const detail = 'targetWWNs and wwids can not be specified simultaneously';
    errors.push(invalid(`${path}.targetWWNs`, targetWWNs, detail));
  }
  if (lun === undefined) return [...errors, required(`${path}.lun`, 'lun is required if targetWWNs is specified')];
  return [...errors, ...inRange(lun, `${path}.lun`)];
};

const registry = 'must be a host:port pair or multiple pairs separated by commas';
const hostAndPort = /^(\[[^[\]]*\]|[^:[\]]*):[^:[\]]*$/;

const validateQuobyte: SourceRule = (source, path) => {
  const { tenant = '', volume = '' } = source;
  const hosts = source.registry ?? '';
  const errors = volume === '' ? [required(`${path}.volume`)] : [];
  if (hosts === '') return [required(`${path}.registry`, registry), ...errors];
  if (tenant.length >= 65) {
    return [required(`${path}.tenant`, 'must be a UUID and may not exceed a length of 64 characters'), ...errors];
  }
  const isWrong = hosts.split(',').some((host: string) => !hostAndPort.test(host));
  return isWrong ? [invalid(`${path}.registry`, hosts, registry), ...errors] : errors;
};

const validateGlusterfs: SourceRule = (source, path, ...rest) => {
  const errors = needs('endpoints', 'path')(source, path, ...rest);
  const { endpointsNamespace } = source;
  if (endpointsNamespace === undefined) return errors;
  const detail = 'if the endpointnamespace is set, it must be a valid namespace name';
  if (endpointsNamespace === '') return [...errors, invalid(`${path}.endpointsNamespace`, endpointsNamespace, detail)];
  return [...errors, ...nameErrors(dns1123Label, endpointsNamespace, `${path}.endpointsNamespace`)];
};

const validateFlocker: SourceRule = ({ datasetName = '', datasetUUID = '' }, path) => {
  const errors: FieldError[] = [];
  if (datasetName === '' && datasetUUID === '')
    errors.push(required(path, 'one of datasetName and datasetUUID is required'));
  if (datasetName !== '' && datasetUUID !== '')
    errors.push(invalid(path, 'resource', 'datasetName and datasetUUID can not be specified simultaneously'));
  if (datasetName.includes('/')) errors.push(invalid(`${path}.datasetName`, datasetName, "must not contain '/'"));
  return errors;
};

const validateFlex: SourceRule = (source, path, ...rest) => {
  const errors = needs('driver')(source, path, ...rest);
  const detail = 'kubernetes.io and k8s.io namespaces are reserved';
  for (const option of Object.keys(source.options ?? {})) {
    const [owner = ''] = option.split('/');
    if (/\.(kubernetes|k8s)\.io$/i.test(`.${owner}`))
      errors.push(invalid(`${path}.options[${option}]`, option, detail));
  }
  return errors;
};

const cachingModes = ['None', 'ReadOnly', 'ReadWrite'];
const diskKinds = ['Dedicated', 'Managed', 'Shared'];
const managedDisk = '/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}';
const blobDisk = 'https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd';

const validateAzureDisk: SourceRule = (source, path, ...rest) => {
  const { cachingMode, kind, diskURI = '' } = source;
  const errors = needs('diskName', 'diskURI')(source, path, ...rest);
  if (cachingMode !== undefined && !cachingModes.includes(cachingMode))
    errors.push(notSupported(`${path}.cachingMode`, cachingMode, cachingModes));
  if (kind === undefined) return errors;
  if (!diskKinds.includes(kind)) errors.push(notSupported(`${path}.kind`, kind, diskKinds));
  const [start, form] = kind === 'Managed' ? ['/subscriptions/', managedDisk] : ['https://', blobDisk];
  return diskURI.startsWith(start) ? errors : [...errors, notSupported(`${path}.diskURI`, diskURI, [form])];
};

const validateStorageOs: SourceRule = ({ volumeName, volumeNamespace, secretRef }, path, isPersistent) => [
  ...(volumeName ? nameErrors(dns1123Label, volumeName, `${path}.volumeName`) : [required(`${path}.volumeName`)]),
  ...(volumeNamespace ? nameErrors(dns1123Label, volumeNamespace, `${path}.volumeNamespace`) : []),
  ...secretErrors(secretRef, `${path}.secretRef`, isPersistent),
];

const secretsOfCsi = [
  'controllerPublishSecretRef',
  'controllerExpandSecretRef',
  'nodePublishSecretRef',
  'nodeExpandSecretRef',
];

const validateCsi: SourceRule = (source, path, isPersistent) => {
  const errors = validateDriverName(source.driver ?? '', `${path}.driver`);
  if (isPersistent) {
    if (!source.volumeHandle) errors.push(required(`${path}.volumeHandle`));
    return [...errors, ...secretsOfCsi.flatMap((field) => secretNameErrors(source[field], `${path}.${field}`))];
  }
  const secret = source.nodePublishSecretRef;
  if (secret === undefined) return errors;
  if (!secret.name) return [...errors, required(`${path}.nodePublishSecretRef.name`)];
  // Kubernetes writes this path without the name of the reference.
  return [...errors, ...nameErrors(dns1123Subdomain, secret.name, `${path}.name`)];
};

/** The rules by field, in the order in which Kubernetes checks PersistentVolumes. */
export const sourceRules: Readonly<Record<string, SourceRule>> = {
  gcePersistentDisk: (source, path, ...rest) => {
    // Kubernetes shortens this path.
    const here = path.replace(/gcePersistentDisk$/, 'persistentDisk');
    const partition = inRange(source.partition, `${here}.partition`, rangeMessage(1, 255));
    return [...needs('pdName')(source, here, ...rest), ...partition];
  },
  awsElasticBlockStore: (source, path, ...rest) => [
    ...needs('volumeID')(source, path, ...rest),
    ...inRange(source.partition, `${path}.partition`, rangeMessage(1, 255)),
  ],
  glusterfs: validateGlusterfs,
  flocker: validateFlocker,
  rbd: needs('monitors', 'image'),
  quobyte: validateQuobyte,
  cephfs: needs('monitors'),
  iscsi: validateIscsi,
  cinder: (source, path, isPersistent, name) => [
    ...needs('volumeID')(source, path, isPersistent, name),
    ...secretErrors(source.secretRef, `${path}.secretRef`, isPersistent),
  ],
  fc: validateFibreChannel,
  flexVolume: validateFlex,
  azureFile: (source, path, ...rest) => [
    ...needs('secretName', 'shareName')(source, path, ...rest),
    ...(source.secretNamespace === '' ? [required(`${path}.secretNamespace`)] : []),
  ],
  vsphereVolume: needs('volumePath'),
  photonPersistentDisk: needs('pdID'),
  portworxVolume: needs('volumeID'),
  azureDisk: validateAzureDisk,
  scaleIO: needs('gateway', 'system', 'volumeName'),
  storageos: validateStorageOs,
  csi: validateCsi,
};
