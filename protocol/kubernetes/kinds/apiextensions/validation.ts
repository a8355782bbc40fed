/** The validation of CustomResourceDefinitions (apiextensions' `ValidateCustomResourceDefinition`). */

import { hasCondition } from '../../conditions.ts';
import type {
  CustomResourceDefinition,
  DefinitionNames,
  DefinitionVersion,
  PrinterColumn,
} from '../../custom-resources/definition.ts';
import { hasAnywhere } from '../../custom-resources/structural-schema.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1035Label, dns1123Subdomain } from '../../names.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { validateReviewVersions, validateWebhookClient } from '../../validation/webhook-client.ts';
import { approvalErrors } from './approval.ts';
import { sharedValue, shownVersions } from './paths.ts';
import { schemaErrors } from './schema-rules.ts';
import { selectableErrors } from './selectable-rules.ts';

type Spec = CustomResourceDefinition['spec'];

/** Validates a new definition, except for its metadata. */
export function validateDefinition(crd: CustomResourceDefinition): FieldError[] {
  return [...nameErrors(crd), ...commonErrors(crd), ...approvalErrors(crd), ...preserveErrors(crd)];
}

/** Validates a changed definition, except for its metadata. */
export function validateDefinitionUpdate(crd: CustomResourceDefinition, old: CustomResourceDefinition): FieldError[] {
  return [...commonErrors(crd, old), ...approvalErrors(crd, old), ...preserveErrors(crd, old)];
}

/** Validates the new status of a definition. */
export function validateStatus({ status }: CustomResourceDefinition): FieldError[] {
  return namesErrors(status?.acceptedNames ?? {}, 'status.acceptedNames');
}

function nameErrors({ metadata, spec }: CustomResourceDefinition): FieldError[] {
  const name = `${spec.names.plural ?? ''}.${spec.group ?? ''}`;
  if (!metadata.name || metadata.name === name) return [];
  return [invalid('metadata.name', metadata.name, 'must be spec.names.plural+"."+spec.group')];
}

function commonErrors(crd: CustomResourceDefinition, old?: CustomResourceDefinition): FieldError[] {
  const { spec } = crd;
  // Kubernetes finds the subresources of a version by its name, which may be there twice.
  const firstOfName = (version: DefinitionVersion) =>
    spec.versions.find(({ name = '' }) => name === (version.name ?? '')) ?? version;
  return [
    ...groupErrors(spec.group ?? ''),
    ...scopeErrors(spec.scope ?? ''),
    ...versionErrors(crd),
    ...requiredNameErrors(spec.names),
    ...namesErrors(spec.names, 'spec.names'),
    ...sharedValue(spec.versions, 'schema').flatMap(({ path, value, versions }) =>
      schemaErrors(value, versions.map(firstOfName), path),
    ),
    ...sharedValue(spec.versions, 'subresources').flatMap(({ path, value }) => subresourceErrors(value, path)),
    ...sharedValue(spec.versions, 'additionalPrinterColumns').flatMap(({ path, value }) =>
      value.flatMap((column, i) => columnErrors(column, `${path}[${i}]`)),
    ),
    ...sharedValue(spec.versions, 'selectableFields').flatMap(({ path, value }) =>
      selectableErrors(value, spec.versions, path),
    ),
    ...conversionErrors(spec),
    ...(old === undefined ? [] : immutableFieldErrors(crd, old)),
    ...validateStatus(crd),
    ...storedErrors(crd),
  ];
}

function groupErrors(group: string): FieldError[] {
  if (group === '') return [required('spec.group')];
  const wrong = dns1123Subdomain(group);
  if (wrong.length > 0) return [invalid('spec.group', group, wrong.join(','))];
  return group.includes('.') ? [] : [invalid('spec.group', group, 'should be a domain with at least one dot')];
}

const scopes = ['Cluster', 'Namespaced'];

function scopeErrors(scope: string): FieldError[] {
  if (scope === '') return [required('spec.scope')];
  return scopes.includes(scope) ? [] : [notSupported('spec.scope', scope, scopes)];
}

const hasDefault = hasAnywhere((schema) => schema.default !== undefined);

