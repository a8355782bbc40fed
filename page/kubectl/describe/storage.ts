/** Volumes and classes of storage, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import type * as storage from '../../../protocol/api-types/storage-v1.ts';
import { formatLabels } from '../../../protocol/kubernetes/tables/labels.ts';
import { quantityOf } from '../../../protocol/kubernetes/tables/quantities.ts';
import type { PersistentVolume, StorageClass, StoredObject } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { flagText, indentOf, line, lineIf, lineOrNone, linesOf, markLines, timeText } from './lines.ts';
import { accessModesText, phaseLine, storageClassOf } from './volume-claims.ts';
import { persistentSourceLines } from './volumes.ts';

/** Describes a PersistentVolume. */
export function describeVolume({ metadata, spec = {}, status }: PersistentVolume, cluster: ClusterReader): string {
  const { claimRef, nodeAffinity } = spec;
  return [
    line('Name', metadata.name),
    markLines(metadata),
    line('Finalizers', metadata.finalizers ?? []),
    line('StorageClass', storageClassOf(metadata, spec)),
    phaseLine(metadata, status?.phase, cluster.now()),
    line('Claim', claimRef && `${claimRef.namespace}/${claimRef.name}`),
    line('Reclaim Policy', spec.persistentVolumeReclaimPolicy),
    line('Access Modes', accessModesText(spec.accessModes)),
    lineIf('VolumeMode', spec.volumeMode),
    line('Capacity', quantityOf(spec.capacity, 'storage')),
    affinityLines(nodeAffinity?.required?.nodeSelectorTerms),
    line('Message', status?.message),
    'Source:\n',
    persistentSourceLines(spec),
  ].join('');
}

function affinityLines(terms: readonly core.NodeSelectorTerm[] | undefined): string {
  if (terms === undefined) return lineOrNone('Node Affinity', '');
  if (terms.length === 0) return line('Node Affinity', '') + lineOrNone('Required Terms', '', 1);
  const texts = terms.map(({ matchExpressions = [] }, i) => {
    const rules = matchExpressions.map(({ key, operator, values = [] }) =>
      termText(key, operator.toLowerCase(), values),
    );
    return linesOf(`Term ${i}`, rules, 2);
  });
  return [line('Node Affinity', ''), line('Required Terms', '', 1), ...texts].join('');
}

function termText(key: string, operator: string, values: readonly string[]): string {
  return `${key} ${operator}${values.length === 0 ? '' : ` [${values.join(', ')}]`}`;
}

/** Describes a StorageClass. */
export function describeStorageClass(storageClass: StorageClass): string {
  const { metadata, provisioner, parameters, allowVolumeExpansion, mountOptions = [], reclaimPolicy } = storageClass;
  const { volumeBindingMode, allowedTopologies } = storageClass;
  const defaultKeys = [
    'storageclass.kubernetes.io/is-default-class',
    'storageclass.beta.kubernetes.io/is-default-class',
  ];
  const isDefault = defaultKeys.some((key) => metadata.annotations?.[key] === 'true');
  const options = mountOptions.map((option) => `${indentOf(1)}${option}\n`);
  return [
    line('Name', metadata.name),
    line('IsDefaultClass', isDefault ? 'Yes' : 'No'),
    line('Annotations', formatLabels(metadata.annotations)),
    line('Provisioner', provisioner),
    line('Parameters', formatLabels(parameters)),
    line('AllowVolumeExpansion', flagText(allowVolumeExpansion)),
    options.length === 0 ? lineOrNone('MountOptions', '') : `MountOptions:\n${options.join('')}`,
    lineIf('ReclaimPolicy', reclaimPolicy),
    lineIf('VolumeBindingMode', volumeBindingMode),
    topologyLines(allowedTopologies),
  ].join('');
}

function topologyLines(terms: readonly core.TopologySelectorTerm[] | undefined): string {
  if (terms === undefined) return '';
  if (terms.length === 0) return lineOrNone('AllowedTopologies', '');
  const texts = terms.map(({ matchLabelExpressions = [] }, i) => {
    const rules = matchLabelExpressions.map(({ key, values }) => termText(key, 'in', values));
    return linesOf(`Term ${i}`, rules, 1);
  });
  return [line('AllowedTopologies', ''), ...texts].join('');
}

/** A VolumeAttributesClass, which is newer than the types. */
export type VolumeAttributesClass = StoredObject<{ driverName: string; parameters?: Record<string, string> }>;

/** Describes a VolumeAttributesClass. */
export function describeAttributesClass({ metadata, driverName, parameters }: VolumeAttributesClass): string {
  return [
    line('Name', metadata.name),
    line('Annotations', formatLabels(metadata.annotations)),
    line('DriverName', driverName),
    line('Parameters', formatLabels(parameters)),
  ].join('');
}

export type CsiNode = StoredObject<storage.CSINode>;

/** Describes the CSI drivers of a node. */
export function describeCsiNode({ metadata, spec }: CsiNode): string {
  const { drivers } = spec;
  const texts = (drivers ?? []).map(({ name, nodeID, allocatable, topologyKeys }) => [
    `${indentOf(2)}${name}:\n`,
    line('Node ID', nodeID, 3),
    allocatable?.count === undefined ? '' : `${indentOf(3)}Allocatables:\n${line('Count', allocatable.count, 4)}`,
    topologyKeys ? line('Topology Keys', topologyKeys, 3) : '',
  ]);
  return [
    line('Name', metadata.name),
    markLines(metadata),
    line('CreationTimestamp', timeText(metadata.creationTimestamp)),
    'Spec:\n',
    drivers ? `${indentOf(1)}Drivers:\n${texts.flat().join('')}` : '',
  ].join('');
}
