/** Completes and validates the object of a write by the rules of its kind. */

import { conversionOf, errorsAsServed } from '../../../../protocol/kubernetes/conversion.ts';
import { customStrategy } from '../../../../protocol/kubernetes/custom-resources/strategy.ts';
import { withSpellingOf } from '../../../../protocol/kubernetes/decoding/same-amounts.ts';
import type { FieldError } from '../../../../protocol/kubernetes/field-errors.ts';
import {
  prepareForApproval,
  validateApproval,
} from '../../../../protocol/kubernetes/kinds/certificates/certificate-signing-request.ts';
import { prepareForFinalize, validateFinalize } from '../../../../protocol/kubernetes/kinds/core/namespace.ts';
import {
  prepareEphemeral,
  validateEphemeral,
} from '../../../../protocol/kubernetes/kinds/core/pod/ephemeral-containers.ts';
import { prepareResize, validateResize } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resize.ts';
import { strategyOf } from '../../../../protocol/kubernetes/kinds/registry.ts';
import type { Strategy } from '../../../../protocol/kubernetes/kinds/strategy.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { groupKind } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { newErrors } from '../../../../protocol/kubernetes/validation/ratcheting.ts';
import type { KubernetesObject, ObjectMeta, Status } from '../../../../protocol/objects.ts';
import { isComponent } from '../../../../protocol/subjects.ts';
import { addWarnings, type InFlightRequest } from './in-flight-request.ts';
import { isRefusal } from './refusal.ts';

/** Returns the strategy for the resource of a request. */
export function strategyFor({
  resource,
  custom,
  kind,
}: Pick<InFlightRequest, 'resource' | 'custom' | 'kind'>): Strategy {
  return custom === undefined ? strategyOf(resource) : customStrategy(custom, kind);
}

/** The subresources through which the spec is written; the object itself is the first. */
const specSubresources = ['', 'ephemeralcontainers', 'resize'];

/** Applies the defaults. An update of the status alone leaves the rest of the object as it is. */
export function withDefaults(request: InFlightRequest, object: KubernetesObject): KubernetesObject {
  return specSubresources.includes(request.subresource) ? strategyFor(request).applyDefaults(object) : object;
}

/** Validates a new object with all its values. Returns the refusal if it is invalid. */
export function validateCreation(request: InFlightRequest, object: KubernetesObject): Status | undefined {
  const strategy = strategyFor(request);
  const errors = errorsAsServed(request.form, strategy.validateCreate(object));
  if (request.form !== undefined) errors.push(...(conversionOf(request.form).validateCreate?.(object) ?? []));
  if (errors.length > 0) return failure.invalid(groupKind(request.kind), object.metadata.name ?? '', errors);
  if (strategy.warnings !== undefined && readsWarnings(request)) addWarnings(request, strategy.warnings(object));
  return undefined;
}

/**
 * Makes the object to store for an update: keeps what the system owns, then prepares, completes and validates it.
 *
 * `complete` adds the values that only the server can choose.
 */
export function prepareUpdate(
  request: InFlightRequest,
  object: KubernetesObject,
  stored: KubernetesObject,
  complete: (prepared: KubernetesObject) => KubernetesObject | Status = (prepared) => prepared,
): KubernetesObject | Status {
  const strategy = strategyFor(request);
  const { prepare, validate } = rulesOf(strategy, request.subresource);
  const existing = withSpellingOf(stored, object);
  const merged = keepSystemFields(object, existing, request.subresource === 'status');
  const prepared = complete(prepare(merged, existing));
  if (isRefusal(prepared)) return prepared;
  // Custom resources have a ratcheting of their own, which leaves some rules out.
  const found = request.custom === undefined ? newErrors(prepared, existing, validate) : validate(prepared, existing);
  const errors = errorsAsServed(request.form, found);
  errors.push(...formErrors(request, prepared, existing));
  if (errors.length > 0) return failure.invalid(groupKind(request.kind), existing.metadata.name, errors);
  if (strategy.warnings !== undefined && request.subresource !== 'status' && readsWarnings(request))
    addWarnings(request, strategy.warnings(prepared, existing));
  return prepared;
}

/** Returns whether the client reads warnings. The cluster's own components do not, and most requests are theirs. */
function readsWarnings({ question }: InFlightRequest): boolean {
  return !isComponent(question.from);
}

/** Validates the rules that only the requested version has. */
function formErrors(
  { form, subresource }: InFlightRequest,
  object: KubernetesObject,
  old: KubernetesObject,
): FieldError[] {
  if (form === undefined || subresource !== '') return [];
  return conversionOf(form).validateUpdate?.(object, old) ?? [];
}

/** The preparation and validation of an update through a subresource. */
interface UpdateRules {
  // biome-ignore lint/suspicious/noExplicitAny: each kind has a type of its own.
  prepare(updated: any, existing: any): KubernetesObject;
  // biome-ignore lint/suspicious/noExplicitAny: each kind has a type of its own.
  validate(prepared: any, existing: any): readonly FieldError[];
}

const finalizing: UpdateRules = { prepare: prepareForFinalize, validate: validateFinalize };
const approving: UpdateRules = { prepare: prepareForApproval, validate: validateApproval };

const debugging: UpdateRules = { prepare: prepareEphemeral, validate: validateEphemeral };
const resizing: UpdateRules = { prepare: prepareResize, validate: validateResize };

function rulesOf(strategy: Strategy, subresource: string): UpdateRules {
  if (subresource === 'finalize') return finalizing;
  if (subresource === 'ephemeralcontainers') return debugging;
  if (subresource === 'resize') return resizing;
  if (subresource === 'approval') return approving;
  return subresource === 'status'
    ? { prepare: strategy.prepareForStatusUpdate, validate: strategy.validateStatusUpdate }
    : { prepare: strategy.prepareForUpdate, validate: strategy.validateUpdate };
}

const systemFields = ['uid', 'creationTimestamp', 'deletionTimestamp', 'deletionGracePeriodSeconds'] as const;
/** What an update cannot change. Another value is ignored. */
const timestamps: ReadonlySet<string> = new Set(['creationTimestamp', 'deletionTimestamp']);

function keepSystemFields(
  object: KubernetesObject,
  existing: KubernetesObject,
  isStatusUpdate: boolean,
): KubernetesObject {
  const { metadata } = object;
  const old = existing.metadata;
  if (metadata === old) return object;
  const restored: Partial<Record<keyof ObjectMeta, unknown>> = {};
  for (const field of systemFields) {
    if (old[field] === metadata[field]) continue;
    const isOverruled = isStatusUpdate ? field !== 'uid' : timestamps.has(field) && old[field] !== undefined;
    if (metadata[field] === undefined || isOverruled) restored[field] = old[field];
  }
  if (metadata.resourceVersion !== old.resourceVersion) restored.resourceVersion = old.resourceVersion;
  return Object.keys(restored).length === 0 ? object : withMeta(object, restored as Parameters<typeof withMeta>[1]);
}
