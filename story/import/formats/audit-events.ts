/** Finds the audit Events in a log as clouds hand it out: bare, in lists, or as text inside their own records. */

import { parseJson } from '../../../protocol/text/parse-json.ts';
import { anyValue, fieldsOf, findFormError, number, text, withoutNulls } from '../record-form.ts';
import type { AuditEvent } from './audit-event.ts';
import { gkeEntryForm, readGkeEntry } from './gke-audit.ts';

const user = fieldsOf({ username: text });
/** The form of an Event: the fields that are read, and those without an effect on what happened. */
export const eventForm = fieldsOf({
  kind: anyValue,
  apiVersion: anyValue,
  metadata: anyValue,
  level: anyValue,
  auditID: anyValue,
  timestamp: anyValue,
  authenticationMetadata: anyValue,
  sourceIPs: anyValue,
  userAgent: anyValue,
  annotations: anyValue,
  requestReceivedTimestamp: anyValue,
  requestObject: anyValue,
  responseObject: anyValue,
  stage: text,
  verb: text,
  requestURI: text,
  user,
  impersonatedUser: user,
  objectRef: fieldsOf({ resource: text, namespace: text, name: text, apiGroup: text, subresource: text }),
  responseStatus: fieldsOf({ code: number, status: text }),
  stageTimestamp: text,
});

/**
 * The fields that lead to Events, from the outside inwards: an EventList (`items`), Azure (`records`, `properties.log`),
 * CloudWatch (`events`, `logEvents`, `message`).
 */
const innerFields = ['items', 'records', 'properties', 'log', 'events', 'logEvents', 'message'] as const;

/** Returns whether the beginning of a file has an audit Event in it, bare or as text in another record. */
export function hasAuditEvent(head: string): boolean {
  const isEvent = /\\?"apiVersion\\?"\s*:\s*\\?"audit\.k8s\.io\/|\\?"auditID\\?"\s*:/.test(head);
  return /^\s*[[{]/.test(head) && (isEvent || /"@type"\s*:\s*"[^"]*google\.cloud\.audit\.AuditLog"/.test(head));
}

/** Returns the audit Events in a value, in its order; undefined where it is neither one nor a record of such. */
export function auditEventsIn(value: unknown): readonly AuditEvent[] | undefined {
  if (Array.isArray(value)) return value.flatMap((one) => auditEventsIn(one) ?? []);
  if (typeof value !== 'object' || value === null) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  if (isEvent(fields)) return readEvent(fields);
  if (fields.protoPayload !== undefined) {
    const entry = withoutNulls(fields) as object;
    return findFormError(gkeEntryForm, entry) === undefined ? readGkeEntry(entry) : undefined;
  }
  const name = innerFields.find((field) => fields[field] !== undefined);
  if (name === undefined) return undefined;
  const inner = fields[name];
  // Other components write into the same log: their lines are no JSON.
  return (typeof inner === 'string' ? auditEventsIn(parseOrNothing(inner)) : auditEventsIn(inner)) ?? [];
}

function isEvent({ apiVersion, auditID, items }: Readonly<Record<string, unknown>>): boolean {
  const isAudit = typeof apiVersion === 'string' && apiVersion.startsWith('audit.k8s.io/');
  return items === undefined && (isAudit || (apiVersion === undefined && typeof auditID === 'string'));
}

/** Returns an Event whose fields have their types. In a patch that was sent, nulls have a meaning, and stay. */
function readEvent({ requestObject, responseObject, ...fields }: AuditEvent): readonly AuditEvent[] | undefined {
  const event = withoutNulls(fields) as AuditEvent;
  return findFormError(eventForm, event) === undefined ? [{ ...event, requestObject, responseObject }] : undefined;
}

/** Parses JSON; undefined for any other text. */
export function parseOrNothing(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
