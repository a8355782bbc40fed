/** The refusals of an invalid apply, before conflicts are checked, in Kubernetes's words. */

import { isJsonObject } from '../../json-object.ts';
import type { ObjectPatch } from '../../messages/api.ts';
import type { KubernetesObject, Status } from '../../objects.ts';
import { type FieldError, forbidden, required } from '../field-errors.ts';
import { errorWithoutReason, failure } from '../status.ts';
import { textOf } from '../tables/fields.ts';
import { configProblem } from './applied-config.ts';
import { goType } from './go-json.ts';
import { managerErrors } from './manager-name.ts';
import type { WriteScope } from './scope.ts';

/** Returns the refusal of options that do not fit the patch type (`ValidatePatchOptions`). */
export function optionsRefusal({ patchType, fieldManager = '', force }: ObjectPatch['body']): Status | undefined {
  const errors: FieldError[] = [];
  if (patchType !== 'apply') {
    if (force !== undefined) errors.push(forbidden('force', 'may not be specified for non-apply patch'));
  } else if (fieldManager === '') {
    errors.push(required('fieldManager', 'is required for apply patch'));
  }
  errors.push(...managerErrors(fieldManager, 'fieldManager'));
  return errors.length === 0 ? undefined : failure.invalid('PatchOptions.meta.k8s.io', '', errors);
}

/** Returns the refusal of a patch that is not a valid configuration of the kind. */
export function configRefusal(scope: WriteScope, patch: unknown): Status | undefined {
  if (!isJsonObject(patch)) return failure.badRequest(notAMap(patch));
  const config = patch as unknown as KubernetesObject;
  const { apiVersion, kind } = config;
  if (apiVersion !== scope.apiVersion || kind !== scope.kind) {
    return failure.badRequest(`invalid object type: ${shownType(apiVersion, kind)}`);
  }
  if (Array.isArray(config.metadata?.managedFields)) return failure.badRequest('metadata.managedFields must be nil');
  const problem = configProblem(config, scope.schema);
  return problem === undefined
    ? undefined
    : errorWithoutReason(`failed to create typed patch object (${shownObject(config)}): ${problem}`);
}

function notAMap(patch: unknown): string {
  const found = Array.isArray(patch) ? 'array' : goType(patch).replace('float64', 'number');
  const problem = `json: cannot unmarshal ${found} into Go value of type map[string]interface {}`;
  return `error decoding YAML: error unmarshaling JSON: while decoding JSON: ${problem}`;
}

/** Returns the refusal if the merged fields are not a valid object. */
export function conversionRefusal(config: KubernetesObject, problem: string): Status {
  const type = shownType(config.apiVersion, config.kind);
  return errorWithoutReason(
    `failed to convert new object (${shownObject(config)}) to proper version: unable to convert unstructured object to ${type}: ${problem}`,
  );
}

/** Returns the refusal of a configuration with duplicate fields, if their paths and lines are known. */
export function duplicatesRefusal(paths: readonly string[], lines: readonly number[] = []): Status {
  const problems = paths.map((path, i) => {
    const place = lines[i] === undefined ? '' : `line ${lines[i]}: `;
    return `  ${place}key "${path.slice(path.lastIndexOf('.') + 1)}" already set in map`;
  });
  return failure.badRequest(
    ['error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:', ...problems].join('\n'),
  );
}

function shownObject({ apiVersion, kind, metadata }: KubernetesObject): string {
  return `${textOf(metadata?.namespace)}/${textOf(metadata?.name)}; ${shownType(apiVersion, kind)}`;
}

/** Formats a kind as Go prints a `GroupVersionKind`. */
function shownType(writtenVersion: unknown, writtenKind: unknown): string {
  const apiVersion = textOf(writtenVersion);
  const kind = textOf(writtenKind);
  const groupVersion = apiVersion === '' || apiVersion.includes('/') ? apiVersion : `/${apiVersion}`;
  return `${groupVersion === '' ? '/' : groupVersion}, Kind=${kind}`;
}
