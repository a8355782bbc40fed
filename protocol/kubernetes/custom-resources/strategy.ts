/** The strategy of custom objects (apiextensions' `customresource` registry). */

import { copyWith, withFields } from '../../copy-object.ts';
import { deepEqual } from '../../deep-equal.ts';
import type { KubernetesObject } from '../../objects.ts';
import { type FieldError, invalid } from '../field-errors.ts';
import type { Strategy } from '../kinds/strategy.ts';
import { kwokWarnings } from '../kwok.ts';
import { withMeta } from '../meta.ts';
import { dns1123Subdomain, qualifiedName } from '../names.ts';
import { apiVersionOf, type ResourceKind } from '../resources.ts';
import { validateMeta, validateMetaUpdate } from '../validation/metadata.ts';
import { type CustomKind, schemaFor } from './kinds.ts';
import { rulesOf } from './rules/compiled-rules.ts';
import { checkRules, type RuleResult } from './rules/rule-errors.ts';
import { scalePaths, specScaleErrors, statusScaleErrors } from './scale.ts';
import { duplicateErrors } from './schema/duplicates.ts';
import { embeddedErrors } from './schema/embedded.ts';
import { valueErrors } from './schema/values.ts';
import { propertyOf, type StructuralSchema } from './structural-schema.ts';

type WithStatus = KubernetesObject & { status?: unknown };

const strategies = new WeakMap<ResourceKind, Strategy<WithStatus>>();

/** Returns the strategy of one version of a custom resource. */
export function customStrategy(custom: CustomKind, kind: ResourceKind): Strategy<WithStatus> {
  return strategies.getOrInsertComputed(kind, () => makeStrategy(custom, kind));
}

function makeStrategy(custom: CustomKind, kind: ResourceKind): Strategy<WithStatus> {
  const hasStatus = kind.subresources.includes('status');
  const schema = schemaFor(custom, apiVersionOf(kind));
  const statusSchema = schema === undefined ? undefined : propertyOf(schema, 'status');
  const paths = scalePaths(custom, kind.version);
  const hasRules = schema !== undefined && rulesOf(schema) !== undefined;
  const inside = (object: WithStatus) => embeddedErrors(object, schema);
  return {
    kind,
    // The decoder has already filled in the defaults, by the schema.
    applyDefaults: (object) => object,
    prepareForCreate: (object) => withMeta(hasStatus ? withoutStatus(object) : object, { generation: 1 }),
    prepareForUpdate: (object, old) => withNextGeneration(hasStatus ? withStatus(object, old.status) : object, old),
    prepareForStatusUpdate: prepareStatusUpdate,
    validateCreate: (object) =>
      withRuleErrors(object, hasRules, () => checkRules(object, schema), [
        ...validateMeta(object.metadata, kind.namespaced, dns1123Subdomain),
        ...valueErrors(object, schema),
        ...specScaleErrors(object, paths),
        ...statusScaleErrors(object, paths),
        ...inside(object),
        ...duplicateErrors(object, schema),
      ]),
    validateUpdate: (object, old) =>
      withRuleErrors(object, hasRules, () => checkRules(object, schema, old, true), [
        ...validateMetaUpdate(object.metadata, old.metadata),
        ...valueErrors(object, schema, '', old),
        ...specScaleErrors(object, paths),
        ...statusScaleErrors(object, paths),
        ...inside(object),
        ...newErrors((checked) => duplicateErrors(checked, schema), object, old),
      ]),
    validateStatusUpdate: (object, old) =>
      withRuleErrors(object, hasRules, () => checkRules(object, schema, old), [
        ...validateMetaUpdate(object.metadata, old.metadata),
        ...statusErrors(object, statusSchema, old),
        ...statusScaleErrors(object, paths),
        ...newErrors((checked) => duplicateErrors(checked, schema), object, old),
      ]),
    allowsCreateOnUpdate: false,
    allowsUnconditionalUpdate: false,
    warnings: (object, old) => [
      ...finalizerWarnings(object, old),
      ...(warningsByObject.get(object) ?? []),
      ...(old === undefined ? kwokWarnings(object.apiVersion.split('/')[0], object.kind) : []),
    ],
  };
}

