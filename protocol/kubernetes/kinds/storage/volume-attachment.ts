/** VolumeAttachments. */

import type * as storage from '../../../api-types/storage-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, forbidden, invalid, required, tooLong } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, booleanColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { fieldsOf, textOf } from '../../tables/fields.ts';
import { byteLength, nameErrors, validateDriverName, validateImmutableField } from '../../validation/fields.ts';
import { validateInlineVolume } from '../core/persistent-volume.ts';
import { defaultSource } from '../core/pod/volume-defaults.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent, mapField } from '../fill-fields.ts';
import { maxParameterBytes } from './storage-class.ts';

type VolumeAttachment = StoredObject<storage.VolumeAttachment>;

const maxErrorLength = 1024;

/** VolumeAttachments, each of which attaches a volume to a node. */
export const volumeAttachmentKind = defineKind<VolumeAttachment>('volumeattachments.storage.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (one) =>
    mapField(one, 'spec', (spec) =>
      mapField(spec, 'source', (source) => mapField(source, 'inlineVolumeSpec', defaultSource)),
    ),
  initialStatus: () => ({ attached: false }),
  statusDefaults: (status) => fillAbsent(status, { attached: false }),
  keepsMetadataOnStatusUpdate: true,
  validate: validateAttachment,
  validateUpdate: (one, old) => validateImmutableField(one.spec, old.spec, 'spec'),
  validateStatus: validateAttachmentStatus,
  allowsUnconditionalUpdate: false,
  table: kindTable([
    nameColumn,
    textColumn('Attacher', 'The driver that attaches the volume.', ({ spec }) => textOf(spec.attacher), 'name'),
    textColumn('PV', 'The volume.', ({ spec }) => textOf(fieldsOf(spec.source).persistentVolumeName)),
    textColumn('Node', 'The node it is attached to.', ({ spec }) => textOf(spec.nodeName)),
    booleanColumn('Attached', 'Whether it is attached.', ({ status }) => status.attached === true),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateAttachment({ spec }: VolumeAttachment): FieldError[] {
  const { attacher = '', nodeName = '', source = {} } = (spec ?? {}) as Partial<storage.VolumeAttachmentSpec>;
  const { persistentVolumeName, inlineVolumeSpec } = source;
  const errors = validateDriverName(attacher, 'spec.attacher');
  const one = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  if (persistentVolumeName === undefined && inlineVolumeSpec === undefined) errors.push(required('spec.source', one));
  else if (persistentVolumeName !== undefined && inlineVolumeSpec !== undefined)
    errors.push(forbidden('spec.source', one));
  else if (persistentVolumeName === '') {
    errors.push(required('spec.source.persistentVolumeName', 'must specify non empty persistentVolumeName'));
  } else if (inlineVolumeSpec !== undefined)
    errors.push(...validateInlineVolume(inlineVolumeSpec, 'spec.source.inlineVolumeSpec'));
  if (persistentVolumeName !== undefined)
    errors.push(...nameErrors(dns1123Subdomain, persistentVolumeName, 'spec.source.persistentVolumeName'));
  return [...errors, ...nameErrors(dns1123Subdomain, nodeName, 'spec.nodeName')];
}

function validateAttachmentStatus({ status }: VolumeAttachment): FieldError[] {
  const entries = Object.entries(status?.attachmentMetadata ?? {});
  const bytes = entries.reduce((sum, [key, value]) => sum + byteLength(key) + byteLength(value), 0);
  const errors = bytes > maxParameterBytes ? [tooLong('status.attachmentMetadata', maxParameterBytes)] : [];
  for (const field of ['attachError', 'detachError'] as const) {
    const { message = '', errorCode = 0 } = (status?.[field] ?? {}) as storage.VolumeError & { errorCode?: number };
    if (byteLength(message) > maxErrorLength) errors.push(tooLong(`status.${field}.message`, maxParameterBytes));
    if (errorCode < 0)
      errors.push(invalid(`status.${field}.errorCode`, errorCode, 'must be between 0 and 2147483647, inclusive'));
  }
  return errors;
}