function versionErrors(crd: CustomResourceDefinition): FieldError[] {
  const versions = crd.spec.versions;
  const errors = versions.flatMap((version, i) =>
    version.schema?.openAPIV3Schema === undefined ? [required(`spec.versions[${i}].schema.openAPIV3Schema`)] : [],
  );
  if (
    crd.spec.preserveUnknownFields === true &&
    versions.some(({ schema }) => hasDefault(schema?.openAPIV3Schema ?? {}))
  )
    errors.push(invalid('spec.preserveUnknownFields', true, 'must be false in order to use defaults in the schema'));
  versions.forEach((version, i) => {
    errors.push(...oneVersionErrors(version, `spec.versions[${i}]`));
  });
  const [first = ''] = versions.map(({ name }) => name);
  const wrong = first === '' ? [] : dns1035Label(first);
  if (wrong.length > 0) errors.push(invalid('spec.version', first, wrong.join(',')));
  const path = 'spec.versions';
  if (new Set(versions.map(({ name = '' }) => name)).size < versions.length) {
    errors.push(invalid(path, shownVersions(crd), 'must contain unique version names'));
  }
  if (versions.filter(({ storage }) => storage).length !== 1) {
    errors.push(invalid(path, shownVersions(crd), 'must have exactly one version marked as storage version'));
  }
  return errors;
}

function oneVersionErrors(
  { name = '', deprecated, deprecationWarning }: DefinitionVersion,
  path: string,
): FieldError[] {
  const wrong = dns1035Label(name);
  const errors = wrong.length === 0 ? [] : [invalid(`${path}.name`, name, wrong.join(','))];
  for (const problem of warningProblems(deprecated === true, deprecationWarning)) {
    errors.push(invalid(`${path}.deprecationWarning`, deprecationWarning, problem));
  }
  return errors;
}

function warningProblems(deprecated: boolean, warning: string | undefined): string[] {
  if (warning === undefined) return [];
  if (!deprecated) return ['can only be set for deprecated versions'];
  const problems: string[] = [];
  if (warning.length > 256) problems.push('must be <= 256 characters long');
  if (warning === '') problems.push('must not be an empty string');
  const index = warning.search(/[\p{C}\p{Zl}\p{Zp}]/u);
  if (index >= 0) {
    problems.push(`must only contain printable UTF-8 characters; non-printable character found at index ${index}`);
  }
  return problems;
}

function requiredNameErrors(names: Partial<Spec['names']>): FieldError[] {
  const needed = ['plural', 'singular', 'kind', 'listKind'] as const;
  return needed.filter((name) => !names[name]).map((name) => required(`spec.names.${name}`));
}

const strategies = ['None', 'Webhook'];

function conversionErrors({ conversion, preserveUnknownFields }: Spec): FieldError[] {
  const path = 'spec.conversion';
  if (conversion === undefined) return [];
  const { strategy, webhook } = conversion;
  const needsNone = preserveUnknownFields === true && strategy !== 'None';
  const detail = 'must be None if spec.preserveUnknownFields is true';
  const errors = needsNone ? [invalid(`${path}.strategy`, strategy ?? '', detail)] : [];
  const { clientConfig, conversionReviewVersions = [] } = webhook ?? {};
  const client = `${path}.webhookClientConfig`;
  const versions = `${path}.conversionReviewVersions`;
  if (strategy === 'Webhook') {
    return [
      ...errors,
      ...(clientConfig === undefined
        ? [required(client, 'required when strategy is set to Webhook')]
        : validateWebhookClient(clientConfig, client)),
      ...validateReviewVersions(conversionReviewVersions, versions, ''),
    ];
  }
  const needless = 'should not be set when strategy is not set to Webhook';
  return [
    ...errors,
    ...(strategy ? [] : [required(`${path}.strategy`)]),
    ...(strategy && strategy !== 'None' ? [notSupported(`${path}.strategy`, strategy, strategies)] : []),
    ...(clientConfig === undefined ? [] : [forbidden(client, needless)]),
    ...(conversionReviewVersions.length === 0 ? [] : [forbidden(versions, needless)]),
  ];
}

/** Validates that the fields on which the stored objects depend have not changed. */
function immutableFieldErrors(crd: CustomResourceDefinition, old: CustomResourceDefinition): FieldError[] {
  const now = crd.spec;
  const before = old.spec;
  const served = !hasCondition(old, 'Established')
    ? []
    : [
        ...validateImmutableField(now.scope ?? '', before.scope ?? '', 'spec.scope'),
        ...validateImmutableField(now.names.kind ?? '', before.names.kind ?? '', 'spec.names.kind'),
      ];
  return [
    ...served,
    ...validateImmutableField(now.group ?? '', before.group ?? '', 'spec.group'),
    ...validateImmutableField(now.names.plural ?? '', before.names.plural ?? '', 'spec.names.plural'),
  ];
}

function storedErrors({ spec, status }: CustomResourceDefinition): FieldError[] {
  const path = 'status.storedVersions';
  const stored = status?.storedVersions ?? [];
  if (stored.length === 0) return [invalid(path, stored, 'must have at least one stored version')];
  const versions = spec.versions;
  // Of two versions with the same name, Kubernetes finds only the first among the stored ones.
  const isFirst = (name: string, i: number) => versions.findIndex((one) => (one.name ?? '') === name) === i;
  const missing = versions.filter(
    ({ name = '', storage }, i) => storage && !(stored.includes(name) && isFirst(name, i)),
  );
  const unknown = stored.filter((version) => !versions.some(({ name = '' }) => name === version));
  return [
    ...missing.map(({ name = '' }) => invalid(path, stored, `must have the storage version ${name}`)),
    ...unknown.map((version) => invalid(`${path}[${stored.indexOf(version)}]`, version, lostVersion(version))),
  ];
}

