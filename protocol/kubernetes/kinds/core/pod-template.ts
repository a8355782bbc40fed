/** PodTemplates. */

import type * as core from '../../../api-types/core-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { dns1123Subdomain } from '../../names.ts';
import { kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { fieldsOf } from '../../tables/fields.ts';
import { formatLabels } from '../../tables/labels.ts';
import { containerImages, containerNames } from '../../workloads/columns.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import { defaultTemplate } from './pod/pod-defaults.ts';
import { validateTemplate } from './pod/pod-spec-validation.ts';
import { warnOfTemplate } from './pod/pod-warnings.ts';

type PodTemplate = StoredObject<core.PodTemplate>;

/** PodTemplates, which are stored on their own. */
export const podTemplateKind = defineKind<PodTemplate>('podtemplates', {
  nameRule: dns1123Subdomain,
  defaults: (podTemplate) => mapField(fillMissing(podTemplate, { template: {} }), 'template', defaultTemplate),
  generationFields: ({ template }) => template,
  validate: ({ template = {} }) => validateTemplate(template, 'template'),
  warnings: warnOfTemplate('template', ({ template }) => template),
  table: kindTable([
    nameColumn,
    textColumn('Containers', 'The names of the containers.', ({ object }) => containerNames(object.template)),
    textColumn('Images', 'The images of the containers.', ({ object }) => containerImages(object.template)),
    textColumn('Pod Labels', 'The labels a pod of it gets.', ({ object }) =>
      formatLabels(fieldsOf(fieldsOf(object.template).metadata).labels),
    ),
  ]),
  readiness: 'exists',
});
