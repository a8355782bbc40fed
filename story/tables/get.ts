/** `kubectl get`: the table of any resource. */

import { findResource } from '../../protocol/kubernetes/resources.ts';
import { defaultTable } from '../../protocol/kubernetes/tables/column.ts';
import { type CustomColumn, customTable } from '../../protocol/kubernetes/tables/custom.ts';
import { tableOfKind } from '../../protocol/kubernetes/tables/tables.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { fillTable, type Rows, type TableFormat } from './table.ts';

/**
 * Returns the table of a resource (`pods`, `deployments.apps`...) for some objects, in the order given. `columns` are the
 * printer columns of a custom kind.
 *
 * @example formatTable(getTable('pods', kubectl.list('pods'), { nowMs: engine.now(), wide: true })).join('\n')
 */
export function getTable(
  resource: string,
  objects: readonly KubernetesObject[],
  view: TableFormat,
  columns?: readonly CustomColumn[],
): Rows {
  if (columns !== undefined) return fillTable(customTable(columns), objects, view);
  const kind = findResource(resource);
  return fillTable(kind === undefined ? defaultTable : tableOfKind(kind), objects, view);
}
