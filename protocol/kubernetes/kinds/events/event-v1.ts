/**
 * The conversion of Events between events.k8s.io/v1 and the stored version core/v1, which names most fields
 * differently.
 */

import type * as events from '../../../api-types/events-v1.ts';
import type { KubernetesEvent, StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { validateFinalizerPrefixes, validateMeta } from '../../validation/metadata.ts';
import { validateEvent } from '../core/event-validation.ts';
import type { VersionConversion } from '../define-kind.ts';

type EventV1 = StoredObject<events.Event>;

/** Each field of events.k8s.io/v1, and its name in core/v1. */
const fieldNames: readonly (readonly [keyof EventV1, keyof KubernetesEvent])[] = [
  ['eventTime', 'eventTime'],
  ['series', 'series'],
  ['reportingController', 'reportingComponent'],
  ['reportingInstance', 'reportingInstance'],
  ['action', 'action'],
  ['reason', 'reason'],
  ['regarding', 'involvedObject'],
  ['related', 'related'],
  ['note', 'message'],
  ['type', 'type'],
  ['deprecatedSource', 'source'],
  ['deprecatedFirstTimestamp', 'firstTimestamp'],
  ['deprecatedLastTimestamp', 'lastTimestamp'],
  ['deprecatedCount', 'count'],
];

const regarding = ['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'];

/** Converts Events of events.k8s.io/v1. */
export const eventsV1: VersionConversion<EventV1, KubernetesEvent> = {
  toStorage: (event) => {
    const stored: Record<string, unknown> = { apiVersion: 'v1', kind: 'Event', metadata: event.metadata };
    for (const [newName, coreName] of fieldNames) if (event[newName] !== undefined) stored[coreName] = event[newName];
    stored.involvedObject ??= {};
    return stored as unknown as KubernetesEvent;
  },
  toServed: (event) => {
    const shown: Record<string, unknown> = {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: event.metadata,
      // Kubernetes writes a missing time as null.
      eventTime: null,
    };
    for (const [newName, coreName] of fieldNames) if (event[coreName] !== undefined) shown[newName] = event[coreName];
    return shown as unknown as EventV1;
  },
  fields: new Map([
    ['metadata.name', 'metadata.name'],
    ['metadata.namespace', 'metadata.namespace'],
    ['reason', 'reason'],
    ['type', 'type'],
    ['reportingController', 'reportingComponent'],
    ...regarding.map((field) => [`regarding.${field}`, `involvedObject.${field}`] as const),
  ]),
  validateCreate: (event) => {
    const { source = {} } = event;
    const errors = [...validateFinalizerPrefixes(event.metadata.finalizers), ...seriesErrors(event)];
    // Otherwise the rules of core/v1 have looked at the metadata too.
    if (validateEvent(event).length > 0) errors.push(...validateMeta(event.metadata, true, dns1123Subdomain));
    if (event.eventTime === undefined) errors.push(required('eventTime'));
    if (event.type !== 'Normal' && event.type !== 'Warning') {
      errors.push(invalid('type', '', `has invalid value: ${event.type ?? ''}`));
    }
    for (const field of ['firstTimestamp', 'lastTimestamp', 'count'] as const) {
      if (event[field]) errors.push(invalid(field, '', 'needs to be unset'));
    }
    return source.component || source.host ? [...errors, invalid('source', '', 'needs to be unset')] : errors;
  },
  errorFields: new Map([['reportingComponent', 'reportingController']]),
  validateUpdate: (event, old) => [
    ...validateFinalizerPrefixes(event.metadata.finalizers),
    ...(event.series === old.series ? [] : seriesErrors(event)),
    ...immutableFields.flatMap(([field, name, unset]) =>
      validateImmutableField(event[field] ?? unset, old[field] ?? unset, name),
    ),
  ],
};

/** Returns whether a resource is that of Events, in either API group. */
export function isEventResource(resource: string | undefined): boolean {
  return resource === 'events' || resource === 'events.events.k8s.io';
}

/** Returns the Event that a request creates, as in core/v1; undefined if it creates something else. */
export function createdEvent({ resource, object }: { resource: string; object: unknown }): KubernetesEvent | undefined {
  if (!isEventResource(resource)) return undefined;
  return resource === 'events' ? (object as KubernetesEvent) : eventsV1.toStorage(object as EventV1);
}

/** The fields of an Event that never change, with their names in error messages, and what counts as unset. */
const immutableFields: readonly (readonly [keyof KubernetesEvent, string, unknown?])[] = [
  ['involvedObject', 'involvedObject', {}],
  ['reason', 'reason', ''],
  ['message', 'message', ''],
  ['source', 'source', {}],
  ['firstTimestamp', 'firstTimestamp'],
  ['lastTimestamp', 'lastTimestamp'],
  ['count', 'count', 0],
  ['type', 'type', ''],
  ['eventTime', 'eventTime'],
  ['action', 'action', ''],
  ['related', 'related'],
  ['reportingComponent', 'reportingController', ''],
  ['reportingInstance', 'reportingInstance', ''],
];

function seriesErrors({ series }: KubernetesEvent): FieldError[] {
  if (series === undefined) return [];
  const errors = (series.count ?? 0) < 2 ? [invalid('series.count', '', 'should be at least 2')] : [];
  return series.lastObservedTime === undefined ? [...errors, required('series.lastObservedTime')] : errors;
}
