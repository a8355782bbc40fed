/** Audit events: one `audit.k8s.io/v1` Event per line, as JSON. */

import { userFields } from '../../protocol/kubernetes/authorization/subjects.ts';
import type { Authorization, Requester } from '../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';
import { toRfc3339Micro } from '../../protocol/time.ts';
import type { AuditDecision, AuditedRequest, AuditStage } from './policy.ts';

/** What is known about a request so far. */
export interface AuditRecord {
  readonly auditId: string;
  readonly requestUri: string;
  readonly request: AuditedRequest;
  readonly requester: Requester | undefined;
  readonly sourceIps: readonly string[];
  readonly userAgent: string;
  readonly receivedMs: number;
  readonly decision: AuditDecision;
  authorization: Authorization | undefined;
  requestObject: unknown;
  responseObject: unknown;
  /** The HTTP status code; 0 before the response. */
  code: number;
  /** The fields of the response, if it is a Status. */
  status: Partial<Status> | undefined;
}

/** Makes the audit event of a stage. Times are in ms on the cluster's clock. */
export function eventOf(record: AuditRecord, stage: AuditStage, atMs: number): object {
  const { request, requester, decision, code, authorization } = record;
  const { level } = decision;
  const user = request.user;
  return {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level,
    auditID: record.auditId,
    stage,
    requestURI: record.requestUri,
    verb: request.verb,
    user: user === undefined ? {} : userFields(user),
    ...(requester?.impersonated !== undefined && { impersonatedUser: userFields(requester.impersonated) }),
    ...(record.sourceIps.length > 0 && { sourceIPs: record.sourceIps }),
    ...(record.userAgent !== '' && { userAgent: record.userAgent }),
    ...(request.resource !== undefined && { objectRef: objectReferenceOf(record) }),
    ...(code > 0 && { responseStatus: { metadata: {}, ...record.status, code } }),
    ...(includesRequest(record) && { requestObject: withoutManagedFields(record.requestObject, decision) }),
    ...(includesResponse(record) && { responseObject: withoutManagedFields(record.responseObject, decision) }),
    requestReceivedTimestamp: toRfc3339Micro(record.receivedMs),
    stageTimestamp: toRfc3339Micro(atMs),
    ...(authorization !== undefined && {
      annotations: {
        'authorization.k8s.io/decision': authorization.decision,
        'authorization.k8s.io/reason': authorization.reason,
        ...admissionAnnotations(authorization, decision.level),
      },
    }),
  };
}

/** Returns what admission has noted. The patches of webhooks are shown only with the object that they change. */
function admissionAnnotations({ annotations = {} }: Authorization, level: string): Record<string, string> {
  const hasObject = level === 'Request' || level === 'RequestResponse';
  const shown = Object.entries(annotations).filter(
    ([key]) => hasObject || !key.startsWith('patch.webhook.admission.k8s.io/'),
  );
  return Object.fromEntries(shown);
}

function includesRequest({ decision: { level }, requestObject }: AuditRecord): boolean {
  return requestObject !== undefined && (level === 'Request' || level === 'RequestResponse');
}

function includesResponse({ decision: { level }, responseObject }: AuditRecord): boolean {
  return responseObject !== undefined && level === 'RequestResponse';
}

/** Returns the object reference. A create request has no name in its path, so the name comes from the object. */
function objectReferenceOf({ request, requestObject }: AuditRecord): object {
  const { resource, namespace, name, group, version, subresource } = request.resource ?? noResource;
  const meta = (requestObject as Partial<KubernetesObject> | undefined)?.metadata;
  const text = (value: unknown) => (typeof value === 'string' ? value : '');
  const parts = {
    resource,
    namespace: namespace || text(meta?.namespace),
    name: name || text(meta?.name),
    uid: text(meta?.uid),
    apiGroup: group,
    apiVersion: version,
    resourceVersion: text(meta?.resourceVersion),
    subresource,
  };
  return Object.fromEntries(Object.entries(parts).filter(([, value]) => value !== ''));
}

const noResource = { resource: '', namespace: '', name: '', group: '', version: '', subresource: '' };

function withoutManagedFields(object: unknown, { omitManagedFields }: AuditDecision): unknown {
  if (!omitManagedFields || typeof object !== 'object' || object === null) return object;
  const { metadata, items } = object as { metadata?: Record<string, unknown>; items?: readonly unknown[] };
  const { managedFields, ...rest } = metadata ?? {};
  return {
    ...object,
    ...(metadata !== undefined && { metadata: rest }),
    ...(Array.isArray(items) && {
      items: items.map((item) => withoutManagedFields(item, { omitManagedFields } as AuditDecision)),
    }),
  };
}
