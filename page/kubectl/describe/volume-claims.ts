/** PersistentVolumeClaims, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import { oldClass } from '../../../protocol/kubernetes/kinds/core/persistent-volume.ts';
import { ageSince } from '../../../protocol/kubernetes/tables/age.ts';
import { quantityOf } from '../../../protocol/kubernetes/tables/quantities.ts';
import type { ObjectMeta, PersistentVolumeClaim, Pod } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import {
  annotationLines,
  goText,
  labelLines,
  line,
  lineIf,
  lineOrNone,
  linesOf,
  tableLines,
  timeText,
} from './lines.ts';

/** Returns the storage class of a claim or a volume. An annotation from before the field takes precedence. */
export function storageClassOf(
  metadata: { annotations?: Record<string, string> } | undefined,
  spec: { storageClassName?: string } | undefined,
): string {
  return metadata?.annotations?.[oldClass] ?? spec?.storageClassName ?? '';
}

/** The short names of access modes, in the order in which they are shown. */
const accessModes = { ReadWriteOnce: 'RWO', ReadOnlyMany: 'ROX', ReadWriteMany: 'RWX', ReadWriteOncePod: 'RWOP' };

/** Formats access modes: `RWO,ROX`. */
export function accessModesText(modes: readonly string[] = []): string {
  const known = Object.entries(accessModes).filter(([mode]) => modes.includes(mode));
  return known.map(([, short]) => short).join(',');
}

/** Describes a PersistentVolumeClaim, with the pods that use it. */
export async function describeClaim(claim: PersistentVolumeClaim, cluster: ClusterReader): Promise<string> {
  const { name, namespace, uid, ownerReferences = [] } = claim.metadata;
  const pods = await cluster.list<Pod>(`/api/v1/namespaces/${namespace}/pods`);
  const owners = ownerReferences.filter(({ kind }) => kind === 'Pod').map((owner) => owner.uid);
  const isUser = ({ metadata, spec }: Pod) =>
    owners.includes(metadata.uid ?? uid ?? '') ||
    spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name);
  const users = pods.filter(isUser).map(({ metadata }) => metadata.name);
  return wholeClaimLines(claim, cluster.now()) + linesOf('Used By', users.sort()) + conditionLines(claim.status);
}

function wholeClaimLines(claim: PersistentVolumeClaim, nowMs: number): string {
  const { metadata, status } = claim;
  const head = line('Name', metadata.name) + line('Namespace', metadata.namespace);
  return head + claimLines(claim, phaseLine(metadata, status?.phase, nowMs));
}

/** Writes the phase of a claim or volume, or since when it is being deleted. */
export function phaseLine({ deletionTimestamp }: ObjectMeta, phase: string | undefined, nowMs: number): string {
  const isDeleted = deletionTimestamp !== undefined;
  return line('Status', isDeleted ? `Terminating (lasts ${ageSince(deletionTimestamp, nowMs)})` : phase);
}

/** Describes what a claim asks for. Templates have no status, and no finalizers. */
export function claimLines(
  { metadata, spec = {}, status }: Pick<PersistentVolumeClaim, 'spec' | 'status'> & { metadata?: Partial<ObjectMeta> },
  statusLine = '',
): string {
  const { volumeName, volumeMode, dataSource } = spec;
  return [
    line('StorageClass', storageClassOf(metadata, spec)),
    statusLine,
    line('Volume', volumeName),
    labelLines('Labels', metadata?.labels),
    annotationLines('Annotations', metadata?.annotations),
    statusLine === '' ? '' : line('Finalizers', metadata?.finalizers ?? []),
    line('Capacity', volumeName ? quantityOf(status?.capacity, 'storage') : ''),
    line('Access Modes', volumeName ? accessModesText(status?.accessModes) : ''),
    lineIf('VolumeMode', volumeMode),
    dataSource === undefined ? '' : sourceLines(dataSource),
  ].join('');
}

function sourceLines({ apiGroup, kind, name }: core.TypedLocalObjectReference): string {
  return `DataSource:\n${lineIf('APIGroup', apiGroup, 1)}${line('Kind', kind, 1)}${line('Name', name, 1)}`;
}

/** Describes the claims that a StatefulSet makes for each of its pods. */
export function claimTemplateLines(templates: readonly core.PersistentVolumeClaim[] = []): string {
  if (templates.length === 0) return lineOrNone('Volume Claims', '');
  const texts = templates.map(({ metadata, spec }) => [
    line('Name', metadata?.name, 1),
    line('StorageClass', storageClassOf(metadata, spec), 1),
    labelLines('Labels', metadata?.labels, 1),
    labelLines('Annotations', metadata?.annotations, 1),
    line('Capacity', spec?.resources?.requests?.storage ?? '<default>', 1),
    line('Access Modes', spec?.accessModes ?? [], 1),
  ]);
  return `Volume Claims:\n${texts.flat().join('')}`;
}

function conditionLines({ conditions = [] }: core.PersistentVolumeClaimStatus = {}): string {
  if (conditions.length === 0) return '';
  const titles = ['Type', 'Status', 'LastProbeTime', 'LastTransitionTime', 'Reason', 'Message'];
  const rows = conditions.map(({ type, status, lastProbeTime, lastTransitionTime, reason, message }) => [
    `${type} `,
    `${status} `,
    `${timeText(lastProbeTime as string | undefined)} `,
    `${timeText(lastTransitionTime as string | undefined)} `,
    `${goText(reason)} `,
    message,
  ]);
  return `Conditions:\n${tableLines(titles, rows)}`;
}
