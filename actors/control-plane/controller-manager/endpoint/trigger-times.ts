/** The time of the change that caused an update of a Service's Endpoints (`TriggerTimeTracker`). */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { memoizeItems } from '../../../../protocol/memoize.ts';
import type { Pod, Service } from '../../../../protocol/objects.ts';

/** The times at the last sync of a Service, as RFC 3339 in UTC, so that they can be compared as text. */
export interface TriggerTimes {
  service: string;
  readonly pods: Map<string, string>;
}

/**
 * Returns the earliest time that has changed since the last sync, and the times to compare with at the next sync. These
 * are in the same map as the last ones, since a Service with a thousand pods is synced for each of them.
 */
export function nextTriggerTime(
  last: TriggerTimes | undefined,
  service: Service,
  pods: readonly Pod[],
): { time: string | undefined; times: TriggerTimes } {
  const times = last ?? { service: '', pods: new Map<string, string>() };
  const created = service.metadata.creationTimestamp ?? '';
  const changed = updatePodTimes(times.pods, podTimesOf(service, pods));
  if (created > times.service) changed.push(created);
  times.service = created;
  if (last === undefined) return { time: created === '' ? undefined : created, times };
  return { time: changed.sort()[0], times };
}

/** When a pod last became ready or unready. */
interface PodTime {
  readonly name: string;
  readonly time: string | undefined;
}

const podTimesOf = memoizeItems(
  (_service: Service, { metadata, status }: Pod): PodTime => ({
    name: metadata.name,
    time: conditionOf(status?.conditions, 'Ready')?.lastTransitionTime,
  }),
);

/** Notes when pods last became ready or unready, and returns the times that are later than before. */
function updatePodTimes(times: Map<string, string>, pods: readonly PodTime[]): string[] {
  const later: string[] = [];
  let count = 0;
  for (const { name, time } of pods) {
    if (time === undefined) continue;
    count++;
    const before = times.get(name);
    if (time === before) continue;
    times.set(name, time);
    if (time > (before ?? '')) later.push(time);
  }
  if (times.size > count) forgetOthers(times, pods);
  return later;
}

/** Forgets pods that are gone, or have no such time any more. */
function forgetOthers(times: Map<string, string>, pods: readonly PodTime[]): void {
  const names = new Set(pods.filter(({ time }) => time).map(({ name }) => name));
  for (const name of times.keys()) if (!names.has(name)) times.delete(name);
}
