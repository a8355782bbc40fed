/** ResourceClaimTemplates. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import type { ObjectMeta, StoredObject } from '../../../objects.ts';
import { dns1123Subdomain } from '../../names.ts';
import { nameAndAgeTable } from '../../tables/column.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { validateMeta, validateTemplateMeta } from '../../validation/metadata.ts';
import { defineKind } from '../define-kind.ts';
import { mapField } from '../fill-fields.ts';
import { defaultClaim, validateClaim } from './resource-claim.ts';

type ResourceClaimTemplate = StoredObject<resourcev1.ResourceClaimTemplate>;

/** ResourceClaimTemplates, from which each pod gets claims of its own. */
export const resourceClaimTemplateKind = defineKind<ResourceClaimTemplate>('resourceclaimtemplates.resource.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (template) => mapField(template, 'spec', (spec) => mapField(spec, 'spec', defaultClaim)),
  validate: ({ spec }) => {
    const template = (spec ?? {}) as Partial<resourcev1.ResourceClaimTemplateSpec>;
    return [
      ...validateTemplateMeta(template.metadata as Partial<ObjectMeta> | undefined, 'spec.metadata'),
      ...validateClaim(template.spec ?? {}, 'spec.spec'),
    ];
  },
  validateUpdate: ({ metadata, spec }, old) => [
    ...validateMeta(metadata, true, dns1123Subdomain),
    ...validateImmutableField(templateParts(spec), templateParts(old.spec), 'spec', spec),
  ],
  table: nameAndAgeTable,
  readiness: 'exists',
});

/** Returns what may not change in a template. A missing part equals an empty one. */
function templateParts(spec: Partial<resourcev1.ResourceClaimTemplateSpec> | undefined): object[] {
  const meta = Object.entries(spec?.metadata ?? {}).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return [Object.fromEntries(meta), spec?.spec?.devices ?? {}];
}