/** Validates the status alone. Its errors name fields by their path in the object, and in the status. */
function statusErrors({ status }: WithStatus, schema: StructuralSchema | undefined, old: WithStatus): FieldError[] {
  if (status === undefined) return [];
  return valueErrors(status, schema, '', old.status).map((error) => ({
    ...error,
    field: error.field === '' ? 'status' : `status.${error.field}`,
  }));
}

/** The warnings from checking an object's rules. `warnings` returns them after the validation. */
const warningsByObject = new WeakMap<KubernetesObject, readonly string[]>();

/**
 * The errors after which the rules are not checked, since the object does not have the expected form (apiextensions'
 * `hasBlockingErr`).
 */
const blockingErrors: readonly FieldError['type'][] = ['NotSupported', 'Required', 'TooLong', 'TooMany', 'TypeInvalid'];
const uncheckedRulesMessage =
  'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation';

/** Adds the errors of the schema's rules, unless the object is too invalid to check them. */
function withRuleErrors(
  object: WithStatus,
  hasRules: boolean,
  check: () => RuleResult,
  errors: FieldError[],
): FieldError[] {
  if (!hasRules) return errors;
  if (errors.some(({ type }) => blockingErrors.includes(type))) {
    return [...errors, invalid('', null, uncheckedRulesMessage)];
  }
  const result = check();
  if (result.warnings.length > 0) warningsByObject.set(object, result.warnings);
  return [...errors, ...result.errors];
}

/** Returns the errors of a check, but none if the old object has some too. */
function newErrors(check: (checked: WithStatus) => FieldError[], object: WithStatus, old: WithStatus): FieldError[] {
  const errors = check(object);
  return errors.length === 0 || check(old).length > 0 ? [] : errors;
}

function withoutStatus(object: WithStatus): WithStatus {
  return withStatus(object, undefined);
}

function withStatus(object: WithStatus, status: unknown): WithStatus {
  if (object.status === status) return object;
  return withFields(object, { status }) as unknown as WithStatus;
}

/** Increments the generation if anything but the metadata has changed. */
function withNextGeneration(object: WithStatus, old: WithStatus): WithStatus {
  const { generation = 0 } = old.metadata;
  const isSame = deepEqual(copyWith(object, { metadata: undefined }), copyWith(old, { metadata: undefined }));
  const next = isSame ? old.metadata.generation : generation + 1;
  return object.metadata.generation === next ? object : withMeta(object, { generation: next });
}

/** Returns the old object with the new status and the new managed fields. */
function prepareStatusUpdate(object: WithStatus, old: WithStatus): WithStatus {
  const { managedFields } = object.metadata;
  const base = managedFields === old.metadata.managedFields ? old : withMeta(old, { managedFields });
  return withStatus(base, object.status);
}

const builtInFinalizers: readonly string[] = ['orphan', 'foregroundDeletion', 'kubernetes'];

/** Warns of new finalizers whose names may conflict with those of other writers. */
function finalizerWarnings(object: KubernetesObject, old?: KubernetesObject): readonly string[] {
  const { finalizers } = object.metadata;
  if (finalizers === undefined || finalizers === old?.metadata.finalizers) return [];
  const added = finalizers.filter((name) => old?.metadata.finalizers?.includes(name) !== true);
  return [...new Set(added)].sort().flatMap((name) => {
    const about = `metadata.finalizers: "${name}": `;
    const wrong = qualifiedName(name).map((problem) => about + problem);
    if (name.includes('/') || builtInFinalizers.includes(name)) return wrong;
    const better = `a domain-qualified finalizer name${name.includes('.') ? ' including a path (/)' : ''}`;
    return [...wrong, `${about}prefer ${better} to avoid accidental conflicts with other finalizer writers`];
  });
}
