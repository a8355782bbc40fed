/** Tables for human readers: `meta.k8s.io` `Table`. */

import { apiVersionOf, type ResourceKind } from '../kubernetes/resources.ts';
import type { ColumnDefinition, KindTable, RowCondition, TableCell } from '../kubernetes/tables/column.ts';
import { type CustomColumn, customTable } from '../kubernetes/tables/custom.ts';
import { tableOfKind } from '../kubernetes/tables/tables.ts';
import type { KubernetesList } from '../messages/api.ts';
import type { KubernetesObject, ListMeta } from '../objects.ts';
import { isList, type PartialObjectMetadata, partialOf } from './metadata.ts';

/** What a table's rows include of their objects, beside the cells. */
export type IncludeObject = 'None' | 'Metadata' | 'Object';

/** A row. `object` is `null` if it is not included, as in kube-apiserver. */
export interface TableRow {
  readonly cells: readonly TableCell[];
  readonly conditions?: readonly RowCondition[];
  readonly object: KubernetesObject | PartialObjectMetadata | null;
}

/** A table. `columnDefinitions` is `null` if an earlier event of the watch already had them. */
export interface Table {
  readonly kind: 'Table';
  readonly apiVersion: string;
  readonly metadata: ListMeta;
  readonly columnDefinitions: readonly ColumnDefinition[] | null;
  readonly rows: readonly TableRow[];
}

/** Options of a table. */
export interface TableOptions {
  /** The version of `meta.k8s.io`: `v1` or `v1beta1`. */
  readonly version: string;
  readonly includeObject: IncludeObject;
  /** Leaves out the columns, for later events of a watch. */
  readonly noHeaders?: boolean;
}

/** The kind of the objects in a table. */
export type TableKind = Pick<ResourceKind, 'group' | 'version' | 'kind'>;

/**
 * Makes a table of an object, or of the items of a list.
 *
 * @param nowMs the time for ages, in ms since the Unix epoch
 * @param columns the printer columns of a custom resource, an empty list if its definition has none;
 * undefined for a built-in kind
 */
export function asTable(
  result: KubernetesObject | KubernetesList,
  kind: TableKind,
  options: TableOptions,
  nowMs: number,
  columns?: readonly CustomColumn[],
): Table {
  const shown = isList(result) ? kind : kindOf(result, kind);
  const table = columns === undefined || shown !== kind ? tableOfKind(shown) : customTable(columns);
  const objects = isList(result) ? inOrder(result.items, table) : [result];
  return {
    kind: 'Table',
    apiVersion: `meta.k8s.io/${options.version}`,
    metadata: isList(result) ? listMetaOf(result.metadata) : versionOf(result.metadata?.resourceVersion),
    columnDefinitions: options.noHeaders === true ? null : table.columns,
    rows: objects.map((object) => rowOf(object, table, shown, options, nowMs)),
  };
}

/**
 * Returns the kind of the response, which may differ from the requested one:
 * the Scale of a Deployment has its own columns.
 */
function kindOf({ apiVersion, kind }: KubernetesObject, requested: TableKind): TableKind {
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || kind === requested.kind) return requested;
  const slash = apiVersion.indexOf('/');
  return { group: apiVersion.slice(0, Math.max(slash, 0)), version: apiVersion.slice(slash + 1), kind };
}

function inOrder(items: readonly KubernetesObject[], { order }: KindTable): readonly KubernetesObject[] {
  return order === undefined ? items : items.toSorted(order);
}

function listMetaOf(metadata: ListMeta | undefined): ListMeta {
  const { continue: next, remainingItemCount } = metadata ?? {};
  return {
    ...versionOf(metadata?.resourceVersion),
    ...(next && { continue: next }),
    ...(typeof remainingItemCount === 'number' && { remainingItemCount }),
  };
}

function versionOf(resourceVersion: string | undefined): ListMeta {
  return resourceVersion ? { resourceVersion } : {};
}

function rowOf(
  object: KubernetesObject,
  table: KindTable,
  kind: TableKind,
  options: TableOptions,
  nowMs: number,
): TableRow {
  const conditions = table.conditions?.(object);
  return {
    cells: table.cells(object, nowMs),
    ...(conditions && { conditions }),
    object: includedOf(object, kind, options),
  };
}

function includedOf(object: KubernetesObject, kind: TableKind, { includeObject, version }: TableOptions) {
  if (includeObject === 'Object') return typed(object, kind);
  // A client that waits for the end of the initial events needs the annotation that marks it.
  return includeObject === 'None' && !endsInitialEvents(object) ? null : partialOf(object, version);
}

/** Adds kind and version, which the items of a list may lack. */
function typed(object: KubernetesObject, kind: TableKind): KubernetesObject {
  if (object.kind !== undefined) return object;
  return { ...object, apiVersion: apiVersionOf(kind), kind: kind.kind };
}

function endsInitialEvents({ metadata }: KubernetesObject): boolean {
  return metadata?.annotations?.['k8s.io/initial-events-end'] === 'true';
}