function lostVersion(name: string): string {
  const until = `a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
  return `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until ${until}`;
}

function preserveErrors(crd: CustomResourceDefinition, old?: CustomResourceDefinition): FieldError[] {
  if (crd.spec.preserveUnknownFields !== true || old?.spec.preserveUnknownFields === true) return [];
  const instead =
    'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
  return [invalid('spec.preserveUnknownFields', true, instead)];
}

/** Validates the names that are set. */
function namesErrors(names: Partial<DefinitionNames>, path: string): FieldError[] {
  const { plural, singular, kind, listKind, shortNames = [], categories = [] } = names;
  return [
    ...wordErrors(plural, `${path}.plural`),
    ...wordErrors(singular, `${path}.singular`),
    ...kindErrors(kind, `${path}.kind`),
    ...kindErrors(listKind, `${path}.listKind`),
    ...shortNames.flatMap((name, i) => labelErrors(name, `${path}.shortNames[${i}]`)),
    ...(kind && kind === listKind
      ? [invalid(`${path}.listKind`, listKind, 'kind and listKind may not be the same')]
      : []),
    ...categories.flatMap((name, i) => labelErrors(name, `${path}.categories[${i}]`)),
  ];
}

function wordErrors(word: string | undefined, path: string): FieldError[] {
  return word ? labelErrors(word, path) : [];
}

function labelErrors(word: string, path: string): FieldError[] {
  const wrong = dns1035Label(word);
  return wrong.length === 0 ? [] : [invalid(path, word, wrong.join(','))];
}

function kindErrors(kind: string | undefined, path: string): FieldError[] {
  const wrong = kind ? dns1035Label(kind.toLowerCase()) : [];
  if (wrong.length === 0) return [];
  return [invalid(path, kind, `may have mixed case, but should otherwise match: ${wrong.join(',')}`)];
}

/** Validates the subresources of a version. */
function subresourceErrors({ scale }: NonNullable<DefinitionVersion['subresources']>, path: string): FieldError[] {
  if (scale === undefined) return [];
  const { specReplicasPath, statusReplicasPath, labelSelectorPath } = scale;
  return [
    ...requiredPathErrors(specReplicasPath, '.spec', `${path}.scale.specReplicasPath`),
    ...requiredPathErrors(statusReplicasPath, '.status', `${path}.scale.statusReplicasPath`),
    ...selectorErrors(labelSelectorPath, `${path}.scale.labelSelectorPath`),
  ];
}

function requiredPathErrors(jsonPath: string | undefined, root: string, path: string): FieldError[] {
  if (!jsonPath) return [required(path)];
  const errors = simplePathErrors(jsonPath, path);
  if (errors.length > 0 || jsonPath.startsWith(`${root}.`)) return errors;
  return [invalid(path, jsonPath, `should be a json path under ${root}`)];
}

function selectorErrors(jsonPath: string | undefined, path: string): FieldError[] {
  if (!jsonPath) return [];
  const errors = simplePathErrors(jsonPath, path);
  if (errors.length > 0 || /^\.(spec|status)\./.test(jsonPath)) return errors;
  return [invalid(path, jsonPath, 'should be a json path under either .spec or .status')];
}

const types = ['boolean', 'date', 'integer', 'number', 'string'];
const formats = ['byte', 'date', 'date-time', 'double', 'float', 'int32', 'int64', 'password'];

/** Validates a printer column. */
function columnErrors({ name, type, format, jsonPath }: PrinterColumn, path: string): FieldError[] {
  const errors = name ? [] : [required(`${path}.name`)];
  const allowed = `must be one of ${types.join(',')}`;
  if (!type) errors.push(required(`${path}.type`, allowed));
  else if (!types.includes(type)) errors.push(invalid(`${path}.type`, type, allowed));
  if (format && !formats.includes(format)) {
    errors.push(invalid(`${path}.format`, format, `must be one of ${formats.join(',')}`));
  }
  if (!jsonPath) errors.push(required(`${path}.JSONPath`));
  else errors.push(...simplePathErrors(jsonPath, `${path}.JSONPath`));
  return errors;
}

/** Validates that a JSON path begins with a dot. */
function simplePathErrors(jsonPath: string, path: string): FieldError[] {
  return jsonPath.startsWith('.') ? [] : [invalid(path, jsonPath, 'must be a simple json path starting with .')];
}
