/** ComponentStatuses, which the API server makes on request. */

import { conditionOf } from '../../conditions.ts';
import { kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { objectsOf, textOf } from '../../tables/fields.ts';

/** The table of ComponentStatuses. */
export const componentStatusTable = kindTable([
  nameColumn,
  textColumn('Status', 'Whether the component is healthy.', (parts) => {
    const healthy = healthOf(parts);
    return healthy === undefined ? 'Unknown' : healthy.status === 'True' ? 'Healthy' : 'Unhealthy';
  }),
  textColumn('Message', 'What it says of its health.', (parts) => textOf(healthOf(parts)?.message)),
  textColumn('Error', 'Why its health could not be learnt.', (parts) => textOf(healthOf(parts)?.error)),
]);

function healthOf({ object }: ObjectParts) {
  return conditionOf(objectsOf(object.conditions), 'Healthy');
}
