/** Events and times of objects, as the page shows them. */

import { conditionOf } from '../../../protocol/kubernetes/conditions.ts';
import { fieldsOf, objectsOf, textOf } from '../../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesEvent, KubernetesObject } from '../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import type { ShownEvent } from '../../snapshot/cluster-change.ts';

/** The Events that are shown of each thing. */
const shownMax = 6;
/** The conditions that say since when something is not well. The first one that does counts. */
const conditions: readonly (readonly [type: string, status: string])[] = [
  ['Ready', 'False'],
  ['PodScheduled', 'False'],
  ['ReplicaFailure', 'True'],
  ['Progressing', 'False'],
  ['Failed', 'True'],
];

/** Returns when an Event was last recorded, in ms since the Unix epoch. */
export function lastTimeOf({ series, lastTimestamp, eventTime, metadata }: KubernetesEvent): number {
  const time = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp;
  return time === undefined ? 0 : fromRfc3339(time);
}

/** Returns the last Events about something, the latest first. */
export function describeEvents(events: readonly KubernetesEvent[], epochMs: number): ShownEvent[] {
  const shown = events.map((event) => ({
    atMs: lastTimeOf(event) - epochMs,
    isWarning: event.type === 'Warning',
    reason: event.reason ?? '',
    message: event.message ?? '',
    count: event.series?.count ?? event.count ?? 1,
  }));
  return shown.reverse().slice(0, shownMax);
}

/** Returns since when something is not well, in ms since the start; undefined where the object does not say so. */
export function sinceOf(object: KubernetesObject, epochMs: number): number | undefined {
  const { status } = object as { status?: unknown };
  for (const [type, value] of conditions) {
    const condition = conditionOf(objectsOf(fieldsOf(status).conditions), type);
    const time = condition?.status === value ? textOf(condition.lastTransitionTime) : '';
    if (time !== '') return fromRfc3339(time) - epochMs;
  }
  const { creationTimestamp } = object.metadata;
  return object.kind === 'Pod' && creationTimestamp !== undefined
    ? fromRfc3339(creationTimestamp) - epochMs
    : undefined;
}
