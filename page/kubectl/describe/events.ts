/** The events of an object, as they stand at the end of its description. */

import { mirrorKey } from '../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { ageSince, timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import type { KubernetesEvent, KubernetesObject } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { lineOrNone, rowLines, sortBy } from './lines.ts';

/** The object whose events are searched. Fields that are not set are not compared. */
export interface EventSubject {
  readonly name: string;
  readonly namespace: string;
  readonly kind?: string;
  readonly uid?: string;
}

/** Returns the events about an object. */
export async function findEvents(object: KubernetesObject, cluster: ClusterReader): Promise<KubernetesEvent[]> {
  const { kind, metadata } = object;
  const { name, namespace = '', annotations } = metadata;
  const uid = annotations?.[mirrorKey] ?? metadata.uid ?? '';
  if (kind === 'Pod') return searchEvents({ name, namespace, uid }, cluster);
  const events = await searchEvents({ name, namespace, kind, uid }, cluster);
  // Controllers name a node by its uid, its kubelet by its name.
  return kind === 'Node' ? [...events, ...(await searchEvents({ name, namespace, kind, uid: name }, cluster))] : events;
}

/** Returns the events that fit to a subject. */
export function searchEvents(subject: EventSubject, cluster: ClusterReader): Promise<KubernetesEvent[]> {
  const path = subject.namespace === '' ? '/api/v1/events' : `/api/v1/namespaces/${subject.namespace}/events`;
  const { kind, name, namespace, uid } = subject;
  const terms = Object.entries({ kind, name, namespace, uid }).filter(([, value]) => value !== undefined);
  const fieldSelector = terms.map(([field, value]) => `involvedObject.${field}=${value}`).join(',');
  return cluster.list(path, { fieldSelector });
}

/** Describes events, the latest last. */
export function eventLines(events: readonly KubernetesEvent[], nowMs: number): string {
  if (events.length === 0) return lineOrNone('Events', '');
  const sorted = sortBy(events, ({ lastTimestamp }) => timeOf(lastTimestamp) ?? Number.NEGATIVE_INFINITY);
  const rows = sorted.map((event) => [
    event.type,
    event.reason,
    eventAge(event, nowMs),
    event.source?.component || event.reportingComponent,
    event.message?.trim(),
  ]);
  // The line under "Age" has four dashes, as in kubectl.
  const titles = [
    ['Type', 'Reason', 'Age', 'From', 'Message'],
    ['----', '------', '----', '----', '-------'],
  ];
  return `Events:\n${rowLines([...titles, ...rows])}`;
}

/** Returns the age of an event, and how often it was seen: `5s (x3 over 2m)`. */
export function eventAge(event: KubernetesEvent, nowMs: number): string {
  const { eventTime, firstTimestamp, lastTimestamp, series, count = 0 } = event;
  const first = ageSince(eventTime ?? firstTimestamp, nowMs);
  if (series) return `${ageSince(series.lastObservedTime, nowMs)} (x${series.count} over ${first})`;
  return count > 1 ? `${ageSince(lastTimestamp, nowMs)} (x${count} over ${first})` : first;
}
