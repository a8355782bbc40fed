/** The scope of a write for field management: the kind, its schema, and the fields that the write cannot change. */

import type { KubernetesObject } from '../../objects.ts';
import { conversionOf, convertObject } from '../conversion.ts';
import { apiVersionOf, findKind, groupResource, type ResourceKind } from '../resources.ts';
import { type SchemaNode, schemaOf } from '../schema/schema.ts';
import { type FieldSet, noFields, setOfPaths } from './field-set.ts';
import { fieldElement } from './path-element.ts';

/** The kind in the version of the request, and the subresource. */
export interface WriteScope {
  readonly apiVersion: string;
  readonly kind: string;
  /** Empty for the object itself. */
  readonly subresource: string;
  /** Undefined for a kind without a schema. Then maps are managed by field and lists as a whole. */
  readonly schema: SchemaNode | undefined;
  /** The fields that a write through this subresource cannot change, so that nobody gets them. */
  readonly reset: FieldSet;
  /** The fields that belong to the status when the object itself is written. */
  readonly statusReset: FieldSet;
  /** Returns the schema in another version of the kind, or undefined if there is none. */
  schemaIn(apiVersion: string): SchemaNode | undefined;
  /**
   * Converts an object to another version. Returns undefined if a built-in kind has none: its managed fields are then
   * dropped. @throws ConversionFailure if a custom kind has none
   */
  convert(object: object, from: string, to: string): object | undefined;
}

/** Makes the scope of a write. By default, schemas and conversion are those of the built-in kind. */
export function scopeOf(
  kind: ResourceKind,
  subresource: string,
  custom: Partial<Pick<WriteScope, 'schema' | 'schemaIn' | 'convert'>> = {},
): WriteScope {
  const apiVersion = apiVersionOf(kind);
  return {
    apiVersion,
    kind: kind.kind,
    subresource,
    schema: schemaOf(apiVersion, kind.kind),
    reset: resetFields(kind, subresource),
    statusReset: resetFields(kind, ''),
    schemaIn: (version) => schemaOf(version, kind.kind),
    convert: (object, from, to) => convertBuiltIn(kind.kind, object, from, to),
    ...custom,
  };
}

function convertBuiltIn(kindName: string, object: object, from: string, to: string): object | undefined {
  if (from === to) return object;
  const source = findKind(from, kindName);
  const target = findKind(to, kindName);
  if (source === undefined || target === undefined) return undefined;
  const stored = source.storedAs === undefined ? object : conversionOf(source).toStorage(object as KubernetesObject);
  return target.storedAs === undefined ? stored : convertObject(target, stored as KubernetesObject);
}

const fieldSet = (...paths: string[]): FieldSet =>
  setOfPaths(paths.map((path) => path.split('.').map((name) => fieldElement(name))));

const spec = fieldSet('spec');
const status = fieldSet('status');

/** The subresources with other reset fields than the default (`GetResetFields` of the strategies in pkg/registry). */
const resetBySubresource: Readonly<Record<string, FieldSet>> = {
  'certificatesigningrequests.certificates.k8s.io/approval': fieldSet('spec', 'status.certificate'),
  'certificatesigningrequests.certificates.k8s.io/status': fieldSet('spec', 'status.conditions'),
  'customresourcedefinitions.apiextensions.k8s.io/status': fieldSet('metadata', 'spec'),
  'deployments.apps/status': fieldSet('spec', 'metadata.labels'),
  'namespaces/finalize': status,
  'pods/status': fieldSet('spec', 'metadata.deletionTimestamp', 'metadata.ownerReferences'),
  'volumeattachments.storage.k8s.io/status': fieldSet('metadata', 'spec'),
};

function resetFields(kind: ResourceKind, subresource: string): FieldSet {
  const explicit = resetBySubresource[`${groupResource(kind)}/${subresource}`];
  if (explicit !== undefined) return explicit;
  if (subresource === 'status') return spec;
  return subresource === '' && kind.subresources.includes('status') ? status : noFields;
}
