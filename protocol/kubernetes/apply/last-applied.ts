/** The last-applied annotation of kubectl's client-side apply. It is used and kept up to date. */

import { isJsonObject } from '../../json-object.ts';
import type { KubernetesObject } from '../../objects.ts';
import { validateAnnotations } from '../validation/metadata.ts';
import { changesBetween } from './changes.ts';
import { difference, type FieldSet, union } from './field-set.ts';
import { fieldSetOf } from './fields-of-object.ts';
import { goJson } from './go-json.ts';
import type { WriteScope } from './scope.ts';

/** The annotation in which client-side `kubectl apply` stores the configuration. */
export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';

/** The field manager of kubectl's server-side apply. Only its applies use the annotation. */
export const kubectlManager = 'kubectl';

/**
 * Returns the fields that kubectl applied last on the client side and that are unchanged. kubectl may change them.
 *
 * Returns undefined if kubectl has applied nothing on the client side.
 */
export function fieldsLastApplied(scope: WriteScope, live: KubernetesObject): FieldSet | undefined {
  const config = readConfig(live.metadata?.annotations?.[lastAppliedAnnotation]);
  if (config === undefined || config.apiVersion !== scope.apiVersion) return undefined;
  const { added, modified, removed } = changesBetween(config, live, scope.schema);
  return difference(fieldSetOf(config, scope.schema), union(added, union(modified, removed)));
}

function readConfig(text: string | undefined): Readonly<Record<string, unknown>> | undefined {
  if (!text) return undefined;
  try {
    const config: unknown = JSON.parse(text);
    return isJsonObject(config) ? config : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Updates the annotation, if the object has it, after a server-side apply by kubectl. Removes it if it becomes too
 * long.
 */
export function withLastApplied(object: KubernetesObject, config: KubernetesObject): KubernetesObject {
  const { annotations } = object.metadata;
  if (!annotations?.[lastAppliedAnnotation]) return object;
  const { [lastAppliedAnnotation]: _, ...otherAnnotations } = config.metadata?.annotations ?? {};
  const recorded = { ...config, metadata: { ...config.metadata, annotations: otherAnnotations } };
  const updated = { ...annotations, [lastAppliedAnnotation]: `${goJson(recorded)}\n` };
  const { [lastAppliedAnnotation]: __, ...rest } = annotations;
  const isTooLong = validateAnnotations(updated, '').some(({ type }) => type === 'TooLong');
  return { ...object, metadata: { ...object.metadata, annotations: isTooLong ? rest : updated } };
}
