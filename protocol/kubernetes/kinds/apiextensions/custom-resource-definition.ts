/** The strategy of CustomResourceDefinitions. */

import { copyWith } from '../../../copy-object.ts';
import { type CustomResourceDefinition, crdResource } from '../../custom-resources/definition.ts';
import { kwokWarnings } from '../../kwok.ts';
import { dns1123Subdomain } from '../../names.ts';
import { defaultTable } from '../../tables/column.ts';
import { defaultWebhookClient } from '../../validation/webhook-client.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import { formatWarnings } from './format-warnings.ts';
import { validateDefinition, validateDefinitionUpdate, validateStatus } from './validation.ts';

/** Defaults, prepares and validates CustomResourceDefinitions. */
export const customResourceDefinitionKind = defineKind<CustomResourceDefinition>(crdResource, {
  nameRule: dns1123Subdomain,
  defaults: applyDefaults,
  generationFields: ({ spec }) => spec,
  prepareCreate: withStoredVersion,
  prepareUpdate: withStoredVersion,
  prepareStatusUpdate: withAnyStoredVersion,
  validateCreate: validateDefinition,
  validateUpdate: validateDefinitionUpdate,
  validateStatus,
  allowsUnconditionalUpdate: false,
  warnings: (crd, old) => [
    ...(old === undefined ? kwokWarnings(crd.spec.group, crd.spec.names.kind) : []),
    ...formatWarnings(crd, old),
  ],
  table: defaultTable,
  readiness: 'exists',
});

function applyDefaults(crd: CustomResourceDefinition): CustomResourceDefinition {
  return withAnyStoredVersion(withDefaultSpec(crd));
}

/** Adds the storage version if there are no stored versions. */
function withAnyStoredVersion(crd: CustomResourceDefinition): CustomResourceDefinition {
  return (crd.status?.storedVersions ?? []).length === 0 ? withStoredVersion(crd) : crd;
}

function withDefaultSpec(crd: CustomResourceDefinition): CustomResourceDefinition {
  const withSpec = fillMissing(crd, { spec: emptySpec });
  return mapField(withSpec, 'spec', (original) => {
    const spec = fillMissing(original, { names: emptySpec.names, versions: emptySpec.versions });
    const named = mapField(spec, 'names', (names) => {
      const { kind = '' } = names;
      return fillMissing(names, { singular: kind.toLowerCase(), ...(kind !== '' && { listKind: `${kind}List` }) });
    });
    return mapField(fillMissing(named, { conversion: { strategy: 'None' } }), 'conversion', (conversion) =>
      mapField(conversion, 'webhook', (webhook) => mapField(webhook, 'clientConfig', defaultWebhookClient)),
    );
  });
}

/** Stands in for missing fields, which validation refuses later. */
const emptySpec = { names: {}, versions: [] } as unknown as CustomResourceDefinition['spec'];

/** Adds the storage version to the stored versions. The older ones stay, since objects of them may still exist. */
function withStoredVersion(crd: CustomResourceDefinition): CustomResourceDefinition {
  const version = crd.spec.versions.find(({ storage }) => storage);
  const name = version?.name ?? '';
  const stored = crd.status?.storedVersions ?? [];
  if (version === undefined || stored.includes(name)) return crd;
  return copyWith(crd, { status: copyWith(crd.status ?? {}, { storedVersions: [...stored, name] }) });
}
