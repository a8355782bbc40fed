/** The fields and values that a manifest may have at a place, by the API's own tables. */

import { apiVersionOf, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { enumValuesOf } from '../../protocol/kubernetes/schema/enum-values.ts';
import { type SchemaNode, schemaAt, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';

/** A word, what it means, and what follows it: a value, or a map or list on new lines. */
export interface SuggestedWord {
  readonly text: string;
  readonly about?: string;
  readonly opens?: 'value' | 'map' | 'list';
}

/** Returns the fields of the map at a path; those of every object where its kind is not known. */
export function manifestFields(path: readonly string[], apiVersion: string, kind: string): SuggestedWord[] {
  const object = schemaOf(apiVersion, kind) ?? schemaOf('v1', 'ConfigMap');
  const node = schemaAt(object, path);
  if (node?.type !== 'object') return [];
  const known = schemaOf(apiVersion, kind) !== undefined || path[0] === 'metadata';
  const names = Object.entries(node.fields ?? {}).filter(
    ([name]) => known || ['apiVersion', 'kind', 'metadata'].includes(name),
  );
  // Nobody writes what the cluster itself says of an object.
  const written = names.filter(([name]) => !(path.length === 0 && name === 'status'));
  return written.map(([name, field]) => ({
    text: name,
    about: describeType(field) + (node.required?.includes(name) ? ', required' : ''),
    opens: field.type === 'object' || field.type === 'map' ? 'map' : field.type === 'array' ? 'list' : 'value',
  }));
}

/** Returns the values of a field that are known. */
export function manifestValues(
  path: readonly string[],
  field: string,
  apiVersion: string,
  kind: string,
): SuggestedWord[] {
  if (path.length === 0 && field === 'kind') {
    const served = resourceKinds.filter((one) => apiVersion === '' || apiVersionOf(one) === apiVersion);
    return served.map((one) => ({ text: one.kind, about: apiVersionOf(one) }));
  }
  if (path.length === 0 && field === 'apiVersion') {
    const fitting = resourceKinds.filter((one) => kind === '' || one.kind === kind);
    return [...new Set(fitting.map(apiVersionOf))].map((text) => ({ text }));
  }
  const node = schemaAt(schemaOf(apiVersion, kind), path);
  if (node?.fields?.[field]?.type === 'boolean') return [{ text: 'true' }, { text: 'false' }];
  return enumValuesOf(node, field).map((text) => ({ text }));
}

function describeType({ type, items, name }: SchemaNode): string {
  if (type === 'array') return `list of ${items === undefined ? 'values' : describeType(items)}`;
  if (type === 'map') return `map of ${items === undefined ? 'values' : describeType(items)}`;
  if (type === 'object') return name ?? 'object';
  return type === 'intOrString' ? 'integer or string' : type;
}
